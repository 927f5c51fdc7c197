package io.stanchion.node.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection on which neither side waits forever for the other. The database ends a transaction that is idle for 5 s, so a frozen process
 * does not keep its row locks; MySQL then ends an idle connection, too. For one thread, except for {@link #close}.
 */
final class SqlConnection implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SqlConnection.class);
    private static final int FETCHED_ROWS = 1_000;
    private static final int IDLE_SECONDS_MAX = 5;

    /** A reader locks no rows, and may wait for its disk between two queries. */
    private static final int READER_IDLE_SECONDS_MAX = 300;

    private final SqlSource source;
    private final Connection jdbc;

    /** Receives the rows of a query. */
    interface RowVisitor {
        void visit(ResultSet row) throws SQLException;
    }

    /** Converts the rows of a query. */
    interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private SqlConnection(SqlSource source, Connection jdbc) {
        this.source = source;
        this.jdbc = jdbc;
    }

    /** @param timeoutMillis for each answer of the database */
    static SqlConnection open(SqlSource source, int timeoutMillis) throws SQLException {
        return open(source, timeoutMillis, IDLE_SECONDS_MAX, Connection.TRANSACTION_READ_COMMITTED);
    }

    /** Each transaction sees the database as it was at one moment, and may be idle for five minutes. */
    static SqlConnection openForSnapshots(SqlSource source, int timeoutMillis) throws SQLException {
        return open(source, timeoutMillis, READER_IDLE_SECONDS_MAX, Connection.TRANSACTION_REPEATABLE_READ);
    }

    private static SqlConnection open(SqlSource source, int timeoutMillis, int idleSeconds, int isolation)
            throws SQLException {
        SqlConnection connection = new SqlConnection(source, source.connect());
        try {
            connection.jdbc.setNetworkTimeout(Runnable::run, timeoutMillis);
            connection.jdbc.setTransactionIsolation(isolation);
            connection.update(
                    source.dialect() == SqlDialect.POSTGRES
                            ? "SET idle_in_transaction_session_timeout = " + idleSeconds * 1_000
                            : "SET SESSION wait_timeout = " + idleSeconds);
            connection.commit();
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    SqlSource source() {
        return source;
    }

    Connection jdbc() {
        return jdbc;
    }

    /** Returns the number of rows that the statement has matched. */
    int update(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = jdbc.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }

    /** Streams the result, so that it may be large. */
    void forEach(String query, RowVisitor visitor) throws SQLException {
        try (PreparedStatement statement = jdbc.prepareStatement(query)) {
            statement.setFetchSize(FETCHED_ROWS);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    visitor.visit(rows);
                }
            }
        }
    }

    <T> List<T> list(String query, RowMapper<T> mapper) throws SQLException {
        List<T> all = new ArrayList<>();
        forEach(query, row -> all.add(mapper.map(row)));
        return all;
    }

    void commit() throws SQLException {
        jdbc.commit();
    }

    /** Discards the open transaction, and makes a statement in progress fail. Any thread. */
    @Override
    public void close() {
        try {
            jdbc.abort(Runnable::run);
        } catch (SQLException e) {
            log.debug("closing a connection to {} failed: {}", source, SqlSource.reason(e));
        }
    }
}
