package io.stanchion.chaos.cluster;

import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One node in a process of its own, started the way an operator starts it. Signals go to the process id that we were given at its
 * start and to no other. Used by one thread, except for {@link #kill()}, which a shutdown hook may call.
 */
public final class NodeProcess implements AutoCloseable {
    private static final int LOG_TAIL_LINES = 5;

    private Path launcher;
    private Map<String, String> environment = Map.of();
    private final ProcessEnvironment processEnvironment;
    private final NodeMonitor monitor;
    private NodePlan plan;
    private volatile @Nullable Process process;

    NodeProcess(NodePlan plan, String configuration) {
        this(plan, configuration, ProcessEnvironment.NONE);
    }

    NodeProcess(NodePlan plan, String configuration, ProcessEnvironment processEnvironment) {
        this.processEnvironment = processEnvironment;
        this.plan = plan;
        this.launcher = Installation.launcher();
        this.monitor = new NodeMonitor(plan.host(), plan.monitorPort());
        try {
            Files.createDirectories(plan.directory());
            Files.writeString(plan.configFile(), configuration);
        } catch (IOException e) {
            throw new ClusterException("cannot write " + plan.configFile() + ": " + e.getMessage(), e);
        }
    }

    public Path configFile() {
        return plan.configFile();
    }

    /** From its next start on, the node has other peer ports on the same host. Only its own configuration changes. */
    public void changePeerPorts() {
        NodePlan moved = plan.onPeerPort(LoopbackPorts.free(2));
        changeConfiguration(text -> text.replace(plan.peer(), moved.peer()));
        plan = moved;
    }

    /** Takes effect at the next start. */
    public void changeConfiguration(UnaryOperator<String> change) {
        try {
            Files.writeString(plan.configFile(), change.apply(Files.readString(plan.configFile())));
        } catch (IOException e) {
            throw new ClusterException("cannot rewrite " + plan.configFile() + ": " + e.getMessage(), e);
        }
    }

    /**
     * From its next start on, the node is another version of the program.
     *
     * @param other starts it
     * @param variables for its process
     */
    public void change(Path other, Map<String, String> variables) {
        launcher = other;
        environment = variables;
    }

    /** Starts the process and returns at once; a node that was killed finds its data again. */
    public void start() {
        List<String> command = new ArrayList<>(processEnvironment.prefix());
        command.addAll(List.of(launcher.toString(), "-c", plan.configFile().toString(), "-cluster_node_id", plan.id()));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(processEnvironment.environment());
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(plan.logFile().toFile()));
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new ClusterException("cannot start " + launcher + ": " + e.getMessage(), e);
        }
    }

    /** Waits until {@code /healthz} says ready, or the node is a standby; fails early, with the end of the log, when the process is gone. */
    public void awaitReady(Duration limit) {
        boolean ready = Await.tryUntil(limit, () -> !isAlive() || monitor.isReady() || monitor.isStandby());
        if (!isAlive()) {
            throw new NodeException("node " + id() + " ended while it started: " + logTail());
        }
        if (!ready) {
            throw new NodeException("node " + id() + " was not ready after " + limit.toSeconds() + " s: "
                    + monitor.health() + "; log: " + plan.logFile());
        }
    }

    /** Whether the node has exited with an error. A process that a signal has killed has a status above 128. */
    public boolean hasFailed() {
        Process last = process;
        return last != null && !last.isAlive() && last.exitValue() > 0 && last.exitValue() < 128;
    }

    /** Sends SIGKILL, and returns when the process is gone. */
    public void kill() {
        Process victim = process;
        if (victim != null && victim.isAlive()) {
            victim.destroyForcibly();
            awaitExit(victim, Duration.ofSeconds(10));
        }
    }

    /** Waits until the node has exited by itself, and returns its exit status. */
    public int awaitTermination(Duration limit) {
        Process leaving = running();
        if (!awaitExit(leaving, limit)) {
            throw new NodeException("node " + id() + " did not end within " + limit.toSeconds() + " s: " + logTail());
        }
        return leaving.exitValue();
    }

    /** Stops the node gracefully with SIGTERM. Returns the exit status. */
    public int terminate(Duration limit) {
        Process leaving = running();
        leaving.destroy();
        if (!awaitExit(leaving, limit)) {
            throw new NodeException("node " + id() + " still ran " + limit.toSeconds() + " s after SIGTERM");
        }
        return leaving.exitValue();
    }

    /** SIGUSR2: the node enters lame duck mode, and then stops. Returns the exit status. */
    public int enterLameDuckMode(Duration limit) {
        Process leaving = running();
        signal("USR2");
        if (!awaitExit(leaving, limit)) {
            throw new NodeException("node " + id() + " still ran " + limit.toSeconds() + " s after SIGUSR2");
        }
        return leaving.exitValue();
    }

    /** SIGSTOP: the node keeps its connections open, and does not respond. */
    public void pause() {
        signal("STOP");
    }

    /** SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    public String id() {
        return plan.id();
    }

    public String clientUrl() {
        return plan.clientUrl();
    }

    public String host() {
        return plan.host();
    }

    public int clientPort() {
        return plan.clientPort();
    }

    public int raftPort() {
        return plan.raftPort();
    }

    NodePlan plan() {
        return plan;
    }

    /** The address for peers and admin commands: {@code host:port}. */
    public String peerAddress() {
        return plan.host() + ":" + plan.peerPort();
    }

    public NodeMonitor monitor() {
        return monitor;
    }

    public Path logFile() {
        return plan.logFile();
    }

    public Path dataDirectory() {
        return plan.dataDirectory();
    }

    /** The Raft term on the disk of this node. A node stores a new term before it asks for votes. */
    public long storedTerm() throws IOException {
        Properties metadata = new Properties();
        Path file =
                Directories.find(dataDirectory().resolve("raft"), "raft-meta").get(0);
        try (InputStream in = Files.newInputStream(file.resolveSibling("raft-meta"))) {
            metadata.load(in);
        }
        return Long.parseLong(metadata.getProperty("term", ""));
    }

    public boolean isAlive() {
        Process current = process;
        return current != null && current.isAlive();
    }

    public long pid() {
        return running().pid();
    }

    /** The last lines of the node's log, joined into one, for error messages. */
    public String logTail() {
        try {
            List<String> lines = Files.readAllLines(plan.logFile(), StandardCharsets.UTF_8);
            return String.join(" | ", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "its log is not readable: " + e.getMessage();
        }
    }

    @Override
    public void close() {
        kill();
    }

    private void signal(String name) {
        HostCommand.signal(name, List.of(pid()));
    }

    private Process running() {
        Process current = process;
        if (current == null) {
            throw new IllegalStateException("node " + id() + " was never started");
        }
        return current;
    }

    private static boolean awaitExit(Process leaving, Duration limit) {
        try {
            return Await.tryBlocking(limit, leaving::waitFor);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
