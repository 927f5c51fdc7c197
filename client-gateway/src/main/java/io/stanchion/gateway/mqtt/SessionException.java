package io.stanchion.gateway.mqtt;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.mqtt.StoreFailure;
import java.util.concurrent.CompletionException;

/** Why a session cannot be opened or continued. MQTT has no negative acknowledgement, so the connection ends, and the client tries again. */
public final class SessionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;
    private final boolean isOutcomeUnknown;

    /** What the client and monitoring are told. */
    public enum Kind {
        UNAVAILABLE,
        /** The storage limit of the account or of the cluster is reached. */
        STORAGE_FULL,
        /** Another connection has changed the session, or asks for it. */
        REPLACED
    }

    public SessionException(Kind kind, String message) {
        this(kind, message, false);
    }

    private SessionException(Kind kind, String message, boolean isOutcomeUnknown) {
        super(message, null, false, false);
        this.kind = kind;
        this.isOutcomeUnknown = isOutcomeUnknown;
    }

    /** Another domain has not answered a request. */
    static SessionException unanswered(String message) {
        return new SessionException(Kind.UNAVAILABLE, message, true);
    }

    boolean isOutcomeUnknown() {
        return isOutcomeUnknown;
    }

    static SessionException replaced() {
        return new SessionException(
                Kind.REPLACED, "another connection has the same client ID; give each client its own");
    }

    public static SessionException internalError() {
        return new SessionException(Kind.UNAVAILABLE, "an internal error has ended the connection");
    }

    static SessionException outOfMemory() {
        return new SessionException(
                Kind.UNAVAILABLE,
                "the session exceeds max_subscriptions, or its user's share of the memory; raise the limit or STANCHION_HEAP");
    }

    static SessionException of(ApiError error) {
        JetStreamError known = JetStreamError.of(error);
        if (known == JetStreamError.WRONG_LAST_SEQUENCE) {
            return replaced();
        }
        boolean isFull =
                known == JetStreamError.INSUFFICIENT_RESOURCES || known == JetStreamError.ACCOUNT_RESOURCES_EXCEEDED;
        return new SessionException(
                isFull ? Kind.STORAGE_FULL : Kind.UNAVAILABLE, "JetStream: " + JetStreamError.describe(error));
    }

    /** The reason for which a future has failed. */
    static SessionException of(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof SessionException known
                ? known
                : new SessionException(Kind.UNAVAILABLE, String.valueOf(cause));
    }

    static SessionException of(StoreFailure failure) {
        return new SessionException(
                switch (failure.getKind()) {
                    case UNAVAILABLE, UNRECOGNIZED -> Kind.UNAVAILABLE;
                    case STORAGE_FULL -> Kind.STORAGE_FULL;
                    case REPLACED -> Kind.REPLACED;
                },
                failure.getReason());
    }

    StoreFailure toProto() {
        return StoreFailure.newBuilder()
                .setKind(StoreFailure.Kind.valueOf(kind.name()))
                .setReason(String.valueOf(getMessage()))
                .build();
    }

    public Kind kind() {
        return kind;
    }
}
