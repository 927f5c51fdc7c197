package io.stanchion.gateway.service;

import io.netty.buffer.ByteBuf;
import io.stanchion.proto.command.Refusal;
import org.jspecify.annotations.Nullable;

/** One message on its way into the log, for a channel or for a stream. */
public interface AppendableMessage {
    /** The name of the channel or stream, with its account. */
    String channel();

    /** Messages with the same publisher stay in their order. Publishers with different names need not wait for each other. */
    String publisher();

    /** See {@link io.stanchion.gateway.core.LinkAsSender#epoch}; 0 for a client of this node. */
    long linkEpoch();

    /**
     * The data of a large message, which is not part of its record; null for an ordinary message. It can be read until the record is written or the
     * message is refused.
     */
    default @Nullable ByteBuf largeData() {
        return null;
    }

    /** Length of {@link #writeRecord}'s output. */
    int recordBytes();

    /** What the message takes besides its record, in the log entry and in memory until it is answered. The publisher chooses much of it. */
    int overheadBytes();

    /** Writes the record, without a length, at {@code offset}. Called once, on the log's thread. */
    void writeRecord(byte[] target, int offset);

    /** The message is not stored and will not be, unless the code is DATABASE_COMMIT_UNKNOWN. Called on any thread; must not block. */
    void onRefused(Refusal reason);
}
