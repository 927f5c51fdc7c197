package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowBackupGuardTest {
    private long minutes;
    private boolean isDiskShort;
    private final SlowBackupGuard limit =
            new SlowBackupGuard(() -> TimeUnit.MINUTES.toNanos(minutes), () -> isDiskShort);

    @Test
    void shouldEndACopyThatTakesLittleForTenMinutes() throws IOException {
        minutes = 10;
        limit.check(16 << 20);
        minutes = 19;
        limit.check(17 << 20);
        minutes = 20;
        assertThatThrownBy(() -> limit.check(31 << 20))
                .hasMessage("the backup was copied too slowly: less than 16 MB in 10 minutes");
    }

    @Test
    void shouldEndACopyWhenTheNodeNeedsTheSpace() {
        assertThatCode(() -> limit.check(0)).doesNotThrowAnyException();
        isDiskShort = true;
        assertThatThrownBy(() -> limit.check(0)).hasMessageContaining("nearly full");
    }
}
