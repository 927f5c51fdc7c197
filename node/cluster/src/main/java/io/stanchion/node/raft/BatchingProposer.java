package io.stanchion.node.raft;

import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.service.AppendableMessage;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.LimitCounters;
import io.stanchion.node.raft.BatchSubmitter.Answer;
import io.stanchion.node.storage.IncarnationCounter;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The gateway's access to the replicated log. A request passes these parts in order:
 *
 * <ol>
 *   <li>{@link AdmissionControl} queues or refuses it, and {@link ProposalMemoryQuota} pauses clients while too much is queued.
 *   <li>{@link ProposalQueue} decides whose request is next, and {@link GroupCommit} when the queued requests become a batch.
 *   <li>{@link BatchSender} numbers the batch, and submits it until the state machine has answered.
 * </ol>
 *
 * <p>The thread {@code log-append} does the work, and other threads {@link CombiningExecutor combine} with it: the event loop that has read
 * a publish sends it, and the thread that receives the answer completes the batch. With one publisher this saves two of the context
 * switches that each publish takes. The <i>working thread</i> is the thread that holds the lock of the executor. Thread-safe.
 */
public final class BatchingProposer implements StreamLog, AutoCloseable {
    /** The longest idle wait. After it, the thread checks for missing answers. */
    private static final long IDLE_NANOS = 1_000_000_000L;

    private final BatchSettings settings;
    private final LongSupplier nanoTime;
    private final CombiningExecutor thread;
    private final Runnable help;

    private final ProposalQueue waiting;
    private final RefusalRecorder refusals;
    private final ProposalMemoryQuota memory;
    private final AdmissionControl admission;
    private final GroupCommit groupCommit;
    private final BatchSender sender;

    /** The thread is in a long idle wait, so even a command that can be delayed must wake it. */
    private volatile boolean isAsleep;

