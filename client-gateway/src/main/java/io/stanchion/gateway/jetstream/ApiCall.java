package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.RequestInfoHeader;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.CatalogBarrier;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.RecallBarrier;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One request of the JSON API, from its arrival to its response. It is charged to its user all that time. The thread that brings the request
 * starts the call; all further steps run on the threads {@code jetstream-api}, one after the other.
 */
final class ApiCall {

    /** The heap that a call takes besides its subjects and its body. */
    private static final int OVERHEAD_BYTES = 1024;

    /** The body is also kept as a command, and as the bytes of a log entry. */
    static final int BODY_COPIES = 3;

    /** A command waits for its turn as long as it would wait for a leader. Its client has timed out by then. A purge that has begun continues. */
    private static final long QUEUED_NANOS_MAX = TimeUnit.SECONDS.toNanos(25);

    /** A prefetch buffer has stopped by then, even if it has missed its recall. */
    private static final long RECALL_TIMEOUT_MILLIS = 1_000;

    private final ApiContext context;
    private final JetStreamContext service;
    private final ApiEndpoint.Match match;
    private final @Nullable ReplyAddress replyTo;
    private final Login login;
    private final Permissions permissions;

    /** Unlike {@link #permissions}, none for a client of another account. */
    private final Permissions channelPermissions;

    private final boolean isOfOperator;
    private final long source;
    private final @Nullable LinkAsSender link;
    private final long linkEpoch;
    private final MemoryCharge charge;
    private final String client;

    /** Nothing slows down a flood of requests that are refused at once, so they are not audited. */
    private boolean isAdmitted;

    private byte[] body = {};
    private String streamIdentity = "";
    private ByteString responseHeaders = ByteString.EMPTY;

    /** A part of the work on a call. It ends with a response, an exception, or a request to the log or the leader. */
    @FunctionalInterface
    interface Step<T> {
        void run(T input) throws ApiException;
    }

    ApiCall(ApiContext context, ApiEndpoint.Match match, Message request) {
        PublishingClient sender = Objects.requireNonNull(request.sender());
        this.context = context;
        this.service = context.service();
        this.match = match;
        this.replyTo = ReplyAddress.of(request);
        this.login = sender.login();
        this.permissions = SubjectAuthorizer.permissionsOf(sender);
        this.channelPermissions = sender.permissions();
        this.isOfOperator =
                sender instanceof InternalClient && sender.permissions().areAll();
        this.source = sender.source();
        this.link = Caller.linkOf(request);
        this.linkEpoch = link == null ? 0 : link.epoch();
        this.charge = service.newCharge(sender);
        this.client = mayBeAdvised(context, match.endpoint()) ? RequestInfoHeader.clientOf(request) : "";
    }

    /** Only the client's own thread can describe it, so the decision cannot wait for the response. */
    private static boolean mayBeAdvised(ApiContext context, ApiEndpoint endpoint) {
        return switch (endpoint) {
            case STREAM_SNAPSHOT, STREAM_RESTORE -> true;
            case STREAM_CREATE, STREAM_UPDATE -> true; // the stream may store the audit of this request
            default -> context.advisories().hasAuditInterest();
        };
    }

    /** The handler sees the effects of the acks and messages that the client has sent before the request. */
    void start(Message request, Step<ApiCall> handler) {
        context.counters().onRequest();
        int bytes = request.content().readableBytes();
        int subjectBytes = request.subject().length()
                + (replyTo == null ? 0 : replyTo.subject().length());
        if (bytes > ChunkedBuffer.SMALL_BYTES_MAX) {
            fail(JetStreamError.MESSAGE_TOO_LARGE.toProto());
        } else if (RequestFields.requireLaterApi(request)) {
            fail(JetStreamError.API_LEVEL_REQUIRED.toProto());
        } else if (!charge.tryResize(OVERHEAD_BYTES + (long) BODY_COPIES * (subjectBytes + bytes) + client.length())) {
            failForOverload();
        } else {
            isAdmitted = true;
            body = RequestFields.bodyOf(request);
            streamIdentity = request.headers().text(OriginApi.IDENTITY);
            AckBatch.sendAll();
            service.publishers().afterSilentPublishes(request, () -> execute(handler, this));
            Backpressure.onAdded(service.resources().backlogOf(user()), OVERHEAD_BYTES);
        }
    }

