package io.stanchion.node.sql;

import io.stanchion.proto.filestore.SubState;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A summary of the channels and subscriptions in a database. Reading it costs a few index lookups for each channel, and no scan of messages. */
final class DatabaseSummary {
    private static final String CHANNELS = "SELECT id, name, maxseq, deleted,"
            + " (SELECT seq FROM Messages m WHERE m.id = c.id ORDER BY seq LIMIT 1),"
            + " (SELECT seq FROM Messages m WHERE m.id = c.id ORDER BY seq DESC LIMIT 1),"
            + " (SELECT timestamp FROM Messages m WHERE m.id = c.id ORDER BY seq DESC LIMIT 1)"
            + " FROM Channels c";

    /** For one query, so that it stays within the timeout of the connection. */
    private static final int COUNTED_MESSAGES_MAX = 100_000;

    private final Map<Integer, MirroredChannel> channels = new HashMap<>();
    private final List<MirroredChannel> deleted = new ArrayList<>();
    private int lastId;

    private DatabaseSummary() {}

    /** Reads in the open transaction. Nobody may write meanwhile, unless that transaction reads a snapshot. */
    static DatabaseSummary scan(SqlConnection connection) throws SQLException {
        DatabaseSummary content = new DatabaseSummary();
        connection.forEach(CHANNELS, content::addChannel);
        connection.forEach(
                "SELECT id, subid, lastsent, proto FROM Subscriptions WHERE NOT deleted",
                row -> content.add(
                        row.getInt(1), hash(row.getLong(2), row.getLong(3), Arrays.hashCode(row.getBytes(4)))));
        connection.forEach(
                "SELECT s.id, p.subid, p.pending, p.acks FROM SubsPending p JOIN Subscriptions s ON s.subid = p.subid",
                row -> content.add(row.getInt(1), pendingChecksum(row)));
        return content;
    }

    private void addChannel(ResultSet row) throws SQLException {
        boolean isEmpty = row.getLong(6) == 0;
        long last = isEmpty ? row.getLong(3) : row.getLong(6);
        MirroredChannel channel =
                new MirroredChannel(row.getInt(1), row.getString(2), isEmpty ? last + 1 : row.getLong(5), last);
        channel.scannedTimestampNanos = row.getLong(7);
        lastId = Math.max(lastId, channel.id);
        if (row.getBoolean(4)) {
            deleted.add(channel);
        } else {
            channels.put(channel.id, channel);
        }
    }

    private void add(int channelId, long checksum) {
        MirroredChannel channel = channels.get(channelId);
        if (channel != null) {
            channel.subscriptionsChecksum += checksum;
        }
    }

    /** Counts the sequences in a JSON array. The mirror writes no other kind of row, so any other row makes the checksum differ. */
    private static long pendingChecksum(ResultSet row) throws SQLException {
        byte[] pending = row.getBytes(3);
        if (pending == null || pending.length <= "[]".length() || row.getBytes(4) != null) {
            return 1;
        }
        long count = 1;
        for (byte character : pending) {
            count += character == ',' ? 1 : 0;
        }
        return count * hash(row.getLong(2));
    }

    /** What a scan adds to the checksum for this subscription. */
    static long checksum(SubscriptionRow row) {
        SubState state = row.state();
        return hash(state.getId(), state.getLastSent(), Arrays.hashCode(state.toByteArray()))
                + row.pending().size() * hash(state.getId());
    }

    static long hash(long... values) {
        long hash = 1;
        for (long value : values) {
            hash = (hash ^ value) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }

    /**
     * Covers the names and sequence ranges of channels, and the subscriptions. The mirror stores it with each transaction, so a difference
     * shows that another program has written since. It does not cover payloads.
     */
    long checksum() {
        return channels.values().stream().mapToLong(MirroredChannel::checksum).sum();
    }

    /**
     * Whether messages are missing between the first and the last one of a channel. Unlike the summary, this scans the messages.
     *
     * @param skipped by the name of a channel, the last message that need not be scanned
     */
    boolean hasGaps(SqlConnection connection, Map<String, Long> skipped) throws SQLException {
        for (MirroredChannel channel : channels.values()) {
            long begin = Math.max(channel.first, skipped.getOrDefault(channel.name, 0L) + 1);
            for (long first = begin; first <= channel.last; first += COUNTED_MESSAGES_MAX) {
                long end = Math.min(channel.last + 1, first + COUNTED_MESSAGES_MAX);
                String sql = "SELECT COUNT(*) FROM Messages WHERE id = " + channel.id + " AND seq >= " + first
                        + " AND seq < " + end;
                if (connection.list(sql, row -> row.getLong(1)).get(0) < end - first) {
                    return true;
                }
            }
        }
        return false;
    }

    Collection<MirroredChannel> channels() {
        return channels.values();
    }

    /** The channels that are marked as deleted, and may still have messages. */
    List<MirroredChannel> deleted() {
        return deleted;
    }

    /** The greatest ID in Channels; 0 if there is none. */
    int lastId() {
        return lastId;
    }
}
