package io.stanchion.node.delivery;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.raftsm.command.BatchValidator;
import io.stanchion.raftsm.delivery.DirtyConsumers;
import io.stanchion.raftsm.delivery.Dispatchers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports deliveries and acks to the log: one entry for all subscriptions, a few milliseconds later. When a report is committed, the
 * gateways may forget the acks that it contains. Owned by the thread {@code leader-term}.
 */
final class DeliveryProgressProposer {
    /** A longer interval means fewer entries, and more redeliveries if all nodes crash at once. */
    static final long INTERVAL_NANOS = 50_000_000L;

    private static final long RELAX_NANOS = 1_000_000_000L;

    private final Dispatchers dispatchers;
    private final DirtyConsumers reports;
    private final DeadLetters deadLetters;
    private final Proposer proposer;
    private final LeaderClocks clocks;

    /** Calls with uncommitted acks of NATS Streaming, oldest first. */
    private final Deque<AckCall> calls = new ArrayDeque<>();

    /** @param change the acks are committed when all changes up to this {@link DirtyConsumers#lastChange number} are */
    private record AckCall(Runnable onCommitted, long change) {}

    /** The tasks of each account that wait for a report, oldest first. No queue is empty. */
    private final Map<String, Deque<Waiter>> waiters = new HashMap<>();

    /** @param change as in {@link AckCall}, but only the changes of the account count */
    private record Waiter(String account, Runnable task, long change) {}

    /** The tasks that wait only for the report in flight; null if none is in flight. */
    private @Nullable List<Waiter> covered;

    /** All changes up to this number are committed. */
    private long recorded;

    private boolean isUnanswered;

    /** Dead letters were written since the last report. */
    private boolean isReportNext;

    /** A client waits for the next report. */
    private boolean isExpedited;

    /** The report in flight may still wait for other work to share its log entry. */
    private boolean mayBeDelayed;

    /** Prompt reports are an interval apart, so they at most double the number of reports. */
    private long nextPromptNanos;

    private long relaxNanos;
    private long dueNanos = DeadlineQueue.NONE;

    DeliveryProgressProposer(Dispatchers dispatchers, DeadLetters deadLetters, Proposer proposer, LeaderClocks clocks) {
        this.dispatchers = dispatchers;
        this.reports = dispatchers.dirtyConsumers();
        this.deadLetters = deadLetters;
        this.proposer = proposer;
        this.clocks = clocks;
        this.relaxNanos = clocks.monotonicNanos();
        this.nextPromptNanos = relaxNanos;
    }

    /** The dispatchers know these acks, so the next report contains them. */
    void acknowledged(Runnable onCommitted) {
        calls.add(new AckCall(onCommitted, now()));
    }

    /** Runs a task when all that the dispatchers know now about this account is in the log. */
    void whenRecorded(String account, Runnable task) {
        if (hasUnreported(account)) {
            awaitNextReport(account, task);
        } else if (covered != null) {
            covered.add(new Waiter(account, task, now()));
        } else {
            task.run();
        }
    }

    /** As {@link #whenRecorded}, for a task that a client waits for. The reports that it needs are sent like urgent commands. */
    void recordNow(String account, Runnable task) {
        if (hasUnreported(account)) {
            expedite();
        }
        flush();
        whenRecorded(account, task);
    }

    boolean hasUnreported(String account) {
        return reports.reportedUntil(account) < now();
    }

    private void awaitNextReport(String account, Runnable task) {
        waiters.computeIfAbsent(account, first -> new ArrayDeque<>()).add(new Waiter(account, task, now()));
    }

    /** Removes and returns the tasks whose changes are all in reports. */
    private List<Waiter> takeCovered() {
        List<Waiter> taken = new ArrayList<>();
        waiters.forEach((account, queue) -> {
            long until = reports.reportedUntil(account);
            while (!queue.isEmpty() && queue.element().change <= until) {
                taken.add(queue.remove());
            }
        });
        waiters.values().removeIf(Deque::isEmpty);
        return taken;
    }

    /** The next report is due at once. */
    void expedite() {
        dueNanos = clocks.monotonicNanos();
        isExpedited = true;
    }

