package io.stanchion.systemtests.moving;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.streaming.Message;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.node.cluster.AdminAddressFile;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import picocli.CommandLine;

/** {@code stanchion import --from} and {@code --verify} with the real nats-streaming-server. */
@InSuite(Suite.OPERATIONS)
@Execution(CONCURRENT)
class LiveImportIT {
    /** Three for each old node: clients, monitoring, routes. */
    private final int firstPort = LoopbackPorts.free(9);

    private final StringWriter out = new StringWriter();
    private final ExecutorService background = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private List<Integer> oldNodes = List.of(0);
    private TestCluster cluster;

    @TempDir
    private Path directory;

    private interface Work {
        void with(StreamingConnection session) throws Exception;
    }

    @AfterEach
    void stopEverything() throws Exception {
        background.shutdownNow();
        background.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void shouldFollowARunningServerAndSkipNoUnacknowledgedMessage() throws Exception {
        startOld(0, "-mm", "4").awaitOutput("Streaming Server is ready");
        startCluster(1, TestCluster.WAIT_FOR_IMPORT);
        List<Message> originals = new ArrayList<>();
        List<Future<Integer>> status = new ArrayList<>();
        atOld("alice", session -> {
            publish(session, "orders", "0", "1", "2");
            status.add(begin("--finish"));
            awaitLast("orders", 3);
            publish(session, "orders", "3", "4");
            publish(session, "订单", "new");
            Received received = subscribe(
                    session, "orders", options().durableName("d").manualAcks().deliverAllAvailable());
            received.awaitTexts("1", "2", "3", "4");
            originals.addAll(received.all());
            for (Message message : originals.subList(1, 4)) {
                message.ack();
            }
            await().until(() -> oldPage(0, "channelsz?subs=1&channel=orders")
                            .at("/subscriptions/0/pending_count")
                            .asInt()
                    == 1);
            awaitLast("订单", 1);
            assertThat(status.get(0)).as("a client is connected: " + out).isNotDone();
            assertThat(cluster.nodes().get(0).isReady()).isFalse();
        });
        assertThat(exitOf(status.get(0))).as(out.toString()).isZero();
        assertThat(out.toString()).contains("2..5", "has 1 unacknowledged message, so it gets messages 2 to 5 again");
        assertThat(exitOf(begin("--verify"))).as(out.toString()).isZero();
        assertThat(out.toString()).contains("1 durable could not be verified").doesNotContain("no difference");

        cluster.awaitReady();
        StreamingConnection alice = here("alice");
        Received resumed = subscribe(alice, "orders", options().durableName("d"));
        resumed.awaitTexts("1", "2", "3", "4");
        assertThat(resumed.all().stream().map(Message::getTimestamp))
                .containsExactlyElementsOf(
                        originals.stream().map(Message::getTimestamp).toList());
        publish(alice, "订单", "here");
        atOld("bob", session -> publish(session, "订单", "there", "more"));
        assertThat(exitOf(begin("--verify"))).isOne();
        assertThat(out.toString()).contains("message 2 has another payload", "message 3 is missing here");
    }

    @Test
    void shouldResumeAfterTheOldServerHasDeletedMessagesThatWereNotCopied() throws Exception {
        startOld(0, "-mm", "5").awaitOutput("Streaming Server is ready");
        startCluster(3);
        atOld("alice", session -> publish(session, "orders", numbers(1, 3)));
        Future<Integer> first = begin();
        awaitLast("orders", 3);
        first.cancel(true);
        await().until(() -> out.toString().contains("Interrupted: the move has not ended"));
        atOld("alice", session -> publish(session, "orders", numbers(4, 20)));

        assertThat(exitOf(begin("--finish"))).as(out.toString()).isZero();
        assertThat(out.toString()).contains("16..20", "deleted 12 messages before they were copied");
        cluster.restart(cluster.stopLeader());
        assertThat(exitOf(begin("--verify"))).as(out.toString()).isZero();
        subscribe(here("alice"), "orders", options().deliverAllAvailable()).awaitTexts(numbers(16, 20));
    }

    @Test
    void shouldKeepTheSequencesOfHundredsOfChannelsWhoseMessagesHaveExpired() throws Exception {
        startOld(0, "-mc", "0", "-ma", "1s").awaitOutput("Streaming Server is ready");
        startCluster(1, "store_limits { max_channels: 0 }");
        atOld("alice", session -> {
            for (int i = 0; i < 600; i++) {
                publish(session, "c" + i, "1", "2");
            }
        });
        await().until(() -> oldPage(0, "serverz").path("total_msgs").asInt() == 0);

        assertThat(exitOf(begin("--finish"))).as(out.toString()).isZero();
        assertThat(out.toString()).contains("Stored 600 channels, 0 messages");
        assertThat(exitOf(begin("--verify"))).as(out.toString()).isZero();
        cluster.nodes().get(0).stopAbruptly();
        cluster.restart(cluster.nodes().get(0));
        StreamingConnection alice = here("alice");
        publish(alice, "c99", "3");
        Received received = subscribe(alice, "c99", options().deliverAllAvailable());
        received.awaitTexts("3");
        assertThat(received.sequences()).containsExactly(3L);
    }

    @Test
    void shouldNotEndIfTheLimitsHereAreTighter() throws Exception {
        startOld(0).awaitOutput("Streaming Server is ready");
        startCluster(1, "store_limits { max_msgs: 10, max_channels: 1 }");
        atOld("alice", session -> {
            publish(session, "a", numbers(1, 100));
            publish(session, "b", "1");
        });

        assertThat(exitOf(begin("--finish"))).as(out.toString()).isOne();
        assertThat(out.toString())
                .contains("have deleted messages 1 to 90", "too many channels", "Stored 2 channels, 10 messages");
        assertThat(exitOf(begin("--verify"))).isOne();
        assertThat(out.toString()).contains("messages 1 to 90 are missing here", "the channel is missing here");
    }

    @Test
    void shouldNotMixInTheMessagesOfAServerThatHasLostItsStore() throws Exception {
        ChildProcess old = startOld(0);
        old.awaitOutput("Streaming Server is ready");
        startCluster(1);
        atOld("alice", session -> publish(session, "orders", "1", "2"));
        Future<Integer> following = begin();
        awaitLast("orders", 2);
        stop(old);
        startOld(0).awaitOutput("Streaming Server is ready");
        atOld("alice", session -> publish(session, "orders", "a", "b", "c"));

        await().until(() -> out.toString().contains("has created"));
        following.cancel(true);
        assertThat(exitOf(begin("--finish"))).isOne();
        assertThat(out.toString()).contains("NOT COMPLETE: message 2 of this channel is not that of the old server");
        assertThat(lastHere("orders")).isEqualTo(2);
    }

    @Test
    void shouldFollowDurablesAcrossARestartAndVerifyAgainstTheDirectory() throws Exception {
        String[] store = {"-st", "file", "-dir", directory.toString(), "--user", "ann", "--pass", "hunter2"};
        ChildProcess old = startOld(0, store);
        old.awaitOutput("Streaming Server is ready");
        startCluster(1);
        Future<Integer> following = begin();
        atOld("alice", session -> {
            Received group = new Received();
            session.subscribe(
                    "orders",
                    "g",
                    group,
                    options().durableName("q").manualAcks().build());
            Subscription passing = session.subscribe(
                    "orders", message -> {}, options().durableName("gone").build());
            publish(session, "orders", numbers(1, 3));
            group.awaitCount(3);
            group.ackAll();
            await().until(() -> subscriptionsHere("orders") == 2);
            passing.unsubscribe();
            await().until(() -> subscriptionsHere("orders") == 1);
        });
        stop(old);
        old = startOld(0, store);
        old.awaitOutput("Streaming Server is ready");
        atOld("alice", session -> publish(session, "orders", "4"));
        awaitLast("orders", 4);
        following.cancel(true);
        assertThat(exitOf(begin("--finish"))).as(out.toString()).isZero();
        assertThat(out.toString()).doesNotContain("hunter2");
        assertThat(run(List.of("--verify", directory.toString())))
                .as(out.toString())
                .isZero();

        Received resumed = new Received();
        here("bob").subscribe("orders", "g", resumed, options().durableName("q").build());
        resumed.awaitTexts("4");
        await().until(() -> run(List.of("--verify", directory.toString())) == 1);
        assertThat(out.toString()).contains("group q:g continues with message 5 here, and with 4 at the old server");
    }

    @Test
    void shouldContinueAtTheNextLeaderOfAnOldCluster() throws Exception {
        oldNodes = List.of(0, 1, 2);
        List<ChildProcess> old = new ArrayList<>();
        for (int node : oldNodes) {
            String flags = "-st file -dir %s/s%d -clustered -cluster_node_id n%2$d -cluster_log_path %1$s/r%2$d"
                    + " -cluster_peers n0,n1,n2 -cluster nats://127.0.0.1:%d -routes nats://127.0.0.1:%d";
            old.add(startOld(
                    node,
                    flags.formatted(directory, node, firstPort + 3 * node + 2, firstPort + 2)
                            .split(" ", -1)));
        }
        startCluster(1);
        int leader = awaitOldLeader();
        await().ignoreExceptions().untilAsserted(() -> atOld("first", session -> {}));
        atOld("alice", session -> publish(session, "orders", numbers(1, 50)));
        Future<Integer> following = begin();
        awaitLast("orders", 50);
        stop(old.get(leader));
        awaitOldLeader();
        await().until(() -> out.toString().contains("the old server answers again"));
        atOld("alice", session -> publish(session, "orders", numbers(51, 100)));

        awaitLast("orders", 100);
        following.cancel(true);
        assertThat(exitOf(begin("--finish"))).as(out.toString()).isZero();
        assertThat(exitOf(begin("--verify"))).as(out.toString()).isZero();
    }

    @Test
    void shouldRefuseTheMonitoringPortOfAnotherServer() throws Exception {
        startOld(0).awaitOutput("Streaming Server is ready");
        startCluster(1);

        assertThat(run(List.of(
                        "--from", url(0), "--monitor", cluster.nodes().get(0).url(""), "--finish")))
                .isOne();
        assertThat(out.toString()).contains("belongs to another server than");
    }

    @Test
    void shouldNotEndIfTheOldServerDeletesAChannelThatWasNotCopied() throws Exception {
        startOld(0, "-mi", "1s").awaitOutput("Streaming Server is ready");
        startCluster(1, "store_limits { max_channels: 1 }", TestCluster.WAIT_FOR_IMPORT);
        List<Future<Integer>> status = new ArrayList<>();
        atOld("alice", session -> {
            session.subscribe("a", message -> {});
            Subscription keeping = session.subscribe("b", message -> {});
            publish(session, "b", "1", "2");
            status.add(begin("--finish"));
            await().until(() -> out.toString().contains("too many channels"));
            keeping.unsubscribe();
            await().until(() -> oldPage(0, "channelsz").path("total").asInt() == 1);
        });

        assertThat(exitOf(status.get(0))).as(out.toString()).isOne();
        assertThat(out.toString()).contains("b: NOT COMPLETE", "before messages 1 to 2 were copied");
        assertThat(cluster.nodes().get(0).isReady()).isFalse();
        assertThat(exitOf(begin("--finish"))).as(out.toString()).isZero();
    }

    @Test
    void shouldOnlyListWithCheckAndEndBesideAnIdleClientIfToldSo() throws Exception {
        startOld(0).awaitOutput("Streaming Server is ready");
        startCluster(1, TestCluster.WAIT_FOR_IMPORT);
        atOld("alice", session -> {
            publish(session, "orders", "1", "2");
            subscribe(session, "orders", options().durableName("d").manualAcks().deliverAllAvailable())
                    .awaitTexts("1", "2");

            assertThat(exitOf(begin("--check"))).as(out.toString()).isZero();
            assertThat(out.toString()).contains("Found 1 channel, 2 messages, 1 durable or", "has 2 unacknowledged");
            assertThat(lastHere("orders")).isZero();

            Future<Integer> status = begin("--finish", "--ignore-clients");
            awaitLast("orders", 2);
            publish(session, "orders", "3");
            assertThat(exitOf(status)).as(out.toString()).isZero();
        });

        cluster.awaitReady();
        subscribe(here("alice"), "orders", options().durableName("d")).awaitTexts("1", "2", "3");
    }

    private ChildProcess startOld(int node, String... flags) throws IOException {
        int port = firstPort + 3 * node;
        ProcessBuilder command = ExternalProgram.NATS_STREAMING_SERVER.command(
                "-a", "127.0.0.1", "-p", "" + port, "-m", "" + (port + 1), "-cid", "it-cluster");
        command.command().addAll(List.of(flags));
        ChildProcess process = new ChildProcess(command);
        opened.push(process);
        return process;
    }

    private void stop(ChildProcess process) throws Exception {
        opened.remove(process);
        process.close();
    }

    private void startCluster(int nodes, String... settings) throws IOException {
        cluster = TestCluster.start(nodes, List.of(settings));
        opened.push(cluster);
        // The port for operators of a single node opens in the background.
        await().ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> nodes > 1
                        || AdminAddressFile.read(cluster.nodes().get(0).data()).port() > 0);
    }

