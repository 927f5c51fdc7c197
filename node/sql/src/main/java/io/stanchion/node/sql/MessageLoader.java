package io.stanchion.node.sql;

import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.node.oldstore.MessageBatch;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ChannelImport;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Makes the channels and messages of a replica equal to those of one snapshot of a database, and reads only the messages that the replica lacks.
 *
 * <p>If both have a message with the same channel name, sequence and timestamp, they also agree on the earlier messages of that channel, as two
 * Raft logs do. A server that uses a sequence again, or creates a channel again, does so at another nanosecond.
 */
final class MessageLoader {
    private final OfflineReplica replica;
    private final DatabaseSnapshot database;
    private final List<MirroredChannel> channels;

    /** By the name of each channel that stays in the replica, the last sequence on which both agree. */
    private final Map<String, Long> shared = new HashMap<>();

    /** The channels that stay, although the replica has trimmed messages that the database still has. */
    private final List<String> overtrimmed = new ArrayList<>();

    /** @param followsNanos timestamp of the message before {@code first}; 0 if there is none */
    private record Missing(ChannelRow channel, long first, long followsNanos) {}

    /** Compares the two, and changes nothing. */
    MessageLoader(OfflineReplica replica, DatabaseSnapshot database) throws SQLException {
        this.replica = replica;
        this.database = database;
        channels = database.summary().channels().stream()
                .sorted(Comparator.comparingInt(channel -> channel.id))
                .toList();
        for (MirroredChannel stored : channels) {
            if (stored.name.isEmpty() || !QualifiedName.of(stored.name).name().equals(stored.name)) {
                throw new SQLException(
                        "\"" + stored.name + "\" is no valid name of a channel; correct it in table Channels");
            }
            Channel cached = replica.state().channel(stored.name);
            long last = cached == null ? -1 : lastShared(cached, stored);
            if (cached != null && last >= 0) {
                shared.put(stored.name, last);
                if (cached.first() > stored.first) {
                    overtrimmed.add(stored.name);
                }
            }
        }
    }

    /** A binary search that tries the newest message first. Returns -1 if the channels have nothing in common. */
    private long lastShared(Channel cached, MirroredChannel stored) throws SQLException {
        if (stored.isEmpty()) {
            return cached.first() == stored.first && cached.last() == stored.last ? stored.last : -1;
        }
        long found = -1;
        long low = Math.max(cached.first(), stored.first);
        long high = Math.min(cached.last(), stored.last);
        for (long sequence = high; low <= high; sequence = (low + high) >>> 1) {
            if (isSame(cached, stored, sequence)) {
                found = sequence;
                low = sequence + 1;
            } else {
                high = sequence - 1;
            }
        }
        return found;
    }

    /** A load adjusts timestamps that go back a little, but remembers the original of the last one. */
    private boolean isSame(Channel cached, MirroredChannel stored, long sequence) throws SQLException {
        long nanos = sequence == stored.last
                ? stored.scannedTimestampNanos
                : database.reader().timestampNanos(stored.id, sequence);
        return (sequence == cached.restored().getUntil()
                        && nanos == cached.restored().getNanos())
                || nanos == replica.timestampNanos(cached, sequence);
    }

    /** Whether a channel will still lack its oldest messages after {@link #load}, which can only append. */
    boolean hasOvertrimmed() {
        return !overtrimmed.isEmpty();
    }

    /** Lets {@link #load} replace such channels completely. */
    void replaceOvertrimmed() {
        overtrimmed.forEach(shared::remove);
        overtrimmed.clear();
    }

    /** Whether the database lacks one of the messages that {@link #load} needs. */
    boolean hasGaps() throws SQLException {
        return database.hasGaps(shared);
    }

