package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.systemtests.fixture.LinkedCluster.freePorts;
import static io.stanchion.systemtests.streaming.PartitionNetwork.CLUSTER_ID;
import static io.stanchion.systemtests.streaming.PartitionNetwork.list;
import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two partitions that are linked to each other, without any other server. */
@InSuite(Suite.MODES)
@Execution(CONCURRENT)
class PartitionsOverLinksIT {
    private final List<Integer> ordersPorts = freePorts(3);
    private final List<Integer> billsPorts = freePorts(1);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** What the partition of the orders is to that of the bills. */
    enum Link {
        HUB,
        SPOKE,
        SUPER_CLUSTER,
        ROUTE;

        Link reversed() {
            return this == HUB ? SPOKE : this == SPOKE ? HUB : this;
        }

        String settings(String name, int port, String otherName, List<Integer> otherPorts) {
            return switch (this) {
                case HUB -> "leafnodes { %s }%n".formatted(listen(port));
                case SPOKE -> "leafnodes { remotes: [{ urls: %s }] }%n".formatted(urls(otherPorts));
                case SUPER_CLUSTER ->
                    "gateway { name: %s, %s, gateways: [{ name: %s, urls: %s }] }%n"
                            .formatted(name, listen(port), otherName, urls(otherPorts));
                case ROUTE ->
                    "cluster { name: shop, nats_routes: true, %s, routes: %s }%n"
                            .formatted(listen(port), urls(otherPorts));
            };
        }
    }

    @AfterEach
    void stopEverything() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldServeBothListsToTheClientsOfEveryNodeAndStoreEachMessageOnce(Link link) throws Exception {
        TestCluster orders = startOrders(link, 3);
        StreamingConnection early = open(orders.awaitFollower(), "early"); // before the second partition exists
        TestNode bills = startBills(link, "bills");
        List<TestNode> nodes = new ArrayList<>(orders.nodes());
        nodes.add(bills);
        for (TestNode node : nodes) {
            awaitOwnerOf("orders.de", node);
            awaitOwnerOf("bills", node);
        }
        Received billed = new Received();
        subscribe(early, "bills", billed, options().durableName("d"));
        Received ordered = new Received();
        subscribe(open(bills, "reader"), "orders.de", ordered, options().durableName("d"));

        for (int i = 0; i < nodes.size(); i++) {
            try (StreamingConnection session = open(nodes.get(i), "writer-" + i)) {
                publish(session, "orders.de", "order " + i);
                publish(session, "bills", "bill " + i);
            }
        }

        ordered.awaitTexts("order 0", "order 1", "order 2", "order 3");
        billed.awaitTexts("bill 0", "bill 1", "bill 2", "bill 3");
        await().until(() -> pendingOf(orders.awaitLeader(), "orders.de") == 0 && pendingOf(bills, "bills") == 0);
        assertThat(orders.awaitLeader().storedMessages()).isEqualTo(4);
        assertThat(bills.storedMessages()).isEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseToStartWithAChannelOfTheOtherPartition(Link link) throws Exception {
        TestNode orders = startOrders(link, 1).awaitLeader();

        TestCluster overlapping = TestCluster.unstarted(1);
        overlapping
                .nodes()
                .get(0)
                .start(text -> link.reversed().settings("bills", billsPorts.get(0), "orders", ordersPorts)
                        + text.replace(
                                "streaming {", "streaming {\npartitioning: true\n" + list("bills", "orders.us")));
        await().until(() -> !overlapping.faults().isEmpty());

        assertThatThrownBy(overlapping::close).hasMessageContaining("channel \"orders.us\" causes conflict");
        publish(open(orders, "alice"), "orders.us", "still served");
    }

    @Test
    void shouldServeAnAddedChannelOnEveryNodeAndAfterARestart() throws Exception {
        TestCluster orders = startOrders(Link.HUB, 3);
        TestNode restarted = orders.awaitFollower();
        restarted.stopAbruptly();
        orders.restart(restarted);
        publish(open(restarted, "first"), "orders.de", "at once");

        for (TestNode node : orders.nodes()) {
            node.reload(text -> text.replace(list("orders.>"), list("orders.>", "returns")));
        }
        awaitOwnerOf("returns", restarted);
        publish(open(restarted, "second"), "returns", "added");
    }

    /** The other partition would apply the rights of the link, and not those of the user. */
    @Test
    void shouldKeepAUserWithChannelPermissionsInItsOwnPartition() throws Exception {
        String users = """
                no_auth_user: all
                authorization { timeout: 60, users: [
                  { user: all, password: p }
                  { user: limited, password: p, permissions: { channels: { publish: "orders.>", subscribe: "orders.>" } } }
                ] }
                """;
        TestNode orders = start(index -> users + Link.SPOKE.settings("", 0, "", billsPorts), 1, "orders.>")
                .awaitLeader();
        TestNode bills = startBills(Link.SPOKE, "bills");
        awaitOwnerOf("bills", orders);
        StreamingConnection limited = open("nats://limited:p@127.0.0.1:" + orders.clientPort(), "limited");

        assertThatThrownBy(() -> subscribe(
                        limited, "bills", new Received(), options().subscriptionTimeout(Duration.ofSeconds(2))))
                .isInstanceOf(IOException.class);
        Thread.interrupted(); // the library interrupts its caller at a timeout
        publish(limited, "orders.de", "permitted");
        publish(open(orders, "marker"), "bills", "marker");
        assertThat(bills.page("/streaming/serverz").path("subscriptions").asInt(-1))
                .isZero();
    }

    private TestCluster startOrders(Link link, int size) throws IOException {
        return start(index -> link.settings("orders", ordersPorts.get(index), "bills", billsPorts), size, "orders.>");
    }

    private TestNode startBills(Link link, String channel) throws IOException {
        return start(index -> link.reversed().settings("bills", billsPorts.get(0), "orders", ordersPorts), 1, channel)
                .awaitLeader();
    }

    private TestCluster start(IntFunction<String> links, int size, String channel) throws IOException {
        TestCluster cluster = TestCluster.startWith(links, size, List.of("partitioning: true", list(channel)));
        opened.push(cluster);
        return cluster;
    }

    /** The owner of a channel refuses an empty publish. */
    private void awaitOwnerOf(String channel, TestNode from) throws IOException, InterruptedException {
        Connection probe = connect(urlOf(from));
        await().until(() ->
                probe.request("_STAN.pub." + CLUSTER_ID + "." + channel, new byte[0], Duration.ofSeconds(1)) != null);
    }

    private static String urlOf(TestNode node) {
        return "nats://127.0.0.1:" + node.clientPort();
    }

    private Connection connect(String url) throws IOException, InterruptedException {
        Connection connection = NatsConnections.open(url);
        opened.push(connection);
        return connection;
    }

    private StreamingConnection open(TestNode node, String clientId) throws IOException, InterruptedException {
        return open(urlOf(node), clientId);
    }

    private StreamingConnection open(String url, String clientId) throws IOException, InterruptedException {
        return NatsStreaming.connect(
                CLUSTER_ID,
                clientId,
                new Options.Builder()
                        .natsConn(connect(url))
                        .connectWait(TIMEOUT)
                        .pubAckWait(TIMEOUT)
                        .build());
    }

    private static int pendingOf(TestNode node, String channel) {
        return node.page("/streaming/channelsz?subs=1&channel=" + channel)
                .findValue("pending_count")
                .asInt();
    }
}
