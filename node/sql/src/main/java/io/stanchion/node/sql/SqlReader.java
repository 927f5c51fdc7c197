package io.stanchion.node.sql;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.ServerInfo;
import io.stanchion.proto.filestore.SubState;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of nats-streaming-server, and leaves out what is marked as deleted. A row that cannot be decoded causes an
 * {@link SQLDataException} that names it. For one thread.
 */
public final class SqlReader implements AutoCloseable {
    private static final int FETCHED_ROWS = 1_000;

    private final SqlSource source;
    private final Connection connection;

    private interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Reads in the caller's transaction. Only {@link #close} closes the connection. */
    public SqlReader(SqlSource source, Connection connection) {
        this.source = source;
        this.connection = connection;
    }

    /** Connects and checks the schema. Everything is read as it was at one moment, also while a server writes. */
    public static SqlReader open(SqlSource source) throws SQLException {
        Connection connection = source.connect();
        try {
            new Schema(source, connection).check();
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setReadOnly(true);
            return new SqlReader(source, connection);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    public SqlSource source() {
        return source;
    }

    /** Empty if no server has used this database. */
    public Optional<ServerInfo> serverInfo() throws SQLException {
        return query("SELECT proto, version FROM ServerInfo WHERE uniquerow = 1", row -> {
                    if (row.getInt(2) != SqlRowWriter.VERSION) {
                        throw new SQLDataException("table ServerInfo has version " + row.getInt(2)
                                + ", and only version " + SqlRowWriter.VERSION
                                + " is known; name the database of a nats-streaming-server");
                    }
                    return decode(ServerInfo.parser(), row.getBytes(1), "the row of table ServerInfo");
                })
                .stream()
                .findFirst();
    }

    /** The open sessions. Versions before 0.10 stored only the columns. */
    public List<ClientInfo> clients() throws SQLException {
        return query(
                "SELECT id, hbinbox, proto FROM Clients ORDER BY id",
                row ->
                        decode(ClientInfo.parser(), row.getBytes(3), "client " + row.getString(1) + " in table Clients")
                                .toBuilder()
                                .setId(row.getString(1))
                                .setHeartbeatInbox(Objects.requireNonNullElse(row.getString(2), ""))
                                .build());
    }

    /** In the order of their IDs. The last sequence is the greater one of the column and the last message. */
    public List<ChannelRow> channels() throws SQLException {
        List<ChannelRow> channels = query(
                "SELECT id, name, GREATEST(maxseq, COALESCE((SELECT MAX(seq) FROM Messages m WHERE m.id = c.id), 0)),"
                        + " maxmsgs, maxbytes, maxage FROM Channels c WHERE NOT deleted ORDER BY id",
                row -> new ChannelRow(
                        row.getInt(1),
                        row.getString(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getLong(6)));
        Set<String> names = new HashSet<>();
        for (ChannelRow channel : channels) {
            if (!names.add(channel.name())) {
                throw new SQLDataException(
                        "table Channels has " + channel.name() + " twice; set \"deleted\" in one of the rows");
            }
        }
        return channels;
    }

    /** In the order of their IDs. The last sent of each is the greatest that any row knows: each alone may be stale. */
    public List<SubscriptionRow> subscriptions(ChannelRow channel) throws SQLException {
        Map<Long, SubsPendingRows> pending = pending(channel);
        return query(
                "SELECT subid, lastsent, proto FROM Subscriptions WHERE id = ? AND NOT deleted AND proto IS NOT NULL ORDER BY subid",
                row -> {
                    long id = row.getLong(1);
                    SubState state =
                            decode(SubState.parser(), row.getBytes(3), "subid " + id + " in table Subscriptions");
                    SubsPendingRows rows = pending.getOrDefault(id, new SubsPendingRows());
                    long lastSent = Math.max(Math.max(state.getLastSent(), row.getLong(2)), rows.lastSent());
                    return new SubscriptionRow(
                            channel.id(),
                            state.toBuilder().setId(id).setLastSent(lastSent).build(),
                            rows.pending());
                },
                channel.id());
    }

    private Map<Long, SubsPendingRows> pending(ChannelRow channel) throws SQLException {
        Map<Long, SubsPendingRows> bySubscription = new HashMap<>();
        String sql = "SELECT p.subid, p.seq, p.lastsent, p.pending, p.acks FROM SubsPending p"
                + " JOIN Subscriptions s ON s.subid = p.subid WHERE s.id = ? AND NOT s.deleted";
        try (PreparedStatement statement = prepare(sql, channel.id());
                ResultSet row = statement.executeQuery()) {
            while (row.next()) {
                try {
                    bySubscription
                            .computeIfAbsent(row.getLong(1), id -> new SubsPendingRows())
                            .add(row.getLong(2), row.getLong(3), row.getBytes(4), row.getBytes(5));
                } catch (IOException e) {
                    throw new SQLDataException("subid " + row.getLong(1) + " in table SubsPending is corrupt", e);
                }
            }
        }
        return bySubscription;
    }

    /** The sequence of the channel's first message; 0 if it has none. */
    public long firstSequence(ChannelRow channel) throws SQLException {
        return number("SELECT MIN(seq) FROM Messages WHERE id = ?", channel.id());
    }

    /** Unix nanoseconds; 0 if there is no message. */
    long newestTimestampNanos() throws SQLException {
        return number("SELECT MAX(timestamp) FROM Messages");
    }

    /** Unix nanoseconds; -1 if there is no such message. */
    long timestampNanos(int channelId, long sequence) throws SQLException {
        String sql = "SELECT timestamp FROM Messages WHERE id = ? AND seq = ?";
        List<Long> found = query(sql, row -> row.getLong(1), channelId, sequence);
        return found.isEmpty() ? -1 : found.get(0);
    }

    /** The size of all encoded messages. */
    public long messageBytes() throws SQLException {
        return number("SELECT SUM(size) FROM Messages");
    }

    /** @param passphrase of the payloads; empty if they are not encrypted */
    public MessageCursor messages(ChannelRow channel, String passphrase) {
        return new MessageCursor(this, channel, passphrase);
    }

    PreparedStatement prepare(String sql, Object... values) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setFetchSize(FETCHED_ROWS);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    private long number(String sql, Object... values) throws SQLException {
        return query(sql, row -> row.getLong(1), values).get(0);
    }

    private <T> List<T> query(String sql, RowReader<T> reader, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(sql, values);
                ResultSet row = statement.executeQuery()) {
            List<T> rows = new ArrayList<>();
            while (row.next()) {
                rows.add(reader.read(row));
            }
            return rows;
        }
    }

    private static <T> T decode(Parser<T> parser, byte @Nullable [] bytes, String row) throws SQLDataException {
        try {
            return parser.parseFrom(bytes == null ? new byte[0] : bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new SQLDataException(row + " is corrupt", e);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
