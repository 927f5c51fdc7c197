package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.router.Router;
import io.stanchion.node.peer.MeshFrameSender;
import io.stanchion.node.peer.PeerVersion;
import io.stanchion.proto.peer.MeshFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AckForwarderTest {
    private static final String INBOX = "_INBOX.stan-ack-c.s1";

    private final List<String> receivers = new ArrayList<>();

    private final MeshFrameSender peers = new MeshFrameSender() {
        @Override
        public Set<String> connected() {
            return Set.of("b", "c");
        }

        @Override
        public PeerVersion peerVersion(String nodeId) {
            return PeerVersion.UNKNOWN;
        }

        @Override
        public void send(String nodeId, MeshFrame frame) {
            assertThat(frame.getAcks().getAcks(0).getAckInbox()).isEqualTo(INBOX);
            receivers.add(nodeId);
        }

        @Override
        public boolean execute(String nodeId, Runnable task) {
            task.run();
            return true;
        }
    };

    private UncommittedAcks acksOfFollower(String leaderId) {
        Router router = new Router();
        AckForwarder forwarder = new AckForwarder(
                "a",
                () -> leaderId,
                peers,
                () -> {
                    throw new AssertionError("this node does not lead");
                },
                term -> {},
                account -> router,
                (delayMillis, task) -> {
                    throw new AssertionError("the subscriber waits for this ack");
                },
                1);
        return forwarder.uncommitted();
    }

    @Test
    void shouldSendAcksOnlyToTheLeaderIfItIsKnown() {
        acksOfFollower("b").ack(INBOX, 1, "");

        assertThat(receivers).containsExactly("b");
    }

    @Test
    void shouldSendAcksToAllPeersIfRaftKnowsNoLeader() {
        acksOfFollower("").ack(INBOX, 1, "");

        assertThat(receivers).containsExactlyInAnyOrder("b", "c");
    }
}
