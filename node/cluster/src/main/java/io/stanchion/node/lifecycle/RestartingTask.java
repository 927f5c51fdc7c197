package io.stanchion.node.lifecycle;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a long task and starts it again after an unexpected failure, which is logged. Returns when the task has ended normally.
 */
public final class RestartingTask {
    private static final Logger log = LoggerFactory.getLogger(RestartingTask.class);

    private final String name;
    private final long pauseMillis;

    /** A task that may wait, and may have to give up. */
    public interface Task {
        void run() throws IOException, InterruptedException;
    }

    public RestartingTask(String name, long pauseMillis) {
        this.name = name;
        this.pauseMillis = pauseMillis;
    }

    public void run(Task task) throws IOException, InterruptedException {
        while (hasFailed(task)) {
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        }
    }

    private boolean hasFailed(Task task) throws IOException, InterruptedException {
        try {
            task.run();
            return false;
        } catch (RuntimeException e) {
            log.error("{} has failed, restarting it", name, e);
            return true;
        }
    }
}
