package io.stanchion.chaos.failover;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterRequirements.Part;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.workload.Connections;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@InSuite(Suite.RECOVERY)
class WrongClockIT {
    private static final long YEAR_DAYS = 365;

    @AutoClose
    private ProcessCluster cluster;

    @AutoClose
    private Connection client;

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void shouldFollowAMajorityOfTheClocksBackAndForwardWithoutARestart(int size) throws Exception {
        JetStreamManagement streams = start(size);
        streams.addStream(StreamConfiguration.builder()
                .name("S")
                .subjects("s")
                .maxAge(Duration.ofHours(1))
                .build());
        assertThat(daysAhead(streams)).isZero();
        if (size > 1) {
            electWithAWrongClock();
            assertThat(daysAhead(streams)).isZero();
        }

        setClocks(cluster.nodes(), -YEAR_DAYS);
        await().until(() -> daysAhead(streams) == -YEAR_DAYS);
        assertThat(cluster.nodes()).anyMatch(node -> node.monitor().health().contains("was set back"));

        setClocks(cluster.nodes(), 0);
        await().until(() -> daysAhead(streams) == 0);
        assertThat(streams.getStreamInfo("S").getStreamState().getFirstSequence())
                .isEqualTo(1);
        assertThat(cluster.nodes()).noneMatch(node -> node.monitor().health().contains("clock"));
    }

    @Test
    void shouldKeepTomorrowInTheFutureAfterOneStartWithAClockAYearAhead() throws Exception {
        JetStreamManagement streams = start(1);
        streams.addStream(StreamConfiguration.builder()
                .name("S")
                .subjects("s", "schedule.*", "target.*")
                .allowMessageSchedules()
                .build());
        restartWithClock(YEAR_DAYS);
        assertThat(daysAhead(streams)).isEqualTo(YEAR_DAYS);

        restartWithClock(0);

        assertThat(daysAhead(streams)).isZero();
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        ConsumerConfiguration paused = ConsumerConfiguration.builder()
                .durable("C")
                .pauseUntil(now.plusDays(1))
                .build();
        assertThat(streams.addOrUpdateConsumer("S", paused).getPaused()).isTrue();
        schedule(streams, "tomorrow", now.plusDays(1));
        schedule(streams, "soon", now.plusSeconds(1));
        await().ignoreException(JetStreamApiException.class)
                .until(() -> streams.getLastMessage("S", "target.soon") != null);
        assertThatThrownBy(() -> streams.getLastMessage("S", "target.tomorrow"))
                .hasMessageContaining("no message found");
    }

    private JetStreamManagement start(int size) throws Exception {
        ClusterRequirements needs =
                ClusterRequirements.of(Part.LIBC, Part.JETSTREAM).ofSize(size);
        needs.skipReason().ifPresent(Assumptions::abort);
        cluster = ProcessCluster.startFor(needs, ClusterVariant.PLAIN);
        client = Connections.open("client", cluster.urlsFrom(cluster.nodes().get(0)));
        return client.jetStreamManagement(
                JetStreamOptions.builder().requestTimeout(TIMEOUT).build());
    }

    private void restartWithClock(long days) {
        NodeProcess node = cluster.nodes().get(0);
        node.kill();
        setClocks(List.of(node), days);
        node.start();
        node.awaitReady(TIMEOUT);
    }

    private static void schedule(JetStreamManagement streams, String name, ZonedDateTime time) throws Exception {
        Headers headers = new Headers()
                .add("Nats-Schedule", "@at " + time.toInstant())
                .add("Nats-Schedule-Target", "target." + name);
        streams.jetStream().publish("schedule." + name, headers, new byte[0]);
    }

    private void electWithAWrongClock() {
        NodeProcess wrong = cluster.followersOf(cluster.awaitLeader(TIMEOUT)).get(0);
        setClocks(List.of(wrong), YEAR_DAYS);
        await().until(() -> wrong.monitor().health().contains("ahead of the clocks of the majority"));
        assertThat(wrong.monitor().metric("stanchion_clock_warning")).hasValue(1);
        await().until(() -> cluster.tryTransferLeadership(wrong, refusal -> {}));
    }

    private void setClocks(List<NodeProcess> nodes, long days) {
        nodes.forEach(
                node -> cluster.libc().setClock(node, Duration.ofDays(days).toMillis()));
    }

    /** Publishes a message, and returns the rounded error of its timestamp. */
    private static long daysAhead(JetStreamManagement streams) throws Exception {
        long sequence = streams.jetStream().publish("s", new byte[0]).getSeqno();
        Instant stored = streams.getMessage("S", sequence).getTime().toInstant();
        return Math.round(Duration.between(Instant.now(), stored).toHours() / 24.0);
    }
}
