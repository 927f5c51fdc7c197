package io.stanchion.node.sql;

import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.cluster.DataDirectoryRestorer;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.oldstore.StoredConsumer;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.filestore.ServerInfo;
import io.stanchion.raftsm.command.Command;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.ImportPhase;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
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
 *
 * <p>The directory may have the RocksDB of an earlier load or node. Its messages are reused, and the rest of its state is replaced. One thread
 * at a time calls {@link #follow} any number of times, then {@link #load} and {@link #finish}.
 */
public final class DirectoryLoader implements AutoCloseable {
    /** A long snapshot keeps the database from removing old versions of rows, which slows the active server down. */
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * A server that lost the database may have trimmed messages without committing that. The next active server usually trims them soon. If it
     * has not within this number of steps since the cache was opened, their channel is loaded again.
     */
    private static final int OVERTRIMMED_STEPS_MAX = 30;

    private final NodeConfig config;
    private final DataDirectoryRestorer directory;
    private final OfflineReplica replica;
    private long steps;

    /** The result of one step of a standby. */
    enum Step {
        UP_TO_DATE,
        /** More messages can be loaded at once. */
        BEHIND,
        /** The active server must change the database first. */
        WAITING
    }

    /** Opens or creates {@code root/db}. The caller deletes the other parts of a data directory before it loads anything. */
    public DirectoryLoader(NodeConfig config, Path root) throws IOException {
        this.config = config;
        directory = new DataDirectoryRestorer(config, root);
        replica = new OfflineReplica(
                root, config.streaming().encryption().derive(config.streaming().clusterId()));
    }

    /** Whether the database lacks a message that {@link #load} needs. Changes nothing. */
    boolean hasGaps(DatabaseSnapshot database) throws SQLException {
        MessageLoader messages = new MessageLoader(replica, database);
        messages.replaceOvertrimmed();
        return messages.hasGaps();
    }

    /** Loads only messages, for a limited time. After an {@link SQLException}, the loader can still be used. */
    Step follow(DatabaseSnapshot database) throws SQLException, IOException, InterruptedException {
        MessageLoader messages = begin(database);
        if (steps > OVERTRIMMED_STEPS_MAX) {
            messages.replaceOvertrimmed();
        }
        long beginNanos = System.nanoTime();
        if (!messages.load(() -> System.nanoTime() - beginNanos > STEP_NANOS)) {
            return Step.BEHIND;
        }
        return messages.hasOvertrimmed() ? Step.WAITING : Step.UP_TO_DATE;
    }

    /**
     * Loads the remaining messages, the sessions and the consumers.
     *
     * @param afterwards applied to the loaded state, which has no limits
     * @throws SQLException also if the database belongs to another cluster, or lacks messages
     */
    public void load(DatabaseSnapshot database, List<Command> afterwards)
            throws SQLException, IOException, InterruptedException {
        SqlReader reader = database.reader();
        List<ChannelRow> channels = reader.channels();
        MessageLoader messages = begin(database);
        messages.replaceOvertrimmed();
        messages.load(() -> false);
        Map<String, List<SubscriptionRow>> subscriptions = new LinkedHashMap<>();
        for (ChannelRow channel : channels) {
            List<SubscriptionRow> rows = reader.subscriptions(channel);
            subscriptions.put(channel.name(), rows);
            long last =
                    rows.stream().mapToLong(row -> row.state().getLastSent()).reduce(channel.lastSequence(), Math::max);
            messages.continueAfter(channel, last);
        }
        replica.setClock(nowNanos()); // before max_age applies
        loadConsumers(reader, subscriptions);
        afterwards.forEach(replica::apply);
    }

    /** Closes this loader, and adds a Raft log to what it has loaded. No node starts with the directory before that. */
    public void finish() throws IOException, InterruptedException {
        // The database does not say when a channel was last used, so its inactivity begins now.
        long activeNanos = replica.newEffectCollector().activeNanos();
        replica.state().channels().forEach(channel -> channel.touch(activeNanos));
        replica.state().markRestored(nowNanos());
        replica.endEntry();
        OfflineDatabaseReader.Content content = replica.content();
        replica.close();
        directory.createAround(content);
    }

    private MessageLoader begin(DatabaseSnapshot database) throws SQLException, IOException {
        Optional<ServerInfo> server = database.reader().serverInfo();
        if (server.isPresent()) {
            check(server.get());
        }
        if (steps++ == 0) {
            replica.setClock(nowNanos());
            keepOnlyMessages();
        }
        // The clock of an earlier writer may have been ahead. Nothing expires, because the replica has no limits now.
        replica.setClock(Math.max(nowNanos(), database.reader().newestTimestampNanos()));
        return new MessageLoader(replica, database);
    }

    private static long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    /** Outdated limits would delete messages that the database keeps. */
    private void keepOnlyMessages() throws IOException {
        MachineState state = replica.state();
        if (state.importPhase() == ImportPhase.AWAITED) {
            throw new IOException("it waits for an import that may have ended");
        }
        EffectCollector out = replica.newEffectCollector();
        OwnLimitsProto none = OwnLimitsProto.getDefaultInstance();
        state.patternLimits().byPattern().keySet().forEach(pattern -> state.limit(pattern, none, true));
        state.configure(ReplicatedSettings.NONE, out);
        for (Channel channel : state.channels()) {
            state.limit(channel, none, out);
            List.copyOf(channel.consumers()).forEach(state.subscriptions()::remove);
        }
        List.copyOf(state.sessionTable().all()).forEach(session -> state.closeSession(session, out));
        replica.endEntry();
    }

    private void loadConsumers(SqlReader reader, Map<String, List<SubscriptionRow>> subscriptions) throws SQLException {
        StanSubjects subjects = new StanSubjects(
                config.streaming().clusterId(), config.streaming().discoverPrefix());
        ConsumerLoader consumers = new ConsumerLoader(replica.state(), replica.newEffectCollector());
        // Versions before 0.25 may have told their clients other subjects.
        if (reader.serverInfo()
                .filter(info -> info.getPublish().equals(subjects.publishes()))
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

    /** Keeps the loaded messages for the next loader. */
    @Override
    public void close() throws IOException {
        replica.close();
    }
}
