package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Sender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.Charge;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.jetstream.config.SubjectAccess;
import io.stanchion.gateway.jetstream.config.Transform;
import io.stanchion.gateway.jetstream.reply.ReplyAddress;
import io.stanchion.gateway.jetstream.reply.Responses;
import io.stanchion.gateway.jetstream.reply.StoredHeaders;
import io.stanchion.proto.Login;
import io.stanchion.proto.Recipient;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes stored messages as {@code republish} in the configuration of their stream asks. They have no sender, so no service takes them for
 * requests, and no stream stores them again. Thread-safe.
 */
public final class Republication {
    private static final Recipient ANYONE = Recipient.ofJetStream(Login.ANONYMOUS, false);
    private static final Sender SERVER = Sender.remote("");

    private final JetStreamContext context;
    private final Responses responses;
    private final StreamConfig config;
    private final Transform transform;

    Republication(JetStreamContext context, Responses responses, StreamConfig config) {
        this.context = context;
        this.responses = responses;
        this.config = config;
        transform = Transform.of(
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
                || !SubjectAccess.isDeliverable(subject)
                || router.streaming().isRequest(subject)
                || !router.hasInterest(subject)) {
            return true;
        }
        boolean isHeadersOnly = config.getRepublish().getHeadersOnly();
        ByteString headers = StoredHeaders.withPlace(
                config.getName(),
                message,
                "Nats-Last-Sequence: " + previous + "\r\n"
                        + (isHeadersOnly ? "Nats-Msg-Size: " + dataBytes + "\r\n" : ""));
        int bytes = headers.size() + (isHeadersOnly ? 0 : dataBytes);
        Charge charge = context.newCharge(SERVER);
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
            responses.sendMessage(new ReplyAddress(subject, ANYONE), headers.size(), headers.concat(body), charge);
        }
        return true;
    }
}
