package io.stanchion.chaos.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Incompressible payloads that carry a number and their creation time. Thread-safe.
 *
 * <p>A payload is a slice of a large random array, so it is cheap to create and to verify. Its first four bytes are the offset of the slice. Number
 * and time follow, XORed with the random bytes that they replace.
 */
public final class RandomPayloads {
    /** The size of the smallest payload. */
    public static final int BYTES_MIN = 16;

    /** The size of the largest payload that fits into a NATS message of 1 MiB with its envelope. */
    public static final int BYTES_MAX = 1_040_000;

    private static final int NUMBER_AT = 4;
    private static final int TIME_AT = 8;
    private static final int OFFSETS = 64 << 20;
    private static final ByteBuffer NOISE = ByteBuffer.allocate(OFFSETS + BYTES_MAX);

    static {
        new SplittableRandom().nextBytes(NOISE.array());
    }

    private RandomPayloads() {}

    /** @param bytes from {@link #BYTES_MIN} to {@link #BYTES_MAX} */
    public static ByteString create(int number, int bytes) {
        int offset = ThreadLocalRandom.current().nextInt(OFFSETS);
        ByteBuffer header = ByteBuffer.allocate(BYTES_MIN)
                .putInt(offset)
                .putInt(number ^ NOISE.getInt(offset + NUMBER_AT))
                .putLong(System.nanoTime() ^ NOISE.getLong(offset + TIME_AT));
        return UnsafeByteOperations.unsafeWrap(header.array()).concat(body(offset, bytes));
    }

    /** Writes plain random bytes, without number and time, into a part of an array. */
    public static void overwrite(byte[] target, int start, int bytes) {
        System.arraycopy(NOISE.array(), ThreadLocalRandom.current().nextInt(OFFSETS), target, start, bytes);
    }

    /** Whether this process has created the payload with this size. Its number and its time are not covered. */
    public static boolean isIntact(ByteString payload, int bytes) {
        if (payload.size() != bytes) {
            return false;
        }
        int offset = header(payload).getInt(0);
        return offset >= 0
                && offset < OFFSETS
                && payload.substring(BYTES_MIN)
                        .asReadOnlyByteBuffer()
                        .equals(NOISE.slice(offset + BYTES_MIN, bytes - BYTES_MIN));
    }

    /** The number of an intact payload. */
    public static int number(ByteString payload) {
        ByteBuffer header = header(payload);
        return header.getInt(NUMBER_AT) ^ NOISE.getInt(header.getInt(0) + NUMBER_AT);
    }

    /** The time since an intact payload was created. */
    public static long ageNanos(ByteString payload) {
        ByteBuffer header = header(payload);
        return System.nanoTime() - (header.getLong(TIME_AT) ^ NOISE.getLong(header.getInt(0) + TIME_AT));
    }

    private static ByteString body(int offset, int bytes) {
        return UnsafeByteOperations.unsafeWrap(NOISE.array(), offset + BYTES_MIN, bytes - BYTES_MIN);
    }

    private static ByteBuffer header(ByteString payload) {
        return ByteBuffer.wrap(payload.substring(0, BYTES_MIN).toByteArray());
    }
}
