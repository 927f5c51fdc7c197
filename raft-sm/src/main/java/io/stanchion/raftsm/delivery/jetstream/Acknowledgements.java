package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.ArrayList;
import java.util.List;

/** Applies the acks of a JetStream member, and collects the acknowledged messages for the next report. Owned by the leader's thread. */
final class Acknowledgements {
    /** With this many unreported ranges a report is due at once. With four times as many, acks are ignored, so that it fits into an entry. */
    private static final int RANGES_URGENT = 8_192;

    /** Each sample is an advisory, and one ack may cover any number of messages. */
    private static final int SAMPLES_PER_REQUEST_MAX = 4_096;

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
        for (ConsumerAck ack : others) {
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
        if (unreported.rangeCount() >= 4 * RANGES_URGENT) {
            return done.first(0);
        }
        PendingMessages pending = member.pending();
        List<Range> found = new ArrayList<>();
        for (int i = 0; i < done.ranges(); i++) {
            found.addAll(pending.within(done.first(i), done.last(i)));
            for (Range late : redeliveries.exhausted().within(done.first(i), done.last(i))) {
                redeliveries.exhausted().remove(late.first(), late.last());
                add(late.first(), late.last());
            }
        }
        redeliveries.limitExhausted();
        member.acknowledge(done);
        long firstIgnored = Long.MAX_VALUE;
        for (Range range : found) {
            if (pending.hasAny(range.first(), range.last())) {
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

    /** Removes and returns the messages that were acknowledged since the last call, as pairs. */
    List<Long> takeUnreported() {
        return SequenceRanges.covering(unreported.takeAll()).toPairs();
    }

    void onReportLost(JetStreamProgress report) {
        SequenceRanges lost = SequenceRanges.fromPairs(report.getAcknowledgedList());
        for (int i = 0; i < lost.ranges(); i++) {
            add(lost.first(i), lost.last(i));
        }
    }
}
