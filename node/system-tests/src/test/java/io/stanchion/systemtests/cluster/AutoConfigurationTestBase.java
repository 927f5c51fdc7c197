package io.stanchion.systemtests.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.embedded.NodeListener;
import io.stanchion.embedded.Stanchion;
import io.stanchion.node.config.settings.DiscoveryConfigBuilder;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.systemtests.fixture.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes without a list of peers, which each test configures and starts. */
abstract class AutoConfigurationTestBase {
    static final String CLUSTER = "auto";
    static final String FOUNDER = "bootstrap: true, bootstrap_wait: \"0s\"";

    /** Never founds a cluster within a test, so the members have time to find it. */
    static final String SLOW_FOUNDER = "bootstrap: true, bootstrap_wait: \"1h\"";

    static final String THREE = "bootstrap_expect: 3";

    @TempDir
    private Path directory;

    final List<Node> nodes = new ArrayList<>();
    final Node a = new Node();
    final Node b = new Node();
    final Node c = new Node();
    private int disks;

    @AfterEach
    void stopAll() {
        nodes.parallelStream().forEach(Node::kill);
    }

    static void publish(Node through) throws Exception {
        Options options = new Options.Builder()
                .natsUrl("nats://127.0.0.1:" + through.ports.client())
                .connectWait(TIMEOUT)
                .pubAckWait(TIMEOUT)
                .build();
        try (StreamingConnection session = NatsStreaming.connect(CLUSTER, "publisher", options)) {
            session.publish("orders", new byte[1]);
        }
    }

    /** All are ready, and each has exactly these members, at their present addresses. */
    static void awaitCluster(Node... members) {
        await().ignoreException(IllegalStateException.class).untilAsserted(() -> {
            Set<String> expected = Stream.of(members)
                    .map(node -> node.id() + " " + node.address().replace(':', ' '))
                    .collect(Collectors.toSet());
            for (Node node : members) {
                assertThat(node.failure).isEmpty();
                assertThat(node.isReady()).as(node.state()).isTrue();
                assertThat(node.members()).isEqualTo(expected);
            }
        });
    }

    static void awaitReady(Node... ready) {
        await().until(() -> Stream.of(ready).allMatch(Node::isReady));
    }

    static void awaitMessages(long count, Node... members) {
        for (Node node : members) {
            await().until(() -> node.monitor().storedMessages(), stored -> stored == count);
        }
    }

    final class Node implements NodeListener {
        final String name = "node-" + nodes.size();
        TestPorts ports = TestPorts.free();
        String streaming = "";
        volatile String failure = "";
        private String disk = name;
        private Stanchion server;

        Node() {
            nodes.add(this);
        }

        /** Returns at once. */
        void start(String settings, Node... routes) throws IOException {
            String urls =
                    Stream.of(routes).map(node -> "nats://" + node.address()).collect(Collectors.joining("\", \""));
            Files.writeString(file(), """
                    listen: "127.0.0.1:%d"
                    http: "127.0.0.1:%d"
                    cluster { port: %d, routes: ["%s"] }
                    streaming {
                      id: %s, dir: "%s"
                      %s
                      cluster {
                        raft_port: %d, secret: "known to the nodes of a test"
                        election_timeout_first: "200ms", %s
                        %s
                      }
                    }
                    """.formatted(
                            ports.client(),
                            ports.monitor(),
                            ports.peer(),
                            urls,
                            CLUSTER,
                            data(),
                            streaming,
                            ports.peer() + 1,
                            TestCluster.QUICK_FAILOVER,
                            settings));
            launch();
        }

        /** With all nodes in {@code peers}. Returns at once. */
        void startWithPeers(String settings) throws IOException {
            String peers = nodes.stream()
                    .map(node -> node.name + "=" + node.address() + ":" + (node.ports.peer() + 1))
                    .collect(Collectors.joining("\", \"", "peers: [\"", "\"]"));
            start("node_id: " + name + ", " + peers + "\n" + settings);
        }

        /** With the file of a clustered nats-server. Returns at once. */
        void startJetStream(String settings, String... routes) throws IOException {
            Files.writeString(file(), """
                    server_name: %s
                    listen: "127.0.0.1:%d"
                    http: "127.0.0.1:%d"
                    jetstream { store_dir: "%s" }
                    cluster {
                      name: %s, port: %d, routes: ["nats://%s"]
                      raft_port: %d, bootstrap_wait: "0s", election_timeout_first: "200ms", %s
                      %s
                    }
                    """.formatted(
                            name,
                            ports.client(),
                            ports.monitor(),
                            data().getParent(),
                            CLUSTER,
                            ports.peer(),
                            String.join("\", \"nats://", routes),
                            ports.peer() + 1,
                            TestCluster.QUICK_FAILOVER,
                            settings));
            launch();
        }

        /** With the file of the last start. Returns at once. */
        void launch() throws IOException {
            failure = "";
            server = Stanchion.builder().configFile(file()).listener(this).startAsync();
        }

        @Override
        public void onFailure(Throwable cause) {
            failure = String.valueOf(cause.getMessage());
        }

        @Override
        public void onRemoved() {
            failure = "removed";
        }

        void kill() {
            if (server != null) {
                server.kill();
                server = null;
            }
        }

        void loseDisk() {
            disk = "disk-" + ++disks;
        }

        Path file() {
            return directory.resolve(name + ".conf");
        }

        Path data() {
            return directory.resolve(disk).resolve("stanchion");
        }

        String id() {
            return DiscoveryConfigBuilder.nodeIdOf(data());
        }

        String address() {
            return "127.0.0.1:" + ports.peer();
        }

        boolean isReady() {
            return server.isReady();
        }

        /** What a node that is still starting waits for; empty before its monitoring port is open. */
        String state() {
            try {
                return monitor().page("/healthz").path("error").asText();
            } catch (IllegalStateException e) {
                return "";
            }
        }

        /** ID, host and peer port of each. */
        Set<String> members() throws IOException {
            return Files.readAllLines(data().resolve("discovery")).stream()
                    .skip(1)
                    .map(line -> line.replaceFirst(" \\S+ \\S+$", ""))
                    .collect(Collectors.toSet());
        }

        TestNode monitor() {
            return new TestNode(name, CLUSTER, ports, directory, List.of(), (what, cause) -> {});
        }
    }
}
