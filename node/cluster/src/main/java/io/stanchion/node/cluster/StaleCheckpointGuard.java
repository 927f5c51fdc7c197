package io.stanchion.node.cluster;

import io.stanchion.node.raft.LogReports;
import io.stanchion.node.raft.LostCommitsException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.raftsm.ratis.RoleListener;
import io.stanchion.raftsm.store.CheckpointSource;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.nio.file.Path;

/** Refuses the checkpoint of a leader that lacks entries which this node knows to be committed. It would replace their last copy. */
public record StaleCheckpointGuard(
        CheckpointSource source, VoterAdmission.Peers peers, DataDirectory data, RoleListener listener)
        implements CheckpointSource {
    @Override
    public LogPosition pull(String nodeId, long atLeastIndex, Path target) throws IOException {
        LogReport leader = peers.peerState(nodeId, data.directoryId()).getLog();
        try {
            LogReports.requireCommitted(data.marks().committed(), leader);
        } catch (LostCommitsException loss) {
            listener.onCorruption(String.valueOf(loss.getMessage()), loss);
            throw new IOException(loss);
        }
        LogPosition pulled = source.pull(nodeId, atLeastIndex, target);
        // If this node leads later, others make the same check against it.
        data.marks()
                .adoptTermStarts(leader.getTermStartsList().stream()
                        .map(LogReports::positionOf)
                        .filter(start -> !pulled.isBefore(start))
                        .toList());
        return pulled;
    }
}
