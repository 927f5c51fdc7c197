package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.MessageBatch;
import io.stanchion.node.oldstore.StoredMessage;
import java.io.IOException;

/**
 * Which messages of a channel are meant. If there are none, {@code first} is {@code last + 1}.
 *
 * @param oldBytes their size for the limit {@code max_bytes} of nats-streaming-server
 * @param bytes their size for that limit of Stanchion
 */
record OldMessageRange(long first, long last, long oldBytes, long bytes) {
    /** The old server also counts the header of a record and its entry in the index. */
    private static final int OLD_OVERHEAD = RecordFile.HEADER_LENGTH + FileMessageReader.INDEX_RECORD_LENGTH;

    /** Reads all remaining messages. */
    static OldMessageRange of(OldChannelMessages messages) throws IOException {
        long first = messages.position();
        long oldBytes = 0;
        long bytes = 0;
        for (StoredMessage next = messages.next(); next != null; next = messages.next()) {
            oldBytes += OLD_OVERHEAD + next.recordBytes();
            bytes += MessageBatch.bytesOf(next);
        }
        return new OldMessageRange(first, messages.position() - 1, oldBytes, bytes);
    }

    long messages() {
        return last - first + 1;
    }

    /** Their size in the data files. */
    long fileBytes() {
        return oldBytes - messages() * FileMessageReader.INDEX_RECORD_LENGTH;
    }

    /** @param message the first one */
    OldMessageRange without(StoredMessage message) {
        return new OldMessageRange(
                first + 1,
                last,
                oldBytes - OLD_OVERHEAD - message.recordBytes(),
                bytes - MessageBatch.bytesOf(message));
    }
}
