package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.forwarding.NextHop;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The members of one queue group: this node's own, and how many each peer has. Immutable.
 *
 * <p>The members form a ring: first the members of this node, then each peer as often as it has members. A publisher draws a random
 * position on the ring, and tries the members in order from there until one accepts.
 */
final class GroupInterest {
    private static final int[] NO_WEIGHTS = {};

    private final Subject name;
    private final LocalInterestList members;
    private final Peer[] peers;
    /** The number of members on the peer with the same index. */
    private final int[] weights;

    private final int destinations;

    private GroupInterest(Subject name, LocalInterestList members, Peer[] peers, int[] weights) {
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

    static GroupInterest empty(Subject name) {
        return new GroupInterest(name, LocalInterestList.EMPTY, Interests.NO_PEERS, NO_WEIGHTS);
    }

    static GroupInterest of(Subject name, LocalInterest member) {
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

    GroupInterest withMember(LocalInterest member) {
        return new GroupInterest(name, members.with(member), peers, weights);
    }

    GroupInterest withoutMember(LocalInterest member) {
        LocalInterestList rest = members.without(member);
        return rest == members ? this : new GroupInterest(name, rest, peers, weights);
    }

    /** Sets the number of members at a peer. */
    GroupInterest withPeer(Peer peer, int count) {
        int index = Arrays.asList(peers).indexOf(peer);
        if (index < 0) {
            return count == 0 ? this : withAddedPeer(peer, count);
        }
        if (weights[index] == count) {
            return this;
        }
        GroupInterest others = withoutPeerAt(index);
        return count == 0 ? others : others.withAddedPeer(peer, count);
    }

    /** Merges with the same group under another pattern: a subject that matches both patterns has the members of both. */
    GroupInterest merged(@Nullable GroupInterest other) {
        if (other == null) {
            return this;
        }
        GroupInterest result = new GroupInterest(name, members.and(other.members), peers, weights);
        for (int i = 0; i < other.peers.length; i++) {
            Peer peer = other.peers[i];
            int index = Arrays.asList(result.peers).indexOf(peer);
            int before = index < 0 ? 0 : result.weights[index];
            result = result.withPeer(peer, before + other.weights[i]);
        }
        return result;
    }

    private GroupInterest withAddedPeer(Peer peer, int count) {
        int[] grown = Arrays.copyOf(weights, weights.length + 1);
        grown[weights.length] = count;
        return new GroupInterest(name, members, CopyOnWriteArrays.with(peers, peer), grown);
    }

    private GroupInterest withoutPeerAt(int index) {
        int[] shrunk = Arrays.copyOf(weights, weights.length - 1);
        System.arraycopy(weights, index + 1, shrunk, index, shrunk.length - index);
        return new GroupInterest(name, members, CopyOnWriteArrays.without(peers, peers[index]), shrunk);
    }

    /** Whether all members on this node, and the paths to all nodes with members, can take more messages. */
    boolean isWritable() {
        for (int i = 0; i < members.size(); i++) {
            if (!members.get(i).subscriber().isWritable()) {
                return false;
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
