package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;
import static io.stanchion.gateway.jetstream.archive.InputBuffer.sizeOf;

import io.stanchion.gateway.jetstream.archive.InputBuffer.Underflow;
import java.io.IOException;
import java.util.BitSet;

/** Finds the deleted messages in {@code index.db} of nats-server 2.10 to 2.14. The file lists all subjects, so it is read item by item. */
final class StoreIndexReader {
    private static final int MAGIC = 11;
    private static final int VERSION_MAX = 4;

    /** The magic and the version of a set of sequences. */
    private static final int SET_HEADER = 22 | 2 << Byte.SIZE;

    private static final int NODE_BITMAP_BYTES = 256;

    private final InputBuffer in;
    private final ArchiveSink sink;

    /** 0 until the header is read. */
    private int version;

    private long lastSequence;
    private long subjectsLeft;
    private boolean hasBlockCount;
    private long blocksLeft;
    private long nodesLeft;

    /** The sequence after the blocks that are read. */
    private long next = 1;

    StoreIndexReader(InputBuffer in, ArchiveSink sink) {
        this.in = in;
        this.sink = sink;
    }

    /** Returns false if only checksums are left. */
    boolean step() throws Underflow, IOException {
        if (version == 0) {
            readHeader();
        } else if (subjectsLeft > 0) {
            in.skip(sizeOf(in.readVarint(), FormatReader.SUBJECT_BYTES_MAX, "a subject"));
            in.skipVarints(in.readVarint() > 1 || version >= 4 ? 2 : 1); // its messages, first block and last block
            subjectsLeft--;
        } else if (!hasBlockCount) {
            blocksLeft = in.readVarint();
            hasBlockCount = true;
        } else if (nodesLeft > 0) {
            readNode();
        } else if (blocksLeft > 0) {
            readBlock();
        } else {
            sink.onDeleted(next, lastSequence);
            return false;
        }
        return true;
    }

    private void readHeader() throws Underflow, IOException {
        long magic = in.readLittleEndian(1);
        int given = (int) in.readLittleEndian(1);
        refuseIf(magic != MAGIC || given == 0 || given > VERSION_MAX, "index.db has an unknown format");
        in.skipVarints(4); // the totals and the first message
        lastSequence = in.readVarint();
        in.skipVarints(1);
        subjectsLeft = in.readVarint();
        version = given;
    }

    private void readBlock() throws Underflow, IOException {
        in.skipVarints(2); // number and bytes
        long first = in.readVarint();
        in.skipVarints(1);
        long last = in.readVarint();
        in.skipVarints(1);
        long deleted = in.readVarint();
        in.skipVarints(Math.min(2, version - 1)); // TTLs from version 2 on, schedules from version 3 on
        if (deleted != 0) {
            refuseIf(in.readLittleEndian(Short.BYTES) != SET_HEADER, "index.db has an unknown format");
            in.require(2 * Integer.BYTES);
            nodesLeft = in.readLittleEndian(Integer.BYTES);
            in.skip(Integer.BYTES);
        }
        blocksLeft--;
        if (first <= last) {
            sink.onDeleted(next, first - 1);
            next = Math.max(next, last + 1);
        }
    }

    private void readNode() throws Underflow {
        long base = in.readLittleEndian(Long.BYTES);
        BitSet deleted = BitSet.valueOf(in.readArray(NODE_BITMAP_BYTES));
        in.skip(Short.BYTES);
        nodesLeft--;
        for (int first = deleted.nextSetBit(0); first >= 0; ) {
            int end = deleted.nextClearBit(first);
            sink.onDeleted(base + first, base + end - 1);
            first = deleted.nextSetBit(end);
        }
    }
}
