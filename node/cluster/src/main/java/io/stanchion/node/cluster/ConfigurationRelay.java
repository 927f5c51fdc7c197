package io.stanchion.node.cluster;

import com.google.protobuf.ByteString;
import io.stanchion.node.raft.LogReports;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.CommittedConfiguration;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a member of the membership changes that it has missed, while there is no leader to do so. For example, c is down while d replaces b, and
 * then a dies. Nodes c and d are a majority, but c waits for a or b, and Ratis gives no vote to a candidate that it does not know.
 *
 * <p>A committed configuration is safe to adopt ahead of the log: a majority of its members has that entry, and elects no log that lacks it.
 * Thread-safe, except {@link #poll}, which one thread calls.
 */
public final class ConfigurationRelay {
    private static final Logger log = LoggerFactory.getLogger(ConfigurationRelay.class);

    /** An ordinary election ends sooner. */
    private static final int LEADERLESS_POLLS = 3;

    private final DataDirectory data;
    private final RaftNode raft;
    private final ClusterPeers peers;
    private final Consumer<String> restart;
    private int leaderless;
    private boolean isRestarting;

    /** @param restart restarts this node, for the given reason */
    public ConfigurationRelay(DataDirectory data, RaftNode raft, ClusterPeers peers, Consumer<String> restart) {
        this.data = data;
        this.raft = raft;
        this.peers = peers;
        this.restart = restart;
    }

    /** To be called once a second. Blocks while it calls the other members. */
    public void poll() {
        leaderless = raft.knowsLeader() ? 0 : leaderless + 1;
        if (leaderless >= LEADERLESS_POLLS) {
            peers.peerAddresses().members().forEach(this::sendTo);
        }
    }

    private void sendTo(String nodeId) {
        try {
            Optional<CommittedConfiguration> own = CommittedConfiguration.of(data);
            if (own.isPresent()) {
                peers.sendConfiguration(
                        nodeId,
                        data.directoryId(),
                        ByteString.copyFrom(own.get().toBytes()));
            }
        } catch (IOException e) {
            log.debug("could not send the members to node {}: {}", nodeId, e.getMessage());
        }
    }

    /** Restarts this node with the configuration of another one, if this node has missed it. */
    synchronized void receive(String nodeId, ByteString bytes) throws IOException {
        CommittedConfiguration received = CommittedConfiguration.parse(bytes.toByteArray())
                .orElseThrow(() -> new IOException("node " + nodeId + " has sent an unreadable list of members"));
        if (!isRestarting && !raft.knowsLeader() && lacks(received.position()) && received.isNewsTo(data)) {
            received.stage(data);
            isRestarting = true;
            String reason = "this node has missed a change of the members, which node " + nodeId + " has reported";
            log.warn("{}; restarting", reason);
            restart.accept(reason);
        }
    }

    /** A running server follows the configurations in its log. Before that, the start knows only the applied one. */
    private boolean lacks(LogPosition entry) throws IOException {
        LogReport own = raft.logReport();
        return own.hasEnd()
                && own.getState() != LogReport.State.UNUSABLE
                && (!raft.isStarted() || LogReports.positionOf(own.getEnd()).isBefore(entry));
    }
}
