package io.stanchion.node.delivery;

import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.service.AckSink;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.peer.AcksFrame;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The acks of this node's clients that may not be committed yet. They go to the leader in numbered frames, when an event loop has read all
 * that its clients have sent. Acks that arrive before the frame is sent join it. Each frame is kept until the leader confirms its commit.
 * When the leader changes, or does not answer, the frames are sent again. Applying an ack twice does no harm. Thread-safe.
 */
public final class UncommittedAcks implements AckSink, AutoCloseable {
    /** A leader records acks within 50 ms and a commit. After this time the frame was probably lost. */
    private static final long TIMEOUT_NANOS = 500_000_000L;

    /**
     * While the kept frames take more heap, further acks are {@link AckOverflowQuota limited}, and merged until the next poll. They are not held back
     * longer, because the kept frames may wait for the turns of one account only.
     */
    static final int KEPT_BYTES_MAX = MemoryPool.UNCOMMITTED_ACKS.fixedBytes() / 2;

    /** The heap that a kept frame takes besides its acks. */
    private static final int FRAME_BYTES = 256;

    private final LeaderPath path;
    private final PrefetchBuffers prefetchBuffers;
    private final LongSupplier nanoTime;
    private final Lock lock = new ReentrantLock();
    private final Runnable flushNow = this::flushNow;

    // Guarded by the lock
    private Map<String, AckRanges> open = new HashMap<>();
    private final AckOverflowQuota limits = new AckOverflowQuota();
    private final TreeMap<Long, Sent> kept = new TreeMap<>();
    private long keptBytes;
    private long nextNumber;
    private boolean isFlushing;
    private boolean isFlushPlanned;
    private boolean isPolled;

    private record Sent(AcksFrame frame, long nanos) {
        long bytes() {
            long bytes = FRAME_BYTES;
            for (AckProto ack : frame.getAcksList()) {
                bytes += AckOverflowQuota.bytesOfInbox(ack.getAckInbox()) + (long) Long.BYTES * ack.getRangesCount();
            }
            return bytes;
        }
    }

    /** The path to the current leader. */
    public interface LeaderPath {
        /**
         * Runs a task on a thread that sends to the leader, so that more acks can join the frame meanwhile. Returns false if no node that
         * may lead is connected; the task is dropped then.
         */
        boolean execute(Runnable task);

        /** Runs a task some milliseconds later, on any thread. */
        void executeSoon(Runnable task);

        /** Sends a frame to the leader. It may get lost. */
        void send(AcksFrame frame);
    }

    /**
     * @param firstNumber greater than any number that this node has used before, in an earlier process too
     * @param nanoTime a monotonic clock, as System.nanoTime
     */
    UncommittedAcks(LeaderPath path, PrefetchBuffers prefetchBuffers, long firstNumber, LongSupplier nanoTime) {
        this.path = path;
        this.prefetchBuffers = prefetchBuffers;
        this.nextNumber = firstNumber;
        this.nanoTime = nanoTime;
    }

    @Override
    public void onSubscribeAnswered(String ackInbox) {
        AcksFrame frame = AcksFrame.newBuilder().setAnswered(ackInbox).build();
        var unused = path.execute(() -> path.send(frame));
    }

    @Override
    public void ack(String ackInbox, long sequence, String user) {
        PrefetchBuffers.Delivered delivered = prefetchBuffers.acknowledge(ackInbox, sequence);
        boolean isAwaited = delivered == null || delivered.isLow();
        boolean isFirstOfMany = false;
        lock.lock();
        try {
            AckRanges fold = open.get(ackInbox);
            if (!limits.tryAdd(user, fold == null ? ackInbox : null)) {
                return; // no leader commits acks; the message will be redelivered
            }
            if (fold == null) {
                fold = new AckRanges(ackInbox);
                open.put(ackInbox, fold);
            }
            fold.add(sequence);
            if (delivered != null) {
                fold.delivered(delivered);
            }
            if (!isAwaited) {
                // The subscriber has its next message already, so more acks will come.
                isFirstOfMany = !isFlushing && !isFlushPlanned;
                isFlushPlanned |= isFirstOfMany;
            }
        } finally {
            lock.unlock();
        }
        if (isAwaited) {
            // Clients send many acks together. A frame for each of the first few would cost more than all the acks.
            if (!EventLoopIteration.runOnceAtEnd(flushNow)) {
                flushNow();
            }
        } else if (isFirstOfMany) {
            path.executeSoon(flushNow);
        }
    }

