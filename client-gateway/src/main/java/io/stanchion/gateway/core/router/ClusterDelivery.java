package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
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
        PeerFanOut copies = null; // most messages need none
        for (GroupInterest group : interests.groups()) {
            LocalInterestList members = group.members();
            int position =
                    group.destinations() == 1 ? 0 : ThreadLocalRandom.current().nextInt(group.destinations());
            if (offer(message, members, position, members.size())) {
                taken = true;
            } else if (group.hasPeers()) { // a peer always accepts, so no member after the first peer is tried
                copies = copies == null ? new PeerFanOut(interests.peers()) : copies;
                copies.add(group.peerAt(Math.max(position, members.size())), group.name());
            } else {
                taken |= offer(message, members, 0, position);
            }
        }
        if (copies != null) {
            copies.forward(message);
            return true;
        }
        for (Peer peer : interests.peers()) {
            peer.forward(message, List.of(), Origin.LOCAL);
            taken = true;
        }
        return taken;
    }

    /** Tries members until one accepts. */
    private static boolean offer(Message message, LocalInterestList members, int from, int to) {
        return members.anyMatch(from, to, message, LocalInterest::deliver);
    }
}
