package io.stanchion.gateway.core.account;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The header {@code Nats-Request-Info}, which names the client of a request to an imported service. The caller releases the content of each
 * result. A large payload is not copied.
 */
public final class RequestInfoHeader {
    /** Stands for an importer whose name is not known. No account has this name, because it contains a space. */
    public static final Subject UNKNOWN_ACCOUNT = Subject.of("(not known)");

    private static final String ACCOUNT_FIELD = "\"acc\":\"";
    private static final int ACCOUNT_LENGTH_MAX = 256;
    private static final String REPLY_FIELD = "\"reply\":\"";
    private static final Pattern NEEDS_ESCAPING = Pattern.compile("[\"\\\\\\p{Cntrl}]");
    private static final Subject FAST_BATCH_SUFFIX = Subject.of(".$FI");
    private static final Subject IMPORT_REPLY = Subject.of(ImportReplyRouter.PREFIX);
    private static final Subject ROUTED_REPLY = Subject.of("_GR_.");

    /** A stream refuses a message with more. */
    private static final int SEARCHED_BYTES_MAX = 64 << 10;

    private static final String INFO = "Nats-Request-Info: ";
    private static final String VERSION = "NATS/1.0";
    private static final String LINE_END = "\r\n";

    private RequestInfoHeader() {}

    /** If the client has sent a header with that name, it is dropped, because the client could impersonate another client. */
    static Message add(Message request, String client) {
        Subject reply = fastBatchReplyOf(request);
        String info = reply == null
                ? client
                : client.substring(0, client.length() - 1) + (client.equals("{}") ? "" : ",") + REPLY_FIELD
                        + NEEDS_ESCAPING.matcher(reply.toString()).replaceAll("_") + "\"}";
        String value = new String(info.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        return HeaderBlocks.replace(request, otherLines(request) + INFO + value + LINE_END + LINE_END);
    }

    /**
     * The reply subject that the client has named, if the message is in a fast batch of JetStream; otherwise null. That subject controls the batch.
     * An import replaces it, and so passes it on in this header. Nothing may be sent to the result, because a client can forge it.
     */
    public static @Nullable Subject fastBatchReplyOf(Message message) {
        Subject reply = message.reply();
        if (reply == null || isOfFastBatch(reply)) {
            return reply;
        } else if (message.headerBytes() == 0 || !(reply.startsWith(IMPORT_REPLY) || reply.startsWith(ROUTED_REPLY))) {
            return null;
        }
        ByteBuf content = message.content();
        String headers = content.toString(
                content.readerIndex(), Math.min(message.headerBytes(), SEARCHED_BYTES_MAX), StandardCharsets.UTF_8);
        int lineAt = headers.lastIndexOf(LINE_END + INFO);
        int fieldAt = lineAt < 0 ? -1 : headers.indexOf(REPLY_FIELD, lineAt);
        int end = fieldAt < 0 ? -1 : headers.indexOf('"', fieldAt + REPLY_FIELD.length());
        Subject original = end < 0 ? null : Subject.of(headers.substring(fieldAt + REPLY_FIELD.length(), end));
        return original != null && isOfFastBatch(original) ? original : null;
    }

    private static boolean isOfFastBatch(Subject reply) {
        int start = reply.length() - FAST_BATCH_SUFFIX.length();
        return start > 0
                && reply.array()[start + 1] == '$'
                && FAST_BATCH_SUFFIX.isAt(reply.array(), start, FAST_BATCH_SUFFIX.length());
    }

    /** Whether the message has come through an import, which has added the header. */
    public static boolean isIn(Message message) {
        return message.sender() instanceof ImportedService.Requester;
    }

    /**
     * Returns the importer that a header block names, or null without this header. A server appends its header, so the last one counts. A
     * message that has passed no import can have a header of its client, so the result must grant no rights.
     */
    public static @Nullable Subject importerIn(String headers) {
        int lineAt = headers.contains(INFO) ? headers.lastIndexOf(LINE_END + INFO) : -1;
        if (lineAt < 0) {
            return null;
        }
        int fieldAt = headers.indexOf(ACCOUNT_FIELD, lineAt);
        int start = fieldAt + ACCOUNT_FIELD.length();
        int end = fieldAt < 0 ? -1 : headers.indexOf('"', start);
        return end < 0 || end - start > ACCOUNT_LENGTH_MAX
                ? UNKNOWN_ACCOUNT
                : Subject.of(headers.substring(start, end));
    }

    /** The message as its client has sent it. */
    public static Message remove(Message request) {
        String lines = otherLines(request);
        return HeaderBlocks.replace(request, lines.equals(VERSION + LINE_END) ? "" : lines + LINE_END);
    }

    /** The header block without this header, and without the empty line at its end. */
    private static String otherLines(Message request) {
        ByteBuf content = request.content();
        String original = content.toString(content.readerIndex(), request.headerBytes(), StandardCharsets.ISO_8859_1);
        StringBuilder headers = new StringBuilder(original.lines().findFirst().orElse(VERSION)).append(LINE_END);
        original.lines()
                .skip(1)
                .filter(line -> !line.isEmpty() && !line.regionMatches(true, 0, INFO, 0, INFO.length() - 1))
                .forEach(line -> headers.append(line).append(LINE_END));
        return headers.toString();
    }
}
