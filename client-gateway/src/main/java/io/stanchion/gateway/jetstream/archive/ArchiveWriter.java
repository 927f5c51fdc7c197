package io.stanchion.gateway.jetstream.archive;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.Snappy;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.UnacknowledgedRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Writes the format of {@link ArcReader}. A block of Snappy is also a block of S2. Not thread-safe. */
public final class ArchiveWriter {
    /** The limits of Netty's encoder. */
    private static final int BLOCK_BYTES_MAX = Short.MAX_VALUE;

    private static final int COMPRESSED_BYTES_MIN = 18;

    private final Snappy snappy = new Snappy();
    private final ByteBuf block =
            Unpooled.wrappedBuffer(new byte[BLOCK_BYTES_MAX]).clear();
    private final ByteBuf frame =
            Unpooled.wrappedBuffer(new byte[2 * BLOCK_BYTES_MAX]).clear();
    private final long nowNanos;
    private final long last;
    private ByteString output = ByteString.EMPTY;

    /** @param state as in the information about the stream. Exactly {@code consumer_count} consumers must follow */
    public ArchiveWriter(ObjectNode state, List<SourcePosition> positions, long nowNanos) {
        this.nowNanos = nowNanos;
        last = state.path("last_seq").asLong();
        frame.writeIntLE(0).writeCharSequence(S2Decoder.NAME, StandardCharsets.US_ASCII);
        endFrame(S2Decoder.IDENTIFIER);
        write(ArcReader.MAGIC);
        ArrayNode listed = state.putArray(ArchivedState.POSITIONS);
        positions.forEach(position -> listed.add(position.getSequence()).add(position.getTimeNanos()));
        writeDocument(ArcReader.STATE, Json.encode(state));
    }

    /** Leaves out the deliveries of messages that are newer than the state. */
    public void writeConsumer(ExportedConsumer consumer, ObjectNode config) {
        long delivered = Math.min(
                consumer.getDelivered(), Math.max(last, consumer.getConfig().getOptStartSeq() - 1));
        writeDocument(ArcReader.CONSUMERS + consumer.getName(), Json.compact(json -> {
            json.writeFieldName("config");
            json.writeRawValue(Json.encode(config.put("name", consumer.getName())));
            json.writeObjectFieldStart("state");
            writeSequences(json, "delivered", consumer.getConsumerSeq(), delivered);
            writeSequences(
                    json,
                    "ack_floor",
                    consumer.getFloorConsumerSeq(),
                    Math.min(delivered, LoadLimits.ackFloorOf(consumer)));
            Json.writeIfSet(json, ConsumerPosition.MAYBE_DELIVERED, consumer.getMaybeDelivered());
            writeUnacknowledged(json, consumer);
            json.writeEndObject();
        }));
    }

    private static void writeSequences(JsonGenerator json, String name, long ofConsumer, long ofStream)
            throws IOException {
        json.writeObjectFieldStart(name);
        json.writeNumberField("consumer_seq", ofConsumer);
        json.writeNumberField("stream_seq", ofStream);
        json.writeEndObject();
    }

    /** A message that has reached {@code max_deliver} is listed as redelivered, but not as pending. */
    private void writeUnacknowledged(JsonGenerator json, ExportedConsumer consumer) throws IOException {
        Map<Long, Long> redeliveries = new TreeMap<>();
        for (UnacknowledgedRange range : consumer.getExhaustedList()) {
            LongStream.rangeClosed(range.getFirst(), Math.min(range.getLast(), last))
                    .forEach(sequence -> redeliveries.put(
                            sequence, Math.max(0, consumer.getConfig().getMaxDeliver())));
        }
        long consumerSequence = consumer.getFloorConsumerSeq();
        json.writeObjectFieldStart("pending");
        for (UnacknowledgedRange range : consumer.getPendingList()) {
            for (long sequence = range.getFirst(); sequence <= Math.min(range.getLast(), last); sequence++) {
                json.writeObjectFieldStart(Long.toString(sequence));
                json.writeNumberField("Sequence", Math.min(++consumerSequence, consumer.getConsumerSeq()));
                json.writeNumberField("Timestamp", nowNanos);
                json.writeEndObject();
                redeliveries.put(sequence, (long) range.getRedeliveries());
            }
        }
        json.writeEndObject();
        json.writeObjectFieldStart("redelivered");
        for (Map.Entry<Long, Long> message : redeliveries.entrySet()) {
            Json.writeIfSet(json, message.getKey().toString(), message.getValue());
        }
        json.writeEndObject();
    }

    private void writeDocument(String name, String json) {
        ByteString data = ByteString.copyFromUtf8(json);
        writeMessage(
                StoredMessage.newBuilder()
                        .setSubject(ByteString.copyFromUtf8(name))
                        .setTimeNanos(nowNanos)
                        .setData(data)
                        .build(),
                data.size());
    }

    /** @param dataBytes if the message has less data, the rest must follow with {@link #write} */
    public void writeMessage(StoredMessage message, int dataBytes) {
        writeVarint(message.getSubject().size());
        writeVarint(CodedOutputStream.encodeZigZag64(message.getTimeNanos()));
        writeVarint(message.getSequence());
        writeVarint(message.getHeaders().size());
        writeVarint(dataBytes);
        write(message.getSubject());
        write(message.getHeaders());
        write(message.getData());
    }

    public void writeEnd() {
        writeMessage(StoredMessage.getDefaultInstance(), 0);
        endBlock();
    }

    private void writeVarint(long value) {
        if (!block.isWritable(CodedOutputStream.computeUInt64SizeNoTag(value))) {
            endBlock();
        }
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            block.writeByte((int) rest | 0x80);
        }
        block.writeByte((int) rest);
    }

    public void write(ByteString bytes) {
        for (int start = 0; start < bytes.size(); ) {
            if (!block.isWritable()) {
                endBlock();
            }
            int end = Math.min(bytes.size(), start + block.writableBytes());
            block.writeBytes(bytes.substring(start, end).asReadOnlyByteBuffer());
            start = end;
        }
    }

    private void endBlock() {
        int size = block.readableBytes();
        frame.writeIntLE(0).writeIntLE(S2Decoder.checksumOf(block.array(), 0, size));
        if (size < COMPRESSED_BYTES_MIN) {
            frame.writeBytes(block);
        } else {
            snappy.encode(block.slice(), frame, size);
        }
        endFrame(size < COMPRESSED_BYTES_MIN ? S2Decoder.UNCOMPRESSED : S2Decoder.COMPRESSED);
        block.clear();
    }

    private void endFrame(int type) {
        frame.setByte(0, type).setMediumLE(1, frame.writerIndex() - Integer.BYTES);
        output = output.concat(ByteString.copyFrom(frame.array(), 0, frame.writerIndex()));
        frame.clear();
    }

    /** The compressed bytes that {@link #take} can return. */
    public int available() {
        return output.size();
    }

    public byte[] take(int bytesMax) {
        byte[] taken = output.substring(0, Math.min(bytesMax, output.size())).toByteArray();
        output = output.substring(taken.length);
        return taken;
    }
}
