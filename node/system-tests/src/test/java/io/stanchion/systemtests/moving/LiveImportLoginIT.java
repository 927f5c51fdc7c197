package io.stanchion.systemtests.moving;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.NKey;
import io.stanchion.node.cli.Main;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** How {@code stanchion import --from} logs in at the real nats-streaming-server. */
@InSuite(Suite.OPERATIONS)
@Execution(CONCURRENT)
class LiveImportLoginIT {
    /** For clients; the next one is for monitoring. */
    private final int port = LoopbackPorts.free(2);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopEverything() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void shouldLogInWithATokenAndNeverShowIt() throws Exception {
        startOld("--auth", "right-secret");

        assertThat(checkInAProcess("wrong-secret", 1)).containsIgnoringCase("authorization");
        assertThat(checkInAProcess("right-secret", 0)).contains("Found 0 channels");
    }

    @Test
    void shouldLogInWithAnNkeyAndNeverShowItsSeed() throws Exception {
        NKey known = NKey.createUser(new SecureRandom());
        String seed = new String(known.getSeed());
        String otherSeed = new String(NKey.createUser(new SecureRandom()).getSeed());
        Path config = Files.writeString(
                directory.resolve("old.conf"),
                "authorization { users = [{nkey: %s}, {user: old, password: old}] }"
                        .formatted(new String(known.getPublicKey())));
        Path streaming = Files.writeString(directory.resolve("streaming.conf"), "username: old, password: old");
        startOld("-c", config.toString(), "-sc", streaming.toString());
        Path file = directory.resolve("seed");

        for (String refused : List.of(otherSeed, seed.substring(0, seed.length() - 1))) {
            Files.writeString(file, refused);
            assertThat(checkInAProcess("", 1, "--nkey", file.toString())).doesNotContain(refused);
        }
        Files.writeString(file, seed + "\n");
        assertThat(checkInAProcess("", 0, "--nkey", file.toString()))
                .contains("Found 0 channels")
                .doesNotContain(seed);
    }

    /** Returns the output. Only another process can be given a variable. */
    private String checkInAProcess(String token, int status, String... options) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        Main.class.getName(),
                        "import",
                        "--check",
                        "--from=nats://127.0.0.1:" + port,
                        "--monitor=http://127.0.0.1:" + (port + 1))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.command().addAll(List.of(options));
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        command.environment().put("STANCHION_FROM_TOKEN", token);
        Process process = command.start();
        opened.push(process::destroyForcibly);
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        String text = Files.readString(output);
        assertThat(process.exitValue()).as(text).isEqualTo(status);
        assertThat(text).doesNotContain("-secret", "\tat ");
        return text;
    }

    private void startOld(String... flags) throws Exception {
        ProcessBuilder command = ExternalProgram.NATS_STREAMING_SERVER.command(
                "-a", "127.0.0.1", "-p", "" + port, "-m", "" + (port + 1));
        command.command().addAll(List.of(flags));
        ChildProcess process = new ChildProcess(command);
        opened.push(process);
        process.awaitOutput("Streaming Server is ready");
    }
}
