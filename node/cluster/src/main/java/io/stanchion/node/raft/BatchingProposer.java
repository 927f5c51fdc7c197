package io.stanchion.node.raft;

import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.LoggedMessage;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.node.raft.BatchSubmitter.Answer;
import io.stanchion.node.storage.IncarnationCounter;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.Upload;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's access to the replicated log. Work that arrives while earlier batches are in flight becomes the next batch, see {@link
 * GroupCommit}.
 *
 * <p>Each batch has a number and is kept until the machine has answered. After a failed attempt, all unanswered batches are submitted again
 * in order as soon as none is in flight. The machine applies each number once and refuses gaps. So nothing is lost, stored twice or
 * reordered when the leader changes.
 *
 * <p>While no leader is known, work waits without a number. Work that has waited too long is refused, because its client has given up and
 * may have repeated it through another node.
 *
 * <p>The thread {@code log-append} does the work, and other threads {@link CombiningExecutor combine} with it: the event loop that has read
 * a publish sends it, and the thread that receives the answer completes the batch. With one publisher this saves two of the context
 * switches that each publish takes.
 */
public final class BatchingProposer implements StreamLog, AutoCloseable {
    /** The text with which nats-streaming-server refuses a publish without a leader. */
    static final Refusal NO_LEADER = Refusals.of(Refusal.Code.NO_LEADER);

    static final Refusal OVERLOADED = Refusals.of(Refusal.Code.OVERLOADED);
    private static final Logger log = LoggerFactory.getLogger(BatchingProposer.class);
    private static final long RETRY_NANOS = 5_000_000L;

    /** The longest idle wait. After it, the thread checks for missing answers. */
    private static final long IDLE_NANOS = 1_000_000_000L;

    private static final long ATTEMPT_NANOS_MAX = 10_000_000_000L;

    /** The shortest request timeout among the client libraries. */
    private static final long LATE_NANOS = 2_000_000_000L;

    private final String gateway;
    private final IncarnationCounter incarnation;
    private final BatchSettings settings;
    private final BatchSubmitter submitter;
    private final LongSupplier nanoTime;
    private final CombiningExecutor thread;
    private final Runnable help;
    private final GroupCommit groupCommit;

    private final ProposalQueue waiting = new ProposalQueue();
    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
    private final ParkedWork parked;

    /** The thread is in a long idle wait, so even a command that can be delayed must wake it. */
    private volatile boolean isAsleep;

    private volatile Refusal.Code publishRefusal = Refusal.Code.NONE;
    private volatile Admission admission = Admission.ALL;
    private volatile boolean leaderChanged;

    // Owned by the working thread
    private final Deque<LogBatch> unanswered = new ArrayDeque<>();
    private long nextNumber = 1;
    private long attempt;
    private long firstOfAttempt = 1;
    private int inFlight;
    private boolean resend;
    private long resendAtNanos;
    private long oldestAttemptNanos;
    private long completedNanos;
    private boolean isAnyAnswered;
    private long firstOfIncarnation;

    /** The answer to one attempt to submit a batch. */
    private record Arrival(LogBatch batch, long attempt, Answer answer) {}

    /**
     * @param gateway this node's ID
     * @param incarnation a number that grows with each start of this node
     * @param nanoTime a monotonic clock, as System.nanoTime
     */
    public BatchingProposer(
            String gateway,
            IncarnationCounter incarnation,
            BatchSettings settings,
            BatchSubmitter submitter,
            LongSupplier nanoTime,
            BiConsumer<String, Throwable> onFault) {
        this.gateway = gateway;
        this.incarnation = incarnation;
        this.settings = settings;
        this.submitter = submitter;
        this.nanoTime = nanoTime;
        this.parked = new ParkedWork(settings, waiting);
        this.groupCommit = new GroupCommit(settings, waiting);
        this.completedNanos = nanoTime.getAsLong() - ATTEMPT_NANOS_MAX;
        this.thread = new CombiningExecutor(
                "log-append",
                new Work(),
                fault -> onFault.accept("the work of appending to the log has failed", fault));
        this.help = () -> thread.combine(this::runOnce);
    }