    /** Reports to the leader how far a closed prefetch buffer has delivered. */
    void reportDelivered(String ackInbox, PrefetchBuffers.Delivered last) {
        lock.lock();
        try {
            open.computeIfAbsent(ackInbox, AckRanges::new).delivered(last);
        } finally {
            lock.unlock();
        }
        flushNow();
    }

    /** Flushes the acks that are waiting to be batched. */
    @Override
    public void close() {
        flushNow();
    }

    private void flushNow() {
        boolean isFirst;
        lock.lock();
        try {
            isFlushPlanned = false;
            isFirst = !isFlushing && !open.isEmpty();
            isFlushing |= isFirst;
        } finally {
            lock.unlock();
        }
        if (isFirst) {
            startFlush();
        }
    }

    @Override
    public AckProto uncommitted(String ackInbox) {
        AckRanges found = uncommitted(ackInbox::equals, 1).get(ackInbox);
        return found == null ? AckProto.getDefaultInstance() : found.toProto();
    }

    @Override
    public List<AckProto> uncommitted(int subscriptionsMax) {
        return uncommitted(inbox -> true, subscriptionsMax).values().stream()
                .map(AckRanges::toProto)
                .toList();
    }

    /** By ack inbox. */
    private Map<String, AckRanges> uncommitted(Predicate<String> which, int subscriptionsMax) {
        Map<String, AckRanges> found = new HashMap<>();
        Consumer<AckProto> add = ack -> {
            String inbox = ack.getAckInbox();
            if (which.test(inbox) && (found.size() < subscriptionsMax || found.containsKey(inbox))) {
                found.computeIfAbsent(inbox, AckRanges::new).add(ack);
            }
        };
        lock.lock();
        try {
            kept.values().forEach(sent -> sent.frame.getAcksList().forEach(add));
            open.values().forEach(fold -> add.accept(fold.toProto()));
        } finally {
            lock.unlock();
        }
        return found;
    }

    private void startFlush() {
        if (!path.execute(this::flush)) {
            lock.lock();
            try {
                isFlushing = false; // the next ack tries again, and so does the next poll
            } finally {
                lock.unlock();
            }
        }
    }

    private void flush() {
        lock.lock();
        try {
            isFlushing = false;
            if (!open.isEmpty() && (keptBytes < KEPT_BYTES_MAX || isPolled)) {
                path.send(close(0));
            }
            isPolled = false;
        } finally {
            lock.unlock();
        }
    }

    /** Makes a frame of the open acks, and keeps it. */
    private AcksFrame close(long answersTerm) {
        AcksFrame.Builder frame = AcksFrame.newBuilder().setNumber(nextNumber++).setAnswersTerm(answersTerm);
        open.values().forEach(fold -> frame.addAcks(fold.toProto()));
        open = new HashMap<>();
        if (keptBytes < KEPT_BYTES_MAX) {
            limits.reset();
        }
        AcksFrame closed = frame.build();
        Sent sent = new Sent(closed, nanoTime.getAsLong());
        kept.put(closed.getNumber(), sent);
        keptBytes += sent.bytes();
        return closed;
    }

    /** All possibly uncommitted acks, for a new leader. The last frame is marked as the last. */
    List<AcksFrame> framesForNewLeader(long term) {
        lock.lock();
        try {
            List<AcksFrame> answer = new ArrayList<>();
            kept.values().forEach(sent -> answer.add(sent.frame));
            answer.add(close(term));
            return answer;
        } finally {
            lock.unlock();
        }
    }

    /** Discards these frames, which are committed. */
    public void forget(Collection<Long> numbers) {
        lock.lock();
        try {
            for (Long number : numbers) {
                Sent committed = kept.remove(number);
                keptBytes -= committed == null ? 0 : committed.bytes();
            }
            if (open.isEmpty() && keptBytes < KEPT_BYTES_MAX) {
                limits.reset();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Sends again what the leader should have recorded by now. To be called several times a second. */
    public void resendOverdue() {
        prefetchBuffers.expireIdle();
        List<AcksFrame> late = new ArrayList<>();
        boolean isAnyOpen;
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            kept.replaceAll((number, sent) -> {
                if (now - sent.nanos < TIMEOUT_NANOS) {
                    return sent;
                }
                late.add(sent.frame);
                return new Sent(sent.frame, now);
            });
            isAnyOpen = !open.isEmpty();
            isPolled = isAnyOpen;
            isFlushing = isAnyOpen; // a flush that was dropped with its thread counts no longer
        } finally {
            lock.unlock();
        }
        late.forEach(path::send);
        if (isAnyOpen) {
            startFlush();
        }
    }

    /** The number of frames that may be uncommitted. */
    int size() {
        lock.lock();
        try {
            return kept.size();
        } finally {
            lock.unlock();
        }
    }
}
