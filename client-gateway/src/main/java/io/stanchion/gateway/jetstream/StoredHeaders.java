package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Adds headers to those of a stored message. */
public final class StoredHeaders {
    private static final ByteString NO_HEADERS = ByteString.copyFromUtf8("NATS/1.0\r\n");
    private static final ByteString END_OF_HEADERS = ByteString.copyFromUtf8("\r\n\r\n");

    /** The headers that are only true in the stream that has stored them. */
    private static final Pattern OF_ORIGIN = Pattern.compile("\r\nNats-(?:Stream-Source:|Expected-|Batch-)[^\r\n]*");

    private StoredHeaders() {}

    /**
     * Adds where and when the message is stored.
     *
     * @param more further headers, each with its line end
     */
    static ByteString withPlace(String stream, StoredMessage message, String more) {
        return withoutEnd(message.getHeaders())
                .concat(ByteString.copyFromUtf8("Nats-Stream: " + stream + "\r\nNats-Subject: "))
                .concat(message.getSubject())
                .concat(ByteString.copyFromUtf8("\r\nNats-Sequence: " + message.getSequence() + "\r\nNats-Time-Stamp: "
                        + JsonTimes.format(message.getTimeNanos()) + "\r\n" + more + "\r\n"));
    }

    /**
     * The headers of a copy that a source stores.
     *
     * @param place the origin, the sequence there, the filters and the destinations
     * @param identity of the origin; may be empty
     */
    public static ByteString withSource(ByteString stored, String place, ByteString subject, String identity) {
        ByteString kept = stored.isEmpty()
                ? stored
                : ByteString.copyFrom(
                        OF_ORIGIN
                                .matcher(stored.toString(StandardCharsets.ISO_8859_1))
                                .replaceAll(""),
                        StandardCharsets.ISO_8859_1);
        return withoutEnd(kept)
                .concat(ByteString.copyFromUtf8("Nats-Stream-Source: " + place + " "))
                .concat(subject)
                .concat(ByteString.copyFromUtf8(identity.isEmpty() ? "" : " " + identity))
                .concat(END_OF_HEADERS);
    }

    /** Marks the last message of an atomic batch. */
    static ByteString withCommit(ByteString stored) {
        return withoutEnd(stored)
                .concat(ByteString.copyFromUtf8("Nats-Batch-Commit: 1"))
                .concat(END_OF_HEADERS);
    }

    /** A publisher can send any bytes as headers. They are left out unless they end like a header block. */
    private static ByteString withoutEnd(ByteString stored) {
        return stored.endsWith(END_OF_HEADERS) ? stored.substring(0, stored.size() - 2) : NO_HEADERS;
    }
}
