package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Three nodes with accounts, and the public Java clients. */
@Execution(CONCURRENT)
class AccountsIT {
    private static final String ACCOUNTS = """
            accounts {
              SHOP {
                users: [{ user: ann, password: pw }]
                exports: [{ stream: "orders.>" }, { service: price }]
              }
              STORE {
                users: [{ user: bob, password: pw }]
                imports: [
                  { stream: { account: SHOP, subject: "orders.>" }, prefix: shop }
                  { service: { account: SHOP, subject: price }, to: "shop.price" }
                ]
              }
            }
            no_auth_user: bob
            """;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private TestCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.startWith(TestCluster.LONG_LOGIN_TIMEOUT + ACCOUNTS, 3);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        cluster.close();
    }

    private Connection connect(String user, int node) throws IOException, InterruptedException {
        Connection connection = Nats.connect(new Options.Builder()
                .server("nats://127.0.0.1:" + cluster.nodes().get(node).clientPort())
                .userInfo(user, "pw")
                .connectionTimeout(TIMEOUT)
                .build());
        opened.add(0, connection);
        return connection;
    }

    @Test
    void shouldLetClientsOfOneAccountAloneMeetOnAnyNode() throws Exception {
        Subscription shop = connect("ann", 0).subscribe("orders");
        Subscription store = connect("bob", 1).subscribe("orders");
        Connection other = connect("ann", 2);
        await().until(() -> {
            other.publish("orders", text("for the shop"));
            return shop.nextMessage(Duration.ofMillis(100)) != null;
        });
        Connection available = connect("bob", 0);
        await().until(() -> {
            available.publish("orders", text("for the store"));
            Message heard = store.nextMessage(Duration.ofMillis(100));
            assertThat(heard == null ? "for the store" : new String(heard.getData(), StandardCharsets.UTF_8))
                    .isEqualTo("for the store");
            return heard != null;
        });
    }

    @Test
    void shouldShareWhatIsExportedBetweenAllNodes() throws Exception {
        Connection shop = connect("ann", 0);
        shop.createDispatcher(request -> shop.publish(request.getReplyTo(), text("7")))
                .subscribe("price");
        Connection store = connect("bob", 1);
        Subscription orders = store.subscribe("shop.orders.>");
        await().until(() -> {
            shop.publish("orders.new", text("order"));
            Message heard = orders.nextMessage(Duration.ofMillis(100));
            return heard != null && heard.getSubject().equals("shop.orders.new");
        });
        await().until(() -> {
            Message answer = store.request("shop.price", text("?"), Duration.ofMillis(500));
            return answer != null && new String(answer.getData(), StandardCharsets.UTF_8).equals("7");
        });
    }

    /** As with nats-streaming-server, which would be the client bob of its NATS server here. */
    @Test
    void shouldServeStreamingInOneAccount() throws Exception {
        StreamingConnection session = open(connect("bob", 0), TIMEOUT);
        Received received = new Received();
        session.subscribe("channel", received, options().build());
        session.publish("channel", text("hello"));
        received.awaitTexts("hello");

        assertThatThrownBy(() -> open(connect("ann", 0), Duration.ofSeconds(2))).isInstanceOf(IOException.class);
    }

    private StreamingConnection open(Connection through, Duration timeout) throws IOException, InterruptedException {
        StreamingConnection session = NatsStreaming.connect(
                cluster.clusterId(),
                "client",
                new io.nats.streaming.Options.Builder()
                        .natsConn(through)
                        .connectWait(timeout)
                        .build());
        opened.add(0, session);
        return session;
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
