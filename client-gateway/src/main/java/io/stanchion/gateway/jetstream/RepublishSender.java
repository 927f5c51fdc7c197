package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes stored messages as {@code republish} in the configuration of their stream asks. They have no sender, so no service takes them for
 * requests. Another stream stores a message only when it is republished for the first time, so no configuration can form a loop. Thread-safe.
 */
public final class RepublishSender {
    private static final AuthorizedRecipient ANYONE = AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false);

    /** Any user may have configured the stream, so a streaming inbox must not trust its messages. */
    private static final AuthorizedRecipient UNTRUSTED = AuthorizedRecipient.ofJetStream(Login.FOREIGN, false);

    private static final PublishingClient SERVER = PublishingClient.remote("");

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
     * Returns false if the message is dropped for lack of memory.
     *
     * @param message without its data
     * @param previous the sequence of the message before it with the same subject
     * @param data called only if the data is needed; gives null if the message was deleted meanwhile
     */
    public boolean tryPublish(
            StoredMessage message, long previous, int dataBytes, Supplier<@Nullable ByteString> data) {
        Subject stored = Subject.ofBytes(message.getSubject().toByteArray());
        Subject subject = transform.apply(stored);
        Router router = context.router();
        if (!transform.matches(stored)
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
        int bytes = headers.size() + (isHeadersOnly ? 0 : dataBytes);
        MemoryCharge charge = context.newCharge(SERVER);
        if (bytes > ChunkedBuffer.SMALL_BYTES_MAX && !charge.tryResize(bytes)) {
            return false;
        }
        ByteString body = null;
        try {
            body = isHeadersOnly ? ByteString.EMPTY : data.get();
        } finally {
            if (body == null) {
                charge.release();
            }
        }
        if (body != null) {
            boolean isFirstTime = !HeaderBlock.of(message.getHeaders()).hasPrefix(LAST_SEQUENCE);
            ApiResponseSender.withBuffer(headers.concat(body), charge, content -> {
                AuthorizedRecipient recipient = InboxPrefix.of(subject) == null ? ANYONE : UNTRUSTED;
                router.publish(new ReplyAddress(subject, recipient).message(headers.size(), content));
                if (isFirstTime) {
                    passToStreams(new Message(subject, null, headers.size(), content, null, SERVER));
                }
            });
        }
        return true;
    }

    /** For a message that has reached a stream. The messages of other nodes' clients never do. */
    static boolean isSenderOf(Message message) {
        return SERVER.equals(message.sender());
    }

    /** The sender has no permissions, so an exposed channel of NATS Streaming refuses the message. */
    private void passToStreams(Message message) {
        context.router().forEachPlain(message.subject(), subscriber -> {
            if (subscriber instanceof StreamPublishHandler stream) {
                stream.deliver(message);
            }
        });
    }
}
