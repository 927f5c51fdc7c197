package io.stanchion.node.sql;

import io.stanchion.proto.filestore.SubState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.store.MessageReader;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes a {@link MirrorBacklog} in transactions of limited size, and keeps track of what the database has. After each transaction the database is
 * one that nats-streaming-server can start from. It never commits, and must be discarded after a failure.
 */
final class BacklogWriter {
    private final SqlConnection connection;
    private final MirrorTables tables;
    private final SqlRowWriter rows;
    private final MirrorMessageWriter messages;

    /** By their IDs in the replicated state. */
    private final Map<Long, MirroredChannel> channels = new HashMap<>();

    /** Marked as deleted. Their messages are deleted with the budget that other work leaves. */
    private final Queue<MirroredChannel> deleted = new ArrayDeque<>();

    private int lastChannelId;
    private long checksum;

    /** Null until they were written through this connection. */
    private @Nullable PatternLimits patternLimits;

    BacklogWriter(SqlConnection connection, SqlRowWriter rows, MessageReader reader) {
        this.connection = connection;
        this.rows = rows;
        tables = new MirrorTables(connection);
        messages = new MirrorMessageWriter(connection, rows, reader);
    }

    /** @param byId the channels of the content, by their IDs in the replicated state */
    void begin(DatabaseSummary content, Map<Long, MirroredChannel> byId) {
        channels.putAll(byId);
        deleted.addAll(content.deleted());
        lastChannelId = content.lastId();
        checksum = content.checksum();
    }

    /** The {@link DatabaseSummary#checksum} after all statements so far. */
    long checksum() {
        return checksum;
    }

    boolean hasConsumer(long channelId, long consumerId) {
        MirroredChannel channel = channels.get(channelId);
        return channel != null && channel.consumers.containsKey(consumerId);
    }

    boolean hasWork(MirrorBacklog backlog) {
        backlog.channels.values().removeIf(channel -> !backlog.isComplete && isStored(channel));
        return !backlog.isEmpty() || !deleted.isEmpty() || !backlog.patternLimits.equals(patternLimits);
    }

    private boolean isStored(ChannelChange channel) {
        MirroredChannel stored = channels.get(channel.id());
        return stored != null
                && stored.first == channel.first()
                && stored.last == channel.last()
                && stored.deleted.equals(channel.deleted())
                && channel.ownLimits().equals(stored.ownLimits)
                && channel.consumers().isEmpty();
    }

    /** Writes as much as fits into one transaction, and removes that from the backlog. */
    void write(MirrorBacklog backlog) throws SQLException {
        messages.beginTransaction();
        deleteChannels(backlog);
        List<ChannelChange> finished = new ArrayList<>();
        for (ChannelChange channel : backlog.channels.values()) {
            if (writeChannel(channel)) {
                finished.add(channel);
            }
        }
        boolean isAllFinished = finished.size() == backlog.channels.size();
        if (backlog.isComplete && isAllFinished) {
            deleteAllSessions();
            backlog.isComplete = false;
        }
        if (!backlog.isComplete) {
            writeConsumers(finished);
            writeSessions(backlog);
            finished.forEach(channel -> backlog.channels.remove(channel.id()));
        }
        if (!isAllFinished) {
            rotate(backlog.channels);
        }
        if (!backlog.patternLimits.equals(patternLimits)) {
            tables.putPatternLimits(backlog.patternLimits.toProto());
            patternLimits = backlog.patternLimits;
        }
        purgeDeleted();
        rows.flush();
    }

    /** Lets another channel have the budget first, so that a busy one does not starve the others. */
    private static void rotate(Map<Long, ChannelChange> waiting) {
        long first = waiting.keySet().iterator().next();
        waiting.put(first, waiting.remove(first));
    }

