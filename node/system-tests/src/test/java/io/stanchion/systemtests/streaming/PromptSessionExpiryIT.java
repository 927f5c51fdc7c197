package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.streaming.SessionExpiryConformanceIT.FAIL_COUNT;
import static io.stanchion.systemtests.streaming.SessionExpiryConformanceIT.awaitClosed;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.Topology;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The exact number of heartbeats before a session ends, with real timers. */
@InSuite(Suite.RESOURCES)
class PromptSessionExpiryIT extends ConformanceTestBase {
    PromptSessionExpiryIT() {
        super(SilentClient.SETTINGS, "hb_fail_count: " + FAIL_COUNT);
    }

    /** Holds only if the log answers within a heartbeat interval. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEADER_LOST")
    void shouldCloseASessionWithTheMissThatIsOneTooMany(Topology topology) throws Exception {
        SilentClient silent = SilentClient.connect(connection(topology), unused());
        awaitClosed(silent.session());
        assertThat(silent.heartbeats()).hasSize(FAIL_COUNT + 1);
    }
}
