package io.stanchion.gateway.core.trace;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the headers of a message ask of tracing.
 *
 * <p>Parsers differ on malformed and repeated headers, and no later server may find a request that this node has not checked. So a lone CR or LF
 * ends a line too, any line counts, and {@link #rewrite} passes on only what was read here.
 *
 * @param destination null if the message names none
 * @param hop the position of this server in the trace, such as {@code 1.2}; empty if there is none
 * @param isSampled whether {@code traceparent} asks for a trace, and no server has disabled it
 */
public record TraceHeaders(@Nullable Subject destination, boolean isOnly, String hop, boolean isSampled) {
    /** A larger header block is not rewritten, because each next hop needs a copy. */
    static final int BYTES_MAX = 64 << 10;

    static final String PREFIX = "Nats-Trace-";
    static final String DESTINATION = PREFIX + "Dest:";
    static final String ONLY = PREFIX + "Only:";
    static final String HOP = PREFIX + "Hop:";

    /** nats-server 2.11 to 2.14 names the account of the destination in this header, and believes it of any other server. */
    static final String ORIGIN_ACCOUNT = PREFIX + "Origin-Account:";

    static final String DISABLED = "trace disabled";

    /** Turns tracing off for all later servers. */
    static final TraceHeaders OFF = new TraceHeaders(null, false, "", false);

    private static final String VERSION = "NATS/1.0";
    private static final String LINE_END = "\r\n";

    /** One character for each byte. */
    static String blockOf(Message message) {
        ByteBuf content = message.content();
        return content.toString(
                content.readerIndex(), Math.min(BYTES_MAX, message.headerBytes()), StandardCharsets.ISO_8859_1);
    }

    /** Whether the previous server has read the same destination in the same account as this node, and so has checked the permission for it. */
    static boolean areUnambiguous(Message message) {
        List<String> lines = List.of(blockOf(message).stripTrailing().split(LINE_END, -1));
        return lines.get(0).equals(VERSION)
                && lines.stream().filter(line -> line.startsWith(DESTINATION)).count() <= 1
                && lines.stream().noneMatch(line -> line.startsWith(ORIGIN_ACCOUNT))
                && lines.stream()
                        .skip(1)
                        .allMatch(line -> line.contains(":") && !line.contains("\r") && !line.contains("\n"))
                && blockOf(message).endsWith(LINE_END);
    }

    /** Lends the receiver a copy of the message with these headers in place of its own. Returns the receiver's result. */
    boolean rewrite(Message message, Predicate<Message> receiver) {
        ByteBuf content = message.content();
        List<String> lines = content.toString(content.readerIndex(), message.headerBytes(), StandardCharsets.ISO_8859_1)
                .lines()
                .toList();
        // Behind a status, nats-server would not look for the header that keeps it from delivering.
        boolean keepsFirstLine = !isOnly && !lines.isEmpty() && isPassedOn(lines.get(0));
        StringBuilder block = new StringBuilder(keepsFirstLine ? lines.get(0) : VERSION).append(LINE_END);
        if (destination != null) {
            append(DESTINATION, new String(destination.array(), StandardCharsets.ISO_8859_1), block);
        } else if (!isSampled) {
            append(DESTINATION, DISABLED, block);
        }
        append(ONLY, isOnly ? "true" : "", block);
        append(HOP, hop, block);
        lines.stream()
                .skip(1)
                .filter(TraceHeaders::isPassedOn)
                .forEach(line -> block.append(line).append(LINE_END));
        Message copy = HeaderBlocks.replace(message, block.append(LINE_END).toString());
        try {
            return receiver.test(copy);
        } finally {
            copy.content().release();
        }
    }

    private static boolean isPassedOn(String line) {
        return !line.isEmpty()
                && !line.startsWith(DESTINATION)
                && !line.startsWith(ONLY)
                && !line.startsWith(HOP)
                && !line.startsWith(ORIGIN_ACCOUNT);
    }

    private static void append(String name, String value, StringBuilder block) {
        if (!value.isEmpty()) {
            block.append(name).append(' ').append(value).append(LINE_END);
        }
    }
}
