package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stanchion.embedded.NodeListener;
import io.stanchion.embedded.Stanchion;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.server.StanchionNode;
import io.stanchion.node.storage.DiskSpaceMonitor;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node of a {@link TestCluster}: started through the embedding API, asked through its real monitoring port. */
final class TestNode {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String id;
    private final TestPorts ports;
    private final String configuration;
    private final Path directory;
    private final BiConsumer<String, Throwable> faults;
    private final List<String> quarantined = new CopyOnWriteArrayList<>();
    private volatile boolean removed;
    private volatile @Nullable Stanchion server;

    TestNode(
            String id,
            String clusterId,
            TestPorts ports,
            Path directory,
            List<String> streamingSettings,
            BiConsumer<String, Throwable> faults) {
        this.id = id;
        this.ports = ports;
        this.directory = directory;
        this.faults = faults;
        this.configuration = configuration(clusterId, streamingSettings);
    }

    private String configuration(String clusterId, List<String> streamingSettings) {
        return """
                listen: "127.0.0.1:%d"
                http: "127.0.0.1:%d"
                streaming {
                  id: %s
                  dir: "%s"
                  %s
                }
                """.formatted(
                        ports.client(),
                        ports.monitor(),
                        clusterId,
                        directory.resolve("data"),
                        String.join("\n  ", streamingSettings));
    }

    /** Returns when the node accepts clients, which is before it is ready. */
    void start() {
        start(text -> text);
    }

    /** The same, with a change to its configuration for this time. */
    void start(UnaryOperator<String> change) {
        Path file = file();
        try {
            Files.createDirectories(directory);
            Files.writeString(file, change.apply(configuration));
            Events events = new Events();
            server = Stanchion.builder()
                    .memory(Long.MAX_VALUE)
                    .configFile(file)
                    .listener(events)
                    .startAsync();
            events.started.get();
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalStateException("node " + id + " does not start: " + e.getMessage(), e);
        } catch (ExecutionException e) {
            stopAbruptly();
            throw new IllegalStateException(
                    "node " + id + " does not start: " + e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private final class Events implements NodeListener {
        final CompletableFuture<Void> started = new CompletableFuture<>();

        @Override
        public void onStarted() {
            started.complete(null);
        }

        @Override
        public void onFailure(Throwable cause) {
            if (!started.completeExceptionally(cause)) {
                faults.accept("node " + id, cause);
            }
        }

        @Override
        public void onRemoved() {
            removed = true;
            started.completeExceptionally(new IOException("it was removed from the cluster"));
        }

        @Override
        public void onRestart(String reason) {
            quarantined.add(reason);
        }
    }

    private Optional<StanchionNode> node() {
        return Optional.ofNullable(server).flatMap(Stanchion::internals);
    }

    /** Applies a changed configuration, as a reload does. */
    void reload(UnaryOperator<String> change) throws IOException, InvalidConfigException {
        Path file = directory.resolve("stanchion.conf");
        Files.writeString(file, change.apply(Files.readString(file)));
        ConfigLoader.Action action = new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString());
        node().orElseThrow().reconfigureClients(((ConfigLoader.Run) action).config());
        node().orElseThrow().reconfigureLinks(((ConfigLoader.Run) action).config());
        node().orElseThrow().reconfigure(((ConfigLoader.Run) action).config());
    }

    /** The setting {@code disk_free_min} is capped at a twentieth of the disk, so a test cannot reach it without this. */
    void setDiskFreeMin(long bytes) throws ReflectiveOperationException {
        Object member = field(StanchionNode.class, "member").get(node().orElseThrow());
        field(DiskSpaceMonitor.class, "lowBytes")
                .setLong(field(member.getClass(), "disk").get(member), bytes);
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    void quarantine(String reason) {
        node().ifPresent(running -> running.quarantine().quarantine(reason));
    }

    /** Why this node has restarted without the data it had. */
    List<String> quarantined() {
        return quarantined;
    }

    /** Whether this node has noticed that an operator has taken it out of the group. */
    boolean isRemoved() {
        return removed;
    }

    /** A planned stop. */
    void stop() {
        Stanchion stopped = server;
        server = null;
        if (stopped != null) {
            stopped.close();
        }
    }

    /** As a crash would, as far as that is possible inside a JVM. */
    void stopAbruptly() {
        Stanchion stopped = server;
        server = null;
        if (stopped != null) {
            stopped.kill();
        }
    }

    /** With its configuration. */
    Path file() {
        return directory.resolve("stanchion.conf");
    }

    Path data() {
        return directory.resolve("data");
    }

    /** As if its disk was replaced. */
    void loseData() throws IOException {
        try (Stream<Path> all = Files.walk(data())) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    boolean isRunning() {
        return node().isPresent();
    }

    String id() {
        return id;
    }

    int clientPort() {
        return ports.client();
    }

    int peerPort() {
        return ports.peer();
    }

    boolean isReady() {
        return health().isEmpty();
    }

    /** On a busy machine, the leader can change at any time, and nodes are not ready for a moment. */
    void awaitReady() {
        await().until(this::health, String::isEmpty);
    }

    /** Why it is not ready; empty if it is. */
    String health() {
        return node().map(StanchionNode::notReadyReason).orElse("not running");
    }

    boolean isLeader() {
        return node().filter(StanchionNode::isLeader).isPresent();
    }

    /** Client connections that this node has open now. */
    int connections() {
        return page("/varz").path("connections").asInt(-1);
    }

    long storedMessages() {
        return page("/streaming/serverz").path("total_msgs").asLong(-1);
    }

    JsonNode page(String path) {
        try {
            return Objects.requireNonNull(JSON.readTree(get(path).body()));
        } catch (IOException e) {
            throw new IllegalStateException("node " + id + " sent something else than JSON on " + path, e);
        }
    }

    /** What Prometheus reads, line by line. */
    List<String> metrics() {
        return get("/metrics").body().lines().toList();
    }

    private HttpResponse<String> get(String path) {
        return send(path, HttpRequest.newBuilder());
    }

    /** Sends JSON to the monitoring port. */
    HttpResponse<String> post(String path, String json) {
        return send(
                path,
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    /** Of a page at the monitoring port. */
    String url(String path) {
        return "http://127.0.0.1:" + ports.monitor() + path;
    }

    private HttpResponse<String> send(String path, HttpRequest.Builder request) {
        URI uri = URI.create(url(path));
        try {
            return HTTP.send(request.uri(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IllegalStateException("node " + id + " does not answer on its monitoring port", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
