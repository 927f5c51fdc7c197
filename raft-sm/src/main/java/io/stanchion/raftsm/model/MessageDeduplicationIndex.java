package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.stream.MessageIdGeneration;
import io.stanchion.proto.stream.MessageIdsRow;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The IDs of the messages that a stream has stored within its duplicate window. They outlive their messages. Owned by the apply thread.
 *
 * <p>No ID is deleted by itself. The IDs of a period form a generation, which is dropped when its last ID has expired.
 */
final class MessageDeduplicationIndex {
    private static final char KIND = 'i';

    /** A generation takes IDs for at least this long, so that a short window does not cause many range deletes. */
    private static final long PERIOD_NANOS_MIN = TimeUnit.MINUTES.toNanos(1);

    /** A longer ID is replaced by its beginning and its hash. */
    private static final int ID_BYTES_MAX = 128;

    private static final int HASH_BYTES = 16;

    /** What a row takes on disk besides the ID. */
    private static final int ROW_BYTES = 32;

    private final StreamRowCache index;
    private final LongSupplier spaceIds;

    /** The newest last. */
    private final List<Generation> generations = new ArrayList<>(2);

    private ByteString lastId;

    private static final class Generation {
        private final IndexSpace space;
        private final long firstNanos;
        private long lastNanos;
        private long aheadNanos;
        private long validFromNanos;
        private long bytes;

        private Generation(MessageIdGeneration stored) {
            space = new IndexSpace(stored.getSpace());
            firstNanos = stored.getFirstNanos();
            lastNanos = stored.getLastNanos();
            aheadNanos = stored.getAheadNanos();
            validFromNanos = stored.getValidFromNanos();
            bytes = stored.getBytes();
        }

        /** Converts a time of the log's clock to the clock of this generation, which is never set back. */
        private long timeOf(long logNanos) {
            return logNanos + aheadNanos;
        }

        private long oldestValid(long windowNanos, long nowNanos) {
            return Math.max(validFromNanos, timeOf(nowNanos) - windowNanos + 1);
        }

        private boolean isOpen(long windowNanos, long nowNanos) {
            return timeOf(nowNanos) - firstNanos < Math.max(windowNanos, PERIOD_NANOS_MIN);
        }
    }

    /** The ID of one message, between {@link #find} and {@link #onStored}. */
    static final class Candidate {
        static final Candidate NONE = new Candidate(ByteString.EMPTY, ByteString.EMPTY);

        private final ByteString id;

        /** Stands for the ID in the keys of all generations. */
        private final ByteString name;

        /** No generation has the ID, so storing it needs no second lookup. */
        private boolean isAbsent;

        private Candidate(ByteString id, ByteString name) {
            this.id = id;
            this.name = name;
        }

        boolean isEmpty() {
            return id.isEmpty();
        }
    }

    private static final class Row extends IndexRow {
        private long sequence;
        private long timeNanos;

        private Row(IndexSpace space, IndexKey key) {
            super(space, key);
        }

        private static Row decode(IndexSpace space, IndexKey key, IndexRowReader value) {
            Row row = new Row(space, key);
            row.sequence = value.number();
            row.timeNanos = value.number();
            return row;
        }

        @Override
        protected void encode(IndexRowWriter value) {
            value.number(sequence).number(timeNanos);
        }

        @Override
        protected int heapBytes() {
            return 2 * Long.BYTES;
        }
    }

    MessageDeduplicationIndex(StreamRowCache index, LongSupplier spaceIds, MessageIdsRow stored) {
        this.index = index;
        this.spaceIds = spaceIds;
        lastId = stored.getLastId();
        stored.getGenerationsList().forEach(generation -> generations.add(new Generation(generation)));
    }

    MessageIdsRow toRow() {
        MessageIdsRow.Builder row = MessageIdsRow.newBuilder().setLastId(lastId);
        for (Generation generation : generations) {
            row.addGenerations(MessageIdGeneration.newBuilder()
                    .setSpace(generation.space.toRow())
                    .setFirstNanos(generation.firstNanos)
                    .setLastNanos(generation.lastNanos)
                    .setAheadNanos(generation.aheadNanos)
                    .setValidFromNanos(generation.validFromNanos)
                    .setBytes(generation.bytes));
        }
        return row.build();
    }

    /** @param id empty if the message has none */
    Candidate candidate(ByteString id) {
        if (id.isEmpty()) {
            return Candidate.NONE;
        }
        ByteString normalized = normalize(id);
        return new Candidate(normalized, index.keyOf(normalized, 0, normalized.size()));
    }

