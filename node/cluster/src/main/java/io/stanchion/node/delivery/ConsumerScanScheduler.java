package io.stanchion.node.delivery;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairQueue;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.WorkBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the scans of consumers on the threads {@code consumer-scan}. Accounts take turns, and within an account each user with each stream. A scan
 * may read the index of a whole stream. If it exceeds its turn, it is interrupted, and starts again in a slot for long scans. While it waits for that
 * slot, it gets a second, longer attempt. So no short scan waits for a long one. Owned by the thread {@code leader-term}.
 */
final class ConsumerScanScheduler {
    static final long TURN_NANOS = 25_000_000;
    static final long SECOND_TURN_NANOS = 500_000_000;

    private static final ConcurrencyLimits SHORT_SCANS = new ConcurrencyLimits(4, 3, 3);
    private static final ConcurrencyLimits SECOND_ATTEMPTS = new ConcurrencyLimits(2, 2, 1);
    private static final ConcurrencyLimits LONG_SCANS = new ConcurrencyLimits(6, 4, 3);

    static final int THREADS = SHORT_SCANS.total() + SECOND_ATTEMPTS.total() + LONG_SCANS.total();

    private final Executor threads;
    private final Mailbox mailbox;
    private final LongSupplier nanoTime;
    /** Gets the member whose scan has failed, on the owner's thread. */
    private final BiConsumer<Long, RuntimeException> onFault;

    private final FairQueue<Entry> shortScans = new FairQueue<>(SHORT_SCANS);
    private final FairQueue<Entry> secondAttempts = new FairQueue<>(SECOND_ATTEMPTS);
    private final FairQueue<Entry> longScans = new FairQueue<>(LONG_SCANS);

    /** The scans that wait or run, by member. A task of {@link #afterScans} is its own key. */
    private final Map<Object, Entry> entries = new HashMap<>();

    private @Nullable Flow latest;

    /** The part of a scan that runs on another thread. */
    @FunctionalInterface
    interface Scan {
        /** Returns the task that passes on the result, on the owner's thread. */
        Runnable run(WorkBudget work);
    }

    /** The scans of a flow start in order. */
    record Flow(BudgetOwner owner, long channelId) {}

    private record KeysOf(long member) {}

    private static final class Entry {
        final Flow flow;
        /** 0 for none. */
        final long member;

        final Object key;
        final Supplier<Scan> onStarted;
        final Runnable onInterrupted;
        volatile boolean isCancelled;
        boolean wasInterrupted;

        Entry(Flow flow, long member, Object key, Supplier<Scan> onStarted, Runnable onInterrupted) {
            this.flow = flow;
            this.member = member;
            this.key = key;
            this.onStarted = onStarted;
            this.onInterrupted = onInterrupted;
        }
    }

    ConsumerScanScheduler(
            Executor threads, Mailbox mailbox, LongSupplier nanoTime, BiConsumer<Long, RuntimeException> onFault) {
        this.onFault = onFault;
        this.threads = threads;
        this.mailbox = mailbox;
        this.nanoTime = nanoTime;
    }

    /** A member has one scan at a time. Both callbacks run on the owner's thread. */
    void add(Flow flow, long member, Supplier<Scan> onStarted, Runnable onInterrupted) {
        enqueue(new Entry(flow, member, member, onStarted, onInterrupted));
    }

    /** Beside its other scan, a member may have one for the keys of its messages. */
    void addForKeys(Flow flow, long member, Supplier<Scan> onStarted) {
        enqueue(new Entry(flow, member, new KeysOf(member), onStarted, () -> {}));
    }

    /** Queues an empty scan whose outcome is this task, behind the scan that its user has just added. */
    void afterScans(BudgetOwner owner, Runnable task) {
        Flow flow = latest != null && latest.owner.equals(owner) ? latest : new Flow(owner, 0);
        enqueue(new Entry(flow, 0, task, () -> work -> task, () -> {}));
    }

    private void enqueue(Entry entry) {
        latest = entry.flow;
        entries.put(entry.key, entry);
        shortScans.add(entry.flow.owner.account(), entry.flow, entry);
        start(shortScans, TURN_NANOS);
    }

    /** Drops or interrupts the scans of a member. */
    void cancel(long member) {
        drop(member);
        drop(new KeysOf(member));
    }

    /** As {@link #cancel}, but the scan for keys continues. */
    void cancelScan(long member) {
        drop(member);
    }

    private void drop(Object key) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            entry.isCancelled = true;
            shortScans.remove(entry);
            secondAttempts.remove(entry);
            longScans.remove(entry);
        }
    }

    void close() {
        List.copyOf(entries.keySet()).forEach(this::drop);
    }

    private void start(FairQueue<Entry> queue, long nanosMax) {
        for (var next = queue.poll(); next != null; next = queue.poll()) {
            var turn = next;
            secondAttempts.remove(turn.item());
            longScans.remove(turn.item());
            Scan scan = prepare(turn.item());
            threads.execute(() -> run(turn, scan, nanosMax));
        }
    }

    private Scan prepare(Entry entry) {
        try {
            return entry.onStarted.get();
        } catch (RuntimeException e) {
            onFault.accept(entry.member, e);
            return work -> () -> {};
        }
    }

    /** Runs on another thread. */
    private void run(FairQueue<Entry>.Turn turn, Scan scan, long nanosMax) {
        Entry entry = turn.item();
        long start = nanoTime.getAsLong();
        Runnable outcome = attempt(
                entry, scan, WorkBudget.until(() -> entry.isCancelled || nanoTime.getAsLong() - start > nanosMax));
        long usedNanos = nanoTime.getAsLong() - start;
        mailbox.post(() -> {
            turn.end(usedNanos);
            if (entries.remove(entry.key, entry)) {
                try {
                    outcome.run();
                } catch (RuntimeException e) {
                    onFault.accept(entry.member, e);
                }
            }
            start(shortScans, TURN_NANOS);
            start(longScans, Long.MAX_VALUE);
            start(secondAttempts, SECOND_TURN_NANOS);
        });
    }

    /** A failure is reported by the leader's thread, as for any message that cannot be read. */
    private Runnable attempt(Entry entry, Scan scan, WorkBudget work) {
        try {
            return scan.run(work);
        } catch (CancellationException e) {
            return () -> {
                entry.onInterrupted.run();
                entries.put(entry.key, entry);
                longScans.add(entry.flow.owner.account(), entry.flow, entry);
                if (!entry.wasInterrupted) {
                    entry.wasInterrupted = true;
                    secondAttempts.add(entry.flow.owner.account(), entry.flow, entry);
                }
            };
        } catch (StackOverflowError e) {
            return () -> onFault.accept(entry.member, new IllegalStateException(e));
        } catch (RuntimeException | Error e) {
            return () -> {
                throw e;
            };
        }
    }
}
