package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.DeletedConsumersRecord;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.StoredRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Remembers up to which stream sequence acks may still arrive for consumers that were deleted, moved or reset. An ack names its consumer only by name, so a
 * successor with that name must not take it as proof of a delivery. Nothing expires, because a worker may acknowledge at any time.
 * Owned by the apply thread.
 *
 * <p>Names are hashed into a fixed number of slots, so memory is bounded and no entry is evicted. A collision costs only redeliveries
 * after an election. Apply decides by the hash and the constants, so they are part of the data format.
 */
final class DeletedConsumers {
    static final ByteString KEY_PREFIX = ByteString.copyFromUtf8("deleted-consumers.");

    private static final int SLOTS = 8_192;

    /** One account cannot fill the whole table. */
    private static final int SLOTS_PER_ACCOUNT = 1_024;

    /** In place of the name of a consumer, for the slot of a deleted stream. */
    private static final String WHOLE_STREAM = "";

    private final DirtyRows changeLog;
    private final TreeMap<Integer, Slot> slots = new TreeMap<>();

    private static final class Slot extends StoredRow {
        private final int number;
        private long lastSequence;

        Slot(DirtyRows changeLog, int number) {
            super(changeLog);
            this.number = number;
        }

        @Override
        protected ChangeSet.Table table() {
            return ChangeSet.Table.META;
        }

        @Override
        protected ByteString key() {
            return KEY_PREFIX.concat(RowKeys.of(number));
        }

        @Override
        protected ByteString value() {
            return DeletedConsumersRecord.newBuilder()
                    .setSlot(number)
                    .setLastSequence(lastSequence)
                    .build()
                    .toByteString();
        }
    }

    DeletedConsumers(DirtyRows changeLog) {
        this.changeLog = changeLog;
    }

    /**
     * Also takes a consumer without acks, because some clients acknowledge anyway. Ignores one that has delivered nothing, and the ordered
     * consumers of client libraries, which never acknowledge and whose random names would fill the slots.
     */
    void add(JetStreamMember gone) {
        ConsumerConfig config = gone.config();
        JetStreamProgress progress = gone.record().getProgress();
        boolean isOrdered = config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_NONE
                && config.getDurableName().isEmpty()
                && config.getMemStorage();
        if (isOrdered || (progress.getConsumerSeq() == 0 && progress.getReservedConsumerSeq() == 0)) {
            return;
        }
        add(gone.stream(), gone.name());
    }

    /** A later stream with this name uses the sequences again. */
    void add(Stream gone) {
        add(gone, WHOLE_STREAM);
    }

    private void add(Stream stream, String name) {
        if (stream.channel().last() > lastSequenceOf(stream, name)) {
            Slot slot = slot(numberOf(stream, name));
            slot.lastSequence = stream.channel().last();
            slot.changed();
        }
    }

    /**
     * No earlier consumer with this name has delivered a later sequence; 0 if there was none. The slot may have a much greater sequence of another
     * stream, so the result is also limited to the sequences that a stream of this name has had.
     */
    long staleAcksUntil(Stream stream, String name) {
        return Math.min(
                lastSequenceOf(stream, name), Math.max(stream.channel().last(), lastSequenceOf(stream, WHOLE_STREAM)));
    }

    private long lastSequenceOf(Stream stream, String name) {
        Slot slot = slots.get(numberOf(stream, name));
        return slot == null ? 0 : slot.lastSequence;
    }

    /**
     * Uses the name of the stream, because the stream may be created again too. Streams have a second range of slots, because temporary consumers
     * soon fill the first.
     */
    private static int numberOf(Stream stream, String name) {
        int offset = hash(stream.account(), SLOTS) + hash(stream.config().getName() + "." + name, SLOTS_PER_ACCOUNT);
        return (name.equals(WHOLE_STREAM) ? SLOTS : 0) + offset % SLOTS;
    }

    private static int hash(String text, int bound) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return (int) (checksum.getValue() % bound);
    }

    private Slot slot(int number) {
        return slots.computeIfAbsent(number, first -> new Slot(changeLog, number));
    }

    void restore(DeletedConsumersRecord stored) {
        slot(stored.getSlot()).lastSequence = stored.getLastSequence();
    }

    List<StoredRow> rows() {
        return List.copyOf(slots.values());
    }
}
