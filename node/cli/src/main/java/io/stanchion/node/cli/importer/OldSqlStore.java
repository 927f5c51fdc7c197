package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredConsumer;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.sql.ChannelRow;
import io.stanchion.node.sql.SqlReader;
import io.stanchion.node.sql.SqlSource;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.ServerInfo;
import java.io.Closeable;
import java.io.IOException;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The database of a nats-streaming-server with an SQL store, as it was when it was opened. */
public final class OldSqlStore implements OldNodeStore, Closeable {
    private final SqlReader reader;
    private final ServerInfo server;
    private final Set<String> clients;
    private final Map<String, ChannelRow> channels = new TreeMap<>();

    private OldSqlStore(SqlReader reader) throws SQLException {
        this.reader = reader;
        server = reader.serverInfo()
                .orElseThrow(() ->
                        new SQLException("no nats-streaming-server has used it, because table ServerInfo is empty;"
                                + " name the database that the old server was given with -sql_source"));
        clients = reader.clients().stream().map(ClientInfo::getId).collect(Collectors.toSet());
        reader.channels().forEach(channel -> channels.put(channel.name(), channel));
    }

    /** @throws IOException with a sentence for the operator, if this is no such database */
    public static OldSqlStore open(SqlSource source) throws IOException {
        try {
            SqlReader reader = SqlReader.open(source);
            try {
                return new OldSqlStore(reader);
            } catch (SQLException e) {
                reader.close();
                throw unreadable(source, e);
            }
        } catch (SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static IOException unreadable(SqlSource source, SQLException failure) {
        return new IOException("cannot read " + source + ": " + SqlSource.reason(failure), failure);
    }

    @Override
    public String place() {
        return reader.source().toString();
    }

    @Override
    public ServerInfo server() {
        return server;
    }

    @Override
    public int clientCount() {
        return clients.size();
    }

    @Override
    public List<String> channels() {
        return List.copyOf(channels.keySet());
    }

    @Override
    public boolean has(String channel) {
        return channels.containsKey(channel);
    }

    @Override
    public OldMessageReader messages(String channel, ReadOptions options, Consumer<String> notes) {
        return new SqlMessageReader(reader, Objects.requireNonNull(channels.get(channel)), options, notes);
    }

    @Override
    public List<StoredDurable> durables(String channel, ReadOptions options, Consumer<String> notes)
            throws IOException {
        List<StoredConsumer.Member> subscriptions = new ArrayList<>();
        try {
            reader.subscriptions(Objects.requireNonNull(channels.get(channel)))
                    .forEach(row -> subscriptions.add(row.toMember()));
        } catch (SQLDataException e) {
            options.skipOrThrow(
                    new CorruptFileException(place(), SqlSource.reason(e)),
                    note -> notes.accept(note + "; the durables of this channel are left out"));
        } catch (SQLException e) {
            throw unreadable(reader.source(), e);
        }
        StoredDurable.noteOthers(
                subscriptions.stream()
                        .filter(member -> !StoredDurable.isDurable(member.state()))
                        .count(),
                notes);
        return StoredConsumer.of(subscriptions, clients).stream()
                .filter(StoredConsumer::isDurable)
                .map(StoredConsumer::toDurable)
                .toList();
    }

    @Override
    public long messageBytes() throws IOException {
        try {
            return reader.messageBytes();
        } catch (SQLException e) {
            throw unreadable(reader.source(), e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            reader.close();
        } catch (SQLException e) {
            throw unreadable(reader.source(), e);
        }
    }
}
