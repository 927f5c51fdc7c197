package io.stanchion.node.sql;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.raftsm.store.WaitingReader;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds and deletes the messages of channels, within a budget for each transaction. Wherever the budget ends, the messages of a channel have no
 * gap except for deleted ones, and its last sequence has not gone back.
 */
final class MirrorMessageWriter {
    private static final long ADDED_BYTES_MAX = 4 << 20;
    private static final int DELETED_ROWS_MAX = 20_000;

    /** What a row costs besides its payload. */
    private static final int ROW_BYTES = 256;

    /** What a wait for object storage costs. */
    private static final int FETCH_BYTES = 128 << 10;

    private final SqlConnection connection;
    private final SqlRowWriter rows;
    private final MessageReader messages;
    private long bytesLeft;
    private long deletionsLeft;
    private boolean mayFetch;

    private record Message(long sequence, long timestampNanos, ByteString record) {}

    /** Stops a read. Its range is chosen by the average size of the messages, so the rest of it may be gigabytes. */
    private static final class EndOfPage extends RuntimeException {
        EndOfPage() {
            super(null, null, false, false);
        }
    }

    MirrorMessageWriter(SqlConnection connection, SqlRowWriter rows, MessageReader messages) {
        this.connection = connection;
        this.rows = rows;
        this.messages = new WaitingReader(messages, this::tryAwait);
    }

    /** After one fetch has timed out (one second), a transaction continues only with the channels that need no object storage. */
    private boolean tryAwait(NotFetchedException miss) {
        if (mayFetch) {
            bytesLeft -= FETCH_BYTES;
            mayFetch = miss.await("", MirrorMessageWriter.class);
        }
        return mayFetch;
    }

    void beginTransaction() {
        bytesLeft = ADDED_BYTES_MAX;
        deletionsLeft = DELETED_ROWS_MAX;
        mayFetch = true;
    }

    /**
     * Returns whether the database now has exactly the wanted messages. If a later entry has trimmed some of them meanwhile, it has not: the
     * older messages must stay until those that replace them are written.
     */
    boolean copy(ChannelChange wanted, MirroredChannel stored) throws SQLException {
        if (stored.last + 1 < wanted.first() && !trySkip(wanted, stored)) {
            return false;
        }
        while (stored.last < wanted.last()) {
            long next = wanted.deleted().nextAbsent(stored.last + 1);
            if (next > wanted.last()) {
                stored.last = wanted.last();
                break;
            }
            List<Message> page = read(wanted, next);
            if (page.isEmpty()) {
                return false;
            }
            add(page, stored);
        }
        deleteSingleMessages(wanted, stored);
        return tryDeleteBefore(wanted.first(), stored);
    }

    /** See {@link SqlRowWriter#addPlaceholder}. */
    private void deleteSingleMessages(ChannelChange wanted, MirroredChannel stored) throws SQLException {
        SequenceRanges deleted = wanted.deleted();
        for (int i = 0; i < deleted.ranges(); i++) {
            if (!stored.deleted.encloses(deleted.first(i), deleted.last(i))) {
                rows.deleteMessages(stored.id, deleted.first(i), deleted.last(i));
            }
        }
        long placeholder = !stored.isEmpty() && deleted.encloses(stored.last, stored.last) ? stored.last : 0;
        if (stored.placeholder != 0 && stored.placeholder != placeholder) {
            rows.deleteMessages(stored.id, stored.placeholder, stored.placeholder);
        }
        if (placeholder != 0) {
            rows.deleteMessages(stored.id, placeholder, placeholder);
            rows.addPlaceholder(stored.row(), placeholder, wanted.lastTimestampNanos());
        }
        stored.deleted = deleted;
        stored.placeholder = placeholder;
    }

    /** Continues behind messages that were trimmed before they were copied. */
    private boolean trySkip(ChannelChange wanted, MirroredChannel stored) throws SQLException {
        List<Message> page = wanted.isEmpty() ? List.of() : read(wanted, wanted.first());
        if ((page.isEmpty() && !wanted.isEmpty()) || !tryDeleteBefore(stored.last + 1, stored)) {
            return false;
        }
        stored.first = wanted.first();
        stored.last = wanted.first() - 1;
        if (page.isEmpty()) {
            writeLastSequence(stored);
        }
        add(page, stored);
        return true;
    }

    /** Returns consecutive messages from this one on; none if the budget is used up, or that message was trimmed or cannot be fetched. */
    private List<Message> read(ChannelChange channel, long first) {
        List<Message> page = new ArrayList<>();
        if (bytesLeft > 0) {
            long last = Math.min(channel.last(), first + bytesLeft / (channel.averageBytes() + ROW_BYTES));
            try {
                messages.read(channel.id(), first, last, (sequence, timestampNanos, record) -> {
                    boolean isNext = sequence == first + page.size();
                    if (isNext) {
                        page.add(new Message(sequence, timestampNanos, record));
                        bytesLeft -= record.size() + ROW_BYTES;
                    }
                    if (!isNext || bytesLeft <= 0) {
                        throw new EndOfPage();
                    }
                });
            } catch (EndOfPage | NotFetchedException e) {
                return page;
            }
        }
        return page;
    }

    private void add(List<Message> page, MirroredChannel stored) throws SQLException {
        ChannelRow row = stored.row();
        for (Message message : page) {
            rows.addMessage(row, message.sequence, message.timestampNanos, message.record);
            stored.last = message.sequence;
        }
    }

    /** Returns false if the budget ends first. */
    boolean tryDeleteBefore(long first, MirroredChannel stored) throws SQLException {
        long end = Math.min(first, stored.deleted.nextAbsent(stored.first + deletionsLeft));
        if (end > stored.first) {
            rows.flush();
            // With the lower bound, the database need not pass the index entries of rows that were deleted before.
            connection.update(
                    "DELETE FROM Messages WHERE id = ? AND seq >= ? AND seq < ?", stored.id, stored.first, end);
            deletionsLeft = Math.max(0, deletionsLeft - (end - stored.first));
            stored.first = end;
            if (stored.isEmpty()) {
                writeLastSequence(stored);
            }
        }
        return stored.first >= first;
    }

    /** Only for an empty channel: nats-streaming-server hides all messages if {@code maxseq} is beyond the last one. */
    private void writeLastSequence(MirroredChannel stored) throws SQLException {
        rows.flush();
        connection.update("UPDATE Channels SET maxseq = ? WHERE id = ?", stored.last, stored.id);
    }
}
