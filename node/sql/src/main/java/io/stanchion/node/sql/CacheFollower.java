package io.stanchion.node.sql;

import io.stanchion.node.sql.DirectoryLoader.Step;
import io.stanchion.node.sql.MirrorTables.State;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cache of a standby up to date, on the thread {@code sql-follower}. That thread owns the cache until {@link #close} returns. A failure
 * only makes the takeover slower, because a takeover compares the cache with the database again.
 */
final class CacheFollower implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CacheFollower.class);
    private static final long POLL_MILLIS = 1_000;

    /** Each step scans all channels and subscriptions. The pause is at least this multiple of that time, which bounds the load on the database. */
    private static final int PAUSE_PER_SCAN = 4;

    /** After a failure of the local disk, the next attempt reads the whole database. */
    private static final long RELOAD_DELAY_MILLIS = 60_000;

    /** Fewer failures in a row are not logged: the first active server may still be creating the tables. */
    private static final int LOGGED_FAILURE = 5;

    private final SqlCache cache;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** The right to use the cache. The thread connects without it, because nothing can abort that. */
    private final Semaphore cacheAccess = new Semaphore(1);

    private volatile @Nullable DatabaseSnapshot connection;

    // Owned by the thread
    private long failures;
    private long pollMillis = POLL_MILLIS;
    private boolean hasCaughtUp;

    private CacheFollower(SqlCache cache) {
        this.cache = cache;
    }

    static CacheFollower start(SqlCache cache) {
        CacheFollower follower = new CacheFollower(cache);
        Threads.startDaemon("sql-follower", follower::run);
        return follower;
    }

    private void run() {
        try {
            long pauseMillis = 0;
            while (!closed.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                pauseMillis = tryFollow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Works until something fails. Returns the milliseconds to wait before the next attempt. */
    private long tryFollow() throws InterruptedException {
        try (DatabaseSnapshot database = cache.newSnapshot()) {
            connection = database;
            cacheAccess.acquire();
            try {
                follow(database);
            } finally {
                cacheAccess.release();
            }
        } catch (SQLException e) {
            if (++failures == LOGGED_FAILURE) {
                warn(SqlSource.reason(e));
            }
        } catch (IOException | RuntimeException e) {
            warn(e.toString());
            return RELOAD_DELAY_MILLIS;
        }
        return pollMillis;
    }

    private void follow(DatabaseSnapshot database) throws SQLException, IOException, InterruptedException {
        State loaded = null;
        Step step = Step.BEHIND;
        while (!closed.await(step == Step.BEHIND ? 0 : pollMillis, TimeUnit.MILLISECONDS)) {
            State state = database.stateOfActiveServer().orElse(null);
            step = state == null || state.equals(loaded) ? Step.WAITING : step(database, state.origin());
            database.release();
            failures = 0;
            if (step == Step.UP_TO_DATE) {
                loaded = state;
                if (!hasCaughtUp) {
                    hasCaughtUp = true;
                    log.info("STREAM: sql: the cache of this standby has caught up with the database");
                }
            }
        }
    }

    private Step step(DatabaseSnapshot database, long activeOrigin)
            throws SQLException, IOException, InterruptedException {
        if (cache.tryOpenAsStandby(activeOrigin)) {
            long beginNanos = System.nanoTime();
            var unused = database.summary(); // the snapshot keeps it
            pollMillis = Math.max(
                    POLL_MILLIS, PAUSE_PER_SCAN * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
            return cache.follow(database);
        }
        log.info("STREAM: sql: another process uses the cache, so this standby opens it only when it takes over");
        closed.countDown();
        return Step.WAITING;
    }

    private void warn(String reason) {
        hasCaughtUp = false;
        log.warn("STREAM: sql: the cache of this standby falls behind, so a takeover will be slower: {}", reason);
    }

    /** Aborts the current step, and waits until the thread has stopped using the cache. */
    @Override
    public void close() {
        closed.countDown();
        DatabaseSnapshot open = connection;
        if (open != null) {
            open.close();
        }
        cacheAccess.acquireUninterruptibly();
        cacheAccess.release();
    }
}
