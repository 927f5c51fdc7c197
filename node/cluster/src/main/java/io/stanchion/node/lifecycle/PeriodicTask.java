package io.stanchion.node.lifecycle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps a periodic task so that it keeps running after a failure; a Java timer would cancel it. The first of several failures in a row is
 * logged, and their number at the end. Owned by the thread of the timer.
 */
public final class PeriodicTask implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

    private final String name;
    private final Runnable task;
    private long failures;

    public PeriodicTask(String name, Runnable task) {
        this.name = name;
        this.task = task;
    }

    @Override
    public void run() {
        try {
            task.run();
        } catch (RuntimeException e) {
            if (failures++ == 0) {
                log.error("{} has failed, and is tried again", name, e);
            }
            return;
        }
        if (failures > 0) {
            log.info("{} works again failures={}", name, failures);
            failures = 0;
        }
    }
}
