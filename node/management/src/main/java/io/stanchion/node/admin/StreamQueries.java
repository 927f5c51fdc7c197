package io.stanchion.node.admin;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.ExportStreamRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.admin.StreamConsumersRequest;
import io.stanchion.proto.admin.StreamSummary;
import io.stanchion.proto.admin.StreamsRequest;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Answers the admin requests about the streams and consumers of JetStream. */
final class StreamQueries {
    /** Further consumers of a list have no explanation, so that the reply stays small. */
    private static final int EXPLAINED_MAX = 1_000;

    private static final int ACCOUNTS_NAMED_MAX = 20;
    private static final long EXPORT_SECONDS_MAX = 10;

    private final StreamInventory inventory;

    StreamQueries(StreamInventory inventory) {
        this.inventory = inventory;
    }

    void export(ExportStreamRequest request, AdminReply.Builder reply) throws AdminException, InterruptedException {
        JetStreamSettings settings = inventory.view().limits().settings();
        JetStreamAccountLimits account = accountOf(request.getAccount(), settings);
        BlockingQueue<LeaderReply> answer = new ArrayBlockingQueue<>(1);
        LeaderRequest read = LeaderRequest.newBuilder()
                .setAccount(account.getAccount())
                .setRead(Query.newBuilder().setStream(request.getStream()).setExportPart(request.getQuery()))
                .build();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(EXPORT_SECONDS_MAX);
        inventory.view().leader().call(read, () -> endNanos - System.nanoTime() > 0, answer::add);
        LeaderReply found = answer.poll(EXPORT_SECONDS_MAX, TimeUnit.SECONDS);
        if (found == null || found.getFailure() != LeaderReply.Failure.NONE) {
            throw new AdminException(Refused.UNAVAILABLE, AdminQueries.NO_LEADER);
        } else if (found.getRead().hasExported()) {
            reply.setExported(found.getRead().getExported());
        }
        reply.setJetstreamSettings(settings.toBuilder().clearAccounts().addAccounts(account));
    }

    private static JetStreamAccountLimits accountOf(String name, JetStreamSettings settings) throws AdminException {
        List<JetStreamAccountLimits> all = settings.getAccountsList();
        List<JetStreamAccountLimits> meant = all.stream()
                .filter(each -> name.isEmpty() || each.getAccount().equals(name))
                .toList();
        if (!settings.getEnabled()) {
            throw new AdminException(
                    Refused.INVALID,
                    "this cluster does not serve JetStream; turn it on in the configuration of all nodes");
        } else if (meant.size() != 1) {
            throw new AdminException(
                    Refused.INVALID,
                    "--account must name one of the accounts with JetStream: "
                            + all.stream()
                                    .limit(ACCOUNTS_NAMED_MAX)
                                    .map(JetStreamAccountLimits::getAccount)
                                    .toList());
        }
        return meant.get(0);
    }

    boolean exists(String name) {
        return !inventory.streams(name).isEmpty();
    }

    void listStreams(StreamsRequest request, Survey survey, AdminReply.Builder reply) throws AdminException {
        List<StreamSummary> streams = find(request.getStream()).stream()
                .filter(StreamKind.filter(request.getKind()))
                .map(stream -> survey.withActivity(inventory.summary(stream)))
                .toList();
        reply.addAllStreams(ListSelection.of(request).page(streams, reply)).setJetstream(inventory.isServed());
    }

    void listConsumers(StreamConsumersRequest request, AdminReply.Builder reply)
            throws AdminException, InterruptedException {
        List<StoredStream> streams = find(request.getStream());
        List<StreamConsumerSnapshot> consumers = consumersOf(streams);
        int explained = request.getExplained() ? Math.min(consumers.size(), EXPLAINED_MAX) : 0;
        List<StreamConsumerSummary> summaries = new ArrayList<>(inventory.explained(consumers.subList(0, explained)));
        summaries.addAll(inventory.summaries(consumers.subList(explained, consumers.size())));
        reply.addAllStreamConsumers(AdminQueries.fitting(summaries));
        int total = streams.stream()
                .mapToInt(stream -> stream.state().getConsumerCount())
                .sum();
        reply.setLeftOut(Math.max(0, total - reply.getStreamConsumersCount()));
    }

