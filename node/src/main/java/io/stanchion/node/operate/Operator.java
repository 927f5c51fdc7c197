package io.stanchion.node.operate;

import io.stanchion.node.operate.Inventory.BusyLeaderException;
import io.stanchion.node.operate.Inventory.NotLeaderException;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.proto.operate.OperatorReply;
import io.stanchion.proto.operate.OperatorRequest;
import io.stanchion.proto.operate.Refused;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Answers operators. Any node can be asked. Only the leader knows what is delivered and not acknowledged, so the other nodes pass questions on
 * to it. Operations go into the log from any node. Thread-safe; {@link #answer} blocks.
 */
public final class Operator {
    /** An election takes less than this. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 100;
    private static final long APPLY_POLL_MILLIS = 5;

    private final String nodeId;
    private final RaftNode raft;
    private final Questions questions;
    private final Operations operations;
    private final Nodes nodes;
    private final OtherNodes others;

    /** Asks another node. */
    @FunctionalInterface
    public interface OtherNodes {
        OperatorReply ask(String nodeId, OperatorRequest request) throws IOException;
    }

    public Operator(
            String nodeId, RaftNode raft, Questions questions, Operations operations, Nodes nodes, OtherNodes others) {
        this.nodeId = nodeId;
        this.raft = raft;
        this.questions = questions;
        this.operations = operations;
        this.nodes = nodes;
        this.others = others;
    }

    /** Returns what was done or found out, or why not. */
    public OperatorReply answer(OperatorRequest request) {
        try {
            if (request.hasNodes()) {
                return nodes.find(request)
                        .setNodeId(nodeId)
                        .setLeader(raft.isStarted() ? raft.leader() : "")
                        .build();
            } else if (!Operations.isOne(request)) {
                return find(request);
            }
            awaitLeader();
            if (!request.hasPublish()) {
                awaitCommittedEntries();
            }
            return operations.perform(request).toBuilder().setNodeId(nodeId).build();
        } catch (RefusedException e) {
            return refusal(e.kind(), String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return refusal(Refused.UNAVAILABLE, "node " + nodeId + " is stopping; ask another one");
        }
    }

    private static OperatorReply refusal(Refused kind, String sentence) {
        return OperatorReply.newBuilder().setRefused(kind).setRefusal(sentence).build();
    }

    /** Without a leader, a change would wait in the queue of the log, and the operator would not know whether it is made. */
    private void awaitLeader() throws RefusedException, InterruptedException {
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (!raft.isStarted() || raft.leader().isEmpty()) {
            if (System.nanoTime() - end > 0) {
                throw new RefusedException(Refused.UNAVAILABLE, Questions.NO_LEADER);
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
        long committed = leader.isEmpty() || leader.equals(nodeId) ? 0 : nodes.committedIndexOf(leader);
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (raft.appliedIndex() < committed && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(APPLY_POLL_MILLIS);
        }
    }

    /** Asks the leader, which may be this node. Waits for some seconds if there is none. */
    private OperatorReply find(OperatorRequest request) throws RefusedException, InterruptedException {
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            OperatorReply reply = attempt(request);
            if (!reply.getNotReady() || request.getPassedOn()) {
                return reply;
            }
            if (System.nanoTime() - end > 0) {
                if (!raft.isStarted()) {
                    throw new RefusedException(
                            Refused.UNAVAILABLE, "node " + nodeId + " is still starting; ask again in a moment");
                }
                return questions.answerWithoutLeader(request).setNodeId(nodeId).build();
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    private OperatorReply attempt(OperatorRequest request) throws RefusedException, InterruptedException {
        String leader = raft.isStarted() ? raft.leader() : "";
        if (leader.equals(nodeId)) {
            try {
                return questions.answer(request).setNodeId(nodeId).build();
            } catch (NotLeaderException e) {
                return notReady();
            } catch (BusyLeaderException e) {
                throw new RefusedException(
                        Refused.UNAVAILABLE,
                        "the leader, node " + nodeId + ", has too much to do to answer; ask again in a moment");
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

    private static OperatorReply notReady() {
        return OperatorReply.newBuilder().setNotReady(true).build();
    }
}
