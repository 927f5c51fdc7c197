package io.stanchion.raftsm.delivery.jetstream;

import static io.stanchion.raftsm.delivery.state.PendingMessages.GRANTED;
import static io.stanchion.raftsm.delivery.state.PendingMessages.HELD;
import static java.util.Objects.requireNonNull;

import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerActivity;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which messages a consumer with order per key may send. Owned by the leader's thread.
 *
 * <p>A pending message is <em>held</em> until its key is free. Then it is <em>granted</em>, and it is sent when the log has the grant. A
 * redelivery needs a grant too. So the next leader knows every message that a client may have, and the ack of its predecessor.
 *
 * <p>Invariant, here and in the log: of the pending messages of one key, at most one is not held. That message is <em>active</em>.
 */
final class KeyOrder implements PendingMessages.Observer {
    /** Grants beyond the demand for each unacknowledged message, so that the next pull of a busy worker does not wait for the log. */
    private static final int AHEAD_FACTOR = 8;

    /** After a failover, the key of an unused grant pauses for the ack wait. */
    private static final int AHEAD_MAX = 128;

    private static final int DEMAND_MAX = 1_024;

    /** Acks that were sent during an election get this long to arrive. */
    private static final long ACK_GRACE_NANOS = 5_000_000_000L;

    private final PullMember member;
    private final PendingMessages pending;
    private final MessageSender.Parts parts;
    private final KeyLookAhead lookAhead;
    private final KeyQueues queues;
    private final long term;

    private long held;
    private long granted;
    private long waiting;
    private long unreportedGrants;
    private long lastDelivered;
    private long activeMax;

    /** The numbers of this leader's last report, and of its last report that the log has. At most one report is in flight. */
    private long writtenReport;

    private long committedReport;

    KeyOrder(PullMember member, JetStreamMemberState state, JetStreamSink sink, MessageSender.Parts parts, long term) {
        this.member = member;
        this.parts = parts;
        this.term = term;
        pending = member.pending();
        lookAhead = new KeyLookAhead(member, sink, parts, state.config().getOrderKeyList(), term);
        queues = lookAhead.queues();
        lastDelivered = state.record().getProgress().getLastDelivered();
        configure(state.config());
    }

    void configure(ConsumerConfig config) {
        activeMax = config.getMaxAckPending() > 0 ? config.getMaxAckPending() : Long.MAX_VALUE;
    }

    /**
     * A client may be working on any message that an earlier leader has sent or granted. So these are not repeated before their ack wait has
     * passed. A grant may not have been used, so that attempt is no failure. Without a reserved consumer sequence, no grant was used.
     */
    void start(JetStreamProgress reported, long nowNanos) {
        boolean mayHaveSent = reported.getReservedConsumerSeq() > reported.getConsumerSeq();
        pending.ranges().forEach(this::onAdded);
        member.pending().observe(this);
        for (Range range : pending.ranges()) {
            if (isGranted(range) && mayHaveSent) {
                lastDelivered = Math.max(lastDelivered, range.last());
                replace(parts.redeliveries()
                        .outstanding(range.span(), range.redeliveries(), range.failures(), nowNanos)
                        .withIgnoredAck());
            } else if (isGranted(range)) {
                replace(range.withDeadline(GRANTED));
            } else if (Redeliveries.isOutstanding(range) && !range.isExhausted()) {
                long grace = Math.min(ACK_GRACE_NANOS, parts.redeliveries().waitNanos(range.redeliveries()));
                replace(range.withDeadline(Math.max(range.deadlineNanos(), nowNanos + grace)));
            }
        }
    }

    /** Takes back the unused grants, so that their keys need not pause under the next leader. */
    void onHandOver() {
        while (granted > 0) {
            Range grant = requireNonNull(pending.firstGranted());
            if (isWaiting(grant)) {
                replace(grant.withDeadline(HELD));
                queues.deactivate(grant.first(), grant.last());
            } else {
                replace(new Range(
                        grant.first(),
                        grant.last(),
                        grant.gaps(),
                        Redeliveries.DUE,
                        grant.redeliveries() - 1,
                        grant.failures(),
                        term,
                        false));
            }
        }
    }

