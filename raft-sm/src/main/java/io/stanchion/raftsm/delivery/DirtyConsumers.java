package io.stanchion.raftsm.delivery;

import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The consumers of one term whose changes are not reported to the log yet. The {@link Dispatchers} add a consumer
 * whenever it changes, and the leader takes the reports. Owned by the leader's thread, as the dispatchers are.
 */
public final class DirtyConsumers {
    /** Keeps a log entry short. What is left goes into the next report. */
    private static final int REPORT_BYTES_MAX = 256 * 1024;

    /** The turn of an account ends with the consumer that reaches this size. */
    private static final int TURN_BYTES = REPORT_BYTES_MAX / 8;

    private final long term;
    private final ConsumerIsolation isolation;

    /** The accounts with unreported changes, in the order of their turns. */
    private final Map<String, Unreported> unreported = new LinkedHashMap<>();

    /** Consumers with a large reservation, which another report should shrink once they are idle. */
    private final Set<Dispatcher> overReserved = new LinkedHashSet<>();

    /** Consumers that may have exhausted messages, and have reported them as pending. */
    private final Set<Dispatcher> withExhausted = new LinkedHashSet<>();

    /** The consumers whose last report had no room for all their changes. */
    private final Map<Dispatcher, Backlog> backlogs = new LinkedHashMap<>();

    private final Set<Long> withPausedDeadLetters = new HashSet<>();

    private boolean isBlockedOnReservation;
    private boolean isPrompt;
    private long lastChange;

    /** The consumers of one account that have changed since their last report. Never empty. */
    private static final class Unreported {
        /** The number of the first unreported change of each consumer, ascending. */
        final Map<Dispatcher, Long> since = new LinkedHashMap<>();

        long reportedUntil() {
            return since.values().iterator().next() - 1;
        }
    }

    /** The changes up to {@code reportedUntil} are in reports. At the end of the present pass, those up to {@code passUntil} will be. */
    private record Backlog(long reportedUntil, long passUntil) {}

    DirtyConsumers(long term, ConsumerIsolation isolation) {
        this.isolation = isolation;
        this.term = term;
    }

    /** Marks a consumer as changed. */
    void add(Dispatcher consumer) {
        unreported
                .computeIfAbsent(consumer.account(), first -> new Unreported())
                .since
                .putIfAbsent(consumer, ++lastChange);
    }

    /** Marks a consumer as changed, with a subscriber that waits for the report. */
    void addUrgent(Dispatcher consumer) {
        isBlockedOnReservation = true;
        add(consumer);
    }

    /** Marks a consumer as changed, with a change that should not wait for the next periodic report. */
    void addPrompt(Dispatcher consumer) {
        isPrompt = true;
        add(consumer);
    }

    /** Whether such a change is unreported. */
    public boolean isPrompt() {
        return isPrompt;
    }

    /** This consumer is gone. */
    void remove(Dispatcher consumer) {
        unreported.computeIfPresent(consumer.account(), (account, consumers) -> {
            consumers.since.remove(consumer);
            return consumers.since.isEmpty() ? null : consumers;
        });
        backlogs.remove(consumer);
        overReserved.remove(consumer);
        withExhausted.remove(consumer);
    }

    /** Whether all changes are in a report. */
    public boolean isEmpty() {
        return unreported.isEmpty();
    }

    /** Whether a subscriber waits until the log has the next report. */
    public boolean isBlockedOnReservation() {
        return isBlockedOnReservation;
    }

    /** The number of the latest change. */
    public long lastChange() {
        return lastChange;
    }

    /** All changes up to this number are in a report. */
    public long reportedUntil() {
        return LongStream.concat(
                        unreported.values().stream().mapToLong(Unreported::reportedUntil),
                        backlogs.values().stream().mapToLong(Backlog::reportedUntil))
                .min()
                .orElse(lastChange);
    }

    /**
     * All changes of this account up to this number are in a report. Those of the home account always count, because it has two names: JetStream
     * clients of {@code $G} can acknowledge for a streaming consumer, whose account name is empty.
     */
    public long reportedUntil(String account) {
        return Math.min(reportedUnder(account), reportedUnder(QualifiedName.HOME));
    }

    private long reportedUnder(String account) {
        Unreported consumers = unreported.get(account);
        long until = consumers == null ? lastChange : consumers.reportedUntil();
        for (Map.Entry<Dispatcher, Backlog> backlog : backlogs.entrySet()) {
            if (backlog.getKey().account().equals(account)) {
                until = Math.min(until, backlog.getValue().reportedUntil);
            }
        }
        return until;
    }

