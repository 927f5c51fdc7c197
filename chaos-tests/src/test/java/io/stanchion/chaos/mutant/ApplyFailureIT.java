package io.stanchion.chaos.mutant;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.stanchion.chaos.cluster.ClusterPlan;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.Installation;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.bytebuddy.asm.Advice;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows "A node cannot apply a command" of the manual, with faults that are planted in real processes. */
@InSuite(Suite.RECOVERY)
class ApplyFailureIT {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Pattern ADVICE = Pattern.compile("\"stanchion (recover refuse [^\"]+)\"");
    private static final String STREAM_APPEND = "io.stanchion.raftsm.command.StreamAppend";
    private static final String OPTIONS = "STANCHION_JAVA_OPTS";
    private static final String POISON = "poison";

    @TempDir
    private Path directory;

    private ProcessCluster cluster;
    private String agent = "";

    /** Throws after the message is stored, so the state has partial changes. */
    static final class ThrowOnPoison {
        private ThrowOnPoison() {}

        @Advice.OnMethodExit
        static void exit(@Advice.FieldValue("records") ByteString records) {
            if (records.toStringUtf8().contains(POISON)) {
                throw new IllegalStateException("planted");
            }
        }
    }

    static final class ExhaustHeapOnPoison {
        private ExhaustHeapOnPoison() {}

        @Advice.OnMethodExit
        static void exit(@Advice.FieldValue("records") ByteString records) {
            if (records.toStringUtf8().contains(POISON)) {
                Arrays.fill(new long[Integer.MAX_VALUE], 1);
            }
        }
    }

    static final class ThrowOnExpiry {
        private ThrowOnExpiry() {}

        @Advice.OnMethodExit
        static void exit(@Advice.Return boolean isBeyondLimits) {
            if (isBeyondLimits) {
                throw new IllegalStateException("planted");
            }
        }
    }

    static final class ThrowOnLargeEntry {
        private ThrowOnLargeEntry() {}

        @Advice.OnMethodEnter
        static void enter(@Advice.Argument(1) int entryBytes) {
            if (entryBytes > 50_000) {
                throw new IllegalStateException("planted");
            }
        }
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldBackUpAndContinueAnEncryptedSingleNode() throws Exception {
        plant(
                1,
                STREAM_APPEND,
                "apply",
                ThrowOnPoison.class,
                "encrypt: true",
                "encryption_key: \"a key that only this test uses\"");
        NodeProcess node = startWithOneMessage();
        String data = node.dataDirectory().toString();
        node.terminate(TIMEOUT);
        start(List.of(node));
        publish(node, "ORDERS", "only in the log");
        send(node, "ORDERS", POISON);

        assertThat(fatalLine(node))
                .containsPattern("can't apply entry \\d+ of term \\d+, command \\d+")
                .contains("(stream publish, account \"$G\", stream \"ORDERS\")");
        assertThat(run(1, "recover salvage " + data + config(node))).contains("not damaged", advice(node));
        assertThat(run(1, "check-upgrade " + data + config(node))).contains(advice(node));
        assertThat(run(1, "recover refuse " + data + " --entry 2 --command 1"))
                .contains("Nothing was marked", advice(node));
        assertThat(run(1, backup(node))).contains("with -c");
        assertThat(run(0, backup(node) + config(node))).contains("left out entry");

        run(0, advice(node) + " --repeats 1h");
        start(List.of(node));
        assertThat(publish(node, "ORDERS", POISON)).contains("refused by the operator");
        await().until(() -> Files.readString(node.logFile()).contains("limit=marked_command"));
        assertThat(publish(node, "OTHER", "one")).contains("\"seq\":1");
        assertThat(publish(node, "$JS.API.STREAM.INFO.ORDERS", "")).contains("\"messages\":2,");

        restore(node);
        assertThat(publish(node, "ORDERS", "three")).contains("\"seq\":3");
    }

    @Test
    void shouldContinueAfterAnEntryThatEndsTheProcessWithoutAFatalLine() throws Exception {
        plant(1, STREAM_APPEND, "apply", ExhaustHeapOnPoison.class);
        NodeProcess node = startWithOneMessage();
        send(node, "ORDERS", POISON);
        node.start();
        assertThat(fatalLine(node)).isEmpty();
        String refuse = "recover refuse " + node.dataDirectory();

        Matcher advice = Pattern.compile("( --entry \\d+) --force").matcher(run(1, refuse + " --entry 2 --force"));
        assertThat(advice.find()).isTrue();
        run(1, refuse + advice.group(1));
        run(0, refuse + advice.group());

        assertThat(run(0, backup(node))).contains("left out, as marked");
        start(List.of(node));
        assertThat(publish(node, "ORDERS", "two")).contains("\"seq\":2");
    }

