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

/**
 * Runs the scans of consumers on the threads {@code consumer-scan}. Accounts and their users take turns. A scan may read the index of a whole
 * stream. If it exceeds its turn, it is interrupted, and starts again in a slot for long scans. So no short scan waits for a long one. Owned by the
 * thread {@code leader-term}.
 */
final class ConsumerScanScheduler {
    static final long TURN_NANOS = 25_000_000;

    private static final ConcurrencyLimits SHORT_SCANS = new ConcurrencyLimits(4, 3, 3);
    private static final ConcurrencyLimits LONG_SCANS = new ConcurrencyLimits(6, 4, 3);

    static final int THREADS = SHORT_SCANS.total() + LONG_SCANS.total();

    private final Executor threads;
    private final Mailbox mailbox;
    private final LongSupplier nanoTime;
    /** Gets the member whose scan has failed, on the owner's thread. */
    private final BiConsumer<Long, RuntimeException> onFault;

    private final FairQueue<Entry> shortScans = new FairQueue<>(SHORT_SCANS);
    private final FairQueue<Entry> longScans = new FairQueue<>(LONG_SCANS);

    /** The scans that wait or run, by member. A task of {@link #afterScans} is its own key. */
    private final Map<Object, Entry> entries = new HashMap<>();

    /** The part of a scan that runs on another thread. */
    @FunctionalInterface
    interface Scan {
        /** Returns the task that passes on the result, on the owner's thread. */
        Runnable run(WorkBudget work);
    }

    private record KeysOf(long member) {}

    private static final class Entry {
        final BudgetOwner owner;
        /** 0 for none. */
        final long member;

        final Object key;
        final Supplier<Scan> onStarted;
        final Runnable onInterrupted;
        volatile boolean isCancelled;

        Entry(BudgetOwner owner, long member, Object key, Supplier<Scan> onStarted, Runnable onInterrupted) {
            this.owner = owner;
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
    void add(BudgetOwner owner, long member, Supplier<Scan> onStarted, Runnable onInterrupted) {
        enqueue(new Entry(owner, member, member, onStarted, onInterrupted));
    }

    /** Beside its other scan, a member may have one for the keys of its messages. */
    void addForKeys(BudgetOwner owner, long member, Supplier<Scan> onStarted) {
        enqueue(new Entry(owner, member, new KeysOf(member), onStarted, () -> {}));
    }

    /** Queues an empty scan whose outcome is this task. */
    void afterScans(BudgetOwner owner, Runnable task) {
        enqueue(new Entry(owner, 0, task, () -> work -> task, () -> {}));
    }

    private void enqueue(Entry entry) {
        entries.put(entry.key, entry);
        shortScans.add(entry.owner.account(), entry.owner, entry);
        start(shortScans, TURN_NANOS);
    }

    /** Drops or interrupts the scans of a member. */
    void cancel(long member) {
        drop(member);
        drop(new KeysOf(member));
    }

    private void drop(Object key) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            entry.isCancelled = true;
            shortScans.remove(entry);
            longScans.remove(entry);
        }
    }

    void close() {
        List.copyOf(entries.keySet()).forEach(this::drop);
    }

    private void start(FairQueue<Entry> queue, long nanosMax) {
        for (var next = queue.poll(); next != null; next = queue.poll()) {
            var turn = next;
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
                longScans.add(entry.owner.account(), entry.owner, entry);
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
