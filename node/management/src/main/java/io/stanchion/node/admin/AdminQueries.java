package io.stanchion.node.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.stanchion.node.admin.ChannelInventory.BusyLeaderException;
import io.stanchion.node.admin.ChannelInventory.NotLeaderException;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.ExplainRequest;
import io.stanchion.proto.admin.ListRequest;
import io.stanchion.proto.admin.PatternInfo;
import io.stanchion.proto.admin.Refused;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.model.view.ReplicaView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Answers read-only admin requests. */
public final class AdminQueries {
    static final String NO_LEADER = "the cluster has no leader, so nothing is delivered or stored;"
            + " \"stanchion cluster status\" shows which nodes are missing";

    /**
     * Limit for all consumers together, so that thousands of consumers do not exhaust the heap. The web UI explains one consumer at a time
     * anyway.
     */
    private static final int EXPLANATIONS_LETTERS_MAX = 1 << 20;

    /** Limit for the items of one list. The number of items is limited too, but clients choose the length of names. */
    static final int LIST_BYTES_MAX = 4 << 20;

    private final String clusterId;
    private final ReplicaView replica;
    private final ChannelInventory inventory;
    private final StreamQueries streams;
    private final StreamRequests streamRequests;
    private final ConsumerRows consumerRows;
    private final StoredMessageReader messages;
    private final BooleanSupplier isHeardByMajority;
    private final MqttSessionCache mqttSessions;
    private final SurveyCache surveys;

    /** @param isHeardByMajority whether this node, as the leader, hears from a majority */
    public AdminQueries(
            String clusterId,
            ReplicaView replica,
            ChannelInventory inventory,
            StreamInventory streams,
            StoredMessageReader messages,
            BooleanSupplier isHeardByMajority) {
        this.clusterId = clusterId;
        this.replica = replica;
        this.inventory = inventory;
        this.mqttSessions = new MqttSessionCache(streams, System::nanoTime);
        this.surveys = new SurveyCache(replica, inventory, streams);
        this.streams = new StreamQueries(streams);
        this.messages = messages;
        this.streamRequests = new StreamRequests(streams);
        this.consumerRows = new ConsumerRows(inventory, streams);
        this.isHeardByMajority = isHeardByMajority;
    }

    /** Answers as the leader. */
    AdminReply.Builder answer(AdminRequest request)
            throws AdminException, NotLeaderException, BusyLeaderException, InterruptedException {
        AdminReply.Builder reply = AdminReply.newBuilder();
        switch (request.getRequestCase()) {
            case CHANNELS -> listChannels(request.getChannels(), reply);
            case CONSUMERS -> {
                String name = request.getConsumers().getChannel();
                if (!name.isEmpty()) {
                    channel(name);
                }
                ListPage<ConsumerInfo> consumers = inventory.consumers(name);
                List<ConsumerInfo> listed =
                        ListSelection.of(request.getConsumers()).page(consumers.items(), reply);
                reply.addAllConsumers(request.getConsumers().getExplained() ? explained(listed) : listed)
                        .setLeftOut(reply.getLeftOut()
                                + consumers.total()
                                - consumers.items().size());
            }
            case CLIENTS ->
                reply.addAllClients(ListSelection.of(request.getClients()).page(inventory.clients(), reply));
            case OVERVIEW -> reply.mergeFrom(surveys.overview());
            case MQTT_SESSIONS -> mqttSessions.list(request.getMqttSessions(), reply);
            case STREAMS -> streams.listStreams(request.getStreams(), surveys.latest(), reply);
            case STREAM_CONSUMERS -> streams.listConsumers(request.getStreamConsumers(), reply);
            case IMPORT_LIMITS -> ImportLimits.list(request.getImportLimits(), replica, reply);
            case EXPORT_STREAM -> streams.export(request.getExportStream(), reply);
            case STREAM_CONFIG ->
                reply.setConfig(streamRequests.config(request.getStreamConfig().getStream()));
            case ALL_CONSUMERS -> consumerRows.list(request.getAllConsumers(), reply);
            case EXPLAIN -> explain(request.getExplain(), reply);
            case PEEK -> peek(request, reply);
            case SEARCH -> messages.search(request.getSearch(), reply);
            case KEYS -> messages.listKeys(request.getKeys(), reply);
            default ->
                throw new AdminException(Refused.INVALID, "this node has a version that does not know the command");
        }
        return reply;
    }

