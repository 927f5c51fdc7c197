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
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * Remembers until when acks may still arrive for consumers that were deleted, moved or reset. An ack names its consumer only by name, so a
 * successor with that name must not take it as proof of a delivery. Owned by the apply thread.
 *
 * <p>Names are hashed into a fixed number of slots, so memory is bounded and no entry is evicted. A collision costs only redeliveries
 * after an election. Apply decides by the hash and the constants, so they are part of the data format.
 */
final class DeletedConsumers {
    static final ByteString KEY_PREFIX = ByteString.copyFromUtf8("deleted-consumers.");

    private static final int SLOTS = 8_192;

    /** One account cannot fill the whole table. */
    private static final int SLOTS_PER_ACCOUNT = 1_024;

    /** A worker may acknowledge after its ack wait, and its node resends the ack during an election. */
    private static final long GRACE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long ACK_WAIT_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

    private final DirtyRows changeLog;
    private final TreeMap<Integer, Slot> slots = new TreeMap<>();

    private static final class Slot extends StoredRow {
        private final int number;
        private long untilNanos;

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
                    .setStaleAcksUntilNanos(untilNanos)
                    .build()
                    .toByteString();
        }
    }

    DeletedConsumers(DirtyRows changeLog) {
        this.changeLog = changeLog;
    }

    /** Ignores a consumer that cannot have delivered a message that needs an ack. */
    void add(JetStreamMember gone, long nowNanos) {
        ConsumerConfig config = gone.config();
        JetStreamProgress progress = gone.record().getProgress();
        if (config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_NONE
                || (progress.getConsumerSeq() == 0 && progress.getReservedConsumerSeq() == 0)) {
            return;
        }
        long ackWait = config.getBackoffNanosList().stream().reduce(config.getAckWaitNanos(), Math::max);
        Slot slot = slot(numberOf(gone.stream(), gone.name()));
        slot.untilNanos = Math.max(slot.untilNanos, nowNanos + Math.min(ackWait, ACK_WAIT_NANOS_MAX) + GRACE_NANOS);
        slot.changed();
    }

    /** Returns 0 if no ack for an earlier consumer with this name is expected. */
    long staleAcksUntilNanos(Stream stream, String name, long nowNanos) {
        Slot slot = slots.get(numberOf(stream, name));
        return slot == null || slot.untilNanos <= nowNanos ? 0 : slot.untilNanos;
    }

    /** Uses the name of the stream, because the stream may be created again too. */
    private static int numberOf(Stream stream, String name) {
        return (hash(stream.account(), SLOTS) + hash(stream.config().getName() + "." + name, SLOTS_PER_ACCOUNT))
                % SLOTS;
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
        slot(stored.getSlot()).untilNanos = stored.getStaleAcksUntilNanos();
    }

    List<StoredRow> rows() {
        return List.copyOf(slots.values());
    }
}