    /**
     * A dead letter is pending again. It waits for its key, which a later message may occupy by now. If an earlier delivery still waits for its
     * data, the message has never freed the key, and keeps it.
     */
    void onResent(long sequence, long nowNanos) {
        if (!lookAhead.keepsKeyWhenResent(sequence)) {
            pending.within(sequence, sequence).forEach(due -> replace(due.held()));
            lookAhead.readAgain(sequence, nowNanos);
        }
    }

    private void replace(Range range) {
        pending.remove(range.first(), range.last());
        pending.add(range);
        member.markChanged();
    }

    // Counts

    private static boolean isGranted(Range range) {
        return range.isQueued() && range.deadlineNanos() != HELD;
    }

    /** Whether clients see these pending messages as not delivered yet. */
    static boolean isWaiting(Range range) {
        return range.deadlineNanos() == HELD || (range.isQueued() && range.redeliveries() == 0);
    }

    @Override
    public void onAdded(Range range) {
        count(range, range.size());
    }

    @Override
    public void onRemoved(Range range) {
        count(range, -range.size());
        lookAhead.touch(range.first(), range.last());
    }

    private void count(Range range, long messages) {
        held += range.deadlineNanos() == HELD ? messages : 0;
        granted += isGranted(range) ? messages : 0;
        waiting += isWaiting(range) ? messages : 0;
    }

    long waiting() {
        return waiting;
    }

    long granted() {
        return granted;
    }

    long active() {
        return pending.size() - held;
    }

    /** The position as clients see it. */
    long lastDelivered() {
        return waiting == 0 ? member.position() : Math.max(lastDelivered, member.ackFloor());
    }

    boolean isLookAheadFull() {
        return lookAhead.isFull() && lookAhead.hasMore();
    }

    void addTo(ConsumerActivity.Builder activity) {
        activity.setLookAheadMessages(waiting).setLookAheadFull(isLookAheadFull());
        queues.addLongestTo(activity);
    }

    // Grants

    /** Must precede each decision. */
    void update(long nowNanos) {
        lookAhead.update(nowNanos);
    }

    long nextTimer() {
        return lookAhead.nextTimer();
    }

    private long demand() {
        return Math.min(DEMAND_MAX, parts.receivers().demand());
    }

    private long ahead() {
        return Math.min(Math.min(AHEAD_MAX, activeMax / 4), AHEAD_FACTOR * (active() - granted));
    }

    /** Whether no message can be sent before an ack, a deadline or a publish. */
    boolean isDrained() {
        return granted == 0 && !hasReady() && (lookAhead.isFull() || !lookAhead.hasMore());
    }

    private boolean hasReady() {
        return queues.readyCount() > 0 && lookAhead.knowsActiveKeys();
    }

    boolean needsTurn() {
        return mayGrant() || needsKeys() || needsReport();
    }

    private boolean mayGrant() {
        boolean hasRoom =
                active() == 0 || (active() < activeMax && member.rangeLimits().checkRoomForDelivery());
        return !member.isHandingOver()
                && granted < demand() + ahead()
                && (parts.redeliveries().firstDue() != null || (hasRoom && hasReady()));
    }

    private boolean needsKeys() {
        return (queues.readyCount() < demand() + ahead() || !lookAhead.knowsActiveKeys()) && lookAhead.canGrow();
    }

    /** While enough grants are left, the next periodic report is early enough. */
    private boolean needsReport() {
        return unreportedGrants > 0 && granted - unreportedGrants < demand() + ahead() / 4;
    }

