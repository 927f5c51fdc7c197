package io.stanchion.systemtests.security;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.security.tls.CertificateSelector;
import io.stanchion.gateway.security.tls.CertifiedKey;
import io.stanchion.gateway.security.tls.HostNames;
import io.stanchion.proto.StanErrors;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The less common settings of links, with nats-server on the other side. Where a test has a kind, nats-server also plays our part. */
@InSuite(Suite.LINKS)
class LinkOptionsIT {
    private static final String SYSTEM = "accounts { SYS {} }, system_account: SYS\n";

    private static final String EDGE_AND_SHOP = TestCluster.LONG_LOGIN_TIMEOUT + """
            accounts {
              EDGE {
                users: [
                  { user: edge, password: pw }
                  { user: hub, password: pw, permissions { publish { deny: "local.>" }, subscribe { deny: "secret.>" } } }
                ]
                exports: [{ service: "edge.ask" }, { stream: "edge.news" }]
                imports: [{ service { account: SHOP, subject: "shop.ask" } }, { stream { account: SHOP, subject: "shop.news" } }]
              }
              SHOP {
                users: [{ user: shop, password: pw }]
                exports: [{ service: "shop.ask" }, { stream: "shop.news" }]
                imports: [{ service { account: EDGE, subject: "edge.ask" } }, { stream { account: EDGE, subject: "edge.news" } }]
              }
            }
            """;

    private static final String THREE_USERS = """
            jetstream { domain: spoke }
            authorization { timeout: 30, users: [{ user: a, password: pw }, { user: b, password: pw }, { user: c, password: pw }] }
            """;

    private final int port = LoopbackPorts.free(8);
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    @TempDir
    private Path directory;

    private enum Kind {
        REFERENCE,
        OURS
    }

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @Test
    void shouldHaveGatewaysAsAHub() throws Exception {
        RawNatsClient spoke = start(Kind.REFERENCE, leafPort(port, ""));
        RawNatsClient far = start(Kind.REFERENCE, gateway("far", port + 1, "near", port + 2, ""));
        start(Kind.OURS, SYSTEM + remote(port, "hub: true") + gateway("near", port + 2, "far", port + 1, ""));

        assertLinked(spoke, far);
    }

    @ParameterizedTest
    @CsvSource({"REFERENCE, false", "OURS, false", "REFERENCE, true", "OURS, true"})
    void shouldPassMessagesBetweenAHubAndAGateway(Kind kind, boolean doesHubDial) throws Exception {
        RawNatsClient far = start(Kind.REFERENCE, gateway("far", port + 1, "near", port + 2, ""));
        RawNatsClient near = start(
                kind,
                SYSTEM
                        + (doesHubDial ? leafPort(port, "") : remote(port, ""))
                        + gateway("near", port + 2, "far", port + 1, ""));
        var early = far.subscribe("early");
        awaitPath(near, far);
        RawNatsClient hub = start(
                Kind.REFERENCE,
                doesHubDial ? leafPort(port + 3, "remotes: [" + entry(port, "hub: true") + "]") : leafPort(port, ""));
        await().until(() -> {
            hub.publishText("early", null, "");
            return !early.isEmpty();
        });

        assertLinked(hub, near);
        assertLinked(far, near);
        assertReceivedOnce(hub, List.of(far, near), near);
        assertReceivedOnce(far, List.of(hub, near), near);
        assertHidden(hub, near, far);

        // A nats-server sends a routed reply of its own client to no spoke, but passes on that of another spoke.
        RawNatsClient sibling = start(Kind.REFERENCE, remote(doesHubDial ? port + 3 : port, ""));
        sibling.answer("watched");
        near.subscribe("watched");
        awaitPath(near, sibling);
        awaitPath(far, near);
        assertThat(request(far, "watched", "").headerBytes()).isZero();

        far.answer("late");
        awaitPath(near, far);
        awaitPath(hub, near);
        assertThat(request(hub, "late", "").headerBytes() == 0)
                .as("%s", Difference.GATEWAY_INTEREST_AT_HUB)
                .isEqualTo(kind == Kind.OURS);
    }

    @Test
    void shouldPassAMessageOfAHubToAGatewayOnOneNode() throws Exception {
        RawNatsClient hub = start(Kind.REFERENCE, leafPort(port, ""));
        RawNatsClient far = start(Kind.REFERENCE, gateway("far", port + 1, "near", port + 2, ""));
        TestCluster near = cluster(3, node -> remote(port, "") + gateway("near", port + 2 + node, "far", port + 1, ""));
        List<RawNatsClient> clients = new ArrayList<>(List.of(far, hub));
        for (TestNode node : near.nodes()) {
            clients.add(connect(node));
        }

        assertReceivedOnce(hub, clients, hub);
        assertReceivedOnce(far, clients, clients.get(2));
        assertReceivedOnce(clients.get(2), clients, clients.get(2));

        near.nodes().stream()
                .filter(node -> node.page("/leafz").toString().contains("\"served\""))
                .findAny()
                .orElseThrow()
                .stopAbruptly();
        assertReceivedOnce(hub, List.of(far), hub);
    }

    @ParameterizedTest
    @CsvSource({"REFERENCE, '', REFERENCE", "OURS, '', REFERENCE", "REFERENCE, isolate: true, OURS"})
    void shouldPassNothingBetweenAHubAndAnotherOfItsSpokes(Kind hubKind, String ofHub, Kind farKind) throws Exception {
        RawNatsClient hub = start(hubKind, leafPort(port, ofHub));
        TestNode node = cluster(1, index -> remote(port, "") + gateway("near", port + 2, "far", port + 1, ""))
                .nodes()
                .get(0);
        RawNatsClient near = connect(node);
        String ofFar = SYSTEM + gateway("far", port + 1, "near", port + 2, "");
        int kept = started.size();
        RawNatsClient far = start(farKind, ofFar + remote(port, ""));
        await().until(() -> List.of("/outbound_gateways/far", "/inbound_gateways/far").stream()
                .noneMatch(link -> node.page("/gatewayz").at(link).isMissingNode()));
        awaitPath(far, near);
        awaitPath(near, far);
        awaitPath(far, hub);
        awaitPath(hub, far);
        awaitPath(near, hub);

        assertReceivedOnce(hub, List.of(far, hub), hub);

        while (started.size() > kept) {
            started.pop().close();
        }
        awaitPath(hub, start(Kind.REFERENCE, ofFar));
    }

