package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.HashSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes stored messages as {@code republish} in the configuration of their stream asks. Thread-safe.
 */
public final class RepublishSender {
    private static final AuthorizedRecipient ANYONE = AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false);

    /** Any user may have configured the stream, so a streaming inbox must not trust its messages. */
    private static final AuthorizedRecipient UNTRUSTED = AuthorizedRecipient.ofJetStream(Login.FOREIGN, false);

    /** A cycle ends after this many hops. Not at the first repeated stream: a message may return under another subject. */
    static final int HOPS_MAX = 8;

    /** A longer chain counts as a cycle, whatever its streams are. */
    static final int CHAIN_HOPS_MAX = 32;

    private static final String STREAM = "Nats-Stream: ";
    private static final String LAST_SEQUENCE = "Nats-Last-Sequence: ";

    private final JetStreamContext context;
    private final StreamConfig config;
    private final StreamSubjectTransform transform;

    RepublishSender(JetStreamContext context, StreamConfig config) {
        this.context = context;
        this.config = config;
        transform = StreamSubjectTransform.of(
                config.getRepublish().getSrc(), config.getRepublish().getDest());
    }

    /**
     * Returns false if the message is dropped because its data is not available.
     *
     * @param message without its data
     * @param previous the sequence of the message before it with the same subject
     * @param data called only if the data is needed; gives null if it is not available
     * @param hold keeps the memory of the message charged until its result is run, when all subscribers have read a large message
     */
    public boolean tryPublish(
            StoredMessage message,
            long previous,
            int dataBytes,
            Supplier<@Nullable ByteString> data,
            Supplier<Runnable> hold) {
        Subject stored = Subject.ofBytes(message.getSubject().toByteArray());
        Subject subject = transform.apply(stored);
        Router router = context.router();
        if (!StreamSourceValidator.republishes(config)
                || !transform.matches(stored)
                || !SubjectAuthorizer.isDeliverable(subject)
                || router.streaming().isRequest(subject)
                || !router.hasInterest(subject)) {
            return true;
        }
        boolean isHeadersOnly = config.getRepublish().getHeadersOnly();
        String last = LAST_SEQUENCE + previous;
        ByteString headers = StoredHeaders.withPlace(
                config.getName(),
                message,
                isHeadersOnly ? List.of(last, "Nats-Msg-Size: " + dataBytes) : List.of(last));
        ByteString body = isHeadersOnly ? ByteString.EMPTY : data.get();
        if (body != null) {
            ApiResponseSender.withBuffer(headers.concat(body), hold.get(), content -> {
                AuthorizedRecipient recipient = InboxPrefix.of(subject) == null ? ANYONE : UNTRUSTED;
                router.publishOrQueue(new Message(
                        subject,
                        null,
                        headers.size(),
                        content,
                        null,
                        new ServerSender(ServerSender.Kind.REPUBLISH, recipient.login()),
                        recipient));
            });
        }
        return body != null;
    }

    /** Whether the message has made many hops, and one of them twice. Each hop adds a header with the name of its stream. */
    static boolean isInCycle(Message message) {
        List<String> hops = message.headers().lines().stream()
                .filter(line -> line.startsWith(STREAM) || line.startsWith(StoredHeaders.DELIVERED_TO))
                .toList();
        return hops.size() > CHAIN_HOPS_MAX || (hops.size() > HOPS_MAX && new HashSet<>(hops).size() < hops.size());
    }
}
