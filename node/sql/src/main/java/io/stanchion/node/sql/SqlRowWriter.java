package io.stanchion.node.sql;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.ServerInfo;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.store.MessageReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;

/**
 * Writes the tables of nats-streaming-server, in batches of bounded size. Changes take effect in the order of the calls. The caller owns the
 * transaction: it calls {@link #flush} before each commit, and after a failure it rolls back and closes this writer. For one thread.
 */
public final class SqlRowWriter implements AutoCloseable {
    /** The only version of the schema. */
    public static final int VERSION = 1;

    /** So many sequences fit into MySQL's BLOB as JSON. */
    private static final int PENDING_PER_ROW = 2_000;

    private static final String ADD_MESSAGE =
            "INSERT INTO Messages (id, seq, timestamp, size, data) VALUES (?, ?, ?, ?, ?)";

    private final SqlSource source;
    private final SqlDialect dialect;
    private final PayloadEncryption encryption;
    private final StatementBatches batches;
    private final long messageBytesMax;
    private MessageColumnEncoder codec;

    /** @param connection of this source, whose tables have passed {@link Schema#check} */
    public SqlRowWriter(SqlSource source, Connection connection, PayloadEncryption encryption) throws SQLException {
        this.source = source;
        this.encryption = encryption;
        dialect = source.dialect();
        batches = new StatementBatches(connection);
        messageBytesMax = new Schema(source, connection).messageBytesMax();
        codec = new MessageColumnEncoder("", encryption);
    }

    /** Names the cluster and its subjects. The old server takes them from here, whatever its own settings say. */
    public void putServerInfo(String clusterId, String discoverPrefix) throws SQLException {
        StanSubjects subjects = new StanSubjects(clusterId, discoverPrefix);
        ServerInfo info = ServerInfo.newBuilder()
                .setClusterId(clusterId)
                .setDiscovery(subjects.connects())
                .setPublish(subjects.publishes())
                .setSubscribe(subjects.subscribes())
                .setUnsubscribe(subjects.unsubscribes())
                .setClose(subjects.closes())
                .setSubscriptionClose(subjects.subscriptionCloses())
                .setAcks("_STAN.ack." + clusterId)
                .build();
        String upsert = dialect.upsert("ServerInfo", List.of("uniquerow"), List.of("id", "proto", "version"));
        batches.add(upsert, 1, clusterId, info.toByteArray(), VERSION);
    }

    // Channels

    /** Adds or replaces channels with different IDs. Their messages and subscriptions stay. */
    public void putChannels(Collection<ChannelRow> channels) throws SQLException {
        String upsert = dialect.upsert(
                "Channels", List.of("id"), List.of("name", "maxseq", "maxmsgs", "maxbytes", "maxage", "deleted"));
        batches.flush(); // PostgreSQL refuses a batch that has a key twice
        for (ChannelRow row : channels) {
            int messagesMax = (int) Math.min(row.messagesMax(), Integer.MAX_VALUE);
            batches.add(
                    upsert,
                    row.id(),
                    row.name(),
                    row.lastSequence(),
                    messagesMax,
                    row.bytesMax(),
                    row.ageNanosMax(),
                    false);
        }
    }

    /** Deletes a channel with its messages and subscriptions. */
    public void deleteChannel(int id) throws SQLException {
        batches.add("DELETE FROM SubsPending WHERE subid IN (SELECT subid FROM Subscriptions WHERE id = ?)", id);
        batches.add("DELETE FROM Subscriptions WHERE id = ?", id);
        batches.add("DELETE FROM Messages WHERE id = ?", id);
        batches.add("DELETE FROM Channels WHERE id = ?", id);
    }

    // Messages

    /**
     * Adds a message that the table does not have.
     *
     * @param record as {@link MessageReader.Sink} gets it
     * @throws SQLDataException if the message is too large for the database
     */
    void addMessage(ChannelRow channel, long sequence, long timestampNanos, ByteString record) throws SQLException {
        if (!codec.channel().equals(channel.name())) {
            codec = new MessageColumnEncoder(channel.name(), encryption);
        }
        ByteString data = codec.encode(sequence, timestampNanos, record);
        if (data.size() > messageBytesMax) {
            throw new SQLDataException(
                    "message " + sequence + " of channel " + channel.name() + " has " + data.size()
                            + " bytes, and " + source + " stores at most " + messageBytesMax
                            + "; run \"ALTER TABLE Messages MODIFY data LONGBLOB\", and if that is done, raise max_allowed_packet to more than twice the size of a message");
        }
        batches.add(ADD_MESSAGE, channel.id(), sequence, timestampNanos, data.size(), data);
    }

