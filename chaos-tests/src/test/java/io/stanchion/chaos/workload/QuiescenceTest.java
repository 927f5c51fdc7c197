package io.stanchion.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.StallRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuiescenceTest {
    private long seconds;

    @Test
    void shouldStartAgainAfterAnEventButNotAfterARecordedStall(@TempDir Path directory) throws IOException {
        Quiescence quiescence = new Quiescence(directory, () -> TimeUnit.SECONDS.toNanos(seconds));
        assertThat(quiescence.isReached()).isFalse();

        seconds += 5;
        Files.writeString(directory.resolve("client-1" + History.SUFFIX), "a delivery");
        assertThat(quiescence.isReached()).isFalse();

        seconds += 5;
        Files.writeString(directory.resolve("client-1" + StallRecorder.SUFFIX), "a stall");
        assertThat(quiescence.isReached()).isTrue();
    }
}
