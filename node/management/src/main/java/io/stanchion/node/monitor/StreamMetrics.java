package io.stanchion.node.monitor;

import io.prometheus.metrics.model.snapshots.Labels;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.node.admin.JetStreamView;
import io.stanchion.node.admin.JetStreamView.ApiRequests;
import io.stanchion.node.admin.StoredStream;
import io.stanchion.node.admin.StreamConsumerSnapshot;
import io.stanchion.node.admin.StreamInventory;
import io.stanchion.node.monitor.MetricFamilies.Labelled;
import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of JetStream for one scrape. As with channels, only the leader has those of single streams and consumers. Only durable
 * consumers have any: the names of the others change with each client, and every name would remain in the database of Prometheus.
 */
final class StreamMetrics {
    private static final Logger log = LoggerFactory.getLogger(StreamMetrics.class);
    private static final double MILLIS = TimeUnit.SECONDS.toMillis(1);
    private static final double NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StreamInventory inventory;
    private final MetricFamilies families;

    /** How many streams have metrics of their own, how many consumers, and how many accounts. */
    private final int max;

    /** @param maxBytes 0 or less if there is no limit */
    private record Usage(long bytes, long maxBytes) {}

    StreamMetrics(StreamInventory inventory, int max, MetricFamilies families) {
        this.inventory = inventory;
        this.max = max;
        this.families = families;
    }

    /** Returns how many items of each kind could have metrics of their own. */
    Map<String, Integer> collect(boolean isLeader) {
        List<StoredStream> streams = inventory.streams();
        collectTotals(streams);
        collectRequests();
        collectTraffic();
        boolean hasDetails = isLeader && max > 0;
        List<StreamConsumerSnapshot> durables = hasDetails ? durablesOf(streams) : List.of();
        if (hasDetails) {
            collectAccounts();
            collectStreams(streams.stream().limit(max).toList());
            collectConsumers(inventory.summaries(durables.stream().limit(max).toList()));
        }
        return Map.of("streams", streams.size(), "stream_consumers", durables.size());
    }

