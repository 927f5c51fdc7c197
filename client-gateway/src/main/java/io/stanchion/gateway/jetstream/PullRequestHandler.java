package io.stanchion.gateway.jetstream;

import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.RequesterInbox;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.PullRequest;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Reads pull requests and passes them to the leader, which sends the messages. This class sends only the statuses that the leader cannot know.
 * Runs on the thread that brings the request. Thread-safe.
 */
final class PullRequestHandler {
    private static final String BAD_REQUEST = "400 Bad Request - ";

    /** Clients know the beginning of this text as a temporary condition. */
    private static final String OVERLOADED = "409 Exceeded MaxWaiting - too many open requests of this user";

    private final JetStreamContext context;
    private final ApiResponseSender responses;

    PullRequestHandler(JetStreamContext context, ApiResponseSender responses) {
        this.context = context;
        this.responses = responses;
    }

    /** @param path the stream and the consumer */
    void onRequest(Message request, String path) {
        ReplyAddress inbox = ReplyAddress.of(request);
        int dot = path.indexOf('.');
        if (inbox == null) {
            return;
        }
        if (dot < 0 || dot != path.lastIndexOf('.')) {
            responses.sendNoResponders(inbox, request.subject());
        } else if (RequestFields.requireLaterApi(request)) {
            responses.sendStatus(inbox, ApiResponseSender.API_LEVEL_REQUIRED);
        } else {
            pull(request, inbox, path.substring(0, dot), path.substring(dot + 1), RequestFields.smallBodyOf(request));
        }
    }

    void pull(Message request, ReplyAddress inbox, String stream, String consumer, byte[] body) {
        PublishingClient sender = Objects.requireNonNull(request.sender());
        if (!context.channelAccess().mayConsume(sender.permissions(), stream, consumer)) {
            responses.sendStatus(inbox, ApiResponseSender.CHANNEL_NOT_PERMITTED);
            return;
        }
        PullRequest.Builder pull;
        try {
            pull = read(body);
        } catch (ApiException e) {
            responses.sendStatus(inbox, BAD_REQUEST + JetStreamError.describe(e.error()));
            return;
        }
        if (pull.getIdleHeartbeatNanos() > pull.getExpiresNanos() / 2) {
            responses.sendStatus(inbox, BAD_REQUEST + "heartbeat value too large");
            return;
        }
        pull.setInbox(UnsafeByteOperations.unsafeWrap(inbox.subject().array()))
                .setRequester(inbox.recipient().toRequester())
                .setConnection(System.identityHashCode(sender.publishOrder()));
        RequesterInbox original = context.subscriptions().inboxOf(request);
        if (original != null) {
            pull.setImporter(original.account())
                    .setImporterInboxUnconfirmed(!original.isConfirmed())
                    .setImporterInbox(
                            UnsafeByteOperations.unsafeWrap(original.subject().array()));
        }
        LeaderRequest call = context.newRequest(inbox.recipient().login())
                .setConsumer(ConsumerRequest.newBuilder()
                        .setStream(stream)
                        .setConsumer(consumer)
                        .setRestrictedUser(
                                ChannelAuthorizer.restrictedUser(sender.login(), sender.permissions(), consumer))
                        .setPull(pull))
                .build();
        Subject subject = request.subject();
        Runnable send = () -> context.leader()
                .call(call, reply -> onEnded(inbox, subject, call.getConsumer().getPull(), reply));
        AckBatch.sendAll();
        if (pull.getNoWait()) {
            context.publishers().afterSilentPublishes(request, send);
        } else {
            send.run();
        }
    }

    /** A body that is neither an object nor a number asks for one message. */
    private static PullRequest.Builder read(byte[] body) throws ApiException {
        PullRequest.Builder pull = PullRequest.newBuilder();
        if (!JsonFieldTypeValidator.isJson(body)) {
            return pull.setPlain(true)
                    .setBatch(Math.max(
                            1, RequestFields.parseNumber(new String(body, StandardCharsets.ISO_8859_1).strip())));
        }
        JsonFieldTypeValidator options = JsonFieldTypeValidator.read(body);
        return pull.setBatch(Math.max(1, options.number("batch")))
                .setMaxBytes(Math.max(0, options.number("max_bytes")))
                .setExpiresNanos(JetStreamFieldRules.duration(options.number("expires")))
                .setNoWait(options.flag("no_wait"))
                .setGroup(options.text("group"))
                .setPinId(options.text("id"))
                .setMinPending(options.number("min_pending"))
                .setMinAckPending(options.number("min_ack_pending"))
                .setPriority(options.number("priority"))
                .setIdleHeartbeatNanos(JetStreamFieldRules.duration(options.number("idle_heartbeat")));
    }

    /**
     * Clients pull again after a change of leadership. Without the two headers, which nats-server omits, jnats does so only after it has missed
     * heartbeats for a minute. Only the former leader knew the rest of the request, so the headers have all of it.
     */
    private void onEnded(ReplyAddress inbox, Subject subject, PullRequest pull, LeaderReply reply) {
        if (reply.getFailure() == LeaderReply.Failure.OVERLOADED) {
            responses.sendStatus(inbox, OVERLOADED);
        } else if (reply.getFailure() != LeaderReply.Failure.NONE) {
            boolean isExpired = reply.getFailure() == LeaderReply.Failure.EXPIRED;
            responses.sendStatus(
                    inbox,
                    (isExpired ? "408 Request Timeout" : "409 Leadership Change") + "\r\nNats-Pending-Messages: "
                            + pull.getBatch() + "\r\nNats-Pending-Bytes: " + pull.getMaxBytes());
        } else if (reply.getConsumer().getNoResponders()) {
            responses.sendNoResponders(inbox, subject);
        }
    }
}
