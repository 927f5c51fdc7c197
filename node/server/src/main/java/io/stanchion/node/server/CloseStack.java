package io.stanchion.node.server;

import io.stanchion.thread.Threads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The started components, to be closed in reverse order. A component that fails to close does not keep the others from being closed.
 *
 * <p>Components are closed on a dedicated thread, because the thread that stops a node may be interrupted, by the signal that aborts a
 * start or by a second signal. Many libraries then stop waiting and return while they are still writing. The next component would be
 * closed, or its files deleted, while still in use.
 */
final class CloseStack implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CloseStack.class);

    private final Deque<Part> parts = new ArrayDeque<>();

    private volatile boolean closing;

    /** @param closeForExit used instead of closing the component when the process exits right afterwards */
    private record Part(String name, AutoCloseable part, AutoCloseable closeForExit) {}

    <T extends AutoCloseable> T add(String name, T part) {
        return add(name, part, part);
    }

    /**
     * @param end closed instead of the component if the process exits right afterwards. It does only what the disk and the other nodes
     *     need, and leaves the rest to the process exit
     */
    <T extends AutoCloseable> T add(String name, T part, AutoCloseable end) {
        parts.push(new Part(name, part, end));
        return part;
    }

    /** Removes a component without closing it. */
    void forget(String name) {
        parts.removeIf(part -> part.name.equals(name));
    }

    boolean isClosing() {
        return closing;
    }

    /** Returns when everything is closed, also if the calling thread is interrupted. */
    @Override
    public void close() {
        close(Part::part);
    }

    /** Like {@link #close}, for a process that exits right afterwards. Skips the cleanup that the exit does anyway. */
    public void closeForExit() {
        close(Part::closeForExit);
    }

    private void close(Function<Part, AutoCloseable> action) {
        closing = true;
        Thread thread = Threads.newThread("closing", () -> closeParts(action));
        thread.start();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeParts(Function<Part, AutoCloseable> action) {
        while (!parts.isEmpty()) {
            Part last = parts.pop();
            try {
                action.apply(last).close();
            } catch (Exception | Error e) {
                log.warn("closing the {} failed", last.name, e);
            }
        }
    }
}
