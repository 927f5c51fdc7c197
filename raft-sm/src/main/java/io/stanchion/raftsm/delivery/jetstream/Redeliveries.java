package io.stanchion.raftsm.delivery.jetstream;

import static io.stanchion.raftsm.delivery.state.PendingMessages.DEADLINE_STEP_NANOS;
import static java.util.Objects.requireNonNull;

import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of a JetStream member's pending messages. Owned by the leader's thread.
 *
 * <p>A range with a term is outstanding: its last delivery has not ended. When it ends without an ack, it counts as a failure and the term
 * becomes 0. From its deadline on, the range waits for a client with the deadline {@link #DUE}, so the index has those ranges first, in
 * sequence order. A delivery that may have been lost with a leader does not count as a failure. When it is due, its range keeps its term, which
 * tells it from an {@link ScanRequest#isInferred inferred} one.
 */
final class Redeliveries {
    static final long DUE = 0;

    /** Each report lists all exhausted ranges. Beyond this number the two oldest become one, with the messages between them. */
    static final int EXHAUSTED_RANGES_MAX = 32;

    /** Each exhausted message causes an advisory. The rest waits for the next step. */
    private static final int EXHAUSTED_PER_STEP_MAX = 1_024;

    /** A step also ends after about this many expired ranges. Each page counts as {@link #EXPIRED_PER_PAGE} more. */
    private static final int EXPIRED_PER_STEP = 4_096;

    private static final int EXPIRED_PER_PAGE = 8;

    /** One large message can wait for each connection. After a failover, further ones wait for their deadline. */
    private static final int REPORTED_UNSENT_MAX = 16;

    /** The time that the gateways need to send their acks to a new leader. */
    static final long RESENT_ACKS_NANOS = 1_000_000_000L;

    private final PullMember member;
    private final PendingMessages pending;
    private final JetStreamSink sink;
    private final ConsumerAdvisories advisories;
    private final DeadLetterBacklog deadLetters;
    private final long term;

    /** The messages that have reached {@code max_deliver}. No range has gaps. */
    private final PendingMessages exhausted = new PendingMessages();

    /** Up to this sequence, exhausted ranges were merged. At most {@link #mergedMessages} of their messages are exhausted. */
    private long mergedUntil;

    private long mergedMessages;
    private ConsumerConfig config;

    Redeliveries(
            PullMember member,
            JetStreamMemberState state,
            JetStreamSink sink,
            ConsumerAdvisories advisories,
            DeadLetterBacklog deadLetters,
            long term) {
        this.deadLetters = deadLetters;
        this.member = member;
        this.sink = sink;
        this.advisories = advisories;
        this.term = term;
        pending = member.pending();
        config = state.config();
        mergedUntil = state.record().getProgress().getExhaustedMergedUntil();
        mergedMessages = state.record().getProgress().getExhaustedMergedMessages();
        SequenceRanges reported =
                SequenceRanges.fromPairs(state.record().getProgress().getExhaustedList());
        for (int i = 0; i < reported.ranges(); i++) {
            addExhausted(reported.first(i), reported.last(i));
        }
    }

    /** Another ack wait or backoff also applies to the outstanding deliveries. */
    void configure(ConsumerConfig changed) {
        ConsumerConfig former = config;
        config = changed;
        if (changed.getMaxDeliver() != former.getMaxDeliver()) {
            expireDueBeyondLimit();
        }
        if (changed.getAckWaitNanos() == former.getAckWaitNanos()
                && changed.getBackoffNanosList().equals(former.getBackoffNanosList())) {
            return;
        }
        replaceOutstanding(range -> range.withDeadline(
                range.deadlineNanos() + waitNanos(range.redeliveries()) - waitNanos(former, range.redeliveries())));
    }

    /** See {@link PendingMessages#replaceAll}. */
    void replaceOutstanding(UnaryOperator<Range> change) {
        if (pending.replaceAll(Kind.OUTSTANDING, change)) {
            member.markChanged();
        }
    }

    /** After {@code max_deliver} was lowered, due messages may have no attempt left. They get a past deadline, so {@link #expire} ends them in steps. */
    private void expireDueBeyondLimit() {
        if (config.getMaxDeliver() <= 0) {
            return;
        }
        pending.replaceAll(
                Kind.DUE, range -> range.failures() >= config.getMaxDeliver() ? range.unsent(DUE + 1) : range);
    }

    /** How many messages have reached {@code max_deliver}. It is an upper bound after a part of a merged range was acknowledged or deleted. */
    long exhaustedMessages() {
        long later = exhausted.sizeFrom(mergedUntil + 1);
        return later + Math.min(mergedMessages, exhausted.size() - later);
    }

    void addTo(JetStreamProgress.Builder report) {
        report.setExhaustedMergedUntil(mergedUntil).setExhaustedMergedMessages(mergedMessages);
        for (long next = pending.first();
                next <= member.position() && report.getUnsentCount() < REPORTED_UNSENT_MAX;
                next++) {
            next = sink.firstUnsent(member.id(), SequenceSpan.of(next, member.position()));
            if (next == 0) {
                break;
            }
            report.addUnsent(next);
        }
    }

    static boolean isOutstanding(Range range) {
        return range.term() != 0 && range.deadlineNanos() != DUE && !range.isQueued();
    }

    PendingMessages exhausted() {
        return exhausted;
    }

    /** The ack wait of a message that was redelivered this many times. */
    long waitNanos(int redeliveries) {
        return waitNanos(config, redeliveries);
    }

    private static long waitNanos(ConsumerConfig of, int redeliveries) {
        if (of.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_FLOW_CONTROL) {
            return JetStreamMemberState.duration(Long.MAX_VALUE); // its reader resets the consumer instead
        }
        int steps = of.getBackoffNanosCount();
        return JetStreamMemberState.duration(
                steps == 0 ? of.getAckWaitNanos() : of.getBackoffNanos(Math.min(redeliveries, steps - 1)));
    }

    private static long roundUp(long nanos) {
        return Math.floorDiv(nanos + DEADLINE_STEP_NANOS - 1, DEADLINE_STEP_NANOS) * DEADLINE_STEP_NANOS;
    }

    /** The pending range of messages that are delivered now. */
    Range outstanding(SequenceSpan messages, int redeliveries, int failures, long nowNanos) {
        long deadline = roundUp(nowNanos + waitNanos(redeliveries));
        return new Range(
                messages.first(), messages.last(), messages.gaps(), deadline, redeliveries, failures, term, false);
    }

    /** The due range with the lowest sequence; null if none is due. */
    @Nullable
    Range firstDue() {
        return pending.firstMarkedDue();
    }

    /** Removes and returns all due ranges. */
    List<Range> takeDue() {
        List<Range> due = new ArrayList<>(0);
        for (Range range = firstDue(); range != null; range = firstDue()) {
            pending.remove(range.first(), range.last());
            due.add(range);
        }
        return due;
    }

    /** When the next range becomes due; {@code Long.MAX_VALUE} if all are due already. */
    long nextDeadline() {
        long next = pending.nextTimer();
        return next >= PendingMessages.GRANTED ? Long.MAX_VALUE : next;
    }

    /** See {@link JetStreamConsumers#restartAckWait}. Without memory for a split, it applies to the whole range of the message. */
    void restartAckWait(long sequence, boolean hasStalled, long nowNanos) {
        Range range = pending.rangeContaining(sequence);
        if (range == null || !isOutstanding(range) || range.isExhausted()) {
            return;
        }
        Range part = member.rangeLimits().maySplit() ? range.part(sequence, sequence) : range;
        Range restarted = part.withDeadline(roundUp(nowNanos + waitNanos(part.redeliveries())));
        pending.remove(part.first(), part.last());
        pending.add(hasStalled ? restarted.withIgnoredAck() : restarted);
        member.markChanged();
    }

    /** Ends the deliveries whose deadline has passed, unless they still wait for their data. */
    void expire(long nowNanos) {
        long left = EXHAUSTED_PER_STEP_MAX;
        for (int work = 0;
                work < EXPIRED_PER_STEP && left > 0 && nextDeadline() <= nowNanos;
                work += EXPIRED_PER_PAGE) {
            List<Range> expired = pending.expiredOfOnePage(nowNanos);
            for (int i = 0; i < expired.size() && left > 0; i++) {
                left -= expire(expired.get(i), left, nowNanos);
            }
            work += expired.size();
        }
    }

    /** Returns how many messages have had their last attempt. A part of the range may be left for the next call. */
    private long expire(Range range, long exhaustedMax, long nowNanos) {
        long unsent = isOutstanding(range) ? sink.firstUnsent(member.id(), range.span()) : 0;
        if (unsent != 0) {
            restartAckWait(unsent, false, nowNanos + 1); // a backoff may be 0
            return 0;
        }
        boolean isLast = isLastAttempt(range);
        Range ended = isLast ? range.take(range.first(), exhaustedMax) : range;
        end(ended, DUE);
        return isLast ? ended.size() : 0;
    }

    private boolean isLastAttempt(Range range) {
        long attempts = range.failures() + (range.term() == 0 || range.hasIgnoredAck() ? 0L : 1L);
        return config.getMaxDeliver() > 0 && attempts >= config.getMaxDeliver();
    }

    /** Ends the delivery of these pending messages without an ack. They are due at the given time. */
    private void end(Range range, long dueNanos) {
        pending.remove(range.first(), range.last());
        member.markChanged();
        Range ended = range.term() == 0 || range.hasIgnoredAck()
                ? withoutFailure(range, dueNanos)
                : range.failed().unsent(dueNanos);
        if (member.tryExhaust(ended)) {
            return;
        } else if (!isLastAttempt(range)) {
            pending.add(ended);
            return;
        } else if (deadLetters.isOn()) {
            pending.add(ended.exhausted());
        } else {
            giveUp(range);
        }
        advisories.onExhausted(range);
    }

    /** These messages are not delivered again, and get no dead letters. */
    void giveUp(Range range) {
        pending.remove(range.first(), range.last());
        for (long first = range.first(); first <= range.last(); ) {
            long last = range.span().lastOfRun(first);
            mergedMessages += Math.max(0, Math.min(last, mergedUntil) - first + 1);
            addExhausted(first, last);
            first = range.after(last);
        }
    }

    /** The exhausted messages of a former durable of NATS Streaming may have attempts left. */
    private boolean awaitsDeadLetter(Range range) {
        return range.isExhausted()
                && !member.isShared()
                && (DeadLetterBacklog.isTerminated(range) || isLastAttempt(range));
    }

    /** These messages wait for their next delivery, and the last one has not failed. They must not look {@link #isUnverified unverified}. */
    private Range withoutFailure(Range range, long dueNanos) {
        return member.isShared() ? range.unsent(dueNanos) : range.withDeadline(dueNanos);
    }

    private void addExhausted(long first, long last) {
        exhausted.remove(first, last);
        exhausted.add(new Range(first, last, 0, 0, 0));
        limitExhausted();
    }

    void limitExhausted() {
        while (exhausted.rangeCount() > EXHAUSTED_RANGES_MAX) {
            Range oldest = requireNonNull(exhausted.atOrAfter(0));
            Range second = requireNonNull(exhausted.atOrAfter(oldest.last() + 1));
            long messages = exhaustedMessages();
            mergedUntil = Math.max(mergedUntil, second.last());
            mergedMessages = messages - exhausted.sizeFrom(mergedUntil + 1);
            exhausted.add(new Range(oldest.last() + 1, second.first() - 1, 0, 0, 0));
        }
    }

    /** Handles a NAK or a progress ack. Returns false if the message is not pending, or there is no memory for the change. */
    boolean reschedule(ConsumerAck ack, long nowNanos) {
        long sequence = ack.getStreamSeq();
        Range range = pending.rangeContaining(sequence);
        if (range == null || (range.size() > 1 && !member.rangeLimits().maySplit())) {
            member.onAcksIgnored(range == null ? 0 : 1);
            return false;
        } else if (awaitsDeadLetter(range) || sink.firstUnsent(member.id(), SequenceSpan.of(sequence, sequence)) != 0) {
            return true; // no client has a delivery that could end
        }
        if (isOutstanding(range)
                && range.term() != term
                && ack.getKind() == ConsumerAck.Kind.NAK
                && ack.getDeliveries() > 0
                && ack.getDeliveries() <= range.redeliveries()) {
            return true; // a gateway repeats a NAK that the earlier leader has answered with a redelivery
        }
        Range message = range.part(sequence, sequence);
        if (ack.getKind() == ConsumerAck.Kind.NAK) {
            long delay = JetStreamMemberState.duration(ack.getDelayNanos());
            if (message.hasIgnoredAck()
                    && (config.getOrderKeyCount() > 0 || ack.getDeliveries() > message.redeliveries())) {
                message = message.sent(term); // a delivery that was in doubt has arrived, so it counts
            }
            // An inferred message was delivered, as its NAK shows.
            end(
                    ScanRequest.isInferred(message) ? outstanding(message.span(), 0, 0, nowNanos) : message,
                    delay == 0 ? DUE : roundUp(nowNanos + delay));
        } else {
            long deadline = roundUp(nowNanos + waitNanos(message.redeliveries()));
            pending.remove(sequence, sequence);
            pending.add(
                    message.term() == 0 && !ScanRequest.isInferred(message)
                            ? message.unsent(deadline)
                            : outstanding(message.span(), message.redeliveries(), message.failures(), nowNanos));
            member.markChanged();
        }
        return true;
    }

    /** Makes some outstanding deliveries due without counting a failure, because they may not have arrived. */
    void repeat(Predicate<Range> which) {
        replaceOutstanding(range -> which.test(range) ? withoutFailure(range, DUE) : range);
        expireDueBeyondLimit();
    }

    /** The same for these outstanding messages. */
    void repeatPart(Range range) {
        pending.remove(range.first(), range.last());
        pending.add(withoutFailure(range, DUE));
        member.markChanged();
    }

    /** Continues with the messages that an earlier leader has found exhausted. They are owed a dead letter, or the limit has changed. */
    void takeOverExhausted(long nowNanos) {
        long dueNanos = member.hasSubscriber() ? nowNanos + RESENT_ACKS_NANOS : DUE;
        if (pending.next(Kind.EXHAUSTED, 0) != null) {
            member.markChanged();
        }
        if (member.isShared()) {
            for (Range range : pending.within(Kind.EXHAUSTED, 0, Long.MAX_VALUE)) {
                pending.remove(range.first(), range.last());
                if (!member.tryExhaust(range)) {
                    pending.add(withoutFailure(range, dueNanos));
                }
            }
        } else {
            pending.replaceAll(
                    Kind.EXHAUSTED, range -> awaitsDeadLetter(range) ? range : withoutFailure(range, dueNanos));
        }
        expireDueBeyondLimit();
    }

    /** Takes over messages of another member. They are due at once. */
    void takeOver(Range range) {
        int earlier = Math.max(0, range.redeliveries() - 1); // the dispatcher has counted the next delivery already
        pending.add(new Range(range.first(), range.last(), range.gaps(), DUE, earlier, range.failures(), 0, false));
    }

    /** Whether a scan must find out which of these messages were delivered. A durable of NATS Streaming skips none. */
    boolean isUnverified(Range range) {
        return ScanRequest.isInferred(range) && !member.isShared();
    }

    /** Of the inferred messages, the delivered ones become due and the others are dropped. Without memory, only the first are dealt with. */
    void resolveInferred(ScanResult.Verification verification) {
        SequenceRanges delivered = verification.delivered();
        if (verification.until() == 0 || member.isShared()) {
            return;
        }
        List<Range> inferred = pending.within(Kind.INFERRED, 0, verification.until());
        for (Range range : inferred) {
            member.markChanged();
            for (long next = range.first(); next <= range.last(); ) {
                long first = delivered.nextPresent(next);
                long last =
                        first > range.last() ? range.last() : Math.min(range.last(), delivered.nextAbsent(first) - 1);
                pending.remove(next, last);
                if (range.span().ceiling(first) <= last) {
                    SequenceSpan part = range.span().part(first, last);
                    pending.addAfterSettled(new Range(part.first(), part.last(), part.gaps(), DUE, 0, 0, term, false));
                }
                if (!member.rangeLimits().maySplit()) {
                    return;
                }
                next = last + 1;
            }
        }
    }
}
