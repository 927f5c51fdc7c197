package io.stanchion.systemtests.links;

import static io.stanchion.systemtests.fixture.LinkedCluster.freePorts;
import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leaf links between clusters: copies, queues, loops and failover. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class LeafClusterIT {
    private static final int SIZE = 3;
    private static final int MESSAGES = 20;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final List<Integer> leafPorts = freePorts(SIZE);
    private int markers;

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    private String hub(int index) {
        return "leafnodes { %s }%n".formatted(listen(leafPorts.get(index)));
    }

    private String spoke(int index) {
        return "leafnodes { remotes: [{ urls: %s }] }%n".formatted(urls(List.of(leafPorts.get(index))));
    }

    private TestCluster startNodes(IntFunction<String> settings, int size) throws Exception {
        TestCluster cluster = TestCluster.startWith(settings, size, List.of());
        started.push(cluster);
        return cluster;
    }

    private ReferenceServer startServer(Version version, String name, String configuration) throws Exception {
        ReferenceServer server = ReferenceServer.start(version, name, configuration);
        started.push(server);
        return server;
    }

    private List<ReferenceServer> startServers(Version version, IntFunction<String> settings) throws Exception {
        List<Integer> routePorts = freePorts(SIZE);
        List<ReferenceServer> servers = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            String cluster = "cluster { name: far, %s, routes: %s }%n"
                    .formatted(listen(routePorts.get(i)), urls(routePorts.subList(0, i)));
            servers.add(startServer(version, "far-" + i, cluster + settings.apply(i)));
        }
        return servers;
    }

    private Connection connect(int port) throws Exception {
        Connection client = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + port)
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .build());
        started.push(client);
        return client;
    }

    private List<Connection> connectToEach(Stream<Integer> ports) throws Exception {
        List<Connection> clients = new ArrayList<>();
        for (int port : ports.toList()) {
            clients.add(connect(port));
        }
        return clients;
    }

    /** Returns when one client's server knows the subscriptions of the other client, who has received the messages of the first. */
    private void sync(Connection from, Connection to) {
        String marker = "sync." + ++markers;
        Dispatcher responder = to.createDispatcher(request -> to.publish(request.getReplyTo(), null))
                .subscribe(marker);
        await().until(() -> from.request(marker, null, Duration.ofSeconds(1)) != null);
        to.closeDispatcher(responder);
    }

    private void syncAll(List<Connection> clients) {
        clients.forEach(from -> clients.forEach(to -> sync(from, to)));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldGiveOneCopyAndNoEchoAsThreeHubsOfThreeRealSpokes(Version version) throws Exception {
        TestCluster hubs = startNodes(this::hub, SIZE);
        List<ReferenceServer> spokes = startServers(version, this::spoke);

        assertOneCopy(hubs, spokes.stream().map(ReferenceServer::port));
        assertNoLoop(spokes);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldGiveOneCopyAndNoEchoAsThreeSpokesOfThreeRealHubs(Version version) throws Exception {
        List<ReferenceServer> hubs = startServers(version, this::hub);
        TestCluster spokes = startNodes(this::spoke, SIZE);

        assertOneCopy(spokes, hubs.stream().map(ReferenceServer::port));
        assertNoLoop(hubs);
    }

    @Test
    void shouldGiveOneCopyAndNoEchoBetweenTwoOfOurClusters() throws Exception {
        TestCluster hubs = startNodes(this::hub, SIZE);
        TestCluster spokes = startNodes(this::spoke, SIZE);

        assertOneCopy(hubs, spokes.nodes().stream().map(TestNode::clientPort));
    }

    /** Each of the six servers has a subscriber and a publisher. One queue has a member on each side, and each side has a queue of its own. */
    private void assertOneCopy(TestCluster cluster, Stream<Integer> farPorts) throws Exception {
        List<Connection> near = connectToEach(cluster.nodes().stream().map(TestNode::clientPort));
        List<Connection> far = connectToEach(farPorts);
        List<Connection> all = Stream.concat(near.stream(), far.stream()).toList();
        List<Subscription> plain =
                all.stream().map(client -> client.subscribe("news.*")).toList();
        Subscription nearMember = near.get(0).subscribe("news.*", "both");
        Subscription farMember = far.get(1).subscribe("news.*", "both");
        List<Subscription> onlyNear =
                near.stream().map(client -> client.subscribe("news.*", "near")).toList();
        List<Subscription> onlyFar =
                far.stream().map(client -> client.subscribe("news.*", "far")).toList();
        syncAll(all);

        for (int i = 0; i < MESSAGES; i++) {
            near.forEach(client -> client.publish("news.near", null));
            far.forEach(client -> client.publish("news.far", null));
        }
        syncAll(all);
        syncAll(all); // an echo would take a further round

        int total = all.size() * MESSAGES;
        assertThat(plain).extracting(Subscription::getPendingMessageCount).containsOnly((long) total);
        assertThat(pendingOf(onlyNear)).isEqualTo(total);
        assertThat(pendingOf(onlyFar)).isEqualTo(total);
        assertThat(pendingOf(List.of(nearMember, farMember))).isEqualTo(total);
        // Not the same for the far side: a cluster of 2.9 hubs does not always prefer its own members.
        assertThat(subjectsOf(nearMember)).filteredOn("news.near"::equals).hasSize(total / 2);
    }

    private static long pendingOf(List<Subscription> members) {
        return members.stream().mapToLong(Subscription::getPendingMessageCount).sum();
    }

    private static List<String> subjectsOf(Subscription subscription) throws InterruptedException {
        List<String> subjects = new ArrayList<>();
        while (subscription.getPendingMessageCount() > 0) {
            subjects.add(subscription.nextMessage(TIMEOUT).getSubject());
        }
        return subjects;
    }

    private static void assertNoLoop(List<ReferenceServer> servers) throws Exception {
        for (ReferenceServer server : servers) {
            assertThat(server.log()).doesNotContain("Loop detected");
        }
    }

    /** The real server's own marker does not return on this cycle, because a spoke announces nothing from its cluster. */
    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldDetectALoopThatLeavesAtOneNodeAndReturnsAtAnother(Version version) throws Exception {
        startNodes(index -> index == 0 ? spoke(0) : hub(index), SIZE);

        ReferenceServer server = startServer(
                version,
                "far",
                "leafnodes { %s, remotes: [{ urls: %s }] }"
                        .formatted(listen(leafPorts.get(0)), urls(List.of(leafPorts.get(2)))));

        server.awaitLog("Loop detected");
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldLetARealSpokeThatKnowsOneNodeFindAnotherWhenThatOneDies(Version version) throws Exception {
        TestCluster hubs = startNodes(this::hub, SIZE);
        Connection near = connect(hubs.nodes().get(1).clientPort());
        Connection far = connect(startServer(version, "far", spoke(0)).port());
        sync(far, near);

        hubs.nodes().get(0).stopAbruptly();

        sync(far, near);
        sync(near, far);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldFindAnotherRealHubWhenTheOnlyKnownOneDies(Version version) throws Exception {
        List<ReferenceServer> hubs = startServers(version, this::hub);
        Connection far = connect(hubs.get(1).port());
        Connection near = connect(startNodes(this::spoke, 1).nodes().get(0).clientPort());
        sync(near, far);

        hubs.get(0).kill();

        sync(near, far);
        sync(far, near);
    }
}
