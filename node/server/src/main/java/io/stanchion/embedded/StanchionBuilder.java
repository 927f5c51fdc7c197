package io.stanchion.embedded;

import io.stanchion.memory.MemoryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a {@link Stanchion} node. The typed options override the {@linkplain #config configuration text}, whatever the order
 * of the calls. The text overrides the defaults. Values are checked when the node starts.
 *
 * <p>Not thread-safe. A builder can start any number of nodes.
 */
public final class StanchionBuilder {
    /** The configuration's spelling of "any free port". */
    private static final String ANY_PORT = "-1";

    private static final String DIRECTORY_FLAG = "-dir";
    private static final Path TEXT_NAME = Path.of("config");

    /** The default heap of the executable on a small machine. */
    private static final long DEFAULT_MEMORY_BYTES = 1L << 30;

    private static final long MEMORY_BYTES_MIN = 16L << 20;

    private final Map<String, String> flags = new LinkedHashMap<>();
    private String text = "";
    private @Nullable Path file;
    private NodeListener listener = new NodeListener() {};
    private MemoryPlan memory;

    /** @param nodes how many nodes share the heap by default */
    StanchionBuilder(int nodes) {
        this.memory = new MemoryPlan(
                Math.min(DEFAULT_MEMORY_BYTES, MemoryPlan.ofWholeHeap().totalBytes() / nodes));
    }

    /**
     * Sets the configuration, in the syntax of a configuration file. Replaces an earlier text or file. Includes and other paths are relative to
     * the working directory. Settings of the process have no effect: those for logging, {@code pid_file} and {@code ports_file_dir}.
     */
    public StanchionBuilder config(String text) {
        this.text = Objects.requireNonNull(text);
        this.file = null;
        return this;
    }

    /** Like {@link #config}, with the text of this file. The file is read when the node starts, and includes are relative to it. */
    public StanchionBuilder configFile(Path file) {
        this.file = Objects.requireNonNull(file);
        return this;
    }

    /** Sets the address to listen on; {@code 0.0.0.0} for all. The default is {@code 127.0.0.1}. */
    public StanchionBuilder host(String host) {
        return flag("-a", host);
    }

    /** Sets the port for clients, up to 65535. The default is 0, which selects a free port. */
    public StanchionBuilder port(int port) {
        return portFlag("-p", port);
    }

    /** Enables the HTTP monitoring pages on this port, up to 65535; 0 selects a free port. Monitoring is off by default. */
    public StanchionBuilder monitorPort(int port) {
        return portFlag("-m", port);
    }

    /** Sets the cluster ID that streaming clients connect with. The default is {@code test-cluster}. */
    public StanchionBuilder clusterId(String clusterId) {
        return flag("-cid", clusterId);
    }

    /**
     * Sets the data directory. It is created if it is missing, and kept when the node is closed. The default is a temporary directory that is
     * deleted when the node is closed.
     */
    public StanchionBuilder dataDirectory(Path directory) {
        return flag(DIRECTORY_FLAG, directory.toString());
    }

    /** Enables JetStream, which is off by default. Its limits and domain go into the {@linkplain #config configuration text}. */
    public StanchionBuilder jetStream() {
        return flag("-js", "true");
    }

    /**
     * Makes the node a member of a cluster. The default is a standalone node.
     *
     * @param nodeId the name of this node
     * @param peers all members, this node included, each as {@code nodeId=host:port}. A member also uses the next higher port, for Raft
     */
    public StanchionBuilder cluster(String nodeId, List<String> peers) {
        return flag("-clustered", "true")
                .flag("-cluster_node_id", nodeId)
                .flag("-cluster_peers", String.join(",", peers));
    }

    /**
     * Sets the part of the heap from which the node derives its memory limits, as the executable does from {@code STANCHION_HEAP}. Nothing is
     * allocated in advance. A size above the heap means the whole heap. The default is 1 GB; in a {@link StanchionCluster}, it is at most an
     * equal part of the heap.
     *
     * @throws IllegalArgumentException if the size is less than 16 MB
     */
    public StanchionBuilder memory(long bytes) {
        if (bytes < MEMORY_BYTES_MIN) {
            throw new IllegalArgumentException("memory must be at least 16 MB, but is " + bytes + " bytes");
        }
        this.memory = new MemoryPlan(Math.min(bytes, MemoryPlan.ofWholeHeap().totalBytes()));
        return this;
    }

    /** Sets the receiver of lifecycle events. By default they are only logged. */
    public StanchionBuilder listener(NodeListener listener) {
        this.listener = Objects.requireNonNull(listener);
        return this;
    }

    private StanchionBuilder portFlag(String name, int port) {
        return flag(name, port == 0 ? ANY_PORT : Integer.toString(port));
    }

    private StanchionBuilder flag(String name, String value) {
        flags.put(name, Objects.requireNonNull(value));
        return this;
    }

    /**
     * Starts a node and blocks until it is ready, for two minutes at most. If this method throws, the node has been closed.
     *
     * @throws IllegalArgumentException if the configuration is invalid; the message has one line for each error
     * @throws IOException if the node cannot start, for example because its port or its directory is in use, or is not ready in time
     */
    public Stanchion start() throws IOException, InterruptedException {
        Stanchion server = startAsync();
        try {
            server.awaitReady();
            return server;
        } catch (IOException | InterruptedException | RuntimeException e) {
            server.kill();
            throw e;
        }
    }

    /**
     * Starts a node in the background. Use this for the members of a cluster, because each waits for the others. {@link
     * Stanchion#awaitReady} reports a failed start. The caller must close the node in any case.
     *
     * @throws IllegalArgumentException if the configuration is invalid; the message has one line for each error
     * @throws IOException if the configuration file cannot be read, or the temporary directory cannot be created
     */
    public Stanchion startAsync() throws IOException {
        String content = file == null ? text : Files.readString(file);
        List<String> defaults = new ArrayList<>(List.of("-a=" + Stanchion.LOOPBACK, "-p=" + ANY_PORT));
        TempDirectory temp = flags.containsKey(DIRECTORY_FLAG) ? null : TempDirectory.create();
        if (temp != null) {
            defaults.add(DIRECTORY_FLAG + "=" + temp.path());
        }
        List<String> overrides = flags.entrySet().stream()
                .map(flag -> flag.getKey() + "=" + flag.getValue())
                .toList();
        try {
            Path name = Objects.requireNonNullElse(file, TEXT_NAME);
            EmbeddedNodeRunner host =
                    new EmbeddedNodeRunner(new EmbeddedConfig(defaults, name, content, overrides, memory), listener);
            host.start();
            return new Stanchion(host, temp);
        } catch (RuntimeException e) {
            if (temp != null) {
                temp.close();
            }
            throw e;
        }
    }
}
