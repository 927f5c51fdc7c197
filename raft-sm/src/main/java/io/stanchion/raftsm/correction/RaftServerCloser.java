package io.stanchion.raftsm.correction;

import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.MemoizedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a Ratis server even if its apply thread fails meanwhile. A server that closes waits until that thread has reached its <em>stop
 * index</em>, the last committed entry. But after an exception the thread applies nothing more. If the stop index is 100, and entry 90 cannot
 * be read or applied, the thread spins and the server waits forever. So this class then lowers the stop index. The log keeps the entries.
 *
 * <p>Ratis has no API for this, hence the reflection; {@link RatisRequirements} checks the version. A state machine that skipped the entries
 * instead would make Ratis answer writes and reads as if they had been applied.
 */
public final class RaftServerCloser {
    private static final Logger log = LoggerFactory.getLogger(RaftServerCloser.class);
    private static final long POLL_MILLIS = 100;

    private RaftServerCloser() {}

    /** Blocks like {@link RaftServer#close}. After a failure of the apply thread, two threads may close the state machine at once. */
    public static void close(RaftServer server) throws IOException {
        ScheduledExecutorService watcher = new ScheduledThreadPoolExecutor(1, Threads.daemons("raft-close"));
        try (server) {
            var unused = watcher.scheduleWithFixedDelay(
                    () -> stopFailedUpdaters(server), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } finally {
            watcher.shutdownNow();
        }
    }

    @SuppressWarnings("unchecked") // the declared type of stopIndex
    private static void stopFailedUpdaters(RaftServer server) {
        try {
            for (RaftGroupId group : server.getGroupIds()) {
                Object serverState = PrivateFields.read(server.getDivision(group), "state");
                MemoizedSupplier<?> updater =
                        (MemoizedSupplier<?>) PrivateFields.read(serverState, "stateMachineUpdater");
                if (updater.isInitialized()
                        && PrivateFields.read(updater.get(), "state").toString().equals("EXCEPTION")) {
                    ((AtomicReference<Long>) PrivateFields.read(updater.get(), "stopIndex"))
                            .set(RaftLog.INVALID_LOG_INDEX);
                }
            }
        } catch (IOException e) {
            log.debug("a closing server no longer has its group", e);
        } catch (ReflectiveOperationException e) {
            log.warn("cannot check the apply thread of this Ratis version; if it has failed, closing does not end", e);
            throw new IllegalStateException(e); // ends the polling
        }
    }
}
