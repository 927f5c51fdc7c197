package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.node.cluster.RaftAdmin;
import io.stanchion.node.cluster.TransfereeSelector.Candidate;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ReplicaInfo;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft group in the terms of the JetStream API, where nodes have their server names. Thread-safe. */
final class RaftGroupInfo {
    private static final Logger log = LoggerFactory.getLogger(RaftGroupInfo.class);

    /** Under load, a follower always lacks a few entries. */
    private static final long CURRENT_LAG_MAX = 1_000;

    private static final int TRANSFER_ATTEMPTS_MAX = 15;
    private static final long TRANSFER_RETRY_MILLIS = 100;

    private final String clusterName;
    private final JetStreamParts parts;
    private final RaftNode raft;
    private final AtomicBoolean isSteppingDown = new AtomicBoolean();

    /** When this node last became the leader. */
    private volatile long leaderSinceNanos;

    /** @param clusterName empty for a single node */
    RaftGroupInfo(String clusterName, JetStreamParts parts) {
        this.clusterName = clusterName;
        this.parts = parts;
        this.raft = parts.raft();
    }

    void onLeaderReady() {
        leaderSinceNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    /** At least one. */
    int nodeCount() {
        return Math.max(1, raft.members().size());
    }

    /** Only the leader knows how far the others are. A follower reports whether it is connected to them. */
    ClusterInfo describe() {
        String leader = raft.leader();
        Map<String, Candidate> followers = followers();
        ClusterInfo.Builder info = ClusterInfo.newBuilder().setName(clusterName).setLeader(serverName(leader));
        for (GroupMember member : raft.members()) {
            if (!member.nodeId().equals(leader)) {
                info.addReplicas(describe(member.nodeId(), followers.get(member.nodeId())));
            }
        }
        return info.setLeaderSinceNanos(leader.equals(raft.nodeId()) && nodeCount() > 1 ? leaderSinceNanos : 0)
                .build();
    }

    private ReplicaInfo describe(String nodeId, @Nullable Candidate follower) {
        ReplicaInfo.Builder replica =
                ReplicaInfo.newBuilder().setName(serverName(nodeId)).setPeer(nodeId);
        if (follower == null) {
            boolean isConnected = nodeId.equals(raft.nodeId()) || parts.links().isConnected(nodeId);
            return replica.setCurrent(isConnected).setOffline(!isConnected).build();
        }
        boolean isOffline = follower.silentMillis() > RaftNode.SILENT_MILLIS;
        long lag = Math.max(0, raft.committed() - follower.matchIndex());
        return replica.setOffline(isOffline)
                .setCurrent(!isOffline && lag <= CURRENT_LAG_MAX)
                .setLag(lag)
                .setActiveNanos(TimeUnit.MILLISECONDS.toNanos(follower.silentMillis()))
                .build();
    }

    /** Empty unless this node leads. */
    private Map<String, Candidate> followers() {
        try {
            return parts.group().followers().stream()
                    .collect(Collectors.toMap(Candidate::nodeId, each -> each, (first, second) -> first));
        } catch (IOException e) {
            return Map.of();
        }
    }

    /** The node ID if that node is not connected. */
    String serverName(String nodeId) {
        return nodeId.equals(raft.nodeId())
                ? parts.gateway().serverName()
                : parts.links().facts().ofPeer(nodeId, NodeMetadata.Topic.SERVER_NAME).stream()
                        .findFirst()
                        .orElse(nodeId);
    }

    /**
     * Transfers leadership. Blocks for a few seconds at most.
     *
     * @param preferred a server name; empty for any
     * @param earliestNanos of {@link System#nanoTime}
     * @return null on success
     */
    @Nullable
    ApiError stepDown(String preferred, long earliestNanos) {
        Optional<String> transferee = preferred.isEmpty()
                ? Optional.of("")
                : raft.members().stream()
                        .map(GroupMember::nodeId)
                        .filter(id -> serverName(id).equals(preferred))
                        .findFirst();
        if (transferee.isEmpty()) {
            return JetStreamError.UNKNOWN_PREFERRED_SERVER.with(GoQuote.quote(preferred));
        }
        if (isSteppingDown.getAndSet(true)) {
            return JetStreamError.UNAVAILABLE.toProto(); // only one query thread may wait
        }
        try {
            TimeUnit.NANOSECONDS.sleep(earliestNanos - System.nanoTime());
            transferWhenReady(transferee.get());
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return JetStreamError.UNAVAILABLE.toProto();
        } catch (IOException e) {
            log.info("the leadership transfer that a JetStream client has requested has failed: {}", e.getMessage());
            return JetStreamError.UNAVAILABLE.toProto();
        } finally {
            isSteppingDown.set(false);
        }
    }

    /** A script asks for one step-down after the other, and a new leader must first hear from its followers. */
    private void transferWhenReady(String nodeId) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                parts.group().transfer(nodeId);
                return;
            } catch (RaftAdmin.TooSoonException e) {
                if (attempt == TRANSFER_ATTEMPTS_MAX) {
                    throw e;
                }
                Thread.sleep(TRANSFER_RETRY_MILLIS);
            }
        }
    }
}
