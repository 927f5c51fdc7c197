package io.stanchion.node.admin;

import static java.util.Objects.requireNonNull;

import io.stanchion.gateway.mqtt.MqttSessionStatus;
import io.stanchion.node.admin.ChannelInventory.BusyLeaderException;
import io.stanchion.node.admin.ChannelInventory.NotLeaderException;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.model.view.ReplicaView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shares one {@link Survey} between all nodes and browsers. The larger the cluster, the longer a survey is kept, so that surveys take a small part
 * of the leader's time. Thread-safe.
 */
final class SurveyCache {
    private static final long KEPT_MILLIS = 1_500;
    private static final long KEPT_MILLIS_PER_STORE = 1;
    private static final long KEPT_MILLIS_PER_CONSUMER = 3;

    /** The number of consumers does not tell what their filters cost. So a survey is followed by a pause of this many times its duration. */
    private static final long PAUSE_FACTOR = 9;

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Lists use a survey for this long after the next one was due. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long READ_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
    private static final Survey NONE = new Survey(0, List.of(), List.of(), List.of(), null);

    private final ReplicaView replica;
    private final ChannelInventory channels;
    private final StreamInventory streams;
    private final ReentrantLock surveying = new ReentrantLock();
    private volatile @Nullable Result result;

    /** Guarded by {@link #surveying}. */
    private long dueNanos = System.nanoTime();

    private record Result(Survey survey, AdminReply overview, long expiryNanos) {}

    SurveyCache(ReplicaView replica, ChannelInventory channels, StreamInventory streams) {
        this.replica = replica;
        this.channels = channels;
        this.streams = streams;
    }

    /** Does not block. The survey is empty if there is no recent one. */
    Survey latest() {
        Result known = recent();
        return known == null ? NONE : known.survey;
    }

    private @Nullable Result recent() {
        Result known = result;
        return known != null && System.nanoTime() - known.expiryNanos < 0 ? known : null;
    }

    /** Answers an {@code OverviewRequest}, and makes a new survey if one is due. */
    AdminReply overview() throws NotLeaderException, BusyLeaderException, InterruptedException {
        try {
            if (surveying.tryLock(recent() == null ? KEPT_MILLIS : 0, TimeUnit.MILLISECONDS)) {
                try {
                    surveyIfDue();
                } finally {
                    surveying.unlock();
                }
            }
            Result known = recent();
            if (known == null) {
                throw new TimeoutException("no survey has been completed");
            }
            return known.overview;
        } catch (TimeoutException e) {
            throw new BusyLeaderException(e);
        }
    }

    private void surveyIfDue() throws NotLeaderException, BusyLeaderException, InterruptedException {
        long now = System.nanoTime();
        if (now - dueNanos < 0) {
            return;
        }
        List<ChannelInfo> allChannels = channels.channels("");
        List<StoredStream> allStreams = streams.streams();
        Map<String, ChannelInfo> byName = allChannels.stream()
                .collect(Collectors.toMap(ChannelInfo::getName, Function.identity(), (one, again) -> again));
        // Devices that sleep are no fault, and MQTT has a list of its own.
        List<StoredStream> read = allStreams.stream()
                .filter(stream -> !stream.name().equals(MqttSessionStatus.STREAM))
                .toList();
        long consumerCount = replica.totals().subscriptions()
                + read.stream()
                        .mapToLong(stream -> stream.state().getConsumerCount())
                        .sum();
        // A survey that times out has cost time too, so the next one must wait as well.
        dueNanos = now
                + TimeUnit.MILLISECONDS.toNanos(KEPT_MILLIS
                        + KEPT_MILLIS_PER_STORE * ((long) allChannels.size() + allStreams.size())
                        + KEPT_MILLIS_PER_CONSUMER * Math.min(consumerCount, 2L * ChannelInventory.LIST_MAX));
        try {
            ListPage<ConsumerInfo> ofChannels = channels.consumers(
                    replica.channels(0, Integer.MAX_VALUE).items(),
                    replica.subscriptions(),
                    ChannelInventory.LIST_MAX,
                    READ_NANOS_MAX);
            ConsumerLister.Listing ofStreams = streams.observe(streams.isServed() ? read : List.of());
            List<Survey.Consumer> consumers = consumersOf(ofChannels.items(), byName);
            consumers.addAll(consumersOf(ofStreams.consumers()));
            Survey survey = new Survey(now, allChannels, allStreams, consumers, latest());
            AdminReply.Builder overview = overviewOf(survey, byName)
                    .setUnfinished(!ofStreams.isComplete() || ofChannels.total() > ChannelInventory.LIST_MAX);
            result = new Result(survey, overview.build(), dueNanos + GRACE_NANOS);
        } catch (NotLeaderException e) {
            dueNanos = now;
            throw e;
        } finally {
            dueNanos = now + Math.max(dueNanos - now, intervalAfter(System.nanoTime() - now));
        }
    }

    /** The least time from the start of a survey to the start of the next one. */
    static long intervalAfter(long durationNanos) {
        return durationNanos + Math.min(PAUSE_FACTOR * durationNanos, PAUSE_NANOS_MAX);
    }

    private static List<Survey.Consumer> consumersOf(List<ConsumerInfo> all, Map<String, ChannelInfo> byName) {
        List<Survey.Consumer> found = new ArrayList<>();
        for (ConsumerInfo consumer : all) {
            ChannelInfo channel = byName.get(consumer.getChannel());
            if (channel != null) {
                found.add(Survey.Consumer.of(channel.getChannelId(), consumer));
            }
        }
        return found;
    }

    private List<Survey.Consumer> consumersOf(List<StreamConsumerSnapshot> snapshots) {
        List<StreamConsumerSummary> summaries = streams.summaries(snapshots);
        return IntStream.range(0, snapshots.size())
                .mapToObj(i -> Survey.Consumer.of(snapshots.get(i), summaries.get(i)))
                .toList();
    }

    private AdminReply.Builder overviewOf(Survey survey, Map<String, ChannelInfo> byName) {
        AdminReply.Builder reply =
                AdminReply.newBuilder().setTotals(survey.totals()).setJetstream(streams.isServed());
        for (Survey.Consumer consumer : survey.urgent()) {
            if (consumer.source() instanceof StreamConsumerSnapshot snapshot) {
                reply.addAllStreamConsumers(streams.explained(List.of(snapshot)));
            } else if (consumer.source() instanceof ConsumerInfo info) {
                ChannelInfo channel = requireNonNull(byName.get(info.getChannel()));
                reply.addConsumers(info.toBuilder().setExplanation(ConsumerDiagnosis.of(channel, info)));
            }
        }
        return reply;
    }
}
