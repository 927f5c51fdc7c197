package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.List;
import java.util.Objects;

/**
 * Answers direct gets with stored messages or a status. Works on the threads that bring the request and the leader's reply. Long requests
 * and the pages of a batch take turns on the threads {@code jetstream-api}. Thread-safe.
 */
final class DirectGetHandler {
    private static final String BAD_REQUEST = "408 Bad Request";
    private static final String OVERLOADED = "429 Too Many Requests";

    /** Enough for the subjects that {@code multi_last} may have. */
    private static final int REQUEST_BYTES_MAX = 80 << 10;

    /** The heap that a decoded message or subject takes besides its bytes. */
    private static final int DECODED_BYTES = 192;

    private static final long POLL_MILLIS_MAX = 256;

    /** A batch ends if its client reads nothing for this time. */
    private static final long STALLED_MILLIS_MAX = 10_000;

    private final JetStreamContext context;
    private final ApiResponseSender responses;
    private final QueryPacer pacer;

    private record Get(
            String stream, Subject subject, ReplyAddress replyTo, PublishingClient sender, MemoryCharge charge) {}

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
        if (RequestFields.requireLaterApi(request)) {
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
        byte[] body = RequestFields.bodyOf(request, REQUEST_BYTES_MAX + 1);
        Get get = new Get(stream, request.subject(), replyTo, sender, context.newCharge(sender));
        long requestBytes =
                (long) request.subject().length() + replyTo.subject().length() + body.length;
        if (!get.charge.tryResize(QueryPacer.OVERHEAD_BYTES + 2 * requestBytes)) {
            end(get, OVERLOADED);
            return;
        }
        Runnable start = () -> start(get, body, dot < 0 ? "" : path.substring(dot + 1));
        AckBatch.sendAll();
        context.publishers()
                .afterSilentPublishes(
                        request, body.length <= JsonFieldTypeValidator.BYTES_MAX ? start : () -> execute(get, start));
    }

    private void execute(Get get, Runnable task) {
        context.resources()
                .execute(
                        context.account(),
                        ClientMemoryQuota.Owner.of(context.account(), get.sender.user(), get.sender.source()),
                        task);
    }

    private void start(Get get, byte[] body, String subject) {
        try {
            MessageSelection selection = select(body, subject);
            if (selection.isEmpty()) {
                end(get, "408 Empty Request");
            } else if (selection.query().hasBatch()) {
                new BatchGet(get, selection).begin();
            } else {
                getOne(get, selection);
            }
        } catch (ApiException e) {
            end(get, statusOf(e.error()));
        }
    }

    private void end(Get get, String status) {
        get.charge.release();
        responses.sendStatus(get.replyTo, status);
    }

