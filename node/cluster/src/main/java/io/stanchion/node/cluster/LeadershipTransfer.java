package io.stanchion.node.cluster;

import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.RaftPeerIds;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership from this node to another member. All calls block, for a few seconds at most. */
final class LeadershipTransfer {
    private static final Logger log = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final long TRANSFER_MILLIS = 3_000;
    private static final long POLL_MILLIS = 50;

    private final RaftNode node;

    LeadershipTransfer(RaftNode node) {
        this.node = node;
    }

    /** Transfers leadership to the most up-to-date follower, if this node leads. Blocks for a few seconds at most. */
    void transferLeadership() {
        RaftServer.Division running = node.division();
        if (running == null || !running.getInfo().isLeader()) {
            return;
        }
        try {
            transferLeadership(running);
        } catch (RaftAdmin.NotLeaderException e) {
            log.debug("no leadership to transfer: another node leads");
        } catch (IOException e) {
            String leader = node.leader();
            if (leader.isEmpty() || leader.equals(node.nodeId())) {
                log.warn("could not transfer leadership: {}", e.getMessage());
            } else {
                log.info("a node other than the transferee became leader leader={}", leader);
            }
        }
    }

    /** Tries another transferee if the first does not become leader because it is stopping too. */
    private void transferLeadership(RaftServer.Division running) throws IOException {
        RaftPeerId transferee = transferee(running, member -> true);
        if (transferee == null) {
            return;
        }
        try {
            transferTo(running, transferee);
        } catch (RaftAdmin.NotLeaderException e) {
            throw e;
        } catch (IOException e) {
            if (!isStoppingToo(transferee) || !TransfereeSelector.leavesMajority(candidates(running))) {
                throw e;
            }
            transferLeadership(running); // a stopping node is not selected again
        }
    }

    private boolean isStoppingToo(RaftPeerId transferee) {
        return node.statsOf(RaftPeerIds.nodeId(transferee)).stopping();
    }

