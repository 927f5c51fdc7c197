package io.stanchion.chaos.nemesis;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.workload.DurableSubscriber;
import io.stanchion.chaos.workload.NumberedPayload;
import io.stanchion.chaos.workload.PublishLedger;
import io.stanchion.chaos.workload.Publisher;
import io.stanchion.chaos.workload.StreamingSession;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Assumptions;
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
    @ValueSource(strings = {"partition-leader", "power-cut-all", "fsync-error-leader"})
    void shouldKeepAcknowledgedMessagesThroughAFault(String name) throws Exception {
        Nemesis nemesis = Nemeses.named(name).orElseThrow();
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