    public void start() {
        thread.start();
    }

    @Override
    public void append(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        enqueue(new ProposalItem.Command(channel, command, false, nanoTime.getAsLong(), onReply));
    }

    @Override
    public void appendWithNextBatch(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        enqueue(new ProposalItem.Command(channel, command, true, nanoTime.getAsLong(), onReply));
    }

    @Override
    public void publish(ChannelPublication publication) {
        enqueueMessage(publication);
    }

    @Override
    public void publish(StreamPublication publication) {
        enqueueMessage(publication);
    }

    private void enqueueMessage(LoggedMessage publication) {
        Refusal.Code refusal = publishRefusal();
        if (refusal != Refusal.Code.NONE) {
            publication.onRefused(Refusals.of(refusal));
            return;
        }
        enqueue(new ProposalItem.Publish(publication, nanoTime.getAsLong()));
    }

    /**
     * Refuses new publishes. Publishes that are already queued are still stored.
     *
     * @param reason why; NONE to accept publishes again
     */
    public void refusePublishes(Refusal.Code reason) {
        publishRefusal = reason;
    }

    public void admitBy(Admission store) {
        admission = store;
    }

    @Override
    public Refusal.Code publishRefusal() {
        Refusal.Code own = publishRefusal;
        return own == Refusal.Code.NONE ? admission.publishRefusal() : own;
    }

    @Override
    public boolean isSaturated() {
        return parked.isSaturated();
    }

    @Override
    public void onSaturationEnded(Runnable listener) {
        parked.onSaturationEnded(listener);
    }

    /** Bytes of work that is queued or in flight. */
    public long parkedBytes() {
        return parked.bytes();
    }

    public ParkedWork parked() {
        return parked;
    }

    /**
     * Submits all batches in flight to the new leader, because the old one may never answer. The machine recognises a batch that it has
     * already applied by its number.
     */
    public void onLeaderChanged() {
        leaderChanged = true;
        thread.wake();
    }

    private void enqueue(ProposalItem item) {
        Refusal.Code never = item.bytes() > ProposalItem.BYTES_MAX ? Refusal.Code.TOO_LARGE : item.refusalBy(admission);
        if (never != Refusal.Code.NONE) {
            item.refuse(Refusals.of(never));
            return;
        }
        if (parked.isOverrunBy(item)) {
            item.refuse(OVERLOADED);
            return;
        }
        if (item instanceof ProposalItem.Publish publish && publish.upload() != null) {
            Upload upload = publish.upload();
            for (int offset = 0; offset < upload.bytes(); offset += Upload.CHUNK_BYTES) {
                park(new ProposalItem.Chunk(publish.publication(), upload, offset, item.queuedNanos()));
            }
        }
        park(item);
    }

    private void park(ProposalItem item) {
        parked.add(item.parkedBytes());
        waiting.add(item);
        if (item.canWait()) {
            if (isAsleep) {
                thread.wake();
            }
        } else if (groupCommit.isWorthWaking()) {
            // An event loop first reads what else its clients have sent, so that it gets into the same batch.
            if (!EventLoopIteration.runOnceAtEnd(help)) {
                thread.wake();
            }
        }
    }

    // On the working thread

    private final class Work implements CombiningExecutor.Work {
        @Override
        public boolean runOnce() {
            return BatchingProposer.this.runOnce();
        }

        @Override
        public long idleNanos() {
            isAsleep = true;
            long nanosMax = groupCommit.onIdle(IDLE_NANOS, nanoTime.getAsLong());
            if (!arrivals.isEmpty() || leaderChanged || canTake()) {
                return 0;
            }
            isAsleep = !resend && waiting.isEmpty();
            return isAsleep ? nanosMax : Math.min(nanosMax, RETRY_NANOS);
        }
    }

    /** Does all work that is possible now. Returns whether there was any. Blocks while the queue of Ratis is full, or a vote is written to disk. */
    boolean runOnce() {
        boolean moved = receive();
        moved |= send();
        moved |= complete(true);
        if (!moved) {
            refuseOverdue();
        }
        parked.updateExemptions();
        return moved;
    }

