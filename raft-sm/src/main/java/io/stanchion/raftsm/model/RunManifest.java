package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.RunMessages;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The subjects and sizes of the messages of one run that are still stored. With it, apply never reads the run. A directory is deleted with its
 * last message, so a hole of any length has no rows.
 *
 * <p>Encoding: the header, then a group for each range of messages with the same subject and size. A bulk run is one group.
 */
final class RunManifest extends IndexRow {
    /** A run ends before it has more subjects. So reading or replacing one key of a bucket never concerns many others. */
    static final int SUBJECTS_MAX = 32;

    /** Or before its subjects are longer than this together, because one command may keep thousands of directories in memory. */
    private static final int SUBJECT_BYTES_MAX = 4_096;

    static final int MESSAGES_MAX = 4_096;

    private static final char KIND = 'r';

    /** Fewer removed bytes are not worth rewriting a run. */
    private static final int REWRITE_BYTES_MIN = 512;

    private final long first;
    private final long timestampNanos;
    private final List<ByteString> subjects;
    private final BitSet stored = new BitSet();
    private byte[] subjectOf;
    private int[] sizes;

    /** For each subject, the number of its messages, and an offset before which it has none. */
    private int[] counts;

    private int[] starts;

    private int subjectBytes;
    private int length;
    private long bytes;

    /** The size of the messages that the store's copy of the run still has, removed ones included. */
    private long writtenBytes;

    RunManifest(IndexSpace space, long first, long timestampNanos) {
        super(space, key(space, first));
        this.first = first;
        this.timestampNanos = timestampNanos;
        subjects = new ArrayList<>(1);
        subjectOf = new byte[1];
        sizes = new int[1];
        counts = new int[1];
        starts = new int[1];
    }

    RunManifest(IndexSpace space, IndexKey key, IndexRowReader value) {
        super(space, key);
        first = value.number();
        timestampNanos = value.number();
        int fullLength = value.smallNumber();
        long written = value.number();
        int subjectsMax = Math.min(fullLength, SUBJECTS_MAX);
        subjects = new ArrayList<>(subjectsMax);
        subjectOf = new byte[fullLength];
        sizes = new int[fullLength];
        counts = new int[subjectsMax];
        starts = new int[subjectsMax];
        while (value.hasMore()) {
            length += value.smallNumber();
            int count = value.smallNumber();
            int size = value.smallNumber();
            int subject = value.smallNumber();
            if (subject == subjects.size()) {
                addSubject(value.name());
            }
            add(subject, size, count);
        }
        length = fullLength;
        writtenBytes = written;
    }

    static IndexKey key(IndexSpace space, long first) {
        return IndexKey.of(space, KIND, first);
    }

    @Override
    protected void encode(IndexRowWriter value) {
        value.number(first).number(timestampNanos).number(length).number(writtenBytes);
        int[] numbers = new int[subjects.size()]; // in the order of their first stored messages, from 1
        int numbered = 0;
        int end = 0;
        for (int start = stored.nextSetBit(0); start >= 0; start = stored.nextSetBit(end)) {
            value.number((long) start - end);
            int subject = subjectOf[start];
            end = start + 1;
            while (stored.get(end) && subjectOf[end] == subject && sizes[end] == sizes[start]) {
                end++;
            }
            value.number((long) end - start).number(sizes[start]);
            if (numbers[subject] == 0) {
                value.number(numbered).name(subjects.get(subject));
                numbers[subject] = ++numbered;
            } else {
                value.number(numbers[subject] - 1L);
            }
        }
    }

    @Override
    protected int heapBytes() {
        int heap = 200 + 6 * sizes.length;
        for (ByteString subject : subjects) {
            heap += 64 + subject.size();
        }
        return heap;
    }

    /** The first sequence of the run, even if that message is removed. */
    long first() {
        return first;
    }

    /** The last sequence of the run, even if that message is removed. */
    long last() {
        return first + length - 1;
    }

    int length() {
        return length;
    }