    private <T> void execute(Step<T> step, T input) {
        service.resources().execute(service.account(), user(), () -> {
            try {
                step.run(input);
            } catch (ApiException e) {
                fail(e.error());
            } catch (RuntimeException e) {
                recordFault(e);
                fail(JetStreamError.UNAVAILABLE.toProto());
            }
        });
    }

    void recordFault(RuntimeException cause) {
        String outcome = "a JetStream request has failed endpoint=" + endpoint() + " account=" + service.account();
        service.router().limitCounters().faults().record(Unit.REQUEST, outcome, cause);
    }

    Owner user() {
        return Owner.of(service.account(), login.user(), source);
    }

    /** Whether the node asks for an operator. The requests of a mirror or a source do not count, because a client has configured them. */
    boolean isOfOperator() {
        return isOfOperator;
    }

    ApiContext context() {
        return context;
    }

    ApiEndpoint endpoint() {
        return match.endpoint();
    }

    String subject() {
        return match.subject();
    }

    /** The sender as JSON; empty if no advisory needs it. */
    String client() {
        return client;
    }

    String stream() {
        return argument(0);
    }

    String consumer() {
        return argument(1);
    }

    String filter() {
        return argument(2);
    }

    /** Empty if the subject has none. */
    private String argument(int index) {
        return index < match.arguments().size() ? match.arguments().get(index) : "";
    }

    /** See {@link SubjectAuthorizer#recipient}. */
    AuthorizedRecipient recipient(Permissions checked, Subject subject) {
        return SubjectAuthorizer.recipient(login, link, checked, subject);
    }

    Login login() {
        return login;
    }

    Permissions permissions() {
        return permissions;
    }

    /** Whether streams and consumers may do only what the sender may. The restrictions of a link always apply. */
    boolean hasStrictPermissions() {
        return link != null || service.hasStrictPermissions().getAsBoolean();
    }

    Permissions channelPermissions() {
        return channelPermissions;
    }

    /** See {@link ChannelAuthorizer#restrictedUser}. */
    String restrictedUser(String consumer) {
        return ChannelAuthorizer.restrictedUser(login, channelPermissions, consumer);
    }

    long source() {
        return source;
    }

    /** The identity that a mirror or a source expects its origin to have; empty for any. */
    String streamIdentity() {
        return streamIdentity;
    }

    /** Adds the identity of the stream to the response, unless it is empty. */
    void reportIdentity(String identity) {
        responseHeaders = identity.isEmpty() ? ByteString.EMPTY : OriginApi.identityHeader(identity);
    }

    byte[] body() {
        return body;
    }

    /** The fields of a request that may have no body. */
    JsonFieldTypeValidator options() throws ApiException {
        return JsonFieldTypeValidator.isJson(body) ? JsonFieldTypeValidator.read(body) : JsonFieldTypeValidator.NONE;
    }

    void requireEmptyBody() throws ApiException {
        ApiException.refuseIf(!JsonFieldTypeValidator.isEmpty(body), JetStreamError.EMPTY_REQUEST_EXPECTED);
    }

    /** Asks the leader about the stream in the subject. The next step runs only if the reply has no error. */
    void query(Query.Builder query, Step<QueryReply> next) {
        LeaderRequest request =
                service.newRequest(login).setRead(query.setStream(stream())).build();
        context.pacer().submitApiQuery(user(), replyTo, request, (reply, onAnswered) -> {
            onQueryReply(reply, next);
            execute(Runnable::run, onAnswered); // after the step that responds
        });
    }

    private void onQueryReply(LeaderReply reply, Step<QueryReply> next) {
        if (reply.getFailure() != LeaderReply.Failure.NONE) {
            fail(JetStreamError.UNAVAILABLE.toProto());
        } else if (reply.getRead().hasError()) {
            fail(reply.getRead().getError());
        } else if (charge.tryResize(charge.bytes() + reply.getSerializedSize())) {
            execute(next, reply.getRead());
        } else {
            fail(JetStreamError.RESOURCES_EXHAUSTED.with("no memory for a response of " + reply.getSerializedSize()
                    + " bytes; send fewer requests at once, or raise STANCHION_HEAP"));
        }
    }

