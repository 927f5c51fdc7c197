package io.stanchion.gateway.core.trace;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.HeaderBlock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the headers of a message ask of tracing.
 *
 * <p>Parsers differ on malformed and repeated headers, and no later server may find a request that this node has not checked. So every
 * repetition counts, and {@link #rewrite} passes on only what was read here.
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

    /** Whether the previous server has read the same destination in the same account as this node, and so has checked the permission for it. */
    static boolean areUnambiguous(Message message) {
        HeaderBlock headers = message.headers(BYTES_MAX);
        List<String> lines = headers.lines();
        boolean isWellFormedWithoutStatus =
                HeaderBlock.EMPTY.with(lines).toString().equals(headers.toString());
        return isWellFormedWithoutStatus
                && lines.stream().filter(line -> line.startsWith(DESTINATION)).count() <= 1
                && !headers.hasPrefix(ORIGIN_ACCOUNT)
                && lines.stream().allMatch(line -> line.contains(":"));
    }

    /** Lends the receiver a copy of the message with these headers in place of its own. Returns the receiver's result. */
    boolean rewrite(Message message, Predicate<Message> receiver) {
        List<String> lines = new ArrayList<>();
        if (destination != null) {
            append(DESTINATION, new String(destination.array(), StandardCharsets.ISO_8859_1), lines);
        } else if (!isSampled) {
            append(DESTINATION, DISABLED, lines);
        }
        append(ONLY, isOnly ? "true" : "", lines);
        append(HOP, hop, lines);
        HeaderBlock others = message.headers(Integer.MAX_VALUE).without(DESTINATION, ONLY, HOP, ORIGIN_ACCOUNT);
        lines.addAll(others.lines());
        // Behind a status, nats-server would not look for the header that keeps it from delivering.
        Message copy = HeaderBlocks.replace(message, isOnly ? HeaderBlock.EMPTY.with(lines) : others.withOnly(lines));
        try {
            return receiver.test(copy);
        } finally {
            copy.content().release();
        }
    }

    private static void append(String name, String value, List<String> lines) {
        if (!value.isEmpty()) {
            lines.add(name + " " + value);
        }
    }
}
