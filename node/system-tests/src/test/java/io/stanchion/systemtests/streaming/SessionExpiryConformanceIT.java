package io.stanchion.systemtests.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.Topology;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sessions that miss too many heartbeats. {@code OneNodeTest} asserts the exact count, with a manual clock. */
@InSuite(Suite.STREAMING)
class SessionExpiryConformanceIT extends ConformanceTestBase {
    static final int FAIL_COUNT = 3;

    SessionExpiryConformanceIT() {
        super(SilentClient.SETTINGS, "hb_fail_count: " + FAIL_COUNT);
    }

    /** Pings would hurry the heartbeats, so publishes ask whether the session lives. */
    @ParameterizedTest
    @EnumSource
    @DisplayName("row 4")
    void shouldCloseASessionOnlyAfterTooManyMisses(Topology topology) throws Exception {
        RawSession answering = session(topology);
        SilentClient silent = SilentClient.connect(connection(topology), unused());
        silent.awaitMiss();
        world().disturb(topology);

        awaitClosed(silent.session());
        assertThat(silent.heartbeats()).hasSizeGreaterThan(FAIL_COUNT);
        await().until(() -> !silent.isRegistered()); // a follower answers pings from its own replica
        answering.publish("any", "lives");
    }

    static void awaitClosed(RawSession session) {
        String refusal = await().until(
                        () -> session.stan()
                                .publish(session.clientId(), "any", "x")
                                .getError(),
                        error -> !error.isEmpty());

        assertThat(refusal).isEqualTo("stan: invalid publish request");
    }
}
