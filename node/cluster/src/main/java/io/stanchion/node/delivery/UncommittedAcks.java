package io.stanchion.node.delivery;

import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.MemoryLedger;
import io.stanchion.gateway.service.AckSink;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.FairShare;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.jetstream.StanAcks;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The acks of this node's clients that may not be committed yet. They are merged into one call to the leader when an event loop has
 * read all that its clients have sent. Acks that arrive before the call is sent join it. Applying an ack twice does no harm. Thread-safe.
 */
public final class UncommittedAcks implements AckSink, AutoCloseable {
    private static final FairShare USER_SHARE = new FairShare(3);

    /** In the worst case, each ack becomes a range of its own. */
    private static final long ACK_BYTES = 2L * Long.BYTES;

    /** The heap that an inbox takes besides its name. */
    private static final int INBOX_BYTES = 160;

    /** The heap that a kept call takes besides its acks. */
    private static final int CALL_BYTES = 512;

    /**
     * While the kept calls take more heap, further acks are {@link #openBytesMax limited}, and merged until the next poll. They are not held back
     * longer, because the kept calls may wait for the turns of one account only.
     */
    private final long keptBytesMax;

    /** For the acks that are in no call yet, and those beyond {@link #keptBytesMax}. They fit into one frame. */
    private final long openBytesMax;

    private final LeaderPath path;
    private final LimitCounters limitCounters;
    private final PrefetchBuffers prefetchBuffers;
    private final Lock lock = new ReentrantLock();
    private final Runnable flushNow = this::flushNow;
    private final Runnable requestPoll;

    // Guarded by the lock
    private Map<String, AckRanges> open = new HashMap<>();
    private final MemoryLedger taken = new MemoryLedger();
    private final Set<StanAcks> kept = Collections.newSetFromMap(new IdentityHashMap<>());
    private long keptBytes;
    private boolean isFlushing;
    private boolean isFlushPlanned;

    /** Whether the next flush ignores {@link #keptBytesMax}. */
    private boolean isDue;

    /** The path to the current leader. */
    public interface LeaderPath {
        /**
         * Runs a task on a thread that sends to the leader, so that more acks can join the call meanwhile. Returns false if no node that
         * may lead is connected; the task is dropped then.
         */
        boolean execute(Runnable task);

        /** Runs a task some milliseconds later, on any thread. */
        void executeSoon(Runnable task);

        /** Queues a call, which is repeated until a leader has committed it. Calls nothing back before it returns. */
        void enqueue(StanAcks acks, Runnable onCommitted);

        /** Sends the queued calls. Called without a lock. */
        void flush();
    }

    /** @param requestPoll makes {@link #poll} run within a fraction of a second, and until it returns false */
    UncommittedAcks(LeaderPath path, PrefetchBuffers prefetchBuffers, MemoryPlan plan, Runnable requestPoll) {
        this.requestPoll = requestPoll;
        this.path = path;
        this.limitCounters = plan.limitCounters();
        this.keptBytesMax = plan.bytes(MemoryPool.UNCOMMITTED_ACKS) / 2;
        this.openBytesMax = keptBytesMax;
        this.prefetchBuffers = prefetchBuffers;
    }

    @Override
    public void onSubscribeAnswered(String ackInbox) {
        var unused = path.execute(() -> sendAnswered(ackInbox));
    }

    private void sendAnswered(String ackInbox) {
        lock.lock();
        try {
            if (keptBytes < keptBytesMax) { // otherwise the leader learns it from the log
                enqueue(StanAcks.newBuilder().setAnswered(ackInbox).build());
            }
        } finally {
            lock.unlock();
        }
        path.flush();
    }

