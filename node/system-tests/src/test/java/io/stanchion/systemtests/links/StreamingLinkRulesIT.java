package io.stanchion.systemtests.links;

import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.proto.StanErrors;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ProxiedLinks;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The rights of a link to a real NATS server, rivals behind it, a cluster of hubs, imported services and large messages. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class StreamingLinkRulesIT {
    private static final String EACH_LINK = "io.stanchion.systemtests.fixture.LinkedCluster#all";

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldKeepARestrictedLeafOutOfForbiddenChannelsAndOfTheInboxesAndAcksOfOthers(Version version)
            throws Exception {
        int port = LoopbackPorts.free(1);
        String node = """
                authorization { timeout: 30, users: [
                  { user: admin, password: pw }
                  { user: edge, password: pw, permissions { channels { publish: "edge.*", subscribe: "edge.*" } } }
                ] }
                no_auth_user: admin
                leafnodes { %s }
                """.formatted(listen(port));
        String server = "leafnodes { remotes: [{ url: \"nats://edge:pw@127.0.0.1:%d\" }] }".formatted(port);
        try (LinkedCluster linked = LinkedCluster.start(LinkKind.HUB, version, server, index -> node, 1, List.of());
                RawStanClient near =
                        client(linked, linked.cluster().awaitLeader().clientPort());
                RawStanClient far = client(linked, linked.reference().port())) {
            var overheard = far.nats().subscribe("_INBOX.*.*");
            RawSession other = open(near, "other");
            RawSession edge = open(far, "edge");
            RawSubscription secrets = other.subscribe("secret", options -> options.setMaxInFlight(1));
            other.publish("secret", "first secret", "second secret");
            secrets.awaitNew("first secret");

            assertThat(far.publish("edge", "secret", "x").getError()).isEqualTo(StanErrors.NOT_PERMITTED);
            assertThat(edge.refusedSubscribe("secret", options -> options)).isEqualTo(StanErrors.NOT_PERMITTED);
            assertThat(far.publish("other", "edge.a", "x").getError()).isEqualTo(StanErrors.INVALID_PUBLISH);
            far.ack(secrets.ackInbox(), "secret", 1);

            RawSubscription own = edge.subscribe("edge.a", options -> options.setMaxInFlight(1));
            edge.publish("edge.a", "one", "two");
            own.awaitNew("one");
            own.ack(1);
            own.awaitNew("two");
            secrets.expectSilence();
            assertThat(overheard)
                    .isNotEmpty()
                    .noneMatch(message -> message.subject().equals(secrets.inbox()));
            assertThat(linked.reference().page("/leafz?subs=1"))
                    .contains("_STAN.pub.")
                    .doesNotContain(secrets.inbox());
        }
    }

    @Test
    void shouldLetALeafThatKnowsTheInboxesOfOthersForgeNoDeliveryResponseOrAck() throws Exception {
        int port = LoopbackPorts.free(1);
        String node = """
                authorization { timeout: 30, users: [
                  { user: admin, password: pw }
                  { user: edge, password: pw, permissions { publish: ["_INBOX.>", "_STAN.>", marker] } }
                ] }
                no_auth_user: admin
                leafnodes { %s }
                """.formatted(listen(port));
        String server = "leafnodes { remotes: [{ url: \"nats://edge:pw@127.0.0.1:%d\" }] }".formatted(port);
        try (LinkedCluster linked =
                        LinkedCluster.start(LinkKind.HUB, Version.LATEST, server, index -> node, 1, List.of());
                RawStanClient near =
                        client(linked, linked.cluster().awaitLeader().clientPort());
                RawStanClient far = client(linked, linked.reference().port())) {
            RawSession other = open(near, "other");
            RawSubscription secrets = other.subscribe("secret", options -> options.setMaxInFlight(1));
            other.publish("secret", "first", "second");
            secrets.awaitNew("first");
            var markers = near.nats().subscribe("marker");
            var pingResponses = near.nats().subscribe("_INBOX.pings");
            await().untilAsserted(() ->
                    assertThat(linked.reference().page("/leafz?subs=1")).contains(secrets.inbox(), "_INBOX.pings"));

            far.ack(secrets.ackInbox(), "secret", 1);
            for (String subject : List.of(secrets.inbox(), "_INBOX.pings", "marker")) {
                far.nats().publish(subject, null, new byte[0]);
            }
            RawNatsClient.take(markers, "the marker");

            secrets.expectSilence();
            assertThat(pingResponses).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUTE", "SUPER_CLUSTER"})
    void shouldDeliverNothingForARestrictedUserToAnInboxBehindALink(LinkKind kind) throws Exception {
        String users = """
                authorization { timeout: 30, users: [
                  { user: eve, password: pw, permissions { channels { publish: own, subscribe: own } } }
                ] }
                no_auth_user: eve
                """;
        int serverPort = LoopbackPorts.free(1);
        int nodePort = LoopbackPorts.free(1);
        try (LinkedCluster linked = LinkedCluster.start(
                        kind,
                        Version.LATEST,
                        withLogin(kind.ofServer(serverPort, List.of(nodePort))),
                        index -> users + withLogin(kind.ofNode(nodePort, serverPort)),
                        1,
                        List.of());
                RawStanClient near =
                        client(linked, linked.cluster().awaitLeader().clientPort());
                RawStanClient far = client(linked, linked.reference().port())) {
            RawSession victim = open(far, "victim");
            RawSubscription orders = victim.subscribe("orders", options -> options);
            RawSession eve = open(near, "eve");
            var own = near.nats().subscribe(orders.inbox()); // the leader delivers only if the user has a subscriber

            near.subscribe(
                    RawStanClient.subscription("eve", "own", orders.inbox()).build());
            eve.publish("own", "forged");
            RawStanClient.take(own);
            victim.publish("orders", "genuine");

            orders.awaitNew("genuine");
        }
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldApplyTheDenyListsOfARemoteToChannels(Version version) throws Exception {
        int port = LoopbackPorts.free(1);
        String node = """
                leafnodes { remotes: [{ url: "nats://127.0.0.1:%d", deny_imports: "local.>", deny_exports: "secret.>" }] }
                """.formatted(port);
        String server = "leafnodes { %s }".formatted(listen(port));
        try (LinkedCluster linked = LinkedCluster.start(LinkKind.SPOKE, version, server, index -> node, 1, List.of());
                RawStanClient far = client(linked, linked.reference().port())) {
            RawSession session = open(far, "alice");

            assertThat(far.publish("alice", "local.a", "x").getError()).isEqualTo(StanErrors.NOT_PERMITTED);
            assertThat(session.refusedSubscribe("secret.a", options -> options)).isEqualTo(StanErrors.NOT_PERMITTED);
            session.publish("secret.a", "may be written");
            session.subscribe("local.a", options -> options);
        }
    }

    /** The rival is a nats-streaming-server at the real server. It starts while the links are cut, because it would refuse to start next to us. */
    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldReportARivalAndStoreNothingInBoth(LinkKind kind, Version version) throws Exception {
        try (ProxiedLinks links = new ProxiedLinks(kind);
                TestCluster cluster = TestCluster.startWith(links::ofNode, ProxiedLinks.NODES, List.of());
                StanClients near = new StanClients(cluster)) {
            links.cutAll();
            String streaming = "streaming { id: \"%s\", nats_server_url: \"%s\" }";
            try (ReferenceServer server = ReferenceServer.start(version, "reference", links.ofServer());
                    ReferenceServer rival = ReferenceServer.start(
                            Version.V2_9, "rival", streaming.formatted(cluster.clusterId(), server.url()))) {
                links.healAll();
                await().untilAsserted(() -> assertThat(cluster.nodes())
                        .flatMap(node -> node.page(kind.page).findValuesAsText("streaming"))
                        .containsOnly("rival"));
                await().until(() -> !isAnnouncedTo(server, kind, cluster));

                near.open("near", cluster.awaitFollower()).publish("orders", "near".getBytes(UTF_8));
                try (StreamingConnection far = NatsStreaming.connect(
                        cluster.clusterId(),
                        "far",
                        new Options.Builder()
                                .natsUrl(server.url())
                                .connectWait(TIMEOUT)
                                .build())) {
                    far.publish("orders", "far".getBytes(UTF_8));
                    Received atRival = new Received();
                    far.subscribe("orders", atRival, fromFirst());
                    atRival.awaitTexts("far");
                }

                StreamingConnection reader = near.open("reader", cluster.awaitLeader());
                reader.publish("orders", "marker".getBytes(UTF_8));
                Received here = new Received();
                reader.subscribe("orders", here, fromFirst());
                here.awaitTexts("near", "marker");
            }
        }
    }

    private static boolean isAnnouncedTo(ReferenceServer server, LinkKind kind, TestCluster cluster)
            throws IOException, InterruptedException {
        String page = server.page(kind.page + "?subs=1&accs=1");
        return page.contains("_STAN.sub." + cluster.clusterId()) || !page.contains("rtt");
    }

    /** Only the first node is linked to the hub of the client, so requests and deliveries also cross a route. */
    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldStoreOnceAndInOrderWhileTheServingNodeMovesBetweenTheServersOfAHubCluster(Version version)
            throws Exception {
        List<Integer> leafPorts = LinkedCluster.freePorts(2);
        List<Integer> routePorts = LinkedCluster.freePorts(2);
        IntFunction<String> hub = index -> "leafnodes { %s }%ncluster { name: hubs, %s, routes: %s }"
                .formatted(listen(leafPorts.get(index)), listen(routePorts.get(index)), LinkKind.urls(routePorts));
        IntFunction<String> node = index -> "leafnodes { remotes: [{ urls: %s, ignore_discovered_servers: true }] }%n"
                .formatted(LinkKind.urls(List.of(leafPorts.get(Math.min(index, 1)))));
        try (ReferenceServer second = ReferenceServer.start(version, "second", hub.apply(1));
                LinkedCluster linked = LinkedCluster.start(LinkKind.SPOKE, version, hub.apply(0), node, 3, List.of())) {
            StreamingConnection session = linked.open("alice");
            Received live = new Received();
            session.subscribe("orders", live, fromFirst());
            SteadyPublisher publisher = new SteadyPublisher(
                    session.getNatsConnection(), linked.cluster().clusterId(), "alice", "orders");
            try (publisher) {
                for (int stops = 0; stops < 3; stops++) {
                    publisher.awaitProgress();
                    TestNode serving = linked.awaitServingNode();
                    serving.stop();
                    linked.cluster().restart(serving);
                    linked.awaitLinks();
                }
                publisher.awaitProgress();
            }

            List<String> stored = publisher.assertStoredOnceAndInOrder(linked.cluster());
            await().until(() -> Set.copyOf(live.texts()).containsAll(stored));
        }
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldServeAnImportedServiceOnceForAHub(Version version) throws Exception {
        int port = LoopbackPorts.free(1);
        String node = """
                accounts {
                  EDGE { users: [{ user: edge, password: pw }], imports: [{ service: { account: SHOP, subject: price } }] }
                  SHOP { users: [{ user: shop, password: pw }], exports: [{ service: price }] }
                }
                leafnodes { remotes: [{ url: "nats://127.0.0.1:%d", account: EDGE }] }
                """.formatted(port);
        String server = "leafnodes { %s }".formatted(listen(port));
        try (LinkedCluster linked =
                LinkedCluster.start(LinkKind.SPOKE, version, server, index -> node, 3, List.of("account: EDGE"))) {
            Queue<String> requests = new ConcurrentLinkedQueue<>();
            Connection shop = linked.connect(
                    "nats://shop:pw@127.0.0.1:" + linked.cluster().awaitLeader().clientPort());
            shop.createDispatcher(request -> {
                        requests.add(new String(request.getData(), UTF_8));
                        shop.publish(request.getReplyTo(), new byte[0]);
                    })
                    .subscribe("price");
            Connection far = linked.connect();
            await().until(() -> far.request("price", "probe".getBytes(UTF_8), Duration.ofSeconds(1)) != null);

            for (int i = 0; i < 100; i++) {
                assertThat(far.request("price", Integer.toString(i).getBytes(UTF_8), TIMEOUT))
                        .isNotNull();
            }

            assertThat(requests.stream().filter(text -> !text.equals("probe"))).hasSize(100);
        }
    }

    @ParameterizedTest
    @EnumSource(LinkKind.class)
    void shouldStoreAndDeliverLargeMessagesInOrderWithSmallOnes(LinkKind kind) throws Exception {
        String limit = "max_payload: 4MB\n";
        try (ProxiedLinks links = new ProxiedLinks(kind);
                LinkedCluster linked = LinkedCluster.start(
                        kind,
                        Version.LATEST,
                        limit + links.ofServer(),
                        index -> limit + links.ofNode(index),
                        ProxiedLinks.NODES,
                        List.of())) {
            StreamingConnection session = linked.open("alice");
            Received received = new Received();
            session.subscribe("orders", received, fromFirst());
            Random random = new Random(1);
            List<byte[]> payloads =
                    List.of(new byte[10], new byte[3 << 20], new byte[10], new byte[(1 << 20) + 1], new byte[10]);
            for (byte[] payload : payloads) {
                random.nextBytes(payload);
                session.publish("orders", payload, (guid, error) -> {});
            }

            received.awaitCount(payloads.size());
            for (int i = 0; i < payloads.size(); i++) {
                assertThat(received.all().get(i).getData()).isEqualTo(payloads.get(i));
            }
        }
    }

    private static String withLogin(String link) {
        return link.replace("nats://", "nats://link:pw@")
                .replace("listen:", "authorization { user: link, password: pw, timeout: 30 }\nlisten:");
    }

    private static SubscriptionOptions fromFirst() {
        return new SubscriptionOptions.Builder()
                .deliverAllAvailable()
                .subscriptionTimeout(TIMEOUT)
                .build();
    }

    private static RawStanClient client(LinkedCluster linked, int port) throws IOException {
        return new RawStanClient(port, linked.cluster().clusterId());
    }

    private static RawSession open(RawStanClient client, String clientId) throws IOException {
        assertThat(client.connect(clientId).getError()).isEmpty();
        return new RawSession(client, clientId);
    }
}
