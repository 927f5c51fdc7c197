package io.stanchion.gateway.core.account;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.HeaderBlock;
import java.io.IOException;
import java.util.Objects;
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

    private static final String NAME = "Nats-Request-Info";

    private RequestInfoHeader() {}

    /**
     * If the client has sent a header with that name, it is dropped, because the client could impersonate another client.
     *
     * @param pullInbox lets a linked server notice that the client of a pull has left; null for other requests
     */
    static Message add(Message request, String client, @Nullable Subject pullInbox) {
        Subject reply = pullInbox == null ? fastBatchReplyOf(request) : pullInbox;
        String info = reply == null
                ? client
                : client.substring(0, client.length() - 1) + (client.equals("{}") ? "" : ",") + REPLY_FIELD
                        + NEEDS_ESCAPING.matcher(reply.toString()).replaceAll("_") + "\"}";
        return HeaderBlocks.replace(request, otherHeaders(request).with(HeaderBlock.line(NAME, info)));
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
        Subject original = field(message.headers(), REPLY_FIELD);
        return original != null && isOfFastBatch(original) ? original : null;
    }

    /** The inbox that another server has named when it applied an import; null if there is none. Nothing may be sent there. */
    static @Nullable RequesterInbox inboxIn(Message request) {
        Subject reply = request.reply();
        if (reply == null || !RoutedReplyPrefix.strip(reply).startsWith(IMPORT_REPLY)) {
            return null;
        }
        HeaderBlock headers = request.headers();
        Subject account = field(headers, ACCOUNT_FIELD);
        Subject inbox = field(headers, REPLY_FIELD);
        return account == null || inbox == null ? null : new RequesterInbox(account.toString(), inbox, false);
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
     *
     * @param block one character for each byte
     */
    public static @Nullable Subject importerIn(String block) {
        HeaderBlock headers = new HeaderBlock(block);
        if (!headers.has(NAME)) {
            return null;
        }
        Subject account = field(headers, ACCOUNT_FIELD);
        return account == null || account.length() > ACCOUNT_LENGTH_MAX ? UNKNOWN_ACCOUNT : account;
    }

    private static @Nullable Subject field(HeaderBlock headers, String head) {
        String info = headers.lastValue(NAME).toStringUtf8();
        int at = info.indexOf(head);
        int end = at < 0 ? -1 : info.indexOf('"', at + head.length());
        return end < 0 ? null : Subject.of(info.substring(at + head.length(), end));
    }

    /** Whether the message has the header from any source, such as an import on a linked server. */
    public static boolean isPresent(Message message) {
        return isIn(message)
                || (message.headerBytes() > NAME.length() && message.headers().has(NAME));
    }

    /**
     * A leaf link speaks only for its own account, and the account names behind it mean nothing here. Returns the request with that account
     * in the header; null if it stays as it is. A pull keeps the name for {@link #inboxIn}, which grants no rights.
     */
    public static @Nullable Message tryBind(Message request, String account) {
        if (request.reply() == null
                || !isPresent(request)
                || request.headerBytes() > ChunkedBuffer.SMALL_BYTES_MAX
                || JetStreamControlSubjects.mayBePull(request.subject())) {
            return null;
        }
        try (JsonParser parser = Json.FACTORY.createParser(request.headers().text(NAME))) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return remove(request);
            }
            String info = Json.encode(Json.readObject(parser).put("acc", account));
            return HeaderBlocks.replace(request, otherHeaders(request).with(HeaderBlock.line(NAME, info)));
        } catch (IOException notJson) {
            return remove(request);
        }
    }

    /** The client of a request as JSON, with as much as its account shares. Must be called while the request is being delivered. */
    public static String clientOf(Message request) {
        return isIn(request) && !request.importer().isEmpty()
                ? request.headers(Integer.MAX_VALUE).lastValue(NAME).toStringUtf8()
                : Objects.requireNonNull(request.sender()).describe(!(request.sender() instanceof CrossAccountSender));
    }

    /** The message as its client has sent it. */
    public static Message remove(Message request) {
        return HeaderBlocks.replace(request, otherHeaders(request));
    }

    private static HeaderBlock otherHeaders(Message request) {
        return request.headers(Integer.MAX_VALUE).withoutAnySpellingOf(NAME);
    }
}
