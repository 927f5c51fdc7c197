package io.stanchion.node.sql;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.SetChannelLimitsProto;
import io.stanchion.proto.command.SetPatternLimitsProto;
import io.stanchion.proto.record.MachineRecord;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The tables that the mirror adds to the schema; nats-streaming-server ignores them. StanchionMirror has one row, which says who writes
 * the database. StanchionChannels tells a channel from an earlier one of the same name. Both also keep the limits that administrators have set.
 * A store also has StanchionHistory, with the last commit of each earlier origin. Only the methods that create tables commit.
 */
final class MirrorTables {
    private static final String FENCED = "another server has become its writer, or it was restored from a dump";

    private final SqlConnection connection;

    /**
     * The row of StanchionMirror.
     *
     * @param origin identifies the log that the database is a copy of
     * @param term of the leader that writes
     * @param writer identifies the only connection that may write
     * @param logIndex the database has the changes of all entries up to this one
     * @param checksum see {@link DatabaseSummary#checksum}
     */
    record State(long origin, long term, long writer, long logIndex, long checksum) {}

    MirrorTables(SqlConnection connection) {
        this.connection = connection;
    }

    /** Creates the tables if they are missing. */
    void create() throws SQLException {
        String limits = "limits " + connection.source().dialect().bytesType();
        create(
                "StanchionMirror",
                "id INTEGER PRIMARY KEY, origin BIGINT, term BIGINT, writer BIGINT, logindex BIGINT, checksum BIGINT, "
                        + limits);
        create("StanchionChannels", "id INTEGER PRIMARY KEY, channel BIGINT, " + limits);
    }

    /** Creates the table that only a store needs, if it is missing. */
    void createHistory() throws SQLException {
        create("StanchionHistory", "id BIGINT, logindex BIGINT");
    }

    /** "IF NOT EXISTS" would need the privilege to create tables even if the table exists. */
    private void create(String table, String columns) throws SQLException {
        try {
            connection.forEach("SELECT id FROM " + table + " WHERE 1 = 0", row -> {});
        } catch (SQLException missing) {
            connection.jdbc().rollback();
            String statement = "CREATE TABLE " + table + " (" + columns + ")";
            try {
                connection.update(statement);
            } catch (SQLException e) {
                throw new SQLException(
                        "cannot use table " + table + " of " + connection.source() + ": " + SqlSource.reason(e)
                                + "; let an administrator run \"" + statement + "\" and grant access to it",
                        e.getSQLState(),
                        e);
            }
        }
        connection.commit();
    }

    /** Reads the row and locks it. So this waits for a former writer that is about to commit. */
    Optional<State> lockState() throws SQLException {
        return readState(" FOR UPDATE");
    }

    Optional<State> state() throws SQLException {
        return readState("");
    }

