package io.stanchion.systemtests.links;

import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three nodes in a super-cluster. Their configuration names no other cluster. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class SuperClusterIT {
    private static final String LARGE_PAYLOADS = "max_payload: 2MB\n";
    private static final int MESSAGES = 100;
    private static final int STORED = 10;
    private static final int REQUESTS = 10_000;
    private static final int REQUESTS_IN_FLIGHT = 20;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<Integer> gatewayPorts = LinkedCluster.freePorts(3);
    private final List<Integer> leafPorts = LinkedCluster.freePorts(3);

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    private TestCluster startNear() throws Exception {
        return add(TestCluster.startWith(
                index -> LARGE_PAYLOADS
                        + "gateway { name: near, %s }%nleafnodes { %s }%n"
                                .formatted(listen(gatewayPorts.get(index)), listen(leafPorts.get(index))),
                3,
                List.of()));
    }

    private static String gateway(String name, String seed, int seedPort) {
        return gateway(name, LoopbackPorts.free(1), seed, seedPort);
    }

    private static String gateway(String name, int port, String seed, int seedPort) {
        return "gateway { name: %s, %s, gateways: [{ name: %s, urls: %s }] }%n"
                .formatted(name, listen(port), seed, urls(List.of(seedPort)));
    }

    private Connection connect(int port) throws Exception {
        return add(Nats.connect(new Options.Builder()
                .server("nats://127.0.0.1:" + port)
                .ignoreDiscoveredServers()
                .connectionTimeout(TIMEOUT)
                .build()));
    }

    private List<Connection> connect(TestCluster cluster) throws Exception {
        List<Connection> clients = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            clients.add(connect(node.clientPort()));
        }
        return clients;
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldGiveEachNodeItsOutboundLinksAndSurviveTheOnlyNodeThatOthersKnow(Version version) throws Exception {
        TestCluster near = startNear();
        int farPort = LoopbackPorts.free(1);
        ReferenceServer far = add(ReferenceServer.start(
                version, "far-1", LARGE_PAYLOADS + gateway("far", farPort, "near", gatewayPorts.get(0))));
        awaitOutbound(near, "far");
        ReferenceServer third = add(ReferenceServer.start(version, "third-1", gateway("third", "far", farPort)));
        awaitOutbound(near, "far", "third");
        List<Connection> nodes = connect(near);
        Connection atFar = connect(far.port());
        assertOneCopyAndNearQueues(nodes, atFar, "work");
        assertLargeMessagesInOrder(atFar, nodes);
        assertLargeMessagesInOrder(nodes.get(1), List.of(atFar));

        near.nodes().get(0).stopAbruptly();

        sync(atFar, nodes.get(1));
        sync(connect(third.port()), nodes.get(2));
        near.restart(near.nodes().get(0));
        awaitOutbound(near, "far", "third");
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldAnswerAllRequestsWithFreshInboxesAlsoFromBehindLeafNodes(Version version) throws Exception {
        TestCluster near = startNear();
        int hubPort = LoopbackPorts.free(1);
        String hub = "accounts { SYS {} }%nsystem_account: SYS%nleafnodes { %s }%n".formatted(listen(hubPort));
        ReferenceServer far =
                add(ReferenceServer.start(version, "far-1", hub + gateway("far", "near", gatewayPorts.get(0))));
        awaitOutbound(near, "far");
        List<Connection> nodes = connect(near);
        Connection atFar = connect(far.port());
        Connection behindNear = connectBehind(version, "near-leaf", leafPorts.get(2));
        Connection behindFar = connectBehind(version, "far-leaf", hubPort);

        for (List<Connection> pair :
                List.of(List.of(nodes.get(1), atFar), List.of(behindNear, atFar), List.of(nodes.get(1), behindFar))) {
            assertAnswered(pair.get(0), pair.get(1), REQUESTS);
            assertAnswered(pair.get(1), pair.get(0), REQUESTS);
        }
    }

    private Connection connectBehind(Version version, String name, int hubPort) throws Exception {
        String remote = "leafnodes { remotes: [{ urls: %s }] }".formatted(urls(List.of(hubPort)));
        return connect(add(ReferenceServer.start(version, name, remote)).port());
    }

    /** The cluster {@code near} has a real server too. One other cluster sends to that server, and one to a node. */
    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldShareOtherClustersWithAServerBehindARoute(Version version) throws Exception {
        List<Integer> routePorts = LinkedCluster.freePorts(4);
        int memberPort = LoopbackPorts.free(1);
        // With a pool, the server does not find a route without one by the prefix of a reply, and may drop an early
        // answer.
        String pool = version == Version.V2_9 ? "" : "pool_size: -1";
        ReferenceServer member = add(ReferenceServer.start(
                version,
                "member",
                "cluster { name: near, %s%n%s }%n".formatted(listen(routePorts.get(3)), pool)
                        + "gateway { name: near, %s }".formatted(listen(memberPort))));
        ReferenceServer west = add(ReferenceServer.start(version, "west-1", gateway("west", "near", memberPort)));
        TestCluster near = add(TestCluster.startWith(
                index -> LinkKind.ROUTE.ofNode(routePorts.get(index), routePorts.get(3))
                        + "gateway { name: near, %s }%n".formatted(listen(gatewayPorts.get(index))),
                3,
                List.of()));
        awaitOutbound(near, "west");
        ReferenceServer south =
                add(ReferenceServer.start(version, "south-1", gateway("south", "near", gatewayPorts.get(0))));
        awaitOutbound(near, "south", "west");

        Connection atNode = connect(near.nodes().get(1).clientPort());
        Connection atMember = connect(member.port());
        Connection atWest = connect(west.port());
        Connection atSouth = connect(south.port());
        assertOneCopyAndNearQueues(List.of(atNode, connect(near.nodes().get(0).clientPort()), atMember), atSouth, "a");
        assertOneCopyAndNearQueues(List.of(atMember, connect(near.nodes().get(0).clientPort()), atNode), atWest, "b");
        for (List<Connection> pair : List.of(List.of(atNode, atWest), List.of(atMember, atSouth))) {
            assertAnswered(pair.get(0), pair.get(1), REQUESTS / 10);
            assertAnswered(pair.get(1), pair.get(0), REQUESTS / 10);
        }
        assertStoredOnce(near, List.of(atWest, atSouth, atMember));
    }

    private static void assertStoredOnce(TestCluster cluster, List<Connection> publishers) throws Exception {
        for (Connection publisher : publishers) {
            await().until(() ->
                    publisher.request("_STAN.discover." + cluster.clusterId(), null, Duration.ofSeconds(1)) != null);
            try (StreamingConnection session = NatsStreaming.connect(
                    cluster.clusterId(),
                    publisher.getServerInfo().getServerName(),
                    new io.nats.streaming.Options.Builder()
                            .natsConn(publisher)
                            .connectWait(TIMEOUT)
                            .pubAckWait(TIMEOUT)
                            .build())) {
                for (int i = 0; i < STORED; i++) {
                    session.publish("orders", new byte[1]);
                }
            }
        }
        assertThat(cluster.awaitLeader().storedMessages()).isEqualTo((long) STORED * publishers.size());
    }

    @Test
    void shouldLinkTwoClustersOfStanchion() throws Exception {
        TestCluster near = startNear();
        TestCluster far =
                add(TestCluster.startWith(index -> gateway("far", "near", gatewayPorts.get(0)), 3, List.of()));
        awaitOutbound(near, "far");
        awaitOutbound(far, "near");
        List<Connection> nodes = connect(near);
        Connection atFar = connect(far.nodes().get(2).clientPort());

        assertOneCopyAndNearQueues(nodes, atFar, "work");
        assertAnswered(nodes.get(1), atFar, REQUESTS / 10);
    }

    private static void awaitOutbound(TestCluster cluster, String... names) {
        for (TestNode node : cluster.nodes()) {
            await().untilAsserted(() -> {
                TreeSet<String> linked = new TreeSet<>();
                node.page("/gatewayz").path("outbound_gateways").fieldNames().forEachRemaining(linked::add);
                assertThat(linked).as(node.id()).containsExactly(names);
            });
        }
    }

    /** Each client has a plain subscription. The queue group has a member at the last near client, and one in the other cluster. */
    private static void assertOneCopyAndNearQueues(List<Connection> nodes, Connection far, String subject)
            throws Exception {
        List<Connection> all = new ArrayList<>(nodes);
        all.add(far);
        List<Subscription> plain =
                all.stream().map(client -> client.subscribe(subject)).toList();
        Subscription nearMember = nodes.get(2).subscribe(subject, "q");
        Subscription farMember = far.subscribe(subject, "q");

        publishAtEach(all, subject);
        assertThat(plain).allMatch(each -> each.getPendingMessageCount() == 4 * MESSAGES);
        assertThat(nearMember.getPendingMessageCount()).isEqualTo(3 * MESSAGES);
        assertThat(farMember.getPendingMessageCount()).isEqualTo(MESSAGES);

        farMember.unsubscribe();
        publishAtEach(all, subject);
        assertThat(nearMember.getPendingMessageCount()).isEqualTo(7 * MESSAGES);

        nearMember.unsubscribe();
        Subscription onlyMember = far.subscribe(subject, "q");
        publishAtEach(all, subject);
        assertThat(onlyMember.getPendingMessageCount()).isEqualTo(4 * MESSAGES);
    }

    private static void assertLargeMessagesInOrder(Connection publisher, List<Connection> receivers) throws Exception {
        List<Integer> sizes = List.of(1_500_000, 1, 1_100_000, 1_200_000, 2);
        String subject = publisher.createInbox();
        List<Subscription> subscriptions =
                receivers.stream().map(client -> client.subscribe(subject)).toList();
        receivers.forEach(receiver -> sync(publisher, receiver));

        sizes.forEach(size -> publisher.publish(subject, new byte[size]));

        for (Subscription each : subscriptions) {
            for (int size : sizes) {
                assertThat(each.nextMessage(TIMEOUT).getData().length).isEqualTo(size);
            }
        }
    }

    private static void publishAtEach(List<Connection> clients, String subject) {
        clients.forEach(from -> clients.forEach(to -> sync(from, to)));
        for (Connection client : clients) {
            for (int i = 0; i < MESSAGES; i++) {
                client.publish(subject, null);
            }
        }
        clients.forEach(from -> clients.forEach(to -> sync(from, to)));
    }

    private static void assertAnswered(Connection requester, Connection responder, int count) throws Exception {
        String subject = responder.createInbox();
        Dispatcher service = responder
                .createDispatcher(request -> responder.publish(request.getReplyTo(), request.getData()))
                .subscribe(subject);
        sync(requester, responder);
        sync(responder, requester);
        for (int done = 0; done < count; done += REQUESTS_IN_FLIGHT) {
            List<Subscription> inboxes = new ArrayList<>();
            for (int i = 0; i < REQUESTS_IN_FLIGHT; i++) {
                Subscription inbox = requester.subscribe(requester.createInbox());
                requester.publish(
                        subject, inbox.getSubject(), inbox.getSubject().getBytes(UTF_8));
                inboxes.add(inbox);
            }
            for (Subscription inbox : inboxes) {
                Message response = inbox.nextMessage(TIMEOUT);
                assertThat(response)
                        .as(
                                "a response at %s after %d requests",
                                requester.getServerInfo().getServerName(), done)
                        .isNotNull();
                assertThat(response.getData()).asString(UTF_8).isEqualTo(inbox.getSubject());
                inbox.unsubscribe();
            }
        }
        responder.closeDispatcher(service);
    }

    /** Returns when the publisher's server knows the subscriber's earlier interest, and the subscriber has all earlier messages. */
    private static void sync(Connection publisher, Connection subscriber) {
        for (int i = 0; i < 2; i++) { // a new link announces the existing interest in any order
            Subscription marker = subscriber.subscribe(subscriber.createInbox());
            await().pollDelay(Duration.ZERO).until(() -> {
                publisher.publish(marker.getSubject(), null);
                return marker.nextMessage(Duration.ofMillis(10)) != null;
            });
            marker.unsubscribe();
        }
    }
}
