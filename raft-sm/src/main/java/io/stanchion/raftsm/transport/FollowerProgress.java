package io.stanchion.raftsm.transport;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;

/**
 * The flow control for one follower, modelled on etcd's {@code Progress}. Ratis' {@code FollowerInfo} has the match index and the next index.
 * Heartbeats are sent in every state. Owned by the event loop of the {@link NettyLogAppender}.
 *
 * <p>A new <i>round</i> begins whenever the next index is reset. If the first of eight pipelined requests fails, the other seven fail too. They
 * belong to an earlier round by then, so they do not reset the next index again.
 *
 * <p>Invariants: entries and snapshot requests are sent only in {@link State#REPLICATE}. Entries are sent only while the window is not full.
 * They stay in the window until their request has ended, whatever the state and the round.
 */
final class FollowerProgress {
    /** Requests with entries that are in flight at the same time. */
    private static final int IN_FLIGHT_MAX = 8;

    /** No further entries are sent beyond this: what a slow follower has not read takes memory of this node. */
    private static final long IN_FLIGHT_BYTES_MAX = 8 << 20;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    enum State {
        /** The follower answers. Entries are pipelined. */
        REPLICATE,
        /** A request was lost, and the follower has not answered since. It gets only heartbeats. */
        PROBE,
        /** Exactly one request to install a snapshot is in flight. Only the end of that request changes the state. */
        SNAPSHOT
    }

    /**
     * A request in flight.
     *
     * @param first index of the first entry; invalid in a heartbeat
     * @param time when it was sent
     */
    record Sent(long round, long first, int bytes, Timestamp time) {
        boolean hasEntries() {
            return first != RaftLog.INVALID_LOG_INDEX;
        }
    }

    private State state = State.REPLICATE;
    private long round;
    private int inFlight;
    private long inFlightBytes;
    private long pausedUntil;

    /** Where the follower wanted to continue when it last refused entries. */
    private long refusedNext = Long.MAX_VALUE;

    FollowerProgress(long now) {
        pausedUntil = now;
    }

    long round() {
        return round;
    }

    /** Whether the follower may get more than heartbeats. */
    boolean maySend(long now) {
        return state == State.REPLICATE && now - pausedUntil >= 0;
    }

    boolean isWindowFull() {
        return inFlight >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX;
    }

    boolean hasEntriesInFlight() {
        return inFlight > 0;
    }

    void pause(long now) {
        pausedUntil = now + PAUSE_NANOS;
    }

    /** Returns {@link Long#MAX_VALUE} if there is no pause. */
    long nanosUntilResumed(long now) {
        return now - pausedUntil < 0 ? pausedUntil - now : Long.MAX_VALUE;
    }

    void onSent(Sent sent) {
        if (sent.hasEntries()) {
            assert state == State.REPLICATE && !isWindowFull() : state + " inFlight=" + inFlight;
            inFlight++;
            inFlightBytes += sent.bytes;
        }
    }

    /** The request has ended, with or without a reply. */
    void release(Sent sent) {
        if (sent.hasEntries()) {
            inFlight--;
            inFlightBytes -= sent.bytes;
            assert inFlight > 0 ? inFlightBytes > 0 : inFlight == 0 && inFlightBytes == 0;
        }
    }

    /** Any reply has arrived. */
    void onAnswered() {
        if (state == State.PROBE) {
            state = State.REPLICATE;
        }
    }

    /** The match index has grown. */
    void onMatched() {
        refusedNext = Long.MAX_VALUE;
    }

    /** The request got no reply. Returns whether the caller must reset the next index. */
    boolean onLost(Sent sent, long now) {
        if (sent.round != round) {
            return false;
        }
        if (state == State.REPLICATE) {
            state = State.PROBE;
        }
        pause(now);
        if (sent.hasEntries()) {
            round++;
        }
        return sent.hasEntries();
    }

    /**
     * The follower's log ends earlier, or has other entries there. Or the follower is busy with a snapshot, and refuses everything: then {@code
     * next} does not decrease, and sending pauses. Returns whether the caller must reset the next index.
     */
    boolean onRefused(Sent sent, long next, long now) {
        if (sent.round != round) {
            return false;
        }
        round++;
        if (next >= refusedNext) {
            pause(now);
        }
        refusedNext = next;
        return true;
    }

    void onSnapshotRequested() {
        assert state == State.REPLICATE : state;
        state = State.SNAPSHOT;
    }

    /** If there is a reply, {@link #onAnswered} follows. */
    void onSnapshotRequestEnded(long now) {
        assert state == State.SNAPSHOT : state;
        state = State.PROBE;
        pause(now); // the installation takes time
    }

    /** The caller resets the next index to the end of the snapshot. */
    void onSnapshotInstalled() {
        round++;
    }
}
