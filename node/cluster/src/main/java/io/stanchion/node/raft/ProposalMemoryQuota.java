package io.stanchion.node.raft;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory of the work that is queued or in flight, and decides who is paused. The log is saturated from its limit until half of that is
 * free again. If an account fills it with slow commands, that takes many seconds. So accounts with little in the queue are exempt. Thread-safe.
 */
public final class ProposalMemoryQuota {
    /** An account is exempt up to this part of the limit. */
    private static final int EXEMPT_PART = 32;

    private final BatchSettings settings;
    private final LimitCounters limitCounters;
    private final ProposalQueue waiting;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean saturated = new AtomicBoolean();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** The accounts that are not exempt; null for all. */
    private final AtomicReference<@Nullable Set<String>> heavy = new AtomicReference<>();

    ProposalMemoryQuota(BatchSettings settings, ProposalQueue waiting, LimitCounters limitCounters) {
        this.settings = settings;
        this.waiting = waiting;
        this.limitCounters = limitCounters;
    }

    long bytes() {
        return bytes.get();
    }

    boolean isSaturated() {
        return saturated.get();
    }

    /** Whether the clients of this account may go on although the log is saturated. */
    public boolean isExempt(String account) {
        if (memoryBytesAfter(0) > settings.exemptingBytesMax()) {
            heavy.set(null);
        }
        Set<String> paused = heavy.get();
        return paused != null && !paused.contains(account);
    }

    /** Whether pausing the clients was not enough, so that this item must be refused. */
    boolean isOverrunBy(ProposalItem item) {
        return saturated.get() && item.isClientRequest() && settings.isOverrun(memoryBytesAfter(0), item);
    }

    /** Calls back, on any thread, each time the saturation has ended or an account has become exempt. */
    public void onResumed(Runnable listener) {
        listeners.add(listener);
    }

    void add(long addedBytes) {
        if (memoryBytesAfter(addedBytes) > settings.bufferedBytesMax()) {
            if (!saturated.getAndSet(true)) {
                limitCounters.record(Limit.LOG_QUEUE, "the queue of the log is full, so heavy publishers are paused");
            }
            release(0); // all work may have been done meanwhile, and no later event would release the sockets
        }
    }

    void release(long releasedBytes) {
        if (memoryBytesAfter(-releasedBytes) < settings.bufferedBytesMax() / 2
                && saturated.compareAndSet(true, false)) {
            listeners.forEach(Runnable::run);
        }
    }

    /** Only on the thread that builds the batches. */
    void updateExemptions() {
        Set<String> present = saturated.get() && memoryBytesAfter(0) <= settings.exemptingBytesMax()
                ? waiting.accountsAbove(settings.bufferedBytesMax() / EXEMPT_PART)
                : null;
        Set<String> former = heavy.getAndSet(present);
        if (present != null && (former == null || !present.containsAll(former))) {
            listeners.forEach(Runnable::run);
        }
    }

    private long memoryBytesAfter(long addedBytes) {
        return BatchSettings.memoryBytes(bytes.addAndGet(addedBytes), waiting.urgent());
    }
}
