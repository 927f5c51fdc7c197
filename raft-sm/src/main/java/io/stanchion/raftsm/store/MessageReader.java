package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Reads stored messages, from memory when they are recent. Thread-safe.
 *
 * <p>A read may wait for the disk, but not for object storage: it throws a {@link NotFetchedException}, which every caller must expect.
 */
public interface MessageReader {
    /**
     * Reads {@code first..last} in order, skipping what was trimmed meanwhile. In a stream, it skips a removed message only
     * after its space was freed, so the caller asks the stream which messages it has.
     *
     * @throws CorruptMessageException if a stored run fails its checksum
     */
    void read(long channelId, long first, long last, Sink sink);

    /** How far {@code first..last} can be read at this moment without waiting for the disk; {@code first - 1} if not at all. */
    default long lastInMemory(long channelId, long first, long last) {
        return last;
    }

    /**
     * Reads {@code first..last} from disk into a cache, or the beginning if that is much. The cache may drop the messages at any time.
     *
     * @throws CorruptMessageException if a stored run fails its checksum
     */
    default void preload(long channelId, long first, long last) {}

    /** Throws the {@link NotFetchedException} that a read of this message would throw. It reads no payload, but may wait for the disk. */
    default void requireFetched(long channelId, long sequence) {}

    /** For how long readers have been waiting for object storage to return a part of {@code first..last}; 0 below a second. */
    default long fetchWaitMillis(long channelId, long first, long last) {
        return 0;
    }

    /** When a message was stored; 0 if it was deleted. It needs no object storage. */
    default long timestampOf(long channelId, long sequence) {
        AtomicLong found = new AtomicLong();
        try {
            read(channelId, sequence, sequence, new ReferenceSink() {
                @Override
                public void onMessage(long same, long timestampNanos, ByteString record) {
                    found.set(timestampNanos);
                }

                @Override
                public void onLargeMessage(long same, long timestampNanos, LargeMessageReference record) {
                    found.set(timestampNanos);
                }
            });
            return found.get();
        } catch (NotFetchedException miss) {
            return miss.timestampNanos();
        }
    }

    /**
     * Reads the data of a large message from the disk, chunk by chunk.
     *
     * @return false if the message was deleted meanwhile, so that chunks are missing
     * @throws CorruptMessageException if a chunk fails its checksum
     */
    default boolean readData(LargeMessageReference message, Consumer<ByteString> chunks) {
        AtomicInteger missing = new AtomicInteger(message.dataBytes());
        read(message.dataId(), 1, Long.MAX_VALUE, (number, timestampNanos, chunk) -> {
            missing.addAndGet(-chunk.size());
            chunks.accept(chunk);
        });
        return missing.get() == 0;
    }

    /** Gets a large message as a reference, so that its data is not read. Any other sink gets the whole message, up to 64 MB. */
    interface ReferenceSink extends Sink {
        void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record);
    }

    @FunctionalInterface
    interface Sink {
        /** @param record fields 3 and 4 of pb.MsgProto, as in AppendProto.records without the length */
        void onMessage(long sequence, long timestampNanos, ByteString record);
    }
}