    private Optional<State> readState(String locking) throws SQLException {
        return connection
                .list(
                        "SELECT origin, term, writer, logindex, checksum FROM StanchionMirror" + locking,
                        row -> new State(
                                row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5)))
                .stream()
                .findFirst();
    }

    /** Adds the row. Fails if another writer has added it meanwhile. */
    void addState(State state) throws SQLException {
        write(
                "INSERT INTO StanchionMirror (id, origin, term, writer, logindex, checksum) VALUES (1, ?, ?, ?, ?, ?)",
                state);
    }

    /** Replaces the row that {@link #lockState} has returned. */
    void replaceState(State state) throws SQLException {
        write("UPDATE StanchionMirror SET origin = ?, term = ?, writer = ?, logindex = ?, checksum = ?", state);
    }

    /** Records where an origin has ended, before its state is replaced. */
    void addToHistory(State last) throws SQLException {
        connection.update("INSERT INTO StanchionHistory (id, logindex) VALUES (?, ?)", last.origin, last.logIndex);
    }

    void clearHistory() throws SQLException {
        connection.update("DELETE FROM StanchionHistory");
    }

    /** Whether the database has had the changes of this origin up to this entry. A dump from before that commit has not. */
    boolean hasReached(long origin, long logIndex) throws SQLException {
        String sql = "SELECT logindex FROM StanchionMirror WHERE origin = " + origin
                + " UNION SELECT logindex FROM StanchionHistory WHERE id = " + origin;
        return connection.list(sql, row -> row.getLong(1)).stream().anyMatch(reached -> reached >= logIndex);
    }

    private void write(String sql, State state) throws SQLException {
        connection.update(sql, state.origin, state.term, state.writer, state.logIndex, state.checksum);
    }

    /**
     * The last statement of each transaction: records the progress, if this writer may still write. The rows that decide this stay locked
     * until the commit.
     *
     * @param formerChecksum as this writer has left it. A dump that is restored under an open connection names the same writer, and
     *     continuing on it would leave a gap
     */
    void fence(MirrorTarget target, long writer, long formerChecksum, long logIndex, long checksum)
            throws SQLException {
        String sql =
                "UPDATE StanchionMirror SET logindex = ?, checksum = ? WHERE id = 1 AND writer = ? AND checksum = ?";
        MirrorTarget.Store store = target.store();
        int rows = store == null
                ? connection.update(sql, logIndex, checksum, writer, formerChecksum)
                : connection.update(
                        sql + " AND EXISTS (SELECT 1 FROM StoreLock WHERE id = ? FOR UPDATE)",
                        logIndex,
                        checksum,
                        writer,
                        formerChecksum,
                        store.lockId());
        if (rows == 0) {
            throw new SQLException(FENCED);
        }
    }

    /** Checks, without writing, that the database is as the writer has left it. */
    void probe(long checksum) throws SQLException {
        if (!connection
                .list("SELECT checksum FROM StanchionMirror", row -> row.getLong(1))
                .contains(checksum)) {
            throw new SQLException(FENCED);
        }
    }

    /** The ID in the replicated state for each ID in Channels; 0 if it is not known yet. */
    Map<Integer, Long> channelIds() throws SQLException {
        Map<Integer, Long> ids = new HashMap<>();
        connection.forEach("SELECT id, channel FROM StanchionChannels", row -> ids.put(row.getInt(1), row.getLong(2)));
        return ids;
    }

    /** After the state was loaded from the database, its channels have new IDs. The mirror then finds them by name. */
    void forgetChannelIds() throws SQLException {
        connection.update("UPDATE StanchionChannels SET channel = 0");
        connection.update("DELETE FROM StanchionChannels WHERE id NOT IN (SELECT id FROM Channels)");
    }

    void putChannel(int id, ChannelChange channel) throws SQLException {
        SetChannelLimitsProto limits = SetChannelLimitsProto.newBuilder()
                .setChannel(channel.name())
                .setLimits(channel.ownLimits())
                .build();
        connection.update(
                connection.source().dialect().upsert("StanchionChannels", List.of("id"), List.of("channel", "limits")),
                id,
                channel.id(),
                limits.toByteArray());
    }

    void deleteChannel(int id) throws SQLException {
        connection.update("DELETE FROM StanchionChannels WHERE id = ?", id);
    }

    void putPatternLimits(List<SetPatternLimitsProto> limits) throws SQLException {
        MachineRecord record =
                MachineRecord.newBuilder().addAllPatternLimits(limits).build();
        connection.update("UPDATE StanchionMirror SET limits = ?", (Object) record.toByteArray());
    }

    /** The limits that administrators have set for patterns. */
    List<SetPatternLimitsProto> patternLimits() throws SQLException {
        List<SetPatternLimitsProto> all = new ArrayList<>();
        forEachLimits(
                "StanchionMirror",
                bytes -> all.addAll(MachineRecord.parseFrom(bytes).getPatternLimitsList()));
        return all;
    }

    /** The limits that administrators have set for single channels. */
    List<SetChannelLimitsProto> channelLimits() throws SQLException {
        List<SetChannelLimitsProto> all = new ArrayList<>();
        forEachLimits("StanchionChannels", bytes -> all.add(SetChannelLimitsProto.parseFrom(bytes)));
        all.removeIf(channel -> channel.getLimits().getSerializedSize() == 0);
        return all;
    }

    private interface LimitsParser {
        void parse(byte[] bytes) throws InvalidProtocolBufferException;
    }

    private void forEachLimits(String table, LimitsParser parser) throws SQLException {
        connection.forEach("SELECT limits FROM " + table + " WHERE limits IS NOT NULL", row -> {
            try {
                parser.parse(row.getBytes(1));
            } catch (InvalidProtocolBufferException e) {
                throw new SQLException(
                        "column limits of table " + table + " is corrupt; set it to NULL, and set the limits again", e);
            }
        });
    }
}
