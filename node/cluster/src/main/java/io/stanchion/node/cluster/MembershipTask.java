package io.stanchion.node.cluster;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.lifecycle.RestartingTask;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DiskSpaceMonitor;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins this node to the Raft group and monitors its membership while the node runs. */
public final class MembershipTask {
    private static final Logger log = LoggerFactory.getLogger(MembershipTask.class);

    private static final long AGAIN_MILLIS = 1_000;

    private final NodeConfig config;
    private final RaftNode raft;
    private final VoterAdmission membership;
    private final LocalRole localRole;
    private final NodeEventListener events;
    private final Quarantine quarantine;

    /** @param events notified when the node was removed, must restart, or has failed */
    public MembershipTask(
            NodeConfig config,
            RaftNode raft,
            VoterAdmission membership,
            DiskSpaceMonitor disk,
            NodeEventListener events,
            Quarantine quarantine) {
        this.config = config;
        this.raft = raft;
        this.membership = membership;
        this.localRole = new LocalRole(raft, ConfiguredMembers.self(config), disk);
        this.events = events;
        this.quarantine = quarantine;
    }

    /**
     * Asks the leader to add this node as a voter if the node has lost its data or changed its address. Blocks until the node is a member.
     */
    public void joinAsVoter() throws IOException, InterruptedException {
        membership.complete(localRole);
    }

    /** Starts monitoring the members on a dedicated thread. */
    public void start() {
        if (config.cluster().isStandalone()) {
            return;
        }
        warnOfOtherMembers();
        Threads.startDaemon("membership", this::attend);
    }

    private void attend() {
        try {
            new RestartingTask("the watch over the members", AGAIN_MILLIS)
                    .run(() -> membership.monitorMembers(localRole, new Events()));
        } catch (IOException e) {
            events.onFault("cannot remember the other nodes", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The configuration file only bootstraps a new cluster; afterwards the log is authoritative. */
    private void warnOfOtherMembers() {
        List<GroupMember> inLog = raft.members();
        List<GroupMember> inFile = ConfiguredMembers.all(config);
        if (!config.cluster().discovery().isOn() && !inLog.isEmpty() && !areSame(inFile, inLog)) {
            log.warn(
                    "the peers in the configuration are not the members of the cluster, which count: configured={} members={}",
                    inFile,
                    inLog);
        }
    }

    private static boolean areSame(List<GroupMember> inFile, List<GroupMember> inLog) {
        return inFile.size() == inLog.size()
                && inFile.stream().allMatch(member -> inLog.stream().anyMatch(member::hasSameAddress));
    }

    private final class Events implements MembershipMonitor.Events {
        @Override
        public void onQuarantineRequired(String reason) {
            quarantine.quarantine(reason);
        }

        @Override
        public void onRemoved() {
            events.onRemoved();
        }

        @Override
        public void onRestartRequired(String reason) {
            log.warn("{}; restarting", reason);
            events.onRestart(reason);
        }
    }
}
