package io.stanchion.node.raft;

import io.stanchion.node.raft.BatchSubmitter.Answer;
import io.stanchion.node.storage.IncarnationCounter;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.Refusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbers batches, and submits each one until the state machine has answered, like an idempotent producer in Kafka. The machine applies each
 * number once and refuses gaps. So nothing is lost, stored twice or reordered when the leader changes. Owned by the thread that works for {@link
 * BatchingProposer}; answers arrive on any thread.
 *
 * <p>An <i>attempt</i> is a series of submissions in the order of their numbers. It lasts until one of them fails. The next attempt begins with
 * all unanswered batches. A failure counts only in its own attempt, but the replies to an applied batch count whenever they arrive.
 *
 * <p>Invariant: the incomplete batches have consecutive numbers, up to {@code nextNumber - 1}. Only the oldest is removed, and only with its replies.
 */
final class BatchSender {
    static final long BACKOFF_NANOS = 5_000_000L;

    private static final Logger log = LoggerFactory.getLogger(BatchSender.class);
    private static final long SILENT_NANOS_MAX = 10_000_000_000L;

    /** The shortest request timeout among the client libraries. */
    private static final long LATE_NANOS = 2_000_000_000L;

    enum State {
        /** Nothing has failed in this attempt. New batches are sent only in this state. */
        SENDING,
        /** A submission has failed, and at least one other is still in flight. */
        DRAINING,
        /** Nothing is in flight. The next attempt waits for the end of the backoff, and for a leader. */
        BACKING_OFF
    }

    /** The answer to one submission. */
    private record Arrival(LogBatch batch, long attempt, Answer answer) {}

    private final String gateway;
    private final IncarnationCounter incarnation;
    private final BatchSettings settings;
    private final BatchSubmitter submitter;
    private final LongSupplier nanoTime;
    private final BiConsumer<LogBatch, Answer> onArrival;
    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
    private final Deque<LogBatch> incomplete = new ArrayDeque<>();

    private State state = State.SENDING;
    private long nextNumber = 1;
    private long attempt;
    private long firstNumberOfAttempt = 1;
    private long firstAttemptOfIncarnation;
    private boolean isAnyAnswered;

    /** Submissions of this attempt without an answer. */
    private int inFlight;

    private long resendAtNanos;
    private long silentSinceNanos;
    private long completedNanos;

    /** @param onArrival called on any thread when there is an answer to {@link #receive} */
    BatchSender(
            String gateway,
            IncarnationCounter incarnation,
            BatchSettings settings,
            BatchSubmitter submitter,
            LongSupplier nanoTime,
            BiConsumer<LogBatch, Answer> onArrival) {
        this.gateway = gateway;
        this.incarnation = incarnation;
        this.settings = settings;
        this.submitter = submitter;
        this.nanoTime = nanoTime;
        this.onArrival = onArrival;
        this.completedNanos = nanoTime.getAsLong() - SILENT_NANOS_MAX;
    }

    State state() {
        return state;
    }

    boolean hasCapacity() {
        return state == State.SENDING && inFlight < settings.batchesInFlightMax();
    }

    boolean knowsLeader() {
        return submitter.knowsLeader();
    }

    /** Whether a leader is known, and a batch was completed recently. */
    boolean isLeaderWorking(long now) {
        return now - completedNanos < SILENT_NANOS_MAX && knowsLeader();
    }

    /** The batches that were sent and not {@link #pollAnswered polled} yet. */
    Iterable<LogBatch> incomplete() {
        return incomplete;
    }

    // Sending

    /** Seals a new batch under the next number, and submits it. */
    void send(LogBatch batch, long now) {
        assert hasCapacity();
        batch.seal(gateway, incarnation.incarnation(), nextNumber++, now, batch.hasCommandQueuedBy(now - LATE_NANOS));
        incomplete.add(batch);
        submit(batch);
    }

    /** Begins the next attempt if it is due, and returns whether it was. */
    boolean tryResend() {
        long now = nanoTime.getAsLong();
        if (state != State.BACKING_OFF || now - resendAtNanos < 0 || !knowsLeader()) {
            return false;
        }
        state = State.SENDING;
        attempt++;
        firstNumberOfAttempt = oldestNumber();
        for (LogBatch batch : incomplete) {
            if (!batch.isAnswered()) {
                if (batch.ageNanos(now) > settings.timeoutNanos()) {
                    batch.makeNoOp(gateway, incarnation.incarnation(), AdmissionControl.NO_LEADER);
                } else if (batch.ageNanos(now) > LATE_NANOS) {
                    batch.makeLate();
                }
                submit(batch);
            }
        }
        return true;
    }

    private long oldestNumber() {
        return incomplete.isEmpty() ? nextNumber : incomplete.getFirst().number();
    }

    private void submit(LogBatch batch) {
        long current = attempt;
        if (inFlight++ == 0) {
            silentSinceNanos = nanoTime.getAsLong();
        }
        var unused = submitter.submit(batch.sealed()).whenComplete((result, failure) -> {
            Answer answer = result != null ? result : new Answer.Unavailable(String.valueOf(failure));
            arrivals.add(new Arrival(batch, current, answer));
            onArrival.accept(batch, answer);
        });
    }

    // Answers

    boolean hasArrivals() {
        return !arrivals.isEmpty();
    }

