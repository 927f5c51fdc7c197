package io.stanchion.node.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The table StoreLock, used as nats-streaming-server uses it: the owner keeps raising {@code tick}, and others take over a row that is empty or
 * has stopped changing. Timing decides only who gets the lock. Safety comes from the mirror, which checks the row in each transaction.
 * Thread-safe; each method may block for a few seconds.
 */
final class LockTable {
    /** This program renews the lock four times a second. */
    static final Duration STALE = Duration.ofSeconds(2);

    /** nats-streaming-server renews it once a second, and waits for this long itself. */
    static final Duration STALE_OF_OLD_SERVER = Duration.ofMillis(4_500);

    private static final String PREFIX = "stanchion-";
    private static final int ID_LENGTH = 30;
    private static final int ANSWER_MILLIS_MAX = 3_000;

    private final SqlSource source;
    private final LongSupplier nanoTime;
    private final String id = (PREFIX + UUID.randomUUID().toString().replace("-", "")).substring(0, ID_LENGTH);

    private @Nullable SqlConnection connection;

    /** The rows have not changed since {@link #seenNanos}. Empty if that is not known. */
    private List<Row> seen = List.of();

    private long seenNanos;

    /** The result of an attempt to get the lock. */
    enum Attempt {
        ACQUIRED,
        /** The owner may have stopped. */
        WAITING,
        /** Another server has renewed or taken the lock since the last attempt. */
        OWNER_ALIVE
    }

    private record Row(String owner, long tick) {
        Duration staleAfter() {
            return owner.isEmpty() ? Duration.ZERO : owner.startsWith(PREFIX) ? STALE : STALE_OF_OLD_SERVER;
        }
    }

    private interface Transaction<T> {
        T run(SqlConnection connection) throws SQLException;
    }

    LockTable(SqlSource source, LongSupplier nanoTime) {
        this.source = source;
        this.nanoTime = nanoTime;
    }

    /** What this process writes into the table. */
    String id() {
        return id;
    }

    /** The origin with which this process writes the database. It differs with each start. */
    long origin() {
        return originOf(id);
    }

    /** The {@link #origin} of the lock's owner; empty if the lock is free, or nats-streaming-server has it. */
    static OptionalLong originOfOwner(SqlConnection database) throws SQLException {
        return read(database, "").stream()
                .filter(row -> row.owner.startsWith(PREFIX))
                .mapToLong(row -> originOf(row.owner))
                .findFirst();
    }

    private static long originOf(String owner) {
        return DatabaseSummary.hash(owner.chars().asLongStream().toArray());
    }

    Attempt tryAcquire() throws SQLException {
        return commit(this::attempt);
    }

    /** The table has no key, so two servers may both add a row. Then all rows count. */
    private Attempt attempt(SqlConnection database) throws SQLException {
        List<Row> rows = read(database, "");
        if (rows.isEmpty()) {
            database.update("INSERT INTO StoreLock (id, tick) VALUES ('', 0)");
            database.commit();
            return attempt(database);
        }
        boolean hasChanged = !seen.isEmpty() && !rows.equals(seen);
        if (!rows.equals(seen)) {
            seen = rows;
            seenNanos = nanoTime.getAsLong();
        }
        long unchangedNanos = nanoTime.getAsLong() - seenNanos;
        if (rows.stream().anyMatch(row -> unchangedNanos < row.staleAfter().toNanos())) {
            return hasChanged ? Attempt.OWNER_ALIVE : Attempt.WAITING;
        }
        if (!read(database, " FOR UPDATE").equals(rows)) {
            return Attempt.WAITING;
        }
        database.update("UPDATE StoreLock SET id = ?, tick = tick + 1", id);
        return Attempt.ACQUIRED;
    }

    private static List<Row> read(SqlConnection database, String locking) throws SQLException {
        return database.list(
                "SELECT COALESCE(id, ''), tick FROM StoreLock ORDER BY id, tick" + locking,
                row -> new Row(row.getString(1), row.getLong(2)));
    }

    /** Returns false if this process does not have the lock. */
    boolean tryRenew() throws SQLException {
        return commit(database -> tryRenew(database));
    }

    /** Like {@link #tryRenew()}, in the caller's transaction. Nobody can take the lock before that ends. */
    boolean tryRenew(SqlConnection database) throws SQLException {
        return database.update("UPDATE StoreLock SET tick = tick + 1 WHERE id = ?", id) > 0;
    }

    /** Lets another server take the lock at once, if this process has it. */
    void release() throws SQLException {
        var unused = commit(database -> database.update("UPDATE StoreLock SET id = '', tick = 0 WHERE id = ?", id));
    }

    /** After an outage the owner gets its full time again, because it could not renew the lock either. */
    private synchronized <T> T commit(Transaction<T> transaction) throws SQLException {
        try {
            if (connection == null) {
                connection = SqlConnection.open(source, ANSWER_MILLIS_MAX);
            }
            T result = transaction.run(connection);
            connection.commit();
            return result;
        } catch (SQLException e) {
            disconnect();
            throw e;
        }
    }

    synchronized void disconnect() {
        seen = List.of();
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
