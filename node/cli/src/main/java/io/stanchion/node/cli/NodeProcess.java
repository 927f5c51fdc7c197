package io.stanchion.node.cli;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.node.cli.logging.LogSetup;
import io.stanchion.node.cli.process.EndpointFile;
import io.stanchion.node.cli.process.ProcessSignals;
import io.stanchion.node.cluster.RemovedNodeException;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.NodeConfig.LogConfig;
import io.stanchion.node.config.NodeConfig.LogFile;
import io.stanchion.node.config.NodeConfig.LogFormat;
import io.stanchion.node.config.NodeConfig.LogTime;
import io.stanchion.node.config.NodeConfig.Store;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.lifecycle.ListenAddresses;
import io.stanchion.node.server.DrainDeadline;
import io.stanchion.node.server.ExternalFailureException;
import io.stanchion.node.server.HeapRequirement;
import io.stanchion.node.server.NodeSupervisor;
import io.stanchion.node.server.StanchionNode;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process with a node in it: from its first line in the log to its last.
 *
 * <p>Signals come on threads of their own. A terminating signal wakes the main thread, which stops the node and ends the process with
 * the status that is due; the thread of the signal waits, and ends the process if that takes too long. A shutdown hook does the same for
 * any other code that exits the JVM.
 */
final class NodeProcess implements NodeSupervisor.Host {
    static final int STATUS_STOPPED = 0;
    static final int STATUS_NOT_STARTED = 1;
    static final int STATUS_FAULT = 2;
    static final int STATUS_HUNG = 4;
    static final int STATUS_REMOVED = 5;

    private static final Logger log = LoggerFactory.getLogger(NodeProcess.class);
    private static final int SIGINT = 2;
    private static final int SIGTERM = 15;
    private static final long STOP_SECONDS_MAX = 60;
    private static final String FAILED = "STREAM: Failed to start: {}";

    private final ProgramName program;
    private final NodeConfig config;
    private final EndpointFile endpointFile = new EndpointFile();
    private final ConfigReloader configReloader;
    private final Lock oneReloadAtATime = new ReentrantLock();

    /** Whether a reload was asked for while there was no running node. Guarded by the lock. */
    private boolean isReloadWanted;

    private final Thread mainThread = Thread.currentThread();
    private final NodeSupervisor supervisor = new NodeSupervisor(this);
    private final AtomicReference<@Nullable DrainDeadline> drainDeadline = new AtomicReference<>();
    private final AtomicReference<@Nullable StanchionNode> running = new AtomicReference<>();
    private final PidAndPortsFiles files;
    private final AtomicInteger status = new AtomicInteger(STATUS_STOPPED);
    private final AtomicBoolean isFaulty = new AtomicBoolean();
    private final AtomicBoolean hasBeenStandby = new AtomicBoolean();

    /** Where the configuration comes from, to be read once more. */
    interface ConfigSource {
        NodeConfig load() throws InvalidConfigException;
    }

    NodeProcess(ProgramName program, NodeConfig config, ConfigSource source) {
        this.program = program;
        this.config = config;
        this.files = new PidAndPortsFiles(program);
        this.configReloader = new ConfigReloader(config, source, endpointFile);
    }

    /** Logs why the node cannot start, in the words of nats-streaming-server. */
    static void logStartFailure(List<String> reasons) {
        try {
            LogFile terminal = new LogFile("", 0, 0);
            LogSetup.apply(
                    new LogConfig(false, false, false, false, false, LogFormat.TEXT, LogTime.LOCAL, terminal, null));
            reasons.forEach(reason -> log.error(LogSetup.fatal(), FAILED, reason));
        } catch (IOException e) {
            reasons.forEach(errors()::println);
        }
    }

    /** Runs until the process is told to stop. Returns its exit status. The log has been set up before. */
    int run() {
        NativeCryptography.allow();
        try {
            listen(); // before the PID file is written: its reader may send a signal at once
            files.replace(config.files());
        } catch (IOException e) {
            errors().println(e.getMessage());
            return STATUS_NOT_STARTED;
        }
        int ended = runNodes();
        endpointFile.close();
        try {
            files.close();
        } catch (IOException e) {
            log.warn("{}", e.getMessage());
        }
        return ended;
    }

    /** Runs one node after the other, until one is not to start again. Returns the exit status. */
    private int runNodes() {
        log.info(
                "STREAM: Starting {}[{}] version {}",
                program.title(),
                config.streaming().clusterId(),
                ProgramName.VERSION);
        log.info(
                "Java {} profile={} cpus={} heap={}MB",
                Runtime.version(),
                System.getProperty("stanchion.jvm.profile", "none"),
                Runtime.getRuntime().availableProcessors(),
                config.memory().totalBytes() >> 20);
        HeapRequirement.warning(config, config.memory().totalBytes()).ifPresent(warning -> log.warn("{}", warning));
        config.report().warnings().forEach(warning -> log.warn("{}", warning));
        config.report().effective().forEach(line -> log.debug("config: {}", line));
        try {
            shutDown(supervisor.run());
        } catch (InterruptedException e) {
            log.info("STREAM: Shutting down before the start was complete.");
        } catch (IOException
                | RuntimeException
                | LinkageError e) { // a native library is missing, or is for another platform
            if (!supervisor.isStopRequested()) {
                log.error(LogSetup.fatal(), FAILED, reason(e));
                log.debug("what happened", e);
                return e instanceof RemovedNodeException ? STATUS_REMOVED : STATUS_NOT_STARTED;
            }
        }
        log.info("Server Exiting..");
        return status.get();
    }

