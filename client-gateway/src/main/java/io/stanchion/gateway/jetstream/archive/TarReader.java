package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;
import static io.stanchion.gateway.jetstream.archive.InputBuffer.sizeOf;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.jetstream.archive.InputBuffer.Underflow;
import io.stanchion.proto.jetstream.StoredMessage;
import java.io.IOException;
import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code stream.tar.s2}, the format of nats-server up to 2.14: the files of its store in a tar archive. A block file still has its deleted
 * messages. From 2.10 on, later tombstones and {@code index.db} name them; in 2.9, an index file before each block does. No name is used as a path.
 */
final class TarReader extends FormatReader {
    private static final int TAR_BLOCK_BYTES = 512;
    private static final ByteString END = ByteString.copyFrom(new byte[TAR_BLOCK_BYTES]);
    private static final int PAX_BYTES_MAX = 16 << 10;
    private static final Pattern PAX_PATH = Pattern.compile("(?md)^\\d+ path=(.*)$");
    private static final Pattern CONSUMER_FILE = Pattern.compile("obs/([^/]+)/(meta\\.inf|o\\.dat)");

    // The flags in the size and in the sequence of a record
    private static final long HAS_HEADERS = 1L << 31;
    private static final long ERASED = 1L << 63;
    private static final long TOMBSTONE = 1L << 62;

    private static final int CHECKSUM_BYTES = 8;

    /** A block file has at most 8 MB, and a record at least 30 bytes. */
    private static final int BLOCK_SEQUENCES_MAX = 1 << 20;

    private final long firstSequence;
    private boolean hasMetadata;

    /** Null between two files. */
    private @Nullable Content file;

    private long fileEnd;

    /** The name of the next file, if a PAX header has given it. */
    private String longName = "";

    /** The consumer whose state must follow. */
    private String consumer = "";

    private byte[] consumerConfig = {};

    // From the index file of the present block; only in 2.9
    private long blockFirst;
    private final BitSet blockDeleted = new BitSet();

    /** Reads the next part of a file. */
    private interface Content {
        void read() throws Underflow, IOException;
    }

    /** @param firstSequence earlier messages are deleted */
    TarReader(InputBuffer in, ArchiveSink sink, long firstSequence) {
        super(in, sink);
        this.firstSequence = firstSequence;
    }

    private long bytesLeft() {
        return fileEnd - in.offset();
    }

    @Override
    void readItem() throws Underflow, IOException {
        if (file == null) {
            readHeader();
        } else if (bytesLeft() > 0) {
            file.read();
        } else {
            refuseIf(bytesLeft() < 0, "a file of the archive is truncated");
            ignoredBytes = Math.floorMod(-fileEnd, TAR_BLOCK_BYTES);
            file = null;
        }
    }

    private void readHeader() throws Underflow, IOException {
        ByteString header = in.read(TAR_BLOCK_BYTES);
        if (header.equals(END)) {
            refuseIf(!hasMetadata || !consumer.isEmpty(), "a file of the archive is missing");
            hasEnded = true;
            return;
        }
        String size = text(header, 124, 12).strip();
        byte type = header.byteAt(156);
        refuseIf(!text(header, 257, 5).equals("ustar") || !size.matches("[0-7]+"), "the data is no backup of a stream");
        refuseIf(type != '0' && type != 'x', "the archive has an entry that is no regular file");
        String prefix = text(header, 345, 155);
        String name = longName.isEmpty() ? (prefix.isEmpty() ? "" : prefix + "/") + text(header, 0, 100) : longName;
        longName = "";
        fileEnd = in.offset() + Long.parseLong(size, 8);
        file = type == 'x' ? this::readPaxHeader : contentOf(name.replace('\\', '/'));
    }

    private static String text(ByteString header, int start, int bytesMax) {
        String field = header.substring(start, start + bytesMax).toStringUtf8();
        return field.indexOf(0) < 0 ? field : field.substring(0, field.indexOf(0));
    }

    private void readPaxHeader() throws Underflow, IOException {
        Matcher path = PAX_PATH.matcher(
                in.read(sizeOf(bytesLeft(), PAX_BYTES_MAX, "a tar header")).toStringUtf8());
        longName = path.find() ? path.group(1) : "";
    }

