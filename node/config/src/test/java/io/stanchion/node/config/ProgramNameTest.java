package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What this program calls itself. */
class ProgramNameTest {
    @Test
    void shouldBeStanchionUnlessItIsStartedUnderTheOldName() {
        assertThat(ProgramName.of("stanchion").versions()).startsWith("Stanchion version " + ProgramName.VERSION + ",");
        assertThat(ProgramName.of("nats-streaming-server").versions())
                .isEqualTo("nats-streaming-server version " + ProgramName.VERSION + ", nats-server: v2.15.3");
    }
}
