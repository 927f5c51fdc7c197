package io.stanchion.gateway.jetstream;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.JetStreamError;
import java.util.List;
import java.util.Objects;

/** Receives all requests under {@code $JS.API.}, and passes each to its handler. Runs on the thread that brings the request. */
final class ApiDispatcher {
    static final String PREFIX = "$JS.API.";

    private static final Subject ALL_REQUESTS = patternOf(PREFIX);
    private static final String PULL = "CONSUMER.MSG.NEXT.";
    private static final String DIRECT_GET = "DIRECT.GET.";

    /** With a domain, clients put the prefix of the API before the subjects of a key-value bucket. */
    private static final String BUCKETS = "$KV.";

    private final ApiContext context;
    private final Router router;
    private final PullRequestHandler pulls;
    private final DirectGetHandler directGets;

    ApiDispatcher(ApiContext context, PullRequestHandler pulls) {
        this.context = context;
        this.router = context.service().router();
        this.pulls = pulls;
        this.directGets = new DirectGetHandler(context.service(), context.responses(), context.pacer());
    }

    static Subject patternOf(String prefix) {
        return Subject.of(prefix + ">");
    }

    ApiCounters counters() {
        return context.counters();
    }

    List<SubscriptionHandle> subscribe() {
        SubscriptionHandle plain = router.subscribe(
                patternOf(PREFIX),
                null,
                SubscriptionScope.NODE,
                request -> onRequest(request, pathOf(request, PREFIX)));
        if (context.domain().isEmpty()) {
            return List.of(plain);
        }
        String alias = "$JS." + context.domain() + ".API.";
        return List.of(
                plain,
                router.subscribe(
                        patternOf(alias),
                        null,
                        SubscriptionScope.NODE,
                        request -> onAliasRequest(request, pathOf(request, alias))),
                router.subscribe(
                        patternOf(alias + BUCKETS), null, SubscriptionScope.STREAM, put -> onAliasPut(put, alias)));
    }

    private static String pathOf(Message request, String prefix) {
        return request.subject().toString().substring(prefix.length());
    }

    /** The domain must not be a way around a denial of the plain subject. */
    private boolean onAliasRequest(Message request, String path) {
        return !path.startsWith(BUCKETS) && isPermitted(request, Subject.of(PREFIX + path)) && onRequest(request, path);
    }

    private boolean onAliasPut(Message put, String alias) {
        Subject key = Subject.of(pathOf(put, alias));
        return !(put.sender() instanceof ServerSender)
                && isPermitted(put, key)
                && router.publishInCluster(put.withSubjects(key, put.reply()));
    }

    private static boolean isPermitted(Message request, Subject subject) {
        PublishingClient sender = Objects.requireNonNull(request.sender());
        return !SubjectAuthorizer.permissionsOf(sender).publish().denies(subject, null);
    }

    /** As in nats-server, an unknown subject gets no answer: clients would take a 503 status for "JetStream is not enabled". */
    boolean onRequest(Message request, String path) {
        if (request.sender() instanceof LinkAsSender link && link.mayBeReplaced()) {
            return false;
        }
        if (path.startsWith(PULL)) {
            pulls.onRequest(request, path.substring(PULL.length()));
        } else if (path.startsWith(DIRECT_GET)) {
            directGets.onRequest(request, path.substring(DIRECT_GET.length()));
        } else {
            ApiEndpoint.Match match = ApiEndpoint.find(path);
            if (match != null) {
                new ApiCall(context, match, request).start(request, ApiDispatcher::handle);
            }
        }
        return true;
    }

    /** {@code STREAM.LIST} shows the information about all streams, so it is no secret for one. */
    private static boolean isAllowedOnChannel(ApiCall call) {
        ChannelAuthorizer access = call.context().service().channelAccess();
        Permissions user = call.channelPermissions();
        return switch (call.endpoint()) {
            case ACCOUNT_INFO, STREAM_NAMES, STREAM_LIST, STREAM_INFO -> true;
            case STREAM_CREATE -> true; // its configuration decides
            case MESSAGE_GET, CONSUMER_NAMES, CONSUMER_LIST -> access.mayRead(user, call.stream());
            case CONSUMER_CREATE,
                    DURABLE_CREATE,
                    CONSUMER_INFO,
                    CONSUMER_DELETE,
                    CONSUMER_PAUSE,
                    CONSUMER_UNPIN,
                    CONSUMER_RESET -> access.mayConsume(user, call.stream(), call.consumer());
            default -> access.mayManage(user, call.stream());
        };
    }

