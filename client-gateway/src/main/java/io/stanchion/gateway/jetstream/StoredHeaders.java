package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.ArrayList;
import java.util.List;

/** Adds and removes headers of a stored message. */
public final class StoredHeaders {

    static final String DELIVERED_TO = "Nats-Delivered-To";

    private StoredHeaders() {}

    /** A copy of the delivery of a consumer, with one more line for {@link RepublishSender#isInCycle}. Its content must be released. */
    static Message withHop(Message delivery, String stream) {
        return HeaderBlocks.replace(delivery, delivery.headers().with(HeaderBlock.line(DELIVERED_TO, stream)));
    }

    /** The headers of a copy that a mirror stores. */
    public static ByteString ofMirror(ByteString stored) {
        return ofCopy(stored).toByteString();
    }

    /** Drops the headers that are only true in the stream that has stored them. */
    private static HeaderBlock ofCopy(ByteString stored) {
        return HeaderBlock.of(stored).without("Nats-Expected-", "Nats-Batch-");
    }

    /** A copy of a message of a batch, as it is stored. Its content must be released. */
    static Message withoutRequiredLevel(Message message) {
        return HeaderBlocks.replace(message, message.headers().without(RequestFields.REQUIRED_API_LEVEL + ":"));
    }

    /**
     * Adds where and when the message is stored.
     *
     * @param more further lines
     */
    static ByteString withPlace(String stream, StoredMessage message, List<String> more) {
        List<String> lines = new ArrayList<>();
        lines.add(HeaderBlock.line("Nats-Stream", stream));
        lines.add(HeaderBlock.line("Nats-Subject", message.getSubject()));
        lines.add("Nats-Sequence: " + message.getSequence());
        lines.add("Nats-Time-Stamp: " + JsonTimes.format(message.getTimeNanos()));
        lines.addAll(more);
        return HeaderBlock.of(message.getHeaders()).with(lines).toByteString();
    }

    /**
     * The headers of a copy that a source stores.
     *
     * @param place the origin, the sequence there, the filters and the destinations
     * @param identity of the origin; may be empty
     */
    public static ByteString withSource(ByteString stored, String place, ByteString subject, String identity) {
        ByteString value = ByteString.copyFromUtf8(place + " ")
                .concat(subject)
                .concat(ByteString.copyFromUtf8(identity.isEmpty() ? "" : " " + identity));
        return ofCopy(stored)
                .without(SourceHeaders.NAME + ":")
                .with(HeaderBlock.line(SourceHeaders.NAME, value))
                .toByteString();
    }

    /** Marks the last message of an atomic batch. */
    static ByteString withCommit(ByteString stored) {
        return HeaderBlock.of(stored).with(AtomicBatches.Headers.COMMIT + ": 1").toByteString();
    }
}
