package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.remote;
import static io.stanchion.gateway.link.leaf.TestClient.received;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import org.junit.jupiter.api.AutoClose;

/** A leaf link between one node and a real server, with a client at each end. */
abstract class ReferenceLeafFixture {
    @AutoClose
    final LeafNetwork network = new LeafNetwork();

    TestLeafNode node;
    ReferenceServer reference;
    TestClient near;
    TestClient far;

    /** The role of our node. */
    enum Role {
        HUB,
        SPOKE
    }

    void link(Version version, Role role, String more) throws Exception {
        if (role == Role.HUB) {
            node = network.hub(Authenticator.OPEN);
            reference = network.referenceSpoke(
                    version, "{ url: \"nats-leaf://127.0.0.1:%d\" }".formatted(node.leafPort()), more);
        } else {
            int port = LoopbackPorts.free(1);
            reference = network.referenceHub(version, port, "", more);
            node = network.spoke(remote(port));
        }
        near = network.client(node.clientPort());
        far = network.client(reference.port());
    }

    static void assertCarried(TestClient from, TestClient to, String prefix) throws Exception {
        Subscription literal = to.nats().subscribe(prefix + ".a");
        Subscription star = to.nats().subscribe(prefix + ".*");
        Subscription rest = to.nats().subscribe(prefix + ".>");
        Subscription echo = from.nats().subscribe(prefix + ".a");
        from.syncWith(to);

        from.nats().publish(prefix + ".a", "answers", new Headers().add("Trace", "7"), new byte[100_000]);
        from.publish(prefix + ".b.c");
        from.syncWith(to);

        Message message = literal.nextMessage(TIMEOUT);
        assertThat(message.getHeaders().get("Trace")).containsExactly("7");
        assertThat(message.getReplyTo()).isEqualTo("answers");
        assertThat(message.getData()).hasSize(100_000);
        assertThat(received(literal)).isEmpty();
        assertThat(received(star)).containsExactly(prefix + ".a");
        assertThat(received(rest)).containsExactly(prefix + ".a", prefix + ".b.c");
        assertThat(received(echo)).hasSize(1);
    }
}
