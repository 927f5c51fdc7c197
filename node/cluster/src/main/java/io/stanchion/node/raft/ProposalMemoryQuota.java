package io.stanchion.node.raft;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory of the work that is queued or in flight, and decides who is paused. The log is saturated from its limit until half of that is
 * free again. If an account fills it with slow commands, that takes many seconds. So accounts with little in the queue are exempt.
 *
 * <p>An account is paused long before saturation if its messages wait for their {@link ApplyTimeLimiter}. A longer queue would store none of them
 * sooner, and the garbage collector stops all accounts while it copies that queue. Thread-safe.
 */
public final class ProposalMemoryQuota {
    /** An account is exempt up to this part of the limit. */
    private static final int EXEMPT_PART = 32;

    /** A throttled account is paused from this part of the limit, until half of that is free again or its window has room. */
    private static final int THROTTLED_PART = 8;

    /** Links are not paused, and can keep an account throttled for ever. So its clients may send a little more at this interval. */
    private static final long RESUME_INTERVAL_NANOS = 1_000_000_000L;

    private final BatchSettings settings;
    private final ProposalQueue waiting;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean saturated = new AtomicBoolean();
    private final List<Runnable> reliefListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> resumeListeners = new CopyOnWriteArrayList<>();

    /** The accounts that are not exempt; null for all. */
    private final AtomicReference<@Nullable Set<String>> heavy = new AtomicReference<>();

    /** The accounts that are paused even if the log is not saturated. */
    private volatile Set<String> throttled = Set.of();

    /** Owned by the thread that builds the batches. */
    private long pausedSinceNanos;

    ProposalMemoryQuota(BatchSettings settings, ProposalQueue waiting) {
        this.settings = settings;
        this.waiting = waiting;
    }

    long bytes() {
        return bytes.get();
    }

    boolean isSaturated() {
        return saturated.get();
    }

    /** Whether the heavy publishers of this account must wait. */
    public boolean isPaused(String account) {
        return throttled.contains(account) || (saturated.get() && !isExempt(account));
    }

    private boolean isExempt(String account) {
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

    void onSaturationEnded(Runnable listener) {
        reliefListeners.add(listener);
    }

    /** Calls back, on any thread, each time an account has become exempt or is no longer throttled, and each second while one is throttled. */
    public void onAccountResumed(Runnable listener) {
        resumeListeners.add(listener);
    }

    void add(long addedBytes) {
        if (memoryBytesAfter(addedBytes) > settings.bufferedBytesMax()) {
            saturated.set(true);
            release(0); // all work may have been done meanwhile, and no later event would release the sockets
        }
    }

    void release(long releasedBytes) {
        if (memoryBytesAfter(-releasedBytes) < settings.bufferedBytesMax() / 2
                && saturated.compareAndSet(true, false)) {
            reliefListeners.forEach(Runnable::run);
        }
    }

    /** Only on the thread that builds the batches. */
    void updatePausedAccounts(BatchSender sender, long now) {
        updateThrottled(sender, now);
        updateExemptions();
    }

    /** Without a leader, every account may use the whole limit. */
    private void updateThrottled(BatchSender sender, long now) {
        long pauseBytes = settings.bufferedBytesMax() / THROTTLED_PART;
        Set<String> former = throttled;
        if (former.isEmpty() && memoryBytesAfter(0) <= pauseBytes) {
            return;
        }
        Set<String> present = sender.knowsLeader()
                ? waiting.throttledAccountsAbove(account -> former.contains(account) ? pauseBytes / 2 : pauseBytes)
                : Set.of();
        throttled = present;
        if (former.isEmpty()) {
            pausedSinceNanos = now;
        } else if (!present.containsAll(former) || now - pausedSinceNanos >= RESUME_INTERVAL_NANOS) {
            pausedSinceNanos = now;
            resumeListeners.forEach(Runnable::run);
        }
    }

    private void updateExemptions() {
        Set<String> present = saturated.get() && memoryBytesAfter(0) <= settings.exemptingBytesMax()
                ? waiting.accountsAbove(settings.bufferedBytesMax() / EXEMPT_PART)
                : null;
        Set<String> former = heavy.getAndSet(present);
        if (present != null && (former == null || !present.containsAll(former))) {
            resumeListeners.forEach(Runnable::run);
        }
    }

    private long memoryBytesAfter(long addedBytes) {
        return BatchSettings.memoryBytes(bytes.addAndGet(addedBytes), waiting.urgent());
    }
}
