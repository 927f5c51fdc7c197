package io.stanchion.node.sql;

import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.cluster.DataDirectoryRestorer;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.node.oldstore.MessageBatch;
import io.stanchion.node.oldstore.StoredConsumer;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.filestore.ServerInfo;
import io.stanchion.raftsm.command.Command;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Creates the data directory of a single node from a database, while the node does not run. Messages keep their sequences and timestamps,
 * consumers their positions, and sessions continue. Channels and subscriptions get new IDs, in the home account. The database is only read,
 * and only a few megabytes of its messages, or two large ones, are in memory at a time.
 */
public final class DirectoryLoader {
    /** The clock of the previous writer may have been ahead of ours. If it was by more than this, timestamps are not kept. */
    private static final long CLOCK_SKEW_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private final NodeConfig config;
    private final DataDirectoryRestorer directory;

    /** @param root empty or missing */
    public DirectoryLoader(NodeConfig config, Path root) {
        this.config = config;
        directory = new DataDirectoryRestorer(config, root);
    }

    /**
     * Blocks until the directory is complete. After a failure no node starts with it, and the call can be repeated.
     *
     * @param passphrase of the payloads in the database; empty if they are not encrypted
     * @param afterwards applied to the loaded state, which has no limits
     * @throws IOException also if the database fails, belongs to another cluster, or lacks messages
     */
    public OfflineDatabaseReader.Content load(SqlSource source, String passphrase, List<Command> afterwards)
            throws IOException, InterruptedException {
        return directory.create(0, (root, encryption) -> {
            try (SqlReader reader = SqlReader.open(source);
                    OfflineReplica replica = new OfflineReplica(root, encryption, timeNanos(reader))) {
                load(reader, passphrase, replica);
                afterwards.forEach(replica::apply);
                return replica.finish();
            } catch (SQLException e) {
                throw new IOException("cannot load " + source + ": " + SqlSource.reason(e), e);
            }
        });
    }

    private static long timeNanos(SqlReader reader) throws SQLException {
        long now = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        return Math.max(now, Math.min(reader.newestTimestampNanos(), now + CLOCK_SKEW_NANOS_MAX));
    }

    private void load(SqlReader reader, String passphrase, OfflineReplica replica)
            throws SQLException, IOException, InterruptedException {
        StanSubjects subjects = new StanSubjects(
                config.streaming().clusterId(), config.streaming().discoverPrefix());
        Optional<ServerInfo> server = reader.serverInfo();
        if (server.isPresent()) {
            check(server.get());
        }
        Map<String, List<SubscriptionRow>> subscriptions = new LinkedHashMap<>();
        try (ImportBatcher batcher = new ImportBatcher(replica)) {
            for (ChannelRow channel : reader.channels()) {
                List<SubscriptionRow> rows = reader.subscriptions(channel);
                subscriptions.put(channel.name(), rows);
                long last = rows.stream()
                        .mapToLong(row -> row.state().getLastSent())
                        .reduce(channel.lastSequence(), Math::max);
                loadMessages(channel, last, reader.messages(channel, passphrase), batcher);
            }
            batcher.flush();
        }
        ConsumerLoader consumers = new ConsumerLoader(replica.state(), replica.newEffectCollector());
        // Versions before 0.25 may have told their clients other subjects.
        if (server.filter(info -> info.getPublish().equals(subjects.publishes()))
                .isPresent()) {
            consumers.openSessions(
                    reader.clients(), subscriptions.values().stream().flatMap(List::stream), subjects);
        }
        subscriptions.forEach((name, rows) -> {
            Channel channel = Objects.requireNonNull(replica.state().channel(name));
            StoredConsumer.of(rows.stream().map(SubscriptionRow::toMember).toList(), null)
                    .forEach(consumer -> consumers.load(channel, consumer));
        });
    }

    private void check(ServerInfo server) throws SQLException {
        String clusterId = config.streaming().clusterId();
        if (!server.getClusterId().equals(clusterId)) {
            throw new SQLException("it belongs to cluster " + server.getClusterId() + ", and this is " + clusterId
                    + "; correct the cluster ID or the source");
        } else if (!server.getNodeId().isEmpty()) {
            throw new SQLException(
                    "it belongs to node " + server.getNodeId() + " of a cluster, whose durables and newest messages"
                            + " are in Raft logs; move them with \"stanchion import --sql SOURCE --raft-log DIRECTORY\"");
        }
    }

    /** @param last the last sequence that was used */
    private static void loadMessages(ChannelRow channel, long last, MessageCursor messages, ImportBatcher batcher)
            throws SQLException, IOException, InterruptedException {
        if (channel.name().isEmpty() || !QualifiedName.of(channel.name()).name().equals(channel.name())) {
            throw new SQLException(
                    "\"" + channel.name() + "\" is no valid name of a channel; correct it in table Channels");
        }
        StoredMessage next = messages.next(1);
        if (next == null) {
            add(MessageBatch.continuingAt(channel.name(), last + 1), batcher);
            return;
        }
        MessageBatch batch = new MessageBatch(channel.name(), 0);
        for (long expected = next.sequence(); expected <= last; expected++) {
            if (next == null || next.sequence() != expected) {
                throw new SQLException("channel " + channel.name() + " lacks message " + expected
                        + "; restore the database, or give up the earlier messages with \"UPDATE Channels SET maxseq = "
                        + last
                        + " WHERE id = " + channel.id() + "; DELETE FROM Messages WHERE id = " + channel.id()
                        + " AND seq < "
                        + expected + "\"");
            } else if (next.data().length > LargeMessageReference.DATA_BYTES_MAX) {
                throw new SQLException("message " + expected + " of channel " + channel.name() + " has "
                        + next.data().length + " bytes, and at most " + LargeMessageReference.DATA_BYTES_MAX
                        + " can be stored; delete it and the earlier messages of that channel from table Messages");
            } else if (!batch.hasCapacityFor(next)) {
                add(batch, batcher);
                batch = new MessageBatch(channel.name(), batch.lastNanos());
            }
            batch.add(next);
            next = messages.next(expected + 1);
        }
        add(batch, batcher);
    }

    private static void add(MessageBatch batch, ImportBatcher batcher) throws IOException, InterruptedException {
        batcher.add(batch.toCommand(), 1 + batch.messages(), reply -> {
            if (!reply.hasRestore() || reply.getRestore().getOutcome() != ImportReply.Outcome.DONE) {
                throw new IllegalStateException("a new database without limits has refused messages: " + reply);
            }
        });
    }
}
