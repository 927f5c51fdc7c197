package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.jetstream.Advisory;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Lets an administrator use the JetStream service of one account, with the validation and the advisories that clients get. Requests go
 * directly to their handler, so they reach no subscriber, import or link. Thread-safe.
 *
 * <p>A future completes with the JSON response. The caller cancels a future for which it no longer waits.
 */
public final class JetStreamAdminClient {
    private final JetStreamContext context;
    private final ApiDispatcher api;
    private final Map<String, StreamInterests> streams;
    private final AdvisoryPublisher advisories;

    JetStreamAdminClient(
            JetStreamContext context,
            ApiDispatcher api,
            Map<String, StreamInterests> streams,
            AdvisoryPublisher advisories) {
        this.context = context;
        this.api = api;
        this.streams = streams;
        this.advisories = advisories;
    }

    public static boolean isStreamName(String text) {
        return JetStreamFieldRules.isName(text);
    }

    /** Whether this is a valid subject, with or without wildcards. */
    public static boolean isPattern(String text) {
        return JetStreamFieldRules.isPattern(text);
    }

    /** @param path the subject without {@code $JS.API.} */
    public CompletableFuture<String> request(String path, String json) {
        return send(
                request -> api.onRequest(request, path),
                inbox -> message(ApiDispatcher.PREFIX + path, inbox, ByteString.EMPTY, ByteString.copyFromUtf8(json)));
    }

    /** The response is empty if the stream does not take the message. A stream with {@code no_ack} never responds. */
    public CompletableFuture<String> publish(String stream, String subject, ByteString headers, ByteString data) {
        StreamInterests known = streams.get(stream);
        return known == null || InternalStreams.contains(stream)
                ? CompletableFuture.completedFuture("")
                : send(known.capture(), inbox -> message(subject, inbox, headers, data));
    }

    /** For a stream that an administrator has deleted directly in the log. */
    public void announceDeletion(String stream) {
        advisories.publish(Advisory.newBuilder()
                .setKind(Advisory.Kind.STREAM_DELETED)
                .setStream(stream)
                .build());
    }

    private Message message(String subject, Subject inbox, ByteString headers, ByteString data) {
        return new Message(
                Subject.of(subject),
                inbox,
                headers.size(),
                Unpooled.wrappedBuffer(headers.concat(data).toByteArray()),
                null,
                new InternalClient(context.account(), Permissions.ALL));
    }

    private CompletableFuture<String> send(Subscriber handler, Function<Subject, Message> request) {
        CompletableFuture<String> response = new CompletableFuture<>();
        Subject inbox = Subject.of("_INBOX." + Nuid.next());
        SubscriptionHandle interest = context.router()
                .subscribe(
                        inbox,
                        null,
                        SubscriptionScope.CLUSTER,
                        reply -> reply.sender() == null // a client must not answer in place of the service
                                && response.complete(new String(RequestFields.bodyOf(reply), StandardCharsets.UTF_8)));
        var unused = response.whenComplete((json, failure) -> interest.close());
        if (!handler.deliver(request.apply(inbox))) {
            response.complete("");
        }
        return response;
    }
}
