package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.DeadLetterSubject;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerActivity;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.raftsm.delivery.DeadLetterSource;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a JetStream member that wait for their dead letters. They are pending and {@link Range#isExhausted exhausted}, so the next
 * leader finds them in the log. After a refusal, one message after the other is tried, with growing pauses. Owned by the leader's thread.
 */
final class DeadLetterBacklog implements DeadLetterSource {
    /** As the failures of a range, it says that a client has terminated the messages. */
    private static final int TERMINATED = 1 << 30;

    private static final long PAUSE_NANOS_MIN = 1_000_000_000L;
    private static final long PAUSE_NANOS_MAX = 16 * PAUSE_NANOS_MIN;

    /** Such a text takes less memory than the pending range as which it is charged. */
    private static final int DETAIL_CHARS_MAX = 256;

    private static final int DETAILS_MAX = 4_096;
    private static final int RESENT_MAX = 1_024;

    private final PullMember member;
    private final LongSupplier logNanos;
    private final Consumer<Range> onTurnedOff;
    private final Consumer<Range> onLoop;

    /** The texts that followed {@code +TERM}, by sequence. They are not replicated. */
    private final Map<Long, String> details = new TreeMap<>();

    /** For pending messages that were resent, the last consumer sequence before the resend. Charged as ranges, and not replicated. */
    private final TreeMap<Long, Long> resentAfter = new TreeMap<>();

    private JetStreamMemberState state;

    /** The log can settle only messages whose delivery it knows. */
    private long reportedUntil;

    /** No later message was ever refused, so those need not wait for a pause. */
    private long refusedUntil;

    private String problem = "";
    private long lastRefused;
    private long pauseNanos;
    private long retryNanos = Long.MAX_VALUE;

    /**
     * @param onTurnedOff ends a pending message as a consumer without dead letters does
     * @param onLoop ends one without acknowledging it, so that its stream keeps it
     */
    DeadLetterBacklog(
            PullMember member,
            JetStreamMemberState state,
            LongSupplier logNanos,
            Consumer<Range> onTurnedOff,
            Consumer<Range> onLoop) {
        this.member = member;
        this.state = state;
        this.logNanos = logNanos;
        this.onTurnedOff = onTurnedOff;
        this.onLoop = onLoop;
        reportedUntil = member.position();
    }

    void configure(JetStreamMemberState changed) {
        state = changed;
    }

    void onReported(long lastSent) {
        reportedUntil = lastSent;
        resetIfEmpty();
        if (!resentAfter.isEmpty()) {
            int before = resentAfter.size();
            resentAfter.keySet().removeIf(sequence -> !member.pending().hasAny(sequence, sequence));
            member.rangeLimits().charge.addRanges(resentAfter.size() - before);
        }
    }

    /** Without room, the oldest message is forgotten, because a late answer to it is the least likely. */
    void onResent(long sequence, long lastConsumerSequence) {
        if (resentAfter.put(sequence, lastConsumerSequence) != null) {
            return;
        }
        if (resentAfter.size() > Math.min(RESENT_MAX, member.rangeLimits().available() / 2)) {
            resentAfter.pollFirstEntry();
        } else {
            member.rangeLimits().charge.addRanges(1);
        }
    }

    /** Leaves out the answers to deliveries from before a resend. Their delivery counts prove nothing, because a resend resets the count. */
    List<ConsumerAck> withoutStale(List<ConsumerAck> answers) {
        return resentAfter.isEmpty()
                ? answers
                : answers.stream().filter(ack -> !isStale(ack)).toList();
    }

    private boolean isStale(ConsumerAck ack) {
        return !ack.getSkip()
                && ack.getConsumerSeq() > 0
                && ack.getConsumerSeq() <= resentAfter.getOrDefault(ack.getStreamSeq(), 0L);
    }

    /** Empty without dead letters. They need explicit acks: a cumulative ack would settle a message that waits for its letter. */
    private String subject() {
        if (member.isShared() || state.config().getAckPolicy() != ConsumerConfig.AckPolicy.ACK_EXPLICIT) {
            return "";
        }
        String name = state.record().getName();
        String own = state.config().getDeadLetterSubject();
        String target = own.isEmpty() ? member.rules().deadLetterTarget(state.account(), state.stream(), name) : own;
        return DeadLetterSubject.of(target, state.stream(), name);
    }

    boolean isOn() {
        return !subject().isEmpty();
    }

    static boolean isTerminated(Range range) {
        return range.failures() == TERMINATED;
    }

    /** Adds a message of this pending range. Returns false if there is no memory for the change. */
    boolean tryTerminate(Range range, long sequence, String detail) {
        if (range.size() > 1 && !member.rangeLimits().maySplit()) {
            member.onAcksIgnored(1);
            return false;
        }
        member.pending().remove(sequence, sequence);
        member.pending()
                .add(new Range(
                        sequence, sequence, 0, PendingMessages.EXHAUSTED, range.redeliveries(), TERMINATED, 0, false));
        forgetDetail(sequence);
        if (!detail.isEmpty()
                && details.size() < DETAILS_MAX
                && member.rangeLimits().available() > 1) {
            details.put(sequence, detail.substring(0, Math.min(detail.length(), DETAIL_CHARS_MAX)));
            member.rangeLimits().charge.addRanges(1);
        }
        return true;
    }

    private void forgetDetail(long sequence) {
        if (details.remove(sequence) != null) {
            member.rangeLimits().charge.addRanges(-1);
        }
    }

    private boolean isEmpty() {
        return member.pending().next(Kind.EXHAUSTED, 0) == null;
    }

    /** Acks and deletions also take messages away. */
    private void resetIfEmpty() {
        if ((!details.isEmpty() || lastRefused > 0) && isEmpty()) {
            member.rangeLimits().charge.addRanges(-details.size());
            details.clear();
            lastRefused = 0;
            refusedUntil = 0;
            endPause();
        }
    }

    private void endPause() {
        problem = "";
        pauseNanos = 0;
        retryNanos = Long.MAX_VALUE;
    }

    @Override
    public boolean hasAny() {
        return !isEmpty() && (retryNanos == Long.MAX_VALUE || after(refusedUntil) != null);
    }

    @Override
    public boolean list(List<ExhaustedMessage> listed, int max) {
        if (!hasAny()) {
            return false;
        }
        String subject = subject();
        if (retryNanos == Long.MAX_VALUE) {
            Range next = after(lastRefused); // a message that is too large for the target must not block the others
            long start = next == null || next.first() > refusedUntil ? 0 : lastRefused;
            list(
                    start,
                    refusedUntil,
                    subject,
                    listed,
                    problem.isEmpty() || subject.isEmpty() ? max - listed.size() : 1);
        }
        list(refusedUntil, reportedUntil, subject, listed, max - listed.size());
        return subject.isEmpty();
    }

    private void list(long start, long last, String subject, List<ExhaustedMessage> listed, int count) {
        Range next = after(start);
        for (int i = 0; i < count && next != null && next.first() <= last; i++) {
            if (subject.isEmpty()) {
                onTurnedOff.accept(next);
            } else {
                listed.add(describe(next, subject));
            }
            next = after(next.first());
        }
    }

    /** The next waiting message; null if there is none. */
    private @Nullable Range after(long sequence) {
        Range range = member.pending().atOrAfter(sequence + 1);
        range = range == null || range.isExhausted() ? range : member.pending().next(Kind.EXHAUSTED, sequence);
        if (range == null) {
            return null;
        }
        long next = range.first() > sequence ? range.first() : range.after(sequence);
        return range.part(next, next);
    }

    private ExhaustedMessage describe(Range message, String subject) {
        String detail = isTerminated(message) ? details.getOrDefault(message.first(), "") : "";
        return new ExhaustedMessage(
                member.id(),
                state.record().getName(),
                "",
                member.id(),
                member.channelId(),
                "",
                message.first(),
                message.redeliveries() + 1,
                new ExhaustedMessage.OfStream(
                        state.account(),
                        state.stream(),
                        state.channel(),
                        subject,
                        isTerminated(message),
                        detail,
                        message.first() > refusedUntil ? "" : problem));
    }

    @Override
    public void onSettled(long sequence) {
        member.settleDeadLetter(sequence);
        forgetDetail(sequence);
        endPause();
    }

    @Override
    public void onRefused(long sequence, String reason) {
        Range held = member.pending().rangeContaining(sequence);
        if (held == null || !held.isExhausted()) {
            return;
        } else if (reason.isEmpty()) {
            onLoop.accept(held.part(sequence, sequence));
        } else if (retryNanos == Long.MAX_VALUE) {
            problem = reason;
            lastRefused = sequence;
            pauseNanos = Math.max(PAUSE_NANOS_MIN, Math.min(PAUSE_NANOS_MAX, 2 * pauseNanos));
            retryNanos = logNanos.getAsLong() + pauseNanos;
        }
        refusedUntil = reason.isEmpty() ? refusedUntil : Math.max(refusedUntil, sequence);
        member.dispatch();
    }

    long nextTimer() {
        return retryNanos;
    }

    void onTimer(long nowNanos) {
        if (nowNanos >= retryNanos) {
            retryNanos = Long.MAX_VALUE;
            member.markChanged();
        }
    }

    void addTo(ConsumerActivity.Builder activity) {
        if (state.record().hasDeadLetters()) {
            activity.setDeadLetters(
                    state.record().getDeadLetters().toBuilder().clearReopened().clearReferences());
        }
        if (!problem.isEmpty() && !isEmpty()) {
            activity.setDeadLetterProblem(subject() + ": " + problem);
        }
    }
}