    private boolean receive() {
        boolean any = false;
        for (Arrival arrival = arrivals.poll(); arrival != null; arrival = arrivals.poll()) {
            any = true;
            if (arrival.attempt == attempt) {
                inFlight--;
            }
            if (arrival.answer instanceof Answer.Applied applied) {
                onApplied(arrival, applied.reply());
            } else if (arrival.answer instanceof Answer.Unavailable unavailable && arrival.attempt == attempt) {
                tryAgain(unavailable.reason());
            }
        }
        if (leaderChanged) {
            leaderChanged = false;
            any = true;
            abandonAttempt("another leader");
            groupCommit.onLeaderChanged();
            resendAtNanos = nanoTime.getAsLong(); // no delay: this leader was long awaited
        } else if (nanoTime.getAsLong() - oldestAttemptNanos > ATTEMPT_NANOS_MAX) {
            abandonAttempt("no answer for " + ATTEMPT_NANOS_MAX / 1_000_000 + " ms");
        }
        return any;
    }

    private void abandonAttempt(String reason) {
        if (inFlight > 0) {
            tryAgain(reason);
            inFlight = 0;
            attempt++;
        }
    }

    private void onApplied(Arrival arrival, BatchReply reply) {
        if (reply.getSuperseded()) {
            if (arrival.attempt >= firstOfIncarnation) {
                outlive(reply.getKnownIncarnation());
            }
        } else if (reply.getExpectedNumber() == 0) {
            isAnyAnswered = true;
            arrival.batch.answered(reply);
        } else if (arrival.attempt == attempt) {
            checkGap(reply.getExpectedNumber());
            tryAgain("a batch before it was lost with its leader");
        }
    }