    private int awaitOldLeader() {
        return await().until(
                        () -> oldNodes.stream()
                                .filter(node -> oldPage(node, "serverz")
                                        .path("role")
                                        .asText()
                                        .equals("Leader"))
                                .findAny()
                                .orElse(-1),
                        node -> node >= 0);
    }

    /** Empty if the node does not answer. */
    private JsonNode oldPage(int node, String page) {
        ObjectMapper json = new ObjectMapper();
        try (var body = URI.create(monitor(node) + "/streaming/" + page).toURL().openStream()) {
            return json.readTree(body);
        } catch (IOException e) {
            return json.createObjectNode();
        }
    }

    /** Servers without authorization ignore the login. */
    private String url(int node) {
        return "nats://ann:hunter2@127.0.0.1:" + (firstPort + 3 * node);
    }

    private String monitor(int node) {
        return "http://127.0.0.1:" + (firstPort + 3 * node + 1);
    }

    private void atOld(String clientId, Work work) throws Exception {
        try (Connection nats = Nats.connect(new io.nats.client.Options.Builder()
                        .servers(oldNodes.stream().map(this::url).toArray(String[]::new))
                        .supportUTF8Subjects()
                        .connectionTimeout(TIMEOUT)
                        .build());
                StreamingConnection session = NatsStreaming.connect(
                        "it-cluster",
                        clientId,
                        new Options.Builder()
                                .natsConn(nats)
                                .connectWait(TIMEOUT)
                                .build())) {
            work.with(session);
        }
    }

