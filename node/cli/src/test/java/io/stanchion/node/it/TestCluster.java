package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.admin.ImportClientGate;
import io.stanchion.node.cli.command.ClusterCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Nodes in this JVM, on loopback ports and in a temporary directory of their own. Used by one test thread. */
final class TestCluster implements AutoCloseable {

    /** So long that a busy machine causes no election. */
    private static final String STABLE_LEADER = "election_timeout_min: \"2s\", election_timeout_max: \"4s\"";

    /** A cluster setting for tests that stop many leaders. */
    static final String QUICK_FAILOVER = "election_timeout_min: \"900ms\", election_timeout_max: \"1300ms\"";

    /** A top-level setting for nodes with users. The default of 2 s refuses a client that a busy machine holds up. */
    static final String LONG_LOGIN_TIMEOUT = "authorization { timeout: " + TIMEOUT.toSeconds() + " }\n";

    /** A streaming setting. The start of such a cluster returns when all nodes wait. */
    static final String WAIT_FOR_IMPORT = "wait_for_import: true";

    /** A cluster with any of these settings does not start without a secret. */
    private static final Pattern LOGINS = Pattern.compile(
            "\\b(users?|username|token|operator|verify|verify_and_map|credentials|nkey_seed_file|client_cert)\\s*[:=]|@");

    private final Path directory;
    private final List<TestNode> nodes;

    /** Stands before the configuration of the node with that index. */
    private final IntFunction<String> topSettings;

    private final Queue<String> faults = new ConcurrentLinkedQueue<>();

    private TestCluster(
            Path directory,
            int size,
            IntFunction<String> topSettings,
            List<String> streamingSettings,
            List<String> clusterSettings) {
        this.directory = directory;
        this.topSettings = topSettings;
        this.nodes = plan(size, streamingSettings, clusterSettings);
    }

    /** A running cluster, with a leader. */
    static TestCluster start(int size) throws IOException {
        return start(size, List.of());
    }

    /** A running cluster whose nodes have further lines in the {@code streaming} block of their configuration. */
    static TestCluster start(int size, List<String> streamingSettings) throws IOException {
        return start(size, streamingSettings, List.of());
    }

    /** The same, with further settings in the {@code cluster} block, too. */
    static TestCluster start(int size, List<String> streamingSettings, List<String> clusterSettings)
            throws IOException {
        return start(size, "", streamingSettings, clusterSettings);
    }

    /** A running cluster whose nodes have these settings outside of all blocks, too. */
    static TestCluster startWith(String topSettings, int size) throws IOException {
        return startWith(topSettings, size, List.of());
    }

    /** The same, with further settings in the {@code streaming} block, too. */
    static TestCluster startWith(String topSettings, int size, List<String> streamingSettings) throws IOException {
        return start(size, topSettings, streamingSettings, List.of());
    }

    /** A cluster with quick failover whose nodes differ, for example in their ports for links. The function gets a node's index. */
    static TestCluster startWith(IntFunction<String> topSettings, int size, List<String> streamingSettings)
            throws IOException {
        return start(size, topSettings, streamingSettings, List.of(QUICK_FAILOVER));
    }

    static TestCluster start(int size, String topSettings, List<String> streamingSettings, List<String> clusterSettings)
            throws IOException {
        return start(size, index -> topSettings, streamingSettings, clusterSettings);
    }

    private static TestCluster start(
            int size, IntFunction<String> topSettings, List<String> streamingSettings, List<String> clusterSettings)
            throws IOException {
        Path directory = Files.createTempDirectory("stanchion-it-");
        TestCluster cluster = new TestCluster(directory, size, topSettings, streamingSettings, clusterSettings);
        try {
            cluster.startAll();
            if (streamingSettings.contains(WAIT_FOR_IMPORT)) {
                cluster.awaitImportWait();
            } else {
                cluster.awaitReady();
            }
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** None of its nodes runs yet. */
    static TestCluster unstarted(int size) throws IOException {
        return unstarted(index -> "", size, List.of());
    }

    /** The same, with the settings of {@link #startWith(IntFunction, int, List)}, and further ones in the {@code cluster} block. */
    static TestCluster unstarted(IntFunction<String> topSettings, int size, List<String> clusterSettings)
            throws IOException {
        return new TestCluster(
                Files.createTempDirectory("stanchion-it-"), size, topSettings, List.of(), clusterSettings);
    }

    private List<TestNode> plan(int size, List<String> streamingSettings, List<String> clusterSettings) {
        List<TestPorts> ports = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ports.add(TestPorts.free());
        }
        String peers = Stream.iterate(0, i -> i + 1)
                .limit(size)
                .map(i -> "\"" + idOf(i) + "=127.0.0.1:" + ports.get(i).peer() + "\"")
                .collect(Collectors.joining(", ", "[", "]"));
        boolean needsSecret =
                LOGINS.matcher(topSettings.apply(0) + streamingSettings).find()
                        && !clusterSettings.toString().contains("secret");
        List<TestNode> nodes = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            List<String> settings = new ArrayList<>(streamingSettings);
            if (size > 1) {
                settings.add("cluster { node_id: " + idOf(i) + ", peers: " + peers
                        + ", election_timeout_first: \"200ms\""
                        + (needsSecret ? ", secret: \"known to the nodes of a test\"" : "")
                        + (clusterSettings.contains(QUICK_FAILOVER) ? "" : ", " + STABLE_LEADER)
                        + clusterSettings.stream().map(line -> ", " + line).collect(Collectors.joining()) + " }");
            }
            nodes.add(new TestNode(
                    idOf(i), clusterName(), ports.get(i), directory.resolve(idOf(i)), settings, this::onFault));
        }
        return List.copyOf(nodes);
    }

