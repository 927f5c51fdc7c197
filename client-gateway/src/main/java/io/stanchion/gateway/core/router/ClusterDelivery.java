package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.forwarding.Origin;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Delivers a message of this node when no link is interested in it. This is the hot path; {@link LinkDelivery} is the general one. */
final class ClusterDelivery {
    private ClusterDelivery() {}

    /** Returns false if nobody has taken the message. */
    static boolean deliver(Message message, Interests interests) {
        boolean taken = false;
        for (LocalInterest[] chunk : interests.plain().chunks()) {
            for (LocalInterest local : chunk) {
                taken |= local.deliver(message);
            }
        }
        if (interests.groups().length > 0) {
            return deliverToGroups(message, interests) || taken;
        }
        for (Peer peer : interests.peers()) {
            peer.forward(message, List.of(), Origin.LOCAL);
            taken = true;
        }
        return taken;
    }

    private static boolean deliverToGroups(Message message, Interests interests) {
        PeerFanOut copies = new PeerFanOut(interests.peers());
        boolean taken = false;
        for (GroupInterest group : interests.groups()) {
            taken |= deliverToGroup(message, group, copies);
        }
        return copies.forward(message) || taken;
    }

    /** Tries members until one accepts. A peer always accepts, so no member after the first peer is tried. */
    private static boolean deliverToGroup(Message message, GroupInterest group, PeerFanOut copies) {
        LocalInterestList members = group.members();
        int position = ThreadLocalRandom.current().nextInt(group.destinations());
        for (int i = position; i < members.size(); i++) {
            if (members.get(i).deliver(message)) {
                return true;
            }
        }
        if (group.hasPeers()) {
            copies.add(group.peerAt(Math.max(position, members.size())), group.name());
            return true;
        }
        for (int i = 0; i < position; i++) {
            if (members.get(i).deliver(message)) {
                return true;
            }
        }
        return false;
    }
}
