package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of stored runs that apply may use: position, size and age, never a stored message. The answers depend on the
 * log only, so they are equal on all replicas.
 */
public interface RunIndex {
    /** The run that holds {@code sequence}, or the first one after it; null if there is none. */
    @Nullable
    Run runAt(long channelId, long sequence);

    /**
     * The first run of this channel at or after {@code fromSequence} with a timestamp of at least
     * {@code timestampNanos}, or null. The timestamps from that sequence on must be sorted.
     */
    @Nullable
    Run firstRunSince(long channelId, long fromSequence, long timestampNanos);

    /** Passes on the chunks that the store has of an unfinished upload, in order. Nothing trims or offloads them. */
    void readUpload(long dataId, Consumer<ByteString> chunks);

    /**
     * @param first sequence of its first message
     * @param bytes size of its records
     */
    record Run(long first, int count, long timestampNanos, int bytes) {
        public long last() {
            return first + count - 1;
        }

        /** Estimates the bytes before one of its sequences, as if all messages had the same size. */
        public long bytesBefore(long sequence) {
            return bytes * (sequence - first) / count;
        }

        /** The first sequence with at least {@code wanted} bytes before it, by the same estimate. */
        long firstAfterBytes(long wanted) {
            long messages = (wanted * count + bytes - 1) / bytes;
            return Math.min(last() + 1, first + messages);
        }
    }
}
