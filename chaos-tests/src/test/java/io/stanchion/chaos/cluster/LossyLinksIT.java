package io.stanchion.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.NodeNetworks.LinkImpairment;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link applies its impairments. The kernel at its other end answers echo requests. */
@InSuite(Suite.FAILOVER)
class LossyLinksIT {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final long DELAY_MILLIS = 150;

    @Test
    void shouldDelayAndDropFramesUntilItIsHealed(@TempDir Path directory) throws Exception {
        LossyLinks.skipReason().ifPresent(Assumptions::abort);
        try (NodeNetworks networks = NodeNetworks.createLossy(List.of("a", "b"), directory)) {
            InetAddress a = InetAddress.getByName(networks.addressOf("a"));
            InetAddress b = InetAddress.getByName(networks.addressOf("b"));
            assertThat(a.isReachable(TIMEOUT_MILLIS)).isTrue();

            networks.degrade("a", new LinkImpairment(DELAY_MILLIS, 0, 0, 0));
            networks.degrade("b", new LinkImpairment(0, 0, 1_000, 0));
            long begin = System.nanoTime();
            assertThat(a.isReachable(TIMEOUT_MILLIS)).isTrue();
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin))
                    .as("milliseconds there and back")
                    .isGreaterThanOrEqualTo(2 * DELAY_MILLIS);
            assertThat(b.isReachable(TIMEOUT_MILLIS)).isFalse();

            networks.heal();
            assertThat(b.isReachable(TIMEOUT_MILLIS)).isTrue();
        }
    }
}