    /**
     * Transfers leadership to another member.
     *
     * @param nodeId the new leader; empty for the most up-to-date follower
     * @return the ID of the new leader
     * @throws IOException if this node does not lead, if there is no such member, or if that member lags or does not become leader
     */
    String transfer(String nodeId) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        if (nodeId.equals(node.nodeId())) {
            return nodeId;
        }
        RaftPeerId transferee = nodeId.isEmpty()
                ? requireTransferee(running, member -> true)
                : peer(running, nodeId).orElseThrow(() -> new IOException("node " + nodeId + " is not a member"));
        if (!nodeId.isEmpty()) {
            requireAbleToLead(running, nodeId);
        }
        requireApplied(RaftPeerIds.nodeId(transferee));
        transferTo(running, transferee);
        return RaftPeerIds.nodeId(transferee);
    }

    /** Transfers leadership. A node without other members steps down instead, and elects itself again. */
    void endTerm() throws IOException {
        if (RatisAdminClient.leading(node).getRaftConf().getCurrentPeers().size() > 1) {
            transfer("");
        } else {
            Runnable resume = node.prepareHandover();
            try {
                RatisAdminClient.await(request(null), transferMillis(), "this node did not step down in time");
            } catch (IOException | RuntimeException e) {
                resume.run();
                throw e;
            }
        }
    }

    /** @param transferee null to step down */
    private CompletableFuture<RaftClientReply> request(@Nullable RaftPeerId transferee) throws IOException {
        return node.ask((server, origin) -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                origin.client(), origin.server(), origin.group(), origin.callId(), transferee, transferMillis())));
    }

    /** Writes pause during a transfer, so the transferee must be reachable and nearly caught up. */
    private void requireAbleToLead(RaftServer.Division running, String nodeId) throws IOException {
        requireHeard(FollowerStates.of(node, running).contactWith(nodeId), nodeId, "it cannot lead");
        long last = running.getRaftLog().getNextIndex() - 1;
        long match = candidates(running).stream()
                .filter(candidate -> candidate.nodeId().equals(nodeId))
                .mapToLong(TransfereeSelector.Candidate::matchIndex)
                .max()
                .orElse(0);
        if (last - match > TransfereeSelector.BEHIND_MAX) {
            throw new IOException("node " + nodeId + " is " + (last - match)
                    + " entries behind, so it cannot lead; wait until it has caught up");
        }
    }

    /** Ratis waits only until the transferee has stored the log. Clients would then wait until it has applied it. */
    private void requireApplied(String nodeId) throws RaftAdmin.TooSoonException {
        if (node.statsOf(nodeId).lagging()) {
            throw new RaftAdmin.TooSoonException(
                    "node " + nodeId + " has not reported that it has applied its log, so it cannot lead yet");
        }
    }

    private static void requireHeard(FollowerStates.Contact contact, String nodeId, String consequence)
            throws IOException {
        switch (contact) {
            case HEARD -> {}
            case UNKNOWN -> throw new RaftAdmin.TooSoonException(List.of(nodeId));
            case SILENT ->
                throw new IOException(
                        "node " + nodeId + " does not answer, so " + consequence + "; bring it back first");
        }
    }

    /**
     * Transfers leadership to the most up-to-date eligible member.
     *
     * @param isEligible whether a member, given by its node ID, is eligible
     * @return the ID of the new leader
     * @throws IOException if this node does not lead, or if no eligible member becomes leader
     */
    String transferAmong(Predicate<String> isEligible) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        RaftPeerId transferee = requireTransferee(running, isEligible);
        transferTo(running, transferee);
        return RaftPeerIds.nodeId(transferee);
    }

    private RaftPeerId requireTransferee(RaftServer.Division running, Predicate<String> isEligible) throws IOException {
        RaftPeerId transferee = transferee(running, isEligible);
        if (transferee == null) {
            throw new IOException("there is no other member that could lead");
        }
        return transferee;
    }

    private void transferTo(RaftServer.Division running, RaftPeerId transferee) throws IOException {
        long began = System.nanoTime();
        Runnable resume = node.prepareHandover();
        try {
            awaitTransferee(running, transferee, request(transferee));
        } catch (IOException | RuntimeException e) {
            resume.run();
            throw e;
        }
        node.onLeadershipTransferred();
        log.info("transferred leadership to={} millis={}", transferee, (System.nanoTime() - began) / 1_000_000);
    }

    /**
     * Waits until the transferee leads or Ratis aborts the transfer. Until then the leader accepts no writes and cannot try another
     * transferee. Does not wait if no majority remains, because nodes that are stopped together would wait for each other.
     */
    private void awaitTransferee(
            RaftServer.Division running, RaftPeerId transferee, CompletableFuture<RaftClientReply> reply)
            throws IOException {
        String nodeId = RaftPeerIds.nodeId(transferee);
        for (long waited = POLL_MILLIS; ; waited += POLL_MILLIS) {
            try {
                RatisAdminClient.await(reply, POLL_MILLIS, "node " + nodeId + " did not become leader in time");
                return;
            } catch (IOException e) {
                if (!(e.getCause() instanceof TimeoutException) || waited > transferMillis() + 500) {
                    throw e;
                }
            }
            if (isStoppingToo(transferee) && !TransfereeSelector.leavesMajority(candidates(running))) {
                throw new IOException("node " + nodeId + " is also stopping");
            }
        }
    }

    /** A transfer includes an election. */
    private long transferMillis() {
        return TRANSFER_MILLIS + (node.electionBackoff() > 1 ? node.electionMillisMax() : 0);
    }

    private @Nullable RaftPeerId transferee(RaftServer.Division running, Predicate<String> isEligible)
            throws IOException {
        List<TransfereeSelector.Candidate> fit = candidates(running).stream()
                .filter(candidate -> isEligible.test(candidate.nodeId()))
                .toList();
        return TransfereeSelector.choose(fit)
                .flatMap(nodeId -> peer(running, nodeId))
                .orElse(null);
    }

    private static Optional<RaftPeerId> peer(RaftServer.Division running, String nodeId) {
        return running.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> RaftPeerIds.nodeId(id).equals(nodeId))
                .findFirst();
    }

    private List<TransfereeSelector.Candidate> candidates(RaftServer.Division running)
            throws RaftAdmin.NotLeaderException {
        return FollowerStates.of(node, running).candidates(node::statsOf);
    }
}
