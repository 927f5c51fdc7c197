package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBCOMP;
import static io.stanchion.testkit.RawMqttClient.PUBREC;
import static io.stanchion.testkit.RawMqttClient.PUBREL;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.RawMqttClient.WILL_QOS_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.impl.Headers;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each side of a link stores the MQTT messages of the other side. */
@InSuite(Suite.LINKS)
class MqttOverLinksIT extends MqttTestBase {
    /** Both clusters have the same ID, so they would take each other for rivals. */
    private static final List<String> NO_STREAMING = List.of("serve_links: false");

    private final List<Integer> ports = LinkedCluster.freePorts(5);
    private int topics;

    private static String inDomain(String domain) {
        return SETTINGS.replace("jetstream {}", "max_payload: 4MB\njetstream { domain: " + domain + " }");
    }

    private TestCluster startNear(LinkKind kind, int size) throws IOException {
        return TestCluster.startWith(
                i -> inDomain("near") + kind.ofNode(ports.get(i), ports.get(3)), size, NO_STREAMING);
    }

    private String farSide(LinkKind kind) {
        return kind.ofServer(ports.get(3), ports.subList(0, 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"HUB", "SPOKE", "SUPER_CLUSTER"})
    void shouldCarryMessagesBetweenTwoClusters(LinkKind kind) throws Exception {
        try (TestCluster near = startNear(kind, 3);
                TestCluster far = TestCluster.startWith(inDomain("far") + farSide(kind), 1, NO_STREAMING)) {
            TestNode one = near.nodes().get(near.nodes().get(1).isLeader() ? 2 : 1);
            TestNode other = far.awaitLeader();
            checkBothWays(portOf(one), portOf(other));
            checkCopiesOfClients(one, other);
            checkCopiesOfClients(other, one);
            checkLarge(portOf(other), portOf(one));
            assertThat(near.faults()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HUB", "SPOKE"})
    void shouldCarryMessagesToAndFromNatsServer(LinkKind kind, @TempDir Path directory) throws Exception {
        String settings = "jetstream { domain: far, store_dir: '%s' }\nmqtt { %s }\n"
                .formatted(directory, LinkKind.listen(ports.get(4)));
        try (ReferenceServer far =
                        ReferenceServer.start(ReferenceServer.Version.LATEST, "far", settings + farSide(kind));
                TestCluster near = startNear(kind, 1)) {
            checkBothWays(portOf(near.awaitLeader()), ports.get(4));
            assertThat(far.log()).doesNotContain("Violation");
        }
    }

    @Test
    void shouldDeliverTheBacklogWhenADeviceReturnsFromAnotherCluster() throws Exception {
        LinkKind kind = LinkKind.SUPER_CLUSTER;
        try (TestCluster near = startNear(kind, 3)) {
            int home = portOf(near.awaitFollower());
            subscribed(connect(home, PERSISTENT, "device"), "a", 1).disconnect();
            publish(connect(home, CLEAN, ""), "a", "before", 0);
            try (TestCluster far = TestCluster.startWith(inDomain("far") + farSide(kind), 1, NO_STREAMING)) {
                int away = portOf(far.awaitLeader());
                awaitPath(away, home);
                RawMqttClient visitor = subscribed(connect(away, PERSISTENT, "device"), "a", 1);
                RawMqttClient witness = subscribed(connect(home, CLEAN, ""), "a", 1);
                publish(connect(away, CLEAN, ""), "a", "meanwhile", 0);
                visitor.send(PUBACK, visitor.expect("a=meanwhile q1")).disconnect();
                witness.expect("a=meanwhile q1");
            }

            RawMqttClient device = resume(home, "device");
            device.expect("a=before q1");
            device.expect("a=meanwhile q1");
        }
    }

    @Test
    void shouldLoseNoMessageToThePacketIdOfAnInterruptedExchange() throws Exception {
        LinkKind kind = LinkKind.SUPER_CLUSTER;
        try (TestCluster near = startNear(kind, 1);
                TestCluster far = TestCluster.startWith(inDomain("far") + farSide(kind), 1, NO_STREAMING)) {
            int home = portOf(near.awaitLeader());
            int away = portOf(far.awaitLeader());
            RawMqttClient atHome = subscribed(connect(home, PERSISTENT, "reader"), "a", 2);
            RawMqttClient abroad = subscribed(connect(away, PERSISTENT, "reader"), "a", 2);
            awaitPath(home, away);

            connect(home, PERSISTENT, "device").publish("a", "same", 2, 0, 1).expect("PUBREC 1");
            resume(home, "device").publish("a", "same", 2, DUP, 1).expect("PUBREC 1"); // the only repeat
            resume(home, "device").publish("a", "same", 2, 0, 1).expect("PUBREC 1");
            resume(home, "device").publish("a", "other", 2, DUP, 1).expect("PUBREC 1");

            List<Integer> packetIds = new ArrayList<>();
            for (String expected : List.of("a=same q2", "a=same q2", "a=other q2")) {
                packetIds.add(atHome.expect(expected));
                packetIds.add(abroad.expect(expected));
            }
            assertThat(packetIds).doesNotHaveDuplicates();
        }
    }

    @Test
    void shouldRetainBeforeTheFirstClientAndKeepDeniedTopicsFromTheLink() throws Exception {
        String remote = farSide(LinkKind.HUB).replace("{ urls", "{ deny_exports: out, deny_imports: in, urls");
        try (TestCluster near = startNear(LinkKind.HUB, 1);
                TestCluster far = TestCluster.startWith(inDomain("far") + remote, 1, NO_STREAMING)) {
            TestNode hub = near.awaitLeader();
            TestNode leaf = far.awaitLeader();
            await().until(() -> leaf.page("/leafz?subs=1").toString().contains("$MQTT.rmsgs.>"));
            RawMqttClient device = connect(portOf(leaf), CLEAN, "");
            publish(device, "out", "x", RETAIN);
            publish(device, "early", "x", RETAIN);
            await().until(() -> hub.page("/jsz").path("messages").asInt() > 0);

            RawMqttClient reader = subscribed(connect(portOf(hub), CLEAN, ""), "+", 1);
            reader.expect("early=x q1 retained");
            awaitPath(portOf(hub), portOf(leaf));
            awaitPath(portOf(leaf), portOf(hub));
            publish(device, "out", "x", 0);
            publish(device, "marker", "x", 0);
            reader.expect("marker=x q1");

            subscribed(subscribed(device, "in", 1), "marker", 1);
            RawMqttClient writer = connect(portOf(hub), CLEAN, "");
            publish(writer, "in", "x", 0);
            publish(writer, "marker", "y", 0);
            device.expect("marker=y q1");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HUB", "SPOKE"})
    void shouldDeliverWithQos0WhatAnAllowListOrAnImportSeparatesFromItsCopy(LinkKind kind, @TempDir Path directory)
            throws Exception {
        String accounts = """
                no_auth_user: a
                accounts {
                  A { jetstream: enabled, exports: [{ stream: "probe.>" }], users: [{ user: a, password: p },
                      { user: leaf, password: p, permissions: { publish: %1$s, subscribe: %1$s } }] }
                  B { jetstream: enabled, imports: [{ stream: { account: A, subject: "probe.>" } }], users: [{ user: b, password: p }] }
                }
                """.formatted("[plain, 'probe.>', '$MQTT.msgs.probe.>']");
        UnaryOperator<String> restricted =
                link -> accounts + link.replace("nats://", "nats://leaf:p@").replace("{ urls", "{ account: A, urls");
        String settings = "jetstream { domain: far, store_dir: '%s' }\nmqtt { %s }\n"
                .formatted(directory, LinkKind.listen(ports.get(4)));
        try (ReferenceServer far = ReferenceServer.start(
                        ReferenceServer.Version.LATEST, "far", settings + restricted.apply(farSide(kind)));
                TestCluster near = TestCluster.startWith(
                        inDomain("near") + restricted.apply(kind.ofNode(ports.get(0), ports.get(3))),
                        1,
                        NO_STREAMING)) {
            int port = portOf(near.awaitLeader());
            RawMqttClient importer =
                    subscribed(connect(port, CLEAN | RawMqttClient.LOGIN, "", "b", "p"), "probe/both", 1);
            RawMqttClient reader = subscribed(subscribed(connect(port, CLEAN, ""), "plain", 1), "probe/both", 1);
            awaitPath(ports.get(4), port);
            RawMqttClient writer = connect(ports.get(4), CLEAN, "");

            publish(writer, "plain", "x", 0);
            reader.expect("plain=x q0");
            publish(writer, "probe/both", "x", 0);
            reader.expect("probe/both=x q1");
            importer.expect("probe/both=x q0");
            assertThat(far.log()).doesNotContain("Violation");
        }
    }

    private void awaitPath(int from, int to) throws IOException {
        String topic = "probe/" + topics++;
        RawMqttClient reader = subscribed(connect(to, CLEAN, ""), topic, 1);
        RawMqttClient writer = connect(from, CLEAN, "");
        await().until(() -> {
            publish(writer, topic, "x", 0);
            return reader.hasInput() && reader.read().qos() == 1;
        });
    }

    private void checkBothWays(int one, int other) throws IOException {
        awaitPath(one, other);
        awaitPath(other, one);
        check("a", one, other);
        check("b", other, one);
    }

    private void check(String root, int from, int to) throws IOException {
        subscribed(connect(to, PERSISTENT, root), root + "/m/#", 2).disconnect();
        RawMqttClient online = subscribed(connect(to, CLEAN, ""), root + "/m/#", 1);
        RawMqttClient writer = connect(from, CLEAN | WILL | WILL_QOS_1, "", root + "/m", "will");
        publish(writer, root + "/r/gone", "x", RETAIN);
        publish(writer, root + "/r/kept", "x", RETAIN);
        publish(writer, root + "/r/gone", "", RETAIN);
        for (int i = 0; i < 10; i++) {
            publish(writer, root + "/m/x.y", "" + i, 0);
            online.send(PUBACK, online.expect(root + "/m/x.y=" + i + " q1"));
        }
        writer.publish(root + "/m/two", "x", 2, 0, 7).expect("PUBREC 7");
        writer.send(PUBREL, 7).expect("PUBCOMP 7");
        online.expect(root + "/m/two=x q1");

        RawMqttClient offline = resume(to, root);
        for (int i = 0; i < 10; i++) {
            offline.expect(root + "/m/x.y=" + i + " q1");
        }
        offline.expect(root + "/m/two=x q2");
        writer.close();
        online.expect(root + "/m=will q1");

        RawMqttClient late = subscribed(connect(to, CLEAN, ""), root + "/r/+", 1);
        late.expect(root + "/r/kept=x q1 retained");
        publish(connect(from, CLEAN, ""), root + "/r/marker", "x", 0);
        late.expect(root + "/r/marker=x q1");
    }

    private void checkCopiesOfClients(TestNode from, TestNode to) throws Exception {
        String topic = "copied" + topics++;
        RawMqttClient reader = subscribed(connect(portOf(to), CLEAN, ""), topic, 1);
        try (Connection remote = Nats.connect("nats://127.0.0.1:" + from.clientPort());
                Connection local = Nats.connect("nats://127.0.0.1:" + to.clientPort())) {
            for (Connection client : List.of(remote, local)) {
                client.publish("$MQTT.msgs." + topic, new Headers().add("Nmqtt-Pub", "1"), new byte[] {'x'});
                reader.expect(topic + "=x q1");
            }
        }
    }

    private void checkLarge(int from, int to) throws IOException {
        String large = IntStream.range(0, 500_000).mapToObj(Integer::toString).collect(Collectors.joining());
        List<String> payloads = List.of("first", large, "between", large, "last");
        subscribed(connect(to, PERSISTENT, "large"), "large", 2).disconnect();
        RawMqttClient writer = connect(from, PERSISTENT, "camera");
        publish(writer, "picture", large, RETAIN);
        for (int id = 1; id <= payloads.size(); id++) {
            writer.publish("large", payloads.get(id - 1), 2, 0, id);
        }
        for (int id = 1; id <= payloads.size(); id++) {
            writer.expect("PUBREC " + id);
        }
        RawMqttClient reader = resume(to, "large");
        for (String payload : payloads) {
            RawMqttClient.Packet next = reader.read();
            while (!next.isPublish() || (next.type() & DUP) != 0) {
                next = (next.isPublish() ? reader : reader.send(PUBCOMP, next.id())).read();
            }
            assertThat(next.body().equals(payload))
                    .as("%d bytes", next.body().length())
                    .isTrue();
            reader.send(PUBREC, next.id());
        }
        for (int port : List.of(from, to)) {
            assertThat(subscribed(connect(port, CLEAN, ""), "picture/#", 1)
                            .read()
                            .body()
                            .equals(large))
                    .isTrue();
        }
    }
}
