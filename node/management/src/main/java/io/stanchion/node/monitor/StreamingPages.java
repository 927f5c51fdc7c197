package io.stanchion.node.monitor;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.digest.ComparisonStatus;
import io.stanchion.node.monitor.StreamingJson.Channel;
import io.stanchion.node.monitor.StreamingJson.ChannelNames;
import io.stanchion.node.monitor.StreamingJson.Channelsz;
import io.stanchion.node.monitor.StreamingJson.Client;
import io.stanchion.node.monitor.StreamingJson.Clientsz;
import io.stanchion.node.monitor.StreamingJson.Head;
import io.stanchion.node.monitor.StreamingJson.Limits;
import io.stanchion.node.monitor.StreamingJson.MemoryPart;
import io.stanchion.node.monitor.StreamingJson.Memoryz;
import io.stanchion.node.monitor.StreamingJson.Range;
import io.stanchion.node.monitor.StreamingJson.StoreLimits;
import io.stanchion.node.monitor.StreamingJson.Storez;
import io.stanchion.node.monitor.StreamingJson.Subscription;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SessionStatus;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The pages below {@code /streaming}. They have the same fields in the same order as those of nats-streaming-server. */
final class StreamingPages {
    private static final String INDEX = """
            <html lang="en">
              <head>
                <title>Stanchion</title>
              </head>
              <body>
                <a href="/streaming/serverz">server</a><br/>
                <a href="/streaming/storez">store</a><br/>
                <a href="/streaming/clientsz">clients</a><br/>
                <a href="/streaming/channelsz">channels</a><br/>
                <a href="/streaming/memoryz">memory</a><br/>
              </body>
            </html>
            """;

    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final InstantSource clock;

