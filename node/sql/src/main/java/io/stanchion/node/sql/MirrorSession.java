package io.stanchion.node.sql;

import io.stanchion.raftsm.ratis.ChangeFeed;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.thread.ThreadOwner;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of a mirror on one connection. It trusts nothing that an earlier connection has done: it finds out what the database has, and goes
 * on from there. So a commit whose outcome is unknown needs no care. For one thread; discard it after a failure.
 */
final class MirrorSession {
    private static final Logger log = LoggerFactory.getLogger(MirrorSession.class);
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MirrorTarget target;
    private final SqlConnection connection;
    private final ThreadOwner owner = new ThreadOwner();
    private final ChangeFeed feed;
    private final ColumnLimits capacity;
    private final BacklogWriter writer;
    private final MirrorBacklog backlog;
    private final long writerId;
    private long logIndex;
    private long checksum;
    private long contactNanos = System.nanoTime();
    private boolean hasWarnedOfName;

    /** @throws MirrorConflictException if the database must not be written. Its data is unchanged then */
    MirrorSession(
            MirrorTarget target, SqlConnection connection, WriterClaim claim, ChangeFeed feed, MessageReader messages)
            throws SQLException, InterruptedException {
        this.target = target;
        this.connection = connection;
        this.feed = feed;
        prepareTables(target, connection);
        capacity = ColumnLimits.of(connection);
        SqlRowWriter rows = new SqlRowWriter(target.source(), connection.jdbc(), target.encryption());
        writer = new BacklogWriter(connection, rows, messages);
        backlog = new MirrorBacklog(target.isStore(), this::canStore, writer::hasConsumer);
        feed.reset();
        feed.drainTo(backlog::add);
        WriterClaim.Granted granted = claim.claim(connection, backlog);
        checksum = granted.content().checksum();
        writer.begin(granted.content(), granted.channels());
        writerId = granted.writer();
        logIndex = granted.logIndex();
        rows.putServerInfo(target.clusterId(), target.discoverPrefix());
        rows.flush();
        commit();
    }

    private static void prepareTables(MirrorTarget target, SqlConnection connection) throws SQLException {
        Schema schema = new Schema(target.source(), connection.jdbc());
        if (schema.hasNoTables()) {
            schema.create();
        }
        schema.check();
        for (String id : connection.list("SELECT id FROM ServerInfo", row -> row.getString(1))) {
            if (!target.clusterId().equals(id)) {
                throw new MirrorConflictException("belongs to cluster " + id);
            }
        }
        new MirrorTables(connection).create();
    }

    /** A store has refused such names before they reached the log, and must keep those that the database has already. */
    private boolean canStore(String channel) {
        boolean canStore = target.isStore() || capacity.canStore(channel);
        if (!canStore && !hasWarnedOfName) {
            hasWarnedOfName = true;
            log.warn(
                    "STREAM: sql: channels whose names {} cannot store are not mirrored; use the character set UTF-8,"
                            + " and names of at most 1024 bytes",
                    target.source());
        }
        return canStore;
    }

    /** The last entry whose changes this session has seen. */
    long index() {
        return backlog.index;
    }

    /** The entry that the database names as its last. Entries that change no row do not advance it. */
    long recordedIndex() {
        return logIndex;
    }

    /** Whether the database has committed all changes up to {@link #index}. */
    boolean isInSync() {
        return backlog.isEmpty();
    }

    boolean hasWork() {
        return writer.hasWork(backlog);
    }

    /** Takes the latest changes, and commits one transaction if there is anything to write. */
    void step() throws SQLException, InterruptedException {
        assert owner.isCurrent();
        feed.drainTo(backlog::add);
        if (hasWork()) {
            writer.write(backlog);
            logIndex = isInSync() ? backlog.index : logIndex;
            commit();
        } else if (System.nanoTime() - contactNanos > PROBE_NANOS) {
            new MirrorTables(connection).probe(checksum); // notices an outage before a publisher does
            connection.commit();
            contactNanos = System.nanoTime();
        }
    }

    private void commit() throws SQLException {
        long formerChecksum = checksum;
        checksum = writer.checksum();
        new MirrorTables(connection).fence(target, writerId, formerChecksum, logIndex, checksum);
        connection.commit();
        contactNanos = System.nanoTime();
    }
}