    /**
     * Chooses a greater incarnation because the machine remembers one that is not smaller. That happens if this node ran earlier with
     * another data directory and a clock that was ahead. It is safe only before the first answer: later, another process must be using this
     * node's ID.
     */
    private void outlive(long known) {
        if (isAnyAnswered || known < incarnation.incarnation()) {
            throw new IllegalStateException("another process runs under the node ID " + gateway);
        }
        try {
            incarnation.exceed(known);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        log.info("found an earlier incarnation of this node known={} now={}", known, incarnation.incarnation());
        unanswered.forEach(batch -> batch.move(incarnation.incarnation()));
        tryAgain("the log knows an earlier incarnation of this node");
        inFlight = 0;
        firstOfIncarnation = ++attempt;
    }

    /**
     * Checks that the batch that the machine waits for belongs to the current attempt. Earlier batches were answered before the attempt
     * began. A batch of the attempt itself may have been answered meanwhile, through a late answer to an earlier attempt.
     */
    private void checkGap(long expected) {
        if (expected < firstOfAttempt || expected > nextNumber) {
            String gap = "the machine expects batch " + expected + " of incarnation " + incarnation.incarnation()
                    + ", here are " + firstOfAttempt + " to " + (nextNumber - 1);
            throw expected < firstOfAttempt ? new LostCommitsException(gap) : new IllegalStateException(gap);
        }
    }

    private void tryAgain(String reason) {
        if (!resend) {
            log.debug("submitting again unanswered={} reason={}", unanswered.size(), reason);
        }
        resend = true;
        resendAtNanos = nanoTime.getAsLong() + RETRY_NANOS;
    }

    private boolean send() {
        if (resend) {
            return sendAgain();
        }
        boolean any = false;
        while (canTake()) {
            long now = nanoTime.getAsLong();
            LogBatch next = groupCommit.takeBatch(now);
            next.seal(gateway, incarnation.incarnation(), nextNumber++, now, next.hasCommandQueuedBy(now - LATE_NANOS));
            unanswered.add(next);
            submit(next);
            any = true;
        }
        return any;
    }

    private boolean sendAgain() {
        long now = nanoTime.getAsLong();
        if (inFlight > 0 || now - resendAtNanos < 0 || !submitter.knowsLeader()) {
            return false;
        }
        resend = false;
        attempt++;
        LogBatch oldest = unanswered.peekFirst();
        firstOfAttempt = oldest == null ? nextNumber : oldest.number();
        for (LogBatch batch : unanswered) {
            if (!batch.isAnswered()) {
                if (batch.ageNanos(now) > parkedNanosMax()) {
                    batch.makeVoid(gateway, incarnation.incarnation());
                } else if (batch.ageNanos(now) > LATE_NANOS) {
                    batch.makeLate();
                }
                submit(batch);
            }
        }
        return true;
    }

    private long parkedNanosMax() {
        return settings.parkedMillisMax() * 1_000_000L;
    }

    private void submit(LogBatch batch) {
        long current = attempt;
        if (inFlight++ == 0) {
            oldestAttemptNanos = nanoTime.getAsLong();
        }
        var unused = submitter.submit(batch.sealed()).whenComplete((answer, failure) -> {
            arrivals.add(new Arrival(
                    batch, current, answer != null ? answer : new Answer.Unavailable(String.valueOf(failure))));
            if (isQuick(batch, answer)) {
                thread.combine(this::passOn);
            } else {
                thread.wake();
            }
        });
    }

    /** Whether the answering thread may complete the batch. It applies entries or reads from the leader, and must not block. */
    private boolean isQuick(LogBatch batch, @Nullable Answer answer) {
        return answer instanceof Answer.Applied applied
                && !applied.reply().getSuperseded()
                && !settings.isAnsweringSlow()
                && batch.bytes() < settings.pipelinedBytesMin()
                && waiting.urgent() == 0;
    }

    /** Completes answered batches. Sends nothing, because that could block. */
    private void passOn() {
        receive();
        complete(false);
    }

    /** Completes batches in the order of their numbers, so that publishers get their acks in order. */
    private boolean complete(boolean maySend) {
        boolean any = false;
        for (LogBatch oldest = unanswered.peekFirst();
                oldest != null && oldest.isAnswered();
                oldest = unanswered.peekFirst()) {
            unanswered.removeFirst();
            groupCommit.onAnswered(oldest, nanoTime.getAsLong());
            if (maySend) {
                send(); // the next batch is sent while this one's publishers are answered
            }
            oldest.complete();
            parked.release(oldest.parkedBytes());
            any = true;
        }
        if (any) {
            completedNanos = nanoTime.getAsLong();
            oldestAttemptNanos = completedNanos;
        }
        return any;
    }

    private boolean canTake() {
        return !resend
                && inFlight < settings.batchesInFlightMax()
                && groupCommit.isDue(nanoTime.getAsLong())
                && submitter.knowsLeader();
    }

    /**
     * Refuses work that has waited too long. Only work without a number can be refused for certain; for a numbered batch see
     * {@link LogBatch#makeVoid}. While the database of the store is down, not even a void batch gets an answer.
     */
    private void refuseOverdue() {
        long now = nanoTime.getAsLong();
        for (LogBatch batch : unanswered) {
            if (batch.ageNanos(now) > parkedNanosMax() && admission.publishRefusal() != Refusal.Code.NONE) {
                batch.abandonPublishes();
            }
        }
        for (ProposalItem item = waiting.takeOlderThan(parkedNanosMax(), now);
                item != null;
                item = waiting.takeOlderThan(parkedNanosMax(), now)) {
            boolean isLeaderWorking = now - completedNanos < ATTEMPT_NANOS_MAX && submitter.knowsLeader();
            Refusal.Code outage = item.isClientRequest() ? admission.publishRefusal() : Refusal.Code.NONE;
            Refusal otherwise = isLeaderWorking && item.isClientRequest() ? OVERLOADED : NO_LEADER;
            item.refuse(outage == Refusal.Code.NONE ? otherwise : Refusals.of(outage));
            parked.release(item.parkedBytes());
        }
    }

    /** Stops appending. Unanswered work stays unanswered, because its outcome is unknown. */
    @Override
    public void close() {
        thread.close();
    }
}
