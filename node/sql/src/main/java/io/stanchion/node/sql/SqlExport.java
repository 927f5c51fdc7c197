package io.stanchion.node.sql;

import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.proto.QualifiedName;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.store.MessageReader;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Writes the channels, messages and durables of one account into an empty database, from which nats-streaming-server can start. It is one
 * transaction, so a failure leaves the database empty. Sessions are left out: the durables are closed, and wait for their clients.
 */
public final class SqlExport {
    private final SqlSource target;
    private final PayloadEncryption encryption;

    /** What was written for one channel. Without messages, {@code first} is {@code last + 1}. */
    public record ExportedChannel(String name, long first, long last, long messages, int durables) {}

    public SqlExport(SqlSource target, PayloadEncryption encryption) {
        this.target = target;
        this.encryption = encryption;
    }

    /**
     * Checks that the database can take an export.
     *
     * @param createsTables whether missing tables are created
     */
    public void prepare(boolean createsTables) throws SQLException {
        try (Connection connection = target.connect()) {
            Schema schema = new Schema(target, connection);
            if (createsTables) {
                schema.create();
            } else if (schema.hasNoTables()) {
                throw new SQLException(
                        target + " has no tables of nats-streaming-server; add --create-tables, or let an"
                                + " administrator run the statements that --print-schema prints");
            }
            schema.check();
            refuseUsed(new SqlReader(target, connection).serverInfo().isPresent() || !schema.isEmpty());
        }
    }

    private void refuseUsed(boolean isUsed) throws SQLException {
        if (isUsed) {
            throw new SQLException(target + " is not empty, and a server may be using it; export into a new database");
        }
    }

    /**
     * Blocks until the export is committed.
     *
     * @param subjects name the cluster, and the account to export
     * @param state nobody changes it meanwhile
     * @param onProgress receives the stored size of each part of the messages that was written
     */
    public List<ExportedChannel> write(
            StanSubjects subjects, MachineState state, MessageReader messages, LongConsumer onProgress)
            throws SQLException {
        try (Connection connection = target.connect();
                SqlRowWriter writer = new SqlRowWriter(target, connection, encryption)) {
            writer.putServerInfo(subjects.clusterId(), subjects.discoverPrefix());
            writer.flush(); // waits for another export into this database
            refuseUsed(!new Schema(target, connection).isEmpty());
            MessageReader counted = counting(messages, onProgress);
            List<ExportedChannel> exported = new ArrayList<>();
            for (Channel channel : channelsOf(state, subjects.account())) {
                exported.add(write(channel, exported.size() + 1, counted, writer));
            }
            writer.flush();
            connection.commit();
            return exported;
        }
    }

    private static MessageReader counting(MessageReader messages, LongConsumer onProgress) {
        return (channelId, first, last, sink) -> messages.read(channelId, first, last, (sequence, nanos, record) -> {
            if (Thread.currentThread().isInterrupted()) { // JDBC would not notice
                throw new UncheckedIOException("interrupted", new InterruptedIOException());
            }
            sink.onMessage(sequence, nanos, record);
            onProgress.accept(record.size());
        });
    }

    /** @param account empty for the home account */
    public static List<Channel> channelsOf(MachineState state, String account) {
        return state.channels().stream()
                .filter(Channel::hasOwnMessages)
                .filter(channel -> QualifiedName.of(channel.name()).account().equals(account))
                .toList();
    }

    private static ExportedChannel write(Channel channel, int id, MessageReader messages, SqlRowWriter writer)
            throws SQLException {
        ChannelRow row = SqlRowMapper.channel(channel, id);
        writer.putChannels(List.of(row));
        writer.addMessages(row, messages, channel.id(), channel.first(), channel.last());
        if (channel.messages().deleted().encloses(channel.last(), channel.last())) {
            writer.addPlaceholder(row, channel.last(), channel.lastTimestampNanos());
        }
        List<SubscriptionRow> durables = new ArrayList<>();
        for (Consumer consumer : channel.consumers()) {
            durables.addAll(SqlRowMapper.subscriptions(consumer, id, false));
        }
        writer.putSubscriptions(durables);
        return new ExportedChannel(
                row.name(), channel.first(), channel.last(), channel.messages().count(), durables.size());
    }
}
