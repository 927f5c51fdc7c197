package io.stanchion.node.sql;

import io.stanchion.node.sql.MirrorTables.State;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A database as it was at the first query, also while a server writes it. For one thread, except for {@link #close}. */
public final class DatabaseSnapshot implements AutoCloseable {
    private static final int ANSWER_MILLIS_MAX = 60_000;

    private final SqlConnection connection;
    private final SqlReader reader;
    private final String passphrase;
    private @Nullable DatabaseSummary summary;

    /** @param passphrase of the payloads; empty if they are not encrypted */
    public DatabaseSnapshot(SqlSource source, String passphrase) throws SQLException {
        this.passphrase = passphrase;
        connection = SqlConnection.openForSnapshots(source, ANSWER_MILLIS_MAX);
        reader = new SqlReader(source, connection.jdbc());
    }

    SqlReader reader() {
        return reader;
    }

    MirrorTables tables() {
        return new MirrorTables(connection);
    }

    DatabaseSummary summary() throws SQLException {
        if (summary == null) {
            summary = DatabaseSummary.scan(connection);
        }
        return summary;
    }

    /** The last commit of a mirror or store; empty if there was none, or another program has changed the database since. */
    Optional<State> intactState() throws SQLException {
        long checksum = summary().checksum();
        return tables().state().filter(state -> state.checksum() == checksum);
    }

    /** The last commit, if the owner of the lock has made it and has started its node. */
    Optional<State> stateOfActiveServer() throws SQLException {
        OptionalLong owner = LockTable.originOfOwner(connection);
        return owner.isEmpty()
                ? Optional.empty()
                : tables().state().filter(state -> state.origin() == owner.getAsLong() && state.writer() != 0);
    }

    /** See {@link DatabaseSummary#hasGaps}. */
    boolean hasGaps(Map<String, Long> skipped) throws SQLException {
        return summary().hasGaps(connection, skipped);
    }

    MessageCursor messages(ChannelRow channel) {
        return reader.messages(channel, passphrase);
    }

    /** Ends the transaction. The next query begins a new snapshot. */
    void release() throws SQLException {
        summary = null;
        connection.commit();
    }

    /** Makes a query in progress fail. */
    @Override
    public void close() {
        connection.close();
    }
}