    @Test
    void shouldLetTheOperatorDeleteAStreamOnWhichEachTickFails() throws Exception {
        plant(1, "io.stanchion.raftsm.model.Stream", "isBeyondLimits", ThrowOnExpiry.class);
        NodeProcess node = startWithOneMessage();
        publish(node, "$JS.API.STREAM.CREATE.AGING", "{\"name\":\"AGING\",\"max_age\":500000000}");
        send(node, "AGING", "old");
        assertThat(fatalLine(node)).contains("(tick, account \"$G\", stream \"AGING\")");
        run(0, advice(node) + " --repeats 1h");
        node.start();
        assertThat(fatalLine(node)).contains("(begin_term, account \"$G\", stream \"AGING\")");
        run(0, advice(node) + " --repeats 1h");
        start(List.of(node));

        assertThat(publish(node, "$JS.API.STREAM.DELETE.AGING", "")).contains("\"success\":true");

        publish(
                node,
                "$JS.API.CONSUMER.CREATE.ORDERS.c",
                "{\"stream_name\":\"ORDERS\",\"config\":{\"durable_name\":\"c\"}}");
        assertThat(publish(node, "$JS.API.CONSUMER.MSG.NEXT.ORDERS.c", "")).isEqualTo("one");
    }

    @Test
    void shouldRestoreABackupIfAnEntryFailsEvenWithoutItsCommands() throws Exception {
        plant(1, "io.stanchion.raftsm.store.Store", "takeRuns", ThrowOnLargeEntry.class);
        NodeProcess node = startWithOneMessage();
        send(node, "ORDERS", "x".repeat(60_000));
        assertThat(fatalLine(node)).contains("outside its commands", "stream \"ORDERS\"");
        run(0, advice(node));
        node.start();
        assertThat(fatalLine(node)).contains("stanchion backup");

        assertThat(run(0, backup(node))).contains("and all later entries");

        restore(node);
        assertThat(publish(node, "ORDERS", "two")).contains("\"seq\":2");
    }

