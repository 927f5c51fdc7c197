package io.stanchion.node.admin;

import io.stanchion.raftsm.store.MessageReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When messages were stored. Caches the timestamps, because monitoring asks every few seconds for the oldest message of each consumer,
 * which is often an old one on disk. Thread-safe.
 */
final class TimestampCache {
    private static final Logger log = LoggerFactory.getLogger(TimestampCache.class);

    /** The cache is cleared when it is full, at a few megabytes. */
    private static final int KNOWN_MAX = 50_000;

    private final MessageReader messages;
    private final Map<Key, Long> known = new ConcurrentHashMap<>();

    /** A channel that is created again has another ID, so the time of a message never changes. */
    private record Key(long channelId, long sequence) {}

    TimestampCache(MessageReader messages) {
        this.messages = messages;
    }

    /**
     * When a message was stored, on the log's clock; 0 if it was deleted meanwhile, or cannot be read.
     *
     * @param mayRead asked before a message is read from disk. If it refuses, the answer is 0 as well.
     */
    long nanosOf(long channelId, long sequence, BooleanSupplier mayRead) {
        Key key = new Key(channelId, sequence);
        Long remembered = known.get(key);
        if (remembered != null) {
            return remembered;
        }
        if (!mayRead.getAsBoolean()) {
            return 0;
        }
        long nanos = read(key);
        if (nanos != 0) {
            if (known.size() >= KNOWN_MAX) {
                known.clear();
            }
            known.put(key, nanos);
        }
        return nanos;
    }

    private long read(Key key) {
        try {
            return messages.timestampOf(key.channelId, key.sequence);
        } catch (RuntimeException e) {
            // A corrupt message must not hide the rest of the list. The fault is reported when the message is
            // delivered.
            log.debug("it is not known when {} was stored", key, e);
            return 0;
        }
    }
}
