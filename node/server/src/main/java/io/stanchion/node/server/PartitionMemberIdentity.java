package io.stanchion.node.server;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.gateway.stan.partition.Partition;
import io.stanchion.gateway.stan.partition.SessionDirectory;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node as a member of a partition. In a cluster, its server ID is its node ID and the number of its process. The other nodes know both from
 * their links, so they recognize their leader's overlap checks.
 */
final class PartitionMemberIdentity implements PartitionClaim.Node {
    private static final Logger log = LoggerFactory.getLogger(PartitionMemberIdentity.class);
    private static final char SEPARATOR = '@';

    private final ClusterPeers links;
    private final LocalReplica replica;
    private final MembershipServices member;
    private final StanCounters counters;
    private final String serverId;

    PartitionMemberIdentity(
            NodeConfig config,
            ClusterPeers links,
            LocalReplica replica,
            MembershipServices member,
            StanCounters counters) {
        this.links = links;
        this.replica = replica;
        this.member = member;
        this.counters = counters;
        this.serverId = config.cluster().isStandalone()
                ? Nuid.next()
                : idOf(config.cluster().nodeId(), links.process());
    }

    /**
     * Returns null without partitioning. A single node with an external NATS server checks its channels here, unless the old server may still run for an import.
     *
     * @throws IOException if there is an overlap
     */
    @Nullable
    PartitionClaim claim(NodeConfig config, MessageBus nats, CloseStack closeStack)
            throws IOException, InterruptedException {
        StreamingConfig streaming = config.streaming();
        if (!streaming.partitioning()) {
            return null;
        }
        log.info("STREAM: the ID of this server in overlap checks is {}", serverId);
        Partition partition = new Partition(new Sessions(replica.machine()), config.store() != NodeConfig.Store.MEMORY);
        StanSubjects subjects = new StanSubjects(streaming.clusterId(), streaming.discoverPrefix());
        PartitionClaim claim = closeStack.add(
                "partition", new PartitionClaim(partition, streaming.limits().listedChannels(), subjects, nats, this));
        if (config.cluster().isStandalone()
                && !streaming.waitsForImport()
                && streaming.external().isOn()) {
            claim.claimAtStart();
        }
        return claim;
    }

    /** Returns null unless this partition has links, over which it finds the others. */
    @Nullable
    PartitionClaim claimOverLinks(NodeConfig config, Router router, CloseStack closeStack)
            throws IOException, InterruptedException {
        if (!config.streaming().partitioning() || !config.links().isOn()) {
            return null;
        }
        router.shareRequestsWithLinks();
        return claim(config, router, closeStack);
    }

    /** Partitions have the same cluster ID. Their nodes would join each other, or stop as a second cluster. */
    void announceUnlessPartitioned(NodeConfig config, MessageBus nats) {
        if (!config.streaming().partitioning()) {
            member.discovery().announceOn(nats);
        }
    }

    private static String idOf(String nodeId, long process) {
        return nodeId + SEPARATOR + process;
    }

    @Override
    public String serverId() {
        return serverId;
    }

    @Override
    public boolean mayBeMember(String otherId) {
        return replica.raft().members().stream().anyMatch(each -> otherId.startsWith(each.nodeId() + SEPARATOR));
    }

    @Override
    public boolean isLeader(String otherId) {
        String leader = replica.raft().leader();
        long process = links.processOf(leader);
        return process != 0 && otherId.equals(idOf(leader, process));
    }

    @Override
    public boolean isCertainLeader() {
        return replica.raft().isHeardByMajority();
    }

    @Override
    public boolean waitsForImport() {
        return replica.importWait().isWaiting();
    }

    @Override
    public void onOverlapChanged(boolean isOverlapping) {
        counters.setOverlapping(isOverlapping);
    }

    @Override
    public void onFault(String what, Throwable cause) {
        member.reports().onFault(what, cause);
    }

    private record Sessions(StanchionStateMachine machine) implements SessionDirectory {
        @Override
        public Optional<ConnectRequest> byClientId(String clientId) {
            return machine.sessions().connectOf(clientId);
        }

        @Override
        public Optional<ConnectRequest> byConnId(ByteString connId) {
            return machine.sessions().connectOf(connId);
        }

        @Override
        public boolean hasEnded(ByteString connId) {
            return machine.sessions().hasEnded(connId);
        }
    }
}
