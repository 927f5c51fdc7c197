package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.node.sql.ChannelRow;
import io.stanchion.node.sql.MessageCursor;
import io.stanchion.node.sql.SqlReader;
import io.stanchion.node.sql.SqlSource;
import java.io.IOException;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The messages that a database has of one channel. */
final class SqlMessageReader implements OldMessageReader {
    private final SqlReader reader;
    private final ChannelRow channel;
    private final MessageCursor cursor;
    private final ReadOptions options;
    private final Consumer<String> notes;
    private @Nullable StoredMessage ahead;
    private @Nullable CorruptFileException firstCorruption;
    private boolean hasBegun;
    private boolean beginsCorrupt;

    SqlMessageReader(SqlReader reader, ChannelRow channel, ReadOptions options, Consumer<String> notes) {
        this.reader = reader;
        this.channel = channel;
        this.options = options;
        this.notes = notes;
        cursor = reader.messages(channel, options.passphrase());
    }

    @Override
    public @Nullable StoredMessage seek(long sequence) throws IOException {
        if (ahead == null || ahead.sequence() < sequence) {
            ahead = read(sequence);
            hasBegun = true;
        }
        return ahead;
    }

    private @Nullable StoredMessage read(long sequence) throws IOException {
        while (true) {
            try {
                return cursor.next(sequence);
            } catch (SQLDataException e) {
                CorruptFileException corruption = new CorruptFileException(place(), SqlSource.reason(e));
                options.skipOrThrow(corruption, notes);
                firstCorruption = firstCorruption == null ? corruption : firstCorruption;
                beginsCorrupt |= !hasBegun;
            } catch (SQLException e) {
                throw OldSqlStore.unreadable(reader.source(), e);
            }
        }
    }

    @Override
    public long lastIndexed() {
        return channel.lastSequence();
    }

    /** Before the old server deletes the last message, it notes its sequence in the row of the channel. */
    @Override
    public long deletedUntil() throws IOException {
        try {
            return reader.firstSequence(channel) == 0 ? channel.lastSequence() : 0;
        } catch (SQLException e) {
            throw OldSqlStore.unreadable(reader.source(), e);
        }
    }

    @Override
    public @Nullable CorruptFileException firstCorruption() {
        return firstCorruption;
    }

    @Override
    public boolean beginsCorrupt() {
        return beginsCorrupt;
    }

    @Override
    public String place() {
        return reader.source().toString();
    }

    @Override
    public void close() {}
}
