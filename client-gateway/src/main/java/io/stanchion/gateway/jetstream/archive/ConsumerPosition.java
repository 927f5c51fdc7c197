package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;

import com.fasterxml.jackson.core.JsonParser;
import io.stanchion.gateway.jetstream.archive.InputBuffer.Underflow;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.SequenceInfo;
import io.stanchion.proto.jetstream.UnacknowledgedRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The position of a consumer, as nats-server describes it. If its pending messages are unknown or too many, the consumer continues at its ack
 * floor: it may repeat acknowledged messages, but skips none. Not thread-safe.
 */
public final class ConsumerPosition {
    /** Only Stanchion writes this field, and nats-server ignores it. */
    static final String MAYBE_DELIVERED = "maybe_delivered";

    private static final int LISTED_MAX = 32_768;

    /** The magic and the version of the file {@code o.dat}. */
    private static final int BINARY_HEADER = 22 | 2 << Byte.SIZE;

    private final SequenceInfo.Builder delivered = SequenceInfo.newBuilder();
    private final SequenceInfo.Builder floor = SequenceInfo.newBuilder();
    private final TreeSet<Long> pending = new TreeSet<>();
    private final TreeMap<Long, Integer> redeliveries = new TreeMap<>();
    private long pendingCount;
    private long maybeDelivered;

    private ConsumerPosition() {}

    /** Reads the state in an archive, or the information about a consumer, which only counts the pending messages. */
    public static ConsumerPosition readJson(byte[] json) throws IOException {
        ConsumerPosition position = new ConsumerPosition();
        JsonFields.forEach(json, position::readField);
        return position;
    }

    private void readField(String name, JsonParser value) throws IOException {
        switch (name) {
            case "delivered" -> readSequences(value, delivered);
            case "ack_floor" -> readSequences(value, floor);
            case "pending" -> JsonFields.forEach(value, (sequence, delivery) -> addPending(Long.parseLong(sequence)));
            case "redelivered" ->
                JsonFields.forEach(
                        value, (sequence, count) -> addRedelivered(Long.parseLong(sequence), count.getLongValue()));
            case "num_ack_pending" -> pendingCount = value.getLongValue();
            case MAYBE_DELIVERED -> maybeDelivered = value.getLongValue();
            default -> {}
        }
    }

    private static void readSequences(JsonParser object, SequenceInfo.Builder sequences) throws IOException {
        JsonFields.forEach(object, (name, value) -> {
            if (name.equals("consumer_seq")) {
                sequences.setConsumerSeq(value.getLongValue());
            } else if (name.equals("stream_seq")) {
                sequences.setStreamSeq(value.getLongValue());
            }
        });
    }

    /** Reads {@code o.dat}, whose sequences are relative to the ack floor. */
    static ConsumerPosition readBinary(InputBuffer in) throws Underflow, IOException {
        refuseIf(in.readLittleEndian(Short.BYTES) != BINARY_HEADER, "the state of a consumer has an unknown format");
        ConsumerPosition position = new ConsumerPosition();
        position.floor.setConsumerSeq(in.readVarint()).setStreamSeq(in.readVarint());
        position.delivered.setConsumerSeq(in.readVarint()).setStreamSeq(in.readVarint());
        long base = position.floor.getStreamSeq();
        long pending = in.readVarint();
        in.skipVarints(pending > 0 ? 1 : 0); // the base of the timestamps
        for (long i = 0; i < pending; i++) {
            position.addPending(base + in.readVarint());
            in.skipVarints(2); // the consumer sequence and the timestamp
        }
        for (long left = in.readVarint(); left > 0; left--) {
            position.addRedelivered(base + in.readVarint(), in.readVarint());
        }
        return position;
    }

    private void addPending(long sequence) {
        pendingCount++;
        if (pending.add(sequence) && pending.size() > LISTED_MAX) {
            pending.pollLast();
        }
    }

    private void addRedelivered(long sequence, long count) {
        if (redeliveries.size() < LISTED_MAX) {
            redeliveries.put(sequence, (int) Math.max(0, Math.min(count, Integer.MAX_VALUE / 2)));
        }
    }

    /** @param last of the loaded stream. The position may be newer than the messages, and must not skip those that get its sequences here */
    public ExportedConsumer toProto(String name, ConsumerConfig config, long last) throws IOException {
        long until = Math.min(delivered.getStreamSeq(), last);
        ExportedConsumer.Builder consumer = ExportedConsumer.newBuilder()
                .setName(name)
                .setConfig(config)
                .setConsumerSeq(delivered.getConsumerSeq())
                .setFloorConsumerSeq(Math.min(floor.getConsumerSeq(), delivered.getConsumerSeq()))
                .setMaybeDelivered(maybeDelivered);
        if (config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_NONE) {
            consumer.addAllPending(rangesOf(pending.headSet(until, true)));
            if (pendingCount > pending.size() || consumer.getPendingCount() > LoadLimits.RANGES_MAX) {
                long settled = Math.min(until, pending.isEmpty() ? floor.getStreamSeq() : pending.first() - 1);
                consumer.clearPending().setMaybeDelivered(until - settled);
                until = settled;
            }
            List<Long> exhausted = redeliveries.headMap(until, true).keySet().stream()
                    .filter(sequence -> config.getMaxDeliver() > 0 && sequence > 0 && !pending.contains(sequence))
                    .toList();
            rangesOf(exhausted).stream().limit(LoadLimits.RANGES_MAX).forEach(consumer::addExhausted);
        }
        // Before the first ack, the ack floor is 0.
        long beforeStart = Math.min(config.getOptStartSeq() - 1, delivered.getStreamSeq());
        ExportedConsumer built =
                consumer.setDelivered(Math.max(until, beforeStart)).build();
        refuseIf(!LoadLimits.hasValidPosition(built), "the position of consumer " + name + " is invalid");
        return built;
    }

    private List<UnacknowledgedRange> rangesOf(Collection<Long> ascending) {
        List<UnacknowledgedRange.Builder> ranges = new ArrayList<>();
        UnacknowledgedRange.Builder open = null;
        for (long sequence : ascending) {
            int count = redeliveries.getOrDefault(sequence, 0);
            if (open == null || open.getLast() + 1 != sequence || open.getRedeliveries() != count) {
                open = UnacknowledgedRange.newBuilder().setFirst(sequence).setRedeliveries(count);
                ranges.add(open);
            }
            open.setLast(sequence);
        }
        return ranges.stream().map(UnacknowledgedRange.Builder::build).toList();
    }
}
