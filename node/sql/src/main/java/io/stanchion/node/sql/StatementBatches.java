package io.stanchion.node.sql;

import com.google.protobuf.ByteString;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends consecutive executions of one statement together. Statements take effect in the order of the calls. For one thread. */
final class StatementBatches implements AutoCloseable {
    private static final int ROWS_MAX = 2_048;

    /** Well below MySQL's smallest default for max_allowed_packet, also if a driver escapes every byte. */
    private static final int BYTES_MAX = 1 << 20;

    private final Connection connection;
    private final Map<String, PreparedStatement> prepared = new HashMap<>();
    private @Nullable PreparedStatement current;
    private int rows;
    private long bytes;

    StatementBatches(Connection connection) {
        this.connection = connection;
    }

    /** @param values an Integer, Long, Boolean, String, byte array or ByteString for each parameter */
    void add(String sql, Object... values) throws SQLException {
        PreparedStatement statement = prepared.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            prepared.put(sql, statement);
        }
        long size = 0;
        for (Object value : values) {
            size += sizeOf(value);
        }
        if (!statement.equals(current) || rows == ROWS_MAX || bytes + size > BYTES_MAX) {
            flush();
        }
        for (int i = 0; i < values.length; i++) {
            set(statement, i + 1, values[i]);
        }
        statement.addBatch();
        statement.clearParameters(); // or the statement keeps the last message in memory
        current = statement;
        rows++;
        bytes += size;
    }

    private static int sizeOf(Object value) {
        if (value instanceof ByteString content) {
            return content.size();
        }
        return value instanceof byte[] array ? array.length : Long.BYTES;
    }

    /** A large value is a batch of its own. It is streamed, because a driver would copy an array. */
    private static void set(PreparedStatement statement, int parameter, Object value) throws SQLException {
        if (!(value instanceof ByteString content)) {
            statement.setObject(parameter, value);
        } else if (content.size() > BYTES_MAX) {
            statement.setBinaryStream(parameter, content.newInput(), content.size());
        } else {
            statement.setBytes(parameter, content.toByteArray());
        }
    }

    void flush() throws SQLException {
        PreparedStatement statement = current;
        current = null;
        rows = 0;
        bytes = 0;
        if (statement != null) {
            try {
                statement.executeBatch();
            } catch (BatchUpdateException quotingTheValues) {
                throw new SQLException(SqlSource.reason(quotingTheValues), quotingTheValues.getSQLState());
            }
        }
    }

    /** Discards what was not flushed. */
    @Override
    public void close() throws SQLException {
        for (PreparedStatement statement : prepared.values()) {
            statement.close();
        }
    }
}
