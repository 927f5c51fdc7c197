package io.stanchion.node.delivery;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.fair.FairQueue;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.thread.Threads;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads pages of old messages into the store's cache on the threads {@code page-loader}, so that only their subscribers wait for the disk.
 * Accounts take turns. Owned by the thread {@code leader-term}. Only that thread starts a load, so loads do not run far ahead of deliveries.
 */
final class PageLoader {
    private static final Logger log = LoggerFactory.getLogger(PageLoader.class);
    private static final ConcurrencyLimits LOADS = new ConcurrencyLimits(12, 8, 8);

    private final MessageReader reader;
    private final Mailbox mailbox;
    private final LongConsumer onLoaded;
    private final FairExecutor threads = new FairExecutor(Threads.numberedDaemons("page-loader"), LOADS);
    private final FairQueue<Long> turns = new FairQueue<>(LOADS);

    /** By subscription, for those in {@link #turns}. */
    private final Map<Long, Page> waiting = new HashMap<>();

    private record Page(String account, long subscription, long channelId, long first, long last) {}

    /** @param onLoaded receives the subscription when its load has ended, successfully or not */
    PageLoader(MessageReader reader, Mailbox mailbox, LongConsumer onLoaded) {
        this.reader = reader;
        this.mailbox = mailbox;
        this.onLoaded = onLoaded;
    }

    /** Replaces a load for this subscription that has not started yet. */
    void load(String account, long subscription, long channelId, long first, long last) {
        waiting.put(subscription, new Page(account, subscription, channelId, first, last));
        turns.add(account, account, subscription);
        startNext();
    }

    /** The threads, for other reads from the disk. */
    FairExecutor threads() {
        return threads;
    }

    /** Drops a load that has not started yet. */
    void cancel(long subscription) {
        waiting.remove(subscription);
        turns.remove(subscription);
    }

    /** Returns at once. Running loads end on their own. */
    void close() {
        waiting.clear();
        turns.clear();
        threads.close();
    }

    private void startNext() {
        for (var next = turns.poll(); next != null; next = turns.poll()) {
            var turn = next;
            Page page = Objects.requireNonNull(waiting.remove(turn.item()));
            threads.execute(page.account, () -> preload(page, turn));
        }
    }

    /** Runs on a loader thread. After a failure, the leader's thread reads the page itself, and reports the error if it recurs. */
    private void preload(Page page, FairQueue<Long>.Turn turn) {
        long start = System.nanoTime();
        try {
            reader.preload(page.channelId, page.first, page.last);
        } catch (RuntimeException e) {
            log.debug("could not load {}", page, e);
        } finally {
            long usedNanos = System.nanoTime() - start;
            mailbox.post(() -> {
                turn.end(usedNanos);
                startNext();
                onLoaded.accept(page.subscription);
            });
        }
    }
}
