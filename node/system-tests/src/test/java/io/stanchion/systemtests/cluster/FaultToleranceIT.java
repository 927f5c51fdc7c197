package io.stanchion.systemtests.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.embedded.Stanchion;
import io.stanchion.embedded.StanchionBuilder;
import io.stanchion.systemtests.fixture.CoreNatsServer;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** Servers with {@code ft_group}. Real processes are killed and frozen by the chaos profile {@code ft}. */
@Execution(CONCURRENT)
class FaultToleranceIT {
    private static final String CLUSTER = "ft";
    private static final int MEMBERS = 3;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** For each member: clients, monitoring, routes or peers, and Raft. */
    private final int firstPort = LoopbackPorts.free(4 * MEMBERS);

    private final List<Stanchion> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopServers() {
        for (int i = servers.size() - 1; i >= 0; i--) {
            servers.get(i).kill();
        }
    }

    @Test
    void shouldKeepSessionAndDurableWhenTheStandbyTakesOver() throws Exception {
        Stanchion first = start(member(0, "shared", routes(0, 1)));
        first.awaitReady(TIMEOUT);
        Stanchion second = start(member(1, "shared", routes(1, 0)));
        awaitPage(1, "/streaming/serverz", "FT_STANDBY");
        assertThat(statuses(0)).containsExactly(200, 200, 200);
        assertThat(statuses(1)).containsExactly(204, 503, 200);
        assertThat(get(1, "/metrics").body()).contains("stanchion_ft_active 0").doesNotContain("stanchion_ready");
        awaitPage(0, "/varz", "127.0.0.1:" + port(1, 0));

        Connection nats = Nats.connect(new io.nats.client.Options.Builder()
                .server(first.clientUrl())
                .connectionTimeout(TIMEOUT)
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(50))
                .errorListener(new io.nats.client.ErrorListener() {})
                .build());
        try (nats;
                StreamingConnection session = NatsStreaming.connect(
                        CLUSTER,
                        "client",
                        new Options.Builder()
                                .natsConn(nats)
                                .connectWait(TIMEOUT)
                                .build())) {
            Set<String> received = ConcurrentHashMap.newKeySet();
            session.subscribe(
                    "orders",
                    message -> received.add(message.getSequence() + new String(message.getData(), UTF_8)),
                    new SubscriptionOptions.Builder()
                            .subscriptionTimeout(TIMEOUT)
                            .durableName("d")
                            .build());
            session.publish("orders", "a".getBytes(UTF_8));

            first.kill();
            second.awaitReady(TIMEOUT);
            await().until(() -> nats.getStatus() == Connection.Status.CONNECTED
                    && nats.getServerInfo().getPort() == second.clientPort());
            session.publish("orders", "b".getBytes(UTF_8));

            await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder("1a", "2b"));
            assertThat(get(1, "/streaming/serverz").body()).contains("FT_ACTIVE");
        }
    }

    @Test
    void shouldServeTheSameStreamsAndConsumersWhenTheStandbyTakesOver() throws Exception {
        Stanchion first = start(member(0, "shared", JetStreamServer.ENABLED + routes(0, 1)));
        first.awaitReady(TIMEOUT);
        Stanchion second = start(member(1, "shared", JetStreamServer.ENABLED + routes(1, 0)));
        awaitPage(1, "/streaming/serverz", "FT_STANDBY");
        try (JetStreamClient js = new JetStreamClient(new Member(first))) {
            js.createStreamOfFive();
            js.publish("s.a", "x", "Nats-Msg-Id: once").has("'seq':6");
            js.createConsumer();
            js.ack(js.pull(1).next(), "+ACK");
        }

        first.kill();
        second.awaitReady(TIMEOUT);

        try (JetStreamClient js = new JetStreamClient(new Member(second))) {
            js.assertState("'messages':6,'consumer_count':1");
            js.publish("s.a", "x", "Nats-Msg-Id: once").has("'seq':6,'duplicate':true");
            js.publish("s.b", "x").has("'seq':7");
            js.consumerInfo().has("'ack_floor':{'stream_seq':1}");
            assertThat(js.pull(1).next().body()).isEqualTo("1");
        }
    }

    /** The test starts and stops the server. */
    private record Member(Stanchion server) implements JetStreamServer {
        @Override
        public int port() {
            return server.clientPort();
        }

        @Override
        public void restart() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @Test
    void shouldNotTakeOverWithAnotherDirectory() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer()) {
            String external = "streaming { ft_group: g, " + nats.setting() + " }";
            Stanchion first = start(member(0, "right", external));
            first.awaitReady(TIMEOUT);

            start(member(1, "wrong", external));

            awaitPage(1, "/healthz", "give all members the same store");
            assertThat(first.isReady()).isTrue();
            first.kill();
            assertThat(get(1, "/metrics").body()).contains("stanchion_ft_rivals 1", "FT_STANDBY");
            assertThat(directory.resolve("wrong").toFile().list()).containsExactly("ft-lock");
        }
    }

    @Test
    void shouldNotBecomeActiveBesideAFrozenMember() throws Exception {
        Stanchion starting;
        try (ServerSocket frozen = new ServerSocket(port(0, 2), 0, InetAddress.getLoopbackAddress())) {
            starting = start(member(1, "wrong", routes(1, 0)));

            awaitPage(1, "/healthz", "waiting for the member at 127.0.0.1:" + frozen.getLocalPort());
            assertThat(directory.resolve("wrong").toFile().list()).containsExactly("ft-lock");
        }
        starting.awaitReady(TIMEOUT);
    }

    @Test
    void shouldReportTheLeaderOfAClusterAsActive() throws Exception {
        List<String> peers = IntStream.range(0, MEMBERS)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + port(i, 2))
                .toList();
        for (int i = 0; i < MEMBERS; i++) {
            start(member(i, "n" + i, "streaming { ft_group: g }").cluster("n" + i, peers));
        }

        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(servers).anyMatch(Stanchion::isLeader);
            for (int i = 0; i < MEMBERS; i++) {
                boolean isLeader = servers.get(i).isLeader();
                assertThat(statuses(i)).containsExactly(isLeader ? 200 : 204, 200, 200);
                assertThat(get(i, "/streaming/serverz").body()).contains(isLeader ? "FT_ACTIVE" : "FT_STANDBY");
            }
        });
    }

    private int port(int member, int offset) {
        return firstPort + 4 * member + offset;
    }

    private String routes(int member, int other) {
        return """
                cluster { listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d"] }
                streaming { ft_group: g }
                """.formatted(port(member, 2), port(other, 2));
    }

    private StanchionBuilder member(int member, String data, String config) {
        return Stanchion.builder()
                .config(config)
                .clusterId(CLUSTER)
                .port(port(member, 0))
                .monitorPort(port(member, 1))
                .dataDirectory(directory.resolve(data));
    }

    private Stanchion start(StanchionBuilder member) throws IOException {
        Stanchion server = member.startAsync();
        servers.add(server);
        return server;
    }

    private List<Integer> statuses(int member) throws Exception {
        return List.of(
                get(member, "/streaming/isFTActive").statusCode(),
                get(member, "/readyz").statusCode(),
                get(member, "/livez").statusCode());
    }

    private void awaitPage(int member, String path, String text) {
        await().ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(get(member, path).body()).contains(text));
    }

    private HttpResponse<String> get(int member, String path) throws IOException, InterruptedException {
        URI page = URI.create("http://127.0.0.1:" + port(member, 1) + path);
        return HTTP.send(HttpRequest.newBuilder(page).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
    }
}
