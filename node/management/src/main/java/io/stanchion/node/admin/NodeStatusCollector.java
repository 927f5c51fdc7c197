package io.stanchion.node.admin;

import io.stanchion.node.admin.AdminService.OtherNodes;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.NodeInfo;
import io.stanchion.proto.admin.NodesRequest;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Queries the status of all members in parallel. */
public final class NodeStatusCollector {
    /** A node that hangs must not delay the answers of the others for long. */
    private static final long ANSWER_MILLIS = 1_500;

    /** No further queries are sent while this many wait for unresponsive nodes. */
    private static final int WAITING_MAX = 16;

    private final String clusterId;
    private final String nodeId;
    private final Supplier<List<GroupMember>> members;
    private final Supplier<NodeInfo> self;
    private final Predicate<String> isConnected;
    private final OtherNodes others;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0, WAITING_MAX, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.daemons("ask-node"));

    /**
     * @param members the members of the cluster; empty before the start of the Raft server
     * @param self the status of this node
     * @param isConnected whether this node is connected to another one
     */
    public NodeStatusCollector(
            String clusterId,
            String nodeId,
            Supplier<List<GroupMember>> members,
            Supplier<NodeInfo> self,
            Predicate<String> isConnected,
            OtherNodes others) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.members = members;
        this.self = self;
        this.isConnected = isConnected;
        this.others = others;
    }

    AdminReply.Builder find(AdminRequest request) throws InterruptedException {
        AdminReply.Builder reply = AdminReply.newBuilder().setClusterId(clusterId);
        List<GroupMember> known = request.getPassedOn() ? List.of() : members.get();
        if (known.stream().noneMatch(member -> member.nodeId().equals(nodeId))) {
            reply.addNodes(self.get());
        }
        AdminRequest passedOn = request.toBuilder().setPassedOn(true).build();
        List<CompletableFuture<NodeInfo>> asked =
                known.stream().map(member -> ask(member.nodeId(), passedOn)).toList();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS);
        for (int i = 0; i < asked.size(); i++) {
            GroupMember member = known.get(i);
            reply.addNodes(await(asked.get(i), end).toBuilder()
                    .setNodeId(member.nodeId())
                    .setAddress(member.peerPort() == 0 ? "" : member.host() + ":" + member.peerPort()));
        }
        return reply;
    }

    /** The last entry that a member knows to be committed; 0 if the member does not answer. */
    long committedIndexOf(String member) throws InterruptedException {
        AdminRequest request = AdminRequest.newBuilder()
                .setNodes(NodesRequest.getDefaultInstance())
                .setPassedOn(true)
                .build();
        NodeInfo info = await(ask(member, request), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS));
        return info.getAppliedIndex() + info.getEntriesBehind();
    }

    private CompletableFuture<NodeInfo> ask(String member, AdminRequest request) {
        if (member.equals(nodeId)) {
            return CompletableFuture.completedFuture(self.get());
        } else if (!isConnected.test(member)) {
            return CompletableFuture.completedFuture(unreached("cannot be reached from node " + nodeId));
        }
        try {
            return CompletableFuture.supplyAsync(() -> answerOf(member, request), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(unreached("does not answer"));
        }
    }

    private NodeInfo answerOf(String member, AdminRequest request) {
        try {
            AdminReply reply = others.ask(member, request);
            return reply.getNodesCount() == 0
                    ? unreached("has a version that does not report its status")
                    : reply.getNodes(0);
        } catch (IOException e) {
            return unreached("cannot be reached from node " + nodeId);
        }
    }

    private static NodeInfo await(CompletableFuture<NodeInfo> answer, long end) throws InterruptedException {
        try {
            return answer.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return unreached("does not answer");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static NodeInfo unreached(String state) {
        return NodeInfo.newBuilder().setState(state).build();
    }
}
