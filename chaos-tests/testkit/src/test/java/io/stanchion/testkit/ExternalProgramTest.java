package io.stanchion.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class ExternalProgramTest {
    @Test
    void shouldNotMistakeStanchionForTheReferenceServer(@TempDir Path bin) throws Exception {
        ExternalProgram program = ExternalProgram.NATS_STREAMING_SERVER;
        Path server = Files.createSymbolicLink(bin.resolve("nats-streaming-server"), Path.of("/bin/sh"));
        assertThat(program.locate("/nowhere:" + bin)).isEqualTo(server);

        Files.createFile(bin.resolve("stanchion"));
        assertThatThrownBy(() -> program.locate(bin.toString()))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageStartingWith("nats-streaming-server is not in PATH");
    }

    /** Debian installs it outside of PATH. */
    @Test
    void shouldFindPostgres() throws Exception {
        assertThat(ChildProcess.run(ExternalProgram.POSTGRES.command("--version")))
                .contains("PostgreSQL");
    }
}
