package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.command.ConsumerProgressOrBuilder;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Applies the acks of a JetStream member, and collects the acknowledged messages for the next report. Owned by the leader's thread. */
final class Acknowledgements {
    /** With this many unreported ranges a report is due at once. */
    private static final int RANGES_URGENT = 8_192;

    /** Beyond this number, acks are ignored, so that the report fits into an entry. */
    private static final int RANGES_MAX = 32_768;

    /** The acks of a compact consumer may take several reports, so this number only bounds their memory while the log stalls. */
    private static final int COMPACT_RANGES_MAX = 1 << 20;

    /** A cumulative ack looks at this many pending ranges. If there are more, all are reported as one range, and the rest is not sampled. */
    private static final int CUMULATIVE_RANGES_MAX = 32_768;

    /** Each sample is an advisory, and one ack may cover any number of messages. */
    private static final int SAMPLES_PER_REQUEST_MAX = 4_096;

    private static final int SORTED_ACKS_MIN = 256;

    private static final int PERCENT = 100;

    private final PullMember member;
    private final Redeliveries redeliveries;
    private final FirstDeliverySequences firstDeliveries;
    private final ConsumerAdvisories advisories;
    private final DeadLetterBacklog deadLetters;
    private final boolean isCumulative;
    private final boolean isExplicit;

    /** No range has gaps. Without explicit acks, the ranges include messages that do not match. */
    private final PendingMessages unreported = new PendingMessages();

    private SequenceRanges exhaustedInLog = SequenceRanges.EMPTY;

    private int samplePercent;
    private int sampleCredit;
    private int samplesLeft;

    Acknowledgements(
            PullMember member,
            ConsumerConfig config,
            Redeliveries redeliveries,
            FirstDeliverySequences firstDeliveries,
            ConsumerAdvisories advisories,
            DeadLetterBacklog deadLetters) {
        this.deadLetters = deadLetters;
        this.member = member;
        this.redeliveries = redeliveries;
        this.firstDeliveries = firstDeliveries;
        this.advisories = advisories;
        isCumulative = config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_ALL;
        isExplicit = config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_EXPLICIT;
        member.limitReports(unreported);
        configure(config);
    }

    void configure(ConsumerConfig config) {
        samplePercent = 0;
        for (char digit : config.getSampleFreq().toCharArray()) {
            if (digit >= '0' && digit <= '9') {
                samplePercent = Math.min(PERCENT, 10 * samplePercent + digit - '0');
            }
        }
    }

    /** The greatest stream sequence that a request names. */
    static long lastOf(SequenceRanges acked, List<ConsumerAck> others) {
        long last = acked.ranges() == 0 ? 0 : acked.last(acked.ranges() - 1);
        for (ConsumerAck ack : others) {
            last = Math.max(last, ack.getStreamSeq());
        }
        return last;
    }

    /** Returns the sequence up to which all of these acks have taken effect. */
    long apply(SequenceRanges acked, List<ConsumerAck> others, long nowNanos) {
        samplesLeft = 0; // a termination is not sampled
        long until = member.position();
        for (ConsumerAck ack : inPageOrder(others)) {
            if (ack.getStreamSeq() > 0 && ack.getStreamSeq() <= member.position() && !apply(ack, nowNanos)) {
                until = Math.min(until, ack.getStreamSeq() - 1);
            }
        }
        samplesLeft = SAMPLES_PER_REQUEST_MAX;
        SequenceRanges done = acked.upTo(member.position());
        if (done.ranges() > 0) {
            long last = done.last(done.ranges() - 1);
            until = Math.min(until, settle(isCumulative ? SequenceRanges.of(1, last) : done, nowNanos) - 1);
        }
        return until;
    }

    /** Sorts a large request, so that each page of pending messages is decoded once. The acks of one message keep their order. */
    private List<ConsumerAck> inPageOrder(List<ConsumerAck> acks) {
        return acks.size() < SORTED_ACKS_MIN || !isExplicit
                ? acks
                : acks.stream()
                        .sorted(Comparator.comparingLong(ConsumerAck::getStreamSeq))
                        .toList();
    }

    private boolean apply(ConsumerAck ack, long nowNanos) {
        long sequence = ack.getStreamSeq();
        boolean isPending = member.pending().hasAny(sequence, sequence);
        switch (ack.getKind()) {
            case NAK, PROGRESS -> {
                if (isPending && ack.getKind() == ConsumerAck.Kind.NAK) {
                    advisories.onAck(Advisory.Kind.MESSAGE_NAKED, ack);
                }
                return !isPending || redeliveries.reschedule(ack, nowNanos);
            }
            case TERM -> {
                Range held = member.pending().rangeContaining(sequence);
                if (held != null && !ack.getSkip() && deadLetters.isOn()) {
                    return held.isExhausted() || tryTerminate(held, ack);
                }
                boolean isOpen = isPending || redeliveries.exhausted().hasAny(sequence, sequence);
                boolean isSettled =
                        settle(SequenceRanges.of(isCumulative ? 1 : sequence, sequence), nowNanos) > sequence;
                if (isOpen && isSettled) {
                    advisories.onAck(Advisory.Kind.MESSAGE_TERMINATED, ack);
                }
                return isSettled;
            }
            default -> {
                return true;
            }
        }
    }