    private Content contentOf(String name) throws IOException {
        refuseIf(name.equals("errors.txt"), "the server has reported an error in this backup");
        hasMetadata |= name.equals("meta.inf");
        Matcher ofConsumer = CONSUMER_FILE.matcher(name);
        if (ofConsumer.matches()) {
            String owner = ofConsumer.group(1);
            return name.endsWith(".inf") ? () -> readConsumerConfig(owner) : () -> readConsumerState(owner);
        } else if (name.matches("msgs/\\d+\\.blk")) {
            return this::readRecord;
        } else if (name.matches("msgs/\\d+\\.idx")) {
            return this::readBlockIndex;
        } else if (name.equals("msgs/index.db")) {
            StoreIndexReader index = new StoreIndexReader(in, sink);
            return () -> {
                boolean hasMore = index.step();
                refuseIf(bytesLeft() <= 0, "index.db is truncated");
                ignoredBytes = hasMore ? 0 : bytesLeft();
            };
        }
        return () -> ignoredBytes = bytesLeft();
    }

    /** Size (4 bytes), sequence (8), timestamp (8), subject size (2), subject, headers size (4, if flagged), headers, data, checksum. */
    private void readRecord() throws Underflow, IOException {
        long start = in.offset();
        long size = in.readLittleEndian(Integer.BYTES);
        long end = start + (size & ~HAS_HEADERS);
        long sequence = in.readLittleEndian(Long.BYTES);
        long timeNanos = in.readLittleEndian(Long.BYTES);
        ByteString subject = in.read((int) in.readLittleEndian(Short.BYTES));
        refuseIf(end > fileEnd || end < in.offset() + CHECKSUM_BYTES, "a message block is damaged");
        if ((sequence & TOMBSTONE) != 0) {
            sink.onDeleted(sequence & ~TOMBSTONE, sequence & ~TOMBSTONE);
        }
        if ((sequence & (ERASED | TOMBSTONE)) != 0 || isDeleted(sequence)) {
            ignoredBytes = end - in.offset();
            return;
        }
        long headersBytes = (size & HAS_HEADERS) == 0 ? 0 : in.readLittleEndian(Integer.BYTES);
        readMessage(
                StoredMessage.newBuilder()
                        .setSubject(subject)
                        .setSequence(sequence)
                        .setTimeNanos(timeNanos),
                headersBytes,
                end - in.offset() - headersBytes - CHECKSUM_BYTES);
        ignoredBytes = CHECKSUM_BYTES;
    }

    private boolean isDeleted(long sequence) {
        return sequence < Math.max(1, Math.max(firstSequence, blockFirst))
                || (sequence - blockFirst < BLOCK_SEQUENCES_MAX && blockDeleted.get((int) (sequence - blockFirst)));
    }

    private void readBlockIndex() throws Underflow, IOException {
        in.require(sizeOf(bytesLeft(), DOCUMENT_BYTES_MAX, "the index of a block"));
        in.skip(2); // magic and version
        in.skipVarints(2); // messages and bytes
        blockFirst = in.readVarint();
        in.skipVarints(3); // its timestamp, and the last message
        long deleted = in.readVarint();
        in.skip(CHECKSUM_BYTES);
        refuseIf(blockFirst < 0, "the index of a block is damaged");
        blockDeleted.clear();
        for (long i = 0; i < deleted && bytesLeft() > 0; i++) { // the count may include sequences before the first one
            long offset = in.readVarint();
            refuseIf(offset < 0 || offset >= BLOCK_SEQUENCES_MAX, "the index of a block is damaged");
            blockDeleted.set((int) offset);
        }
        ignoredBytes = bytesLeft();
    }

    private void readConsumerConfig(String name) throws Underflow, IOException {
        refuseIf(!consumer.isEmpty(), "a consumer has no state");
        consumerConfig = in.readArray(sizeOf(bytesLeft(), CONFIG_BYTES_MAX, "the configuration of a consumer"));
        consumer = name;
    }

    private void readConsumerState(String name) throws Underflow, IOException {
        refuseIf(!consumer.equals(name), "a consumer has no configuration");
        in.require(sizeOf(bytesLeft(), DOCUMENT_BYTES_MAX, "the state of a consumer"));
        try {
            sink.onConsumer(name, consumerConfig, ConsumerPosition.readBinary(in));
        } catch (Underflow e) {
            throw new IOException("the state of a consumer is truncated", e);
        }
        consumer = "";
        ignoredBytes = bytesLeft();
    }
}