    /**
     * Returns the deliveries and acks since the last report, for
     * {@link io.stanchion.proto.command.CommandProto#getProgress}. The caller passes the outcome to
     * {@link Dispatchers#onReported} or {@link Dispatchers#onReportLost} before it asks for the next report.
     */
    public ReportProgressProto next() {
        isBlockedOnReservation = false;
        isPrompt = false;
        ReportProgressProto.Builder report = ReportProgressProto.newBuilder().setTerm(term);
        int bytes = 0;
        while (!unreported.isEmpty() && bytes < REPORT_BYTES_MAX) {
            String account = unreported.keySet().iterator().next();
            Unreported consumers = Objects.requireNonNull(unreported.remove(account));
            bytes += takeTurn(consumers, report);
            if (!consumers.since.isEmpty()) {
                unreported.put(account, consumers);
            }
        }
        backlogs.keySet().forEach(this::addUrgent); // behind the other consumers of their accounts
        return report.build();
    }

    /** Returns the number of bytes that were added to the report. */
    private int takeTurn(Unreported consumers, ReportProgressProto.Builder report) {
        int bytes = 0;
        for (Iterator<Dispatcher> all = consumers.since.keySet().iterator(); all.hasNext() && bytes < TURN_BYTES; ) {
            Dispatcher consumer = all.next();
            int index = report.getConsumersCount();
            if (isolation.run(consumer.id(), () -> report.addConsumers(progressOf(consumer)))) {
                bytes += report.getConsumers(index).getSerializedSize();
                updateBacklog(consumer, consumers.reportedUntil());
            }
            all.remove();
        }
        return bytes;
    }

    private void updateBacklog(Dispatcher consumer, long reportedBefore) {
        Backlog known = backlogs.remove(consumer);
        if (consumer.changes.hasBacklog()) {
            Backlog backlog = known == null ? new Backlog(reportedBefore, lastChange) : known;
            backlogs.put(
                    consumer, consumer.changes.isPassComplete() ? new Backlog(backlog.passUntil, lastChange) : backlog);
        }
    }

    private ConsumerProgress progressOf(Dispatcher consumer) {
        ConsumerProgress progress = consumer.report();
        if (consumer.isOverReserved()) {
            overReserved.add(consumer);
        }
        if (consumer.deadLetters.hasAny()) {
            withExhausted.add(consumer);
        }
        return progress;
    }

    /** Whether {@link #shrinkReservations} has something to do. */
    public boolean isOverReserved() {
        return !overReserved.isEmpty();
    }

    /** Puts those consumers into the next report that may have become quiet. Call about once a second. */
    public void shrinkReservations() {
        overReserved.forEach(this::add);
        overReserved.clear();
    }

    /** Whether {@link #exhausted} may have something. */
    public boolean hasExhausted() {
        return !withExhausted.isEmpty();
    }

    /**
     * Returns messages that have reached the delivery limit, for
     * {@link io.stanchion.proto.command.CommandProto#getDeadLetters}. The log has them as pending. The caller passes
     * each outcome to {@link Dispatchers#onDeadLetterSettled} or {@link Dispatchers#onDeadLetterRefused} before it asks
     * for the next report.
     */
    public List<ExhaustedMessage> exhausted(int max) {
        List<ExhaustedMessage> listed = new ArrayList<>();
        for (Iterator<Dispatcher> all = withExhausted.iterator(); all.hasNext() && listed.size() < max; ) {
            Dispatcher consumer = all.next();
            consumer.justResent = List.of();
            boolean isServed = isolation.run(consumer.id(), () -> {
                if (!areDeadLettersPaused(consumer.id()) && consumer.deadLetters.list(listed, max)) {
                    add(consumer);
                }
            });
            if (!isServed || !consumer.deadLetters.hasAny()) {
                all.remove();
            }
        }
        if (!withExhausted.isEmpty()) {
            moveExhaustedToEnd(withExhausted.iterator().next().account());
        }
        return listed;
    }

    /** Leaves a consumer out of {@link #exhausted} until the returned task has run, so that it does not fill the list. */
    public Runnable pauseDeadLetters(long consumer) {
        withPausedDeadLetters.add(consumer);
        return () -> withPausedDeadLetters.remove(consumer);
    }

    public boolean areDeadLettersPaused(long consumer) {
        return withPausedDeadLetters.contains(consumer);
    }

    /** Accounts take turns in coming first. */
    private void moveExhaustedToEnd(String account) {
        for (Dispatcher consumer : List.copyOf(withExhausted)) {
            if (consumer.account().equals(account)) {
                withExhausted.remove(consumer);
                withExhausted.add(consumer);
            }
        }
    }
}