    private boolean tryTerminate(Range held, ConsumerAck ack) {
        boolean isDone = deadLetters.tryTerminate(held, ack.getStreamSeq(), ack.getReason());
        if (isDone) {
            advisories.onAck(Advisory.Kind.MESSAGE_TERMINATED, ack);
        }
        return isDone;
    }

    /** Returns the first of these messages that stays pending for lack of memory; {@code Long.MAX_VALUE} if none does. */
    private long settle(SequenceRanges done, long nowNanos) {
        if (unreported.rangeCount() >= (member.rangeLimits().charge.isCompact() ? COMPACT_RANGES_MAX : RANGES_MAX)) {
            member.onAcksIgnored(isExplicit ? done.size() : 1);
            return done.first(0);
        }
        PendingMessages pending = member.pending();
        List<Range> found = new ArrayList<>();
        int rangesMax = isExplicit ? Integer.MAX_VALUE : CUMULATIVE_RANGES_MAX;
        for (int i = 0; i < done.ranges(); i++) {
            List<Range> parts = pending.within(done.first(i), done.last(i), rangesMax);
            found.addAll(parts);
            if (parts.size() == rangesMax) {
                add(parts.get(0).first(), done.last(i));
                member.changes().onAcknowledged(parts.get(0).first(), done.last(i));
            }
            for (Range late : redeliveries.exhausted().within(done.first(i), done.last(i))) {
                redeliveries.exhausted().remove(late.first(), late.last());
                add(late.first(), late.last());
                member.changes().onAcknowledged(late.first(), late.last());
            }
        }
        redeliveries.limitExhausted();
        long sizeIfAllSettle = pending.size();
        for (Range range : found) {
            sizeIfAllSettle -= range.size();
        }
        member.acknowledge(done);
        long firstIgnored = Long.MAX_VALUE;
        for (Range range : found) {
            if (pending.size() != sizeIfAllSettle && pending.hasAny(range.first(), range.last())) {
                firstIgnored = Math.min(firstIgnored, range.first());
            } else {
                add(range.span());
                sample(range, nowNanos);
            }
        }
        return firstIgnored;
    }

    private void add(SequenceSpan messages) {
        for (long first = messages.first(); first <= messages.last(); ) {
            long last = isExplicit ? messages.lastOfRun(first) : messages.last();
            add(first, last);
            first = messages.ceiling(last + 1);
        }
    }

    /** Records messages that the consumer is done with. */
    void add(long first, long last) {
        unreported.remove(first, last);
        unreported.add(new Range(first, last, 0, 0, 0));
        if (unreported.rangeCount() >= RANGES_URGENT) {
            member.markUrgent();
        }
    }

    /** Samples evenly instead of at random. The time of the delivery is known to some milliseconds. */
    private void sample(Range range, long nowNanos) {
        for (long sequence = range.first();
                samplePercent > 0 && samplesLeft > 0 && sequence <= range.last();
                sequence = range.after(sequence)) {
            sampleCredit += samplePercent;
            if (sampleCredit >= PERCENT) {
                sampleCredit -= PERCENT;
                samplesLeft--;
                long waitNanos = redeliveries.waitNanos(range.redeliveries());
                long ackNanos = Redeliveries.isOutstanding(range)
                        ? Math.max(1, nowNanos - range.deadlineNanos() + waitNanos)
                        : waitNanos;
                advisories.onSampled(sequence, firstDeliveries.firstOf(sequence), range.redeliveries() + 1L, ackNanos);
            }
        }
    }

    /**
     * Removes and returns the unreported acks, as pairs. An ack must be in the report that settles its message, because retention asks only once
     * whether the message is still needed.
     */
    List<Long> takeUnreported(ConsumerProgressOrBuilder report) {
        if (!member.changes().hasBacklog()) {
            return SequenceRanges.covering(unreported.takeAll()).toPairs();
        }
        List<Range> taken = new ArrayList<>(unreported.within(UnreportedChanges.coveredBy(report)));
        unreported.removeAll(SequenceRanges.covering(taken));
        taken.addAll(lateAcks());
        return SequenceRanges.covering(taken).toPairs();
    }

    /**
     * Even a partial report lists all exhausted messages, so it settles those that have left the list. Their acks also stay for the report that
     * covers them, because the log may have them as pending too.
     */
    private List<Range> lateAcks() {
        SequenceRanges exhausted =
                SequenceRanges.covering(redeliveries.exhausted().ranges());
        SequenceRanges stored = exhaustedInLog.from(member.firstStored());
        List<Range> late = new ArrayList<>();
        for (int i = 0; i < stored.ranges(); i++) {
            late.addAll(unreported.within(exhausted.complement(stored.first(i), stored.last(i))));
        }
        return late;
    }

    void onReported(JetStreamProgress report) {
        exhaustedInLog = SequenceRanges.fromPairs(report.getExhaustedList());
    }

    void onReportLost(JetStreamProgress report) {
        SequenceRanges lost = SequenceRanges.fromPairs(report.getAcknowledgedList());
        for (int i = 0; i < lost.ranges(); i++) {
            add(lost.first(i), lost.last(i));
        }
    }
}