    /** With nats-server as both spokes, the third cluster also gets two copies, and the other messages circulate. */
    @ParameterizedTest
    @CsvSource({"OURS, '', false", "REFERENCE, isolate: true, false", "REFERENCE, isolate: true, true"})
    void shouldJoinAHubWithTwoSpokesToAThirdCluster(Kind hubKind, String ofHub, boolean hasTwoServers)
            throws Exception {
        RawNatsClient hub = start(hubKind, leafPort(port, ofHub) + (hasTwoServers ? hubServer(0) : ""));
        if (hasTwoServers) {
            awaitPath(hub, start(hubKind, leafPort(port + 1, ofHub) + hubServer(1)));
        }
        RawNatsClient third = start(Kind.REFERENCE, member(2, 3));
        RawNatsClient east = start(Kind.OURS, member(0, 3) + remote(port, ""));
        RawNatsClient west = start(Kind.OURS, member(1, 3) + remote(hasTwoServers ? port + 1 : port, ""));
        awaitPaths(List.of(east, west, third));
        awaitPaths(List.of(east, hub));
        awaitPaths(List.of(west, hub));

        awaitCopies(hub, Map.of(third, 2));
        int atSpoke = hasTwoServers ? 2 : 1; // these might be two hubs with one name
        awaitCopies(hub, Map.of(hub, 1, east, atSpoke, west, atSpoke, third, 2));
        awaitCopies(third, Map.of(hub, 1, east, atSpoke));
        third.answer("service");
        await().until(() -> request(hub, "service", "").headerBytes() == 0);
    }

    @Test
    void shouldPassTheMessagesOfAHubToASpokeWhoseOwnLinkDeniesThem() throws Exception {
        RawNatsClient hub = start(Kind.REFERENCE, leafPort(port, ""));
        RawNatsClient east = start(Kind.OURS, member(0, 2) + remote(port, ""));
        RawNatsClient west = start(Kind.OURS, member(1, 2) + remote(port, "deny_imports: '*'"));
        awaitPaths(List.of(east, west));
        awaitPaths(List.of(east, hub));
        awaitPath(west, hub);

        awaitCopies(hub, Map.of(hub, 1, east, 1, west, 1));
    }