    void takeTurn(long nowNanos) {
        update(nowNanos);
        long deadline = GRANTED + writtenReport + 1;
        while (mayGrant()) {
            Range due = parts.redeliveries().firstDue();
            Range grant =
                    due != null ? due.redelivered(deadline, term) : nextReady().withDeadline(deadline);
            replace(grant);
            unreportedGrants += grant.size();
        }
        if (needsReport()) {
            unreportedGrants = 0;
            member.markUrgent();
        }
        if (needsKeys()) {
            lookAhead.grow();
        }
    }

    private Range nextReady() {
        long sequence = queues.activateNext();
        return requireNonNull(pending.rangeContaining(sequence)).part(sequence, sequence);
    }

    /** The oldest grant that the log has; null if there is none. */
    @Nullable
    Range nextCommitted() {
        Range first = pending.firstGranted();
        return first != null && first.deadlineNanos() <= GRANTED + committedReport ? first : null;
    }

    /** @param message one that is outstanding from now on */
    void onSent(Range message) {
        lastDelivered = Math.max(lastDelivered, message.first());
        lookAhead.onBusy(message.first(), message.deadlineNanos());
        if (message.redeliveries() == 0 && queues.contains(message.first())) {
            parts.firstDeliveries()
                    .addUnordered(message.first(), parts.sequences().last());
        }
    }

    void onAckWaitRestarted(long sequence) {
        pending.within(sequence, sequence).stream()
                .filter(range -> Redeliveries.isOutstanding(range) && !range.isExhausted())
                .forEach(range -> lookAhead.onProgress(sequence, range.deadlineNanos()));
        lookAhead.touch(sequence, sequence);
    }

    void onReport(JetStreamProgress.Builder report) {
        report.setLastDelivered(lastDelivered);
        unreportedGrants = 0;
        writtenReport++;
    }

    void onReported() {
        committedReport = writtenReport;
    }

    // Acks

    /** Like {@link Acknowledgements#apply}. An ack of a waiting message is meant for an earlier consumer with this name, and has no effect. */
    long acknowledge(SequenceRanges acked, List<ConsumerAck> others, long nowNanos) {
        long until = Long.MAX_VALUE;
        SequenceRanges known = acked.upTo(member.position());
        PendingMessages done = new PendingMessages();
        for (int i = 0; i < known.ranges(); i++) {
            done.add(new Range(known.first(i), known.last(i), 0, 0, 0));
            lookAhead.onAnswered(known.first(i), known.last(i));
            for (Range range : pending.within(known.first(i), known.last(i))) {
                if (isWaiting(range)) {
                    done.remove(range.first(), range.last());
                    until = Math.min(until, range.first() - 1);
                }
            }
        }
        List<ConsumerAck> current = new ArrayList<>();
        for (ConsumerAck ack : others) {
            Range range = pending.rangeContaining(ack.getStreamSeq());
            if (range != null && isWaiting(range) && !ack.getSkip()) {
                until = Math.min(until, ack.getStreamSeq() - 1);
                onAck(ack, 0, nowNanos); // a deleted message with this sequence may still occupy a key
            } else if (range == null || !isOutdated(ack, range)) {
                current.add(ack);
                onAck(ack, range == null ? 0 : range.redeliveries(), nowNanos);
            }
        }
        return Math.min(until, parts.acks().apply(SequenceRanges.covering(done.ranges()), current, nowNanos));
    }

    /** The NAK of an earlier delivery must not take the message from the client that has it now. */
    private static boolean isOutdated(ConsumerAck ack, Range range) {
        return ack.getKind() != ConsumerAck.Kind.TERM
                && (range.isQueued() || (ack.getDeliveries() > 0 && ack.getDeliveries() <= range.redeliveries()));
    }

    private void onAck(ConsumerAck ack, int redeliveries, long nowNanos) {
        long sequence = ack.getStreamSeq();
        switch (ack.getKind()) {
            case NAK, TERM -> lookAhead.onAnswered(sequence, sequence);
            case PROGRESS ->
                lookAhead.onProgress(sequence, nowNanos + parts.redeliveries().waitNanos(redeliveries));
            default -> {}
        }
    }
}
