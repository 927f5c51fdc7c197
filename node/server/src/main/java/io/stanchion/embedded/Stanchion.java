package io.stanchion.embedded;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.server.StanchionNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Stanchion node inside this JVM. It serves NATS and NATS Streaming clients over TCP, like the executable.
 *
 * <pre>{@code
 * try (Stanchion server = Stanchion.builder().start()) {
 *     Options options = new Options.Builder().natsUrl(server.clientUrl()).build();
 *     try (StreamingConnection client = NatsStreaming.connect(server.clusterId(), "shop", options)) {
 *         client.publish("orders", payload);
 *     }
 * }
 * }</pre>
 *
 * <p>The node restarts itself when that repairs it. It never exits the JVM: after a fatal error it stops and tells its {@link NodeListener}.
 * It sets no system property, and installs no security provider, signal handler or shutdown hook. It keeps the JVM alive until it is closed.
 *
 * <p>Thread-safe. A JVM can run any number of nodes.
 */
public final class Stanchion implements AutoCloseable {
    static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    static final String LOOPBACK = "127.0.0.1";

    private static final Set<String> WILDCARD_HOSTS = Set.of("", "0.0.0.0", "::");

    private final EmbeddedNodeRunner host;
    private final @Nullable TempDirectory tempDirectory;

    Stanchion(EmbeddedNodeRunner host, @Nullable TempDirectory tempDirectory) {
        this.host = host;
        this.tempDirectory = tempDirectory;
    }

    /** Returns a builder for a standalone node on a free loopback port, with its data in a temporary directory. */
    public static StanchionBuilder builder() {
        return new StanchionBuilder(1);
    }

    /**
     * Returns the URL for clients in this JVM, such as {@code nats://127.0.0.1:40123}. The scheme is {@code tls} if the port has TLS.
     *
     * @throws IllegalStateException if the node has not started yet, or serves its clients through an external NATS server
     */
    public String clientUrl() {
        if (clientPort() == 0) {
            throw new IllegalStateException("this node has no client port; connect to its external NATS server");
        }
        NodeConfig config = host.config();
        return url(
                config.gateway().tls().isOn() ? "tls" : "nats", config.gateway().host(), clientPort());
    }

    /**
     * Returns the port for clients, or 0 if the node serves them through an external NATS server.
     *
     * @throws IllegalStateException if the node has not started yet
     */
    public int clientPort() {
        return host.ports().client();
    }

    /**
     * Returns the base URL of the monitoring pages, such as {@code http://127.0.0.1:8222}, with {@code http_base_path} at its
     * end; empty if monitoring is off.
     *
     * @throws IllegalStateException if the node has not started yet
     */
    public Optional<String> monitorUrl() {
        NodeConfig.MonitorConfig monitor = host.config().monitor();
        int port = host.ports().monitor();
        return port == 0
                ? Optional.empty()
                : Optional.of(url(monitor.secure() ? "https" : "http", monitor.host(), port) + monitor.basePath());
    }

    private static String url(String scheme, String address, int port) {
        return scheme + "://" + new HostPort(WILDCARD_HOSTS.contains(address) ? LOOPBACK : address, port);
    }

    /** Returns the cluster ID that streaming clients connect with. */
    public String clusterId() {
        return host.config().streaming().clusterId();
    }

    /** Returns false once the node has been closed, has failed, or has been removed from its cluster. A restarting node is running. */
    public boolean isRunning() {
        return host.isRunning();
    }

    /** Returns whether the node can serve clients now: its port is open, it knows a leader, and it has caught up with the log. */
    public boolean isReady() {
        return host.notReadyReason().isEmpty();
    }

    /** Returns whether the node is the Raft leader now. A standalone node is its own leader. */
    public boolean isLeader() {
        return host.node().filter(StanchionNode::isLeader).isPresent();
    }

    /** Calls {@link #awaitReady(Duration)} with a timeout of two minutes. */
    public void awaitReady() throws IOException, InterruptedException {
        awaitReady(READY_TIMEOUT);
    }

    /**
     * Blocks until the node {@linkplain #isReady is ready}. A member of a cluster needs a majority of the members for that.
     *
     * @throws IOException if the node has stopped or the timeout has passed; the message gives the reason. After a timeout the node keeps
     *     running
     */
    public void awaitReady(Duration timeout) throws IOException, InterruptedException {
        host.awaitReady(timeout);
    }

    /**
     * Returns the components behind this facade; empty while the node starts, restarts or is stopped. They are for tests of Stanchion itself,
     * and may change in any release.
     */
    public Optional<StanchionNode> internals() {
        return host.node();
    }

    /**
     * Stops the node gracefully: it drains its clients for a few seconds at most, transfers leadership, and releases its ports and its data
     * directory. A temporary directory is deleted. A start in progress is aborted.
     *
     * <p>Blocks until that is done, even if the calling thread is interrupted. Further calls have no effect.
     */
    @Override
    public void close() {
        host.stop();
        deleteTempDirectory();
    }

    /** Like {@link #close}, but without a warning to clients or other nodes. They see what they would see after a crash. */
    public void kill() {
        host.kill();
        deleteTempDirectory();
    }

    private void deleteTempDirectory() {
        if (tempDirectory != null) {
            tempDirectory.close();
        }
    }
}
