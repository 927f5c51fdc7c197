package io.stanchion.node.admin;

import io.stanchion.node.admin.ChannelInventory.BusyLeaderException;
import io.stanchion.node.admin.ChannelInventory.NotLeaderException;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.raftsm.store.NotFetchedException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Serves admin requests. Any node can be asked. Only the leader knows what is delivered and not acknowledged, so the other nodes forward
 * queries to the leader. Operations go into the log from any node. Thread-safe; {@link #answer} blocks.
 */
public final class AdminService {
    /** Longer than an election takes. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 100;
    private static final long APPLY_POLL_MILLIS = 5;

    private final String nodeId;
    private final RaftNode raft;
    private final AdminQueries adminQueries;
    private final AdminCommands adminCommands;
    private final NodeStatusCollector nodeStatusCollector;
    private final OtherNodes others;
    private final ClusterHistory history = new ClusterHistory();

    /** Asks another node. */
    @FunctionalInterface
    public interface OtherNodes {
        AdminReply ask(String nodeId, AdminRequest request) throws IOException;
    }

    public AdminService(
            String nodeId,
            RaftNode raft,
            AdminQueries adminQueries,
            AdminCommands adminCommands,
            NodeStatusCollector nodeStatusCollector,
            OtherNodes others) {
        this.nodeId = nodeId;
        this.raft = raft;
        this.adminQueries = adminQueries;
        this.adminCommands = adminCommands;
        this.nodeStatusCollector = nodeStatusCollector;
        this.others = others;
    }

    /** Returns the result of the request, or the reason for refusing it. */
    public AdminReply answer(AdminRequest request) {
        try {
            if (request.hasNodes()) {
                return nodeStatusCollector
                        .find(request)
                        .setNodeId(nodeId)
                        .setLeader(raft.isStarted() ? raft.leader() : "")
                        .build();
            } else if (request.hasHistory()) {
                return history.find(request.getHistory()).setNodeId(nodeId).build();
            } else if (!AdminCommands.isCommand(request)) {
                return find(request);
            }
            awaitLeader();
            if (!request.hasPublish()) {
                awaitCommittedEntries();
            }
            return adminCommands.perform(request).toBuilder().setNodeId(nodeId).build();
        } catch (AdminException e) {
            String reason = String.valueOf(e.getMessage());
            return refusal(
                    e.kind(), e.kind() == Refused.UNKNOWN ? adminQueries.withStreamHint(request, reason) : reason);
        } catch (NotFetchedException miss) {
            return refusal(Refused.UNAVAILABLE, miss.getMessage() + ". Try again, or ask for fewer or newer messages");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return refusal(Refused.UNAVAILABLE, "node " + nodeId + " is stopping; ask another one");
        }
    }

    ClusterHistory history() {
        return history;
    }

    private static AdminReply refusal(Refused kind, String sentence) {
        return AdminReply.newBuilder().setRefused(kind).setRefusal(sentence).build();
    }

    /** Without a leader, a change would wait in the proposal queue, and the operator would not know whether it is made. */
    private void awaitLeader() throws AdminException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT_NANOS;
        while (!raft.isStarted() || raft.leader().isEmpty()) {
            if (System.nanoTime() - end > 0) {
                throw new AdminException(Refused.UNAVAILABLE, AdminQueries.NO_LEADER);
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    /**
     * Operations look up names in the local replica, and a follower applies entries later than the leader. Without this wait, it might not
     * know a client that has just connected. The wait is limited, because the log decides in any case.
     */
    private void awaitCommittedEntries() throws InterruptedException {
        String leader = raft.leader();
        long committed = leader.isEmpty() || leader.equals(nodeId) ? 0 : nodeStatusCollector.committedIndexOf(leader);
        long end = System.nanoTime() + TIMEOUT_NANOS;
        while (raft.appliedIndex() < committed && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(APPLY_POLL_MILLIS);
        }
    }

    /** Asks the leader, which may be this node. Waits for some seconds if there is none. */
    private AdminReply find(AdminRequest request) throws AdminException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            AdminReply reply = attempt(request);
            if (!reply.getNotReady() || request.getPassedOn()) {
                return reply;
            }
            if (System.nanoTime() - end > 0) {
                if (!raft.isStarted()) {
                    throw new AdminException(
                            Refused.UNAVAILABLE, "node " + nodeId + " is still starting; try again in a moment");
                }
                return adminQueries
                        .answerWithoutLeader(request)
                        .setNodeId(nodeId)
                        .build();
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    private AdminReply attempt(AdminRequest request) throws AdminException, InterruptedException {
        String leader = raft.isStarted() ? raft.leader() : "";
        if (leader.equals(nodeId)) {
            try {
                return adminQueries.answer(request).setNodeId(nodeId).build();
            } catch (NotLeaderException e) {
                return notReady();
            } catch (BusyLeaderException e) {
                throw new AdminException(
                        Refused.UNAVAILABLE, "the leader, node " + nodeId + ", is overloaded; try again in a moment");
            }
        }
        if (leader.isEmpty() || request.getPassedOn()) {
            return notReady();
        }
        try {
            return others.ask(leader, request.toBuilder().setPassedOn(true).build());
        } catch (IOException e) {
            return notReady(); // the leader is probably lost
        }
    }

    private static AdminReply notReady() {
        return AdminReply.newBuilder().setNotReady(true).build();
    }
}