    /**
     * Call it once. The replica must have no limits and no consumers. After an {@link SQLException}, another loader can continue.
     *
     * @return false if the time was up first
     */
    boolean load(BooleanSupplier isTimeUp) throws SQLException, IOException, InterruptedException {
        deleteUnshared();
        List<Missing> missing = new ArrayList<>();
        for (MirroredChannel stored : channels) {
            ChannelRow row = new ChannelRow(stored.id, stored.name, stored.last, 0, 0, 0);
            Channel cached = replica.state().channel(stored.name);
            if (cached == null) {
                missing.add(new Missing(row, stored.first, 0));
            } else {
                trim(cached, stored.first);
                if (cached.last() < stored.last) {
                    missing.add(new Missing(
                            row, cached.last() + 1, cached.restored().getNanos()));
                }
            }
        }
        // A channel that grows faster than it is loaded must not starve the others.
        missing.sort(Comparator.comparingLong(each -> each.channel.lastSequence() - each.first));
        try (ImportBatcher batcher = new ImportBatcher(replica)) {
            boolean isFinished = true;
            try {
                for (int i = 0; i < missing.size() && isFinished; i++) {
                    isFinished = !isTimeUp.getAsBoolean() && append(missing.get(i), batcher, isTimeUp);
                }
            } catch (SQLException e) {
                batcher.flush(); // its thread must not use the replica any more
                throw e;
            }
            batcher.flush();
            return isFinished;
        }
    }

    private void deleteUnshared() throws IOException {
        MachineState state = replica.state();
        EffectCollector out = replica.newEffectCollector();
        boolean isTruncated = false;
        for (Channel cached : List.copyOf(state.channels())) {
            Long last = shared.get(cached.name());
            if (last == null) {
                state.deleteChannel(cached, out);
            } else {
                isTruncated |= last < cached.last();
                new ChannelImport(state, cached, out).resumeAfter(last);
            }
        }
        replica.endEntry();
        if (isTruncated) {
            replica.reopen();
        }
    }

    private void trim(Channel cached, long first) {
        while (cached.first() < first) {
            new ChannelImport(replica.state(), cached, replica.newEffectCollector()).deleteBefore(first);
            replica.endEntry();
        }
    }

    private boolean append(Missing missing, ImportBatcher batcher, BooleanSupplier isTimeUp)
            throws SQLException, IOException, InterruptedException {
        ChannelRow channel = missing.channel;
        if (missing.first > channel.lastSequence()) {
            add(MessageBatch.continuingAt(channel.name(), missing.first), batcher);
            return true;
        }
        MessageCursor messages = database.messages(channel);
        MessageBatch batch = new MessageBatch(channel.name(), missing.followsNanos);
        for (long expected = missing.first; expected <= channel.lastSequence(); expected++) {
            StoredMessage next = messages.next(expected);
            if (next == null || next.sequence() != expected) {
                throw gap(channel, expected, channel.lastSequence());
            } else if (next.data().length > LargeMessageReference.DATA_BYTES_MAX) {
                throw new SQLException("message " + expected + " of channel " + channel.name() + " has "
                        + next.data().length + " bytes, and at most " + LargeMessageReference.DATA_BYTES_MAX
                        + " can be stored; delete it and the earlier messages of that channel from table Messages");
            } else if (!batch.hasCapacityFor(next)) {
                add(batch, batcher);
                if (isTimeUp.getAsBoolean()) {
                    return false;
                }
                batch = new MessageBatch(channel.name(), batch.lastNanos());
            }
            batch.add(next);
        }
        add(batch, batcher);
        return true;
    }

    /** After {@link #load}: lets a channel continue behind the last sequence that any table knows. Only an empty channel may skip some. */
    void continueAfter(ChannelRow channel, long last) throws SQLException {
        Channel cached = Objects.requireNonNull(replica.state().channel(channel.name()));
        if (cached.last() < last) {
            if (cached.first() <= cached.last()) {
                throw gap(channel, cached.last() + 1, last);
            }
            trim(cached, last + 1);
        }
    }

    private static SQLException gap(ChannelRow channel, long sequence, long last) {
        return new SQLException("channel " + channel.name() + " lacks message " + sequence
                + "; restore the database, or give up the earlier messages with \"UPDATE Channels SET maxseq = " + last
                + " WHERE id = " + channel.id() + "; DELETE FROM Messages WHERE id = " + channel.id() + " AND seq < "
                + sequence + "\"");
    }

    private static void add(MessageBatch batch, ImportBatcher batcher) throws IOException, InterruptedException {
        batcher.add(batch.toCommand(), 1 + batch.messages(), reply -> {
            if (!reply.hasRestore() || reply.getRestore().getOutcome() != ImportReply.Outcome.DONE) {
                throw new IllegalStateException("a replica without limits has refused messages: " + reply);
            }
        });
    }
}