    long timestampNanos() {
        return timestampNanos;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    boolean isEmpty() {
        return stored.isEmpty();
    }

    /** The first stored message from this sequence on; 0 if the run has none. */
    long next(long from) {
        int offset = from > last() ? -1 : stored.nextSetBit(offsetOf(Math.max(from, first)));
        return offset < 0 ? 0 : first + offset;
    }

    /** The number of stored messages of a subject that has one here. */
    int countOf(ByteString subject) {
        return counts[subjects.indexOf(subject)];
    }

    /** The first stored message of a subject that has one here. */
    long firstOf(SubjectRow subject) {
        if (subject.messages == 1) {
            return subject.last; // as in most buckets; saves comparing the subjects
        }
        int number = subjects.indexOf(subject.subject);
        int offset = stored.nextSetBit(starts[number]);
        while (subjectOf[offset] != number) {
            offset = stored.nextSetBit(offset + 1);
        }
        starts[number] = offset;
        return first + offset;
    }

    /** The last stored message of a subject that has one here. */
    long lastOf(ByteString subject) {
        int number = subjects.indexOf(subject);
        int offset = stored.length() - 1;
        while (subjectOf[offset] != number) {
            offset = stored.previousSetBit(offset - 1);
        }
        return first + offset;
    }

    /** Whether no later message of this run has the subject of this one. */
    boolean isLastOfItsSubject(long sequence) {
        int offset = offsetOf(sequence);
        int later = stored.nextSetBit(offset + 1);
        while (later >= 0 && subjectOf[later] != subjectOf[offset]) {
            later = stored.nextSetBit(later + 1);
        }
        return later < 0;
    }

    /** Passes on each subject with the number of its stored messages, which may be 0. */
    void forEachSubject(ObjIntConsumer<ByteString> visitor) {
        for (int subject = 0; subject < subjects.size(); subject++) {
            visitor.accept(subjects.get(subject), counts[subject]);
        }
    }

    ByteString subjectAt(long sequence) {
        return subjects.get(subjectOf[offsetOf(sequence)]);
    }

    int sizeAt(long sequence) {
        return sizes[offsetOf(sequence)];
    }

    int offsetOf(long sequence) {
        return (int) (sequence - first);
    }

    /** The stored messages. The result is only valid until this directory changes. */
    MessageSet messages() {
        return messages(stored);
    }

    /** The result stays valid if no message is appended. */
    MessageSet messages(BitSet offsets) {
        return new RunMessages(first, subjects, subjectOf, offsets);
    }

    /** The distinct subjects of the stored messages. Those of removed messages do not count, because only a cached row still has them. */
    int subjectCount() {
        int count = 0;
        for (int subject = 0; subject < subjects.size(); subject++) {
            count += counts[subject] > 0 ? 1 : 0;
        }
        return count;
    }

    boolean hasRoomFor(ByteString subject) {
        boolean fitsAnother = subjects.size() < SUBJECTS_MAX && subjectBytes + subject.size() <= SUBJECT_BYTES_MAX;
        return length < MESSAGES_MAX && (fitsAnother || subjects.contains(subject));
    }

    /** Adds the next message. Returns whether it is the only one of its subject here. */
    boolean append(ByteString subject, int size) {
        int number = subjects.indexOf(subject);
        if (number < 0) {
            number = addSubject(subject);
        }
        if (length == sizes.length) {
            sizes = Arrays.copyOf(sizes, 4 * length);
            subjectOf = Arrays.copyOf(subjectOf, 4 * length);
        }
        add(number, size, 1);
        writtenBytes += size;
        return counts[number] == 1;
    }

    private int addSubject(ByteString subject) {
        if (subjects.size() == counts.length) {
            counts = Arrays.copyOf(counts, 2 * counts.length);
            starts = Arrays.copyOf(starts, counts.length);
        }
        subjects.add(subject);
        subjectBytes += subject.size();
        return subjects.size() - 1;
    }

    private void add(int subject, int size, int count) {
        Arrays.fill(subjectOf, length, length + count, (byte) subject);
        Arrays.fill(sizes, length, length + count, size);
        stored.set(length, length + count);
        length += count;
        counts[subject] += count;
        bytes += (long) size * count;
    }

    /** Removes a stored message. Returns whether it was the only one of its subject here. */
    boolean remove(long sequence) {
        int offset = offsetOf(sequence);
        stored.clear(offset);
        bytes -= sizes[offset];
        return --counts[subjectOf[offset]] == 0;
    }

    /**
     * Returns the offsets that the store must keep, if it should now free the space of the others; otherwise null. That is due each time
     * half of the bytes are removed, so all rewrites of a run together write at most its size.
     */
    @Nullable
    BitSet tryShrink() {
        if (!isShrinkDue()) {
            return null;
        }
        writtenBytes = bytes;
        return (BitSet) stored.clone();
    }

    /** The size of the messages that are still stored. */
    long bytes() {
        return bytes;
    }

    boolean isShrinkDue() {
        return isEmpty() || (2 * bytes <= writtenBytes && writtenBytes - bytes >= REWRITE_BYTES_MIN);
    }
}
