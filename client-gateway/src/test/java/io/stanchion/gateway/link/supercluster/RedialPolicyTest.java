package io.stanchion.gateway.link.supercluster;

import static io.stanchion.gateway.link.RetryPolicy.GIVE_UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RedialPolicyTest {
    private final RedialPolicy policy = new RedialPolicy();

    private static SuperClusterConfig config(int retries, boolean hasBackoff) {
        return new SuperClusterConfig(
                "near",
                "",
                0,
                "",
                "",
                "",
                TlsSettings.OFF,
                LinkTimeouts.DEFAULT,
                false,
                retries,
                hasBackoff,
                List.of());
    }

    private LongStream delays(int count, SuperClusterConfig config, int servers, boolean isRequired) {
        return LongStream.generate(() -> policy.nextDelayMillis(config, servers, isRequired))
                .limit(count);
    }

    @Test
    void shouldTryAllServersBeforeItPauses() {
        assertThat(delays(6, config(0, false), 3, true)).containsExactly(100L, 100L, 1_000L, 100L, 100L, 1_000L);
    }

    @Test
    void shouldGiveUpADiscoveredClusterAfterItsRetries() {
        assertThat(delays(4, config(1, false), 2, false)).containsExactly(100L, 1_000L, 100L, GIVE_UP);
    }

    @Test
    void shouldBackOffUntilALoginIsAccepted() {
        SuperClusterConfig config = config(0, true);
        assertThat(delays(7, config, 1, true))
                .containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 30_000L, 30_000L);

        policy.onAccepted();

        assertThat(delays(3, config, 1, true)).containsExactly(100L, 1_000L, 2_000L);
    }
}
