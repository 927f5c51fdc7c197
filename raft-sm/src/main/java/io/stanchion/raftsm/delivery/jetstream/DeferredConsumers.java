package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers.StreamName;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiConsumer;

/**
 * The idle consumers that a new leader has not restored yet. Restoring 100 000 takes seconds, and active consumers must not wait for that. So they
 * are restored in the background, or when their stream is first used. Owned by the leader's thread.
 *
 * <p>Invariant: neither a deferred consumer nor its stream has changed since the term began.
 */
final class DeferredConsumers {
    private static final int STEP_CONSUMERS_MAX = 32;

    /** A reservation suggests a waiting client, and the newest messages are the most likely to be undelivered. */
    private static final Comparator<Rank> URGENT_FIRST = Comparator.comparing(Rank::hasReservation)
            .thenComparingLong(Rank::lastStoredNanos)
            .reversed();

    private final JetStreamSink sink;
    private final BiConsumer<ConsumerState, JetStreamMemberState> onRestore;
    private final Map<Long, Deferred> byId = new HashMap<>();

    // These may still list members that were restored.
    private final Map<Long, List<Long>> byChannel = new HashMap<>();
    private final Map<StreamName, Long> channelIds = new HashMap<>();
    private final Map<BudgetOwner, Queue<Rank>> byOwner = new HashMap<>();

    private record Deferred(ConsumerState consumer, JetStreamMemberState member) {}

    private record Rank(long member, boolean hasReservation, long lastStoredNanos) {}

    DeferredConsumers(JetStreamSink sink, BiConsumer<ConsumerState, JetStreamMemberState> onRestore) {
        this.sink = sink;
        this.onRestore = onRestore;
    }

    /** Returns false if the consumer may owe redeliveries, or if it reads a channel of NATS Streaming, whose changes take other paths. */
    boolean tryAdd(ConsumerState consumer, JetStreamMemberState member) {
        if (!member.pending().isEmpty() || !member.channel().isEmpty()) {
            return false;
        }
        Long id = member.id();
        byId.put(id, new Deferred(consumer, member));
        List<Long> ofChannel = byChannel.computeIfAbsent(consumer.channelId(), first -> new ArrayList<>());
        if (ofChannel.isEmpty()) {
            channelIds.put(new StreamName(member.account(), member.stream()), consumer.channelId());
        }
        ofChannel.add(id);
        Queue<Rank> queue = byOwner.computeIfAbsent(consumer.owner(), first -> new PriorityQueue<>(URGENT_FIRST));
        if (queue.isEmpty()) {
            scheduleStep(consumer.owner(), queue);
        }
        JetStreamProgress progress = member.record().getProgress();
        queue.add(
                new Rank(id, progress.getReservedConsumerSeq() > progress.getConsumerSeq(), member.lastStoredNanos()));
        return true;
    }

    /** A restored consumer may start a scan. Each step waits for those of the step before, so that no backlog delays an active consumer. */
    private void scheduleStep(BudgetOwner owner, Queue<Rank> queue) {
        sink.afterScans(owner, () -> {
            for (int i = 0; i < STEP_CONSUMERS_MAX && !queue.isEmpty(); i++) {
                restoreMember(queue.remove().member);
            }
            if (!queue.isEmpty()) {
                scheduleStep(owner, queue);
                return;
            }
            byOwner.remove(owner);
            if (byOwner.isEmpty()) {
                byChannel.clear();
                channelIds.clear();
            }
        });
    }

    void restoreMember(long member) {
        Deferred deferred = byId.remove(member);
        if (deferred != null) {
            onRestore.accept(deferred.consumer, deferred.member);
        }
    }

    void restoreChannel(long channelId) {
        List<Long> members = byChannel.remove(channelId);
        if (members != null) {
            members.forEach(this::restoreMember);
        }
    }

    void restoreStream(StreamName stream) {
        Long channelId = channelIds.remove(stream);
        if (channelId != null) {
            restoreChannel(channelId);
        }
    }
}
