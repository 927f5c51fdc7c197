package io.stanchion.gateway.core.flow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.thread.Threads;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Publishes the messages of the cluster itself that are expensive to route. A client chooses its inbox, and may subscribe to it 50 000 times. Each
 * PubAck or delivery would then take milliseconds on a thread that all accounts need, so the thread {@code fan-out} takes over. The messages of
 * one subject keep their order. The same holds for the replies of an imported service. One for each router; thread-safe.
 *
 * <p>The queue is subject to {@link Backpressure}. A PubAck for 15 000 queue groups on another node carries all their names, and a few dozen of
 * them in the mesh would delay the frames of all accounts by a second.
 */
public final class FanOutQueue {
    private static final long IDLE_SECONDS = 5;
    private static final ScheduledExecutorService THREAD = newThread();

    /** Deliveries wait when this part of the queue is full. */
    private static final int WRITABLE_PART = 8;

    /** The heap that a queued message takes besides its subject and content. */
    private static final int OVERHEAD_BYTES = 384;

    /** Further messages are dropped. */
    private final long bytesMax;

    private final Consumer<Message> publish;
    private final LimitCounters limitCounters;
    private final ResumableTaskQueue tasks;
    private final Map<Subject, Integer> queuedBySubject = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    public FanOutQueue(Consumer<Message> publish, LongSupplier nanoTime, MemoryPlan plan) {
        this.publish = publish;
        this.bytesMax = plan.bytes(MemoryPool.FAN_OUT);
        this.limitCounters = plan.limitCounters();
        this.tasks = new ResumableTaskQueue(new TimeSliceScheduler(THREAD, nanoTime), Backpressure.Policy.SERVER)
                .reportingPauses(limitCounters, "responses with many subscribers");
    }

    /** The thread starts on demand, and ends when idle. */
    private static ScheduledExecutorService newThread() {
        var executor = new ScheduledThreadPoolExecutor(1, Threads.numberedDaemons("fan-out"));
        executor.setMaximumPoolSize(1); // or a task that arrives while the thread ends could start two
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** If true, the next message with this subject must be queued too. */
    public boolean contains(Subject subject) {
        return bytes.get() > 0 && queuedBySubject.containsKey(subject);
    }

    public boolean isWritable() {
        return bytes.get() < bytesMax / WRITABLE_PART;
    }

    /** Runs a short task in the turn of this account. The caller limits the number of its tasks. */
    public void execute(Runnable task) {
        tasks.add(() -> runReportingErrors(task));
        THREAD.execute(tasks::run);
    }

    /** A scheduled executor would hide the error, and the tasks behind this one would be stranded. */
    private void runReportingErrors(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            limitCounters.faults().record(Unit.SUBSCRIBER, "a message has not reached all its subscribers", e);
        } catch (Error e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    public void add(Message message) {
        if (bytes.get() >= bytesMax) {
            limitCounters.record(
                    Limit.FAN_OUT_QUEUE,
                    "dropping responses and deliveries, because their subjects match too many subscriptions for this node or its links; use fewer subject={}",
                    message.subject());
            return;
        }
        Message kept = keep(message);
        ByteBuf content = kept.content();
        Subject reply = message.reply();
        long size = OVERHEAD_BYTES
                + message.subject().length()
                + (reply == null ? 0 : reply.length())
                + (ChunkedBuffer.isChunked(content) ? 0L : content.readableBytes());
        bytes.addAndGet(size);
        queuedBySubject.merge(message.subject(), 1, Integer::sum);
        execute(() -> publishQueued(kept, size));
        if (message.sender() != null && !isWritable()) {
            Backpressure.onSlowSubscriber((int) size);
        }
    }

    /** The message of a client is copied, because a slice would keep the whole buffer in which it has arrived. */
    private static Message keep(Message message) {
        ByteBuf content = message.content();
        boolean isShared = message.sender() == null || ChunkedBuffer.isChunked(content);
        return new Message(
                message.subject(),
                message.reply(),
                message.headerBytes(),
                isShared ? content.retain() : Unpooled.wrappedBuffer(ByteBufUtil.getBytes(content)),
                message.term(),
                message.sender(),
                message.recipient());
    }

    private void publishQueued(Message message, long size) {
        try {
            publish.accept(message);
        } finally {
            message.content().release();
            queuedBySubject.computeIfPresent(message.subject(), (subject, count) -> count == 1 ? null : count - 1);
            bytes.addAndGet(-size);
        }
    }
}
