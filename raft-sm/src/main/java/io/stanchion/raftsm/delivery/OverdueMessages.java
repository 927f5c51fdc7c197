package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.pending.PendingMessages;
import java.util.List;

/** Redelivers the messages of a subscriber whose ack deadline has passed. */
final class OverdueMessages {
    private OverdueMessages() {}

    /** Each message goes to the best member, which may be its current holder. */
    static void redeliver(Member holder, long nowNanos) {
        Dispatcher consumer = holder.consumer;
        if (holder.hasFailedHeartbeat() && consumer.group == null) {
            return; // a plain subscription waits for its client's next heartbeat; a group tries any member
        }
        List<PendingMessages.Range> overdue = consumer.attempts.countEnded(holder, holder.index.due(nowNanos));
        if (consumer.group != null && !overdue.isEmpty()) {
            consumer.group.recall(holder);
        }
        long run = consumer.rangeLimits.runLengthOfPending(overdue);
        for (PendingMessages.Range range : overdue) {
            if (consumer.attempts.areExhausted(range)) {
                holder.pending.remove(range.first(), range.last());
                consumer.exhausted.add(holder, range);
                continue;
            }
            long next = range.first();
            while (next <= range.last()) {
                MemberSelection selection = MemberSelection.among(consumer.members());
                Member member = selection.best != null ? selection.best : selection.first;
                if (member == null) {
                    throw new IllegalStateException(
                            "consumer " + consumer.id() + " has no started member, but " + holder.id());
                }
                PendingMessages.Range part = range.take(next, selection.started == 1 ? range.size() : run);
                consumer.rotate(member);
                holder.pending.remove(part.first(), part.last());
                consumer.redeliverWithinLimit(member, part);
                next = range.after(part.last());
            }
        }
    }
}
