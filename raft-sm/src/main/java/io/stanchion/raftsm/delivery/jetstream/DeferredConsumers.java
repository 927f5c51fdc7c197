package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangePage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The consumers that a new leader has not restored yet. Restoring 100 000 takes seconds, and active consumers must not wait for that. So they
 * are restored in the background, or one by one when a client names them. Owned by the leader's thread.
 *
 * <p>Invariant: a consumer does not change while it is deferred. Its stream may, so its first scan checks which pending messages are still stored.
 */
final class DeferredConsumers {
    private static final int STEP_CONSUMERS_MAX = 32;

    /** A step ends with the consumer that reaches this number of pending ranges. */
    private static final int STEP_RANGES = 1_024;

    /** Pending messages or a reservation suggest a waiting client, and the newest messages are the most likely to be undelivered. */
    private static final Comparator<Rank> URGENT_FIRST = Comparator.comparing(Rank::isInUse)
            .thenComparingLong(Rank::lastStoredNanos)
            .reversed();

    private final Dispatchers dispatchers;
    private final JetStreamSink sink;
    private final BiConsumer<ConsumerState, JetStreamMemberState> onRestore;
    private final Map<Long, Deferred> byId = new HashMap<>();

    // These may still list members that were restored or deleted.
    private final Map<Long, Queue<Rank>> byUnchangedChannel = new HashMap<>();
    private final Map<BudgetOwner, Queue<Rank>> byOwner = new HashMap<>();

    /** @param charge keeps other consumers from taking the memory of its pending messages */
    record Deferred(ConsumerState consumer, JetStreamMemberState member, PendingCharge charge) {}

    private record Rank(long member, BudgetOwner owner, boolean isInUse, long lastStoredNanos) {}

    DeferredConsumers(
            Dispatchers dispatchers, JetStreamSink sink, BiConsumer<ConsumerState, JetStreamMemberState> onRestore) {
        this.dispatchers = dispatchers;
        this.sink = sink;
        this.onRestore = onRestore;
    }

    /** Returns false if the member holds pending messages of a NATS Streaming durable. The durable's subscribers may acknowledge or take them. */
    boolean tryAdd(ConsumerState consumer, JetStreamMemberState member) {
        boolean isShared = member.id() != consumer.id();
        if (isShared && !member.pending().isEmpty()) {
            return false;
        }
        PendingCharge charge = dispatchers.newPendingCharge(consumer.owner());
        member.restoreTo(PendingMessages.chargedTo(charge), charge); // only the charge is kept
        byId.put(member.id(), new Deferred(consumer, member, charge));
        JetStreamProgress progress = member.record().getProgress();
        boolean isInUse = !member.pending().isEmpty() || progress.getReservedConsumerSeq() > progress.getConsumerSeq();
        Rank rank = new Rank(member.id(), consumer.owner(), isInUse, member.lastStoredNanos());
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
            int ranges = 0;
            for (int i = 0; i < STEP_CONSUMERS_MAX && ranges < STEP_RANGES && !queue.isEmpty(); i++) {
                ranges += restoreMember(queue.remove().member);
            }
            if (byId.isEmpty()) {
                byOwner.clear();
                byUnchangedChannel.clear();
            } else if (!queue.isEmpty()) {
                scheduleStep(queue);
            }
        });
    }

    /** Returns the number of pending ranges that this call has restored. */
    int restoreMember(long member) {
        Deferred deferred = remove(member);
        if (deferred == null) {
            return 0;
        }
        onRestore.accept(deferred.consumer, deferred.member);
        return deferred.member.pending().stream()
                .mapToInt(RangePage::rangeCount)
                .sum();
    }

    /** Returns null if the member is not deferred. */
    @Nullable
    Deferred remove(long member) {
        Deferred deferred = byId.remove(member);
        if (deferred != null) {
            deferred.charge.close();
        }
        return deferred;
    }
}
