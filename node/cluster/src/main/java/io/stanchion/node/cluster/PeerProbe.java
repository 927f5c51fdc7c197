package io.stanchion.node.cluster;

import io.stanchion.node.cluster.VoterAdmission.Peers;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.proto.peer.PeerStateReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the state of the other nodes, and finds the leader for requests that only the leader can serve. Owned by one thread. */
final class PeerProbe {
    static final long RETRY_MILLIS = 200;

    private static final Logger log = LoggerFactory.getLogger(PeerProbe.class);

    private final DataDirectory data;
    private final PeerAddresses others;
    private final Peers peers;
    private final BooleanSupplier stopped;
    private final EncryptionKeyCheck keys;

    /** @param stopped whether to give up waiting */
    PeerProbe(DataDirectory data, PeerAddresses others, Peers peers, BooleanSupplier stopped, EncryptionKeyCheck keys) {
        this.data = data;
        this.others = others;
        this.peers = peers;
        this.stopped = stopped;
        this.keys = keys;
    }

    /** Returns null if the node does not answer, or has another encryption key. */
    @Nullable
    PeerStateReply ask(String other) throws DataDirectoryException {
        PeerStateReply reply;
        try {
            reply = peers.peerState(other, data.directoryId());
        } catch (IOException e) {
            log.debug("not answered yet: {}", e.getMessage());
            return null;
        }
        if (!keys.includes(other, reply)) {
            return null;
        }
        data.remember(
                other, reply.getDirectoryId()); // if that node loses its log, it has to find a node that remembers it
        others.learn(reply);
        return reply;
    }

    /**
     * Finds the leader and returns its answer; null if there is none. Only the answer of the leader itself counts, since the others may
     * have an outdated list of members. A node that is named as leader is asked next, even if this node has not heard of it before.
     */
    @Nullable
    PeerStateReply askLeader() throws DataDirectoryException {
        Set<String> asked = new TreeSet<>();
        Deque<String> next = new ArrayDeque<>(others.all());
        while (!next.isEmpty()) {
            String other = next.remove();
            PeerStateReply reply = asked.add(other) ? ask(other) : null;
            String leader = reply == null ? "" : reply.getLeader();
            if (leader.equals(other)) {
                return reply;
            } else if (!leader.isEmpty() && !leader.equals(data.nodeId())) {
                next.addFirst(leader);
            }
        }
        return null;
    }

    /** Whether a node that has answered knows the members, and this node is not among them. */
    boolean excludesSelf(PeerStateReply reply) {
        return reply.getMembersCount() > 0
                && reply.getMembersList().stream()
                        .noneMatch(member -> member.getNodeId().equals(data.nodeId()));
    }

    boolean listsThisPeer(PeerStateReply reply) {
        return reply.getMembersList().stream()
                .anyMatch(member -> member.getNodeId().equals(data.nodeId())
                        && member.getRaftId().equals(data.raftId()));
    }

    /** Whether this node is a member under its present peer ID. Blocks until a leader has answered. */
    boolean isListedByLeader(Consumer<String> progress) throws DataDirectoryException, InterruptedException {
        while (!stopped.getAsBoolean()) {
            PeerStateReply leaders = askLeader();
            if (leaders != null && leaders.getCommitted()) {
                return listsThisPeer(leaders);
            }
            progress.accept("waiting for a leader to say whether this node is a member");
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        throw new InterruptedException("stopped while waiting for a leader");
    }

    /** A request that only a leader can fulfil. */
    interface LeaderRequest {
        void ask(String leader) throws IOException;
    }

    /**
     * Repeats a request until a leader has fulfilled it. Blocks.
     *
     * @param waiting what this node waits for, in a few words
     * @param progress receives what this node waits for, with the reason if a leader has refused, and an empty text at the end
     * @return false if the node stops first
     */
    boolean retryUntilAccepted(LeaderRequest request, String waiting, Consumer<String> progress)
            throws InterruptedException {
        while (!stopped.getAsBoolean()) {
            String refusal = refusalOf(request);
            if (refusal == null) {
                progress.accept("");
                return true;
            }
            progress.accept(refusal.isEmpty() ? waiting : waiting + "; " + refusal);
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        return false;
    }

    /**
     * Makes one attempt. Returns null if a leader has fulfilled the request, and the reason if it refused. Without a leader, it returns
     * the {@link ClusterRebuilder#advice} of another node, which is normally empty.
     */
    @Nullable
    String refusalOf(LeaderRequest request) {
        String refusal = "";
        String advice = "";
        for (String other : others.all()) {
            try {
                PeerStateReply reply = peers.peerState(other, data.directoryId());
                others.learn(reply); // the leader may not be in the configuration file
                advice = advice.isEmpty() ? reply.getRebuildAdvice() : advice;
                String leader = reply.getLeader();
                if (!leader.isEmpty() && !leader.equals(data.nodeId())) {
                    refusal = "node " + leader + " did not answer";
                    request.ask(leader);
                    return null;
                }
            } catch (IOException e) {
                log.debug("not done yet: {}", e.getMessage());
                refusal = refusal.isEmpty() ? "" : String.valueOf(e.getMessage());
            }
        }
        return refusal.isEmpty() ? advice : refusal;
    }
}