    private static String idOf(int index) {
        return String.valueOf((char) ('a' + index));
    }

    private static String clusterName() {
        return "it-cluster";
    }

    private void onFault(String what, Throwable cause) {
        faults.add(what + ": " + cause);
    }

    /** All at once: none is ready before a majority runs. */
    void startAll() {
        startTogether(nodes);
    }

    void startTogether(List<TestNode> some) {
        CompletableFuture<?>[] starts = some.stream()
                .map(node -> CompletableFuture.runAsync(() -> start(node), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(starts).join();
    }

    private void start(TestNode node) {
        node.start(configuration -> topSettings.apply(nodes.indexOf(node)) + configuration);
    }

    /** Why nodes have ended by themselves. */
    List<String> faults() {
        return List.copyOf(faults);
    }

    String clusterId() {
        return clusterName();
    }

    List<TestNode> nodes() {
        return nodes;
    }

    TestNode awaitLeader() {
        return await().pollInterval(Duration.ofMillis(10))
                .until(
                        () -> nodes.stream()
                                .filter(TestNode::isLeader)
                                .findFirst()
                                .orElse(null),
                        leader -> leader != null);
    }

    /** A running node that follows. */
    TestNode awaitFollower() {
        TestNode leader = awaitLeader();
        return nodes.stream()
                .filter(node -> node != leader && node.isRunning())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("nobody follows in a cluster of one"));
    }

    /** Ends the leader without warning, as far as that can be done inside a JVM, and returns it. */
    TestNode stopLeader() {
        TestNode leader = awaitLeader();
        leader.stopAbruptly();
        return leader;
    }

    /** As an operator does it; returns when that node leads. */
    void transfer(TestNode node) {
        int status = new CommandLine(new ClusterCommand())
                .execute(
                        "--peer",
                        "127.0.0.1:" + node.peerPort(),
                        "-c",
                        node.file().toString(),
                        "transfer",
                        node.id());
        assertThat(status).isZero();
        await().until(node::isLeader);
    }

    void restart(TestNode node) {
        start(node);
        awaitReady();
    }

    /** All running nodes are ready. */
    void awaitReady() {
        await().pollInterval(Duration.ofMillis(20)).untilAsserted(() -> {
            for (TestNode node : nodes) {
                if (node.isRunning() && !node.isReady()) {
                    throw new AssertionError("node " + node.id() + " is not ready: " + node.health());
                }
            }
        });
    }

    /** All running nodes wait for an import, and for nothing else. */
    void awaitImportWait() {
        nodes.stream()
                .filter(TestNode::isRunning)
                .forEach(node -> await().until(node::health, ImportClientGate.REASON::equals));
    }

    /** Client URLs of all nodes, the preferred one first. */
    List<String> urlsFrom(TestNode first) {
        List<String> urls = new ArrayList<>();
        int start = nodes.indexOf(first);
        for (int i = 0; i < nodes.size(); i++) {
            urls.add("nats://127.0.0.1:" + nodes.get((start + i) % nodes.size()).clientPort());
        }
        return urls;
    }

    /** A node that could not go on fails the test, whatever else it showed. */
    @Override
    public void close() throws IOException {
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> CompletableFuture.runAsync(node::stopAbruptly, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
        if (!faults.isEmpty()) {
            throw new AssertionError("nodes ended by themselves: " + faults);
        }
    }
}
