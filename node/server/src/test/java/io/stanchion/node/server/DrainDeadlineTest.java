package io.stanchion.node.server;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.stanchion.node.config.NodeConfig.LameDuck;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DrainDeadlineTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @Test
    void shouldWaitBetweenHalfAndTheWholeShareOfWhatIsLeft() {
        assertThat(DrainDeadline.waitNanos(10 * SECOND, 20, 0)).isEqualTo(SECOND / 4);
        assertThat(DrainDeadline.waitNanos(10 * SECOND, 20, 1)).isEqualTo(SECOND / 2);
    }

    @Test
    void shouldNeverWaitForMoreThanASecondNorForLessThanNothing() {
        assertThat(DrainDeadline.waitNanos(100 * SECOND, 2, 1)).isEqualTo(SECOND);
        assertThat(DrainDeadline.waitNanos(-SECOND, 2, 1)).isZero();
    }

    @Test
    void shouldNotWaitForTheEndOfALongDurationWhenTheProcessIsTerminated() throws Exception {
        DrainDeadline drainDeadline = DrainDeadline.configured(new LameDuck(3_600_000, 3_600_000));
        Thread signal = new Thread(drainDeadline::expedite);
        signal.start();
        assertTimeoutPreemptively(TIMEOUT, () -> {
            drainDeadline.awaitGrace();
            drainDeadline.awaitNext(2);
        });
        signal.join();
    }
}
