package io.stanchion.raftsm.ratis;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.stanchion.proto.command.Batch;
import io.stanchion.raftsm.command.BatchValidator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A gateway's batch on its way into the log: its bytes, with space for the timestamp at the end.
 *
 * <p>Ratis keeps the bytes that it was given first, and the time is only known later. So the time is written in place,
 * by the one call that runs in log order and before any other thread reads the bytes. Afterwards they never change. The
 * same call encrypts them, if encryption is on.
 */
final class ProposedBatchBuffer {
    private static final int TIME_TAG =
            Batch.TIME_NANOS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64; // fits one byte: 15 is the last that does

    private static final int TIME_LENGTH = 1 + Long.BYTES;

    private final EntryCipher cipher;
    private final byte[] entry;
    private final byte[] logged;
    private final int timeAt;

    ProposedBatchBuffer(ByteString batch, EntryCipher cipher) {
        this.cipher = cipher;
        timeAt = batch.size();
        entry = new byte[timeAt + TIME_LENGTH];
        batch.copyTo(entry, 0);
        entry[timeAt] = (byte) TIME_TAG;
        logged = cipher.bufferFor(entry);
    }

    /** The batch as the gateway sent it. */
    Batch batch() throws InvalidProtocolBufferException {
        return parse(UnsafeByteOperations.unsafeWrap(entry, 0, timeAt));
    }

    /**
     * Returns this proposal, or a copy in which the invalid commands are replaced.
     *
     * @throws IOException if the batch itself is malformed, which no client can cause
     */
    ProposedBatchBuffer validated() throws IOException {
        Batch batch;
        try {
            batch = batch();
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("not a batch: " + e.getMessage(), e);
        }
        if (BatchValidator.check(batch, UnsafeByteOperations.unsafeWrap(entry, 0, timeAt))
                .isEmpty()) {
            return this;
        }
        Batch valid = BatchValidator.withoutInvalidCommands(batch);
        var bytes = valid.toByteString();
        String problem = BatchValidator.check(valid, bytes);
        if (!problem.isEmpty()) {
            throw new IOException(problem);
        }
        return new ProposedBatchBuffer(RatisBytes.toRatis(bytes), cipher);
    }

    void stamp(long timeNanos) {
        ByteBuffer.wrap(entry).order(ByteOrder.LITTLE_ENDIAN).putLong(timeAt + 1, timeNanos);
        cipher.write(entry, logged);
    }

    /** The unencrypted entry, valid after {@link #stamp}. The leader applies it without decrypting. */
    com.google.protobuf.ByteString entry() {
        return UnsafeByteOperations.unsafeWrap(entry);
    }

    /** The entry as it is stored in the log, valid after {@link #stamp}. */
    ByteString logged() {
        return org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWrap(logged);
    }

    /** Parses without copying: the records of the runs are slices of {@code bytes}. */
    static Batch parse(com.google.protobuf.ByteString bytes) throws InvalidProtocolBufferException {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        try {
            Batch batch = Batch.parseFrom(in);
            in.checkLastTagWas(0);
            return batch;
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }
}
