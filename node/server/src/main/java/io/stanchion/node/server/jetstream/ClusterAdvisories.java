package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.gateway.jetstream.SystemAdvisories;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.ratis.GroupMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the events of the Raft group and of this node's disk for which JetStream has advisories. Owned by the timer thread. */
final class ClusterAdvisories {
    static final long POLL_MILLIS = 1_000;

    /** Ten seconds, as in nats-server. An ordinary election is no loss of the quorum. */
    private static final long QUORUM_LOST_POLLS = 10_000 / POLL_MILLIS;

    private final JetStreamParts parts;
    private final RaftNode raft;
    private final RaftGroupInfo group;
    private final StreamCatalog catalog;
    private final SystemAdvisories system;

    /** The server names of the members, by node ID. A node that is down no longer tells its name. */
    private final Map<String, String> members = new HashMap<>();

    private long announcedTerm;
    private long pollsWithoutQuorum;
    private boolean wasDiskShort;

    ClusterAdvisories(JetStreamParts parts, RaftGroupInfo group, StreamCatalog catalog, SystemAdvisories system) {
        this.parts = parts;
        this.raft = parts.raft();
        this.group = group;
        this.catalog = catalog;
        this.system = system;
    }

    private boolean isServing() {
        return catalog.isServing()
                && raft.isStarted()
                && !parts.machine().view().settings().equals(ReplicatedSettings.NONE);
    }

    /** Announces an election, or a removed member, before the next poll. */
    void announceChanges() {
        if (isServing()) {
            followMembers();
            followLeader();
        }
    }

    void poll() {
        if (!isServing()) {
            return;
        }
        system.reportRefusals();
        boolean isDiskShort = parts.isDiskShort().getAsBoolean();
        if (isDiskShort && !wasDiskShort) {
            system.onOutOfStorage(group.describe().getName());
        }
        wasDiskShort = isDiskShort;
        followMembers();
        followLeader();
        followQuorum();
    }

    private void followMembers() {
        List<String> present = raft.members().stream().map(GroupMember::nodeId).toList();
        if (present.isEmpty() || !raft.isGroupCommitted()) {
            return;
        }
        members.forEach((nodeId, name) -> {
            if (!present.contains(nodeId) && raft.isLeader()) {
                system.onRemoved(name, nodeId, group.describe().getName());
            }
        });
        members.keySet().retainAll(present);
        present.forEach(nodeId ->
                members.merge(nodeId, group.serverName(nodeId), (known, name) -> name.equals(nodeId) ? known : name));
    }

    private void followLeader() {
        long term = raft.term();
        if (term != announcedTerm && raft.isLeaderReady() && group.nodeCount() > 1) {
            announcedTerm = term;
            system.onLeaderElected(group.describe());
            publishForAll(Advisory.Kind.STREAM_LEADER_ELECTED, Advisory.Kind.CONSUMER_LEADER_ELECTED);
        }
    }

    private void followQuorum() {
        pollsWithoutQuorum = raft.canStore() || group.nodeCount() <= 1 ? 0 : pollsWithoutQuorum + 1;
        if (pollsWithoutQuorum == QUORUM_LOST_POLLS) {
            pollsWithoutQuorum = 0;
            publishForAll(Advisory.Kind.STREAM_QUORUM_LOST, Advisory.Kind.CONSUMER_QUORUM_LOST);
        }
    }

    private void publishForAll(Advisory.Kind ofStreams, Advisory.Kind ofConsumers) {
        for (var stream : parts.machine().streams().allWithConsumers()) {
            JetStreamService service = catalog.services().get(stream.getKey().account());
            if (service != null) {
                service.publishForAll(ofStreams, stream.getKey().config().getName(), ofConsumers, stream.getValue());
            }
        }
    }
}