    private void flush() {
        if (mayBeDelayed) {
            mayBeDelayed = false;
            proposer.flush();
        }
    }

    /** The argument for {@link #hasRecorded} that covers everything until now. */
    long now() {
        return reports.lastChange();
    }

    boolean hasRecorded(long then) {
        return recorded >= then || (covered == null && reports.isEmpty()); // the changed consumers may be gone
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
        if (reports.isPrompt() && !reports.isEmpty() && now - nextPromptNanos >= 0) {
            nextPromptNanos = now + INTERVAL_NANOS;
            expedite();
            dueNanos = now;
        }
        boolean isAwaited = isExpedited || reports.isBlockedOnReservation();
        if (!isUnanswered && isDue(now)) {
            proposeReport(now);
            isExpedited = isAwaited && !reports.isEmpty();
        }
        if (isAwaited) {
            flush(); // also an earlier report, because the next one must wait for it
        }
    }

    private void proposeReport(long now) {
        isReportNext = false;
        dueNanos = DeadlineQueue.NONE;
        ReportProgressProto report = reports.next();
        if (!reports.isEmpty()) {
            dueNanos = now; // the rest of a long report comes at once
        }
        long then = reports.reportedUntil();
        List<Waiter> tasks = takeCovered();
        if (report.getConsumersCount() == 0) {
            record(then, tasks); // acks that match no pending message
            return;
        }
        isUnanswered = true;
        mayBeDelayed = true;
        covered = tasks;
        proposer.proposeWithNextBatch(
                CommandProto.newBuilder().setProgress(report).build(), reply -> onReply(report, then, tasks, reply));
    }

    private boolean isDue(long now) {
        if (!dispatchers.isActive() || (reports.isEmpty() && calls.isEmpty() && waiters.isEmpty())) {
            dueNanos = DeadlineQueue.NONE; // the changed consumers may have been deleted since
            return false;
        }
        if (dueNanos == DeadlineQueue.NONE) {
            dueNanos = now + INTERVAL_NANOS;
        }
        return now - dueNanos >= 0 || reports.isBlockedOnReservation();
    }

    private void onReply(ReportProgressProto report, long then, List<Waiter> tasks, ReplyProto reply) {
        covered = null;
        mayBeDelayed = false;
        isUnanswered = false;
        if (reply.getRefusal().getCode() == Refusal.Code.INVALID_COMMAND) {
            report.getConsumersList().forEach(this::suspendIfInvalid);
        }
        if (reply.hasRefusal()) {
            dispatchers.onReportLost(report);
            long later = now();
            List<AckCall> all = List.copyOf(calls);
            calls.clear();
            all.forEach(call -> calls.add(new AckCall(call.onCommitted, later)));
            waiters.values().forEach(tasks::addAll);
            waiters.clear();
            tasks.forEach(waiter -> awaitNextReport(waiter.account, waiter.task));
        } else {
            dispatchers.onReported(report);
            record(then, tasks);
        }
    }

    /** All accounts share a report. The log would refuse each later one that has this consumer, and no ack could be committed. */
    private void suspendIfInvalid(ConsumerProgress consumer) {
        String problem = BatchValidator.check(CommandProto.newBuilder()
                .setProgress(ReportProgressProto.newBuilder().addConsumers(consumer))
                .build());
        if (!problem.isEmpty()) {
            dispatchers
                    .isolation()
                    .suspend(
                            consumer.getConsumer(),
                            new IllegalStateException("its progress report is invalid: " + problem));
        }
    }

    /** All changes up to this number are committed: the gateways may discard their acks. */
    private void record(long then, List<Waiter> tasks) {
        recorded = then;
        while (!calls.isEmpty() && calls.element().change <= then) {
            calls.remove().onCommitted.run();
        }
        tasks.forEach(waiter -> waiter.task.run());
    }

    /** Monotonic nanoseconds. */
    long next() {
        long relax = reports.isOverReserved() ? relaxNanos : DeadlineQueue.NONE;
        return isUnanswered ? relax : Math.min(relax, dueNanos);
    }
}
