package io.stanchion.systemtests.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Traces through the mesh, imports, streams, and links to both real servers. */
@InSuite(Suite.LINKS)
class MessageTracingIT {
    private static final String ACCOUNTS = TestCluster.LONG_LOGIN_TIMEOUT + """
            jetstream: enabled
            accounts {
              A {
                jetstream: enabled
                users: [{ user: a, password: pw }, { user: narrow, password: pw, permissions: { publish: ["orders"] } }]
                imports: [{ service: { account: B, subject: ask } }]
                exports: [{ stream: news }]
                msg_trace: { dest: sampled, sampling: 100 }
              }
              B {
                users: [{ user: b, password: pw }]
                exports: [{ service: ask, allow_trace: true }]
                imports: [{ stream: { account: A, subject: news }, allow_trace: true }]
                msg_trace: { dest: sampled, sampling: "50%" }
              }
            }
            """;

    private final List<Connection> connections = new ArrayList<>();

    @AfterEach
    void close() throws InterruptedException {
        for (Connection connection : connections) {
            connection.close();
        }
    }

    private Connection connect(String user, int port) throws IOException, InterruptedException {
        Connection connection =
                NatsConnections.open("nats://" + (user.isEmpty() ? "" : user + ":pw@") + "127.0.0.1:" + port);
        connections.add(connection);
        return connection;
    }

    private static Headers traced(String destination, boolean isOnly) {
        return new Headers().put("Nats-Trace-Dest", destination).put("Nats-Trace-Only", Boolean.toString(isOnly));
    }

    /** Skips the empty probes. */
    private static String next(Subscription subscription) throws InterruptedException {
        Message message;
        do {
            message = Objects.requireNonNull(subscription.nextMessage(Timeouts.TIMEOUT));
        } while (message.getData().length == 0);
        return new String(message.getData(), StandardCharsets.UTF_8).replace('"', '\'');
    }

    private static Subscription subscribe(Connection subscriber, String subject, Connection publisher) {
        Subscription subscription = subscriber.subscribe(subject);
        await().until(() -> {
            publisher.publish(subject, new byte[0]);
            return subscription.nextMessage(Duration.ofMillis(100)) != null;
        });
        return subscription;
    }

    private static void publish(Connection publisher, String subject, Headers headers, String data) {
        publisher.publish(subject, headers, data.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void shouldTraceThroughImportsAndStreams() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(ACCOUNTS, 3, List.of("account: A"))) {
            int otherPort = cluster.nodes().get(1).clientPort();
            Connection a = connect("a", cluster.nodes().get(0).clientPort());
            Subscription events = subscribe(a, "t", connect("a", otherPort));
            for (String subject : List.of("ask", "news")) {
                Subscription received = subscribe(connect("b", otherPort), subject, a);
                publish(a, subject, traced("t", true), "hidden");
                assertThat(next(events) + next(events))
                        .contains("'hop':'1'", "'Nats-Trace-Hop':['1']", "'acc':'B'", "'sub':'" + subject);
                publish(a, subject, new Headers(), "marker");
                assertThat(next(received)).isEqualTo("marker");
            }

            a.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("S")
                            .subjects("orders")
                            .build());
            Connection narrow = connect("narrow", otherPort);
            publish(narrow, "orders", traced("t", false), "refused");
            await().untilAsserted(() ->
                    assertThat(narrow.getLastError()).contains("Permissions Violation for Publish to \"t\""));
            publish(a, "orders", traced("t", true), "hidden");
            assertThat(next(events)).contains("'stream':'S','subject':'orders'}");
            publish(a, "orders", traced("t", false).put("Nats-Expected-Last-Sequence", "7"), "refused");
            assertThat(next(events)).contains("wrong last sequence: 0");
            Subscription sampled = a.subscribe("sampled");
            publish(a, "orders", new Headers().put("traceparent", "00-4bf92f35-00f067aa-01"), "stored");
            assertThat(next(sampled)).contains("'stream':'S','subject':'orders'}");
            assertThat(a.jetStreamManagement().getMessage("S", 1).getHeaders().getFirst("Nats-Trace-Dest"))
                    .isEqualTo("trace disabled");
        }
    }

    @ParameterizedTest
    @MethodSource("io.stanchion.systemtests.fixture.LinkedCluster#all")
    void shouldTraceOverALink(LinkKind kind, Version version) throws Exception {
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 1)) {
            Connection near = connect("", linked.cluster().nodes().get(0).clientPort());
            Connection far = linked.connect();
            boolean doesTrace = far.getServerInfo().isSameOrNewerThanVersion("2.11.0");
            Subscription outward = traceOnly(near, far, "out");
            Subscription inward = traceOnly(far, near, "in");
            if (doesTrace) {
                assertThat(next(outward) + next(outward))
                        .contains("'hop':'1'", "'Nats-Trace-Hop':['1']", "'sub':'out'");
                assertThat(next(inward) + next(inward)).contains("'hop':'1'", "'Nats-Trace-Hop':['1']", "'sub':'in'");
            } else {
                assertThat(next(outward)).contains("Not delivered because remote does not support");
            }
        }
    }

    /** Returns the subscription with the events. */
    private static Subscription traceOnly(Connection from, Connection to, String subject) throws InterruptedException {
        Subscription events = subscribe(from, "t." + subject, to);
        Subscription received = subscribe(to, subject, from);
        publish(from, subject, traced("t." + subject, true), "hidden");
        publish(from, subject, traced("elsewhere", false), "delivered");
        assertThat(next(received)).isEqualTo("delivered");
        return events;
    }
}
