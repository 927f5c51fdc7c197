package io.stanchion.raftsm.transport;

import io.stanchion.raftsm.correction.ScaledTimeouts;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/** Reports the terms and the delays of one server to its {@link ElectionBackoff}, and makes Ratis use the resulting timeouts. Thread-safe. */
final class ElectionMonitor {
    private static final long POLL_MILLIS = 100;

    /** After this many stalls, a node has had time to read the heartbeats that were waiting. */
    private static final int SILENT_STALLS_MAX = 3;

    private final ElectionBackoff backoff;
    private final long firstMaxMillis;
    private final long stallMillisMin;
    private volatile boolean isFirstTimeoutTooShort;
    private volatile @Nullable Event lastPreVote;
    private volatile @Nullable Event lastAppend;

    /** The last request of a leader, or the last vote that this node has requested or granted. */
    private volatile Timestamp lastActivity = Timestamp.currentTime();

    // Owned by the event loop for the log.
    private Timestamp lastPoll = Timestamp.currentTime();
    private int silentStalls;

    private record Event(long term, Timestamp time) {}

    ElectionMonitor(RaftProperties properties) {
        this.firstMaxMillis = Rpc.firstElectionTimeoutMax(properties).toLong(TimeUnit.MILLISECONDS);
        this.stallMillisMin =
                RaftServerConfigKeys.sleepDeviationThreshold(properties).toLong(TimeUnit.MILLISECONDS);
        this.backoff = new ElectionBackoff(
                Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS),
                Rpc.timeoutMax(properties).toLong(TimeUnit.MILLISECONDS),
                System::nanoTime);
    }

    ElectionBackoff backoff() {
        return backoff;
    }

    /** @param logLoop sends the heartbeats of a leader, so they are as late as its timers */
    void start(RaftServer.Division division, ScheduledExecutorService logLoop) {
        ScaledTimeouts timeouts = ScaledTimeouts.install(division, backoff::factor);
        lastPoll = Timestamp.currentTime();
        var unused = logLoop.scheduleWithFixedDelay(
                () -> poll(division, timeouts), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll(RaftServer.Division division, ScaledTimeouts timeouts) {
        Timestamp previous = lastPoll;
        lastPoll = Timestamp.currentTime();
        long gapMillis = previous.elapsedTimeMs();
        backoff.onDelay("a stall of this node", gapMillis - POLL_MILLIS);
        backoff.poll(division.getInfo().getCurrentTerm());
        if (isFirstTimeoutTooShort || backoff.factor() > 1) {
            timeouts.endFirstElection();
        }
        if (lastActivity.compareTo(previous) > 0) {
            silentStalls = 0;
        } else if (gapMillis > stallMillisMin) {
            onSilentStall(division);
        }
    }

    /** Ratis ignores an election timer that fires 300 ms late. A node that stalls all the time would never replace a dead leader. */
    private void onSilentStall(RaftServer.Division division) {
        silentStalls++;
        long timeoutMillis = ThreadLocalRandom.current().nextLong(backoff.minMillis(), backoff.maxMillis() + 1);
        synchronized (division) { // so that no heartbeat renews a lease after the check
            if (silentStalls >= SILENT_STALLS_MAX && lastActivity.elapsedTimeMs() > timeoutMillis) {
                ScaledTimeouts.expire(division);
            }
        }
    }

    /** This node has answered a candidate. */
    void onVoted(RequestVoteReplyProto reply, long millis) {
        if (reply.getServerReply().getSuccess()) {
            lastActivity = Timestamp.currentTime();
        }
        backoff.onDelay("storing a vote", millis);
    }

    /** This node asks another one for its vote or pre-vote. */
    void onVoteRequested(RequestVoteRequestProto request) {
        lastActivity = Timestamp.currentTime();
        Event preVote = lastPreVote;
        lastPreVote = request.getPreVote() ? new Event(request.getCandidateTerm(), lastActivity) : null;
        if (!request.getPreVote() && preVote != null && preVote.term + 1 == request.getCandidateTerm()) {
            backoff.onCandidacy(preVote.time.elapsedTimeMs());
        }
    }

    /** Also for a reply that Ratis no longer waits for. */
    void onVoteReply(RequestVoteRequestProto request, RequestVoteReplyProto reply, long millis) {
        if (millis > firstMaxMillis) {
            isFirstTimeoutTooShort = true;
        }
        if (request.getPreVote() && reply.getServerReply().getSuccess()) {
            backoff.onPreVoteGranted(millis);
        } else {
            backoff.onDelay("a vote", millis);
        }
    }

    /** Entries or a heartbeat have arrived. The gap between two leaders is a failover, and no delay. */
    void onAppend(long leaderTerm) {
        Event previous = lastAppend;
        lastActivity = Timestamp.currentTime();
        lastAppend = new Event(leaderTerm, lastActivity);
        lastPreVote = null; // a later transfer to this node has no pre-vote
        if (previous != null && previous.term == leaderTerm) {
            backoff.onDelay("the wait for a heartbeat", previous.time.elapsedTimeMs());
        }
    }
}
