package io.stanchion.node.cli;

import io.stanchion.node.cli.logging.LogSetup;
import io.stanchion.thread.Threads;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates the process if a node does not close in time, because a component may hang. No message on disk is lost: all messages are in
 * the Raft log, and the next start applies what the database lacks.
 */
final class ShutdownWatchdog {
    private static final Logger log = LoggerFactory.getLogger(ShutdownWatchdog.class);
    private static final long SECONDS_MAX = 15;
    private static final int FRAMES_MAX = 20;

    private ShutdownWatchdog() {}

    /**
     * Starts the timer. Returns at once.
     *
     * @param closed counted down when the node is closed
     * @param status the exit status on timeout
     */
    static void begin(CountDownLatch closed, int status) {
        Threads.startDaemon("stop-guard", () -> {
            try {
                if (!closed.await(SECONDS_MAX, TimeUnit.SECONDS)) {
                    log.error(
                            LogSetup.fatal(),
                            "STREAM: this node does not stop, so its process ends now, with status {}."
                                    + " Nothing on disk is lost. This is what it waits for:\n{}",
                            status,
                            closingThreads(Thread.getAllStackTraces()));
                    Runtime.getRuntime().halt(status);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Stack traces of the threads that are closing a component. */
    static String closingThreads(Map<Thread, StackTraceElement[]> all) {
        return all.entrySet().stream()
                .filter(each -> Arrays.stream(each.getValue())
                        .anyMatch(frame -> frame.getMethodName().equals("close")))
                .map(each -> each.getKey().getName()
                        + Arrays.stream(each.getValue())
                                .limit(FRAMES_MAX)
                                .map(frame -> "\n    " + frame)
                                .collect(Collectors.joining()))
                .collect(Collectors.joining("\n"));
    }
}
