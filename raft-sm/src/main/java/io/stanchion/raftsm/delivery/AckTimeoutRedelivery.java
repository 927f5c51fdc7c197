package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Redelivers the messages of a subscriber whose ack deadline has passed, or that may not have arrived. */
final class AckTimeoutRedelivery {
    /** Each range looks at all members. So a queue group of 1 000 members redelivers about 1 000 ranges in a turn. */
    private static final int TURN_STEPS_MAX = 1 << 20;

    private AckTimeoutRedelivery() {}

    /** For a caller that visits all members at once. In a large queue group, each member gets a turn of its own. */
    static void redeliverOrDefer(PushMember holder, long nowNanos, DeliverySink sink) {
        if (rangesPerTurn(holder.consumer) >= PendingCharge.RANGES_MAX) {
            redeliver(holder, nowNanos, sink);
        } else {
            sink.armTimer(holder.id(), nowNanos);
        }
    }

    private static int rangesPerTurn(Dispatcher consumer) {
        return Math.max(1, TURN_STEPS_MAX / consumer.members().size());
    }

    /** Each message goes to the best member, which may be its current holder. The timer continues with what exceeds this turn. */
    static void redeliver(PushMember holder, long nowNanos, DeliverySink sink) {
        Dispatcher consumer = holder.consumer;
        if (holder.hasFailedHeartbeat() && consumer.group == null) {
            return; // a plain subscription waits for the next heartbeat; a group tries any member
        }
        List<PendingMessages.Range> due = holder.pending.due(nowNanos, rangesPerTurn(consumer));
        List<PendingMessages.Range> overdue = consumer.attempts.countEnded(holder, due);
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
                EligibleMembers selection = EligibleMembers.among(consumer.members());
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
        if (due.size() == rangesPerTurn(consumer)) {
            sink.armTimer(holder.id(), nowNanos);
        }
    }

    /** Redelivers the messages that may have been in flight when the member's connection was lost at {@code lostNanos}. */
    static void redeliverInFlight(PushMember member, long lostNanos) {
        redeliverMatching(member, range -> range.term() == 0 || isInFlight(member, range, lostNanos));
    }

    /**
     * Redelivers the messages that may have been in flight when an earlier leader was lost at {@code lostNanos}. A queue group spreads the unsent
     * messages of all holders in one round robin. Otherwise 1 000 holders of one message each would all pass it to the first member.
     */
    static void redeliverAfterFailover(Dispatcher consumer, List<PushMember> holders, long lostNanos) {
        List<PendingMessages.Range> unsent = new ArrayList<>();
        for (PushMember holder : holders) {
            unsent.addAll(redeliverToHolder(
                    holder,
                    range -> range.term() == 0
                            || (range.term() != consumer.term && isInFlight(holder, range, lostNanos))));
        }
        reassign(consumer, unsent);
    }

    private static boolean isInFlight(PushMember member, PendingMessages.Range range, long lostNanos) {
        return member.assignedNanos(range) >= lostNanos - PendingMessages.IN_FLIGHT_NANOS;
    }

    /** A queue group reassigns messages that count as unsent; the member keeps the others. */
    static void redeliverMatching(PushMember member, Predicate<PendingMessages.Range> which) {
        reassign(member.consumer, redeliverToHolder(member, which));
    }

    /** Returns the unsent messages of a queue group instead of sending them. They are pending nowhere until the caller reassigns them. */
    private static List<PendingMessages.Range> redeliverToHolder(
            PushMember member, Predicate<PendingMessages.Range> which) {
        Dispatcher consumer = member.consumer;
        List<PendingMessages.Range> unsent = new ArrayList<>();
        List<PendingMessages.Range> chosen =
                member.pending.ranges().stream().filter(which).toList();
        for (PendingMessages.Range range : consumer.attempts.countEnded(member, chosen)) {
            member.pending.remove(range.first(), range.last());
            if (range.term() == 0 && consumer.group != null) {
                unsent.add(range);
            } else {
                consumer.redeliverWithinLimit(member, range);
            }
        }
        return unsent;
    }

    private static void reassign(Dispatcher consumer, List<PendingMessages.Range> unsent) {
        if (!unsent.isEmpty()) {
            consumer.reassign(unsent, new ReassignmentTargets(consumer.members(), 0));
        }
    }
}