    @ParameterizedTest
    @EnumSource
    void shouldPassOnTheMessagesOfTwoHubsWithOneName(Kind kind) throws Exception {
        String named =
                "cluster { name: hub, listen: '127.0.0.1:%d', " + (kind == Kind.OURS ? "nats_routes: true }" : "}");
        RawNatsClient first = start(kind, leafPort(port, "") + named.formatted(port + 2));
        RawNatsClient second = start(kind, leafPort(port + 1, "") + named.formatted(port + 3));
        RawNatsClient east = start(Kind.OURS, member(0, 2) + remote(port, ""));
        RawNatsClient west = start(Kind.OURS, member(1, 2) + remote(port + 1, ""));
        awaitPaths(List.of(east, west));
        awaitPaths(List.of(east, first));
        awaitPaths(List.of(west, second));

        // See Difference.GATEWAY_INTEREST_AT_HUB: two clusters of nats-servers with one name might be one hub.
        awaitCopies(first, Map.of(east, 1, west, 1, second, kind == Kind.OURS ? 1 : 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetNoMessageCirculateThroughTwoHubsWithTwoSpokesEach(boolean doHubsDial) throws Exception {
        List<RawNatsClient> spokes = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            spokes.add(start(
                    Kind.OURS, member(i, 4) + (doHubsDial ? leafPort(port + i, "") : remote(port + i / 2, ""))));
        }
        List<RawNatsClient> hubs = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            List<String> both = List.of(entry(port + 2 * i, "hub: true"), entry(port + 2 * i + 1, "hub: true"));
            hubs.add(
                    start(Kind.REFERENCE, doHubsDial ? "leafnodes { remotes: " + both + " }" : leafPort(port + i, "")));
        }
        awaitPaths(spokes);
        for (int i = 0; i < 4; i++) {
            awaitPaths(List.of(spokes.get(i), hubs.get(i / 2)));
        }

        awaitCopies(hubs.get(0), Map.of(spokes.get(0), 1, spokes.get(1), 1, spokes.get(2), 2, spokes.get(3), 2));
    }

    @Test
    void shouldKeepOneLinkToASpokeThatAllNodesDial() throws Exception {
        RawNatsClient spoke = start(Kind.REFERENCE, leafPort(port, ""));
        TestCluster hub = cluster(3, node -> "jetstream {}\n" + remote(port, "hub: true"));
        TestNode linked = await().during(Duration.ofSeconds(2))
                .until(
                        () -> hub.nodes().stream()
                                .filter(node ->
                                        !node.page("/leafz").path("leafs").isEmpty())
                                .toList(),
                        nodes -> nodes.size() == 1)
                .get(0);
        RawNatsClient client = connect(hub.nodes().get(hub.nodes().indexOf(linked) == 0 ? 1 : 0));

        assertLinked(spoke, client);
        assertStoredOnce(spoke, client);
        linked.stopAbruptly();
        awaitPath(spoke, client);
    }

    /** At least one hub has no link to the leader, and one node has no link at all. */
    @Test
    void shouldServeHubsThatDialDifferentNodes() throws Exception {
        TestCluster spoke = cluster(
                3,
                node -> "jetstream { domain: spoke }, mappings { 'm.*': 'mapped.$1' }\n"
                        + leafPort(port + node, "no_advertise: true"));
        List<RawNatsClient> clients = new ArrayList<>();
        for (TestNode node : spoke.nodes()) {
            clients.add(connect(node));
        }
        for (int i = 0; i < 2; i++) {
            String name = "hub" + i;
            RawNatsClient hub = start(
                    Kind.REFERENCE,
                    "jetstream { domain: %s, store_dir: '%s' }\n".formatted(name, directory.resolve(name))
                            + remote(port + i, "hub: true"));
            for (RawNatsClient client : clients) {
                assertLinked(hub, client);
            }
            assertReceivedOnce(hub, clients, hub);
            assertStoredOnce(hub, clients.get(0), name);
            assertDelivered(hub, name);
            assertMappedOnce(hub, clients.get(2), name);
            assertMirrored(hub, clients.get(0), name);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldRepeatNoMessageOfAHubWithAUserForEachLink(int links) throws Exception {
        TestCluster spoke = cluster(3, node -> THREE_USERS + leafPort(port + node, "no_advertise: true"));
        RawNatsClient hub = startHubAs(List.of("a", "b", "c").subList(0, links));
        List<RawNatsClient> clients = new ArrayList<>();
        for (TestNode node : spoke.nodes()) {
            clients.add(closing(RawNatsClient.logIn(node.clientPort(), "a", "pw")));
        }
        await().until(() -> linkedNodes(spoke) == links);

        for (RawNatsClient client : clients) {
            assertLinked(hub, client);
        }
        assertStoredOnce(hub, clients.get(0));
        assertDelivered(hub, "once");

        TestNode serving = spoke.nodes().stream()
                .filter(node -> node.page("/leafz").toString().contains("\"served\""))
                .findAny()
                .orElseThrow();
        clients.remove(spoke.nodes().indexOf(serving));
        serving.stopAbruptly();
        assertStoredOnce(hub, clients.get(0), "after");
    }

    @Test
    void shouldRepeatNoMessageOfAHubWhileItsUserGetsPermissionsNodeByNode() throws Exception {
        TestCluster spoke = cluster(3, node -> THREE_USERS + leafPort(port + node, "no_advertise: true"));
        RawNatsClient hub = startHubAs(List.of("b", "b"));
        RawNatsClient client = closing(RawNatsClient.logIn(spoke.nodes().get(0).clientPort(), "a", "pw"));
        UnaryOperator<String> restrict =
                text -> text.replace("user: b,", "user: b, permissions { publish { deny: x } },");
        await().until(() -> linkedNodes(spoke) == 2);

        spoke.nodes().get(0).reload(restrict);
        await().during(Duration.ofSeconds(3)).until(() -> linkedNodes(spoke) == 1); // the hub dials each second
        assertLinked(hub, client);
        assertStoredOnce(hub, client, "during");

        spoke.nodes().get(1).reload(restrict);
        await().until(() -> linkedNodes(spoke) == 2);
        assertLinked(hub, client);
        assertStoredOnce(hub, client, "after");
    }

    /** The hub dials one node with each user. */
    private RawNatsClient startHubAs(List<String> users) throws Exception {
        List<String> remotes = IntStream.range(0, users.size())
                .mapToObj(i -> "{ url: 'nats://%s:pw@127.0.0.1:%d', hub: true }".formatted(users.get(i), port + i))
                .toList();
        return start(Kind.REFERENCE, "leafnodes { remotes: %s }".formatted(remotes));
    }

    private static long linkedNodes(TestCluster spoke) {
        return spoke.nodes().stream()
                .filter(node -> !node.page("/leafz").path("leafs").isEmpty())
                .count();
    }

    @Test
    void shouldRepeatNoMessageWhileAHubGainsAndLosesLinks() throws Exception {
        TestCluster spoke = cluster(3, node -> "jetstream {}\n" + leafPort(port + node, "no_advertise: true"));
        String hubCluster =
                "cluster { name: hub, listen: '127.0.0.1:%d', routes: ['nats://127.0.0.1:" + (port + 3) + "'] }\n";
        RawNatsClient hub = start(Kind.REFERENCE, hubCluster.formatted(port + 3) + remote(port, "hub: true"));
        RawNatsClient client = connect(spoke.nodes().get(1));
        var down = client.subscribe("down");
        var up = hub.subscribe("up");
        assertLinked(hub, client);

        reference(hubCluster.formatted(port + 4) + remote(port + 1, "hub: true"));
        var ownLink = CompletableFuture.runAsync(() -> await().until(
                        () -> !spoke.nodes().get(1).page("/leafz").path("leafs").isEmpty()));
        await().pollInterval(Duration.ofMillis(1))
                .during(Duration.ofMillis(500))
                .until(() -> {
                    hub.publishText("down", null, Nuid.next());
                    client.publishText("up", null, Nuid.next());
                    return ownLink.isDone();
                });
        ownLink.join();
        assertLinked(hub, client);
        for (var received : List.of(down, up)) {
            assertThat(received)
                    .extracting(each -> each.payload().toStringUtf8())
                    .isNotEmpty()
                    .doesNotHaveDuplicates();
        }
        assertStoredOnce(hub, client, "before");

        spoke.nodes().get(0).stopAbruptly();
        RawNatsClient unlinked = connect(spoke.nodes().get(2));
        assertLinked(hub, unlinked);
        assertStoredOnce(hub, unlinked, "after");
    }

    @Test
    void shouldApplyTheImportsQueueGroupsAndPermissionsOfAHubOnANodeWithoutALink() throws Exception {
        TestCluster spoke = cluster(3, node -> EDGE_AND_SHOP + leafPort(port + node, "no_advertise: true"));
        String login = "{ url: 'nats://%s:pw@127.0.0.1:%d', hub: %s }";
        RawNatsClient hub = start(
                Kind.REFERENCE,
                "leafnodes { remotes: [%s, %s] }"
                        .formatted(login.formatted("hub", port, true), login.formatted("hub", port + 1, true)));
        RawNatsClient leaf = start(
                Kind.REFERENCE, "leafnodes { remotes: [%s] }".formatted(login.formatted("edge", port + 2, false)));
        int unlinked = spoke.nodes().get(2).clientPort();
        RawNatsClient edge = closing(RawNatsClient.logIn(unlinked, "edge", "pw"));
        RawNatsClient shop = closing(RawNatsClient.logIn(unlinked, "shop", "pw"));
        await().until(() -> spoke.nodes().stream()
                .allMatch(node -> node.page("/leafz").path("leafs").size() == 1));
        assertLinked(hub, edge);
        assertLinked(hub, leaf);

        assertPassedOnce(shop, "shop.news", hub);
        assertPassedOnce(hub, "edge.news", shop);
        hub.answer("edge.ask");
        assertPassedOnce(shop, "edge.ask", hub);
        assertThat(request(shop, "edge.ask", "").headerBytes()).isZero();
        shop.answer("shop.ask");
        assertPassedOnce(hub, "shop.ask", shop);
        assertThat(request(hub, "shop.ask", "").headerBytes()).isZero();

        assertPassedOnce(hub, "down workers", edge);
        assertPassedOnce(hub, "far workers", leaf);
        assertPassedOnce(edge, "up workers", hub);
        assertPassedOnce(leaf, "high workers", hub);

        var atHub = hub.subscribe("*.plan");
        var atEdge = edge.subscribe("*.plan");
        awaitPath(edge, hub);
        awaitPath(hub, edge);
        edge.publishText("secret.plan", null, "");
        hub.publishText("local.plan", null, "");
        awaitPath(edge, hub);
        awaitPath(hub, edge);
        assertThat(atHub).extracting(RawNatsClient.RawMessage::subject).containsExactly("local.plan");
        assertThat(atEdge).extracting(RawNatsClient.RawMessage::subject).containsExactly("secret.plan");

        spoke.nodes().get(0).reload(text -> text.replace("secret.>", "other.>"));
        spoke.nodes().get(1).reload(text -> text.replace("secret.>", "other.>"));
        assertPassedOnce(edge, "secret.news", hub);
    }

    @Test
    void shouldKeepABorrowedLinkWhileTheNodeRefusesAnOwnOne() throws Exception {
        String account =
                "accounts { A { users: [{ user: a, password: pw }], limits { max_leafnodes: 1 } } }, no_auth_user: a\n";
        TestCluster spoke = cluster(3, node -> account + leafPort(port + node, "no_advertise: true"));
        String hubCluster = "cluster { name: hub, listen: '127.0.0.1:%d' }\n";
        RawNatsClient hub = start(Kind.REFERENCE, hubCluster.formatted(port + 3) + remote(port, "hub: true"));
        RawNatsClient client = connect(spoke.nodes().get(1));
        var up = hub.subscribe("up");
        assertLinked(hub, client);

        ReferenceServer refused = reference(hubCluster.formatted(port + 4) + remote(port + 1, "hub: true"));
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            client.publishText("up", null, "");
            RawNatsClient.take(up, "each message");
            return refused.log().contains("maximum account active connections");
        });
    }

    @Test
    void shouldServeTheStreamingClientsOfARestrictedHubWhileTheLeaderHasNoLink() throws Exception {
        String users = """
                authorization { timeout: 30, users: [
                  { user: hub, password: pw, permissions { channels { publish: "hub.*", subscribe: "hub.*" } } }
                ] }
                """;
        TestCluster spoke = closing(
                TestCluster.startWith(node -> users + leafPort(port + node, "no_advertise: true"), 3, List.of()));
        TestNode follower = spoke.awaitFollower();
        int dialled = port + spoke.nodes().indexOf(follower);
        ReferenceServer hub = reference(
                "leafnodes { remotes: [{ url: 'nats://hub:pw@127.0.0.1:%d', hub: true }] }".formatted(dialled));
        await().until(() -> follower.page("/leafz").toString().contains("\"served\""));
        RawStanClient client = closing(new RawStanClient(hub.port(), spoke.clusterId()));
        assertThat(client.connect("far").getError()).isEmpty();
        RawSession session = new RawSession(client, "far");

        RawSubscription own = session.subscribe("hub.a", options -> options.setMaxInFlight(1));
        session.publish("hub.a", "one", "two");
        own.awaitNew("one");
        own.ack(1);
        own.awaitNew("two");
        assertThat(session.refusedSubscribe("secret", options -> options)).isEqualTo(StanErrors.NOT_PERMITTED);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverToAHubOnASubjectThatItDoesNotImport(Kind kind) throws Exception {
        RawNatsClient hub = start(Kind.REFERENCE, leafPort(port, ""));
        String store = kind == Kind.OURS ? "" : "store_dir: '" + directory + "'";
        RawNatsClient otherHub = start(Kind.REFERENCE, leafPort(port + 1, ""));
        String deny = "deny_imports: 'up.>'";
        RawNatsClient spoke = start(
                kind,
                "jetstream { domain: edge, %s }, leafnodes { remotes: [%s, %s] }"
                        .formatted(store, entry(port, deny), entry(port + 1, deny)));
        var foreign = otherHub.subscribe("up.*");
        awaitPath(spoke, otherHub);
        assertStoredOnce(hub, spoke);
        var local = spoke.subscribe("up.*");
        var pushed = hub.subscribe("up.push");
        var pulled = hub.subscribe("up.pull");
        awaitPath(spoke, hub);

        String api = "$JS.edge.API.CONSUMER.";
        request(hub, api + "CREATE.S.push", "{\"stream_name\":\"S\",\"config\":{\"deliver_subject\":\"up.push\"}}");
        request(hub, api + "CREATE.S.pull", "{\"stream_name\":\"S\",\"config\":{\"ack_policy\":\"explicit\"}}");
        hub.publishText(api + "MSG.NEXT.S.pull", "up.pull", "");

        assertThat(RawNatsClient.take(pushed, "a pushed message").headerBytes()).isZero();
        assertThat(RawNatsClient.take(pulled, "a pulled message").headerBytes()).isZero();
        awaitPath(hub, spoke);
        awaitPath(spoke, otherHub);
        assertThat(List.of(local.isEmpty(), foreign.isEmpty()))
                .as("%s", Difference.DELIVERY_TO_DENIED_IMPORT)
                .containsOnly(kind == Kind.OURS);
    }

    @ParameterizedTest
    @EnumSource
    void shouldAnswerAHubForAnImportedServiceOnASubjectThatItDoesNotImport(Kind kind) throws Exception {
        RawNatsClient hub = start(Kind.REFERENCE, leafPort(port, ""));
        String accounts = """
                accounts {
                  EDGE { users: [{ user: edge, password: pw }], imports: [{ service: { account: SHOP, subject: price } }] }
                  SHOP { users: [{ user: shop, password: pw }], exports: [{ service: price }] }
                }
                no_auth_user: shop
                """;
        start(kind, accounts + remote(port, "account: EDGE, deny_imports: 'up.>'"))
                .answer("price");
        var answers = hub.subscribe("up.answer");

        await().until(() -> {
            hub.publishText("price", "up.answer", "");
            return answers.stream().anyMatch(answer -> answer.headerBytes() == 0);
        });
    }

    @Test
    void shouldPushOnADeniedSubjectThroughNodesWithOtherAddressesForTheHub() throws Exception {
        RawNatsClient hub = start(Kind.REFERENCE, leafPort(port, ""));
        String settings = "jetstream { domain: edge }, leafnodes { remotes: [{ urls: %s, deny_imports: 'up.>' }] }";
        TestCluster spoke = cluster(3, node -> settings.formatted(LinkKind.urls(List.of(port, port + 1 + node))));
        assertStoredOnce(hub, connect(spoke.awaitLeader()));
        var pushed = hub.subscribe("up.push");
        request(
                hub,
                "$JS.edge.API.CONSUMER.CREATE.S.push",
                "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"push\",\"deliver_subject\":\"up.push\"}}");
        RawNatsClient.take(pushed, "a pushed message");

        spoke.awaitLeader().stop();
        request(connect(spoke.awaitLeader()), "s.later", "");

        await().until(() ->
                pushed.stream().anyMatch(message -> message.subject().equals("s.later")));
    }

    @ParameterizedTest
    @CsvSource({
        "REFERENCE, isolate: true, REFERENCE, ''",
        "OURS, isolate: true, REFERENCE, ''",
        "OURS, '', REFERENCE, request_isolation: true",
        "REFERENCE, '', OURS, request_isolation: true"
    })
    void shouldHideOtherLeafNodesFromAnIsolatedOne(Kind hubKind, String ofHub, Kind spokeKind, String ofSpoke)
            throws Exception {
        RawNatsClient hub = start(hubKind, leafPort(port, ofHub));
        RawNatsClient isolated = start(spokeKind, remote(port, ofSpoke));
        RawNatsClient other = start(Kind.REFERENCE, remote(port, ""));

        assertHidden(other, hub, isolated);
        assertLinked(hub, isolated);
        if (ofHub.isEmpty()) {
            awaitPath(other, isolated);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldHideItsLeafNodesFromAnIsolatedRemote(Kind kind) throws Exception {
        RawNatsClient hub = start(Kind.REFERENCE, leafPort(port, ""));
        RawNatsClient middle = start(kind, leafPort(port + 1, "remotes: [" + entry(port, "isolate: true") + "]"));
        RawNatsClient spoke = start(Kind.REFERENCE, remote(port + 1, ""));

        assertHidden(spoke, middle, hub);
        awaitPath(spoke, hub);
    }

    @Test
    void shouldServeTheSpokesThatOneNodeDialsOnAllNodes() throws Exception {
        RawNatsClient first = start(Kind.REFERENCE, leafPort(port, ""));
        RawNatsClient second = start(Kind.REFERENCE, leafPort(port + 1, ""));
        TestCluster hub = cluster(3, node -> "jetstream {}\n" + (node < 2 ? remote(port + node, "hub: true") : ""));
        RawNatsClient client = connect(hub.nodes().get(2));

        assertLinked(first, second);
        assertLinked(first, client);
        assertStoredOnce(first, client);
        assertThat(hub.nodes().get(0).page("/leafz").at("/leafs/0/is_spoke").asText())
                .isEqualTo("false");
    }

    @ParameterizedTest
    @EnumSource
    void shouldBeTheSpokeOfAHubThatDialsEachNode(Kind kind) throws Exception {
        String asHub = "hub: true, ignore_discovered_servers: " + (kind == Kind.REFERENCE);
        TestCluster spoke = cluster(3, node -> "jetstream {}\n" + leafPort(port + node, ""));
        RawNatsClient hub = start(
                kind,
                "leafnodes { remotes: %s }"
                        .formatted(List.of(entry(port, asHub), entry(port + 1, asHub), entry(port + 2, asHub))));

        for (TestNode node : spoke.nodes()) {
            assertLinked(hub, connect(node));
            assertThat(node.page("/leafz").at("/leafs/0/is_spoke").asBoolean()).isTrue();
        }
        assertLinked(connect(spoke.nodes().get(0)), connect(spoke.nodes().get(1)));
        assertStoredOnce(hub, connect(spoke.nodes().get(0)));
    }

    /** Only the proxy knows the host, whose name Java cannot verify. */
    @ParameterizedTest
    @CsvSource({"http, nats", "https, tls", "http, wss"})
    void shouldDialThroughAnHttpProxy(String proxyScheme, String scheme) throws Exception {
        TestCertificate root = TestCertificate.authority("CN=root").selfSigned();
        TestCertificate ofProxy =
                TestCertificate.of("CN=proxy").forHost("localhost").signedBy(root);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {
                    new CertificateSelector(
                            List.of(new CertifiedKey(ofProxy.pair().getPrivate(), List.of(ofProxy.certificate()))))
                },
                null,
                null);
        boolean isSecure = proxyScheme.equals("https");
        ConnectProxy proxy = closing(
                new ConnectProxy(isSecure ? context.getServerSocketFactory() : ServerSocketFactory.getDefault()));
        String tls =
                tls(root, pair(TestCertificate.of("CN=hub").forHost("nats_hub").signedBy(root)));
        RawNatsClient hub = start(
                Kind.REFERENCE,
                leafPort(port, scheme.equals("tls") ? tls : "")
                        + "websocket { listen: '127.0.0.1:%d', %s }".formatted(port + 1, tls));

        RawNatsClient spoke = start(
                Kind.OURS,
                "leafnodes { remotes: [{ url: '%s://nats_hub:%d', proxy { url: '%s://localhost:%d', username: u, password: p, %s }, %s }] }"
                        .formatted(
                                scheme,
                                scheme.equals("wss") ? port + 1 : port,
                                proxyScheme,
                                proxy.port(),
                                isSecure ? tls(root, "") : "",
                                scheme.equals("nats") ? "" : tls(root, "")));

        assertLinked(hub, spoke);
    }

    @Test
    void shouldVerifyAHostNameWithAnUnderscore() throws Exception {
        X509Certificate[] chain = {
            TestCertificate.of("CN=hub").forHost("nats_hub").selfSigned().certificate()
        };

        HostNames.verify(chain, "NATS_hub");
        assertThatThrownBy(() -> HostNames.verify(chain, "nats_other")).hasMessageContaining("nats_other");
    }

    @Test
    void shouldPresentTheCertificateOfTheAuthorityThatTheHubNames() throws Exception {
        TestCertificate root = TestCertificate.authority("CN=root").selfSigned();
        String valid = pair(TestCertificate.of("CN=valid").signedBy(root));
        String foreign = pair(TestCertificate.of("CN=foreign").selfSigned());
        RawNatsClient hub = start(Kind.REFERENCE, leafPort(port, tls(root, valid + ", verify: true")));

        assertLinked(
                hub,
                start(
                        Kind.OURS,
                        remote(port, tls(root, "insecure: true, certs: [{%s}, {%s}]".formatted(foreign, valid)))));
    }

    /** No certificate names a host, so each side needs {@code insecure} to dial. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAcceptOnlyAGatewayWhoseVerifiedCertificateNamesTheUser(boolean isImpostorSigned) throws Exception {
        TestCertificate root = TestCertificate.authority("CN=root").selfSigned();
        String mapped = "authorization { user: 'CN=gateway' }, "
                + tls(
                        root,
                        "insecure: true, verify_and_map: true, "
                                + pair(TestCertificate.of("CN=gateway").signedBy(root)));
        TestCertificate wrong = isImpostorSigned
                ? TestCertificate.of("CN=other").signedBy(root)
                : TestCertificate.of("CN=gateway")
                        .signedBy(TestCertificate.authority("CN=root").selfSigned());
        TestNode near = cluster(1, node -> gateway("near", port, "far", port + 1, mapped))
                .nodes()
                .get(0);
        RawNatsClient far = start(Kind.REFERENCE, gateway("far", port + 1, "near", port, mapped));
        ReferenceServer impostor =
                reference(gateway("impostor", port + 2, "near", port, tls(root, "insecure: true, " + pair(wrong))));

        assertLinked(connect(near), far);
        impostor.awaitLog("Gateway connection closed");
        assertThat(near.page("/gatewayz").toString()).contains("far").doesNotContain("impostor");
    }

    @Test
    void shouldDialAnInsecureRoute() throws Exception {
        TestCertificate root = TestCertificate.authority("CN=root").selfSigned();
        String block = "cluster { name: c, listen: '127.0.0.1:%d', "
                + tls(
                        root,
                        "insecure: true, " + pair(TestCertificate.of("CN=route").signedBy(root))) + ", %s }";

        assertLinked(
                start(Kind.REFERENCE, block.formatted(port, "")),
                start(
                        Kind.OURS,
                        block.formatted(port + 1, "nats_routes: true, routes: ['nats://127.0.0.1:" + port + "']")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCacheAnAccountOfTheHubUntilItIsDeleted(boolean missesDeletion) throws Exception {
        TestOperator system = new TestOperator();
        TestOperator shop = system.withNewAccount();
        String common = TestCluster.LONG_LOGIN_TIMEOUT
                + "operator: %s, system_account: %s\n".formatted(system.operatorJwt(""), system.accountId());
        ReferenceServer hub = reference(common
                + leafPort(port, "")
                + "resolver { type: full, allow_delete: true, dir: '%s' }, resolver_preload { %s: %s, %s: %s }"
                        .formatted(
                                directory.resolve("full"),
                                system.accountId(),
                                system.accountJwt(),
                                shop.accountId(),
                                shop.accountJwt()));
        String settings = common
                + "resolver { type: cache, ttl: '%s', dir: '%s' }\n"
                        .formatted(missesDeletion ? "1s" : "2m", directory.resolve("cache"))
                + remote(
                        port,
                        "deny_imports: '%s', account: %s, credentials: %s"
                                .formatted(
                                        missesDeletion ? "$SYS.REQ.CLAIMS.DELETE" : "other",
                                        system.accountId(),
                                        file(new String(system.credentials(), UTF_8))));
        int spoke = cluster(1, node -> settings).nodes().get(0).clientPort();

        Connection client =
                await().ignoreException(IOException.class).until(() -> logIn(spoke, shop), Objects::nonNull);
        assertThat(directory.resolve("cache/" + shop.accountId() + ".jwt")).exists();
        logIn(hub.port(), system)
                .request(
                        "$SYS.REQ.CLAIMS.DELETE",
                        system.deletion(Instant.now().getEpochSecond(), shop.accountId())
                                .getBytes(UTF_8),
                        TIMEOUT);

        await().until(() -> client.getStatus() != Connection.Status.CONNECTED);
        assertThatThrownBy(() -> logIn(spoke, shop)).isInstanceOf(IOException.class);
    }

    private Connection logIn(int clientPort, TestOperator account) throws Exception {
        return closing(Nats.connect(new Options.Builder()
                .server("nats://127.0.0.1:" + clientPort)
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .authHandler(Nats.staticCredentials(account.credentials()))
                .build()));
    }

    /** A duplicate would arrive in place of one of the next messages. */
    private static void assertLinked(RawNatsClient one, RawNatsClient other) throws IOException {
        for (RawNatsClient from : List.of(one, other)) {
            RawNatsClient to = from.equals(one) ? other : one;
            String subject = Nuid.next();
            var received = to.subscribe(subject);
            to.answer(subject);
            awaitPath(from, to);
            awaitPath(to, from);
            for (int i = 0; i < 20; i++) {
                assertThat(request(from, subject, "m" + i).headerBytes()).isZero();
                assertThat(RawNatsClient.take(received, "a message").payload().toStringUtf8())
                        .isEqualTo("m" + i);
            }
        }
    }

    /** @param middle a client of the server through which the interest of the subscribers reaches the publisher */
    private static void assertReceivedOnce(
            RawNatsClient publisher, List<RawNatsClient> subscribers, RawNatsClient middle) throws IOException {
        String subject = Nuid.next();
        List<BlockingQueue<RawNatsClient.RawMessage>> queues = new ArrayList<>();
        for (RawNatsClient subscriber : subscribers) {
            queues.add(subscriber.subscribe(subject));
            awaitPath(middle, subscriber);
        }
        awaitPath(publisher, middle);
        for (int i = 0; i < 20; i++) {
            publisher.publishText(subject, null, "m" + i);
            for (var received : queues) {
                assertThat(RawNatsClient.take(received, "a message").payload().toStringUtf8())
                        .isEqualTo("m" + i);
            }
        }
    }

    /** @param subscription a subject, perhaps followed by a queue group */
    private static void assertPassedOnce(RawNatsClient from, String subscription, RawNatsClient to) throws IOException {
        String subject = subscription.split(" ", 2)[0];
        var received = to.subscribe(subscription);
        await().until(() -> {
            from.publishText(subject, null, "");
            return !received.isEmpty();
        });
        for (int i = 0; i < 20; i++) {
            from.publishText(subject, null, "m" + i);
        }
        await().untilAsserted(() -> assertThat(
                        received.stream().filter(each -> each.payload().size() > each.headerBytes()))
                .hasSize(20)
                .doesNotHaveDuplicates());
    }

    /** Waits until each subscriber gets this number of copies of ten messages in a row. A surplus copy would arrive among the later ones. */
    private static void awaitCopies(RawNatsClient publisher, Map<RawNatsClient, Integer> copies) throws IOException {
        String subject = Nuid.next();
        Map<RawNatsClient, BlockingQueue<RawNatsClient.RawMessage>> queues = new HashMap<>();
        for (RawNatsClient subscriber : copies.keySet()) {
            queues.put(subscriber, subscriber.subscribe(subject));
        }
        List<String> sent = new ArrayList<>();
        await().untilAsserted(() -> {
            sent.add(Nuid.next());
            publisher.publishText(subject, null, sent.get(sent.size() - 1));
            assertThat(sent).hasSizeGreaterThan(20);
            for (String earlier : sent.subList(sent.size() - 20, sent.size() - 10)) {
                queues.forEach((subscriber, received) -> assertThat(received.stream()
                                .filter(message ->
                                        message.payload().toStringUtf8().equals(earlier))
                                .count())
                        .isEqualTo((long) copies.get(subscriber)));
            }
        });
    }

    private static void awaitPaths(List<RawNatsClient> clients) throws IOException {
        for (RawNatsClient from : clients) {
            for (RawNatsClient to : clients) {
                awaitPath(from, to);
            }
        }
    }

    private static void assertHidden(RawNatsClient subscriber, RawNatsClient middle, RawNatsClient publisher)
            throws IOException {
        String subject = Nuid.next();
        subscriber.answer(subject);
        subscriber.send("SUB " + subject + " workers 999");
        awaitPath(middle, subscriber);
        awaitPath(publisher, middle);
        assertThat(request(publisher, subject, "").payload().toStringUtf8()).contains("503");
    }

    private static void assertStoredOnce(RawNatsClient publisher, RawNatsClient admin) throws IOException {
        assertStoredOnce(publisher, admin, "once");
    }

    private static void assertStoredOnce(RawNatsClient publisher, RawNatsClient admin, String token)
            throws IOException {
        request(admin, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s.*\"]}");
        var acks = publisher.subscribe("acks." + token);
        await().until(() -> {
            publisher.publishText("s.probe", "acks." + token, "");
            return acks.stream().anyMatch(ack -> ack.headerBytes() == 0);
        });
        for (int i = 0; i < 10; i++) {
            request(publisher, "s." + token, "m" + i);
        }
        assertThat(request(admin, "$JS.API.STREAM.INFO.S", "{\"subjects_filter\":\"s.%s\"}".formatted(token))
                        .payload()
                        .toStringUtf8())
                .contains("\"s.%s\":10".formatted(token));
    }

    /** The hub reads the messages of {@link #assertStoredOnce} with a push consumer and with a pull. */
    private static void assertDelivered(RawNatsClient hub, String token) throws IOException {
        String config = "{\"stream_name\":\"S\",\"config\":{\"ack_policy\":\"explicit\",\"filter_subject\":\"s." + token
                + "\"%s}}";
        var pushed = hub.subscribe("push." + token);
        var pulled = hub.subscribe("pull." + token);
        request(
                hub,
                "$JS.spoke.API.CONSUMER.CREATE.S.push" + token,
                config.formatted(",\"deliver_subject\":\"push." + token + "\""));
        request(hub, "$JS.spoke.API.CONSUMER.CREATE.S.pull" + token, config.formatted(""));
        hub.publishText("$JS.spoke.API.CONSUMER.MSG.NEXT.S.pull" + token, "pull." + token, "10");
        for (var received : List.of(pushed, pulled)) {
            for (int i = 0; i < 10; i++) {
                assertThat(RawNatsClient.take(received, "a delivery").payload().toStringUtf8())
                        .isEqualTo("m" + i);
            }
        }
    }

    private static void assertMappedOnce(RawNatsClient hub, RawNatsClient client, String token) throws IOException {
        var received = client.subscribe("mapped." + token);
        awaitPath(hub, client);
        for (int i = 0; i < 10; i++) {
            hub.publishText("m." + token, null, "m" + i);
            assertThat(RawNatsClient.take(received, "a message").payload().toStringUtf8())
                    .isEqualTo("m" + i);
        }
    }

    private static void assertMirrored(RawNatsClient hub, RawNatsClient admin, String domain) throws IOException {
        request(hub, "$JS.API.STREAM.CREATE.origin", "{\"name\":\"origin\"}");
        request(hub, "origin", "");
        request(
                admin,
                "$JS.API.STREAM.CREATE." + domain,
                "{\"name\":\"%1$s\",\"mirror\":{\"name\":\"origin\",\"external\":{\"api\":\"$JS.%1$s.API\"}}}"
                        .formatted(domain));
        await().until(() -> request(admin, "$JS.API.STREAM.INFO." + domain, "")
                .payload()
                .toStringUtf8()
                .contains("\"messages\":1,"));
    }

    private static RawNatsClient.RawMessage request(RawNatsClient client, String subject, String body)
            throws IOException {
        String inbox = "_INBOX." + Nuid.next();
        var replies = client.subscribe(inbox);
        client.publishText(subject, inbox, body);
        return RawNatsClient.take(replies, "a reply");
    }

    /** Afterwards, the sender's server also knows the earlier subscriptions of the receiver. */
    private static void awaitPath(RawNatsClient from, RawNatsClient to) throws IOException {
        String subject = Nuid.next();
        var received = to.subscribe(subject);
        await().until(() -> {
            from.publishText(subject, null, "");
            return !received.isEmpty();
        });
    }

    private RawNatsClient start(Kind kind, String settings) throws Exception {
        return kind == Kind.OURS
                ? connect(cluster(1, node -> settings).nodes().get(0))
                : closing(RawNatsClient.connect(reference(settings).port()));
    }

    private ReferenceServer reference(String settings) throws Exception {
        return closing(ReferenceServer.start(ReferenceServer.Version.LATEST, "server-" + started.size(), settings));
    }

    private TestCluster cluster(int size, IntFunction<String> settings) throws IOException {
        return closing(TestCluster.startWith(node -> settings.apply(node) + "\n", size, List.of("serve_links: false")));
    }

    private RawNatsClient connect(TestNode node) throws IOException {
        return closing(RawNatsClient.connect(node.clientPort()));
    }

    private <T extends AutoCloseable> T closing(T resource) {
        started.push(resource);
        return resource;
    }

    private static String leafPort(int own, String more) {
        return "leafnodes { listen: '127.0.0.1:%d', %s }\n".formatted(own, more);
    }

    private static String remote(int other, String more) {
        return "leafnodes { remotes: [" + entry(other, more) + "] }\n";
    }

    private static String entry(int other, String more) {
        return "{ url: 'nats://127.0.0.1:%d', %s }".formatted(other, more);
    }

    private static String gateway(String name, int own, String otherName, int other, String more) {
        return "gateway { name: %s, listen: '127.0.0.1:%d', gateways: [%s], %s }\n"
                .formatted(name, own, entry(other, "name: " + otherName), more);
    }

    /** One of several clusters that all have gateways to each other. */
    private String member(int index, int clusters) {
        List<String> all = IntStream.range(0, clusters)
                .mapToObj(each -> entry(port + 4 + each, "name: c" + each))
                .toList();
        return SYSTEM
                + "gateway { name: c%d, listen: '127.0.0.1:%d', gateways: %s }\n"
                        .formatted(index, port + 4 + index, all);
    }

    /** One of two routed servers. */
    private String hubServer(int index) {
        return "cluster { name: hub, listen: '127.0.0.1:%d', routes: ['nats://127.0.0.1:%d'] }\n"
                .formatted(port + 2 + index, port + 3 - index);
    }

    private String tls(TestCertificate authority, String more) throws IOException {
        return "tls { timeout: 30, ca_file: %s, %s }".formatted(file(authority.pem()), more);
    }

    private String pair(TestCertificate own) throws IOException {
        return "cert_file: %s, key_file: %s".formatted(file(own.pem()), file(own.keyPem()));
    }

    private String file(String content) throws IOException {
        return "'" + Files.writeString(Files.createTempFile(directory, "key", ""), content) + "'";
    }
}