    @Test
    void shouldGiveTheMarkToAnUnmarkedNodeAndToAnEmptyOneWithoutTheFault() throws Exception {
        plant(3, STREAM_APPEND, "apply", ThrowOnPoison.class);
        NodeProcess leader = startWithOneMessage();
        NodeProcess absent = cluster.followersOf(leader).get(1);
        absent.kill();
        send(leader, "ORDERS", POISON);
        List<NodeProcess> marked =
                markThoseThatStop(leader, cluster.followersOf(leader).get(0));
        start(marked);
        assertThat(publish(leader, "ORDERS", "two")).contains("\"seq\":2");

        start(List.of(absent));
        leader.kill();
        Directories.tryDelete(leader.dataDirectory());
        mend(leader);
        start(List.of(leader));

        assertEqualReplicas(3);
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.logFile())
                    .content()
                    .contains("an operator has marked as refused")
                    .doesNotContain("can't be trusted");
        }
    }

    /** The follower stops only if it learns that the entry is committed. Either way, the runbook applies. */
    private List<NodeProcess> markThoseThatStop(NodeProcess leader, NodeProcess follower) throws Exception {
        run(0, advice(leader));
        if (follower.isAlive()) {
            return List.of(leader);
        }
        run(0, advice(follower));
        return List.of(leader, follower);
    }

    @Test
    void shouldKeepWhatAMajorityHasAppliedAndRebuildAMinorityThatHas() throws Exception {
        plant(3, STREAM_APPEND, "apply", ThrowOnPoison.class);
        NodeProcess a = cluster.nodes().get(0);
        NodeProcess b = cluster.nodes().get(1);
        NodeProcess c = cluster.nodes().get(2);
        mend(a);
        mend(b);
        startWithOneMessage();
        assertThat(publish(a, "ORDERS", POISON)).contains("\"seq\":2");
        assertThat(run(1, advice(c))).contains("is past entry");

        a.terminate(TIMEOUT);
        b.terminate(TIMEOUT);
        run(0, advice(c));
        mend(c);
        b.change(Installation.launcher(), Map.of(OPTIONS, agent));
        start(cluster.nodes());
        assertEqualReplicas(3);

        await().until(() -> cluster.tryTransferLeadership(a, reason -> {}));
        c.terminate(TIMEOUT);
        assertThat(publish(a, "ORDERS", POISON)).contains("\"seq\":4");
        String advice = advice(b);
        a.kill();
        run(0, advice);
        start(List.of(b, c));
        a.start();
        await().atMost(START_LIMIT).until(() -> Files.readString(a.logFile()).contains("rejoined the cluster"));
        a.awaitReady(START_LIMIT);
        assertThat(a.monitor().health()).contains("but the leader refuses it");
        assertEqualReplicas(4);
    }

    private void plant(int size, String className, String method, Class<?> fault, String... settings)
            throws IOException {
        agent = AgentJar.optionFor(directory, className, Weaver.weave(className, method, fault));
        cluster = new ProcessCluster(ClusterPlan.ofSize(ProcessCluster.newDirectory("stanchion-test-"), size)
                .withStreamingSettings(settings)
                .withClusterSettings("compare_interval: \"1s\"")
                .withEnvironment(Map.of(OPTIONS, agent)));
        cluster.nodes().forEach(node -> node.changeConfiguration(text -> text + "jetstream {}\n"));
    }

    private static void mend(NodeProcess node) {
        node.change(Installation.launcher(), Map.of(OPTIONS, ""));
    }

    /** Returns the leader. */
    private NodeProcess startWithOneMessage() throws Exception {
        start(cluster.nodes());
        NodeProcess first = cluster.nodes().get(0);
        for (String stream : List.of("ORDERS", "OTHER")) {
            publish(first, "$JS.API.STREAM.CREATE." + stream, "{\"name\":\"" + stream + "\"}");
        }
        assertThat(publish(first, "ORDERS", "one")).contains("\"seq\":1");
        return cluster.nodes().size() == 1 ? first : cluster.awaitLeader(TIMEOUT);
    }

    private static void start(List<NodeProcess> nodes) {
        nodes.forEach(NodeProcess::start);
        nodes.forEach(node -> node.awaitReady(START_LIMIT));
    }

    private void assertEqualReplicas(int nextSequence) throws Exception {
        long compared = cluster.nodes().stream()
                .mapToLong(node -> node.monitor().equalIndex())
                .max()
                .orElseThrow();
        assertThat(publish(cluster.nodes().get(0), "ORDERS", "next")).contains("\"seq\":" + nextSequence);
        await().until(() ->
                cluster.nodes().stream().allMatch(node -> node.monitor().equalIndex() > compared));
    }

    private String backup(NodeProcess node) {
        return "backup " + directory.resolve("backups") + " --data " + node.dataDirectory();
    }

    private void restore(NodeProcess node) throws Exception {
        node.kill();
        Directories.tryDelete(node.dataDirectory());
        run(0, "restore " + directory.resolve("backups") + config(node) + " -cluster_node_id " + node.id());
        start(List.of(node));
    }

    private static String config(NodeProcess node) {
        return " -c " + node.configFile();
    }

    private static String fatalLine(NodeProcess node) throws IOException {
        assertThat(node.awaitTermination(START_LIMIT)).isNotZero();
        return Files.readAllLines(node.logFile()).stream()
                .filter(line -> line.contains("this node ends here"))
                .reduce("", (earlier, later) -> later);
    }

    /** The command that the fatal line advises. */
    private static String advice(NodeProcess node) throws IOException {
        Matcher advice = ADVICE.matcher(fatalLine(node));
        assertThat(advice.find()).as(node.logTail()).isTrue();
        return advice.group(1);
    }

    /** Runs the program, which has the fault too. */
    private String run(int status, String arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(Installation.launcher().toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments.split(" ", -1)));
        builder.environment().put("JAVA_TOOL_OPTIONS", agent);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }

    private static Connection connect(NodeProcess node) throws Exception {
        return Nats.connect(Options.builder()
                .server(node.clientUrl())
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .build());
    }

    private static String publish(NodeProcess node, String subject, String data) throws Exception {
        Connection client = connect(node);
        try {
            Subscription inbox = client.subscribe(client.createInbox()); // a pulled message keeps its own subject
            client.publish(subject, inbox.getSubject(), data.getBytes(StandardCharsets.UTF_8));
            Message reply = inbox.nextMessage(TIMEOUT);
            assertThat(reply).as("the reply to %s: %s", subject, node.logTail()).isNotNull();
            return new String(reply.getData(), StandardCharsets.UTF_8);
        } finally {
            client.close();
        }
    }

    /** Publishes a message that stops the node. */
    private static void send(NodeProcess node, String subject, String data) throws Exception {
        Connection client = connect(node);
        try {
            client.publish(subject, data.getBytes(StandardCharsets.UTF_8));
            node.awaitTermination(TIMEOUT);
        } finally {
            client.close();
        }
    }
}
