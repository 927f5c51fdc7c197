package io.stanchion.systemtests.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Gives the same mappings and messages to nats-server and to Stanchion, and maps on leaf links between them. */
@InSuite(Suite.REFERENCE)
class SubjectMappingsComparisonIT {
    private static final List<String> FUNCTIONS = List.of(
            "partition(3,1)",
            "Partition( 1000 , 2, 1 )",
            "partition(2147483647)",
            "partition(0,1)",
            "random(1)",
            "wildcard(2)",
            "split(1,-)",
            "split(1,ab)",
            "split(1,)",
            "splitFromLeft(1,3)",
            "SplitFromRight(1,3)",
            "slicefromleft(1,2)",
            "sliceFromRight(1,3)",
            "sliceFromRight(1,0)",
            "left(1,2)",
            "right(1,4)",
            "account-hash()");
    private static final List<String> KEYS =
            List.of("a", "abc", "abcd", "123456", "1234567", "-a--b-", "größe", "customer-4711");
    private static final String SETTINGS = """
            accounts {
              A {
                users: [
                  { user: a, password: pw }
                  { user: narrow, password: pw, permissions { publish: ["old.>", "there"] } }
                ]
                imports: [
                  { service: { account: B, subject: ask }, to: "any.*.>" }
                  { service: { account: B, subject: plain }, prefix: ignored }
                  { service: { account: B, subject: "h.{{account-hash()}}.{{account-hash-import()}}" }, to: hashed }
                ]
                maps {
                  "old.>": "new.>", here: there, there: here
                  lost: { dest: lost, weight: 0 }
                  kept: [{ destination: never, weight: "0%" }]
                  near: [{ destination: far, weight: 100%, cluster: west }, { destination: default, weight: 100 }]
                  FUNCTIONS
                }
              }
              B {
                users: [{ user: b, password: pw }]
                exports: [{ service: ask }, { service: plain }, { service: "h.*.{{account-hash()}}" }]
                mappings { ask: ask.v2 }
              }
            }
            """.replace(
                    "FUNCTIONS",
                    IntStream.range(0, FUNCTIONS.size())
                            .mapToObj(i -> "\"f%d.*.*\": \"{{%s}}.$2.$2\"".formatted(i, FUNCTIONS.get(i)))
                            .collect(Collectors.joining("\n")));

    @Test
    void shouldMapAsNatsServerDoes() throws Exception {
        try (ReferenceServer reference = ReferenceServer.start(ReferenceServer.Version.LATEST, "reference", SETTINGS);
                TestCluster cluster = TestCluster.startWith(SETTINGS, 1, List.of("account: A"))) {
            assertThat(observe(cluster.nodes().get(0).clientPort()))
                    .hasSize(FUNCTIONS.size() * KEYS.size() + 14)
                    .containsExactlyElementsOf(observe(reference.port()));
        }
    }

    private static List<String> observe(int port) throws IOException {
        List<String> subjects = new ArrayList<>(List.of(
                "old.x.y", "here", "there", "lost", "kept", "near", "any.x.y", "plain", "ignored.plain", "hashed"));
        for (int i = 0; i < FUNCTIONS.size(); i++) {
            for (String key : KEYS) {
                subjects.add("f" + i + "." + key + ".z");
            }
        }
        try (Socket exporter = logIn(port, "b");
                Socket importer = logIn(port, "a")) {
            List<String> seen = new ArrayList<>(publish(importer, subjects));
            seen.addAll(publish(exporter, List.of()));
            try (Socket narrow = logIn(port, "narrow")) {
                seen.addAll(publish(narrow, List.of("old.x", "here")));
            }
            return seen;
        }
    }

    private static Socket logIn(int port, String user) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Timeouts.TIMEOUT.toMillis());
        exchange(socket, "CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"pw\"}\r\nSUB > 1\r\n");
        return socket;
    }

    private static List<String> publish(Socket socket, List<String> subjects) throws IOException {
        return exchange(
                socket,
                subjects.stream()
                        .map(subject -> "PUB " + subject + " 0\r\n\r\n")
                        .collect(Collectors.joining()));
    }

    /** Reads single bytes, because a function may cut through a character. */
    private static List<String> exchange(Socket socket, String operations) throws IOException {
        socket.getOutputStream().write((operations + "PING\r\n").getBytes(StandardCharsets.UTF_8));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))
                .lines()
                .takeWhile(line -> !line.equals("PONG"))
                .filter(line -> line.startsWith("-ERR") || (line.startsWith("MSG") && !line.startsWith("MSG $SYS")))
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"HUB", "SPOKE"})
    void shouldMapEachMessageOfALeafLinkOnce(LinkKind kind) throws Exception {
        try (LinkedCluster linked = LinkedCluster.startStable(kind, ReferenceServer.Version.LATEST)) {
            Connection far = linked.connect();
            List<Subscription> subscriptions = new ArrayList<>();
            for (TestNode node : linked.cluster().nodes()) {
                node.reload(text -> text + "\nmappings { \"in.*\": \"out.$1.{{random(1000000)}}\" }\n");
            }
            for (TestNode node : linked.cluster().nodes()) {
                Connection near = linked.connect("nats://127.0.0.1:" + node.clientPort());
                near.subscribe("in.data"); // makes a hub send a copy to each node
                subscriptions.add(near.subscribe("out.data.*", "workers-" + node.clientPort()));
                Subscription probes = near.subscribe("out.probe.*");
                await().until(() -> {
                    far.publish("in.probe", new byte[0]);
                    return probes.nextMessage(Duration.ofMillis(100)) != null;
                });
            }

            for (byte number = 0; number < 20; number++) {
                far.publish("in.data", new byte[] {number});
                List<String> subjects = new ArrayList<>();
                for (Subscription subscription : subscriptions) {
                    Message message = subscription.nextMessage(Timeouts.TIMEOUT);
                    assertThat(message.getData()).containsExactly(number);
                    subjects.add(message.getSubject());
                }
                assertThat(subjects).containsOnly(subjects.get(0));
            }
        }
    }
}
