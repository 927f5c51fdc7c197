package io.stanchion.node.sql;

import io.stanchion.raftsm.ratis.ChangeFeed;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.thread.Threads;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a database equal to the replicated state while this node leads. The thread {@code sql-mirror} does the work, outside of apply, and
 * connects again after any failure. What has changed during one transaction goes into the next: group commit. Thread-safe.
 */
public final class SqlMirror implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SqlMirror.class);
    private static final int ANSWER_MILLIS_MAX = 30_000;
    private static final long BRIEF_MILLIS = 10;
    private static final long POLL_MILLIS = 100;
    private static final long RETRY_MILLIS = 250;
    private static final long CONFLICT_RETRY_MILLIS = 5_000;
    private static final long CLOSE_MILLIS_MAX = 2_000;
    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A database that has not finished a transaction in this time counts as down. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Nobody waits for a mere copy, so it collects changes for this long. */
    private static final long COPY_LINGER_MILLIS = 100;

    private final MirrorTarget target;
    private final StanchionStateMachine machine;
    private final Listener listener;
    private final Thread thread = Threads.newDaemon("sql-mirror", this::run);

    /** Null while this node does not lead. */
    private volatile @Nullable WriterClaim claim;

    private volatile @Nullable SqlConnection connection;
    private volatile boolean isClosed;
    private volatile Health health = Health.UP;
    private volatile long progressNanos;
    private volatile long committedIndex = -1;

    /** The database has every change that was applied before this time. */
    private volatile long syncedNanos;

    /** Owned by the thread. */
    private long nextReminderNanos;

    private enum Health {
        UP,
        /** One connection has failed, and the next one may work. */
        RECONNECTING,
        DOWN
    }

    /** Called on the mirror's thread. */
    public interface Listener {
        Listener NONE = new Listener() {
            @Override
            public void onCommitted(long index, long recordedIndex) {}

            @Override
            public void onConflict(String reason) {}
        };

        /**
         * The database has the changes of all entries up to {@code index}.
         *
         * @param recordedIndex see {@link MirrorSession#recordedIndex}
         */
        void onCommitted(long index, long recordedIndex);

        /** The database is not an earlier copy of the state, and is left unchanged. */
        void onConflict(String reason);
    }

    public SqlMirror(MirrorTarget target, StanchionStateMachine machine, Listener listener) {
        this.target = target;
        this.machine = machine;
        this.listener = listener;
    }

    public void start() {
        thread.start();
    }

    /** Called on the apply thread, right after the first entry of the term. */
    public synchronized void onLeaderReady(long term) {
        health = Health.UP;
        progressNanos = System.nanoTime();
        syncedNanos = progressNanos;
        claim = new WriterClaim(target, machine.messages(), term, machine.appliedIndex());
        notifyAll();
    }

    /** A transaction in progress may still commit, unless the next leader has claimed the database by then. */
    public synchronized void onNotLeader() {
        claim = null;
        notifyAll();
    }

    /** Whether this node leads, and so is responsible for the database. */
    public boolean isActive() {
        return claim != null;
    }

    /** Whether this node leads and cannot write. */
    public boolean isDown() {
        return isActive() && (health == Health.DOWN || System.nanoTime() - progressNanos > STALLED_NANOS);
    }

    /** For how long the database has been behind this leader; at most the age of the term. */
    public double lagSeconds() {
        return isActive() && committedIndex < machine.appliedIndex() ? (System.nanoTime() - syncedNanos) / 1e9 : 0;
    }

    private void run() {
        try {
            while (!isClosed) {
                WriterClaim term = claim;
                boolean hasOrigin = machine.appliedClockNanos() > 0; // the first command of a log sets it
                pause(term, term != null && hasOrigin ? tryMirror(term) : BRIEF_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for as long as this node does not lead, and otherwise for this time unless the term has ended. */
    private synchronized void pause(@Nullable WriterClaim term, long millis) throws InterruptedException {
        while (claim == null && !isClosed) {
            wait();
        }
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (claim == term && !isClosed && end - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
    }

    /** Works until the term ends or something fails. Returns the milliseconds to wait before the next attempt. */
    private long tryMirror(WriterClaim term) throws InterruptedException {
        try (SqlConnection opened = SqlConnection.open(target.source(), ANSWER_MILLIS_MAX)) {
            connection = opened;
            ChangeFeed feed = machine.feed();
            try {
                mirror(term, new MirrorSession(target, opened, term, feed, machine.messages()), feed);
            } finally {
                feed.reset();
            }
            return 0;
        } catch (MirrorConflictException e) {
            onConflict(term, target.source() + " " + e.getMessage());
            return CONFLICT_RETRY_MILLIS;
        } catch (SQLException e) {
            onFailure(term, SqlSource.reason(e));
        } catch (RuntimeException e) {
            log.debug("the mirror has failed", e);
            onFailure(term, e.toString());
        }
        return health == Health.DOWN ? RETRY_MILLIS : 0;
    }

    private void mirror(WriterClaim term, MirrorSession session, ChangeFeed feed)
            throws SQLException, InterruptedException {
        log.debug("claimed {} in term {}", target.source(), term.term());
        while (claim == term && !isClosed) {
            long begin = System.nanoTime();
            session.step();
            progressNanos = System.nanoTime();
            if (health == Health.DOWN) {
                log.info("STREAM: sql: {} is written again", target.source());
            }
            health = Health.UP;
            if (session.isInSync()) {
                syncedNanos = begin;
                committedIndex = session.index();
                listener.onCommitted(session.index(), session.recordedIndex());
            }
            if (!session.hasWork()) {
                awaitChanges(term, feed, session.index());
            }
        }
    }

    private void awaitChanges(WriterClaim term, ChangeFeed feed, long index) throws InterruptedException {
        if (feed.awaitEntryAfter(index, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)) && !target.isStore()) {
            pause(term, COPY_LINGER_MILLIS);
        }
    }

    private void onConflict(WriterClaim term, String reason) {
        if (!target.isStore()) {
            onOutage(
                    term,
                    reason + ", and is left unchanged; point sql_mirror at an empty database, or drop all its tables");
        }
        health = Health.DOWN;
        listener.onConflict(reason);
    }

    private void onFailure(WriterClaim term, String reason) {
        if (health != Health.UP) {
            onOutage(term, reason);
        } else if (claim == term && !isClosed) {
            health = Health.RECONNECTING;
            log.info("STREAM: sql: connecting to {} again: {}", target.source(), reason);
        }
    }

    private void onOutage(WriterClaim term, String reason) {
        boolean isNews = health != Health.DOWN || System.nanoTime() - nextReminderNanos >= 0;
        if (claim == term && !isClosed && isNews) {
            health = Health.DOWN;
            nextReminderNanos = System.nanoTime() + REMINDER_NANOS;
            String effect = target.isStore() ? "publishes are refused" : "the mirror falls behind";
            log.error("STREAM: sql: {} until {} can be written: {}", effect, target.source(), reason);
        }
    }

    /** Gives a copy two seconds to catch up, and stops writing. */
    @Override
    public void close() throws InterruptedException {
        try {
            awaitLastChanges();
        } finally {
            isClosed = true;
            thread.interrupt();
            SqlConnection open = connection;
            if (open != null) {
                open.close();
            }
        }
        thread.join(CLOSE_MILLIS_MAX);
    }

    private synchronized void awaitLastChanges() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS_MAX);
        while (!target.isStore()
                && isActive()
                && !isDown()
                && committedIndex < machine.appliedIndex()
                && end - System.nanoTime() > 0) {
            wait(BRIEF_MILLIS);
        }
    }
}
