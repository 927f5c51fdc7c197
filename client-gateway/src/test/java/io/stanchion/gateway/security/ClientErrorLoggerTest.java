package io.stanchion.gateway.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientErrorLoggerTest {
    private final List<String> lines = new ArrayList<>();
    private final List<Runnable> windows = new ArrayList<>();
    private final ClientErrorLogger mistakes = new ClientErrorLogger(lines::add, windows::add);

    @Test
    void shouldLogErrorsUpToTheLimitAndThenTheCountOfTheRest() {
        for (int i = 0; i < ClientErrorLogger.LINES_MAX + 3; i++) {
            mistakes.write("mistake");
        }
        assertThat(lines).hasSize(ClientErrorLogger.LINES_MAX);

        assertThat(windows).hasSize(1);
        windows.get(0).run();
        mistakes.write("later");

        assertThat(lines.subList(ClientErrorLogger.LINES_MAX, lines.size()))
                .containsExactly("3 further client errors in 10 s are not logged", "later");
    }
}
