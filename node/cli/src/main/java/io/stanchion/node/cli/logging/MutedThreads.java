package io.stanchion.node.cli.logging;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/**
 * Drops the log lines of one thread, and of all threads that descend from it, until this is closed. They are not muted for longer, because a
 * library may keep a thread for the whole process.
 */
public final class MutedThreads implements AutoCloseable {
    private static final InheritableThreadLocal<AtomicBoolean> MUTED = new InheritableThreadLocal<>();

    private final AtomicBoolean isMuted = new AtomicBoolean(true);

    private MutedThreads() {}

    /** Mutes the calling thread. */
    public static MutedThreads begin() {
        MutedThreads threads = new MutedThreads();
        MUTED.set(threads.isMuted);
        return threads;
    }

    /** For an appender that writes on the thread that logs. */
    static Filter newFilter() {
        return new AbstractFilter() {
            @Override
            public Result filter(LogEvent event) {
                AtomicBoolean isMuted = MUTED.get();
                return isMuted != null && isMuted.get() ? Result.DENY : Result.NEUTRAL;
            }
        };
    }

    @Override
    public void close() {
        isMuted.set(false);
    }
}
