package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Accepts acks whose subject has a domain and an account hash before the stream: {@code $JS.ACK.<domain or _>.<hash>.<stream>.<consumer>.<numbers>}.
 * Deliveries never have this form. An ack for another domain belongs to a server behind a link. Thread-safe.
 */
final class DomainAckHandler {
    private static final String NO_DOMAIN = "_";

    /** The position of the stream. The consumer and five numbers follow, and later tokens are ignored. */
    private static final int STREAM_TOKEN = 4;

    private static final int TOKENS_MIN = 11;

    private final Function<String, @Nullable JetStreamAckHandler> acksOfStream;

    private DomainAckHandler(Function<String, @Nullable JetStreamAckHandler> acksOfStream) {
        this.acksOfStream = acksOfStream;
    }

    /** @param acksOfStream returns null if there is no such stream */
    static SubscriptionHandle subscribe(
            Router router, String domain, Function<String, @Nullable JetStreamAckHandler> acksOfStream) {
        String pattern = JetStreamAckHandler.ACKS + (domain.isEmpty() ? NO_DOMAIN : domain) + ".*.*.*.*.*.*.*.>";
        return router.subscribe(
                Subject.of(pattern), null, SubscriptionScope.NODE, new DomainAckHandler(acksOfStream)::onAck);
    }

    /** Permissions are written against the positions in the short form, so the user needs the permission for that form too. */
    private boolean onAck(Message ack) {
        List<String> tokens = List.of(ack.subject().toString().split("\\.", -1));
        Subject plain =
                Subject.of(JetStreamAckHandler.ACKS + String.join(".", tokens.subList(STREAM_TOKEN, TOKENS_MIN)));
        JetStreamAckHandler acks = acksOfStream.apply(tokens.get(STREAM_TOKEN));
        PublishingClient sender = Objects.requireNonNull(ack.sender());
        return acks != null
                && SubjectAuthorizer.permissionsOf(sender).publish().permits(plain)
                && acks.onAck(ack.withSubjects(plain, ack.reply()));
    }
}
