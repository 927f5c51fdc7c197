package io.stanchion.raftsm.delivery.state;

import java.util.List;

/**
 * The messages that one command has stored in a stream, and then removed from it. A message may be in both lists. Each list ascends.
 *
 * @param version of the stream afterwards; it grows by one with each change
 * @param first the first sequence of the stream afterwards
 * @param isTruncated whether the messages before {@code first} were removed without being listed; then both lists are empty
 */
public record StreamChange(
        long channelId,
        long version,
        long first,
        long last,
        boolean isTruncated,
        List<MessageSet> stored,
        List<MessageSet> removed,
        Cause cause) {
    /** Whether all messages were removed without being listed. */
    public boolean isCleared() {
        return isTruncated && first > last;
    }

    /** Why messages were removed. */
    public enum Cause {
        /** A limit of the stream, or a roll-up. */
        LIMITS,
        DELETE,
        PURGE,
        /** No consumer needs them. */
        RETENTION
    }
}