    private static MessageSelection select(byte[] body, String subject) throws ApiException {
        MessageSelection selection = MessageSelection.of(
                JsonFieldTypeValidator.isEmpty(body)
                        ? JsonFieldTypeValidator.NONE
                        : JsonFieldTypeValidator.read(body, REQUEST_BYTES_MAX));
        if (subject.isEmpty()) {
            return selection;
        }
        ApiException.refuseIf(!selection.isEmpty() || selection.query().hasBatch(), JetStreamError.BAD_REQUEST);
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
            case NO_RESULTS -> "404 No Results";
            case TOO_MANY_RESULTS -> "413 Too Many Results";
            default -> "500 " + JetStreamError.describe(error);
        };
    }

    /** The charge ends when the query starts, because calls to the leader have a limit of their own. */
    private void getOne(Get get, MessageSelection selection) {
        LeaderRequest request = requestOf(get, selection.query().toBuilder());
        pacer.submit(get.replyTo, request, get.charge::release, (reply, onAnswered) -> {
            try {
                if (!endIfFailed(get, reply)
                        && !trySend(get, selection, reply.getRead().getMessage(), List.of(), get.charge)) {
                    end(get, OVERLOADED);
                }
            } finally {
                onAnswered.run();
            }
        });
    }

    private LeaderRequest requestOf(Get get, MessageQuery.Builder message) {
        Query.Builder query = Query.newBuilder().setStream(get.stream).setMessage(message.setDirect(true));
        return context.newRequest(get.replyTo.recipient().login())
                .setRead(query)
                .build();
    }

    private boolean endIfFailed(Get get, LeaderReply reply) {
        QueryReply read = reply.getRead();
        if (reply.getFailure() != LeaderReply.Failure.NONE) {
            end(get, statusOf(JetStreamError.UNAVAILABLE.toProto()));
        } else if (!read.hasError()) {
            return false;
        } else if (JetStreamError.of(read.getError()) == JetStreamError.STREAM_NOT_FOUND) {
            get.charge.release();
            responses.sendNoResponders(get.replyTo, get.subject);
        } else {
            end(get, statusOf(read.getError()));
        }
        return true;
    }

    /** The connection of the client limits the small messages that wait for it. A large one must reserve its memory. */
    private boolean trySend(
            Get get, MessageSelection selection, StoredMessage message, List<String> moreHeaders, MemoryCharge charge) {
        ByteString headers =
                selection.withHeaders() ? StoredHeaders.withPlace(get.stream, message, moreHeaders) : ByteString.EMPTY;
        int bytes = headers.size() + message.getData().size();
        if (bytes > ChunkedBuffer.SMALL_BYTES_MAX && !charge.tryResize(bytes)) {
            return false;
        }
        responses.sendMessage(get.replyTo, headers.size(), headers.concat(message.getData()), charge);
        return true;
    }

    /** A get of several messages. It holds one page at a time, and asks for the next one when the client has room. Its steps run one after the other. */
    private final class BatchGet {
        private final Get get;
        private final MessageSelection selection;
        private final boolean isMultiLast;
        private final long requestBytes;
        private final BatchQuery.Builder rest;

        /** The selected messages that are not sent yet. */
        private long pending;

        private long lastSent;

        BatchGet(Get get, MessageSelection selection) {
            this.get = get;
            this.selection = selection;
            rest = selection.query().getBatch().toBuilder();
            isMultiLast = rest.getMultiLastCount() > 0;
            requestBytes = get.charge.bytes() + (long) DECODED_BYTES * rest.getMultiLastCount();
        }

        void begin() {
            if (get.charge.tryResize(requestBytes)) {
                askForPage();
            } else {
                end(get, OVERLOADED);
            }
        }

        private void askForPage() {
            MessageQuery.Builder query = selection.query().toBuilder().setBatch(rest);
            if (lastSent > 0) {
                query.clearStartTimeNanos().setSeq(lastSent + 1);
            }
            pacer.submit(get.replyTo, requestOf(get, query), () -> {}, this::onReply);
        }

        private void onReply(LeaderReply reply, Runnable onAnswered) {
            MessageBatch page = reply.getRead().getBatch();
            if (endIfFailed(get, reply)) {
                onAnswered.run();
            } else if (get.charge.tryResize(
                    requestBytes + page.getBytes() + (long) DECODED_BYTES * page.getMessagesCount())) {
                execute(get, () -> {
                    try {
                        send(page);
                    } finally {
                        onAnswered.run();
                    }
                });
            } else {
                end(get, OVERLOADED);
                onAnswered.run();
            }
        }

        private void send(MessageBatch page) {
            var unused = get.charge.tryResize(requestBytes); // a large message gets a charge of its own
            if (isMultiLast && lastSent > 0 && page.getSelected() != pending) {
                // A selected message was removed since the first page. Its subject must not seem to have no message.
                end(get, statusOf(JetStreamError.NO_MESSAGE_FOUND.toProto()));
                return;
            }
            pending = lastSent == 0 || page.getMessagesCount() == 0 ? page.getSelected() : pending;
            for (StoredMessage message : page.getMessagesList()) {
                pending--;
                if (!trySend(get, selection, message, progress(), context.newCharge(get.sender))) {
                    end(get, OVERLOADED);
                    return;
                }
                lastSent = message.getSequence();
            }
            rest.setMaxMessages(rest.getMaxMessages() - page.getMessagesCount())
                    .setMaxBytes(rest.getMaxBytes() - page.getBytes())
                    .setStreamId(page.getStreamId())
                    .setUpToSeq(page.getUpToSeq())
                    .clearUpToTimeNanos();
            if (pending > 0 && rest.getMaxMessages() > 0 && rest.getMaxBytes() > 0) {
                awaitRoom(0);
            } else {
                end(
                        get,
                        "204 EOB\r\n" + String.join("\r\n", progress())
                                + (isMultiLast ? "\r\nNats-UpTo-Sequence: " + page.getUpToSeq() : ""));
            }
        }

        private List<String> progress() {
            return List.of("Nats-Num-Pending: " + pending, "Nats-Last-Sequence: " + lastSent);
        }

        private void awaitRoom(long waitedMillis) {
            Object destination = context.router().destination(get.replyTo.subject(), get.replyTo.recipient());
            if (destination != null && context.router().isWritable(get.replyTo.subject(), destination)) {
                askForPage();
            } else if (waitedMillis >= STALLED_MILLIS_MAX) {
                end(get, "408 Request Timeout");
            } else {
                long delay = Math.min(POLL_MILLIS_MAX, 1 + waitedMillis / 2);
                context.timers().schedule(delay, () -> execute(get, () -> awaitRoom(waitedMillis + delay)));
            }
        }
    }
}
