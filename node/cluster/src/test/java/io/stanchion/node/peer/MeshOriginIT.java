package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.LinkPeer;
import io.stanchion.proto.Login;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The mesh carries the interest and the messages of leaf nodes, with their origin. */
class MeshOriginIT {
    private final MeshCluster cluster = new MeshCluster();
    private MeshNode a;
    private MeshNode b;
    private MeshNode c;

    @BeforeEach
    void start() throws IOException {
        a = cluster.start("a");
        b = cluster.start("b");
        c = cluster.start("c");
        cluster.awaitComplete();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldReachTheLeafNodesOfAnotherNodeButNotFromTheirOwnCluster() {
        LeafNode east = new LeafNode(a, "east");
        LeafNode west = new LeafNode(a, "west");
        LeafNode eastAtB = new LeafNode(b, "east");
        east.link.onInterest(Subject.of("orders"), null, 1);
        west.link.onInterest(Subject.of("orders"), Subject.of("q"), 1);
        cluster.settle();

        b.publish("orders", "from a client");
        eastAtB.link.deliver(MeshNode.message("orders", "from east"), null, List.of(Subject.of("q")), "");
        cluster.settle();

        assertThat(east.sent).containsExactly("from a client []");
        assertThat(west.sent).containsExactly("from a client [q]", "from east [q]");
    }

    @Test
    void shouldTellALeafNodeFromTheLinkThatItReplaces() {
        LeafNode replaced = new LeafNode(b, "east");
        replaced.link.onInterest(Subject.of("inbox"), null, 1);
        cluster.settle();
        Object before = a.destination("inbox");
        assertThat(before).isNotNull().isSameAs(a.destination("inbox"));

        LeafNode next = new LeafNode(b, "east");
        next.link.onInterest(Subject.of("inbox"), null, 1);
        replaced.link.close();
        cluster.settle();
        assertThat(a.destination("inbox")).isNotNull().isNotSameAs(before);

        next.link.close();
        cluster.settle();
        assertThat(a.destination("inbox")).isNull();
    }

    @Test
    void shouldAnnounceALentLinkOnlyToItsBorrowerUntilItCloses() throws IOException {
        AccountLink hub = a.accounts.global().attach(HopKind.HUB, "", Login.ANONYMOUS, new LeafNode(a, ""));
        hub.lendTo(Set.of("b"));
        hub.onInterest(Subject.of("up"), null, 1);
        cluster.settle();
        assertThat(b.destination("up")).isNotNull();
        assertThat(c.destination("up")).isNull();

        cluster.stop(c);
        MeshNode restarted = cluster.start("c");
        cluster.awaitComplete();
        assertThat(restarted.destination("up")).isNull();

        hub.close();
        MeshCluster.awaitThat(() -> b.destination("up") == null);
    }

    private static final class LeafNode implements LinkPeer {
        private final List<String> sent = new CopyOnWriteArrayList<>();
        private final AccountLink link;

        LeafNode(MeshNode hub, String cluster) {
            link = hub.accounts.global().attach(HopKind.LEAF, cluster, Login.ANONYMOUS, this);
        }

        @Override
        public boolean accepts(Message message) {
            return true;
        }

        @Override
        public void send(Message message, List<Subject> queueGroups, String spokeCluster) {
            sent.add(message.content().toString(StandardCharsets.UTF_8) + " " + queueGroups);
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public boolean hasRoomForResponses() {
            return true;
        }

        @Override
        public long roundTripNanos() {
            return 0;
        }
    }
}
