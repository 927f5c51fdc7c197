package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.LeaderFrame;

/** Both ends of the calls on one node. While the node leads, they call each other without the mesh. Thread-safe. */
public final class LeaderCallEndpoint {
    private final LeaderCallContext context;
    private final LeaderCallForwarder forwarder;
    private final LeaderCallServer server;

    /**
     * @param bytesMax the memory for the unanswered requests of JetStream. One user may hold as much as remains free, and one account twice that
     * @param firstNumber greater than any number that an earlier process of this node has used
     */
    public LeaderCallEndpoint(LeaderCallContext context, StanAckReceiver stan, long bytesMax, long firstNumber) {
        this.context = context;
        this.forwarder = new LeaderCallForwarder(context, this::onOwnFrame, bytesMax, firstNumber);
        this.server = new LeaderCallServer(context, stan, forwarder);
    }

    private void onOwnFrame(LeaderFrame frame) {
        server.onFrame(context.nodeId(), frame);
    }

    /** A frame of a peer. */
    public void onFrame(String nodeId, LeaderFrame frame) {
        forwarder.onReplies(frame.getRepliesList());
        if (frame.getInProgressCount() > 0) {
            forwarder.onInProgress(frame.getInProgressList());
        }
        server.onFrame(nodeId, frame);
    }

    public LeaderCallContext context() {
        return context;
    }

    public LeaderCallForwarder forwarder() {
        return forwarder;
    }

    public LeaderCallServer server() {
        return server;
    }
}
