package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBREL;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.RawMqttClient.WILL_QOS_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.AuditLines;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** With {@code js_domain}, the sessions of several clusters are in one of them. */
@InSuite(Suite.LINKS)
class MqttForeignDomainIT extends MqttTestBase {
    static final String WITHOUT_JETSTREAM =
            "mqtt { listen: \"127.0.0.1:-1\", js_api_timeout: \"60s\", js_domain: hub }\n";

    private static final String HUB = "jetstream { domain: hub }\n" + WITHOUT_JETSTREAM;
    private static final String LARGE = "max_payload: 4MB\n";
    private static final List<String> NO_STREAMING = List.of("serve_links: false");

    private final List<Integer> ports = LinkedCluster.freePorts(5);

    private TestCluster startHub(String settings, LinkKind kind, int size) throws IOException {
        return TestCluster.startWith(i -> settings + kind.ofNode(ports.get(i), ports.get(3)), size, NO_STREAMING);
    }

    /** Its leaf nodes learn no address that bypasses a proxy. */
    private TestCluster startHiddenHub() throws IOException {
        return TestCluster.startWith(
                HUB + "leafnodes { no_advertise: true, " + LinkKind.listen(ports.get(0)) + " }\n", 1, NO_STREAMING);
    }

    private TestCluster startEdge(String settings, LinkKind kind, List<Integer> hubPorts) throws IOException {
        return TestCluster.startWith(settings + kind.ofServer(ports.get(3), hubPorts), 1, NO_STREAMING);
    }

    /** Returns the MQTT port, once a client gets a session there. */
    private int awaitServed(TestCluster edge) {
        int port = portOf(edge.awaitLeader());
        await().until(() -> open(port).connect(CLEAN, "").read().toString().equals(NEW_SESSION));
        return port;
    }

    @ParameterizedTest
    @EnumSource(names = {"HUB", "SPOKE", "SUPER_CLUSTER"})
    void shouldMoveASessionWithItsBacklogAndItsPacketIdsBetweenClusters(LinkKind kind) throws Exception {
        String own = kind == LinkKind.SUPER_CLUSTER ? "jetstream { domain: edge }\n" : "";
        try (TestCluster hub = startHub(HUB, kind, 3);
                TestCluster edge = startEdge(own + WITHOUT_JETSTREAM, kind, ports.subList(0, 3))) {
            int away = awaitServed(edge);
            int home = portOf(hub.awaitFollower());
            subscribed(connect(home, PERSISTENT, "device"), "a/#", 2).disconnect();
            publish(connect(home, CLEAN, ""), "a/1", "at home", 0);
            connect(away, PERSISTENT, "writer").publish("a/2", "once", 2, 0, 7).expect("PUBREC 7");
            RawMqttClient writer = resume(home, "writer");
            writer.publish("a/2", "once", 2, DUP, 7).expect("PUBREC 7");
            writer.send(PUBREL, 7).expect("PUBCOMP 7");

            RawMqttClient visitor = resume(away, "device");
            visitor.send(PUBACK, visitor.expect("a/1=at home q1"));
            int unfinished = visitor.expect("a/2=once q2");
            RawMqttClient returned = resume(home, "device");
            visitor.expectEnd();
            assertThat(returned.expect("a/2=once q2 dup")).isEqualTo(unfinished);
            publish(connect(away, CLEAN, ""), "a/3", "last", 0);
            returned.expect("a/3=last q1");
            assertThat(hub.faults()).isEmpty();
            assertThat(edge.faults()).isEmpty();
        }
    }

    @Test
    void shouldKeepAnIdleDeviceConnectedAndAcknowledgeNothingWhileTheLinkIsDown() throws Exception {
        try (TestCluster hub = startHiddenHub();
                TcpProxy link = TcpProxy.to(ports.get(0));
                TestCluster edge = startEdge(WITHOUT_JETSTREAM, LinkKind.HUB, List.of(link.port()))) {
            int away = awaitServed(edge);
            int home = portOf(hub.awaitLeader());
            RawMqttClient idle = subscribed(connect(away, PERSISTENT, "idle"), "a", 1);
            RawMqttClient moved = connect(away, PERSISTENT, "moved");
            RawMqttClient writer = connect(away, CLEAN, "");

            link.cut();
            writer.publish("b", "refused", 1, 0, 1).expectEnd();
            publish(connect(home, CLEAN, ""), "a", "meanwhile", 0);
            resume(home, "moved");
            link.heal();

            idle.expect("a=meanwhile q1");
            moved.expectEnd();
        }
    }

