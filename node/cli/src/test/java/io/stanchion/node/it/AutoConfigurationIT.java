package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.embedded.NodeListener;
import io.stanchion.embedded.Stanchion;
import io.stanchion.node.cli.command.ClusterCommand;
import io.stanchion.node.config.discovery.AutoConfiguration;
import io.stanchion.testkit.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Clusters without a list of peers. */
class AutoConfigurationIT {
    private static final String CLUSTER = "auto";
    private static final String FOUNDER = "bootstrap: true, bootstrap_wait: \"0s\"";

    /** Never founds a cluster within a test, so the members have time to find it. */
    private static final String SLOW_FOUNDER = "bootstrap: true, bootstrap_wait: \"1h\"";

    private static final String THREE = "bootstrap_expect: 3";

    @TempDir
    private Path directory;

    private final List<Node> nodes = new ArrayList<>();
    private final Node a = new Node();
    private final Node b = new Node();
    private final Node c = new Node();
    private int disks;

    @AfterEach
    void stopAll() {
        nodes.parallelStream().forEach(Node::kill);
    }

    @Test
    void shouldFormOneClusterOfSeveralFoundersAndTakeBackANodeThatLostItsDisk() throws Exception {
        for (Node node : nodes) {
            node.start(FOUNDER + ", " + THREE, a, b, c);
        }
        awaitCluster(a, b, c);
        publish(b);
        String lostId = a.id();

        a.kill();
        a.loseDisk();
        a.start(SLOW_FOUNDER); // without routes: the members have to call it

        awaitCluster(a, b, c);
        assertThat(a.id()).isNotEqualTo(lostId);
        awaitMessages(1, a);
    }

    @Test
    @Soak
    void shouldServeNoClientBeforeTheExpectedMembersHaveJoined() throws Exception {
        b.start(THREE, a);
        a.start(FOUNDER);
        await().until(b::state, state -> state.contains("3 member"));
        assertThat(b.isReady()).isFalse();

        c.start(THREE, b); // learns of the leader from a follower

        awaitCluster(a, b, c);
    }

    @Test
    @Soak
    void shouldKeepIdsAndMessagesWhenAllNodesRestartAtOtherAddresses() throws Exception {
        startThree("", "", "");
        List<String> ids = List.of(a.id(), b.id(), c.id());
        stopAll();

        TestPorts first = a.ports;
        a.ports = b.ports;
        b.ports = first;
        c.ports = TestPorts.free();
        c.start("", a);
        b.start("", a);
        a.start(FOUNDER);

        awaitCluster(a, b, c);
        assertThat(List.of(a.id(), b.id(), c.id())).isEqualTo(ids);
        Node d = new Node();
        d.start("", c);
        awaitCluster(a, b, c, d);
        publish(d);
        awaitMessages(2, a, b, c, d);
    }

    @Test
    @Soak
    void shouldStopASecondClusterThatWasFoundedWhileTheFirstWasDown() throws Exception {
        startThree("node_id: a", "node_id: b", "node_id: c");
        stopAll();
        a.loseDisk();
        a.start(FOUNDER + ", node_id: a");
        awaitCluster(a);

        b.start("node_id: b", a);
        c.start("node_id: c", a);

        await().until(() -> a.failure, failure -> failure.contains("is of a second cluster"));
        a.kill();
        a.loseDisk();
        a.start(FOUNDER + ", node_id: a", b, c);
        awaitCluster(a, b, c);
        awaitMessages(1, a, b, c);
    }

    @Test
    @Soak
    void shouldAdmitNeitherARemovedNodeNorOneWithAnotherSecret() throws Exception {
        startThree("", "", "");
        Node outsider = new Node();
        outsider.start("secret: \"not the secret of the cluster\"", a);

        int status = new CommandLine(new ClusterCommand())
                .execute("--peer", a.address(), "-c", a.file().toString(), "remove", c.id(), "--yes");
        assertThat(status).isZero();
        await().until(() -> c.failure, "removed"::equals);
        c.kill();
        c.start(FOUNDER, a);

        await().until(() -> c.failure, failure -> failure.contains("removed"));
        awaitCluster(a, b);
        await().until(outsider::state, state -> state.startsWith("looking for a cluster at " + a.address()));
    }

    @Test
    @Soak
    void shouldFindEachOtherThroughAnExternalNatsServer() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer()) {
            for (Node node : nodes) {
                node.streaming = nats.setting();
                node.start(node == c ? FOUNDER + ", " + THREE : THREE);
            }
            awaitCluster(a, b, c);

            nats.open(CLUSTER, "publisher").publish("orders", new byte[1]);

            awaitMessages(1, a, b, c);
        }
    }

    @Test
    @Soak
    void shouldFoundNoClusterBesideOneThatItHearsOfButCannotReach() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer()) {
            a.streaming = nats.setting();
            b.streaming = nats.setting();
            a.start(FOUNDER);
            awaitCluster(a);

            b.start("bootstrap: true, secret: \"not the secret of the cluster\"");

            await().until(b::state, state -> state.contains("announces " + a.address()));
            a.kill();
            awaitCluster(b);
        }
    }

    @Test
    @Soak
    void shouldKeepItsMessagesWhenThePeersAreDeletedAndAllRaftPortsChange() throws Exception {
        String peers = nodes.stream()
                .map(node -> node.name + "=" + node.address() + ":" + (node.ports.peer() + 1))
                .collect(Collectors.joining("\", \"", "peers: [\"", "\"]"));
        for (Node node : nodes) {
            node.start("node_id: " + node.name + ", " + peers);
        }
        await().until(() -> nodes.stream().allMatch(Node::isReady));
        publish(a);
        stopAll();

        for (Node node : nodes) {
            node.start("raft_port: " + TestPorts.free().peer());
        }

        await().until(() -> nodes.stream().allMatch(Node::isReady));
        awaitMessages(1, a, b, c);
    }

    /** Leaves a cluster with one message. */
    private void startThree(String ofA, String ofB, String ofC) throws Exception {
        c.start(ofC, a);
        b.start(ofB, a);
        a.start(FOUNDER + "\n" + ofA);
        awaitCluster(a, b, c);
        publish(a);
    }

    private static void publish(Node through) throws Exception {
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
    private static void awaitCluster(Node... members) {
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

    private static void awaitMessages(long count, Node... members) {
        for (Node node : members) {
            await().until(() -> node.monitor().storedMessages(), stored -> stored == count);
        }
    }

    private final class Node implements NodeListener {
        private final String name = "node-" + nodes.size();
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
            return directory.resolve(disk);
        }

        String id() {
            return AutoConfiguration.nodeIdOf(data());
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
