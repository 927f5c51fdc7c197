package io.stanchion.gateway.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedLoginLoggerTest {
    private final List<String> lines = new ArrayList<>();
    private final List<Runnable> windows = new ArrayList<>();
    private final FailedLoginLogger log = new FailedLoginLogger(lines::add, windows::add);

    @Test
    void shouldNotLetAFloodFromOneAddressHideAnother() {
        for (int i = 0; i < 5_000; i++) {
            log.write("10.0.0.1", "flood");
        }
        log.write("10.0.0.2", "guess");
        assertThat(windows).hasSize(1);
        windows.get(0).run();
        log.write("10.0.0.1", "later");

        assertThat(lines.subList(FailedLoginLogger.LINES_PER_ADDRESS_MAX, lines.size()))
                .containsExactly(
                        "guess", "4900 further authentication errors from 10.0.0.1 in 10 s are not logged", "later");
    }

    @Test
    void shouldShortenALineWithAVeryLongUserName() {
        log.write("10.0.0.1", "User " + "x".repeat(20_000));

        assertThat(lines.get(0)).startsWith("User x").hasSize(FailedLoginLogger.LINE_LENGTH_MAX);
    }

    @Test
    void shouldLimitTheLinesOfManyAddresses() {
        for (int i = 0; i < 100_000; i++) {
            log.write("address " + i / 20, "guess " + i / 20);
        }

        assertThat(lines)
                .hasSizeLessThanOrEqualTo(FailedLoginLogger.LINES_MAX + FailedLoginLogger.ADDRESSES_MAX)
                .contains("guess " + (FailedLoginLogger.ADDRESSES_MAX - 1));
        windows.get(0).run();
        assertThat(lines).last().asString().contains("from other addresses");
    }
}
