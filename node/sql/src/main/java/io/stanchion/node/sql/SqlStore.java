package io.stanchion.node.sql;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.sql.CacheDirectory.Position;
import io.stanchion.node.sql.MirrorTables.State;
import io.stanchion.node.storage.StoreLock;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database as the store of a single node, or of a fault-tolerance group: gets its lock, and makes the data directory a cache of it. The
 * mirror then does all writing. The threads are those of {@link StoreLock}.
 */
public final class SqlStore implements StoreLock {
    private static final Logger log = LoggerFactory.getLogger(SqlStore.class);
    private static final int ANSWER_MILLIS_MAX = 60_000;
    private static final long POLL_MILLIS = 50;

    /** An active server that has not reached the database for this long makes way, because a standby may have taken over. */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeConfig config;
    private final SqlSource source;
    private final LockTable lock;
    private final Consumer<String> restart;
    private final SqlCache cache;

    /** Differs with each start, so a cache is reused only if no other one has written since. */
    private final long origin;

    private volatile boolean isOwner;
    private volatile long renewedNanos;
    private volatile @Nullable CacheFollower follower;
    private volatile @Nullable Prepared prepared;

    private record Prepared(CacheDirectory cache, boolean isFullyLoaded, ColumnLimits capacity) {}

    private SqlStore(NodeConfig config, SqlSource source, TemporaryCache temporaryCache, Consumer<String> restart) {
        this.config = config;
        this.source = source;
        this.restart = restart;
        lock = new LockTable(source, System::nanoTime);
        origin = lock.origin();
        cache = new SqlCache(config, source, temporaryCache);
    }

    /**
     * Checks the database, and creates the tables if it has none. A member of a group tolerates a database that is down.
     *
     * @param restart makes this process a standby again, with the reason
     * @throws IOException if the database cannot be used; it is unchanged then
     */
    public static SqlStore open(
            NodeConfig config, SqlSource source, TemporaryCache temporaryCache, Consumer<String> restart)
            throws IOException {
        SqlStore store = new SqlStore(config, source, temporaryCache, restart);
        try (SqlConnection connection = SqlConnection.open(source, ANSWER_MILLIS_MAX)) {
            store.checkTables(connection);
        } catch (SQLException e) {
            if (!config.faultTolerance().hasStandbys() || !isOutage(e)) {
                throw store.failure(e);
            }
        }
        return store;
    }

    /** The classes of SQL states for connection failures, and for a server that starts or stops. */
    private static boolean isOutage(SQLException failure) {
        String state = Objects.requireNonNullElse(failure.getSQLState(), "");
        return state.startsWith("08") || state.startsWith("57");
    }

    private IOException failure(SQLException cause) {
        return new IOException(config.sql().location() + ": " + SqlSource.reason(cause), cause);
    }

    private void checkTables(SqlConnection connection) throws SQLException {
        Schema schema = new Schema(source, connection.jdbc());
        if (schema.hasNoTables()) {
            schema.create();
        }
        schema.check();
        String clusterId = config.streaming().clusterId();
        for (String found : connection.list("SELECT id FROM ServerInfo", row -> row.getString(1))) {
            if (!clusterId.equals(found)) {
                throw new SQLException("cluster ID \"" + clusterId + "\" does not match recovered value of \"" + found
                        + "\" in " + source + "; correct streaming.id or the source");
            }
        }
    }