    /** The form in which an ID is kept: bounded, and not a slice of its entry. */
    private static ByteString normalize(ByteString id) {
        if (id.size() < ID_BYTES_MAX) {
            return UnsafeByteOperations.unsafeWrap(id.toByteArray());
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(id.toByteArray());
            byte[] shortened = id.substring(0, ID_BYTES_MAX).toByteArray();
            System.arraycopy(hash, 0, shortened, ID_BYTES_MAX - HASH_BYTES, HASH_BYTES);
            return UnsafeByteOperations.unsafeWrap(shortened);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no SHA-256", e);
        }
    }

    boolean isLast(ByteString id) {
        return lastId.equals(normalize(id));
    }

    /** The ID of the last message, for an error text. */
    String describeLast() {
        return lastId.size() < ID_BYTES_MAX
                ? lastId.toStringUtf8()
                : lastId.substring(0, ID_BYTES_MAX - HASH_BYTES).toStringUtf8() + "...";
    }

    /** The disk space of the IDs, approximately. */
    long bytes() {
        long bytes = 0;
        for (int i = 0; i < generations.size(); i++) { // without C2, an iterator is allocated
            bytes += generations.get(i).bytes;
        }
        return bytes;
    }

    /** The sequence of the message that had this ID within the window; 0 if there was none. */
    long find(Candidate candidate, long windowNanos, long nowNanos) {
        for (int i = generations.size() - 1; i >= 0; i--) {
            IndexSpace space = generations.get(i).space;
            Row row = index.getUncached(space, IndexKey.of(space, KIND, candidate.name), Row::decode);
            if (row != null) {
                return row.timeNanos >= generations.get(i).oldestValid(windowNanos, nowNanos) ? row.sequence : 0;
            }
        }
        candidate.isAbsent = true;
        return 0;
    }

    void onStored(Candidate candidate, long sequence, long windowNanos, long nowNanos) {
        lastId = candidate.id;
        if (candidate.isEmpty() || windowNanos <= 0) {
            return;
        }
        Generation generation = openGeneration(windowNanos, nowNanos);
        IndexKey key = IndexKey.of(generation.space, KIND, candidate.name);
        Row row = candidate.isAbsent ? null : index.getUncached(generation.space, key, Row::decode);
        if (row == null) {
            row = new Row(generation.space, key);
            generation.bytes += ROW_BYTES + candidate.id.size();
        }
        row.sequence = sequence;
        row.timeNanos = generation.timeOf(nowNanos);
        index.putUncached(row);
        generation.lastNanos = row.timeNanos;
    }

    private Generation openGeneration(long windowNanos, long nowNanos) {
        if (generations.isEmpty() || !generations.get(generations.size() - 1).isOpen(windowNanos, nowNanos)) {
            generations.add(new Generation(MessageIdGeneration.newBuilder()
                    .setSpace(new IndexSpace(spaceIds.getAsLong()).toRow())
                    .setFirstNanos(nowNanos)
                    .build()));
        }
        return generations.get(generations.size() - 1);
    }

    /** An ID that has expired in the former window stays expired. Otherwise a publisher that uses it again would lose its message. */
    void onWindowExtended(long formerWindowNanos, long nowNanos) {
        for (Generation generation : generations) {
            generation.validFromNanos = generation.oldestValid(Math.max(1, formerWindowNanos), nowNanos);
        }
    }

    /** Drops the generations that have expired. Returns whether there were any. */
    boolean expire(long windowNanos, long nowNanos) {
        int before = generations.size();
        while (!generations.isEmpty()
                && !generations.get(0).isOpen(windowNanos, nowNanos)
                && generations.get(0).timeOf(nowNanos) - generations.get(0).lastNanos >= windowNanos) {
            index.drop(generations.remove(0).space);
        }
        return generations.size() < before;
    }

    /** IDs keep their age when the log's clock is set back, and when a step forward reverts that. Returns whether anything has changed. */
    boolean onClockSet(long byNanos) {
        boolean hasChanged = false;
        for (Generation generation : generations) {
            long ahead = Math.max(0, generation.aheadNanos - byNanos);
            hasChanged |= ahead != generation.aheadNanos;
            generation.aheadNanos = ahead;
        }
        return hasChanged;
    }

    void dropAll() {
        generations.forEach(generation -> index.drop(generation.space));
        generations.clear();
    }
}