    /** What is stored can be shown without a leader. */
    AdminReply.Builder answerWithoutLeader(AdminRequest request) throws AdminException, InterruptedException {
        AdminReply.Builder reply = AdminReply.newBuilder();
        switch (request.getRequestCase()) {
            case CHANNELS -> listChannels(request.getChannels(), reply);
            case STREAMS -> streams.listStreams(request.getStreams(), surveys.latest(), reply);
            case PEEK -> peek(request, reply);
            case SEARCH -> messages.search(request.getSearch(), reply);
            case KEYS -> messages.listKeys(request.getKeys(), reply);
            default -> throw new AdminException(Refused.UNAVAILABLE, NO_LEADER);
        }
        return reply.addParagraphs("The cluster has no leader. This is what the node has that was asked.");
    }

    /** Extends the refusal of a request that names an unknown channel, if a stream may be meant. */
    String withStreamHint(AdminRequest request, String refusal) {
        String channel = channelOf(request);
        boolean isKnown = replica.channel(channel) != null || (request.hasExplain() && streams.exists(channel));
        String hint = channel.isEmpty() || isKnown ? "" : streams.suggestionFor(channel);
        if (hint.isEmpty()) {
            return refusal;
        }
        return refusal + (refusal.endsWith("?") ? " " : ". ") + hint;
    }

    /** Empty if the request names none. */
    private static String channelOf(AdminRequest request) {
        FieldDescriptor field = AdminRequest.getDescriptor()
                .findFieldByNumber(request.getRequestCase().getNumber());
        FieldDescriptor channel = field == null ? null : field.getMessageType().findFieldByName("channel");
        return channel == null ? "" : (String) ((Message) request.getField(field)).getField(channel);
    }

