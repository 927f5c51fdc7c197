package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static io.stanchion.systemtests.jetstream.JetStreamMessageTimersIT.AT_ONCE;
import static io.stanchion.systemtests.jetstream.JetStreamMessageTimersIT.SCHEDULES;
import static io.stanchion.systemtests.jetstream.JetStreamMessageTimersIT.TARGET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Schedules, TTLs and markers across a leader change, and with large messages. */
@InSuite(Suite.JETSTREAM)
@Execution(CONCURRENT)
class JetStreamScheduleFailoverIT {
    private static final int COUNT = 2_000;

    @Test
    void shouldFireAndExpireOnceWhileTheLeaderFails() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 3);
                JetStreamClient js = new JetStreamClient(
                        new JetStreamServer.Nodes(cluster),
                        cluster.awaitFollower().clientPort())) {
            js.createStream(SCHEDULES, "'max_msgs_per_subject':1,'subject_delete_marker_ttl':" + nanos(3_600_000));
            Instant start = Instant.now();
            for (int i = 0; i < COUNT; i++) {
                js.send(
                        "s.in." + i,
                        null,
                        "x",
                        "Nats-Schedule: @at " + start.plusMillis(2L * i),
                        TARGET + "." + i,
                        "Nats-Schedule-TTL: 1s");
            }
            js.store("s.last");
            eventually(
                    () -> assertThat(js.streamInfo().number("/state/last_seq")).isGreaterThan(COUNT + 1));

            cluster.stopLeader();
            cluster.awaitLeader();

            eventually(() -> js.assertState("'messages':" + (COUNT + 1) + ",'last_seq':" + (3 * COUNT + 1)));
            js.createConsumer("'filter_subject':'s.out.*','max_ack_pending':-1");
            js.pull(COUNT).next(COUNT).forEach(marker -> marker.hasHeader("Nats-Marker-Reason", "MaxAge"));
            assertThat(cluster.faults()).isEmpty();
        }
    }

    @Test
    void shouldScheduleALargeMessage() throws Exception {
        String large = "0123456789".repeat(300_000);
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED + "max_payload: 8MB\n", 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            js.createStream(SCHEDULES);
            js.createConsumer("'filter_subject':'s.out'");
            List<String> bodies = List.of("before", large, "after");
            for (String body : bodies) {
                js.publish("s." + body.length(), body, AT_ONCE, TARGET).succeeds();
            }

            assertThat(js.pull(3).next(3).stream().map(JetStreamFrame::body).toList())
                    .isEqualTo(bodies);
            js.assertState("'messages':3,'last_seq':6");
        }
    }
}
