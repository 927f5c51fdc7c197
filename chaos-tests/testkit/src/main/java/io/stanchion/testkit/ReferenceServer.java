package io.stanchion.testkit;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A real NATS server in a process of its own, on loopback ports that stay the same across restarts. Used by one thread at a time.
 *
 * <p>This class sets {@code listen}, {@code http} and {@code server_name}. It needs no test library while the program is installed, so
 * the chaos runs use it too.
 */
public final class ReferenceServer implements AutoCloseable {
    private static final Pattern STREAMING_BLOCK = Pattern.compile("\\bstreaming\\s*[:=]?\\s*\\{");
    private static final long POLL_MILLIS = 10;

    /** The oldest and the newest server that links must work with. */
    public enum Version {
        /**
         * The nats-server 2.9 inside nats-streaming-server. Its streaming part is a client of that server. If clients need a login, the
         * configuration must have a block such as {@code streaming { id: unused, user: u, password: p }}.
         */
        V2_9(ExternalProgram.NATS_STREAMING_SERVER, "Streaming Server is ready"),
        LATEST(ExternalProgram.NATS_SERVER, "Server is ready");

        private final ExternalProgram program;
        private final String readyLine;

        Version(ExternalProgram program, String readyLine) {
            this.program = program;
            this.readyLine = readyLine;
        }
    }

    private final Version version;
    private final String name;
    private final int port = LoopbackPorts.free(2);
    private final Path file;
    private final Path log;
    private Process process;
    private int logBeforeStartChars;

    private ReferenceServer(Version version, String name, String configuration) throws IOException {
        this.version = version;
        this.name = name;
        this.file = Files.createTempFile(name + "-", ".conf");
        this.log = Files.createTempFile(name + "-", ".log");
        configure(configuration);
        process = launch();
    }

    /** Returns a server that accepts clients. Its links may still be connecting. The name must be unique in the network. */
    public static ReferenceServer start(Version version, String name, String configuration)
            throws IOException, InterruptedException {
        ReferenceServer server = new ReferenceServer(version, name, configuration);
        try {
            server.awaitLog(version.readyLine);
            return server;
        } catch (IOException | InterruptedException e) {
            server.close();
            throw e;
        }
    }

    /** Replaces the configuration file. The server reads it at its next {@link #restart} or {@link #reload}. */
    public void configure(String configuration) throws IOException {
        boolean needsStreamingId = version == Version.V2_9
                && !STREAMING_BLOCK.matcher(configuration).find();
        Files.writeString(file, """
                server_name: "%s"
                listen: "127.0.0.1:%d"
                http: "127.0.0.1:%d"
                %s
                %s
                """.formatted(
                name, port, port + 1, needsStreamingId ? "streaming { id: unused-" + port + " }" : "", configuration));
    }

    private Process launch() throws IOException {
        return version.program
                .command("-c", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log.toFile()))
                .start();
    }

    public String name() {
        return name;
    }

    /** The port for clients. */
    public int port() {
        return port;
    }

    public String url() {
        return "nats://127.0.0.1:" + port;
    }

    public long pid() {
        return process.pid();
    }

    /** The JSON of a monitoring page, for example {@code /leafz?subs=1}. */
    public String page(String path) throws IOException {
        URLConnection request =
                URI.create("http://127.0.0.1:" + (port + 1) + path).toURL().openConnection();
        request.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream body = request.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    /** Everything that the server has logged, also before restarts. */
    public String log() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Returns when the server has logged the text since its last start. */
    public void awaitLog(String text) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        boolean isTooLate = false;
        while (log().indexOf(text, logBeforeStartChars) < 0) {
            if (isTooLate) {
                throw new IOException("NATS server " + name + " has not logged \"" + text + "\":\n" + log());
            }
            isTooLate = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0;
        }
    }

    /** Sends SIGKILL and waits for the exit. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Kills the server if it runs, and returns when it accepts clients again. */
    public void restart() throws IOException, InterruptedException {
        kill();
        logBeforeStartChars = log().length();
        process = launch();
        awaitLog(version.readyLine);
    }

    /** Sends SIGHUP. The server reloads in the background. */
    public void reload() throws IOException, InterruptedException {
        signal("HUP");
    }

    /** Sends SIGSTOP. The sockets stay open. */
    public void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        try {
            Signals.send(signal, pid());
        } catch (IOException e) {
            throw new IOException("cannot send SIG" + signal + " to NATS server " + name + ":\n" + log(), e);
        }
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Files.deleteIfExists(file);
        Files.deleteIfExists(log);
    }
}
