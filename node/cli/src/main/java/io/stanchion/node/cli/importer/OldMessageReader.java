package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredMessage;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The messages that one {@link OldNodeStore} has of one channel, in order. */
interface OldMessageReader extends Closeable {
    /** The first message that has at least this sequence; null if there is none. Earlier messages cannot be read afterwards. */
    @Nullable
    StoredMessage seek(long sequence) throws IOException;

    /** The last sequence that the store names elsewhere than in the messages themselves; 0 if there is none. */
    long lastIndexed() throws IOException;

    /** If the store records that all messages were deleted, the last sequence of them; otherwise 0. */
    long deletedUntil() throws IOException;

    /** The first corruption that was skipped; null if there was none. */
    @Nullable
    CorruptFileException firstCorruption();

    /** Whether corruption was skipped before the first message. */
    boolean beginsCorrupt();

    /** For messages. */
    String place();
}
