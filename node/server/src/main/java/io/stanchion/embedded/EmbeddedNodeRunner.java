package io.stanchion.embedded;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.ListenAddresses;
import io.stanchion.node.server.DrainDeadline;
import io.stanchion.node.server.NodeSupervisor;
import io.stanchion.node.server.StanchionNode;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supervises a node on a thread of its own. Where the executable would exit, this class closes the node. Thread-safe. */
final class EmbeddedNodeRunner implements NodeSupervisor.Host {
    private static final Logger log = LoggerFactory.getLogger(Stanchion.class);
    private static final long POLL_MILLIS = 5;

    private final EmbeddedConfig source;
    private final NodeConfig config;
    private final NodeListener listener;
    private final NodeSupervisor supervisor = new NodeSupervisor(this);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile @Nullable StanchionNode node;
    private volatile @Nullable Ports ports;
    private volatile boolean isOpen;
    private volatile boolean isKilled;

    /** The ports in use; 0 for none. */
    record Ports(int client, int monitor) {}

    /** @throws IllegalArgumentException if the configuration is invalid */
    EmbeddedNodeRunner(EmbeddedConfig source, NodeListener listener) {
        this.source = source;
        this.config = source.load();
        this.listener = listener;
    }

    void start() {
        config.report().warnings().forEach(warning -> log.warn("{}", warning));
        Thread thread = Threads.newThread("node-supervisor", this::run);
        thread.setDaemon(false);
        thread.start();
    }

    private void run() {
        try (StanchionNode last = supervisor.run()) {
            node = null;
            if (isKilled) {
                last.abandon();
            } else {
                NodeSupervisor.drain(last, DrainDeadline.shortened(config.lameDuck()));
            }
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            if (supervisor.isStopRequested()) {
                log.debug("stopped before the start was complete", e);
            } else {
                fail(e);
            }
        } finally {
            node = null;
            closed.complete(null);
        }
    }

    private void fail(Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            log.error("the embedded node has failed and stops", cause);
            isKilled = true;
            supervisor.stop();
            listener.onFailure(cause);
        }
    }

    NodeConfig config() {
        return config;
    }

    Optional<StanchionNode> node() {
        return Optional.ofNullable(node);
    }

    Ports ports() {
        Ports known = ports;
        if (known == null) {
            throw new IllegalStateException("the node has not started yet; call awaitReady() first");
        }
        return known;
    }

    boolean isRunning() {
        return !supervisor.isStopRequested();
    }

    /** Empty if the node is ready. */
    String notReadyReason() {
        StanchionNode current = node;
        if (!isRunning()) {
            return "stopped";
        } else if (current == null) {
            return "starting";
        }
        String reason = current.notReadyReason();
        return reason.isEmpty() && !isOpen ? "the client port is not open yet" : reason;
    }

    void awaitReady(Duration timeout) throws IOException, InterruptedException {
        long start = System.nanoTime();
        for (String reason = notReadyReason(); !reason.isEmpty(); reason = notReadyReason()) {
            if (!isRunning()) {
                Throwable cause = failure.get();
                throw cause == null
                        ? new IOException("the node has stopped")
                        : new IOException("the node has failed: " + cause.getMessage(), cause);
            } else if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
                throw new IOException("the node is not ready after " + timeout.toMillis() + " ms: " + reason);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Returns when the node is closed, even if the calling thread is interrupted. */
    void stop() {
        supervisor.stop();
        closed.join();
    }

    /** Like {@link #stop}, but without a drain or a leadership transfer. */
    void kill() {
        isKilled = true;
        stop();
    }

    @Override
    public NodeConfig nextConfig() {
        isOpen = false;
        Ports known = ports;
        return known == null
                ? config
                : source.withPorts(
                                known.client(),
                                known.monitor(),
                                config.monitor().secure())
                        .load();
    }

    @Override
    public void onStarted(StanchionNode started) {
        ports = new Ports(started.clientPort(), started.monitorPort());
        node = started;
        listener.onStarted();
    }

    @Override
    public void onOpen(ListenAddresses addresses) {
        isOpen = true;
    }

    @Override
    public void onRestart(String reason) {
        node = null; // first, so that the listener never sees the old node as ready
        listener.onRestart(reason);
        supervisor.restart();
    }

    @Override
    public void onClosingForRestart(CountDownLatch unused) {
        node = null;
    }

    @Override
    public void onRemoved() {
        supervisor.stop();
        listener.onRemoved();
    }

    @Override
    public void onFault(String what, Throwable cause) {
        fail(new IOException(what + ": " + cause, cause));
    }

    @Override
    public String reload() {
        return "an embedded node does not reload its configuration";
    }
}