    /** The first items, as far as they fit into {@link #LIST_BYTES_MAX}. */
    static <T extends Message> List<T> fitting(List<T> items) {
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            bytes += items.get(i).getSerializedSize();
            if (bytes > LIST_BYTES_MAX) {
                return items.subList(0, i);
            }
        }
        return items;
    }

    private ChannelInfo channel(String name) throws AdminException {
        List<ChannelInfo> found = name.isEmpty() ? List.of() : inventory.channels(name);
        if (found.isEmpty()) {
            throw NameSuggestions.unknownChannel(replica, name);
        }
        return found.get(0);
    }

    private void listChannels(ListRequest request, AdminReply.Builder reply) throws AdminException {
        String name = request.getChannel();
        List<ChannelInfo> found;
        if (name.isEmpty()) {
            found = inventory.channels("");
        } else if (QualifiedPattern.of(name).isWildcard()) {
            found = inventory.channels(QualifiedPattern.of(name));
            listPatterns(QualifiedPattern.of(name), reply);
        } else {
            found = List.of(channel(name));
        }
        Survey survey = surveys.latest();
        reply.addAllChannels(ListSelection.of(request)
                .page(found.stream().map(survey::withActivity).toList(), reply));
    }

    private void listPatterns(QualifiedPattern asked, AdminReply.Builder reply) {
        replica.patternLimits().byPattern().forEach((pattern, limits) -> {
            if (asked.overlaps(pattern)) {
                reply.addPatterns(PatternInfo.newBuilder()
                        .setPattern(pattern.toString())
                        .setLimits(EffectiveLimits.of(pattern.toString(), limits)));
            }
        });
    }

    private void peek(AdminRequest request, AdminReply.Builder reply) throws AdminException, InterruptedException {
        String name = request.getPeek().getChannel();
        if (request.getPeek().getWaitMillis() == 0 && !streams.exists(name)) {
            channel(name);
        }
        messages.read(request.getPeek(), reply);
    }

    /** A channel and a stream can have the same name. Then the request is refused only if neither has the consumer. */
    private void explain(ExplainRequest request, AdminReply.Builder reply)
            throws AdminException, NotLeaderException, BusyLeaderException, InterruptedException {
        if (!streams.exists(request.getChannel())) {
            explainChannel(request, reply);
            return;
        }
        if (replica.channel(request.getChannel()) != null && hasConsumer(request)) {
            explainChannel(request, reply);
            if (!request.getConsumer().isEmpty()) {
                return;
            }
        }
        reply.addAllParagraphs(streams.explain(request.getChannel(), request.getConsumer()));
    }

    private boolean hasConsumer(ExplainRequest request)
            throws NotLeaderException, BusyLeaderException, InterruptedException {
        return request.getConsumer().isEmpty()
                || inventory.consumers(request.getChannel()).items().stream()
                        .anyMatch(consumer -> namesOf(consumer).contains(request.getConsumer()));
    }

    private void explainChannel(ExplainRequest request, AdminReply.Builder reply)
            throws AdminException, NotLeaderException, BusyLeaderException, InterruptedException {
        ChannelInfo channel = channel(request.getChannel());
        List<ConsumerInfo> all = inventory.consumers(channel.getName()).items();
        List<ConsumerInfo> asked = all.stream()
                .filter(consumer ->
                        request.getConsumer().isEmpty() || namesOf(consumer).contains(request.getConsumer()))
                .toList();
        if (!isHeardByMajority.getAsBoolean()) {
            reply.addParagraphs("The leader does not hear from a majority of the nodes, so it delivers nothing;"
                    + " \"stanchion cluster status\" shows which nodes are missing.");
        }
        if (all.isEmpty()) {
            reply.addParagraphs(ConsumerDiagnosis.ofUnread(channel, clusterId));
        } else if (asked.isEmpty()) {
            throw new AdminException(Refused.UNKNOWN, unknownConsumer(request, all));
        }
        asked.forEach(consumer -> reply.addParagraphs(ConsumerDiagnosis.of(channel, consumer)));
    }

    private List<ConsumerInfo> explained(List<ConsumerInfo> consumers) {
        Map<String, ChannelInfo> channels =
                inventory.channels("").stream().collect(Collectors.toMap(ChannelInfo::getName, Function.identity()));
        List<ConsumerInfo> explained = new ArrayList<>();
        int letters = 0;
        for (ConsumerInfo consumer : consumers) {
            ChannelInfo channel = channels.get(consumer.getChannel());
            if (channel == null || letters > EXPLANATIONS_LETTERS_MAX) { // deleted just now, or one of too many
                explained.add(consumer);
            } else {
                String explanation = ConsumerDiagnosis.of(channel, consumer);
                letters += explanation.length();
                explained.add(consumer.toBuilder().setExplanation(explanation).build());
            }
        }
        return explained;
    }

    private static List<String> namesOf(ConsumerInfo consumer) {
        List<String> names = new ArrayList<>(
                List.of(HumanFormat.nameOf(consumer), consumer.getDurableName(), consumer.getQueueGroup()));
        consumer.getMembersList().forEach(member -> names.add(member.getClientId()));
        names.removeIf(String::isEmpty);
        return names;
    }

    private static String unknownConsumer(ExplainRequest request, List<ConsumerInfo> all) {
        List<String> names = all.stream()
                .flatMap(consumer -> namesOf(consumer).stream())
                .distinct()
                .toList();
        return "no durable, queue group or client named \"" + request.getConsumer() + "\" subscribes to "
                + request.getChannel()
                + HumanFormat.didYouMean(
                        request.getConsumer(),
                        names,
                        "; \"stanchion durables " + HumanFormat.argument(request.getChannel()) + "\" shows who does");
    }
}