    /** None if this node has just lost its leadership, or is overloaded. */
    private List<StreamConsumerSnapshot> durablesOf(List<StoredStream> streams) {
        try {
            return inventory.consumers(streams).stream()
                    .filter(StreamConsumerSnapshot::isDurable)
                    .toList();
        } catch (TimeoutException e) {
            log.debug("no metrics of the consumers of streams this time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return List.of();
    }

    private void collectTotals(List<StoredStream> streams) {
        total("streams", "Streams, buckets included", streams, stream -> 1);
        total(
                "consumers",
                "Consumers of these streams",
                streams,
                stream -> stream.state().getConsumerCount());
        total(
                "stored_messages",
                "Messages in these streams",
                streams,
                stream -> stream.state().getMessages());
        JetStreamSettings settings = inventory.view().limits().settings();
        collectUsage(
                "stanchion_jetstream_stored",
                "all streams",
                List.of(
                        usage(
                                Labels.EMPTY,
                                "file",
                                bytes(streams, StreamConfig.Storage.FILE),
                                settings.getMaxStorageBytes()),
                        usage(
                                Labels.EMPTY,
                                "memory",
                                bytes(streams, StreamConfig.Storage.MEMORY),
                                settings.getMaxMemoryBytes())));
    }

    private void total(String name, String help, List<StoredStream> streams, ToDoubleFunction<StoredStream> value) {
        double sum = streams.stream().mapToDouble(value).sum();
        families.gauge(
                "stanchion_jetstream_" + name, help, List.of(new Labelled<>(Labels.EMPTY, sum)), Double::doubleValue);
    }

    private static long bytes(List<StoredStream> streams, StreamConfig.Storage storage) {
        return streams.stream()
                .filter(stream -> stream.config().getStorage() == storage)
                .mapToLong(stream -> stream.state().getBytes())
                .sum();
    }

    private void collectRequests() {
        ApiRequests sum = inventory.view().accounts().values().stream().reduce(ApiRequests.NONE, ApiRequests::plus);
        List<Labelled<ApiRequests>> requests = List.of(new Labelled<>(Labels.EMPTY, sum));
        families.counter(
                "stanchion_jetstream_api_requests",
                "Requests to the API that this node has answered",
                requests,
                ApiRequests::total);
        families.counter(
                "stanchion_jetstream_api_errors",
                "Of these, the requests that were refused",
                requests,
                ApiRequests::errors);
    }

    private void collectTraffic() {
        List<Labelled<MessageCounters>> traffic =
                List.of(new Labelled<>(Labels.EMPTY, inventory.view().traffic()));
        families.counter(
                "stanchion_jetstream_published_messages",
                "Messages published through this node",
                traffic,
                MessageCounters::messagesIn);
        families.counter(
                "stanchion_jetstream_published_bytes", "Bytes of these messages", traffic, MessageCounters::bytesIn);
        families.counter(
                "stanchion_jetstream_delivered_messages",
                "Messages delivered by this node while it led",
                traffic,
                MessageCounters::messagesOut);
        families.counter(
                "stanchion_jetstream_delivered_bytes", "Bytes of these messages", traffic, MessageCounters::bytesOut);
        families.add(new LatencyCollector(
                        "stanchion_jetstream_publish_seconds",
                        "From the arrival of a publish at this node until it is stored",
                        inventory.view().traffic().publishLatency())
                .collect());
    }

    private void collectAccounts() {
        JetStreamView view = inventory.view();
        List<Labelled<Usage>> items = new ArrayList<>();
        for (String account : view.accounts().keySet().stream().limit(max).toList()) {
            Labels labels = MetricFamilies.labels("account", account);
            AccountUsage usage = view.usage(account);
            JetStreamAccountLimits limits = view.limits().of(account);
            items.add(usage(labels, "file", usage.getStorage(), limits.getMaxStorage()));
            items.add(usage(labels, "memory", usage.getMemory(), limits.getMaxMemory()));
        }
        collectUsage("stanchion_jetstream_account", "the streams of an account", items);
    }

    private static Labelled<Usage> usage(Labels labels, String storage, long bytes, long maxBytes) {
        return new Labelled<>(labels.add("storage", storage), new Usage(bytes, maxBytes));
    }

    private void collectUsage(String name, String what, List<Labelled<Usage>> items) {
        families.gauge(
                name + "_bytes", "Bytes in " + what + ", by the storage in their configuration", items, Usage::bytes);
        families.gauge(
                name + "_max_bytes",
                "The limit for " + what + "; 0 if there is none",
                items,
                usage -> Math.max(0, usage.maxBytes));
    }

    private void collectStreams(List<StoredStream> streams) {
        List<Labelled<StoredStream>> items = streams.stream()
                .map(stream -> new Labelled<>(
                        MetricFamilies.labels("account", stream.account(), "stream", stream.name()), stream))
                .toList();
        families.gauge(
                "stanchion_stream_messages",
                "Stored messages",
                items,
                stream -> stream.state().getMessages());
        families.gauge(
                "stanchion_stream_bytes",
                "Bytes of these messages",
                items,
                stream -> stream.state().getBytes());
        families.gauge(
                "stanchion_stream_subjects",
                "Subjects that have messages; keys in a bucket",
                items,
                stream -> stream.state().getNumSubjects());
        families.gauge(
                "stanchion_stream_last_sequence",
                "Sequence of the last message; its rate is the rate of publishing",
                items,
                stream -> stream.state().getLastSeq());
        families.gauge(
                "stanchion_stream_last_message_timestamp_seconds",
                "When the last message was stored, Unix time; 0 if there was none",
                items,
                stream -> stream.state().getLastTimeNanos() / NANOS);
        families.gauge(
                "stanchion_stream_consumers",
                "Consumers, durable or not",
                items,
                stream -> stream.state().getConsumerCount());
        families.gauge(
                "stanchion_stream_fill_ratio",
                "How much of max_msgs or max_bytes is used; only for streams that refuse new messages at these limits",
                items.stream()
                        .filter(each -> each.item().config().getDiscard() == StreamConfig.Discard.NEW)
                        .toList(),
                stream -> Math.max(
                        ratio(stream.state().getMessages(), stream.config().getMaxMsgs()),
                        ratio(stream.state().getBytes(), stream.config().getMaxBytes())));
    }

    private static double ratio(long used, long limit) {
        return limit > 0 ? (double) used / limit : 0;
    }

    private void collectConsumers(List<StreamConsumerSummary> consumers) {
        List<Labelled<StreamConsumerSummary>> items = consumers.stream()
                .map(consumer -> new Labelled<>(
                        MetricFamilies.labels(
                                "account",
                                consumer.getAccount(),
                                "stream",
                                consumer.getStream(),
                                "consumer",
                                consumer.getName()),
                        consumer))
                .toList();
        add(
                "lag_messages",
                "Matching messages that this consumer has not acknowledged",
                items,
                StreamConsumerSummary::getLag);
        add(
                "lag_seconds",
                "Age of the oldest of these messages; 0 if there is none, absent if it could not be read in time",
                items.stream()
                        .filter(each -> each.item().getLag() == 0 || each.item().getLagMillis() > 0)
                        .toList(),
                consumer -> consumer.getLagMillis() / MILLIS);
        collectDeliveries(items);
        List<Labelled<StreamConsumerSummary>> ordered =
                items.stream().filter(each -> each.item().getOrderedByKey()).toList();
        add(
                "blocked_messages",
                "With order per key, the most messages that wait for one key",
                ordered,
                StreamConsumerSummary::getBlockedMessages);
        add(
                "look_ahead_full",
                "With order per key, 1 if the look-ahead is full, so that busy keys delay the others",
                ordered,
                consumer -> consumer.getLookAheadFull() ? 1 : 0);
    }

    private void collectDeliveries(List<Labelled<StreamConsumerSummary>> items) {
        add(
                "unacknowledged_messages",
                "Messages that were delivered and not acknowledged",
                items,
                StreamConsumerSummary::getUnacknowledged);
        add(
                "unacknowledged_seconds",
                "Time since the consumer has such messages and acknowledges none of them",
                items,
                consumer -> consumer.getUnacknowledgedMillis() / MILLIS);
        add(
                "redelivered_messages",
                "Of these messages, those that were delivered more than once",
                items,
                StreamConsumerSummary::getRedelivered);
        add(
                "max_ack_pending",
                "How many unacknowledged messages it allows; 0 is unlimited",
                items,
                StreamConsumerSummary::getMaxAckPending);
        add("waiting_pulls", "Pull requests that wait for messages", items, StreamConsumerSummary::getWaitingPulls);
        add(
                "online",
                "1 if a client is bound to it, or pulls from it",
                items,
                consumer -> consumer.getProgress() == Progress.OFFLINE ? 0 : 1);
        add(
                "exhausted_messages",
                "The latest messages that have reached max_deliver",
                items,
                StreamConsumerSummary::getExhausted);
        add(
                "last_sent_sequence",
                "Everything up to this stream sequence was delivered",
                items,
                StreamConsumerSummary::getLastSent);
    }

    private void add(
            String name,
            String help,
            List<Labelled<StreamConsumerSummary>> items,
            ToDoubleFunction<StreamConsumerSummary> value) {
        families.gauge("stanchion_stream_consumer_" + name, help, items, value);
    }
}