    /**
     * Returns a paragraph for each consumer of that name in the streams of that name.
     *
     * @param consumer empty for all
     */
    List<String> explain(String name, String consumer) throws AdminException, InterruptedException {
        List<StoredStream> streams = find(name);
        List<StreamConsumerSnapshot> all = consumersOf(streams);
        if (all.isEmpty()) {
            return streams.stream().map(StreamConsumerDiagnosis::ofUnread).toList();
        }
        List<StreamConsumerSnapshot> asked = all.stream()
                .filter(each -> consumer.isEmpty() || each.name().equals(consumer))
                .limit(EXPLAINED_MAX)
                .toList();
        if (asked.isEmpty()) {
            String listing = "; \"stanchion consumers " + HumanFormat.argument(name) + "\" shows those that exist";
            throw new AdminException(
                    Refused.UNKNOWN,
                    "stream " + name + " has no consumer \"" + consumer + "\""
                            + HumanFormat.didYouMean(
                                    consumer,
                                    all.stream()
                                            .map(StreamConsumerSnapshot::name)
                                            .toList(),
                                    listing));
        }
        return inventory.explained(asked).stream()
                .map(StreamConsumerSummary::getExplanation)
                .toList();
    }

    /** A sentence about the stream that may be meant by a channel that does not exist; empty if there is none. */
    String suggestionFor(String channel) {
        if (exists(channel)) {
            return channel
                    + " is a stream: \"stanchion streams\" shows it, and \"limit-stream\", \"purge-stream\", \"delete-stream\" and \"move-consumer\" change it";
        }
        List<String> near = HumanFormat.near(channel, names());
        return near.isEmpty() ? "" : "There is a stream \"" + near.get(0) + "\"";
    }

    /** @param name empty for all */
    List<StoredStream> find(String name) throws AdminException {
        List<StoredStream> found = name.isEmpty() ? inventory.streams() : inventory.streams(name);
        if (found.isEmpty() && !name.isEmpty()) {
            throw new AdminException(
                    Refused.UNKNOWN,
                    "there is no stream \"" + name + "\""
                            + HumanFormat.didYouMean(name, names(), "; \"stanchion streams\" shows those that exist"));
        }
        return found;
    }

    /** @throws AdminException unless exactly one stream has this name */
    StoredStream findOne(String name) throws AdminException {
        if (name.isEmpty()) {
            throw new AdminException(Refused.INVALID, "name a stream");
        }
        List<StoredStream> named = find(name);
        if (named.size() > 1) {
            throw new AdminException(
                    Refused.INVALID,
                    ambiguity(name, named.stream().map(StoredStream::account).toList()));
        }
        return named.get(0);
    }

    /** @param id 0 for the present stream of that name */
    StoredStream findOne(String name, long id) throws AdminException {
        StoredStream stream = findOne(name);
        if (id != 0 && id != stream.id()) {
            throw new AdminException(
                    Refused.UNKNOWN,
                    "stream " + name + " was deleted in the meantime, so nothing was changed; check the current state");
        }
        return stream;
    }

    StreamConsumerSnapshot consumerOf(StoredStream stream, String name) throws AdminException, InterruptedException {
        return consumersOf(List.of(stream)).stream()
                .filter(consumer -> consumer.name().equals(name))
                .findAny()
                .orElseThrow(() -> new AdminException(
                        Refused.UNKNOWN, "stream " + stream.qualifiedName() + " has no consumer \"" + name + "\""));
    }

    static String ambiguity(String name, List<String> accounts) {
        return "the accounts " + HumanFormat.list(accounts) + " have a stream " + name + "; write ACCOUNT/" + name;
    }

    private List<String> names() {
        return inventory.streams().stream()
                .limit(ChannelInventory.LIST_MAX)
                .map(StoredStream::qualifiedName)
                .toList();
    }

    List<StreamConsumerSnapshot> consumersOf(List<StoredStream> streams) throws AdminException, InterruptedException {
        if (!streams.isEmpty() && !inventory.isServed()) {
            throw new AdminException(
                    Refused.UNAVAILABLE,
                    "JetStream is off, so no consumer of a stream is served; add \"jetstream {}\" to the configuration of all nodes");
        }
        try {
            return inventory.consumers(streams);
        } catch (TimeoutException e) {
            throw new AdminException(
                    Refused.UNAVAILABLE, "the leader is overloaded, or has just changed; try again in a moment");
        }
    }
}
