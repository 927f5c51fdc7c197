package io.stanchion.node.delivery;

import com.fasterxml.jackson.core.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A dead letter as it is stored. Its data is that of the message. Its field {@code reply} describes the origin of the message in JSON,
 * because the streaming protocol has no headers, and all client libraries show this field.
 */
final class DeadLetterRecord {
    private static final String REASON = "max_deliveries";
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private DeadLetterRecord() {}

    /**
     * A record as in AppendProto, with its length. Empty if the letter would be too large to be delivered, even without the names in its origin.
     *
     * @param clientId of the client that had the message last
     * @param original fields 3 and 4 of the message
     * @param bytesMax for reply and data
     */
    static ByteString of(
            ExhaustedMessage message, String clientId, long timestampNanos, ByteString original, long bytesMax) {
        try {
            ByteString reply = ByteString.EMPTY;
            ByteString data = ByteString.EMPTY;
            CodedInputStream in = original.newCodedInput();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int field = WireFormat.getTagFieldNumber(tag);
                if (field == MsgProto.REPLY_FIELD_NUMBER) {
                    reply = in.readBytes();
                } else if (field == MsgProto.DATA_FIELD_NUMBER) {
                    data = in.readBytes();
                } else {
                    in.skipField(tag);
                }
            }
            Map<String, String> names = new LinkedHashMap<>();
            names.put("client", QualifiedName.of(clientId).name());
            names.put("durable", message.durableName());
            names.put("queue", message.queueGroup());
            names.put("reply", reply.toStringUtf8());
            names.values().removeIf(String::isEmpty);
            return record(message, timestampNanos, names, data, bytesMax);
        } catch (IOException e) {
            throw new UncheckedIOException("message " + message.sequence() + " of " + message.channel(), e);
        }
    }

    /** The same for a large message. The letter refers to the chunks of the message. */
    static ByteString of(
            ExhaustedMessage message,
            String clientId,
            long timestampNanos,
            LargeMessageReference original,
            long bytesMax) {
        ByteString withoutData =
                of(message, clientId, timestampNanos, original.reply(), bytesMax - original.dataBytes());
        return withoutData.isEmpty()
                ? withoutData
                : new LargeMessageReference(original.dataId(), original.dataBytes(), RunRecordCursor.first(withoutData))
                        .toRun();
    }

    /** Fields 3 and 4 of the message of a letter. The resend has parsed this letter before, so it is valid. */
    static ByteString originalOf(ByteString letter) {
        try {
            MsgProto fields = MsgProto.parseFrom(letter);
            try (JsonParser origin = Json.FACTORY.createParser(fields.getReply())) {
                origin.nextToken();
                return MsgProto.newBuilder()
                        .setReply(Json.readObject(origin).path("reply").asText())
                        .setData(fields.getData())
                        .build()
                        .toByteString();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a resent dead letter", e);
        }
    }

    /** The reply subject, which may be long, is the first name that is left out. */
    private static ByteString record(
            ExhaustedMessage message, long timestampNanos, Map<String, String> names, ByteString data, long bytesMax)
            throws IOException {
        Deque<String> keys = new ArrayDeque<>(names.keySet());
        ByteString origin = ByteString.copyFromUtf8(origin(message, timestampNanos, names));
        while (origin.size() + (long) data.size() > bytesMax
                || origin.size() > LargeMessageReference.INLINE_BYTES_MAX) {
            if (keys.isEmpty()) {
                return ByteString.EMPTY;
            }
            names.remove(keys.removeLast());
            origin = ByteString.copyFromUtf8(origin(message, timestampNanos, names));
        }
        return record(origin, data);
    }

    private static ByteString record(ByteString reply, ByteString data) throws IOException {
        int size = CodedOutputStream.computeBytesSize(MsgProto.REPLY_FIELD_NUMBER, reply)
                + (data.isEmpty() ? 0 : CodedOutputStream.computeBytesSize(MsgProto.DATA_FIELD_NUMBER, data));
        ByteString.Output bytes = ByteString.newOutput(size + CodedOutputStream.computeUInt32SizeNoTag(size));
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeUInt32NoTag(size);
        out.writeBytes(MsgProto.REPLY_FIELD_NUMBER, reply);
        if (!data.isEmpty()) {
            out.writeBytes(MsgProto.DATA_FIELD_NUMBER, data);
        }
        out.flush();
        return bytes.toByteString();
    }

    private static String origin(ExhaustedMessage message, long timestampNanos, Map<String, String> names) {
        return Json.compact(json -> {
            json.writeStringField("reason", REASON);
            json.writeNumberField("deliveries", message.deliveries());
            json.writeStringField("channel", QualifiedName.of(message.channel()).name());
            json.writeNumberField("sequence", message.sequence());
            json.writeStringField(
                    "time",
                    Instant.ofEpochSecond(timestampNanos / NANOS_PER_SECOND, timestampNanos % NANOS_PER_SECOND)
                            .toString());
            for (Map.Entry<String, String> name : names.entrySet()) {
                json.writeStringField(name.getKey(), name.getValue());
            }
        });
    }
}