    StreamingPages(NodeInfo nodeInfo, NodeView node, InstantSource clock) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.clock = clock;
    }

    MonitorResponse index() {
        return MonitorResponse.text(MonitorResponse.OK, "text/html", INDEX);
    }

    /** Status 200 on the active server of a fault-tolerance group, and 204 on any other server. */
    MonitorResponse faultTolerance() {
        return new MonitorResponse(
                node.faultTolerance().isActive() ? MonitorResponse.OK : MonitorResponse.NO_CONTENT,
                "text/plain; charset=utf-8",
                "");
    }

    /** The readiness probes of existing deployments request this page, so it does not wait for {@link RecordJsonWriter} to load. */
    MonitorResponse server() {
        return GoStyleJsonPrinter.page(nodeInfo.memory(), json -> {
            json.writeStringField("cluster_id", nodeInfo.names().clusterId());
            json.writeStringField("server_id", nodeInfo.names().streamingId());
            json.writeStringField("version", nodeInfo.version());
            json.writeStringField("go", ProcessStats.runtime());
            json.writeStringField("state", nodeInfo.streamingState(node.faultTolerance()));
            if (nodeInfo.isClustered()) {
                json.writeStringField("role", node.role());
                json.writeStringField("node_id", nodeInfo.names().nodeId());
                writeComparison(json);
            }
            Instant now = clock.instant();
            json.writeStringField("now", now.toString());
            json.writeStringField("start_time", nodeInfo.start().toString());
            json.writeStringField("uptime", UptimeFormat.print(Duration.between(nodeInfo.start(), now)));
            writeHoldings(json);
            Json.writeIfSet(json, "open_fds", ProcessStats.openFiles());
            Json.writeIfSet(json, "max_fds", ProcessStats.openFilesMax());
        });
    }

    private void writeComparison(JsonGenerator json) throws IOException {
        ComparisonStatus comparison = node.comparison();
        json.writeObjectFieldStart("replicas");
        json.writeNumberField("equal_index", comparison.equalIndex());
        json.writeStringField("digest", comparison.digest());
        json.writeNumberField("mismatches", comparison.mismatches());
        Json.writeIfSet(json, "disagreement", comparison.disagreement());
        json.writeEndObject();
    }

    private void writeHoldings(JsonGenerator json) throws IOException {
        MachineTotals totals = node.replica().totals();
        StanCounters counters = node.streaming();
        json.writeNumberField("clients", totals.sessions());
        json.writeNumberField("subscriptions", totals.subscriptions());
        json.writeNumberField("channels", totals.channels());
        json.writeNumberField("total_msgs", totals.messages());
        json.writeNumberField("total_bytes", totals.bytes());
        json.writeNumberField("in_msgs", counters.messagesIn());
        json.writeNumberField("in_bytes", counters.bytesIn());
        json.writeNumberField("out_msgs", counters.messagesOut());
        json.writeNumberField("out_bytes", counters.bytesOut());
    }

    MonitorResponse store() {
        MachineTotals totals = node.replica().totals();
        StoreLimits limits = StoreLimits.of(node.replica().settings());
        return RecordJsonWriter.page(
                nodeInfo.memory(), new Storez(head(), nodeInfo.storeType(), limits, totals.messages(), totals.bytes()));
    }

    /** Shows what uses the memory budget. nats-streaming-server has no such page. */
    MonitorResponse memory(QueryParameters query) {
        MemoryStatus memory = node.replica().memory(query.lenientLimit());
        long maxBytes = node.replica().settings().maxMemoryBytes();
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Memoryz(head(), maxBytes, MemoryPart.of(memory.objects()), MemoryPart.of(memory.pending())));
    }

    MonitorResponse clients(QueryParameters query) {
        boolean withSubscriptions = query.lenientNumber("subs") == 1;
        String wanted = query.text("client");
        ReplicaView replica = node.replica();
        if (!wanted.isEmpty()) {
            SessionStatus session = replica.session(wanted);
            return session == null
                    ? notFound("Client " + wanted)
                    : RecordJsonWriter.page(nodeInfo.memory(), client(session, withSubscriptions));
        }
        ListPage<SessionStatus> sessions = replica.sessions(query.lenientOffset(), query.lenientLimit());
        Iterator<Client> clients = sessions.items().stream()
                .map(session -> client(session, withSubscriptions))
                .iterator();
        return RecordJsonWriter.page(nodeInfo.memory(), new Clientsz(head(), range(query, sessions), clients));
    }

    private Client client(SessionStatus session, boolean withSubscriptions) {
        Map<String, List<Subscription>> byChannel = new TreeMap<>();
        if (withSubscriptions) {
            for (SubscriptionStatus each : node.replica().subscriptionsOf(session.clientId())) {
                byChannel
                        .computeIfAbsent(each.channel(), channel -> new ArrayList<>())
                        .add(subscription(each));
            }
        }
        return new Client(session.clientId(), shown(session.heartbeatInbox()), session.subscriptions(), byChannel);
    }

    MonitorResponse channels(QueryParameters query) {
        boolean withSubscriptions = query.lenientNumber("subs") == 1;
        String wanted = query.text("channel");
        ReplicaView replica = node.replica();
        if (!wanted.isEmpty()) {
            ChannelStatus channel = replica.channel(wanted);
            return channel == null
                    ? notFound("Channel " + wanted)
                    : RecordJsonWriter.page(nodeInfo.memory(), channel(channel, withSubscriptions));
        }
        ListPage<ChannelStatus> listing = replica.channels(query.lenientOffset(), query.lenientLimit());
        if (!withSubscriptions) {
            List<String> names =
                    listing.items().stream().map(ChannelStatus::name).toList();
            return RecordJsonWriter.page(nodeInfo.memory(), new ChannelNames(head(), range(query, listing), names));
        }
        Iterator<Channel> channels =
                listing.items().stream().map(channel -> channel(channel, true)).iterator();
        return RecordJsonWriter.page(nodeInfo.memory(), new Channelsz(head(), range(query, listing), channels));
    }

    private Channel channel(ChannelStatus channel, boolean withSubscriptions) {
        List<SubscriptionStatus> subscriptions =
                withSubscriptions ? node.replica().subscriptionsOn(channel.name()) : List.of();
        boolean hasOwnLimits = !channel.ownLimits().equals(OwnLimitsProto.getDefaultInstance());
        return new Channel(
                channel.name(),
                channel.messages(),
                channel.bytes(),
                channel.messages() == 0 && channel.last() == 0 ? 0 : channel.first(),
                channel.last(),
                channel.subscriptions(),
                subscriptions.stream().map(this::subscription).toList(),
                hasOwnLimits ? Limits.of(channel.limits()) : null);
    }

    private Subscription subscription(SubscriptionStatus status) {
        return new Subscription(
                status.clientId(),
                shown(status.inbox()),
                shown(status.ackInbox()),
                status.durableName(),
                status.queueName(),
                status.isDurable(),
                status.isOffline(),
                status.maxInFlight(),
                status.ackWaitSecs(),
                status.lastSent(),
                status.pending(),
                status.isStalled());
    }

    /**
     * An inbox as the pages show it: empty while some users are restricted. A user who knows the heartbeat inbox of a session can
     * impersonate the session's client, and monitoring has no login.
     */
    private String shown(String inbox) {
        return node.hasRestrictedUser() ? "" : inbox;
    }

    private Head head() {
        return new Head(nodeInfo.names().clusterId(), nodeInfo.names().streamingId(), clock.instant());
    }

    private static Range range(QueryParameters query, ListPage<?> listing) {
        return new Range(
                query.lenientOffset(), query.lenientLimit(), listing.items().size(), listing.total());
    }

    private static MonitorResponse notFound(String what) {
        return MonitorResponse.text(MonitorResponse.NOT_FOUND, "text/plain", what + " not found\n");
    }
}
