package io.stanchion.node.sql;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.oldstore.PayloadCipher;
import io.stanchion.node.oldstore.StoredMessage;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the messages of one channel in order, in pages of bounded size. It holds nothing open in the database. For one thread. */
public final class MessageCursor {
    private static final int PAGE_ROWS_MAX = 2_000;

    /** A larger message is a page of its own. */
    private static final int PAGE_BYTES_MAX = 4 << 20;

    /** A driver may receive a row as hex digits, and it is copied to parse, decrypt and send it, while the previous one is still in use. */
    private static final int HEAP_BYTES_PER_BYTE = 12;

    /** Most cursors are asked for the first message only. */
    private static final int FIRST_PAGE_ROWS = 8;

    private final SqlReader reader;
    private final ChannelRow channel;
    private final @Nullable PayloadCipher cipher;
    private final Deque<Row> page = new ArrayDeque<>();
    private int pageRows = FIRST_PAGE_ROWS;
    private long next = 1;
    private boolean isKeyRight;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Row(long sequence, byte[] data) {}

    MessageCursor(SqlReader reader, ChannelRow channel, String passphrase) {
        this.reader = reader;
        this.channel = channel;
        cipher = passphrase.isEmpty() ? null : PayloadCipher.ofChannel(passphrase, channel.name());
    }

    /**
     * Returns the next message that has at least this sequence, decrypted; null if there is none.
     *
     * @throws SQLDataException if that row is corrupt. The next call continues behind it
     */
    public @Nullable StoredMessage next(long sequence) throws SQLException {
        next = Math.max(next, sequence);
        while (!page.isEmpty() && page.element().sequence < next) {
            page.remove();
        }
        if (page.isEmpty() && next <= channel.lastSequence()) {
            readPage();
        }
        Row row = page.poll();
        if (row == null) {
            return null;
        }
        next = row.sequence + 1;
        return decrypt(parse(row));
    }

    private void readPage() throws SQLException {
        String sql = "SELECT seq, data FROM Messages WHERE id = ? AND seq >= ? AND seq <= ? ORDER BY seq";
        try (PreparedStatement statement = reader.prepare(sql, channel.id(), next, endOfPage());
                ResultSet row = statement.executeQuery()) {
            while (row.next()) {
                page.add(new Row(row.getLong(1), Objects.requireNonNullElse(row.getBytes(2), new byte[0])));
            }
        }
        pageRows = PAGE_ROWS_MAX;
    }

    /** The sizes are read first, because a driver holds all rows of a result in memory. */
    private long endOfPage() throws SQLException {
        String sql = "SELECT seq, size FROM Messages WHERE id = ? AND seq >= ? ORDER BY seq LIMIT " + pageRows;
        try (PreparedStatement statement = reader.prepare(sql, channel.id(), next);
                ResultSet row = statement.executeQuery()) {
            long end = 0;
            long bytes = 0;
            while (row.next()) {
                bytes += row.getLong(2);
                if (end > 0 && bytes > PAGE_BYTES_MAX) {
                    break;
                }
                end = row.getLong(1);
                checkHeap(end, row.getLong(2));
            }
            return end;
        }
    }

    /** Rows are read by tools, and before a node serves clients, so they may take the whole heap. */
    private void checkHeap(long sequence, long bytes) throws SQLException {
        long heapBytes = MemoryPlan.ofWholeHeap().totalBytes();
        if (bytes > heapBytes / HEAP_BYTES_PER_BYTE) {
            long neededMegabytes = (long) (MemoryPlan.XMX_FACTOR * HEAP_BYTES_PER_BYTE * ((bytes >> 20) + 1));
            throw new SQLException(describe(sequence) + " has " + bytes + " bytes, too many for a heap of "
                    + (heapBytes >> 20) + " MB; set STANCHION_HEAP to at least " + neededMegabytes + "m");
        }
    }

    private StoredMessage parse(Row row) throws SQLDataException {
        StoredMessage message;
        try {
            message = StoredMessage.parse(row.data, row.data.length);
        } catch (IOException e) {
            throw new SQLDataException(describe(row.sequence) + " is corrupt", e);
        }
        if (message.sequence() != row.sequence) {
            throw new SQLDataException(describe(row.sequence) + " is corrupt");
        }
        return message;
    }

    private StoredMessage decrypt(StoredMessage message) throws SQLException {
        if (cipher == null) {
            return message;
        }
        try {
            StoredMessage plain = message.with(cipher.decrypt(message.data()));
            isKeyRight |= PayloadCipher.looksEncrypted(message.data());
            return plain;
        } catch (GeneralSecurityException e) {
            String failure = describe(message.sequence()) + " cannot be decrypted";
            throw isKeyRight
                    ? new SQLDataException(failure, e)
                    : new SQLException(failure + " with this key; is it the key of the server that wrote it?", e);
        }
    }

    private String describe(long sequence) {
        return "message " + sequence + " of channel " + channel.name();
    }
}
