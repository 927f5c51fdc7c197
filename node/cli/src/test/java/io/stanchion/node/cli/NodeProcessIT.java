package io.stanchion.node.cli;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.StreamingConnection;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
@InSuite(Suite.PACKAGING)
class NodeProcessIT {

    @TempDir
    private Path directory;

    /** A process whose configuration the test can change. */
    private static final class Running implements AutoCloseable {
        final AtomicReference<NodeConfig> config;
        private final AtomicReference<NodeProcess> process = new AtomicReference<>();
        private final CompletableFuture<Integer> status;

        Running(NodeConfig first) {
            config = new AtomicReference<>(first);
            status = CompletableFuture.supplyAsync(
                    () -> {
                        NodeProcess running = new NodeProcess(ProgramName.STANCHION, first, config::get);
                        process.set(running);
                        return running.run();
                    },
                    task -> new Thread(task, "node-process-test").start());
            await().until(() -> process.get() != null && !process.get().isStarting());
        }

        @Override
        public void close() throws Exception {
            process.get().onRemoved();
            assertThat(status.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(NodeProcess.STATUS_REMOVED);
        }
    }

    @Test
    void shouldPartWithItsClientsBeforeItStartsAgain() throws Exception {
        int port = LoopbackPorts.free(1);
        try (Running running = new Running(config(port, ""));
                Socket client = connect(port)) {
            running.process.get().onRestart("the test says so");
            List<String> heard = new BufferedReader(
                            new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))
                    .lines()
                    .toList();
            assertThat(heard).as("until the connection ends").anyMatch(line -> line.contains("\"ldm\":true"));
            connect(port).close();
        }
    }

    /** Clients of an account that is removed have acks on their way, so its streaming ends with the next restart. */
    @Test
    void shouldBeginStreamingInAnAccountWhenItReloadsAndNotEndIt() throws Exception {
        int port = LoopbackPorts.free(1);
        NodeConfig without = config(port, "account: SHOP");
        NodeConfig with = config(port, "account: SHOP, more_accounts: BILLING");
        try (Running running = new Running(without);
                Connection bob = connectAsBob(port)) {
            assertThatThrownBy(() -> openSession(bob, Duration.ofSeconds(2))).isInstanceOf(IOException.class);
            running.config.set(with);
            assertThat(running.process.get().reload()).isEmpty();
            openSession(bob, TIMEOUT).close();
            running.config.set(without);
            assertThat(running.process.get().reload()).isEmpty();
            openSession(bob, TIMEOUT).close();
        }
    }

    @Test
    void shouldListThePortsForLinksInThePortsFile() throws Exception {
        int port = LoopbackPorts.free(4);
        Path file = Files.writeString(
                directory.resolve("stanchion.conf"), """
                listen: "127.0.0.1:%d"
                ports_file_dir: "%s"
                leafnodes { listen: "127.0.0.1:%d" }
                gateway { name: near, listen: "127.0.0.1:%d" }
                cluster { nats_routes: true, listen: "127.0.0.1:%d" }
                streaming { store: memory }
                """.formatted(port, directory, port + 1, port + 2, port + 3));
        Path ports = directory.resolve(ProgramName.STANCHION.serverName() + "_"
                + ProcessHandle.current().pid() + ".ports");

        try (Running running = new Running(load(file))) {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(Files.readString(ports))
                            .contains(
                                    "\"leafnodes\":[\"nats://127.0.0.1:" + (port + 1) + "\"]",
                                    "\"gateway\":[\"nats://127.0.0.1:" + (port + 2) + "\"]",
                                    "\"cluster\":[\"nats://127.0.0.1:" + (port + 3) + "\"]"));
        }
    }

    private static Connection connectAsBob(int port) throws IOException, InterruptedException {
        connect(port).close(); // another thread opens the port, possibly after the start has returned
        return Nats.connect(new Options.Builder()
                .connectionTimeout(TIMEOUT)
                .server("nats://127.0.0.1:" + port)
                .userInfo("bob", "pw")
                .build());
    }

    private static StreamingConnection openSession(Connection through, Duration timeout)
            throws IOException, InterruptedException {
        return NatsStreaming.connect(
                "restart-test",
                "client",
                new io.nats.streaming.Options.Builder()
                        .natsConn(through)
                        .connectWait(timeout)
                        .build());
    }

    private NodeConfig config(int port, String streaming) throws Exception {
        Path file = directory.resolve("stanchion.conf");
        Files.writeString(file, """
                listen: "127.0.0.1:%d"
                accounts { BILLING { users: [{ user: bob, password: pw }] }, SHOP { users: [{ user: ann, password: pw }] } }
                no_auth_user: ann
                streaming {
                  id: restart-test
                  dir: "%s"
                  %s
                }
                """.formatted(port, directory.resolve("data"), streaming));
        return load(file);
    }

    private static NodeConfig load(Path file) throws Exception {
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString())).config();
    }

    /** Returns when the server knows the client. */
    private static Socket connect(int port) {
        return await().until(() -> tryToConnect(port), Objects::nonNull);
    }

    private static Socket tryToConnect(int port) throws IOException {
        Socket socket = null;
        try {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("CONNECT {\"protocol\":1}\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII));
            awaitPong(socket);
            return socket;
        } catch (IOException e) { // it does not listen yet
            if (socket != null) {
                socket.close();
            }
            return null;
        }
    }

    private static void awaitPong(Socket socket) throws IOException {
        StringBuilder heard = new StringBuilder();
        while (heard.indexOf("PONG\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new IOException("closed");
            }
            heard.append((char) next);
        }
    }
}
