package io.stanchion.node.delivery;

import io.stanchion.node.delivery.time.Clocks;
import io.stanchion.node.delivery.time.Deadlines;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.raftsm.delivery.DirtyConsumers;
import io.stanchion.raftsm.delivery.Dispatchers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Reports deliveries and acks to the log: one entry for all subscriptions, a few milliseconds later. When a report is committed, the
 * gateways may forget the acks that it contains. Owned by the thread {@code leader-term}.
 */
final class ProgressReports {
    /** A longer interval means fewer entries, and more redeliveries if all nodes crash at once. */
    static final long INTERVAL_NANOS = 50_000_000L;

    private static final long RELAX_NANOS = 1_000_000_000L;

    private final Dispatchers dispatchers;
    private final DirtyConsumers reports;
    private final DeadLetters deadLetters;
    private final Proposer proposer;
    private final AckSources keepers;
    private final Clocks clocks;

    /** Frames with uncommitted acks, oldest first. */
    private final Deque<Frame> frames = new ArrayDeque<>();

    /** @param reportedThen the acks are committed with the report after which {@link DirtyConsumers#reported} has this value */
    private record Frame(String nodeId, long number, long reportedThen) {}

    /** Tasks that wait for a report, oldest first. */
    private final Deque<Waiter> waiters = new ArrayDeque<>();

    /** @param reportedThen as in {@link Frame} */
    private record Waiter(Runnable task, long reportedThen) {}

    /** {@link DirtyConsumers#reported} after the last report that was committed. */
    private long recorded;

    private boolean isUnanswered;

    /** Dead letters were written since the last report. */
    private boolean isReportNext;

    private long relaxNanos;
    private long dueNanos = Deadlines.NONE;

    ProgressReports(
            Dispatchers dispatchers, DeadLetters deadLetters, Proposer proposer, AckSources keepers, Clocks clocks) {
        this.dispatchers = dispatchers;
        this.reports = dispatchers.dirtyConsumers();
        this.deadLetters = deadLetters;
        this.proposer = proposer;
        this.keepers = keepers;
        this.clocks = clocks;
        this.relaxNanos = clocks.monotonicNanos();
    }

    /** The dispatchers know these acks, so the next report contains them. */
    void acknowledged(String nodeId, long frame) {
        frames.add(new Frame(nodeId, frame, reports.reportedTarget()));
    }

    /** Runs a task when all that the dispatchers know now is in the log. */
    void whenRecorded(Runnable task) {
        if (hasRecorded(now())) {
            task.run();
        } else {
            waiters.add(new Waiter(task, now()));
        }
    }

    private void moveWaiters(LongUnaryOperator target) {
        for (int left = waiters.size(); left > 0; left--) {
            Waiter waiter = waiters.remove();
            waiters.add(new Waiter(waiter.task, target.applyAsLong(waiter.reportedThen)));
        }
    }

    /** The next report is due at once. */
    void expedite() {
        dueNanos = clocks.monotonicNanos();
    }

    /** The argument for {@link #hasRecorded} that covers everything until now. */
    long now() {
        return reports.reportedTarget();
    }

    boolean hasRecorded(long then) {
        return recorded >= then;
    }

    /** Proposes a report if there is progress and the interval has elapsed. At most one report is in flight. */
    void propose() {
        long now = clocks.monotonicNanos();
        if (reports.isOverReserved() && now - relaxNanos >= 0) {
            reports.shrinkReservations();
            relaxNanos = now + RELAX_NANOS;
        }
        if (!isUnanswered && reports.hasExhausted() && !(isReportNext && isDue(now))) {
            // Never concurrently with a report, which would still list the messages as pending.
            isUnanswered = deadLetters.propose(() -> isUnanswered = false);
            isReportNext |= isUnanswered;
        }
        if (isUnanswered || !isDue(now)) {
            return;
        }
        isReportNext = false;
        dueNanos = Deadlines.NONE;
        ReportProgressProto report = reports.next();
        if (!reports.isEmpty()) {
            dueNanos = now; // the rest of a long report comes at once
        }
        long then = reports.reported();
        if (reports.isEmpty()) {
            moveWaiters(target -> Math.min(target, then)); // a consumer that they wait for may be gone
        }
        if (report.getConsumersCount() == 0) {
            record(then); // acks that match no pending message
            return;
        }
        isUnanswered = true;
        proposer.proposeWithNextBatch(
                CommandProto.newBuilder().setProgress(report).build(),
                reply -> onReply(report, then, reply.hasRefusal()));
    }

    private boolean isDue(long now) {
        if (!dispatchers.isActive() || (reports.isEmpty() && frames.isEmpty() && waiters.isEmpty())) {
            dueNanos = Deadlines.NONE; // the changed consumers may have been deleted since
            return false;
        }
        if (dueNanos == Deadlines.NONE) {
            dueNanos = now + INTERVAL_NANOS;
        }
        return now - dueNanos >= 0 || reports.isBlockedOnReservation();
    }

    private void onReply(ReportProgressProto report, long then, boolean isRefused) {
        isUnanswered = false;
        if (isRefused) {
            dispatchers.onReportLost(report);
            long later = reports.reportedTarget();
            List<Frame> all = List.copyOf(frames);
            frames.clear();
            all.forEach(frame -> frames.add(new Frame(frame.nodeId, frame.number, later)));
            moveWaiters(target -> later);
        } else {
            dispatchers.onReported(report);
            record(then);
        }
    }

    /** All reports up to this mark are committed: the gateways may discard their acks. */
    private void record(long then) {
        recorded = then;
        Map<String, List<Long>> done = new HashMap<>();
        for (Frame frame = frames.peek(); frame != null && frame.reportedThen <= then; frame = frames.peek()) {
            done.computeIfAbsent(frame.nodeId, id -> new ArrayList<>()).add(frame.number);
            frames.remove();
        }
        done.forEach(keepers::recorded);
        while (!waiters.isEmpty() && waiters.element().reportedThen <= then) {
            waiters.remove().task.run();
        }
    }

    /** Monotonic nanoseconds. */
    long next() {
        long relax = reports.isOverReserved() ? relaxNanos : Deadlines.NONE;
        return isUnanswered ? relax : Math.min(relax, dueNanos);
    }
}