    /**
     * Adds the stored messages {@code first..last}, except those that were trimmed meanwhile.
     *
     * @param storedChannelId the channel's ID for the reader
     * @return how many were added
     */
    public long addMessages(ChannelRow channel, MessageReader reader, long storedChannelId, long first, long last)
            throws SQLException {
        long[] added = {0};
        try {
            reader.read(storedChannelId, first, last, (sequence, timestampNanos, record) -> {
                try {
                    addMessage(channel, sequence, timestampNanos, record);
                    added[0]++;
                } catch (SQLException e) {
                    throw new UncheckedSqlException(e);
                }
            });
        } catch (UncheckedSqlException e) {
            throw e.failure;
        }
        return added[0];
    }

    /**
     * Adds an empty message in place of a deleted last one. nats-streaming-server skips a gap, but takes the last sequence of a channel from its
     * last row, and would use it again.
     */
    void addPlaceholder(ChannelRow channel, long sequence, long timestampNanos) throws SQLException {
        addMessage(channel, sequence, timestampNanos, ByteString.EMPTY);
    }

    void deleteMessages(int channelId, long first, long last) throws SQLException {
        batches.add("DELETE FROM Messages WHERE id = ? AND seq >= ? AND seq <= ?", channelId, first, last);
    }

    // Subscriptions

    /** Adds or replaces subscriptions with different IDs, and their pending messages. */
    public void putSubscriptions(Collection<SubscriptionRow> subscriptions) throws SQLException {
        deletePending(subscriptions);
        String upsert =
                dialect.upsert("Subscriptions", List.of("id", "subid"), List.of("lastsent", "proto", "deleted"));
        for (SubscriptionRow row : subscriptions) {
            SubState state = row.state();
            batches.add(upsert, row.channelId(), state.getId(), state.getLastSent(), state.toByteArray(), false);
        }
        for (SubscriptionRow row : subscriptions) {
            addPending(row.state(), row.pending());
        }
    }

    private void addPending(SubState state, SequenceRanges pending) throws SQLException {
        String insert =
                "INSERT INTO SubsPending (subid, " + dialect.rowColumn() + ", lastsent, pending) VALUES (?, ?, ?, ?)";
        StringJoiner json = new StringJoiner(",", "[", "]");
        long total = pending.size();
        long count = 0;
        long row = 0;
        for (int range = 0; range < pending.ranges(); range++) {
            for (long sequence = pending.first(range); sequence <= pending.last(range); sequence++) {
                json.add(Long.toString(sequence));
                if (++count % PENDING_PER_ROW == 0 || count == total) {
                    byte[] array = json.toString().getBytes(StandardCharsets.US_ASCII);
                    batches.add(insert, state.getId(), ++row, state.getLastSent(), array);
                    json = new StringJoiner(",", "[", "]");
                }
            }
        }
    }

    void deleteSubscriptions(Collection<SubscriptionRow> subscriptions) throws SQLException {
        deletePending(subscriptions);
        for (SubscriptionRow row : subscriptions) {
            batches.add(
                    "DELETE FROM Subscriptions WHERE id = ? AND subid = ?",
                    row.channelId(),
                    row.state().getId());
        }
    }

    private void deletePending(Collection<SubscriptionRow> subscriptions) throws SQLException {
        for (SubscriptionRow row : subscriptions) {
            batches.add("DELETE FROM SubsPending WHERE subid = ?", row.state().getId());
        }
    }

    void deleteAllSubscriptions() throws SQLException {
        batches.add("DELETE FROM SubsPending");
        batches.add("DELETE FROM Subscriptions");
    }

    // Clients

    /** Adds or replaces sessions with different client IDs. */
    public void putClients(Collection<ClientInfo> clients) throws SQLException {
        String upsert = dialect.upsert("Clients", List.of("id"), List.of("hbinbox", "proto"));
        batches.flush(); // PostgreSQL refuses a batch that has a key twice
        for (ClientInfo client : clients) {
            batches.add(upsert, client.getId(), client.getHeartbeatInbox(), client.toByteArray());
        }
    }

    void deleteClients(Collection<String> clientIds) throws SQLException {
        for (String clientId : clientIds) {
            batches.add("DELETE FROM Clients WHERE id = ?", clientId);
        }
    }

    void deleteAllClients() throws SQLException {
        batches.add("DELETE FROM Clients");
    }

    /** Sends all changes to the database. Does not commit. */
    public void flush() throws SQLException {
        batches.flush();
    }

    /** Discards what was not flushed. The connection stays open. */
    @Override
    public void close() throws SQLException {
        batches.close();
    }

    /** Carries a failure out of a {@link MessageReader.Sink}. */
    private static final class UncheckedSqlException extends RuntimeException {
        private final SQLException failure;

        UncheckedSqlException(SQLException failure) {
            super(failure);
            this.failure = failure;
        }
    }
}