    /** Takes the answers that have arrived, and returns whether there were any. */
    boolean receive() {
        boolean any = false;
        for (Arrival arrival = arrivals.poll(); arrival != null; arrival = arrivals.poll()) {
            any = true;
            if (arrival.attempt == attempt) {
                inFlight--;
                if (state == State.DRAINING && inFlight == 0) {
                    state = State.BACKING_OFF;
                }
            }
            if (arrival.answer instanceof Answer.Applied applied) {
                onApplied(arrival, applied.reply());
            } else if (arrival.answer instanceof Answer.Unavailable unavailable && arrival.attempt == attempt) {
                failAttempt(unavailable.reason());
            } else if (arrival.answer instanceof Answer.Rejected rejected && arrival.attempt == attempt) {
                onRejected(arrival.batch, rejected.reason());
            }
        }
        assert invariantsHold() : state + " inFlight=" + inFlight + " oldest=" + oldestNumber() + " next=" + nextNumber;
        return any;
    }

    private boolean invariantsHold() {
        return oldestNumber() + incomplete.size() == nextNumber
                && switch (state) {
                    case SENDING -> inFlight >= 0;
                    case DRAINING -> inFlight > 0;
                    case BACKING_OFF -> inFlight == 0;
                };
    }

    private void onApplied(Arrival arrival, BatchReply reply) {
        if (reply.getSuperseded()) {
            if (arrival.attempt >= firstAttemptOfIncarnation) {
                bumpIncarnation(reply.getKnownIncarnation());
            }
        } else if (reply.getExpectedNumber() == 0) {
            isAnyAnswered = true;
            arrival.batch.answered(reply);
        } else if (arrival.attempt == attempt) {
            checkGap(reply.getExpectedNumber());
            failAttempt("a batch before it was lost with its leader");
        }
    }

    /** Removes the oldest batch if it is answered. So publishers get their acks in order. */
    @Nullable
    LogBatch pollAnswered() {
        LogBatch oldest = incomplete.peekFirst();
        return oldest != null && oldest.isAnswered() ? incomplete.removeFirst() : null;
    }

    /** The polled batches were completed. That can block, so the timeout for the next answer starts only now. */
    void onCompleted() {
        completedNanos = nanoTime.getAsLong();
        silentSinceNanos = completedNanos;
    }

    // Failures

    /** The later batches need this number in the log, so the batch is sent again without its content. */
    private void onRejected(LogBatch batch, String reason) {
        log.error(
                "the leader has rejected a batch, so its requests are refused; please report this bug number={} commands={} reason={}",
                batch.number(),
                batch.commands(),
                reason);
        batch.makeNoOp(
                gateway,
                incarnation.incarnation(),
                Refusals.of(
                        Refusal.Code.INVALID_COMMAND, "the leader has rejected its batch; see the log of the server"));
        failAttempt(reason);
    }

    void onLeaderChanged() {
        if (inFlight > 0) {
            abandonAttempt("another leader");
        }
        resendAtNanos = nanoTime.getAsLong(); // no backoff: this leader was long awaited
    }

    void checkTimeout() {
        if (inFlight > 0 && nanoTime.getAsLong() - silentSinceNanos > SILENT_NANOS_MAX) {
            abandonAttempt("no answer for " + SILENT_NANOS_MAX / 1_000_000 + " ms");
        }
    }

    /** Fails the attempt without waiting for its submissions in flight. */
    private void abandonAttempt(String reason) {
        inFlight = 0;
        attempt++;
        failAttempt(reason);
    }

    private void failAttempt(String reason) {
        if (state == State.SENDING) {
            log.debug("submitting again unanswered={} reason={}", incomplete.size(), reason);
        }
        state = inFlight > 0 ? State.DRAINING : State.BACKING_OFF;
        resendAtNanos = nanoTime.getAsLong() + BACKOFF_NANOS;
    }

    /**
     * Checks that the batch that the machine waits for belongs to the current attempt. Earlier batches were answered before the attempt
     * began. A batch of the attempt itself may have been answered meanwhile, through a late answer to an earlier attempt.
     */
    private void checkGap(long expected) {
        if (expected < firstNumberOfAttempt || expected > nextNumber) {
            String gap = "the machine expects batch " + expected + " of incarnation " + incarnation.incarnation()
                    + ", here are " + firstNumberOfAttempt + " to " + (nextNumber - 1);
            throw expected < firstNumberOfAttempt ? new LostCommitsException(gap) : new IllegalStateException(gap);
        }
    }

    /**
     * Chooses a greater incarnation because the machine remembers one that is not smaller. That happens if this node ran earlier with
     * another data directory and a clock that was ahead. It is safe only before the first answer: later, another process must be using this
     * node's ID.
     */
    private void bumpIncarnation(long known) {
        if (isAnyAnswered || known < incarnation.incarnation()) {
            throw new IllegalStateException("another process runs under the node ID " + gateway);
        }
        try {
            incarnation.exceed(known);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        log.info("found an earlier incarnation of this node known={} now={}", known, incarnation.incarnation());
        incomplete.forEach(batch -> batch.move(incarnation.incarnation()));
        abandonAttempt("the log knows an earlier incarnation of this node");
        firstAttemptOfIncarnation = attempt;
    }
}
