package io.stanchion.systemtests.moving;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.StreamArchive;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Moves streams between a real nats-server and a cluster: with {@code stanchion import}, and with the backups of the {@code nats} command. */
@InSuite(Suite.REFERENCE)
class JetStreamTransferIT {
    private static final String LARGE_MESSAGES = "max_payload: 4MB\n";
    private static final int BULK_MESSAGES = 5_000;

    private final StringWriter out = new StringWriter();
    private final ExecutorService background = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private TestCluster cluster;
    private TestNode follower;
    private JetStreamClient here;
    private JetStreamClient old;

    @TempDir
    private Path directory;

    @BeforeEach
    void startCluster() throws IOException {
        cluster = TestCluster.startWith(JetStreamServer.ENABLED + LARGE_MESSAGES, 3);
        opened.push(cluster);
        follower = cluster.awaitFollower();
        here = new JetStreamClient(new JetStreamServer.Nodes(cluster), follower.clientPort());
        opened.push(here);
    }

    @AfterEach
    void stopEverything() throws Exception {
        background.shutdownNow();
        background.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private void startOld(Version version) throws Exception {
        Path store = Files.createTempDirectory(directory, "store");
        JetStreamServer server = new JetStreamServer.Reference(
                ReferenceServer.start(version, "old", LARGE_MESSAGES + "jetstream { store_dir: '" + store + "' }"),
                store);
        opened.push(server);
        old = new JetStreamClient(server);
        opened.push(old);
    }

    /** A work queue with gaps, a pending message and a large one; a bucket with few keys left; a source and a mirror. */
    private void fill() throws IOException {
        old.createStreamOfFive("'retention':'workqueue'");
        old.publish("s.large", "0123456789".repeat(150_000), "Z: 1", "A:2", "Z: 3")
                .succeeds();
        old.store("s.deleted");
        old.deleteMessage(7).succeeds();
        old.createConsumer("'ack_wait':" + JetStreamClient.nanos(100));
        List<JetStreamFrame> delivered = old.pull(3).receives(1, 2, 3);
        old.ack(delivered.get(0), "+ACK");
        old.ack(delivered.get(2), "+ACK");
        old.createNamed("KV_b", "'subjects':['$KV.b.>'],'max_msgs_per_subject':1")
                .succeeds();
        overwriteKeys();
        old.createNamed("O", "'subjects':['o.*']").succeeds();
        old.store("o.a", "o.b", "o.a");
        old.createNamed("A", "'sources':[{'name':'O','filter_subject':'o.a'}]").succeeds();
        old.createNamed("M", "'mirror':{'name':'O'}").succeeds();
        eventually(() -> old.api("STREAM.INFO.A").has("'state':{'messages':2}"));
        eventually(() -> old.api("STREAM.INFO.M").has("'state':{'messages':3}"));
    }

    private void overwriteKeys() throws IOException {
        for (int i = 0; i < BULK_MESSAGES; i++) {
            old.send("$KV.b." + (i % 3 == 0 ? i : 1), null, "value " + i);
        }
        old.store("$KV.b.last");
    }

    private static void assertContinues(JetStreamClient js) throws IOException {
        js.publish("s.a", "new").has("'seq':8");
        Set<Long> received = new TreeSet<>();
        while (received.size() < 5) {
            JetStreamFrame delivery = js.pull(1).next();
            received.add(delivery.sequence());
            js.ack(delivery, "+ACK");
        }
        assertThat(received).containsExactly(2L, 4L, 5L, 6L, 8L);
        eventually(() -> js.assertState("'messages':0"));
        js.publish("o.a", "new").has("'seq':4");
        eventually(() -> js.api("STREAM.MSG.GET.A", "'seq':3").has("'message':{'data':'bmV3'}"));
        eventually(() -> js.api("STREAM.INFO.M").has("'state':{'messages':4}"));
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldRestoreTheBackupOfAnAccountAndGoBack(Version version) throws Exception {
        startOld(version);
        fill();
        JsonReply large = old.getMessage(6);

        nats(old, "account backup there --force");
        nats(here, "account restore there");
        assertImport(0, "--verify");

        nats(here, "account backup back --force");
        nats(here, "backup validate back/S");
        assertContinues(here);
        startOld(Version.LATEST);
        nats(old, "account restore back");
        assertThat(old.getMessage(6)).isEqualTo(large);
        assertContinues(old);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldResumeAnImportAndFollowWhatHasChangedMeanwhile(Version version) throws Exception {
        startOld(version);
        fill();
        old.createNamed("GONE", "'subjects':['gone']").succeeds();
        old.createNamed("AGAIN", "'subjects':['again']").succeeds();
        old.store("again");
        old.api("STREAM.PURGE.A").succeeds(); // no header says how far the source has come
        copyAndInterrupt();
        here.api("STREAM.NAMES").has("'total':0");
        here.tryCreateStream().fails(400, 10058);

        overwriteKeys();
        old.api("STREAM.DELETE.GONE").succeeds();
        old.api("STREAM.DELETE.AGAIN").succeeds();
        old.createNamed("AGAIN", "'subjects':['again']").succeeds();
        old.store("again", "again");
        assertThat(assertImport(1, "--verify")).contains("message 1 has another", "is only here", "is missing here");
        cluster.stopLeader();
        cluster.awaitLeader();
        old.close();

        assertThat(assertImport(0, "--finish")).contains("Stored 6 streams", "consumer C has unacknowledged messages");
        assertImport(0, "--verify");
        assertContinues(here);
        here.api("INFO").has("'streams':6");
        assertImport(0, "--finish");
    }

    @Test
    void shouldEndNoStreamIfOneIsRefusedAndDiscardThem() throws Exception {
        startOld(Version.LATEST);
        fill();
        old.close();
        here.createStream();

        assertThat(assertImport(1, "--finish"))
                .contains("S: NOT COMPLETE: this cluster has another stream of this name");

        here.api("STREAM.NAMES").has("'total':1");
        assertThat(assertImport(0, "--discard")).contains("Discarded 4 streams");
        here.api("INFO").has("'streams':1,'storage':0");
    }

    @Test
    void shouldImportTimersCountersPausedConsumersAndSealedStreams() throws Exception {
        startOld(Version.LATEST);
        old.createStream("'allow_msg_ttl':true,'allow_msg_schedules':true,'first_seq':10");
        old.publish("s.a", "", "Nats-TTL: 1h").succeeds();
        old.publish("s.b", "", "Nats-Schedule: @every 1h", "Nats-Schedule-Target: s.out")
                .succeeds();
        old.createConsumer("'pause_until':'2100-01-01T00:00:00Z'");
        old.createNamed("N", "'subjects':['n'],'allow_msg_counter':true").succeeds();
        old.publish("n", "", "Nats-Incr: +5").succeeds();
        old.createNamed("X", "'subjects':['x']").succeeds();
        old.store("x");
        old.api("STREAM.UPDATE.X", "'name':'X','subjects':['x'],'sealed':true").succeeds();
        old.close();

        assertImport(0, "--finish");

        assertImport(0, "--verify");
        here.consumerInfo().has("'paused':true,'num_pending':2");
        here.publish("n", "", "Nats-Incr: +1").has("'val':'6'");
    }

    @Test
    void shouldVerifyAStreamWhoseScheduleFiresOnBothServers() throws Exception {
        startOld(Version.LATEST);
        old.createStream("'allow_msg_schedules':true");
        old.publish("s.a", "", "Nats-Schedule: @every 1s", "Nats-Schedule-Target: s.out")
                .succeeds();
        long last = StreamArchive.of(old, "S").restore(here).number("/state/last_seq");
        eventually(() -> here.getMessage(last + 1).succeeds());

        assertImport(0, "--verify");

        old.store("s.late");
        assertImport(1, "--verify");
    }

    @Test
    void shouldContinueARestoreAcrossAnElection() throws Exception {
        here.createStreamOfFive();
        here.createConsumer();
        StreamArchive archive = StreamArchive.of(here, "S");
        here.deleteStreams();
        String subject = archive.begin(here).text("/deliver_subject");

        cluster.stopLeader();

        archive.send(here, subject).succeeds();
        here.pull(2).receives(1, 2);
    }

    private void copyAndInterrupt() {
        Future<Integer> following = beginImport("--finish");
        eventually(() -> assertThat(out.toString()).contains("lag 0 messages", "has clients"));
        following.cancel(true);
        eventually(() -> assertThat(out.toString()).contains("Interrupted"));
    }

    private Future<Integer> beginImport(String option) {
        out.getBuffer().setLength(0);
        PrintWriter writer = new PrintWriter(out);
        return background.submit(() -> new CommandLine(new ImportCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(
                        option,
                        "--jetstream",
                        "--from",
                        "127.0.0.1:" + old.port(),
                        "--peer",
                        "127.0.0.1:" + follower.peerPort()));
    }

    private String assertImport(int status, String option) throws Exception {
        Future<Integer> command = beginImport(option);
        eventually(() -> assertThat(command).as(out.toString()).isDone());
        assertThat(command.get()).as(out.toString()).isEqualTo(status);
        return out.toString();
    }

    private void nats(JetStreamClient server, String arguments) throws Exception {
        String all = "--no-context --timeout 15s -s 127.0.0.1:" + server.port() + " " + arguments;
        ChildProcess.run(ExternalProgram.NATS.command(all.split(" ")).directory(directory.toFile()));
    }
}
