package io.stanchion.gateway.jetstream.archive;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.StoredMessage;
import java.io.IOException;

/** Receives the content of an archive. A method throws {@link IOException} to refuse the archive. */
public interface ArchiveSink {
    /** Called before all other methods. */
    void onState(ArchivedState state) throws IOException;

    void onConsumer(String name, byte[] configJson, ConsumerPosition position) throws IOException;

    /** @param dataBytes if the message has less data, {@link #onChunk} brings all of it */
    void onMessage(StoredMessage message, int dataBytes) throws IOException;

    /** The next {@code LargeMessageUpload.CHUNK_BYTES} of a large message, or its rest. */
    void onChunk(ByteString data);

    /** The earlier messages with these sequences are deleted. The range may be empty. */
    void onDeleted(long first, long last);
}