    private volatile boolean leaderChanged;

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
            BiConsumer<String, Throwable> onFault,
            LimitCounters limitCounters) {
        this.waiting = new ProposalQueue(limitCounters);
        this.refusals = new RefusalRecorder(limitCounters);
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.memory = new ProposalMemoryQuota(settings, waiting, limitCounters);
        this.admission = new AdmissionControl(settings, waiting, memory, refusals);
        this.groupCommit = new GroupCommit(settings, waiting);
        this.sender = new BatchSender(gateway, incarnation, settings, submitter, nanoTime, this::onAnswer);
        this.thread = new CombiningExecutor(
                "log-append",
                new Work(),
                fault -> onFault.accept("the work of appending to the log has failed", fault));
        this.help = () -> thread.combine(this::work);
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
    public void flush() {
        waiting.flush();
        thread.wake();
    }

    @Override
    public void publish(ChannelPublication publication) {
        enqueueMessage(publication);
    }

    @Override
    public void publish(StreamPublication publication) {
        enqueueMessage(publication);
    }

    private void enqueueMessage(AppendableMessage publication) {
        ProposalItem item = new ProposalItem.Publish(publication, nanoTime.getAsLong());
        Refusal.Code refusal = publishRefusal();
        if (refusal == Refusal.Code.NONE) {
            enqueue(item);
        } else {
            admission.refuse(item, Refusals.of(refusal));
        }
    }

    /**
     * Refuses new publishes. Publishes that are already queued are still stored.
     *
     * @param reason why; NONE to accept publishes again
     */
    public void refusePublishes(Refusal.Code reason) {
        admission.refusePublishes(reason);
    }

    public void constrainBy(StoreAdmissionPolicy store) {
        admission.constrainBy(store);
    }

    @Override
    public Refusal.Code publishRefusal() {
        return admission.publishRefusal();
    }

    @Override
    public boolean isSaturated() {
        return memory.isSaturated();
    }

    /** Bytes of work that is queued or in flight. */
    public long bufferedBytes() {
        return memory.bytes();
    }

    public ProposalMemoryQuota memory() {
        return memory;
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
        if (!admission.tryAdmit(item)) {
            return;
        }
        if (item instanceof ProposalItem.Publish publish && publish.upload() != null) {
            LargeMessageUpload upload = publish.upload();
            for (int offset = 0; offset < upload.bytes(); offset += LargeMessageUpload.CHUNK_BYTES) {
                add(new ProposalItem.Chunk(publish.publication(), upload, offset, item.queuedNanos()));
            }
        }
        add(item);
    }

    private void add(ProposalItem item) {
        memory.add(item.bufferedBytes());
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

    /** Called on the thread that brings an answer. */
    private void onAnswer(LogBatch batch, Answer answer) {
        if (isQuick(batch, answer)) {
            thread.combine(this::completeWithoutSending);
        } else {
            thread.wake();
        }
    }

    /** Whether the answering thread may complete the batch. It applies entries or reads from the leader, and must not block. */
    private boolean isQuick(LogBatch batch, Answer answer) {
        return answer instanceof Answer.Applied applied
                && !applied.reply().getSuperseded()
                && !settings.isAnsweringSlow()
                && batch.bytes() < settings.pipelinedBytesMin()
                && waiting.urgent() == 0;
    }

    /** Runs one iteration on the calling thread. Returns whether there was any work. */
    boolean runOnce() {
        return thread.runOnce();
    }

    // On the working thread

    private final class Work implements CombiningExecutor.Work {
        @Override
        public boolean runOnce() {
            return work();
        }

        @Override
        public long idleNanos() {
            assert thread.isHeldByCurrentThread();
            isAsleep = true;
            long nanosMax = groupCommit.onIdle(IDLE_NANOS, nanoTime.getAsLong());
            if (sender.hasArrivals() || leaderChanged || canTake()) {
                return 0;
            }
            isAsleep = sender.state() == BatchSender.State.SENDING && waiting.isEmpty();
            return isAsleep ? nanosMax : Math.min(nanosMax, BatchSender.BACKOFF_NANOS);
        }
    }

    /** Does all work that is possible now. Returns whether there was any. Blocks while the queue of Ratis is full, or a vote is written to disk. */
    private boolean work() {
        assert thread.isHeldByCurrentThread();
        boolean moved = receive();
        moved |= send();
        moved |= complete(true);
        if (!moved) {
            admission.expire(sender, nanoTime.getAsLong());
        }
        memory.updateExemptions();
        return moved;
    }

    /** Sending could block. */
    private void completeWithoutSending() {
        assert thread.isHeldByCurrentThread();
        receive();
        complete(false);
    }

    private boolean receive() {
        boolean any = sender.receive();
        if (leaderChanged) {
            leaderChanged = false;
            sender.onLeaderChanged();
            return true;
        }
        sender.checkTimeout();
        return any;
    }

    private boolean send() {
        if (sender.state() != BatchSender.State.SENDING) {
            return sender.tryResend();
        }
        boolean any = false;
        while (canTake()) {
            long now = nanoTime.getAsLong();
            sender.send(groupCommit.takeBatch(now), now);
            any = true;
        }
        return any;
    }

    /** While no leader is known, work stays in the queue, where it can still be refused. */
    private boolean canTake() {
        return sender.hasCapacity() && groupCommit.isDue(nanoTime.getAsLong()) && sender.knowsLeader();
    }

    private boolean complete(boolean maySend) {
        boolean any = false;
        for (LogBatch batch = sender.pollAnswered(); batch != null; batch = sender.pollAnswered()) {
            groupCommit.onAnswered(batch, nanoTime.getAsLong());
            if (maySend) {
                send(); // the next batch is sent while this one's publishers are answered
            }
            batch.recordRefusals(refusals);
            batch.complete();
            memory.release(batch.bufferedBytes());
            any = true;
        }
        if (any) {
            sender.onCompleted();
        }
        return any;
    }

    /** Stops appending. Unanswered work stays unanswered, because its outcome is unknown. */
    @Override
    public void close() {
        thread.close();
    }
}
