package io.stanchion.node.raft;

import io.stanchion.raftsm.store.LogPosition;

/** The cluster continues without entries that this node knows to be committed. Acknowledged messages may be among them. */
public final class LostCommitsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param evidence how this node knows */
    public LostCommitsException(String evidence) {
        super("the cluster has lost committed entries: " + evidence);
    }

    /** @param leaders an entry of the leader that cannot be in one log with the committed entry */
    public LostCommitsException(LogPosition committed, LogPosition leaders) {
        this(committed.describe() + " was committed, but the leader has " + leaders.describe());
    }
}
