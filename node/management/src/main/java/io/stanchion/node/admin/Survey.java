package io.stanchion.node.admin;

import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ClusterTotals;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.admin.StreamSummary;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the leader has found in one pass over all channels, streams and consumers. Immutable. */
final class Survey {
    /** A consumer that makes progress needs attention if its oldest message has this age. */
    private static final long FAR_BEHIND_MILLIS = 60_000;

    private static final int URGENT_MAX = 5;
    private static final List<Progress> URGENCY = List.of(Progress.STUCK, Progress.OFFLINE, Progress.BEHIND);

    private final long nanos;
    private final Map<Long, Store> stores = new HashMap<>();
    private final ClusterTotals totals;
    private final List<Consumer> urgent;

    /** A channel or a stream. An exposed channel and its stream have the same ID. */
    private static final class Store {
        private long lastSequence;
        private long bytes;

        // Negative if unknown.
        private long perMinute = -1;
        private long lag = -1;

        private int stuck;
    }

    /**
     * A consumer of either protocol.
     *
     * @param name unique in its store, and the same in both protocols
     * @param source a {@link ConsumerInfo} or a {@link StreamConsumerSnapshot}
     */
    record Consumer(
            String account,
            long storeId,
            String name,
            boolean isDurable,
            Progress progress,
            long lag,
            long lagMillis,
            long unacknowledged,
            Object source) {
        static Consumer of(long channelId, ConsumerInfo info) {
            DurableName durable = DurableName.of(info);
            String exposed = new ExposedNames.Durable(
                            QualifiedName.of(durable.clientId()).name(), durable.durableName(), durable.queueGroup())
                    .consumerName();
            return new Consumer(
                    QualifiedName.of(info.getChannel()).account(),
                    channelId,
                    exposed == null ? "." + info.getConsumerId() : exposed,
                    !durable.durableName().isEmpty(),
                    info.getProgress(),
                    info.getLag(),
                    info.getLagMillis(),
                    info.getUnacknowledged(),
                    info);
        }

        static Consumer of(StreamConsumerSnapshot snapshot, StreamConsumerSummary summary) {
            return new Consumer(
                    snapshot.stream().account(),
                    snapshot.stream().id(),
                    snapshot.name(),
                    snapshot.isDurable(),
                    summary.getProgress(),
                    summary.getLag(),
                    summary.getLagMillis(),
                    summary.getUnacknowledged(),
                    snapshot);
        }

        /** An ephemeral consumer without a client is about to be deleted. */
        private boolean needsAttention() {
            return switch (progress) {
                case STUCK -> true;
                case OFFLINE -> isDurable && lag > 0;
                default -> lagMillis >= FAR_BEHIND_MILLIS;
            };
        }
    }

    /** @param previous for the rates */
    Survey(
            long nanos,
            List<ChannelInfo> channels,
            List<StoredStream> streams,
            List<Consumer> consumers,
            @Nullable Survey previous) {
        this.nanos = nanos;
        channels.forEach(
                channel -> add(channel.getChannelId(), channel.getLastSequence(), channel.getBytes(), previous));
        streams.forEach(stream ->
                add(stream.id(), stream.state().getLastSeq(), stream.state().getBytes(), previous));
        ClusterTotals.Builder sums = ClusterTotals.newBuilder()
                .setChannels(channels.size())
                .setStreams(count(streams, StreamKind.STREAM))
                .setBuckets(count(streams, StreamKind.BUCKET))
                .setObjectStores(count(streams, StreamKind.OBJECT_STORE))
                .setStoredBytes(
                        stores.values().stream().mapToLong(store -> store.bytes).sum());
        List<Consumer> distinct = distinct(consumers);
        distinct.forEach(consumer -> add(consumer, sums));
        this.totals = sums.build();
        List<Consumer> byUrgency = distinct.stream()
                .filter(Consumer::needsAttention)
                .sorted(Comparator.<Consumer>comparingInt(each -> URGENCY.indexOf(each.progress))
                        .thenComparingLong(each -> -each.lag))
                .toList();
        this.urgent = AccountShares.roundRobin(byUrgency, Consumer::account, URGENT_MAX);
    }

    private static int count(List<StoredStream> streams, StreamKind kind) {
        return (int)
                streams.stream().filter(stream -> StreamKind.of(stream) == kind).count();
    }

    /** Both protocols list the durable of an exposed channel. The one that has its client describes it. */
    private static List<Consumer> distinct(List<Consumer> consumers) {
        return List.copyOf(consumers.stream()
                .collect(Collectors.toMap(
                        each -> each.storeId + " " + each.name,
                        Function.identity(),
                        (one, other) ->
                                one.progress == Progress.OFFLINE && other.progress != Progress.OFFLINE ? other : one))
                .values());
    }

    private void add(long id, long lastSequence, long bytes, @Nullable Survey previous) {
        Store store = new Store();
        store.lastSequence = lastSequence;
        store.bytes = bytes;
        Store before = previous == null ? null : previous.stores.get(id);
        if (previous != null && before != null) {
            double minutes = (double) (nanos - previous.nanos) / TimeUnit.MINUTES.toNanos(1);
            store.perMinute = Math.round((double) Math.max(0, lastSequence - before.lastSequence) / minutes);
        }
        stores.put(id, store);
    }

    private void add(Consumer consumer, ClusterTotals.Builder sums) {
        Store store = storeOf(consumer.storeId);
        store.lag = Math.max(store.lag, consumer.lag);
        sums.setConsumers(sums.getConsumers() + 1)
                .setLag(sums.getLag() + consumer.lag)
                .setUnacknowledged(sums.getUnacknowledged() + consumer.unacknowledged);
        if (!consumer.needsAttention()) {
            return;
        }
        switch (consumer.progress) {
            case STUCK -> {
                store.stuck++;
                sums.setStuckConsumers(sums.getStuckConsumers() + 1);
            }
            case OFFLINE ->
                sums.setOfflineConsumers(sums.getOfflineConsumers() + 1)
                        .setOfflineLagMax(Math.max(sums.getOfflineLagMax(), consumer.lag));
            default -> sums.setSlowConsumers(sums.getSlowConsumers() + 1);
        }
    }

    private Store storeOf(long id) {
        return stores.getOrDefault(id, new Store());
    }

    ClusterTotals totals() {
        return totals;
    }

    /** The consumers that need attention most. The accounts take turns. */
    List<Consumer> urgent() {
        return urgent;
    }

    ChannelInfo withActivity(ChannelInfo channel) {
        Store store = storeOf(channel.getChannelId());
        ChannelInfo.Builder info = channel.toBuilder();
        if (store.perMinute >= 0) {
            info.setMessagesPerMinute(store.perMinute);
        }
        return (store.lag < 0 ? info : info.setLag(store.lag).setStuckConsumers(store.stuck)).build();
    }

    StreamSummary withActivity(StreamSummary stream) {
        Store store = storeOf(stream.getStreamId());
        StreamSummary.Builder info = stream.toBuilder();
        if (store.perMinute >= 0) {
            info.setMessagesPerMinute(store.perMinute);
        }
        return (store.lag < 0 ? info : info.setLag(store.lag).setStuckConsumers(store.stuck)).build();
    }
}
