package io.stanchion.gateway.connection.status;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;

/** Why a connection was closed, with the text that monitoring shows. */
public enum CloseReason {
    CLIENT_CLOSED("Client Closed"),
    READ_ERROR("Read Error"),
    PROTOCOL_VIOLATION("Protocol Violation"),
    CONTROL_LINE_EXCEEDED("Maximum Control Line Exceeded"),
    PAYLOAD_EXCEEDED("Maximum Message Payload Exceeded"),
    AUTHENTICATION_FAILURE("Authentication Failure"),
    AUTHENTICATION_EXPIRED("Authentication Expired"),
    CREDENTIALS_REVOKED("Credentials Revoked"),
    AUTHENTICATION_TIMEOUT("Authentication Timeout"),
    TLS_HANDSHAKE_FAILURE("TLS Handshake Failure"),
    CONNECTIONS_EXCEEDED("Maximum Connections Exceeded"),
    ACCOUNT_CONNECTIONS_EXCEEDED("Maximum Account Connections Exceeded"),
    BAD_PROTOCOL_VERSION("Bad Client Protocol Version"),
    NO_RESPONDERS_REQUIRES_HEADERS("No Responders Requires Headers"),
    STALE_CONNECTION("Stale Connection"),
    SLOW_CONSUMER_PENDING_BYTES("Slow Consumer (Pending Bytes)"),
    SLOW_CONSUMER_WRITE_DEADLINE("Slow Consumer (Write Deadline)"),
    SLOW_CONSUMER_NODE_MEMORY("Slow Consumer (Node Memory)"),
    SLOW_CONSUMER_FAN_OUT("Slow Consumer (Import Fan-Out)"),
    WRITE_ERROR("Write Error"),
    SERVER_SHUTDOWN("Server Shutdown"),
    KICKED("Kicked"),

    // Only MQTT connections end for these reasons.
    DUPLICATE_CLIENT_ID("Duplicate Client ID"),
    SESSION_UNAVAILABLE("Session Unavailable"),
    // Only links to other servers end for these reasons.
    WRONG_PORT("Incorrect Port"),
    DUPLICATE_LINK("Duplicate Link"),
    WRONG_CLUSTER("Wrong Cluster"),
    LOOP_DETECTED("Loop Detected"),
    MINIMUM_VERSION("Minimum Version Required"),
    REMOTE_ERROR("Remote Error"),
    REMOVED("Removed"),
    LINK_MEMORY_EXCEEDED("Link Memory Exceeded");

    private final String text;

    CloseReason(String text) {
        this.text = text;
    }

    /** For a login with a JWT that is no longer valid. */
    public static CloseReason of(JwtException.Failure failure) {
        return switch (failure) {
            case REVOKED -> CREDENTIALS_REVOKED;
            case USER_EXPIRED, ACCOUNT_EXPIRED -> AUTHENTICATION_EXPIRED;
            case REFUSED -> AUTHENTICATION_FAILURE;
        };
    }

    public String text() {
        return text;
    }

    /** Records the limit, if one has closed this connection or link. */
    public void recordLimit(LimitCounters counters, Object connection) {
        Limit limit = switch (this) {
            case CONNECTIONS_EXCEEDED -> Limit.MAX_CONNECTIONS;
            case ACCOUNT_CONNECTIONS_EXCEEDED -> Limit.ACCOUNT_CONNECTIONS;
            case PAYLOAD_EXCEEDED -> Limit.MAX_PAYLOAD;
            case CONTROL_LINE_EXCEEDED -> Limit.MAX_CONTROL_LINE;
            case SLOW_CONSUMER_PENDING_BYTES -> Limit.MAX_PENDING;
            case SLOW_CONSUMER_WRITE_DEADLINE -> Limit.WRITE_DEADLINE;
            case SLOW_CONSUMER_NODE_MEMORY -> Limit.BUFFER_MEMORY;
            case SLOW_CONSUMER_FAN_OUT -> Limit.IMPORT_FAN_OUT;
            case LINK_MEMORY_EXCEEDED -> Limit.LINK_MEMORY;
            default -> null;
        };
        if (limit != null) {
            counters.record(limit, "{} - closed: {}", connection.toString(), text);
        }
    }

    public boolean isRefusal() {
        return this == AUTHENTICATION_FAILURE || this == AUTHENTICATION_TIMEOUT;
    }

    public boolean isSlowConsumer() {
        return this == SLOW_CONSUMER_PENDING_BYTES
                || this == SLOW_CONSUMER_WRITE_DEADLINE
                || this == SLOW_CONSUMER_NODE_MEMORY
                || this == SLOW_CONSUMER_FAN_OUT;
    }
}
