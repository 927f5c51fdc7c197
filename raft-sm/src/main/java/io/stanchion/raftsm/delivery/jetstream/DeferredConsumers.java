package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The idle consumers that a new leader has not restored yet. Restoring 100 000 takes seconds, and active consumers must not wait for that. So they
 * are restored in the background, or one by one when a client names them. Owned by the leader's thread.
 *
 * <p>Invariant: a consumer does not change while it is deferred. Its stream may.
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

    // These may still list members that were restored or deleted.
    private final Map<Long, Queue<Rank>> byUnchangedChannel = new HashMap<>();
    private final Map<BudgetOwner, Queue<Rank>> byOwner = new HashMap<>();

    record Deferred(ConsumerState consumer, JetStreamMemberState member) {}

    private record Rank(long member, BudgetOwner owner, boolean hasReservation, long lastStoredNanos) {}

    DeferredConsumers(JetStreamSink sink, BiConsumer<ConsumerState, JetStreamMemberState> onRestore) {
        this.sink = sink;
        this.onRestore = onRestore;
    }

    /** Returns false if the consumer may owe redeliveries, or if it reads a channel of NATS Streaming, whose changes take other paths. */
    boolean tryAdd(ConsumerState consumer, JetStreamMemberState member) {
        if (!member.pending().isEmpty() || !member.channel().isEmpty()) {
            return false;
        }
        byId.put(member.id(), new Deferred(consumer, member));
        JetStreamProgress progress = member.record().getProgress();
        boolean hasReservation = progress.getReservedConsumerSeq() > progress.getConsumerSeq();
        Rank rank = new Rank(member.id(), consumer.owner(), hasReservation, member.lastStoredNanos());
        byUnchangedChannel
                .computeIfAbsent(consumer.channelId(), first -> new PriorityQueue<>(URGENT_FIRST))
                .add(rank);
        Queue<Rank> queue = byOwner.computeIfAbsent(consumer.owner(), first -> new PriorityQueue<>(URGENT_FIRST));
        queue.add(rank);
        if (queue.size() == 1) {
            scheduleStep(queue);
        }
        return true;
    }

    /** The consumers of this stream get steps of their own, so that they do not wait for those of idle streams. */
    void onStreamChanged(long channelId) {
        Queue<Rank> queue = byUnchangedChannel.remove(channelId);
        if (queue != null) {
            scheduleStep(queue);
        }
    }

    /** A restored consumer may start a scan. Each step waits for those of the step before, so that no backlog delays an active consumer. */
    private void scheduleStep(Queue<Rank> queue) {
        sink.afterScans(queue.element().owner, () -> {
            for (int i = 0; i < STEP_CONSUMERS_MAX && !queue.isEmpty(); i++) {
                restoreMember(queue.remove().member);
            }
            if (byId.isEmpty()) {
                byOwner.clear();
                byUnchangedChannel.clear();
            } else if (!queue.isEmpty()) {
                scheduleStep(queue);
            }
        });
    }

    void restoreMember(long member) {
        Deferred deferred = remove(member);
        if (deferred != null) {
            onRestore.accept(deferred.consumer, deferred.member);
        }
    }

    /** Returns null if the member is not deferred. */
    @Nullable
    Deferred remove(long member) {
        return byId.remove(member);
    }
}
