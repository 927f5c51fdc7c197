package io.stanchion.systemtests.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.Topology;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sessions that miss heartbeats but never expire, and the setting {@code replace_durable}. */
@InSuite(Suite.STREAMING)
class HeartbeatConformanceIT extends ConformanceTestBase {
    HeartbeatConformanceIT() {
        super(SilentClient.SETTINGS, "hb_fail_count: 1000", "replace_durable: true", ACK_WAIT_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("row 6")
    void shouldSendAHeartbeatAtOnceWhenASessionThatMissedOnePings(Topology topology) throws Exception {
        SilentClient silent = SilentClient.connect(connection(topology), unused());
        silent.awaitMiss();
        world().disturb(topology);
        long begin = System.nanoTime();
        silent.heartbeats().clear();

        // Without pings, a timeout and an interval pass between two heartbeats.
        await().until(() -> {
            assertThat(silent.isRegistered()).isTrue();
            int received = silent.heartbeats().size();
            long millis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
            return received > 2 + millis / (2L * SilentClient.INTERVAL_MILLIS);
        });
        silent.session().close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEADER_LOST")
    @DisplayName("3.2: what is new is still sent, what expires waits for a heartbeat")
    void shouldNotRedeliverToASessionThatMissesHeartbeats(Topology topology) throws Exception {
        String channel = unused();
        SilentClient silent = SilentClient.connect(connection(topology), unused());
        RawSubscription plain = silent.session().subscribe(channel, options -> options.setAckWaitInSecs(millis(200)));
        silent.awaitMiss();
        RawSession healthy = session(topology);
        RawSubscription witness = healthy.subscribe(channel, options -> options.setAckWaitInSecs(millis(200)));

        healthy.publish(channel, "1");
        witness.awaitNew("1");
        witness.awaitRedelivered("1", "1");
        healthy.publish(channel, "2");
        plain.awaitNew("1", "2");

        silent.session().stan().nats().answer(silent.inbox());
        assertThat(plain.take().getRedelivered()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("row 15")
    void shouldReplaceADurableThatIsOnline(Topology topology) throws Exception {
        String channel = unused();
        RawSession session = session(topology);
        RawSubscription first = session.subscribe(channel, options -> options.setDurableName("d"));
        session.publish(channel, "1");
        first.awaitNew("1");
        if (topology == Topology.LEADER_LOST) {
            world().disturb(topology);
            first.awaitRedelivered("1"); // the new leader cannot know that it arrived
        }
        RawSubscription second = session.subscribe(channel, options -> options.setDurableName("d"));
        second.awaitRedelivered("1");
        session.publish(channel, "2");
        second.awaitNew("2");
        assertThat(first.closeError()).isEqualTo("stan: invalid subscription");
        assertThat(first.unsubscribeError()).isEqualTo("stan: invalid subscription");
        first.expectSilence();
        second.ack(1, 2);
        second.close();
    }
}
