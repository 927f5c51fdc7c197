package io.stanchion.node.delivery;

import io.stanchion.raftsm.store.codec.MessageReader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads pages of old messages into the store's cache on the threads {@code page-loader}, so that only their subscribers wait for the disk.
 * Owned by the thread {@code leader-term}. Only that thread starts a load, so loads do not run far ahead of deliveries.
 */
public final class PageLoader {
    private static final Logger log = LoggerFactory.getLogger(PageLoader.class);
    private static final int LOADS_MAX = 8;
    private static final long IDLE_SECONDS = 10;

    private final MessageReader reader;
    private final Mailbox mailbox;
    private final LongConsumer onLoaded;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            LOADS_MAX, LOADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), PageLoader::newThread);

    /** By subscription, oldest first. */
    private final Map<Long, Page> waiting = new LinkedHashMap<>();

    private int running;

    private record Page(long subscription, long channelId, long first, long last) {}

    /** @param onLoaded receives the subscription when its load has ended, successfully or not */
    public PageLoader(MessageReader reader, Mailbox mailbox, LongConsumer onLoaded) {
        this.reader = reader;
        this.mailbox = mailbox;
        this.onLoaded = onLoaded;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Replaces a load for this subscription that has not started yet. */
    public void load(long subscription, long channelId, long first, long last) {
        waiting.put(subscription, new Page(subscription, channelId, first, last));
        startNext();
    }

    /** The threads, for other reads from the disk. */
    public Executor threads() {
        return threads;
    }

    /** Drops a load that has not started yet. */
    public void cancel(long subscription) {
        waiting.remove(subscription);
    }

    /** Returns at once. Running loads end on their own. */
    public void close() {
        waiting.clear();
        threads.shutdown();
    }

    private void startNext() {
        if (running < LOADS_MAX && !waiting.isEmpty()) {
            Page oldest = waiting.values().iterator().next();
            waiting.remove(oldest.subscription);
            running++;
            threads.execute(() -> preload(oldest));
        }
    }

    /** Runs on a loader thread. After a failure, the leader's thread reads the page itself, and reports the error if it recurs. */
    private void preload(Page page) {
        try {
            reader.preload(page.channelId, page.first, page.last);
        } catch (RuntimeException e) {
            log.debug("could not load {}", page, e);
        } finally {
            mailbox.post(() -> onEnded(page));
        }
    }

    private void onEnded(Page page) {
        running--;
        startNext();
        onLoaded.accept(page.subscription);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "page-loader");
        thread.setDaemon(true);
        return thread;
    }
}