    @Test
    void shouldPublishOnlyTheWillsThatBecameDueDuringAShortOutage() throws Exception {
        try (TestCluster hub = startHiddenHub();
                TcpProxy link = TcpProxy.to(ports.get(0));
                TestCluster edge = startEdge(WITHOUT_JETSTREAM, LinkKind.HUB, List.of(link.port()))) {
            int away = awaitServed(edge);
            int flags = PERSISTENT | WILL | WILL_QOS_1;
            RawMqttClient polite = connect(away, flags, "polite", "gone", "polite");
            RawMqttClient lost = connect(away, flags, "lost", "gone", "lost");
            RawMqttClient reader = subscribed(connect(portOf(hub.awaitLeader()), CLEAN, ""), "gone", 1);

            link.cut();
            polite.disconnect();
            lost.close();
            open(away).connect(CLEAN, "").expect("CONNACK 3");
            link.heal();

            reader.expect("gone=lost q1");
            publish(resume(away, "polite"), "gone", "marker", 0);
            reader.expect("gone=marker q1");
        }
    }

    /** The link itself may not publish to the API without a domain. */
    @Test
    void shouldNotPublishAStoredWillOfALeafNodeAsARequest() throws Exception {
        try (TestCluster hub = startHiddenHub();
                TcpProxy link = TcpProxy.to(ports.get(0));
                TestCluster edge = startEdge(WITHOUT_JETSTREAM, LinkKind.HUB, List.of(link.port()));
                Connection nats = NatsConnections.open(
                        "nats://127.0.0.1:" + hub.awaitLeader().clientPort())) {
            nats.jetStreamManagement()
                    .addStream(StreamConfiguration.builder().name("S").build());
            Subscription requests = nats.subscribe("$JS.API.STREAM.DELETE.*");
            connect(awaitServed(edge), CLEAN | WILL, "device", "$JS/API/STREAM/DELETE/S", "");

            link.cut();
            connect(portOf(hub.awaitLeader()), CLEAN, "device");

            assertThat(nats.jetStreamManagement().getStreamNames()).contains("S");
            assertThat(requests.getPendingMessageCount()).isZero();
        }
    }

    @Test
    void shouldDeliverAnImportedMessageOnceAtTheLeafNode() throws Exception {
        String accounts = """
                no_auth_user: a
                accounts {
                  A { jetstream: enabled, users: [{ user: a, password: p }], imports: [{ stream: { account: B, subject: ">" } }] }
                  B { jetstream: enabled, users: [{ user: b, password: p }], exports: [{ stream: ">" }] }
                }
                """;
        try (TestCluster hub = startHub(HUB + accounts, LinkKind.HUB, 1);
                TestCluster edge = startEdge(WITHOUT_JETSTREAM, LinkKind.HUB, ports.subList(0, 1))) {
            RawMqttClient reader = subscribed(connect(awaitServed(edge), CLEAN, ""), "a", 2);

            connect(portOf(hub.awaitLeader()), CLEAN | LOGIN, "", "b", "p")
                    .publish("a", "x", 2, 0, 1)
                    .expect("PUBREC 1");

            reader.expect("a=x q2");
        }
    }

    @Test
    void shouldLoseNoAcknowledgedMessageWhenTheNodeOfTheLinkAndTheLeaderDie() throws Exception {
        try (TestCluster hub = startHub(HUB, LinkKind.HUB, 3);
                TestCluster edge = startEdge(WITHOUT_JETSTREAM, LinkKind.HUB, ports.subList(0, 3))) {
            int away = awaitServed(edge);
            TestNode linked = hub.nodes().stream()
                    .filter(node -> node.page("/leafz").path("leafnodes").asInt() > 0)
                    .findAny()
                    .orElseThrow();
            hub.transfer(linked);
            subscribed(connect(away, PERSISTENT, "device"), "a", 1).disconnect();
            RawMqttClient writer = connect(away, CLEAN, "");
            for (int i = 0; i < 20; i++) {
                publish(writer, "a", "" + i, 0);
            }

            linked.stopAbruptly();
            hub.awaitLeader();

            RawMqttClient device = resume(awaitServed(edge), "device");
            for (int i = 0; i < 20; i++) {
                device.expect("a=" + i + " q1");
            }
        }
    }

