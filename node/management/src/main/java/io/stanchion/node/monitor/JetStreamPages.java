package io.stanchion.node.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stanchion.gateway.jetstream.ApiJson;
import io.stanchion.gateway.jetstream.ConsumerInfoJson;
import io.stanchion.gateway.jetstream.RaftGroupInfoJson;
import io.stanchion.gateway.jetstream.StreamInfoJson;
import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.node.admin.JetStreamView;
import io.stanchion.node.admin.JetStreamView.ApiRequests;
import io.stanchion.node.admin.StoredStream;
import io.stanchion.node.admin.StreamConsumerSnapshot;
import io.stanchion.node.admin.StreamInventory;
import io.stanchion.node.monitor.JetStreamJson.AccountDetail;
import io.stanchion.node.monitor.JetStreamJson.Api;
import io.stanchion.node.monitor.JetStreamJson.Config;
import io.stanchion.node.monitor.JetStreamJson.Jsz;
import io.stanchion.node.monitor.JetStreamJson.Limits;
import io.stanchion.node.monitor.JetStreamJson.Meta;
import io.stanchion.node.monitor.JetStreamJson.Stats;
import io.stanchion.node.monitor.JetStreamJson.Summary;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ClusterInfo;
import java.math.BigInteger;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What nats-server 2.10 reports about JetStream: {@code /jsz}, a part of {@code /varz}, and the checks of {@code /healthz}. Each node stores
 * all streams, so all nodes report the same totals. Thread-safe; a page with consumers waits for the leader.
 */
public final class JetStreamPages {
    /** The answer to {@code leader-only} at another node. */
    public static final String NOT_LEADER = "filtered response: not leader";

    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final StreamInventory inventory;
    private final JetStreamView view;

    /** The details that a request asks for. */
    private record Options(boolean streams, boolean consumers, boolean config, boolean raft, boolean streamLeaderOnly) {
        static Options of(QueryParameters query) throws BadQueryException {
            boolean consumers = query.flag("consumers");
            return new Options(
                    query.flag("streams") || consumers,
                    consumers,
                    query.flag("config"),
                    query.flag("raft"),
                    query.flag("stream-leader-only"));
        }
    }