    private void shutDown(StanchionNode node) throws IOException, InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        try (node) {
            log.info("STREAM: Shutting down.");
            log.info("Initiating Shutdown...");
            files.hidePorts();
            NodeSupervisor.drain(node, Objects.requireNonNull(drainDeadline.get()));
            LogSetup.silenceRaft();
            ShutdownWatchdog.begin(closed, status.get());
            node.closeForExit();
        } finally {
            closed.countDown();
        }
    }

    private void listen() {
        ProcessSignals signals = new ProcessSignals(endpointFile);
        signals.on("INT", () -> stopOnSignal(SIGINT, STATUS_STOPPED));
        int terminated =
                program == ProgramName.NATS_STREAMING_SERVER ? ProcessSignals.STATUS_BASE + SIGTERM : STATUS_STOPPED;
        signals.on("TERM", () -> stopOnSignal(SIGTERM, terminated));
        signals.on("USR2", this::becomeLameDuck);
        signals.on("HUP", () -> {
            String unused = reload();
        });
        signals.on("USR1", NodeProcess::reopenLog);
        Runtime.getRuntime().addShutdownHook(Threads.newThread("shutdown", this::awaitStop));
    }

    private void stopOnSignal(int number, int statusIfDone) {
        status.set(statusIfDone);
        awaitStop();
        Runtime.getRuntime().halt(ProcessSignals.STATUS_BASE + number);
    }

    /** Whether there is no running node yet. Any thread. */
    boolean isStarting() {
        return running.get() == null;
    }

    /**
     * A single node has clients before its start is complete. So the start is not aborted, and {@link #onStarted} drains them. A standby
     * has none, and its start may last for days.
     */
    private void becomeLameDuck() {
        drainDeadline.compareAndSet(null, DrainDeadline.configured(config.lameDuck()));
        if (isStarting() && !hasBeenStandby.get()) {
            log.info("this node is still starting; it enters lame duck mode after that");
        } else {
            supervisor.stop();
        }
    }

    /** Stops the node. A second request cuts the grace period of the clients short. */
    private void stop() {
        if (!drainDeadline.compareAndSet(null, DrainDeadline.shortened(config.lameDuck()))) {
            Objects.requireNonNull(drainDeadline.get()).expedite();
        }
        supervisor.stop();
    }

    private void awaitStop() {
        stop();
        try {
            mainThread.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS_MAX));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public NodeConfig nextConfig() {
        oneReloadAtATime.lock();
        try {
            return configReloader.begin();
        } finally {
            oneReloadAtATime.unlock();
        }
    }

    @Override
    public String reload() {
        oneReloadAtATime.lock();
        try {
            StanchionNode node = running.get();
            if (node == null) {
                isReloadWanted = true;
                log.info("this node is still starting; it reloads its configuration after that");
                return "";
            }
            return configReloader.run(node, files);
        } finally {
            oneReloadAtATime.unlock();
        }
    }

    /** Does what a script may have asked for during the start, for example as soon as the file with the ports was there. */
    @Override
    public void onStarted(StanchionNode node) {
        oneReloadAtATime.lock();
        try {
            running.set(node);
            if (isReloadWanted) {
                isReloadWanted = false;
                String unused = configReloader.run(node, files);
            }
        } finally {
            oneReloadAtATime.unlock();
        }
        log.debug("started pid={} after={} ms", ProcessHandle.current().pid(), uptimeMillis());
        stopIfAskedTo();
    }

    private void stopIfAskedTo() {
        if (drainDeadline.get() != null) {
            supervisor.stop();
        }
    }

    @Override
    public void onClosingForRestart(CountDownLatch closed) throws IOException {
        running.set(null);
        files.hidePorts();
        ShutdownWatchdog.begin(closed, STATUS_HUNG);
    }

    private static void reopenLog() {
        try {
            LogSetup.reopen();
            log.info("File log re-opened");
        } catch (IOException e) {
            log.error("cannot open the log file again: {}", e.getMessage());
        }
    }

    private static long uptimeMillis() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    private static String reason(Throwable e) {
        String message = e.getMessage();
        return !(e instanceof IOException) || message == null ? e.toString() : message;
    }

    @Override
    public void onStandby() {
        if (hasBeenStandby.compareAndSet(false, true)) {
            StandbyWarmUp.begin();
        }
        stopIfAskedTo();
    }

    @Override
    public void onOpen(ListenAddresses listeners) {
        try {
            files.showPorts(listeners);
        } catch (IOException e) {
            log.error("{}", e.getMessage());
        }
    }

    @Override
    public void onStartFailed(CountDownLatch closed) {
        ShutdownWatchdog.begin(closed, STATUS_HUNG);
    }

    @Override
    public void onRemoved() {
        status.set(STATUS_REMOVED);
        stop();
    }

    @Override
    public void onRestart(String reason) {
        supervisor.restart();
    }

    /** Ends the process at once without writing anything, because its state cannot be trusted any more. */
    @Override
    public void onFault(String what, Throwable cause) {
        if (isFaulty.compareAndSet(false, true)) {
            String data = config.store() == Store.FILE ? ", its data is safe in the log" : "";
            if (cause instanceof ExternalFailureException) {
                log.error(LogSetup.fatal(), "STREAM: {}: {}; this node ends here{}", what, cause.getMessage(), data);
            } else {
                log.error(LogSetup.fatal(), "STREAM: {}; this node ends here{}", what, data, cause);
            }
            Runtime.getRuntime().halt(STATUS_FAULT);
        }
    }

    @SuppressWarnings("SystemOut") // the log cannot be written, so there is nowhere else
    private static PrintStream errors() {
        return System.err;
    }
}