    /** Appends a command for the stream in the subject. The next step runs only if the reply has no error. */
    void append(StreamCommand.Builder command, Step<StreamReply> next) {
        command.setAccount(service.account())
                .setName(stream())
                .setUser(login.user())
                .setSource(source);
        append(CommandProto.newBuilder().setStream(command), reply -> {
            if (reply.getStream().hasError()) {
                throw new ApiException(reply.getStream().getError());
            }
            next.run(reply.getStream());
        });
    }

    /** The next step runs only if the log has not refused the command. */
    void append(CommandProto.Builder command, Step<ReplyProto> next) {

        ApiCommandLimiter commands = service.resources().commands();

        CommandProto built = command.setLinkEpoch(linkEpoch).build();
        long queuedNanos = System.nanoTime();
        boolean hasBegun = built.getStream().getPurge().hasResume();
        commands.add(user(), release -> {
            // Not behind the requests of the user, which may be many.
            Runnable onEnded = () -> service.resources().execute(service.account(), commands, release);
            if (!hasBegun && System.nanoTime() - queuedNanos > QUEUED_NANOS_MAX) {
                onEnded.run();
                failForOverload();
                return;
            }
            service.log().append(ReplicatedLog.NO_CHANNEL, built, reply -> {
                onEnded.run();
                if (reply.hasRefusal()) {
                    onRefused(reply.getRefusal());
                } else {
                    execute(next, reply);
                }
            });
        });
    }

    private void onRefused(Refusal reason) {
        int heldBytes = (int) charge.bytes();
        charge.release(); // the refusal for a link may be dropped
        Runnable send = () -> fail(JetStreamError.ofRefusal(reason));
        if (link == null) {
            send.run();
        } else {
            context.refusals().send(link, linkEpoch, reason, heldBytes, send);
        }
    }

    /** Runs the next step when the reachable nodes listen on the subjects of the streams that are committed now. */
    void afterCatalogUpdate(Step<LeaderReply> next) {
        LeaderRequest barrier = service.newRequest(login)
                .setBarrier(CatalogBarrier.getDefaultInstance())
                .build();
        service.leader().call(barrier, reply -> execute(next, reply));
    }

    /** Runs the next step when no prefetch buffer can deliver what was deleted from the stream in the subject. */
    void afterRecalls(Runnable next) {
        LeaderRequest barrier = service.newRequest(login)
                .setRecalls(RecallBarrier.newBuilder().setStream(stream()))
                .build();
        AtomicBoolean isOver = new AtomicBoolean();
        Runnable proceed = () -> {
            if (!isOver.getAndSet(true)) {
                execute(Runnable::run, next);
            }
        };
        Timers.Timer timeout = service.timers().schedule(RECALL_TIMEOUT_MILLIS, proceed);
        service.leader().call(barrier, reply -> {
            if (reply.getFailure() == LeaderReply.Failure.NONE) {
                timeout.cancel();
                proceed.run();
            }
        });
    }

    /** Ends the call with one JSON object that has the components of all parts. */
    void respond(Record... parts) {
        byte[] json = ApiJson.write(endpoint().type(), parts);
        if (replyTo == null) {
            charge.release();
        } else if (!responseHeaders.isEmpty()) {
            context.responses()
                    .sendMessage(
                            replyTo, responseHeaders.size(), responseHeaders.concat(ByteString.copyFrom(json)), charge);
        } else {
            context.responses().send(replyTo, json, charge);
        }
        if (endpoint() != ApiEndpoint.MESSAGE_GET) { // an audit must not reveal stored messages
            audit(json);
        }
    }

    void fail(ApiError error) {
        context.counters().onError();
        charge.release();
        byte[] json = endpoint().failure(error);
        if (replyTo != null) {
            context.responses().send(replyTo, json);
        }
        audit(json);
    }

    private void failForOverload() {
        service.system().countRefusal();
        fail(JetStreamError.UNAVAILABLE.toProto());
    }

    private void audit(byte[] response) {
        if (isAdmitted && !client.isEmpty() && context.advisories().hasAuditInterest()) {
            context.advisories().audit(this, response);
        }
    }
}