    @Override
    public void ack(String ackInbox, long sequence, String user) {
        PrefetchBuffers.Delivered delivered = prefetchBuffers.acknowledge(ackInbox, sequence);
        boolean isAwaited = delivered == null || delivered.isLow();
        boolean isFirstOfMany = false;
        lock.lock();
        try {
            AckRanges fold = open.get(ackInbox);
            long bytes = fold == null
                    ? bytesOfInbox(ackInbox) + ACK_BYTES * AckRanges.INITIAL_CAPACITY
                    : ACK_BYTES * fold.nextGrowth();
            if (bytes > 0 && !tryTake(user, bytes)) {
                limitCounters.record(
                        Limit.UNCOMMITTED_ACKS,
                        "dropped an ack, because too many wait for a leader; its message is redelivered user={}",
                        user);
                return;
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
        requestPoll.run();
        if (isAwaited) {
            // Clients send many acks together. A call for each of the first few would cost more than all the acks.
            if (!EventLoopIteration.runOnceAtEnd(flushNow)) {
                flushNow();
            }
        } else if (isFirstOfMany) {
            path.executeSoon(flushNow);
        }
    }

    /** @param user empty for the clients without a user name, to which only the total applies */
    private boolean tryTake(String user, long bytes) {
        Owner owner = Owner.of("", user, 0);
        long held = user.isEmpty() ? 0 : taken.ofUser(owner) + bytes;
        boolean isAllowed = USER_SHARE.allows(held, openBytesMax - taken.total() - bytes);
        if (isAllowed) {
            taken.add(owner, bytes);
        }
        return isAllowed;
    }

    private static long bytesOfInbox(String inbox) {
        return INBOX_BYTES + 2L * inbox.length();
    }

    /** Reports to the leader how far a closed prefetch buffer has delivered. */
    void reportDelivered(String ackInbox, PrefetchBuffers.Delivered last) {
        lock.lock();
        try {
            open.computeIfAbsent(ackInbox, AckRanges::new).delivered(last);
            isDue = true; // the consumer gets no messages until the leader has this report
        } finally {
            lock.unlock();
        }
        requestPoll.run();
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
            kept.forEach(sent -> sent.getAcksList().forEach(add));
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
            if (!open.isEmpty() && (keptBytes < keptBytesMax || isDue)) {
                enqueueOpen(0);
            }
            isDue = false;
        } finally {
            lock.unlock();
        }
        path.flush();
    }

    private void enqueueOpen(long answersTerm) {
        StanAcks.Builder acks = StanAcks.newBuilder().setAnswersTerm(answersTerm);
        open.values().forEach(fold -> acks.addAcks(fold.toProto()));
        open = new HashMap<>();
        if (keptBytes < keptBytesMax) {
            taken.clear();
        }
        enqueue(acks.build());
    }

    /** Called with the lock, so that the answer to a new leader follows all earlier acks. */
    private void enqueue(StanAcks acks) {
        kept.add(acks);
        keptBytes += heapBytes(acks);
        path.enqueue(acks, () -> onCommitted(acks));
    }

    private static long heapBytes(StanAcks acks) {
        long bytes = CALL_BYTES + 2L * acks.getAnswered().length();
        for (AckProto ack : acks.getAcksList()) {
            bytes += bytesOfInbox(ack.getAckInbox()) + (long) Long.BYTES * ack.getRangesCount();
        }
        return bytes;
    }

    /** Sends the acks that are in no call yet, marked as the end of the answer to a new leader. */
    void answerNewLeader(long term) {
        lock.lock();
        try {
            enqueueOpen(term);
        } finally {
            lock.unlock();
        }
        path.flush();
    }

    private void onCommitted(StanAcks acks) {
        lock.lock();
        try {
            kept.remove(acks);
            keptBytes -= heapBytes(acks);
            if (open.isEmpty() && keptBytes < keptBytesMax) {
                taken.clear();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Sends the acks that have waited for a leader or for memory. Returns whether there were any. */
    boolean poll() {
        boolean isAnyOpen;
        lock.lock();
        try {
            isAnyOpen = !open.isEmpty();
            isDue = isAnyOpen;
            isFlushing = isAnyOpen; // a flush that was dropped with its thread counts no longer
        } finally {
            lock.unlock();
        }
        if (isAnyOpen) {
            startFlush();
        }
        return isAnyOpen;
    }
}
