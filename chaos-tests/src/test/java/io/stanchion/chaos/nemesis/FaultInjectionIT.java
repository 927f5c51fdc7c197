package io.stanchion.chaos.nemesis;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.LibcInterposer.SyncTarget;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.workload.DurableSubscriber;
import io.stanchion.chaos.workload.NumberedPayload;
import io.stanchion.chaos.workload.PublishLedger;
import io.stanchion.chaos.workload.Publisher;
import io.stanchion.chaos.workload.StreamingSession;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One fault of each family: acknowledged messages survive it, and the cluster recovers. */
@InSuite(Suite.FAILOVER)
class FaultInjectionIT {
    private static final Logger log = LoggerFactory.getLogger(FaultInjectionIT.class);
    private static final int MESSAGES = 500;
    private static final long SEED = 11;

    @ParameterizedTest
    @ValueSource(strings = {"partition-leader", "three-of-five-return"})
    void shouldKeepAcknowledgedMessagesThroughAFault(String name) throws Exception {
        assertKeepsMessages(Nemeses.named(name).orElseThrow());
    }

    /** A client of a follower keeps publishing, because an idle leader has nothing to fsync. */
    @Test
    void shouldKeepAcknowledgedMessagesWhenAnFsyncOfTheLeaderFails() throws Exception {
        Nemesis error = Nemeses.named("fsync-error-leader").orElseThrow();
        assertKeepsMessages(new Fault(
                error.name(),
                Targets.FOLLOWER,
                error.requirements(),
                error.guarantee(),
                (chosen, cluster, random, faults) -> {
                    try (StreamingSession load = StreamingSession.open(
                            cluster.clusterId(), "load", cluster.urlsFrom(chosen.get(0)), TIMEOUT)) {
                        FutureTask<Void> injection = new FutureTask<>(() -> {
                            error.inject(cluster, random, faults);
                            return null;
                        });
                        Threads.startDaemon("fsync-error", injection);
                        while (!injection.isDone()) {
                            load.streaming().publish("load", new byte[1]);
                        }
                        injection.get();
                    }
                }));
    }

    @Test
    void shouldGiveEachNodeANewBootIdAtAPowerCut() throws Exception {
        Nemesis cut = Nemeses.named("power-cut-all").orElseThrow();
        assertKeepsMessages(new Fault(
                cut.name(), Targets.ALL, cut.requirements(), cut.guarantee(), (chosen, cluster, random, faults) -> {
                    int before = bootOf(chosen.get(0));
                    cut.inject(cluster, random, faults);
                    cluster.awaitReady(TIMEOUT);
                    for (NodeProcess node : chosen) {
                        assertThat(bootOf(node)).isNotEqualTo(before);
                    }
                }));
    }

    /** The file of the log marks begins with the hash of the boot ID. */
    private static int bootOf(NodeProcess node) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(node.dataDirectory().resolve("log-marks")))
                .getInt();
    }

    /** The publisher stays connected to the node whose fsyncs fail. */
    @Test
    void shouldServeOrExitWhenAnFsyncOfTheIdentityFailsBeforeOrAfterTheRename() throws Exception {
        assertKeepsMessages(new Fault(
                "fsync-error-identity",
                Targets.LEADER,
                ClusterRequirements.of(ClusterRequirements.Part.LIBC),
                Guarantee.SHORT,
                (chosen, cluster, random, faults) -> {
                    failIdentitySync(SyncTarget.REPLACEMENT_FILE, chosen.get(0), cluster, faults);
                    failIdentitySync(SyncTarget.DATA_DIRECTORY, chosen.get(0), cluster, faults);
                }));
    }

    /** A node records each start of a peer in its identity file. */
    private static void failIdentitySync(SyncTarget target, NodeProcess node, ProcessCluster cluster, FaultLog faults)
            throws IOException {
        NodeProcess peer = cluster.followersOf(node).get(0);
        peer.kill();
        int logged = Files.readString(node.logFile()).length();
        cluster.libc().failNextSync(node, target);
        peer.start();
        await().until(() -> cluster.libc().failedSync(node).equals(Optional.of(target)));

        if (LibcFault.survivesFailedSync(node, cluster, faults)) {
            await().untilAsserted(
                            () -> assertThat(Files.readString(node.logFile()).substring(logged))
                                    .containsPattern(
                                            "cannot record the report of node .* cannot be written: .*; check the disk for errors and free space"));
        } else {
            node.start();
        }
        cluster.awaitReady(TIMEOUT);
        await().untilAsserted(() -> assertThat(identity(node).getProperty("heard_of"))
                .contains(peer.id() + "/" + identity(peer).getProperty("incarnation")));
        Elections.transferTo(node, cluster, faults);
    }

    private static Properties identity(NodeProcess node) throws IOException {
        Properties identity = new Properties();
        identity.load(new StringReader(Files.readString(node.dataDirectory().resolve("identity"))));
        return identity;
    }

    private static void assertKeepsMessages(Nemesis nemesis) throws Exception {
        nemesis.skipReason().ifPresent(Assumptions::abort);
        try (ProcessCluster cluster = ProcessCluster.startFor(nemesis.requirements(), ClusterVariant.PLAIN)) {
            PublishLedger ledger = publishAndInjectFault(cluster, nemesis);
            cluster.awaitReady(TIMEOUT);
            assertAllThere(cluster, ledger);
        }
    }

    private static PublishLedger publishAndInjectFault(ProcessCluster cluster, Nemesis nemesis) throws Exception {
        try (StreamingSession session = StreamingSession.open(
                cluster.clusterId(),
                "publisher",
                cluster.urlsFrom(cluster.awaitLeader(TIMEOUT)),
                Duration.ofSeconds(30))) {
            Publisher publisher = new Publisher(session.streaming(), "orders", new NumberedPayload(200, SEED));
            PublishLedger ledger = publisher.ledger();
            publisher.publish(MESSAGES, 0);
            await().until(ledger::isSettled);
            assertThat(ledger.failures()).isEmpty();
            nemesis.inject(cluster, new Random(SEED), what -> log.info("{}: {}", nemesis.name(), what));
            if (nemesis.guarantee().keepsMajority()) { // the same session goes on as if nothing had happened
                publisher.publish(MESSAGES, 0);
                await().until(ledger::isSettled);
                assertThat(ledger.failures()).isEmpty();
            }
            return ledger;
        }
    }

    private static void assertAllThere(ProcessCluster cluster, PublishLedger ledger) throws Exception {
        try (DurableSubscriber subscriber = DurableSubscriber.open(new DurableSubscriber.Settings(
                cluster.clusterId(),
                "subscriber",
                cluster.urlsFrom(cluster.awaitLeader(TIMEOUT)),
                "orders",
                "d",
                1024,
                Duration.ofSeconds(5)))) {
            await().until(() ->
                    subscriber.record().missing(ledger.acknowledged()).isEmpty());
            assertThat(subscriber.record().totals().violations()).isEmpty();
        }
    }
}
