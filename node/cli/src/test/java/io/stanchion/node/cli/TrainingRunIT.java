package io.stanchion.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InSuite(Suite.PACKAGING)
class TrainingRunIT {
    private static final String MESSAGES = "60";

    /** It ends its process, so it needs one of its own. */
    @Test
    void shouldPublishAndReceiveThroughEachOfThreeNodes(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        StartupCacheTrainingRun.class.getName(),
                        directory.toString(),
                        MESSAGES)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(run.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(run.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            run.destroyForcibly();
        }
    }
}