    @Test
    void shouldPublishTheWillsOfALeafNodeThatHasDied() throws Exception {
        try (TestCluster hub = startHiddenHub();
                TcpProxy link = TcpProxy.to(ports.get(0));
                TestCluster edge = startEdge(WITHOUT_JETSTREAM, LinkKind.HUB, List.of(link.port()))) {
            connect(awaitServed(edge), CLEAN | WILL | WILL_QOS_1, "device", "gone", "x");
            RawMqttClient reader = subscribed(connect(portOf(hub.awaitLeader()), CLEAN, ""), "gone", 1);

            link.cut();

            await().until(reader::hasInput);
            reader.expect("gone=x q1");
        }
    }

    @ParameterizedTest
    @CsvSource({"2000,10", "30,1000000", "3,3000000"})
    void shouldCarryABacklogAndRetainedMessagesInOrder(int count, int bytes) throws Exception {
        try (TestCluster hub = startHub(HUB + LARGE, LinkKind.HUB, 3);
                TestCluster edge = startEdge(
                        WITHOUT_JETSTREAM + LARGE,
                        LinkKind.HUB,
                        List.of(ports.get(hub.nodes().indexOf(hub.awaitFollower()))))) {
            int away = awaitServed(edge);
            String payload = "x".repeat(bytes);
            subscribed(connect(away, PERSISTENT, "reader"), "a/#", 1).disconnect();
            RawMqttClient writer = connect(away, PERSISTENT, "writer");
            for (int i = 1; i <= count; i++) {
                writer.publish("a/" + i, payload, 1 + i % 2, RETAIN, i);
            }
            for (int i = 1; i <= count; i++) {
                writer.expect((i % 2 == 0 ? "PUBACK " : "PUBREC ") + i);
            }

            for (boolean isBacklog : List.of(true, false)) {
                RawMqttClient reader =
                        isBacklog ? resume(away, "reader") : subscribed(connect(away, CLEAN, ""), "a/+", 1);
                List<List<Integer>> byQos = List.of(new ArrayList<>(), new ArrayList<>());
                for (int i = 1; i <= count; i++) {
                    RawMqttClient.Packet message = reader.read();
                    assertThat(message.body().equals(payload)).isTrue();
                    int number = Integer.parseInt(message.topic().substring("a/".length()));
                    byQos.get(number % 2).add(number);
                    reader.send(PUBACK, message.id());
                }
                assertThat(byQos)
                        .allSatisfy(numbers -> assertThat(numbers).isSorted().doesNotHaveDuplicates());
                reader.disconnect();
            }
            assertThat(hub.faults()).isEmpty();
            assertThat(edge.faults()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jetstream { domain: hub }                    | default_js_domain { "$G": hub }
            jetstream {}, default_js_domain { "$G": "" } | default_js_domain { "$G": "" }
            """)
    void shouldUseTheDefaultDomainOfTheAccount(String ofHub, String ofEdge) throws Exception {
        try (TestCluster hub = startHub(ofHub + "\n", LinkKind.HUB, 1);
                TestCluster edge = startEdge(
                        ofEdge + "\n" + WITHOUT_JETSTREAM.replace(", js_domain: hub", ""),
                        LinkKind.HUB,
                        ports.subList(0, 1))) {
            int away = awaitServed(edge);
            RawMqttClient reader = subscribed(connect(away, CLEAN, ""), "a", 1);

            publish(connect(away, CLEAN, ""), "a", "x", 0);

            reader.expect("a=x q1");
            assertThat(hub.awaitLeader().page("/jsz").path("messages").asInt()).isPositive();
        }
    }

    @Test
    void shouldStoreOnlyWhatTheLinkMayPublishAndOnlyWhileItMayUseTheApi() throws Exception {
        String users = """
                no_auth_user: all
                authorization { users: [{ user: all, password: p }, { user: leaf, password: p, permissions: {
                  publish: { allow: ["$JS.hub.API.>", "$MQTT.>", "open"], deny: "none" }, subscribe: ["$MQTT.>", "open"]
                } }] }
                """;
        String remote = LinkKind.HUB.ofServer(0, ports.subList(0, 1)).replace("nats://", "nats://leaf:p@");
        try (TestCluster hub = startHub(HUB + users, LinkKind.HUB, 1);
                TestCluster edge = TestCluster.startWith(WITHOUT_JETSTREAM + remote, 1, NO_STREAMING)) {
            int away = awaitServed(edge);
            RawMqttClient reader = subscribed(connect(portOf(hub.awaitLeader()), CLEAN, ""), "+", 1);

            connect(away, CLEAN | WILL | WILL_QOS_1, "", "closed", "will")
                    .publish("closed", "x", 1, 0, 1)
                    .expectEnd();
            publish(connect(away, CLEAN, ""), "open", "x", 0);
            reader.expect("open=x q1");

            hub.awaitLeader().reload(text -> text.replace("none", "$JS.hub.API.STREAM.PURGE.>"));
            await().until(() ->
                    edge.awaitLeader().page("/leafz?subs=1").toString().contains("$JS.hub.API.>"));
            open(away).connect(CLEAN, "").expect("CONNACK 3");
        }
    }

    @Test
    void shouldSayOnceThatTheDomainIsANatsServer(@TempDir Path directory) throws Exception {
        String ofHub = "jetstream { domain: old, store_dir: '%s' }\n".formatted(directory)
                + LinkKind.SPOKE.ofServer(ports.get(3), List.of());
        String ofEdge = WITHOUT_JETSTREAM.replace("hub", "old") + LinkKind.SPOKE.ofNode(0, ports.get(3));
        try (AuditLines log = new AuditLines(Class.forName("io.stanchion.gateway.mqtt.StoreClient"));
                ReferenceServer hub = ReferenceServer.start(ReferenceServer.Version.LATEST, "far", ofHub);
                TestCluster edge = TestCluster.startWith(ofEdge, 1, NO_STREAMING)) {
            await().until(() ->
                    edge.awaitLeader().page("/leafz?subs=1").toString().contains("$JS.old.API.META.>"));

            for (int i = 0; i < 3; i++) {
                open(portOf(edge.awaitLeader())).connect(CLEAN, "").expect("CONNACK 3");
            }

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("\"old\""))
                    .singleElement()
                    .asString()
                    .contains("is a nats-server, which", "move that domain to Stanchion first", "remove js_domain")
                    .doesNotContain("link");
        }
    }

    @Test
    void shouldLetNoClientReadOrSendFrames() throws Exception {
        try (TestCluster hub = startHub(HUB, LinkKind.HUB, 1);
                TestCluster edge = startEdge(WITHOUT_JETSTREAM, LinkKind.HUB, ports.subList(0, 1));
                Connection atHub = NatsConnections.open(
                        "nats://127.0.0.1:" + hub.awaitLeader().clientPort());
                Connection atEdge = NatsConnections.open(
                        "nats://127.0.0.1:" + edge.awaitLeader().clientPort())) {
            int away = awaitServed(edge);
            for (Connection spy : List.of(atHub, atEdge)) {
                List<Subscription> spies = List.of(spy.subscribe("$JS.hub.>"), spy.subscribe("$MQTT.tunnel.>"));
                spy.flush(Timeouts.TIMEOUT);
                publish(connect(away, CLEAN, ""), "a", "x", 0);
                spy.publish("$JS.hub.marker", new byte[0]);
                assertThat(spies.get(0).nextMessage(Timeouts.TIMEOUT).getSubject())
                        .isEqualTo("$JS.hub.marker");
                assertThat(spies.get(1).getPendingMessageCount()).isZero();
                spies.forEach(Subscription::unsubscribe);
                assertThat(spy.requestWithTimeout("$JS.hub.API.MQTT.TUNNEL", new byte[0], Timeouts.TIMEOUT))
                        .failsWithin(Timeouts.TIMEOUT.dividedBy(2))
                        .withThrowableThat()
                        .isNotInstanceOf(TimeoutException.class);
            }
        }
    }
}