    private void deleteChannels(MirrorBacklog backlog) throws SQLException {
        if (backlog.isComplete) {
            channels.keySet().stream()
                    .filter(id -> !backlog.channels.containsKey(id))
                    .forEach(backlog.deletedChannels::add);
        }
        for (long id : backlog.deletedChannels) {
            MirroredChannel stored = channels.remove(id);
            if (stored != null) {
                checksum -= stored.checksum();
                connection.update("UPDATE Channels SET deleted = TRUE WHERE id = ?", stored.id);
                connection.update(
                        "DELETE FROM SubsPending WHERE subid IN (SELECT subid FROM Subscriptions WHERE id = ?)",
                        stored.id);
                connection.update("DELETE FROM Subscriptions WHERE id = ?", stored.id);
                tables.deleteChannel(stored.id);
                deleted.add(stored);
            }
        }
        backlog.deletedChannels.clear();
    }

    private void purgeDeleted() throws SQLException {
        for (MirroredChannel channel = deleted.peek();
                channel != null && messages.tryDeleteBefore(channel.last + 1, channel);
                channel = deleted.peek()) {
            rows.deleteChannel(deleted.remove().id);
        }
    }

    /** Returns whether the database has all its messages now. */
    private boolean writeChannel(ChannelChange channel) throws SQLException {
        MirroredChannel stored = channels.get(channel.id());
        if (stored == null) {
            stored = new MirroredChannel(++lastChannelId, channel.name(), 1, 0);
            rows.putChannels(List.of(stored.row()));
            channels.put(channel.id(), stored);
        } else {
            checksum -= stored.checksum();
        }
        if (!channel.ownLimits().equals(stored.ownLimits)) {
            tables.putChannel(stored.id, channel);
            stored.ownLimits = channel.ownLimits();
        }
        boolean isFinished = messages.copy(channel, stored);
        checksum += stored.checksum();
        return isFinished;
    }

    private void deleteAllSessions() throws SQLException {
        rows.deleteAllSubscriptions();
        rows.deleteAllClients();
        for (MirroredChannel stored : channels.values()) {
            addToChecksum(stored, -stored.subscriptionsChecksum);
            stored.consumers.clear();
        }
    }

    private void writeConsumers(Collection<ChannelChange> finished) throws SQLException {
        Map<Long, SubscriptionRow> gone = new HashMap<>();
        List<SubscriptionRow> present = new ArrayList<>();
        for (ChannelChange channel : finished) {
            MirroredChannel stored = Objects.requireNonNull(channels.get(channel.id()));
            channel.consumers().forEach((id, members) -> {
                forgetConsumer(stored, id, gone);
                rememberConsumer(stored, id, members);
                members.forEach(row -> present.add(new SubscriptionRow(stored.id, row.state(), row.pending())));
            });
        }
        present.forEach(row -> gone.remove(row.state().getId()));
        rows.deleteSubscriptions(gone.values());
        rows.putSubscriptions(present);
    }

    private void forgetConsumer(MirroredChannel stored, long consumerId, Map<Long, SubscriptionRow> gone) {
        for (MirroredChannel.Subscription former : stored.consumers.getOrDefault(consumerId, List.of())) {
            addToChecksum(stored, -former.checksum());
            SubState key = SubState.newBuilder().setId(former.id()).build();
            gone.put(former.id(), new SubscriptionRow(stored.id, key, SequenceRanges.EMPTY));
        }
        stored.consumers.remove(consumerId);
    }

    private void rememberConsumer(MirroredChannel stored, long consumerId, List<SubscriptionRow> members) {
        for (SubscriptionRow row : members) {
            MirroredChannel.Subscription member =
                    new MirroredChannel.Subscription(row.state().getId(), DatabaseSummary.checksum(row));
            stored.consumers
                    .computeIfAbsent(consumerId, id -> new ArrayList<>(1))
                    .add(member);
            addToChecksum(stored, member.checksum());
        }
    }

    private void addToChecksum(MirroredChannel stored, long ofSubscriptions) {
        stored.subscriptionsChecksum += ofSubscriptions;
        checksum += ofSubscriptions;
    }

    private void writeSessions(MirrorBacklog backlog) throws SQLException {
        rows.deleteClients(backlog.deletedClients);
        if (!backlog.clients.isEmpty()) {
            rows.putClients(backlog.clients.values());
        }
        backlog.deletedClients.clear();
        backlog.clients.clear();
    }
}
