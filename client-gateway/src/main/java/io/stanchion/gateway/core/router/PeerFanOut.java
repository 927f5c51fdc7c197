package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The copies of one message that go to peers. Each peer gets one copy, with the names of the queue groups that it must serve. */
final class PeerFanOut {
    private Peer[] peers;
    private List<List<Subject>> groupsOfPeers = List.of();

    PeerFanOut(Peer[] withPlainSubscribers) {
        this.peers = withPlainSubscribers;
    }

    void add(Peer peer, Subject group) {
        int index = Arrays.asList(peers).indexOf(peer);
        if (index < 0) {
            index = peers.length;
            peers = CopyOnWriteArrays.with(peers, peer);
        }
        if (groupsOfPeers.isEmpty()) {
            groupsOfPeers = new ArrayList<>();
        }
        while (groupsOfPeers.size() < peers.length) {
            groupsOfPeers.add(new ArrayList<>(1));
        }
        groupsOfPeers.get(index).add(group);
    }

    void forward(Message message) {
        for (int i = 0; i < peers.length; i++) {
            peers[i].forward(message, i < groupsOfPeers.size() ? groupsOfPeers.get(i) : List.of(), IngressOrigin.LOCAL);
        }
    }
}