    private StreamingConnection here(String clientId) throws Exception {
        StanClients clients = new StanClients(cluster);
        opened.push(clients);
        return clients.open(clientId, cluster.awaitLeader());
    }

    private Future<Integer> begin(String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        oldNodes.forEach(node -> arguments.addAll(List.of("--from", url(node), "--monitor", monitor(node))));
        return background.submit(() -> run(arguments));
    }

    private int run(List<String> options) {
        TestNode node = cluster.nodes().get(0);
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(
                cluster.nodes().size() > 1
                        ? List.of("--peer", "127.0.0.1:" + node.peerPort())
                        : List.of(
                                "-c",
                                node.data().resolveSibling("stanchion.conf").toString()));
        PrintWriter writer = new PrintWriter(out);
        return new CommandLine(new ImportCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments.toArray(String[]::new));
    }

    private static int exitOf(Future<Integer> command) throws Exception {
        return command.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void awaitLast(String channel, long sequence) {
        await().untilAsserted(
                        () -> assertThat(lastHere(channel)).as(out.toString()).isEqualTo(sequence));
    }

    private long lastHere(String channel) {
        return channelHere(channel).path("last_seq").asLong();
    }

    private int subscriptionsHere(String channel) {
        return channelHere(channel).path("subscriptions").size();
    }

    private JsonNode channelHere(String name) {
        JsonNode channels =
                cluster.awaitLeader().page("/streaming/channelsz?subs=1").path("channels");
        for (JsonNode channel : channels) {
            if (channel.path("name").asText().equals(name)) {
                return channel;
            }
        }
        return channels.path(name);
    }

    private static String[] numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toArray(String[]::new);
    }
}
