package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The consumers of one term whose changes are not reported to the log yet. The {@link Dispatchers} add a consumer
 * whenever it changes, and the leader takes the reports. Owned by the leader's thread, as the dispatchers are.
 */
public final class DirtyConsumers {
    /** Keeps a log entry short. What is left goes into the next report. */
    private static final int REPORT_BYTES_MAX = 256 * 1024;

    private final long term;

    /** Consumers that have changed since their last report. */
    private final Set<Dispatcher> unreported = new LinkedHashSet<>();

    /** Consumers with a large reservation, which another report should shrink once they are idle. */
    private final Set<Dispatcher> overReserved = new LinkedHashSet<>();

    /** Consumers that may have exhausted messages, and have reported them as pending. */
    private final Set<Dispatcher> withExhausted = new LinkedHashSet<>();

    private boolean isBlockedOnReservation;
    private long reported;

    DirtyConsumers(long term) {
        this.term = term;
    }

    /** Marks a consumer as changed. */
    void add(Dispatcher consumer) {
        unreported.add(consumer);
    }

    /** Marks a consumer as changed, with a subscriber that waits for the report. */
    void addUrgent(Dispatcher consumer) {
        isBlockedOnReservation = true;
        add(consumer);
    }

    /** This consumer is gone. */
    void remove(Dispatcher consumer) {
        unreported.remove(consumer);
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

    /** How many consumers were reported so far, counted each time. */
    public long reported() {
        return reported;
    }

    /** The minimum value of {@link #reported} once all changes so far are in a report. */
    public long reportedTarget() {
        return reported + unreported.size();
    }

    /**
     * Returns the deliveries and acks since the last report, for
     * {@link io.stanchion.proto.command.CommandProto#getProgress}. The caller passes the outcome to
     * {@link Dispatchers#onReported} or {@link Dispatchers#onReportLost} before it asks for the next report.
     */
    public ReportProgressProto next() {
        isBlockedOnReservation = false;
        ReportProgressProto.Builder report = ReportProgressProto.newBuilder().setTerm(term);
        int bytes = 0;
        for (Iterator<Dispatcher> all = unreported.iterator(); all.hasNext() && bytes < REPORT_BYTES_MAX; ) {
            Dispatcher consumer = all.next();
            ConsumerProgress progress = consumer.report();
            bytes += progress.getSerializedSize();
            report.addConsumers(progress);
            reported++;
            all.remove();
            if (consumer.isOverReserved()) {
                overReserved.add(consumer);
            }
            if (consumer.exhausted.hasAny()) {
                withExhausted.add(consumer);
            }
        }
        return report.build();
    }

    /** Whether {@link #shrinkReservations} has something to do. */
    public boolean isOverReserved() {
        return !overReserved.isEmpty();
    }

    /** Puts those consumers into the next report that may have become quiet. Call about once a second. */
    public void shrinkReservations() {
        unreported.addAll(overReserved);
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
            if (consumer.exhausted.list(listed, max)) {
                unreported.add(consumer);
            }
            if (!consumer.exhausted.hasAny()) {
                all.remove();
            }
        }
        return listed;
    }
}
