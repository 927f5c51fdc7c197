package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** A cluster that is linked to a real NATS server, and the clients of that server. Used by one test thread. */
final class LinkedCluster implements AutoCloseable {
    private final LinkKind kind;
    private final ReferenceServer reference;
    private final TestCluster cluster;
    private final List<Connection> connections = new ArrayList<>();
    private final List<StreamingConnection> sessions = new ArrayList<>();
    private final Queue<String> lost = new ConcurrentLinkedQueue<>();

    private LinkedCluster(LinkKind kind, ReferenceServer reference, TestCluster cluster) {
        this.kind = kind;
        this.reference = reference;
        this.cluster = cluster;
    }

    /** For a parameterized test: each kind with each version. */
    static Stream<Arguments> all() {
        return Stream.of(LinkKind.values())
                .flatMap(kind -> Stream.of(Version.values()).map(version -> Arguments.of(kind, version)));
    }

    static LinkedCluster start(LinkKind kind, Version version, int size) throws IOException, InterruptedException {
        return start(kind, version, size, List.of());
    }

    /** Returns when all links are up, and the streaming service answers the clients of the real server. */
    static LinkedCluster start(LinkKind kind, Version version, int size, List<String> streamingSettings)
            throws IOException, InterruptedException {
        int serverPort = LoopbackPorts.free(1);
        List<Integer> ports = freePorts(size);
        return start(
                kind,
                version,
                kind.ofServer(serverPort, ports),
                index -> kind.ofNode(ports.get(index), serverPort),
                size,
                streamingSettings);
    }

    /** Three nodes with the long election timeouts of tests, so that load does not move the serving node. */
    static LinkedCluster startStable(LinkKind kind, Version version) throws IOException, InterruptedException {
        int port = LoopbackPorts.free(1);
        List<Integer> ports = freePorts(3);
        TestCluster cluster = TestCluster.unstarted(index -> kind.ofNode(ports.get(index), port), 3, List.of());
        return start(kind, version, kind.ofServer(port, ports), cluster);
    }

    /** With the link settings of the caller, for the real server and for the node with each index. */
    static LinkedCluster start(
            LinkKind kind,
            Version version,
            String ofServer,
            IntFunction<String> ofNode,
            int size,
            List<String> streamingSettings)
            throws IOException, InterruptedException {
        return start(kind, version, ofServer, () -> TestCluster.startWith(ofNode, size, streamingSettings));
    }

    /** Starts a cluster that the caller has configured. */
    static LinkedCluster start(LinkKind kind, Version version, String ofServer, TestCluster unstarted)
            throws IOException, InterruptedException {
        return start(kind, version, ofServer, () -> {
            unstarted.startAll();
            unstarted.awaitReady();
            return unstarted;
        });
    }

    private interface ClusterStart {
        TestCluster run() throws IOException;
    }

    private static LinkedCluster start(LinkKind kind, Version version, String ofServer, ClusterStart clusterStart)
            throws IOException, InterruptedException {
        ReferenceServer reference = ReferenceServer.start(version, "reference", ofServer);
        AutoCloseable started = reference;
        try {
            LinkedCluster linked = new LinkedCluster(kind, reference, clusterStart.run());
            started = linked;
            linked.awaitLinks();
            return linked;
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            e.addSuppressed(new AssertionError("the real server has logged:\n" + reference.log()));
            try {
                started.close();
            } catch (Exception | AssertionError alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    static List<Integer> freePorts(int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> LoopbackPorts.free(1))
                .toList();
    }

    void awaitLinks() throws IOException, InterruptedException {
        await().until(() -> kind == LinkKind.HUB || cluster.nodes().stream().allMatch(this::hasOwnLink));
        awaitService();
    }

    /** Every streaming service answers an empty connect request. */
    void awaitService() throws IOException, InterruptedException {
        Connection probe = connect();
        await().until(() ->
                probe.request("_STAN.discover." + cluster.clusterId(), new byte[0], Duration.ofSeconds(1)) != null);
    }

    private boolean hasOwnLink(TestNode node) {
        JsonNode page = node.page(kind.page);
        return (kind == LinkKind.SUPER_CLUSTER ? page.path("outbound_gateways") : page).findValue("rtt") != null;
    }

    /** Prepares a shared cluster for the next test. */
    void reset() throws IOException, InterruptedException {
        closeClients();
        lost.clear();
        for (TestNode node : cluster.nodes()) {
            if (!node.isRunning()) {
                cluster.restart(node);
            }
        }
        cluster.awaitReady();
        awaitLinks();
    }

    /** Returns the serving node, which then is a follower. */
    TestNode awaitServingFollower() {
        TestNode serving = awaitServingNode();
        if (cluster.awaitLeader() == serving) {
            cluster.transfer(cluster.awaitFollower());
        }
        return serving;
    }

    TestCluster cluster() {
        return cluster;
    }

    ReferenceServer reference() {
        return reference;
    }

    /** The node at which the requests of the real server's clients enter the cluster. */
    TestNode awaitServingNode() {
        return await().until(
                        () -> cluster.nodes().stream()
                                .filter(node -> node.isRunning() && serves(node))
                                .toList(),
                        serving -> serving.size() == 1)
                .get(0);
    }

    private boolean serves(TestNode node) {
        return kind == LinkKind.SUPER_CLUSTER
                ? !node.page(kind.page).path("inbound_gateways").isEmpty()
                : node.page(kind.page).findValuesAsText("streaming").contains("served");
    }

    /** A client of the real server. */
    Connection connect() throws IOException, InterruptedException {
        return connect(reference.url());
    }

    Connection connect(String url) throws IOException, InterruptedException {
        Connection connection = Nats.connect(new io.nats.client.Options.Builder()
                .server(url)
                .ignoreDiscoveredServers()
                .errorListener(new ErrorListener() {})
                .connectionTimeout(TIMEOUT)
                .build());
        connections.add(connection);
        return connection;
    }

    /** A streaming session at the real server. */
    StreamingConnection open(String clientId) throws IOException, InterruptedException {
        StreamingConnection session = NatsStreaming.connect(
                cluster.clusterId(),
                clientId,
                new Options.Builder()
                        .natsConn(connect())
                        .connectWait(TIMEOUT)
                        .pubAckWait(TIMEOUT)
                        .connectionLostHandler((ended, cause) -> lost.add(clientId))
                        .build());
        sessions.add(session);
        return session;
    }

    /** The IDs of the clients that have lost their session. */
    Queue<String> lost() {
        return lost;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (reference;
                cluster) {
            closeClients();
        }
    }

    private void closeClients() throws InterruptedException {
        for (StreamingConnection session : sessions) {
            try {
                session.close();
            } catch (IOException | TimeoutException e) {
                // the test has failed, and has left the cluster without service
            }
        }
        sessions.clear();
        for (Connection connection : connections) {
            connection.close();
        }
        connections.clear();
    }
}
