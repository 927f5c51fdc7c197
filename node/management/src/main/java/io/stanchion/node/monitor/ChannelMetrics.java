package io.stanchion.node.monitor;

import io.prometheus.metrics.model.snapshots.Labels;
import io.stanchion.node.admin.ChannelInventory;
import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.monitor.MetricFamilies.Labelled;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Metrics of single channels and consumers. Only the leader has values for them: it alone knows what was acknowledged, and a sum over all
 * nodes counts nothing twice.
 */
final class ChannelMetrics {
    private static final Logger log = LoggerFactory.getLogger(ChannelMetrics.class);
    private static final double MILLIS = TimeUnit.SECONDS.toMillis(1);
    private static final double NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * After this time, a scrape reads no more messages from disk to learn their age, because Prometheus gives up after ten seconds. The next
     * scrape continues, because the ages that were read are remembered.
     */
    private static final long READ_NANOS_MAX = 1_000_000_000L;

    private static final ListPage<ConsumerInfo> NO_CONSUMERS = new ListPage<>(List.of(), 0);

    private final NodeView node;

    /** How many channels have metrics of their own, and how many consumers. */
    private final int max;

    ChannelMetrics(NodeView node, int max) {
        this.node = node;
        this.max = max;
    }

    /**
     * @param channels all of them, by name; may be empty if none is to have metrics
     * @param subscriptions likewise
     * @return how many items of each kind could have metrics of their own
     */
    Map<String, Integer> collect(
            List<ChannelStatus> channels, List<SubscriptionStatus> subscriptions, MetricFamilies families) {
        boolean isLeader = node.role().equals("Leader");
        List<ChannelStatus> listed = isLeader ? channels.stream().limit(max).toList() : List.of();
        collectChannels(listed, families);
        ListPage<ConsumerInfo> consumers = isLeader && max > 0 ? consumers(channels, subscriptions) : NO_CONSUMERS;
        collectConsumers(consumers.items(), families);
        return Map.of(
                "channels", channels.size(), "consumers", consumers.total(), "subscriptions", subscriptions.size());
    }

    /** None if this node has just lost its leadership, or is overloaded. */
    private ListPage<ConsumerInfo> consumers(List<ChannelStatus> channels, List<SubscriptionStatus> subscriptions) {
        try {
            return node.inventory().consumers(channels, subscriptions, max, READ_NANOS_MAX);
        } catch (ChannelInventory.NotLeaderException | ChannelInventory.BusyLeaderException e) {
            log.debug("no metrics of consumers this time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return NO_CONSUMERS;
    }

    private static void collectChannels(List<ChannelStatus> channels, MetricFamilies families) {
        List<Labelled<ChannelStatus>> items = channels.stream()
                .map(channel -> new Labelled<>(MetricFamilies.labels("channel", channel.name()), channel))
                .toList();
        families.gauge("stanchion_channel_messages", "Stored messages", items, ChannelStatus::messages);
        families.gauge("stanchion_channel_bytes", "Bytes of these messages", items, ChannelStatus::bytes);
        families.gauge(
                "stanchion_channel_last_sequence",
                "Sequence of the last message; its rate is the rate of publishing",
                items,
                ChannelStatus::last);
        families.gauge(
                "stanchion_channel_last_message_timestamp_seconds",
                "When the last message was stored, Unix time; 0 if there was none",
                items,
                channel -> channel.lastTimestampNanos() / NANOS);
        families.gauge(
                "stanchion_channel_subscriptions",
                "Subscriptions, offline durables included",
                items,
                ChannelStatus::subscriptions);
    }

    static void collectConsumers(List<ConsumerInfo> consumers, MetricFamilies families) {
        // A client can have several equal subscriptions to a channel. They share their labels, so they are counted
        // together.
        Map<Labels, ConsumerInfo> byLabels = new LinkedHashMap<>();
        consumers.forEach(consumer -> byLabels.merge(labels(consumer), consumer, ChannelMetrics::together));
        List<Labelled<ConsumerInfo>> items = byLabels.entrySet().stream()
                .map(entry -> new Labelled<>(entry.getKey(), entry.getValue()))
                .toList();
        add(
                "lag_messages",
                "Stored messages that this consumer has not acknowledged",
                items,
                ConsumerInfo::getLag,
                families);
        add(
                "lag_seconds",
                "Age of the oldest of these messages; 0 if there is none, absent if it could not be read in time",
                items.stream().filter(each -> isAgeKnown(each.item())).toList(),
                consumer -> consumer.getLagMillis() / MILLIS,
                families);
        add(
                "unacknowledged_messages",
                "Messages that were delivered and not acknowledged",
                items,
                ConsumerInfo::getUnacknowledged,
                families);
        add(
                "unacknowledged_seconds",
                "Time since the consumer has such messages and acknowledges none of them",
                items,
                consumer -> consumer.getUnacknowledgedMillis() / MILLIS,
                families);
        add(
                "redelivered_messages",
                "Of these messages, those that were delivered more than once",
                items,
                ConsumerInfo::getRedelivered,
                families);
        add(
                "max_in_flight",
                "How many unacknowledged messages its clients accept",
                items,
                consumer -> online(consumer, MemberInfo::getMaxInFlight),
                families);
        add(
                "members",
                "Subscriptions of connected clients that share it; 0 if it is offline",
                items,
                consumer -> online(consumer, member -> 1),
                families);
        add(
                "exhausted_messages",
                "Messages that were withdrawn from this consumer after the maximum number of deliveries",
                items,
                ConsumerInfo::getExhausted,
                families);
        add("last_sent_sequence", "Everything up to here was delivered", items, ConsumerInfo::getLastSent, families);
    }

    private static void add(
            String name,
            String help,
            List<Labelled<ConsumerInfo>> items,
            ToDoubleFunction<ConsumerInfo> value,
            MetricFamilies families) {
        families.gauge("stanchion_consumer_" + name, help, items, value);
    }

    private static boolean isAgeKnown(ConsumerInfo consumer) {
        return consumer.getLag() == 0 || consumer.getLagMillis() > 0;
    }

    private static double online(ConsumerInfo consumer, ToDoubleFunction<MemberInfo> value) {
        return consumer.getMembersList().stream()
                .filter(MemberInfo::getOnline)
                .mapToDouble(value)
                .sum();
    }

    /** The names that {@code stanchion explain} takes. */
    private static Labels labels(ConsumerInfo consumer) {
        boolean isGroup = !consumer.getQueueGroup().isEmpty();
        return MetricFamilies.labels(
                "channel",
                consumer.getChannel(),
                "consumer",
                HumanFormat.nameOf(consumer),
                "client_id",
                isGroup ? "" : consumer.getMembers(0).getClientId());
    }

    private static ConsumerInfo together(ConsumerInfo one, ConsumerInfo other) {
        return one.toBuilder()
                .setLag(Math.max(one.getLag(), other.getLag()))
                .setLagMillis(Math.max(one.getLagMillis(), other.getLagMillis()))
                .setUnacknowledged(one.getUnacknowledged() + other.getUnacknowledged())
                .setUnacknowledgedMillis(Math.max(one.getUnacknowledgedMillis(), other.getUnacknowledgedMillis()))
                .setRedelivered(one.getRedelivered() + other.getRedelivered())
                .setExhausted(one.getExhausted() + other.getExhausted())
                .setLastSent(Math.min(one.getLastSent(), other.getLastSent()))
                .addAllMembers(other.getMembersList())
                .build();
    }
}