    /**
     * Gets the lock for a node without standbys. Waits a few seconds if the last owner was killed.
     *
     * @throws IOException if another server uses the database
     */
    public void acquire() throws IOException, InterruptedException {
        for (LockTable.Attempt attempt = attempt(); attempt != LockTable.Attempt.ACQUIRED; attempt = attempt()) {
            if (attempt == LockTable.Attempt.OWNER_ALIVE) {
                throw failure(new SQLException(
                        source + " is in use by another server; stop that one, or give both the same ft_group"));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    @Override
    public boolean tryAcquire() throws IOException {
        LockTable.Attempt attempt = attempt();
        if (attempt == LockTable.Attempt.OWNER_ALIVE && follower == null) {
            follower = CacheFollower.start(cache);
        }
        return attempt == LockTable.Attempt.ACQUIRED;
    }

    private LockTable.Attempt attempt() throws IOException {
        try {
            LockTable.Attempt attempt = lock.tryAcquire();
            renewedNanos = System.nanoTime();
            isOwner = attempt == LockTable.Attempt.ACQUIRED;
            return attempt;
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public void prepareStore() throws IOException, InterruptedException {
        stopFollowing();
        cache.open();
        try {
            prepared = prepare();
            cache.directory().markSuspect(); // until the first commit
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private void stopFollowing() {
        CacheFollower running = follower;
        if (running != null) {
            running.close();
            follower = null;
        }
    }

    private Prepared prepare() throws SQLException, IOException, InterruptedException {
        Optional<State> found;
        ColumnLimits capacity;
        try (SqlConnection connection = SqlConnection.open(source, ANSWER_MILLIS_MAX)) {
            checkTables(connection);
            MirrorTables tables = new MirrorTables(connection);
            tables.create();
            tables.createHistory();
            found = tables.lockState();
            capacity = ColumnLimits.of(connection);
        }
        warnOfSmallColumn(capacity);
        long checksum;
        boolean isFullyLoaded;
        try (DatabaseSnapshot database = cache.newSnapshot()) {
            checksum = database.summary().checksum();
            if (found.isPresent() && cache.tryReuse(database)) {
                record(new State(origin, found.get().term(), 0, found.get().logIndex(), checksum), false);
                return new Prepared(cache.directory(), false, capacity);
            }
            isFullyLoaded = cache.load(database);
        } catch (SQLException e) {
            throw new SQLException("cannot load " + source + ": " + SqlSource.reason(e), e);
        }
        record(new State(origin, 0, 0, -1, checksum), true);
        cache.directory().setPosition(new Position(origin, -1));
        return new Prepared(cache.directory(), isFullyLoaded, capacity);
    }

    private void warnOfSmallColumn(ColumnLimits capacity) {
        if (capacity.messageBytesMax() < config.gateway().limits().payloadMaxBytes()) {
            log.warn(
                    "STREAM: sql: {} stores at most {} bytes for a message, and larger ones are refused; run \"ALTER TABLE"
                            + " Messages MODIFY data LONGBLOB\", and if that is done, raise max_allowed_packet to more than twice the size of a message",
                    source,
                    capacity.messageBytesMax());
        }
    }

    /** Makes the database the store of this cache. */
    private void record(State state, boolean isLoaded) throws SQLException {
        try (SqlConnection connection = SqlConnection.open(source, ANSWER_MILLIS_MAX)) {
            MirrorTables tables = new MirrorTables(connection);
            Optional<State> former = tables.lockState();
            if (former.isPresent() && former.get().checksum() == state.checksum()) {
                tables.addToHistory(former.get());
            } else {
                tables.clearHistory(); // another program may have removed what earlier servers have committed
            }
            if (former.isPresent()) {
                tables.replaceState(state);
            } else {
                tables.addState(state);
            }
            if (isLoaded) {
                tables.forgetChannelIds();
            }
            if (!lock.tryRenew(connection)) {
                throw new SQLException(lostLock());
            }
            connection.commit();
        }
    }

    private String lostLock() {
        return "another server has taken the lock of " + source;
    }

    /** An outage is no loss of the lock: publishes are refused meanwhile, and the mirror reports it. */
    @Override
    public void verify() throws IOException {
        try {
            if (isOwner && !tryRenew()) {
                isOwner = false;
                throw new IOException(lostLock());
            }
            renewedNanos = System.nanoTime();
        } catch (SQLException e) {
            if (config.faultTolerance().hasStandbys() && System.nanoTime() - renewedNanos > LEASE_NANOS) {
                isOwner = false;
                restart.accept("the lock of " + source + " cannot be renewed: " + SqlSource.reason(e));
            }
        }
    }

    /** The database may have closed the connection while this process was frozen. */
    private boolean tryRenew() throws SQLException {
        try {
            return lock.tryRenew();
        } catch (SQLException first) {
            return lock.tryRenew();
        }
    }

    /** Only the database must be guarded, and each transaction checks the lock. */
    @Override
    public void guardWrite() {}

    @Override
    public String store() {
        return "database " + source;
    }

    private Prepared prepared() {
        return Objects.requireNonNull(prepared, "the store is not prepared");
    }

    /** The data directory. Like the following methods, it needs {@link #prepareStore} first. */
    public Path directory() {
        return prepared().cache.root();
    }

    /** Whether this start has loaded the whole database, and reused nothing of an earlier cache. */
    public boolean isFullyLoaded() {
        return prepared().isFullyLoaded;
    }

    public ColumnLimits capacity() {
        return prepared().capacity;
    }

    /** What the mirror needs to write as the owner of this store. */
    public MirrorTarget.Store ownership() {
        return new MirrorTarget.Store(lock.id(), origin);
    }

    /** Records in the cache that the database has committed the changes up to this entry. */
    public void onCommitted(long logIndex) throws IOException {
        prepared().cache.setPosition(new Position(origin, logIndex));
    }

    /** Sets whether the next start may use this cache as it is. */
    public void setCacheValid(boolean isValid) throws IOException {
        if (isValid) {
            prepared().cache.stamp(origin);
        } else {
            prepared().cache.invalidate();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (isOwner) {
                lock.release();
            }
        } catch (SQLException e) {
            log.info("STREAM: sql: the lock of {} was not released, and expires: {}", source, SqlSource.reason(e));
        } finally {
            lock.disconnect();
            stopFollowing();
            cache.close();
        }
    }
}
