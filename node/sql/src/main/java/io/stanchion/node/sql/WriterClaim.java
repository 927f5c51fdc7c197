package io.stanchion.node.sql;

import io.stanchion.node.sql.MirrorTables.State;
import io.stanchion.raftsm.store.MessageReader;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Makes a leader the only writer of a database, after checking that the database is an earlier copy of the leader's state. One instance serves
 * all connections of a term.
 */
final class WriterClaim {
    private final MirrorTarget target;
    private final MessageReader messages;
    private final long term;
    private final long firstIndex;
    private final long firstWriter = new SecureRandom().nextLong() >>> 2;
    private long writer = firstWriter;

    /**
     * @param writer for {@link MirrorTables#fence}
     * @param logIndex that the database has reached
     * @param channels of the content, by their IDs in the replicated state
     */
    record Granted(long writer, long logIndex, DatabaseSummary content, Map<Long, MirroredChannel> channels) {}

    /** @param firstIndex of the first entry of the term */
    WriterClaim(MirrorTarget target, MessageReader messages, long term, long firstIndex) {
        this.target = target;
        this.messages = messages;
        this.term = term;
        this.firstIndex = firstIndex;
    }

    long term() {
        return term;
    }

    /**
     * Fences all earlier connections once the caller commits.
     *
     * @param state the complete state
     * @throws MirrorConflictException if the database is not an earlier copy
     */
    Granted claim(SqlConnection connection, MirrorBacklog state) throws SQLException {
        MirrorTarget.Store store = target.store();
        long origin = store == null ? state.originNanos : store.origin();
        MirrorTables tables = new MirrorTables(connection);
        Optional<State> found = tables.lockState();
        if (found.isEmpty() && !new Schema(target.source(), connection.jdbc()).isEmpty()) {
            throw new MirrorConflictException("holds data that no mirror has written");
        }
        DatabaseSummary content = DatabaseSummary.scan(connection);
        if (found.isPresent()) {
            check(found.get(), origin, content);
        }
        Map<Long, MirroredChannel> channels = match(content, tables.channelIds(), state);
        State claimed =
                new State(origin, term, ++writer, found.map(State::logIndex).orElse(-1L), content.checksum());
        if (found.isPresent()) {
            tables.replaceState(claimed);
        } else {
            tables.addState(claimed);
        }
        return new Granted(writer, claimed.logIndex(), content, channels);
    }

    private void check(State found, long origin, DatabaseSummary content) throws MirrorConflictException {
        boolean isOfThisTerm = found.writer() > firstWriter && found.writer() <= writer;
        if (found.origin() != origin) {
            throw new MirrorConflictException(
                    "is the copy of other data, such as an earlier cluster with this ID, or this one before a restore");
        } else if (!isOfThisTerm && (found.term() >= term || found.logIndex() >= firstIndex)) {
            throw new MirrorConflictException("is ahead of this node: it has entry " + found.logIndex() + " from term "
                    + found.term() + ", and term " + term + " began at entry " + firstIndex);
        } else if (found.checksum() != content.checksum()) {
            throw new MirrorConflictException("was changed by another program");
        }
    }

    /** A channel whose ID is known and that the state does not have was deleted since. */
    private Map<Long, MirroredChannel> match(DatabaseSummary content, Map<Integer, Long> ids, MirrorBacklog state)
            throws MirrorConflictException {
        Map<String, Long> byName = new HashMap<>();
        state.channels.values().forEach(channel -> byName.put(channel.name(), channel.id()));
        Map<Long, MirroredChannel> matched = new HashMap<>();
        for (MirroredChannel stored : content.channels()) {
            long known = ids.getOrDefault(stored.id, 0L);
            long id = known != 0 ? known : byName.getOrDefault(stored.name, 0L);
            ChannelChange channel = state.channels.get(id);
            if (id == 0 || matched.put(id, stored) != null || (channel != null && !isEarlierCopy(stored, channel))) {
                throw new MirrorConflictException("has other messages in channel " + stored.name + " than this node");
            }
        }
        return matched;
    }

    /** A node that was started from an old copy of its directory gives the same sequences to other messages. Their timestamps tell them apart. */
    private boolean isEarlierCopy(MirroredChannel stored, ChannelChange channel) {
        if (!stored.name.equals(channel.name()) || stored.last > channel.last()) {
            return false;
        }
        if (target.isStore() || stored.isEmpty()) {
            return true; // a cache may have adjusted the timestamps that it has loaded
        }
        long timestampNanos = messages.timestampOf(channel.id(), stored.last);
        return timestampNanos == 0 || timestampNanos == stored.scannedTimestampNanos;
    }
}
