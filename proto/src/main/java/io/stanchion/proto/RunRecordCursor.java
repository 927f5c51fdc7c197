package io.stanchion.proto;

import com.google.protobuf.ByteString;

/** Steps through the records of a run, see {@code AppendProto}: each is a varint length and that many bytes. */
public final class RunRecordCursor {
    private static final int LENGTH_BITS_MAX = 35;

    private final ByteString bytes;
    private int start;
    private int end;
    private boolean corrupt;

    public RunRecordCursor(ByteString bytes) {
        this.bytes = bytes;
    }

    /** Steps to the next record. Returns false if there is none, or if the bytes are corrupt here. */
    public boolean next() {
        long length = 0;
        int position = end;
        for (int shift = 0; position < bytes.size() && shift < LENGTH_BITS_MAX; shift += 7) {
            byte b = bytes.byteAt(position++);
            length |= (b & 0x7fL) << shift;
            if (b >= 0) {
                return stepOver(position, length);
            }
        }
        corrupt |= position > end;
        return false;
    }

    private boolean stepOver(int position, long length) {
        corrupt = length > bytes.size() - position;
        if (!corrupt) {
            start = position;
            end = position + (int) length;
        }
        return !corrupt;
    }

    /** Steps over {@code count} records. Returns false if there are fewer. */
    public boolean skip(int count) {
        for (int i = 0; i < count; i++) {
            if (!next()) {
                return false;
            }
        }
        return true;
    }

    /** The offset at which the current record begins, after its length. */
    public int start() {
        return start;
    }

    /** Where the present record ends and the next one's length begins; 0 before the first. */
    public int end() {
        return end;
    }

    /** A run of this one record. A long record is not copied. */
    public static ByteString of(ByteString record) {
        byte[] length = new byte[Varints.size(record.size())];
        Varints.write(record.size(), length, 0);
        return ByteString.copyFrom(length).concat(record);
    }

    /** The first record of a run, without its length; empty if there is none. */
    public static ByteString first(ByteString bytes) {
        RunRecordCursor records = new RunRecordCursor(bytes);
        return records.next() ? bytes.substring(records.start, records.end) : ByteString.EMPTY;
    }

    /** Returns the number of records in these bytes; -1 if they are corrupt. */
    public static int count(ByteString bytes) {
        RunRecordCursor records = new RunRecordCursor(bytes);
        int count = 0;
        while (records.next()) {
            count++;
        }
        return records.corrupt ? -1 : count;
    }
}
