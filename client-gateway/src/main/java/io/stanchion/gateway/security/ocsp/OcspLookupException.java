package io.stanchion.gateway.security.ocsp;

import java.io.IOException;
import java.util.Objects;

/** There is no usable response about a certificate. */
final class OcspLookupException extends IOException {
    private static final long serialVersionUID = 1;

    /** The texts are those of nats-server, where it has the reason. */
    enum Reason {
        UNREACHABLE("Failed OCSP response fetch"),
        INVALID("Failed OCSP response parse"),
        NOT_CURRENT("OCSP response not in effectivity window"),
        OVERLOADED("Too many OCSP requests in flight");

        final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private final Reason reason;

    OcspLookupException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** The cause of a failed future. An unexpected one counts as an invalid response, which admits nobody. */
    static OcspLookupException of(Throwable failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return cause instanceof OcspLookupException known
                ? known
                : new OcspLookupException(Reason.INVALID, cause.toString());
    }

    Reason reason() {
        return reason;
    }
}
