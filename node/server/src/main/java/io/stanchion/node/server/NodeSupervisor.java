package io.stanchion.node.server;

import io.stanchion.node.cluster.QuarantinedException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.sql.TemporaryCache;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node, and replaces it with a new one whenever it needs a restart to repair itself: after a quarantine, with a new peer ID, or to
 * install a checkpoint.
 *
 * <p>One thread calls {@link #run}. Any thread may call the other methods, which return at once.
 */
public final class NodeSupervisor {
    private static final Logger log = LoggerFactory.getLogger(NodeSupervisor.class);

    private final Host host;
    private final TemporaryCache temporaryCache = new TemporaryCache();

    /** Makes a request and its interrupt atomic, so that the interrupt never reaches the next node. */
    private final Lock lock = new ReentrantLock();

    private final Condition requested = lock.newCondition();
    private volatile boolean isStopRequested;
    private volatile boolean isRestartRequested;

    /** The thread in {@link #run}, unless a node is serving. A start may wait for other nodes indefinitely, so requests interrupt it. */
    private @Nullable Thread interruptible;

    /**
     * The program around the node. It receives the events of each node, and answers {@link #onRestart} with {@link NodeSupervisor#restart}. The
     * methods declared here are called on the thread in {@link NodeSupervisor#run}.
     */
    public interface Host extends NodeEventListener {
        /** The configuration for the next start. */
        NodeConfig nextConfig();

        /** All components of the node have started. It may not be ready yet. */
        void onStarted(StanchionNode node);

        /**
         * The node is about to be drained and closed for a restart.
         *
         * @param closed counted down when the node is closed
         */
        void onClosingForRestart(CountDownLatch closed) throws IOException;
    }

    public NodeSupervisor(Host host) {
        this.host = host;
    }

    /**
     * Runs one node after the other until {@link #stop} is called.
     *
     * @return the last node. It is still serving, and the caller decides how to close it
     * @throws IOException if a start fails; no node is left open
     * @throws InterruptedException if the stop came while no node was serving; no node is left open
     */
    public StanchionNode run() throws IOException, InterruptedException {
        try (temporaryCache) {
            while (true) {
                StanchionNode last = runNode();
                if (last != null) {
                    return last;
                }
                log.warn("starting again in this process");
            }
        } finally {
            refuseInterrupts();
        }
    }

    /** Returns null if the node has been closed for a restart. */
    private @Nullable StanchionNode runNode() throws IOException, InterruptedException {
        beginStart();
        try {
            NodeConfig config = host.nextConfig();
            StanchionNode node = StanchionNode.start(config, temporaryCache, host);
            serve(node);
            if (isStopRequested) {
                return node;
            }
            closeForRestart(node, config);
        } catch (QuarantinedException e) {
            log.debug("the data directory was quarantined during the start", e);
            host.onRestart(String.valueOf(e.getMessage()));
        } catch (InterruptedException | InterruptedIOException | ClosedByInterruptException e) {
            if (isStopRequested || !isRestartRequested) {
                throw e;
            }
        }
        return null;
    }

    private void beginStart() throws InterruptedException {
        lock.lock();
        try {
            if (isStopRequested) {
                throw new InterruptedException("stopped before the start");
            }
            isRestartRequested = false;
            interruptible = Thread.currentThread();
            var unused = Thread.interrupted(); // it was meant for the previous node
        } finally {
            lock.unlock();
        }
    }

    private void serve(StanchionNode node) {
        refuseInterrupts();
        try {
            host.onStarted(node);
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
        awaitRequest();
    }

    private void refuseInterrupts() {
        lock.lock();
        try {
            interruptible = null;
            var unused = Thread.interrupted(); // the flags remember the request
        } finally {
            lock.unlock();
        }
    }

    private void awaitRequest() {
        lock.lock();
        try {
            while (!isStopRequested && !isRestartRequested) {
                requested.awaitUninterruptibly();
            }
            interruptible = isStopRequested ? null : Thread.currentThread();
        } finally {
            lock.unlock();
        }
    }

    private void closeForRestart(StanchionNode node, NodeConfig config) throws IOException, InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        try (node) {
            host.onClosingForRestart(closed);
            drain(node, DrainDeadline.shortened(config.lameDuck()));
        } finally {
            closed.countDown();
        }
    }

    /**
     * Moves the clients to other nodes, and lets the leader answer what they have sent. This works even if the data of the node is corrupt. A
     * failure is only logged, because the node has to be closed anyway.
     */
    public static void drain(StanchionNode node, DrainDeadline deadline) throws InterruptedException {
        try {
            node.drain(deadline);
        } catch (RuntimeException e) {
            log.warn("closing before all clients were drained", e);
        }
    }

    /** Closes the current node, or aborts its start, and starts a new one. */
    public void restart() {
        request(() -> isRestartRequested = true);
    }

    /** Makes {@link #run} return. A start in progress is aborted. */
    public void stop() {
        request(() -> isStopRequested = true);
    }

    public boolean isStopRequested() {
        return isStopRequested;
    }

    private void request(Runnable setFlag) {
        lock.lock();
        try {
            setFlag.run();
            requested.signal();
            if (interruptible != null) {
                interruptible.interrupt();
            }
        } finally {
            lock.unlock();
        }
    }
}
