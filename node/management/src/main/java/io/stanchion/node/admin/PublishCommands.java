package io.stanchion.node.admin;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.admin.MessagePart;
import io.stanchion.proto.admin.PublishRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.stan.MsgProto;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands for an operator's publish. A large message arrives in parts, and each goes into the log at once, so that the node keeps nothing.
 *
 * @param messages how many messages the commands store; 0 if further parts must follow
 */
record PublishCommands(List<CommandProto> commands, int messages) {
    /** Space for the names that a delivery carries besides the payload. */
    private static final int NAMES_BYTES_MAX = 1 << 10;

    /** All messages of a request become one entry of the log. */
    private static final int REQUEST_BYTES_MAX = 2 << 20;

    /** @param payloadBytesMax the limit for a message with its names */
    static PublishCommands of(PublishRequest request, int payloadBytesMax) throws AdminException {
        List<ByteString> payloads = new ArrayList<>(request.getPayloadsList());
        payloads.addAll(request.getTextsList().asByteStringList());
        if (payloads.isEmpty()) {
            throw new AdminException(Refused.INVALID, "there is no message to publish");
        }
        int max = payloadBytesMax - NAMES_BYTES_MAX;
        if (request.hasPart()) {
            checkSize(Integer.toUnsignedLong(request.getPart().getBytes()), max);
            return ofPart(request.getChannel(), request.getPart(), ByteString.copyFrom(payloads));
        }
        for (ByteString payload : payloads) {
            checkSize(payload.size(), Math.min(max, LargeMessageReference.INLINE_BYTES_MAX));
        }
        if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
            throw new AdminException(
                    Refused.INVALID,
                    "one request can publish " + REQUEST_BYTES_MAX + " bytes, and this one has "
                            + request.getSerializedSize() + "; send fewer messages at a time");
        }
        return new PublishCommands(
                List.of(append(request.getChannel(), payloads).build()), payloads.size());
    }

    private static PublishCommands ofPart(String channel, MessagePart part, ByteString data) throws AdminException {
        LargeMessageUpload upload = new LargeMessageUpload(part.getUpload(), part.getBytes());
        int offset = part.getOffset();
        boolean isChunk = offset >= 0
                && offset % LargeMessageUpload.CHUNK_BYTES == 0
                && !data.isEmpty()
                && data.size() == upload.chunkBytes(offset);
        if (!isChunk || upload.bytes() <= LargeMessageReference.INLINE_BYTES_MAX) {
            throw new AdminException(
                    Refused.INVALID,
                    "only a message above 1 MB has parts, and each but the last has " + LargeMessageUpload.CHUNK_BYTES
                            + " bytes");
        }
        CommandProto chunk = upload.chunk(offset, data);
        if (offset + data.size() < upload.bytes()) {
            return new PublishCommands(List.of(chunk), 0);
        }
        CommandProto last = append(channel, List.of(ByteString.EMPTY))
                .setUpload(upload.toProto())
                .build();
        return new PublishCommands(List.of(chunk, last), 1);
    }

    private static CommandProto.Builder append(String channel, List<ByteString> payloads) {
        List<ByteString> records = payloads.stream()
                .map(payload -> RunRecordCursor.of(
                        MsgProto.newBuilder().setData(payload).build().toByteString()))
                .toList();
        return CommandProto.newBuilder()
                .setAppend(AppendProto.newBuilder()
                        .setChannel(channel)
                        .addPublishers(
                                PublisherProto.newBuilder().setAdmin(true).setCount(payloads.size()))
                        .setRecords(ByteString.copyFrom(records)));
    }

    private static void checkSize(long bytes, int max) throws AdminException {
        if (bytes > max) {
            throw new AdminException(
                    Refused.INVALID,
                    "a message has " + bytes + " bytes, and the most that can be published are " + max
                            + "; see max_payload");
        }
    }
}
