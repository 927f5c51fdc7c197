package io.stanchion.chaos.bench.load;

import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterPlan;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Running nodes, usually three, the clients that load them, and the errors of those clients. Node 0 was the leader at the start. Thread-safe.
 */
public final class LoadCluster implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration SET_UP_LIMIT = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int ERROR_TEXTS_MAX = 20;

    private final ProcessCluster processes;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<NodeSampler> samplers = new ArrayList<>();
    private final Queue<ClientLoop> clients = new ConcurrentLinkedQueue<>();
    private final AtomicLong lastClient = new AtomicLong();
    private final Map<String, Long> errors = new TreeMap<>();

    private LoadCluster(ProcessCluster processes, Path logs) {
        this.processes = processes;
        NodeProcess leader =
                processes.nodes().size() == 1 ? processes.nodes().get(0) : processes.awaitLeader(START_LIMIT);
        nodes.add(leader);
        nodes.addAll(processes.followersOf(leader));
        processes.nodes().forEach(node -> samplers.add(new NodeSampler(node, logs)));
    }

    /**
     * Starts the nodes, and waits until they are ready.
     *
     * @param data an empty directory, which {@link #close} deletes
     * @param logs an existing directory for the logs and GC logs of the nodes; its path must not contain blanks
     * @param channelBytesMax the limit of each channel; 0 for none
     * @throws ClusterException if a node does not start
     */
    public static LoadCluster start(Path data, Path logs, long channelBytesMax) throws IOException {
        return start(data, logs, channelBytesMax, "");
    }

    /** @param settings further lines for the configuration of each node */
    public static LoadCluster start(Path data, Path logs, long channelBytesMax, String settings) throws IOException {
        String options = System.getenv().getOrDefault("STANCHION_JAVA_OPTS", "") + " " + GcLog.jvmOption(logs);
        ProcessCluster processes = new ProcessCluster(ClusterPlan.ofSize(data, 3)
                .withStreamingSettings("store_limits { max_channels: 0, max_subs: 0, max_msgs: 0, max_bytes: "
                        + channelBytesMax + " }")
                .withEnvironment(Map.of("STANCHION_JAVA_OPTS", options)));
        try {
            for (NodeProcess node : processes.nodes()) {
                node.changeConfiguration(text -> text + settings);
                Files.createSymbolicLink(node.logFile(), logs.toAbsolutePath().resolve("node-" + node.id() + ".log"));
            }
            processes.startAll();
            processes.awaitReady(START_LIMIT);
            return new LoadCluster(processes, logs);
        } catch (IOException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    /** For nodes that are ready. They are stopped by {@link #close}. */
    public static LoadCluster of(ProcessCluster processes) {
        return new LoadCluster(processes, processes.directory());
    }

    public ProcessCluster processes() {
        return processes;
    }

    /** @param index from 0; wraps around */
    public NodeProcess node(int index) {
        return nodes.get(index % nodes.size());
    }

    /** The index of the node with this name. */
    public int indexOf(String nodeId) {
        return nodes.indexOf(processes.node(nodeId));
    }

    /** Opens a session with a new client ID. The caller closes it. */
    public LoadClient connect(int node) throws IOException, InterruptedException {
        return LoadClient.open(node(node), processes.clusterId(), "bench-" + lastClient.incrementAndGet());
    }

    /** Starts a client, which is closed with the cluster at the latest. */
    public ClientLoop run(int node, ClientLoop.Task task) {
        ClientLoop client = new ClientLoop(this, node, task);
        clients.add(client);
        client.start();
        return client;
    }

    /** Samples all nodes, in the order of their names. */
    public List<NodeUsage> sample() {
        return samplers.stream().map(NodeSampler::sample).toList();
    }

    /** The CPU time of all nodes since the start. */
    public double cpuSeconds() {
        return samplers.stream().mapToDouble(NodeSampler::readCpuSeconds).sum();
    }

    /** Stops all clients that {@link #run} has started. */
    public void closeClients() {
        clients.forEach(ClientLoop::close);
    }

    public synchronized void countError(Throwable error) {
        String text = Objects.requireNonNullElse(error.getMessage(), error.toString());
        errors.merge(
                errors.size() < ERROR_TEXTS_MAX || errors.containsKey(text) ? text : "other errors", 1L, Long::sum);
    }

    /** How often clients have seen each error. */
    public synchronized Map<String, Long> errors() {
        return new TreeMap<>(errors);
    }

    /** Polls ten times a second. Returns false if the condition does not hold within the limit. */
    public static boolean await(Duration limit, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.sleep(Math.min(left, POLL.toNanos()));
        }
        return true;
    }

    /** @throws ClusterException if a step of the preparation does not end */
    public void awaitSetUp(String what, BooleanSupplier condition) throws InterruptedException {
        if (!await(SET_UP_LIMIT, condition)) {
            throw new ClusterException(
                    "waited " + SET_UP_LIMIT.toMinutes() + " minutes for " + what + "; errors: " + errors());
        }
    }

    /** Lets the clients work. */
    public static void pass(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }

    @Override
    public void close() {
        closeClients();
        processes.close();
    }
}
