package io.stanchion.systemtests.mqtt;

import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** The checks on a leaf node without JetStream, and on the hub that stores its sessions. */
@InSuite(Suite.LINKS)
class MqttAtLeafIT extends MqttChecks {
    private TestCluster hub;
    private TestCluster leaf;

    @BeforeAll
    void start() throws Exception {
        int linkPort = LoopbackPorts.free(1);
        List<String> streaming = List.of("account: A", "serve_links: false");
        hub = TestCluster.startWith(
                SETTINGS.replace("jetstream {}", "jetstream { domain: hub }")
                        + ACCOUNTS
                        + LinkKind.HUB.ofNode(linkPort, 0),
                1,
                streaming);
        String remotes = """
                leafnodes { remotes: [
                  { url: "nats://all:p@127.0.0.1:%1$d", account: A }, { url: "nats://b:p@127.0.0.1:%1$d", account: B }
                ] }
                """.formatted(linkPort);
        leaf = TestCluster.startWith(
                MqttForeignDomainIT.WITHOUT_JETSTREAM + ACCOUNTS.replace("jetstream: enabled, ", "") + remotes,
                1,
                streaming);
        await().until(() -> leaf.awaitLeader().page("/leafz?subs=1").findValues("subscriptions_list").stream()
                        .filter(subjects -> subjects.toString().contains("$JS.hub.API.>"))
                        .count()
                == 2);
        first = portOf(leaf.awaitLeader());
        second = portOf(hub.awaitLeader());
        natsPort = leaf.awaitLeader().clientPort();
    }

    @AfterAll
    void stop() throws IOException {
        leaf.close();
        hub.close();
    }

    @Override
    String page(String path) {
        return leaf.awaitLeader().page(path).toString();
    }
}
