package io.stanchion.gateway.core;

import static io.stanchion.gateway.core.ImporterResubscribeLimit.SUBSCRIPTIONS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ImporterResubscribeLimitTest {
    private static final int ATTEMPTS = 2 * SUBSCRIPTIONS_MAX;

    private long nanos;
    private final ImporterResubscribeLimit probation = new ImporterResubscribeLimit(() -> nanos);

    private long admitted() {
        return IntStream.range(0, ATTEMPTS)
                .filter(i -> probation.trySubscribe())
                .count();
    }

    @Test
    void shouldLimitNewSubscriptionsForAFixedTime() {
        assertThat(admitted()).isEqualTo(ATTEMPTS);

        probation.begin();
        assertThat(admitted()).isEqualTo(SUBSCRIPTIONS_MAX);

        nanos += ImporterResubscribeLimit.NANOS - 1;
        probation.begin();
        assertThat(admitted()).isZero();

        nanos++;
        assertThat(admitted()).isEqualTo(ATTEMPTS);
    }
}
