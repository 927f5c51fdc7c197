package io.stanchion.raftsm.transport;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a follower gets the commit index. The follower needs it only for its copy of the state, and applies a group of entries with less
 * work than one after the other. So a request with entries carries it once per interval, and a heartbeat one interval after the last
 * confirmation. A confirmation that commits nothing is reported to Ratis with the same delay, because each report wakes a thread. Owned by the
 * event loop of the {@link NettyLogAppender}.
 */
final class CommitIndexPacer {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long NO_INDEX = Long.MAX_VALUE;

    private enum State {
        /** Nothing is scheduled. */
        IDLE,
        /** The follower has confirmed entries. The report to Ratis and then the heartbeat are due at {@code dueAt}. */
        UNREPORTED,
        /** Only the heartbeat is due at {@code dueAt}. */
        REPORTED
    }

    private State state = State.IDLE;
    private long dueAt;
    private long piggybackedAt;

    /** A client waits until the follower has applied this committed entry. */
    private long awaitedIndex = NO_INDEX;

    CommitIndexPacer(long now) {
        piggybackedAt = now;
    }

    /** Returns whether the request with entries that is sent now carries the commit index. */
    boolean tryPiggyback(long now) {
        if (now - piggybackedAt < INTERVAL_NANOS) {
            return false;
        }
        piggybackedAt = now;
        return true;
    }

    /** A client waits until the follower has applied this committed entry. */
    void expedite(long index) {
        awaitedIndex = index;
    }

    /** Returns true, once, when the follower has stored the awaited entry. Before that, it could not use the commit index. */
    boolean tryExpeditedHeartbeat(long matchIndex) {
        if (matchIndex < awaitedIndex) {
            return false;
        }
        awaitedIndex = NO_INDEX;
        return true;
    }

    /** The match index has grown. */
    void onMatched(long now) {
        state = State.UNREPORTED;
        dueAt = now + INTERVAL_NANOS;
    }

    boolean isReportDue(long now) {
        return state == State.UNREPORTED && nanosUntilDue(now) <= 0;
    }

    void onReported() {
        assert state == State.UNREPORTED : state;
        state = State.REPORTED;
    }

    /** Returns true, once, when the heartbeat is due. Entries in flight postpone it. */
    boolean tryHeartbeat(FollowerProgress progress, long now) {
        if (nanosUntilDue(now) > 0) {
            return false;
        }
        assert state == State.REPORTED : state;
        if (progress.hasEntriesInFlight()) {
            dueAt = now + INTERVAL_NANOS;
            return false;
        }
        state = State.IDLE;
        return true;
    }

    /** Returns {@link Long#MAX_VALUE} if nothing is scheduled. */
    long nanosUntilDue(long now) {
        return state == State.IDLE ? Long.MAX_VALUE : dueAt - now;
    }
}
