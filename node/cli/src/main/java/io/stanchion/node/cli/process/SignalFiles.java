package io.stanchion.node.cli.process;

import io.stanchion.thread.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signals for Windows, which has none. The sender creates an empty file in the {@link RuntimeDirectory} of a node, and the node deletes the
 * file and acts. So, as with a real signal, only the user of the node and administrators can send one. Thread-safe.
 */
final class SignalFiles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SignalFiles.class);
    private static final long POLL_MILLIS = 100;

    private final EndpointFile endpointFile;
    private final Map<String, Runnable> actions = new ConcurrentHashMap<>();
    private final ScheduledExecutorService poller = Threads.newScheduler("signal-files");

    /** Receives the signals for this process from now on: also a standby, which has no endpoint yet, must be able to stop. */
    SignalFiles(EndpointFile endpointFile) {
        this.endpointFile = endpointFile;
        endpointFile.createDirectory();
        var unused = poller.scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Sets the action for a signal such as {@code HUP}. It runs on a new thread each time. */
    void on(String signal, Runnable action) {
        actions.put(signal, action);
    }

    private void poll() {
        endpointFile
                .directory()
                .ifPresent(directory -> actions.forEach((signal, action) -> {
                    try {
                        if (Files.deleteIfExists(directory.signalFile(signal))) {
                            Threads.startDaemon("signal-" + signal, action);
                        }
                    } catch (IOException e) {
                        log.debug("cannot receive the signal {} yet", signal, e);
                    }
                }));
    }

    /** The directories of the running nodes that this user can signal. */
    static List<RuntimeDirectory> receivers() throws IOException {
        TrustedFileOwners trusted = TrustedFileOwners.ofCommand(null);
        List<RuntimeDirectory> running = new ArrayList<>();
        for (RuntimeDirectory directory : RuntimeDirectory.ofOtherProcesses()) {
            if (directory.isTrusted(trusted) && directory.isLocked()) {
                running.add(directory);
            }
        }
        return running;
    }

    /**
     * Blocks until the node has received the signal.
     *
     * @throws IOException if it has not within the timeout; the signal is withdrawn then
     */
    static void send(RuntimeDirectory receiver, String signal, Duration timeout)
            throws IOException, InterruptedException {
        Path file = Files.write(receiver.signalFile(signal), new byte[0]);
        long deadline = System.nanoTime() + timeout.toNanos();
        while (Files.exists(file) && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        if (Files.deleteIfExists(file)) {
            throw new IOException("process " + receiver.pid() + " does not respond; \"-sl stop\" ends it at once");
        }
    }

    @Override
    public void close() {
        poller.shutdownNow();
    }
}