    private JetStreamPages(NodeInfo nodeInfo, NodeView node, StreamInventory inventory) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.inventory = inventory;
        this.view = inventory.view();
    }

    /** Empty if JetStream is off. */
    public static Optional<JetStreamPages> of(NodeInfo nodeInfo, NodeView node) {
        return node.jetStream().map(inventory -> new JetStreamPages(nodeInfo, node, inventory));
    }

    MonitorResponse server(QueryParameters query, InstantSource clock) throws BadQueryException {
        Options options = Options.of(query);
        if (query.flag("leader-only") && !isLeader()) {
            throw new BadQueryException(NOT_LEADER);
        }
        List<StoredStream> streams = inventory.streams();
        SortedSet<String> accounts = new TreeSet<>(view.accounts().keySet());
        streams.forEach(stream -> accounts.add(stream.account()));
        List<AccountDetail> details = details(selected(accounts, query, options), streams, options);
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Jsz(
                        stats(accounts),
                        nodeInfo.names().serverId(),
                        clock.instant(),
                        config(),
                        limits(),
                        streams.size(),
                        sum(streams, stream -> stream.state().getConsumerCount()),
                        sum(streams, stream -> stream.state().getMessages()),
                        sum(streams, stream -> stream.state().getBytes()),
                        meta(),
                        details.iterator(),
                        accounts.size()));
    }

    private static List<String> selected(SortedSet<String> accounts, QueryParameters query, Options options)
            throws BadQueryException {
        String wanted = query.text("acc");
        if (accounts.contains(wanted)) {
            return List.of(wanted);
        }
        boolean listsAll = query.flag("accounts") || (options.streams && wanted.isEmpty());
        return listsAll
                ? accounts.stream().skip(query.offset()).limit(query.limit()).toList()
                : List.of();
    }

    /** The details of the account {@code acc}, without the enclosing page. */
    MonitorResponse account(QueryParameters query) throws BadQueryException {
        String account = query.text("acc");
        if (!view.accounts().containsKey(account)) {
            throw new BadQueryException("account \"" + account + "\" "
                    + (node.accounts().contains(account) ? "not jetstream enabled" : "not found"));
        }
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                details(List.of(account), inventory.streams(), Options.of(query))
                        .get(0));
    }

    /** The field {@code jetstream} of {@code /varz}, and of the statistics in the system account. */
    public Record summary() {
        return section();
    }

    Summary section() {
        return new Summary(config(), stats(view.accounts().keySet()), meta(), limits());
    }

    private boolean isLeader() {
        return node.role().equals("Leader");
    }

    private Config config() {
        JetStreamSettings settings = view.limits().settings();
        return new Config(
                configuredSize(settings.getMaxMemoryBytes()),
                configuredSize(settings.getMaxStorageBytes()),
                true,
                view.domain());
    }

    private Limits limits() {
        JetStreamSettings settings = view.limits().settings();
        return new Limits(
                settings.getMaxRequestBatch(),
                settings.getMaxAckPending(),
                settings.getMaxDuplicateWindowNanos(),
                settings.getDefaultMaxConsumers());
    }

    private Stats stats(Collection<String> accounts) {
        List<AccountUsage> usages = accounts.stream().map(view::usage).toList();
        ApiRequests requests = view.accounts().values().stream().reduce(ApiRequests.NONE, ApiRequests::plus);
        return new Stats(
                sum(usages, AccountUsage::getMemory),
                sum(usages, AccountUsage::getStorage),
                unsigned(sum(usages, AccountUsage::getReservedMemory)),
                unsigned(sum(usages, AccountUsage::getReservedStorage)),
                accounts.size(),
                node.peers().isEmpty() ? 0 : sum(usages, usage -> usage.getStreams() + (long) usage.getConsumers()),
                new Api(ApiLevel.NUMBER, requests.total(), requests.errors()));
    }

    private static <T> long sum(List<T> items, ToLongFunction<T> value) {
        return items.stream().mapToLong(value).sum();
    }

    private static BigInteger unsigned(long value) {
        return new BigInteger(Long.toUnsignedString(value));
    }

    /** Null on a single node. */
    private @Nullable Meta meta() {
        int others = node.peers().size();
        if (others == 0) {
            return null;
        }
        ClusterInfo cluster = view.cluster();
        JsonNode replicas =
                isLeader() ? ApiJson.tree(RaftGroupInfoJson.of(cluster)).get("replicas") : null;
        return new Meta(cluster.getName(), cluster.getLeader(), node.leader(), replicas, others + 1, 0);
    }

    // Details

    /** The JSON of each stream is built when it is written. */
    private List<AccountDetail> details(List<String> accounts, List<StoredStream> all, Options options) {
        boolean listsStreams = options.streams && (isLeader() || !options.streamLeaderOnly);
        SortedSet<String> wanted = new TreeSet<>(accounts);
        List<StoredStream> listed = all.stream()
                .filter(stream -> listsStreams && wanted.contains(stream.account()))
                .toList();
        Map<String, List<StoredStream>> streams = listed.stream().collect(Collectors.groupingBy(StoredStream::account));
        Map<Long, List<StreamConsumerSnapshot>> consumers = consumersOf(options.consumers ? listed : List.of()).stream()
                .collect(Collectors.groupingBy(consumer -> consumer.stream().id()));
        SortedMap<String, ApiRequests> requests = view.accounts();
        ClusterInfo cluster = view.cluster();
        return accounts.stream()
                .map(account -> new AccountDetail(
                        account,
                        account,
                        accountStats(account, requests.getOrDefault(account, ApiRequests.NONE)),
                        streams.getOrDefault(account, List.of()).stream()
                                .map(stream -> detail(
                                        stream, consumers.getOrDefault(stream.id(), List.of()), cluster, options))
                                .iterator()))
                .toList();
    }

    /** Empty without a leader, so that the rest of the page is still shown. */
    private List<StreamConsumerSnapshot> consumersOf(List<StoredStream> streams) {
        try {
            return node.leader().isEmpty() ? List.of() : inventory.consumers(streams);
        } catch (TimeoutException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private Stats accountStats(String account, ApiRequests requests) {
        AccountUsage usage = view.usage(account);
        JetStreamAccountLimits limits = view.limits().of(account);
        return new Stats(
                usage.getMemory(),
                usage.getStorage(),
                unsigned(limits.getMaxMemory()),
                unsigned(limits.getMaxStorage()),
                0,
                0,
                new Api(ApiLevel.NUMBER, requests.total(), requests.errors()));
    }

    private JsonNode detail(
            StoredStream stream, List<StreamConsumerSnapshot> consumers, ClusterInfo cluster, Options options) {
        ObjectNode info = ApiJson.tree(StreamInfoJson.of(stream.info(), cluster, ""));
        info.remove(options.config ? List.of("ts") : List.of("ts", "config"));
        ObjectNode detail = info.objectNode().put("name", stream.name()).setAll(info);
        boolean namesGroups = options.raft && !node.peers().isEmpty();
        if (namesGroups) {
            detail.put("stream_raft_group", cluster.getName());
        }
        for (StreamConsumerSnapshot consumer : consumers) {
            detail.withArrayProperty("consumer_detail").add(detail(consumer, cluster, options));
            if (namesGroups) {
                detail.withArrayProperty("consumer_raft_groups")
                        .addObject()
                        .put("name", consumer.name())
                        .put("raft_group", cluster.getName());
            }
        }
        return detail;
    }

    /** A deliver subject is an inbox, which restricted users must not learn. */
    private JsonNode detail(StreamConsumerSnapshot consumer, ClusterInfo cluster, Options options) {
        ObjectNode info = ApiJson.tree(ConsumerInfoJson.of(consumer.info(), cluster));
        ObjectNode config = info.withObjectProperty("config");
        if (!options.config) {
            info.remove("config");
        } else if (config.has("deliver_subject") && node.hasRestrictedUser()) {
            config.put("deliver_subject", "hidden");
        }
        return info;
    }

    // Health

    /**
     * Something that {@code /healthz} was asked for, and that does not exist.
     *
     * @param type as in the details of nats-server
     */
    record Missing(String type, String error) {}

    /** Each name may be empty; then the later ones are empty too. */
    Optional<Missing> findMissing(String account, String name, String consumer) {
        if (!account.isEmpty() && !view.accounts().containsKey(account)) {
            return Optional.of(new Missing("ACCOUNT", "JetStream account \"%s\" not found".formatted(account)));
        } else if (name.isEmpty()) {
            return Optional.empty();
        }
        StoredStream stream = view.stream(account, name);
        if (stream == null) {
            return Optional.of(new Missing(
                    "STREAM", "JetStream stream \"%s\" not found on account \"%s\"".formatted(name, account)));
        } else if (consumer.isEmpty()
                || consumersOf(List.of(stream)).stream()
                        .anyMatch(each -> each.name().equals(consumer))) {
            return Optional.empty();
        }
        return Optional.of(new Missing(
                "CONSUMER",
                "JetStream consumer \"%s\" not found for stream \"%s\" on account \"%s\""
                        .formatted(consumer, name, account)));
    }

    private static long configuredSize(long replicated) {
        return replicated == AccountLimits.NO_ROOM ? 0 : AccountLimits.positiveOrNone(replicated);
    }
}
