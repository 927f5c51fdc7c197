package io.stanchion.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IsolatedFaultsTest {
    private long nanos;
    private final IsolatedFaults faults = new IsolatedFaults(() -> nanos);

    @Test
    void shouldWarnForTenMinutesAndWhileAConsumerIsSuspended() {
        faults.record(IsolatedFaults.Unit.REQUEST, "a request has failed", new IllegalStateException("planted"));
        assertThat(faults.warning()).startsWith("a request has failed");

        faults.onSuspended(1, "suspended");
        nanos += TimeUnit.MINUTES.toNanos(10);
        assertThat(faults.warning()).isEqualTo("suspended");

        faults.onSuspensionEnded(1);
        assertThat(faults.warning()).isEmpty();
    }
}
