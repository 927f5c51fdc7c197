package io.stanchion.raftsm.correction;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;

/** The base class for an appender. Subclasses read entries with {@link LogReader}. */
public abstract class CorrectedLogAppender extends LogAppenderBase {
    protected CorrectedLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    /**
     * Ratis asks a follower to install a snapshot if the log no longer contains the entry before the one that the follower needs. A follower
     * whose snapshot ends right before the log's first entry needs none and says so, but Ratis would ask again forever. A snapshot holds
     * committed entries only, so there is nothing to compare: the entries after it can be sent without a previous one.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        return super.shouldInstallSnapshot(hasSnapshot) && !hasAllBeforeTheLog();
    }

    private boolean hasAllBeforeTheLog() {
        FollowerInfo follower = getFollower();
        long next = follower.getNextIndex();
        return follower.hasAttemptedToInstallSnapshot()
                && next == follower.getSnapshotIndex() + 1
                && next == getRaftLog().getStartIndex();
    }
}
