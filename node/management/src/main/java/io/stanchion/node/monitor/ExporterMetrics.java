package io.stanchion.node.monitor;

import io.prometheus.metrics.model.snapshots.Labels;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.monitor.MetricFamilies.Labelled;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.util.List;

/**
 * The metrics that prometheus-nats-exporter made from the pages of a nats-streaming-server, with the same names and labels, so that
 * dashboards and alerts continue to work. As there, every node of a cluster has them.
 */
final class ExporterMetrics {
    private final NodeInfo nodeInfo;
    private final NodeView node;

    ExporterMetrics(NodeInfo nodeInfo, NodeView node) {
        this.nodeInfo = nodeInfo;
        this.node = node;
    }

    void collect(List<ChannelStatus> channels, List<SubscriptionStatus> subscriptions, MetricFamilies families) {
        collectServer(families);
        String role = role();
        collectChannels(channels, role, families);
        collectSubscriptions(subscriptions, role, families);
    }

    private void collectServer(MetricFamilies families) {
        String id = nodeInfo.names().nodeId();
        List<Labelled<MachineTotals>> held = node.outdatedReason().isEmpty()
                ? List.of(new Labelled<>(
                        MetricFamilies.labels("server_id", id), node.replica().totals()))
                : List.of();
        List<Labelled<StanCounters>> counted =
                List.of(new Labelled<>(MetricFamilies.labels("server_id", id), node.streaming()));
        families.counter("nss_server_bytes", "Total of bytes", held, MachineTotals::bytes);
        families.untyped("nss_server_bytes_in", "Incoming bytes", counted, StanCounters::bytesIn);
        families.untyped("nss_server_bytes_out", "Outgoing bytes", counted, StanCounters::bytesOut);
        families.counter("nss_server_msgs", "Total of messages", held, MachineTotals::messages);
        families.untyped("nss_server_msgs_in", "Incoming messages", counted, StanCounters::messagesIn);
        families.untyped("nss_server_msgs_out", "Outgoing messages", counted, StanCounters::messagesOut);
        families.untyped("nss_server_channels", "Total channels", held, MachineTotals::channels);
        families.untyped("nss_server_subscriptions", "Total subscriptions", held, MachineTotals::subscriptions);
        families.untyped("nss_server_clients", "Total clients", held, MachineTotals::sessions);
        families.gauge(
                "nss_server_active",
                "Active server",
                counted,
                unused -> node.faultTolerance().isActive() ? 1 : 0);
        Labels info = MetricFamilies.labels(
                "server_id",
                id,
                "cluster_id",
                nodeInfo.names().clusterId(),
                "version",
                nodeInfo.version(),
                "go_version",
                ProcessStats.runtime(),
                "state",
                nodeInfo.streamingState(node.faultTolerance()),
                "role",
                role(),
                "start_time",
                nodeInfo.start().toString());
        families.gauge("nss_server_info", "Info", List.of(new Labelled<>(info, 1)), Integer::doubleValue);
    }

    /** Empty for a single node. */
    private String role() {
        return nodeInfo.isClustered() ? node.role() : "";
    }

    private void collectChannels(List<ChannelStatus> channels, String role, MetricFamilies families) {
        String id = nodeInfo.names().nodeId();
        List<Labelled<ChannelStatus>> items = channels.stream()
                .map(channel -> new Labelled<>(
                        MetricFamilies.labels("server_id", id, "server_role", role, "channel", channel.name()),
                        channel))
                .toList();
        families.gauge("nss_chan_bytes_total", "Total of bytes", items, ChannelStatus::bytes);
        families.gauge("nss_chan_msgs_total", "Total of messages", items, ChannelStatus::messages);
        families.gauge("nss_chan_last_seq", "Last seq", items, ChannelStatus::last);
    }

    private void collectSubscriptions(List<SubscriptionStatus> subscriptions, String role, MetricFamilies families) {
        List<Labelled<SubscriptionStatus>> items = subscriptions.stream()
                .map(subscription -> new Labelled<>(labels(subscription, role), subscription))
                .toList();
        families.gauge("nss_chan_subs_last_sent", "Last message sent", items, SubscriptionStatus::lastSent);
        families.gauge("nss_chan_subs_pending_count", "Pending message count", items, SubscriptionStatus::pending);
        families.gauge(
                "nss_chan_subs_max_inflight", "Max in flight message count", items, SubscriptionStatus::maxInFlight);
    }

    private Labels labels(SubscriptionStatus subscription, String role) {
        String queue = subscription.queueName();
        int colon = subscription.isDurable() ? queue.indexOf(':') : -1; // DURABLE:GROUP
        return MetricFamilies.labels(
                "server_id",
                nodeInfo.names().nodeId(),
                "server_role",
                role,
                "channel",
                subscription.channel(),
                "client_id",
                subscription.clientId(),
                "inbox",
                inbox(subscription),
                "queue_name",
                queue.substring(colon + 1),
                "is_durable",
                String.valueOf(subscription.isDurable()),
                "is_offline",
                String.valueOf(subscription.isOffline()),
                "durable_name",
                colon < 0 ? subscription.durableName() : queue.substring(0, colon));
    }

    /** Hidden from restricted users, as on the pages. Then a number takes its place, because no two series may have the same labels. */
    private String inbox(SubscriptionStatus subscription) {
        return node.hasRestrictedUser() ? "hidden-" + subscription.id() : subscription.inbox();
    }
}
