package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.Objects;

/** Answers direct gets with the stored message or a status. Works on the threads that bring the request and the leader's reply. Thread-safe. */
final class DirectGetHandler {
    private static final String BAD_REQUEST = "408 Bad Request";
    private static final String OVERLOADED = "429 Too Many Requests";

    private final JetStreamContext context;
    private final ApiResponseSender responses;
    private final QueryPacer pacer;

    private record Get(
            String stream, MessageSelection selection, Subject subject, ReplyAddress replyTo, MemoryCharge charge) {}

    DirectGetHandler(JetStreamContext context, ApiResponseSender responses, QueryPacer pacer) {
        this.context = context;
        this.responses = responses;
        this.pacer = pacer;
    }

    /** @param path the stream, and perhaps the subject whose last message is wanted */
    void onRequest(Message request, String path) {
        ReplyAddress replyTo = ReplyAddress.of(request);
        if (replyTo == null) {
            return;
        }
        if (NatsHeaderCursor.requireLaterApi(request, context.apiLevel())) {
            responses.sendStatus(replyTo, ApiResponseSender.API_LEVEL_REQUIRED);
            return;
        }
        int dot = path.indexOf('.');
        String stream = dot < 0 ? path : path.substring(0, dot);
        PublishingClient sender = Objects.requireNonNull(request.sender());
        if (!context.channelAccess().mayRead(sender.permissions(), stream)) {
            responses.sendStatus(replyTo, ApiResponseSender.CHANNEL_NOT_PERMITTED);
            return;
        }
        try {
            MessageSelection selection =
                    select(NatsHeaderCursor.smallBodyOf(request), dot < 0 ? "" : path.substring(dot + 1));
            if (selection.isEmpty()) {
                responses.sendStatus(replyTo, "408 Empty Request");
                return;
            }
            MemoryCharge charge = context.newCharge(sender);
            long requestBytes = (long) request.subject().length()
                    + replyTo.subject().length()
                    + request.content().readableBytes();
            if (!charge.tryResize(QueryPacer.OVERHEAD_BYTES + 2 * requestBytes)) {
                responses.sendStatus(replyTo, OVERLOADED);
                return;
            }
            Get get = new Get(stream, selection, request.subject(), replyTo, charge);
            AckBatch.sendAll();
            context.publishers()
                    .afterSilentPublishes(request, () -> pacer.submit(replyTo, onAnswered -> ask(get, onAnswered)));
        } catch (ApiException e) {
            responses.sendStatus(replyTo, statusOf(e.error()));
        }
    }

    private static MessageSelection select(byte[] body, String subject) throws ApiException {
        MessageSelection selection = MessageSelection.of(
                JsonFieldTypeValidator.isEmpty(body) ? JsonFieldTypeValidator.NONE : JsonFieldTypeValidator.read(body));
        if (subject.isEmpty()) {
            return selection;
        }
        ApiException.refuseIf(!selection.isEmpty(), JetStreamError.BAD_REQUEST);
        return new MessageSelection(
                MessageQuery.newBuilder()
                        .setLastBySubject(MessageSelection.patternOf(subject))
                        .build(),
                selection.withHeaders());
    }

    private static String statusOf(ApiError error) {
        return switch (JetStreamError.of(error)) {
            case NO_MESSAGE_FOUND -> "404 Message Not Found";
            case INVALID_JSON -> "408 Malformed Request";
            case BAD_REQUEST -> BAD_REQUEST;
            case NOT_SUPPORTED -> BAD_REQUEST + " - " + JetStreamError.describe(error);
            default -> "500 " + JetStreamError.describe(error);
        };
    }

    private void ask(Get get, Runnable onAnswered) {
        get.charge.release(); // calls to the leader have a limit of their own
        Query.Builder query = Query.newBuilder()
                .setStream(get.stream)
                .setMessage(get.selection.query().toBuilder().setDirect(true));
        context.leader()
                .call(
                        context.newRequest(get.replyTo.recipient().login())
                                .setRead(query)
                                .build(),
                        reply -> {
                            try {
                                onReply(get, reply);
                            } finally {
                                onAnswered.run();
                            }
                        });
    }

    private void onReply(Get get, LeaderReply reply) {
        QueryReply read = reply.getRead();
        if (reply.getFailure() != LeaderReply.Failure.NONE) {
            responses.sendStatus(get.replyTo, statusOf(JetStreamError.UNAVAILABLE.toProto()));
        } else if (!read.hasError()) {
            send(get, read.getMessage());
        } else if (JetStreamError.of(read.getError()) == JetStreamError.STREAM_NOT_FOUND) {
            responses.sendNoResponders(get.replyTo, get.subject);
        } else {
            responses.sendStatus(get.replyTo, statusOf(read.getError()));
        }
    }

    /** The connection of the client limits the small messages that wait for it. A large one must reserve its memory. */
    private void send(Get get, StoredMessage message) {
        ByteString headers =
                get.selection.withHeaders() ? StoredHeaders.withPlace(get.stream, message, "") : ByteString.EMPTY;
        int bytes = headers.size() + message.getData().size();
        if (bytes > ChunkedBuffer.SMALL_BYTES_MAX && !get.charge.tryResize(bytes)) {
            responses.sendStatus(get.replyTo, OVERLOADED);
        } else {
            responses.sendMessage(get.replyTo, headers.size(), headers.concat(message.getData()), get.charge);
        }
    }
}
