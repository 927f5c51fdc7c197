package io.stanchion.node.cluster;

/** What this node's own log says. */
public final class FakeGroupRole implements GroupRole {
    /** So many questions before the answer is yes. */
    public int memberAfter;

    public boolean hasLeader = true;
    public boolean leads;
    long term;
    long committed = -1;
    public Runnable onQuestion = () -> {};

    @Override
    public boolean isMember() {
        return memberAfter-- <= 0;
    }

    @Override
    public boolean hasLeader() {
        onQuestion.run();
        return hasLeader;
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long committed() {
        return committed;
    }
}
