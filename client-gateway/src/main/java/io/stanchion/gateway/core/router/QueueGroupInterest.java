package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The members of one queue group: this node's own, and how many each peer has. Immutable.
 *
 * <p>The members form a ring: first the members of this node, then each peer as often as it has members. A publisher draws a random
 * position on the ring, and tries the members in order from there until one accepts.
 */
final class QueueGroupInterest {
    private static final int[] NO_WEIGHTS = {};

    private final Subject name;
    private final LocalInterestList members;
    private final Peer[] peers;
    /** The number of members on the peer with the same index. */
    private final int[] weights;

    private final int destinations;

    private QueueGroupInterest(Subject name, LocalInterestList members, Peer[] peers, int[] weights) {
        this.name = name;
        this.members = members;
        this.peers = peers;
        this.weights = weights;
        int sum = members.size();
        for (int weight : weights) {
            sum += weight;
        }
        this.destinations = sum;
    }

    static QueueGroupInterest empty(Subject name) {
        return new QueueGroupInterest(name, LocalInterestList.EMPTY, SubscriberSet.NO_PEERS, NO_WEIGHTS);
    }

    static QueueGroupInterest of(Subject name, LocalInterest member) {
        return empty(name).withMember(member);
    }

    Subject name() {
        return name;
    }

    LocalInterestList members() {
        return members;
    }

    /** The number of members in the whole cluster. */
    int destinations() {
        return destinations;
    }

    /** The number of members on other nodes. */
    int peerMembers() {
        return destinations - members.size();
    }

    boolean isEmpty() {
        return destinations == 0;
    }

    /** The array is never written to. */
    Peer[] peers() {
        return peers;
    }

    boolean hasPeers() {
        return peers.length > 0;
    }

    /**
     * The peer at a position of the ring.
     *
     * @param position at least the number of local members
     */
    Peer peerAt(int position) {
        int left = position - members.size();
        int index = 0;
        while (left >= weights[index]) {
            left -= weights[index++];
        }
        return peers[index];
    }

    QueueGroupInterest withMember(LocalInterest member) {
        return new QueueGroupInterest(name, members.with(member), peers, weights);
    }

    QueueGroupInterest withoutMember(LocalInterest member) {
        LocalInterestList rest = members.without(member);
        return rest == members ? this : new QueueGroupInterest(name, rest, peers, weights);
    }

    /** Sets the number of members at a peer. */
    QueueGroupInterest withPeer(Peer peer, int count) {
        int index = Arrays.asList(peers).indexOf(peer);
        if (index < 0) {
            return count == 0 ? this : withAddedPeer(peer, count);
        }
        if (weights[index] == count) {
            return this;
        }
        QueueGroupInterest others = withoutPeerAt(index);
        return count == 0 ? others : others.withAddedPeer(peer, count);
    }

    /** Without the members at all other peers. */
    QueueGroupInterest withPeersAmong(Set<String> nodeIds) {
        QueueGroupInterest result = this;
        for (Peer peer : peers) {
            result = nodeIds.contains(peer.nodeId()) ? result : result.withPeer(peer, 0);
        }
        return result;
    }

    /** Merges one group under several patterns: a subject that matches them has the members of all. */
    static QueueGroupInterest merge(List<QueueGroupInterest> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        LocalInterestList members = LocalInterestList.concat(
                parts.stream().map(QueueGroupInterest::members).toList());
        QueueGroupInterest result =
                new QueueGroupInterest(parts.get(0).name, members, SubscriberSet.NO_PEERS, NO_WEIGHTS);
        for (QueueGroupInterest part : parts) {
            for (int i = 0; i < part.peers.length; i++) {
                int index = Arrays.asList(result.peers).indexOf(part.peers[i]);
                int before = index < 0 ? 0 : result.weights[index];
                result = result.withPeer(part.peers[i], before + part.weights[i]);
            }
        }
        return result;
    }

    private QueueGroupInterest withAddedPeer(Peer peer, int count) {
        int[] grown = Arrays.copyOf(weights, weights.length + 1);
        grown[weights.length] = count;
        return new QueueGroupInterest(name, members, CopyOnWriteArrays.with(peers, peer), grown);
    }

    private QueueGroupInterest withoutPeerAt(int index) {
        int[] shrunk = Arrays.copyOf(weights, weights.length - 1);
        System.arraycopy(weights, index + 1, shrunk, index, shrunk.length - index);
        return new QueueGroupInterest(name, members, CopyOnWriteArrays.without(peers, peers[index]), shrunk);
    }

    /** Whether all members on this node, and the paths to all nodes with members, can take more messages. */
    boolean isWritable() {
        for (LocalInterest[] chunk : members.chunks()) {
            for (LocalInterest member : chunk) {
                if (!member.subscriber().isWritable()) {
                    return false;
                }
            }
        }
        for (Peer peer : peers) {
            NextHop.Path path = peer.path();
            if (path != null && !path.isWritable()) {
                return false;
            }
        }
        return true;
    }
}
