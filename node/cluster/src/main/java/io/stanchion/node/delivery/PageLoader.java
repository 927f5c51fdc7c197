package io.stanchion.node.delivery;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.fair.FairQueue;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.thread.Threads;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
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
    private final FairExecutor threads = new FairExecutor(Threads.numberedDaemons("page-loader"), LOADS);
    private final FairQueue<Long> turns = new FairQueue<>(LOADS);

    /** By member, for those in {@link #turns}. */
    private final Map<Long, Load> waiting = new HashMap<>();

    record Page(String account, long member, long channelId, long first, long last) {}

    private record Load(Page page, Object user, Runnable onEnded) {}

    PageLoader(MessageReader reader, Mailbox mailbox) {
        this.reader = reader;
        this.mailbox = mailbox;
    }

    /** Replaces a load for this member that has not started yet. The callback also runs after a failure. */
    void load(Page page, Object user, Runnable onEnded) {
        waiting.put(page.member, new Load(page, user, onEnded));
        turns.add(page.account, page.account, page.member);
        startNext();
    }

    /** Waits for object storage without a thread. The callback also runs if the message has not arrived after a second. */
    void fetch(String account, Object user, NotFetchedException miss, Runnable onEnded) {
        miss.fetch(account, user, () -> mailbox.post(onEnded));
    }

    /** The threads, for other reads from the disk. */
    FairExecutor threads() {
        return threads;
    }

    /** Drops a load that has not started yet. */
    void cancel(long member) {
        waiting.remove(member);
        turns.remove(member);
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
            Load load = Objects.requireNonNull(waiting.remove(turn.item()));
            threads.execute(load.page.account, () -> preload(load.page, load.user, load.onEnded, turn));
        }
    }

    /** Runs on a loader thread. After a failure, the leader's thread reads the page itself, and reports the error if it recurs. */
    private void preload(Page page, Object user, Runnable onEnded, FairQueue<Long>.Turn turn) {
        long start = System.nanoTime();
        Runnable next = onEnded;
        try {
            reader.preload(page.channelId, page.first, page.last);
        } catch (NotFetchedException miss) {
            next = () -> fetch(page.account, user, miss, onEnded);
        } catch (RuntimeException e) {
            log.debug("could not load {}", page, e);
        } finally {
            long usedNanos = System.nanoTime() - start;
            Runnable afterTurn = next;
            mailbox.post(() -> {
                turn.end(usedNanos);
                startNext();
                afterTurn.run();
            });
        }
    }
}
