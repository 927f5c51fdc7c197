package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import io.stanchion.proto.jetstream.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds and removes headers of a stored message. */
public final class StoredHeaders {
    private static final ByteString NO_HEADERS = ByteString.copyFromUtf8("NATS/1.0\r\n");
    private static final ByteString END_OF_HEADERS = ByteString.copyFromUtf8("\r\n\r\n");

    /** The headers that are only true in the stream that has stored them. */
    private static final Pattern OF_ORIGIN = linesOf("Stream-Source:|Expected-|Batch-");

    private static final Pattern OF_PUBLISH = linesOf("Expected-|Batch-");
    private static final Pattern REQUIRED_LEVEL = linesOf("Required-Api-Level:");

    private StoredHeaders() {}

    /** A lone CR or LF does not end a line. Otherwise the rest of a removed line could become a header that nothing has checked. */
    private static Pattern linesOf(String prefixes) {
        return Pattern.compile("\r\nNats-(?:" + prefixes + ").*?(?=\r\n|\\z)", Pattern.DOTALL);
    }

    /** The result is empty if the last header was removed. */
    private static ByteString without(Pattern lines, ByteString block) {
        Matcher found = block.isEmpty() ? null : lines.matcher(block.toString(StandardCharsets.ISO_8859_1));
        if (found == null || !found.find()) {
            return block;
        }
        String kept = found.replaceAll("");
        return kept.equals("NATS/1.0\r\n\r\n")
                ? ByteString.EMPTY
                : ByteString.copyFrom(kept, StandardCharsets.ISO_8859_1);
    }

    /** The headers of a copy that a mirror stores. */
    public static ByteString ofMirror(ByteString stored) {
        return without(OF_PUBLISH, stored);
    }

    /** A copy of a message of a batch, as it is stored. Its content must be released. */
    static Message withoutRequiredLevel(Message message) {
        ByteBuf content = message.content();
        ByteString block =
                ByteString.copyFrom(ByteBufUtil.getBytes(content, content.readerIndex(), message.headerBytes()));
        return HeaderBlocks.replace(message, without(REQUIRED_LEVEL, block).toString(StandardCharsets.ISO_8859_1));
    }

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
        return withoutEnd(without(OF_ORIGIN, stored))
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
