package io.stanchion.chaos.cluster;

import io.stanchion.node.cli.command.ClusterCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * A cluster of node processes, with their data under one directory and the host resources that they need. On any exit,
 * Ctrl-C included, the processes are killed and the directory is deleted, unless {@link #keep()} was called. After a
 * SIGKILL, the next run cleans up.
 */
public final class ProcessCluster implements AutoCloseable {
    /** So that replicas that differ are found before the round is over, and so that comparing is tested, too. */
    private static final String COMPARE_OFTEN = "compare_interval: \"2s\"";

    /** Generous, because a start is slow on a machine that is busy with a build. */
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    private final List<NodeProcess> nodes;
    private final HostResources parts;
    private final Thread hook;
    private final AtomicBoolean kept = new AtomicBoolean();
    private final AtomicBoolean cleaned = new AtomicBoolean();
    private final ClusterPlan plan;
    private final List<Long> clientPids = new ArrayList<>();

    public ProcessCluster(ClusterPlan plan) {
        this(HostResources.none(plan));
    }

    private ProcessCluster(HostResources parts) {
        this.plan = parts.plan();
        this.parts = parts;
        List<NodeProcess> created = new ArrayList<>();
        for (NodePlan node : plan.nodes()) {
            created.add(new NodeProcess(node, parts.configurationOf(node), parts.environmentOf(node)));
        }
        nodes = List.copyOf(created);
        hook = new Thread(this::cleanUp, "cluster-clean-up");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** A running cluster in a new temporary directory. */
    public static ProcessCluster startOfSize(int size) {
        return start(ClusterPlan.ofSize(newDirectory("stanchion-test-"), size));
    }

    /** Starts the planned nodes and waits until all are ready. */
    public static ProcessCluster start(ClusterPlan plan) {
        return started(new ProcessCluster(plan));
    }

    private static ProcessCluster started(ProcessCluster cluster) {
        try {
            cluster.startAll();
            cluster.awaitReady(START_LIMIT);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** A running cluster in a new temporary directory, with the setup that a fault requires. */
    public static ProcessCluster startFor(ClusterRequirements needs, ClusterVariant variant) {
        return startFor(needs, variant, Map.of());
    }

    /** @param environment further variables for the nodes */
    public static ProcessCluster startFor(
            ClusterRequirements needs, ClusterVariant variant, Map<String, String> environment) {
        Leftovers.sweep();
        ClusterPlan plan = ClusterPlan.ofSize(newDirectory(Leftovers.directoryPrefix()), needs.nodes())
                .withEnvironment(environment)
                .withClusterSettings(COMPARE_OFTEN)
                .withStreamingSettings(needs.settings().toArray(String[]::new));
        if (needs.has(ClusterRequirements.Part.SHARED_STORE)) {
            plan = plan.withSharedStore();
        }
        ProcessCluster cluster =
                new ProcessCluster(HostResources.make(variant.satisfying(needs).applyTo(plan), needs));
        cluster.nodes.forEach(node -> node.change(needs.launcher().get(), Map.of()));
        return started(cluster);
    }

    public static Path newDirectory(String prefix) {
        try {
            return Files.createTempDirectory(prefix);
        } catch (IOException e) {
            throw new ClusterException("cannot make a temporary directory: " + e.getMessage(), e);
        }
    }

    public void startAll() {
        nodes.forEach(NodeProcess::start);
    }

    public void awaitReady(Duration limit) {
        nodes.forEach(node -> node.awaitReady(limit));
        if (hasSharedStore()) {
            var unused = awaitActive(nodes, limit);
        }
        if (isLinked()) {
            var unused = awaitServingNode();
        }
    }

    /** Whether the clients connect to a real nats-server that is linked to the nodes. */
    public boolean isLinked() {
        return parts.isLinked();
    }

    /** Only in a cluster that {@link #isLinked}. */
    public LinkedServer linked() {
        return parts.linked();
    }

    /**
     * Waits until all links are up, and returns the node that serves the streaming clients behind them.
     *
     * @throws NodeException if a link stays down, or if not exactly one node serves
     */
    public NodeProcess awaitServingNode() {
        return linked().awaitServingNode(nodes);
    }

    /** Whether the nodes are a fault-tolerance group on one data directory. */
    public boolean hasSharedStore() {
        return plan.hasSharedStore();
    }

    /**
     * Waits until one of these members of a fault-tolerance group serves clients.
     *
     * @throws NodeException if none does, or if two are active
     */
    public NodeProcess awaitActive(List<NodeProcess> members, Duration limit) {
        List<NodeProcess> active = new ArrayList<>();
        boolean isServed = Await.tryUntil(limit, () -> {
            active.clear();
            members.stream().filter(node -> node.monitor().isActive()).forEach(active::add);
            return active.size() > 1
                    || active.stream().anyMatch(node -> node.monitor().isReady());
        });
        if (!isServed || active.size() > 1) {
            throw new NodeException(
                    isServed ? "several servers are active" : "no server was active after " + limit.toSeconds() + " s");
        }
        return active.get(0);
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    /** Makes a client process a possible target of faults. */
    public void addClient(long pid) {
        clientPids.add(pid);
    }

    public List<Long> clientPids() {
        return List.copyOf(clientPids);
    }

    public NodeProcess node(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + id));
    }

    /** The running node that reports being the leader, or null while there is none. */
    public @Nullable NodeProcess tryLeader() {
        for (NodeProcess node : nodes) {
            if (node.isAlive() && node.monitor().isLeader()) {
                return node;
            }
        }
        return null;
    }

    public NodeProcess awaitLeader(Duration limit) {
        AtomicReference<@Nullable NodeProcess> found = new AtomicReference<>();
        Await.until("no node became leader", limit, () -> {
            found.set(tryLeader());
            return found.get() != null;
        });
        return Objects.requireNonNull(found.get());
    }

    public List<NodeProcess> followersOf(NodeProcess leader) {
        return nodes.stream().filter(node -> node != leader).toList();
    }

    /** Client URLs of all nodes, starting with the given one: a client prefers it and fails over to the others. */
    public List<String> urlsFrom(NodeProcess first) {
        List<String> urls = new ArrayList<>();
        int start = nodes.indexOf(first);
        for (int i = 0; i < nodes.size(); i++) {
            urls.add(nodes.get((start + i) % nodes.size()).clientUrl());
        }
        return urls;
    }

    /**
     * Runs {@code stanchion cluster} as an operator does, in this process: on a busy machine a process of its own takes
     * ten seconds to start, and a fault must not last longer than planned.
     *
     * @return what the command printed
     * @throws ClusterException if the command was refused, with its error message
     */
    public String runAdminCommand(NodeProcess asked, String... command) {
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said);
        int status = new CommandLine(new ClusterCommand())
                .setOut(out)
                .setErr(out)
                .execute(Stream.concat(
                                Stream.of(
                                        "--peer",
                                        asked.peerAddress(),
                                        "--config",
                                        asked.configFile().toString()),
                                Stream.of(command))
                        .toArray(String[]::new));
        String text = said.toString().strip();
        if (status != 0) {
            throw new ClusterException("stanchion cluster " + String.join(" ", command) + ": " + text);
        }
        return text;
    }

    /**
     * Returns whether the node has become the leader, or was it already. The cluster refuses while the node is catching up.
     *
     * @param onRefusal receives the reason
     */
    public boolean tryTransferLeadership(NodeProcess transferee, Consumer<String> onRefusal) {
        try {
            if (!transferee.monitor().isLeader()) {
                runAdminCommand(transferee, "transfer", transferee.id());
            }
            return true;
        } catch (ClusterException e) {
            onRefusal.accept(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** The links between the nodes; only in a cluster that was made with networks of its own. */
    public NodeNetworks networks() {
        return parts.networks();
    }

    /** The disks of the nodes; only in a cluster that was made with them. */
    public NodeDisks disks() {
        return parts.disks();
    }

    /** The clock and fsync faults of the nodes; only in a cluster that was created with the libc interposer. */
    public LibcInterposer libc() {
        return parts.libc();
    }

    public String clusterId() {
        return plan.clusterId();
    }

    public Path directory() {
        return plan.directory();
    }

    /** It exists only in a cluster with tiered storage. */
    public Path objectDirectory() {
        return plan.objectDirectory();
    }

    /** From now on the processes and the directory outlive us. */
    public void keep() {
        kept.set(true);
    }

    @Override
    public void close() {
        cleanUp();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already going down, and the hook finds nothing left to do.
            return;
        }
    }

    private void cleanUp() {
        if (kept.get() || !cleaned.compareAndSet(false, true)) {
            return;
        }
        nodes.forEach(NodeProcess::kill);
        parts.close();
        Directories.tryDelete(plan.directory());
    }
}
