package io.stanchion.node.cluster;

import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DiskSpaceMonitor;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses publishes while the disks of the group are nearly full. Each node reports once a second whether its disk is short of space.
 * Publishing stops if a majority is short, or if the leader is short and no other member reports free space. Acks, closes and expiry by age
 * are still accepted, because they free space.
 *
 * <p>A leader that is short of space transfers leadership to the member with the longest log among those that have free space. Owned by one
 * thread.
 */
public final class DiskAlarm {
    private static final Logger log = LoggerFactory.getLogger(DiskAlarm.class);

    /** Minimum time between two leadership transfers. Publishing pauses during each attempt, and an attempt may fail. */
    private static final long TRANSFER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String selfId;
    private final DiskSpaceMonitor own;
    private final RaftNode raft;
    private final RaftAdmin group;
    private final PeerWatermarks others;
    private final Consumer<Refusal.Code> publishers;
    private long nextTransferNanos = System.nanoTime();

    /** @param publishers receives the reason why publishing is refused; NONE if it is not */
    public DiskAlarm(
            String selfId,
            DiskSpaceMonitor own,
            RaftNode raft,
            RaftAdmin group,
            PeerWatermarks others,
            Consumer<Refusal.Code> publishers) {
        this.selfId = selfId;
        this.own = own;
        this.raft = raft;
        this.group = group;
        this.others = others;
        this.publishers = publishers;
    }

    /** To be called once a second. */
    public void poll() {
        List<String> members = raft.members().stream().map(GroupMember::nodeId).toList();
        long shortOnes = members.stream().filter(this::isShort).count();
        boolean isRefused = 2 * shortOnes > members.size() || (isShort(raft.leader()) && !peerHasFreeSpace(members));
        publishers.accept(isRefused ? Refusal.Code.DISK_FULL : Refusal.Code.NONE);
        if (own.isShort() && !isRefused && raft.isLeaderReady() && System.nanoTime() - nextTransferNanos >= 0) {
            nextTransferNanos = System.nanoTime() + TRANSFER_INTERVAL_NANOS;
            transferLeadership();
        }
    }

    private boolean peerHasFreeSpace(List<String> members) {
        return members.stream()
                .anyMatch(member -> member.equals(selfId) ? !own.isShort() : others.hasFreeSpace(member));
    }

    private boolean isShort(String nodeId) {
        return nodeId.equals(selfId) ? own.isShort() : others.isShort(nodeId);
    }

    private void transferLeadership() {
        Threads.startDaemon("disk-leader-transfer", () -> {
            try {
                group.transferAmong(others::hasFreeSpace);
            } catch (IOException e) {
                log.warn("could not transfer leadership to a node with free disk space: {}", e.getMessage());
            }
        });
    }
}
