package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ObjectBlock;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CountDownLatch;

/**
 * A read has reached a message that is only in object storage. The sink has received all earlier messages. This is a cache miss, and no failure:
 * the caller {@linkplain #fetch fetches} the message, and reads again. Thread-safe.
 */
public final class NotFetchedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient BlockFetcher fetcher;
    private final transient ObjectBlock block;
    private final long sequence;
    private final long timestampNanos;

    NotFetchedException(BlockFetcher fetcher, ObjectBlock block, long sequence, long timestampNanos) {
        super(null, null, false, false);
        this.fetcher = fetcher;
        this.block = block;
        this.sequence = sequence;
        this.timestampNanos = timestampNanos;
    }

    /** For a chunk of a large message, the ID of its data. */
    public long channelId() {
        return block.channelId();
    }

    /** For a chunk of a large message, its number. */
    public long sequence() {
        return sequence;
    }

    long timestampNanos() {
        return timestampNanos;
    }

    /**
     * Requests the message from object storage. Does not block. A request that nobody repeats is dropped, so there is nothing to cancel.
     *
     * @param user any key that tells the users of this account apart
     * @param onRetry runs once on any thread, and must not block: when the message is in the cache, or after a second at the latest
     */
    public void fetch(String account, Object user, Runnable onRetry) {
        fetcher.fetch(block, account, user, onRetry);
    }

    /** As {@link #fetch}, but it blocks for up to a second. Returns whether the message has arrived. */
    public boolean await(String account, Object user) {
        CountDownLatch retry = new CountDownLatch(1);
        fetch(account, user, retry::countDown);
        try {
            retry.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException("interrupted", new InterruptedIOException());
        }
        return fetcher.cache().has(block);
    }

    /** As {@link #await}, for a request that a client repeats. Returns false, at once, if the storage is known to fail or to hang. */
    public boolean awaitUnlessFailing(String account, Object user) {
        if (failures() > 0 || fetcher.isHanging()) {
            fetch(account, user, () -> {}); // finds out when the storage works again
            return false;
        }
        await(account, user);
        return true;
    }

    /** How many attempts to fetch this message have failed in a row. */
    int failures() {
        return fetcher.failures(block);
    }

    @Override
    public String getMessage() {
        return "an old message cannot be read from tiered storage: " + fetcher.problem(block);
    }
}