    /** The API only inspects an internal stream. The server and the admin commands write to the log directly, which no client can. */
    private static void checkInternalStream(ApiCall call) throws ApiException {
        String refusal = switch (call.endpoint()) {
            case STREAM_INFO,
                    STREAM_SNAPSHOT,
                    MESSAGE_GET,
                    CONSUMER_INFO,
                    CONSUMER_NAMES,
                    CONSUMER_LIST,
                    STREAM_STEP_DOWN,
                    CONSUMER_STEP_DOWN -> "";
            case STREAM_DELETE, STREAM_PURGE, MESSAGE_DELETE, CONSUMER_DELETE ->
                "only an operator deletes there, with \"stanchion purge-stream\", \"delete-consumer\" or \"delete-stream\"";
            case STREAM_RESTORE -> "only \"stanchion restore\" restores it, with the whole cluster";
            case STREAM_CREATE, STREAM_UPDATE ->
                "only the server configures it, and an operator sets its limits with \"stanchion limit-stream\"";
            default -> "only the server consumes it; subscribe to the topics instead";
        };
        ApiException.refuseIf(!refusal.isEmpty(), JetStreamError.INTERNAL_STREAM, call.stream() + "; " + refusal);
    }

    private static void handle(ApiCall call) throws ApiException {
        if (InternalStreams.contains(call.stream()) && call.endpoint().refusal() == null) {
            checkInternalStream(call);
        }
        ApiException.refuseIf(!isAllowedOnChannel(call), JetStreamError.CHANNEL_NOT_PERMITTED);
        switch (call.endpoint()) {
            case ACCOUNT_INFO -> ClusterApi.accountInfo(call);
            case STREAM_STEP_DOWN, CONSUMER_STEP_DOWN -> ClusterApi.stepDown(call);
            case STREAM_CREATE -> StreamApi.create(call);
            case STREAM_UPDATE -> StreamApi.update(call);
            case STREAM_INFO -> StreamApi.info(call);
            case STREAM_NAMES, STREAM_LIST -> ListApi.streams(call);
            case STREAM_DELETE -> StreamApi.delete(call);
            case STREAM_PURGE -> MessageApi.purge(call);
            case MESSAGE_GET -> MessageApi.get(call);
            case MESSAGE_DELETE -> MessageApi.delete(call);
            case CONSUMER_CREATE, DURABLE_CREATE -> ConsumerApi.put(call);
            case CONSUMER_INFO -> ConsumerApi.info(call);
            case CONSUMER_NAMES, CONSUMER_LIST -> ListApi.consumers(call);
            case CONSUMER_DELETE -> ConsumerApi.delete(call);
            case STREAM_SNAPSHOT -> StreamBackup.start(call);
            case STREAM_RESTORE -> StreamRestore.start(call);
            case CONSUMER_PAUSE -> ConsumerControlApi.pause(call);
            case CONSUMER_UNPIN -> ConsumerControlApi.unpin(call);
            case CONSUMER_RESET -> ConsumerControlApi.reset(call);
            default -> call.fail(Objects.requireNonNull(call.endpoint().refusal()));
        }
    }

    /** The system account may be shared with a nats-server, whose answer must not be overtaken by a refusal. */
    static boolean refuseIfUnserved(Router router, Message request) {
        return ALL_REQUESTS.covers(request.subject())
                && !(request.sender() instanceof LinkAsSender)
                && !router.hasInterest(request.subject())
                && refuse(router, request);
    }

    /** Answers a request in an account without JetStream. Returns false if it is not answered with JSON. */
    static boolean refuse(Router router, Message request) {
        ApiEndpoint.Match match = ApiEndpoint.find(pathOf(request, PREFIX));
        ReplyAddress to = ReplyAddress.of(request);
        if (match != null && to != null) {
            byte[] response = match.endpoint()
                    .failure(Objects.requireNonNullElse(
                            match.endpoint().refusal(), JetStreamError.NOT_ENABLED_FOR_ACCOUNT.toProto()));
            router.publish(to.message(0, Unpooled.wrappedBuffer(response)));
        }
        return match != null;
    }
}
