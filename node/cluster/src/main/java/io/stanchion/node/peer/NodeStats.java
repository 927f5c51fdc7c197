package io.stanchion.node.peer;

import io.stanchion.proto.peer.NodeStatsProto;

/**
 * Measurements that a node reports about itself.
 *
 * @param uptimeMillis time since its process started
 * @param syncMicros mean duration of a recent fsync of its Raft log; 0 if there was none
 * @param applyMicros mean duration of applying an entry; 0 if there was none
 * @param stopping whether the node is stopping and must not become leader
 * @param lagging whether the node is catching up after its start, or has not applied what it knew to be committed a second ago. A new leader
 *     serves nobody until it has applied its whole log
 */
public record NodeStats(long uptimeMillis, long syncMicros, long applyMicros, boolean stopping, boolean lagging) {
    /** A node that has reported nothing may just have started, so it counts as lagging. */
    public static final NodeStats UNKNOWN = new NodeStats(0, 0, 0, false, true);

    static final NodeStats STOPPED = new NodeStats(0, 0, 0, true, false);

    /** Whether the node is connected to this one, and has sent its measurements. */
    public boolean isConnected() {
        return uptimeMillis > 0;
    }

    public static NodeStats of(NodeStatsProto reported) {
        return new NodeStats(
                reported.getUptimeMillis(),
                reported.getSyncMicros(),
                reported.getApplyMicros(),
                reported.getStopping(),
                reported.getLagging());
    }

    public NodeStatsProto toProto() {
        return NodeStatsProto.newBuilder()
                .setUptimeMillis(uptimeMillis)
                .setSyncMicros(syncMicros)
                .setApplyMicros(applyMicros)
                .setStopping(stopping)
                .setLagging(lagging)
                .build();
    }
}
