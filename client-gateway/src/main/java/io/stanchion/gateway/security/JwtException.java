package io.stanchion.gateway.security;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** A JWT, or a login with it, is rejected. The message is for the server log and never contains a JWT, a key or a signature. */
public final class JwtException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    private final Failure failure;
    private final String missingAccount;
    private final transient @Nullable DelegatedLogin delegated;

    /** Selects the error for a client that is already connected. During the login, all failures produce the same error. */
    public enum Failure {
        REFUSED("Authorization Violation"),
        REVOKED("User Authentication Revoked"),
        USER_EXPIRED("User Authentication Expired"),
        ACCOUNT_EXPIRED("Account Authentication Expired");

        private final String error;

        Failure(String error) {
            this.error = error;
        }

        /** The text of {@code -ERR}. */
        public String error() {
            return error;
        }
    }

    public JwtException(String message) {
        this(Failure.REFUSED, message);
    }

    public JwtException(Failure failure, String message) {
        this(failure, message, "");
    }

    public JwtException(Failure failure, String message, String missingAccount) {
        super(message);
        this.failure = failure;
        this.missingAccount = missingAccount;
        this.delegated = null;
    }

    /** The JWT is valid, but it only selects the auth callout service that decides. */
    public JwtException(DelegatedLogin delegated) {
        super("the account delegates logins to a service (auth_callout)");
        this.failure = Failure.REFUSED;
        this.missingAccount = "";
        this.delegated = delegated;
    }

    /** Null unless an auth callout service may still accept the client. */
    public @Nullable DelegatedLogin delegated() {
        return delegated;
    }

    /** The public key of the account, if the login has failed for lack of a valid JWT of that account; otherwise empty. */
    public String missingAccount() {
        return missingAccount;
    }

    public Failure failure() {
        return failure;
    }
}
