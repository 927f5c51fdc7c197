package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;

/** The sessions that this node's replica knows; it may lag behind the leader. Thread-safe. */
public interface SessionView {
    /** A restricted user finds only its own sessions. */
    Health health(ByteString connId, Login login);

    /**
     * The number of the session with this client ID; 0 if this replica knows none. The replica may be behind, so the session may have been
     * replaced or may just have been opened.
     */
    long numberOf(String clientId);

    /** The highest session number that this replica has seen, in any account. Numbers rise in the order of the log. */
    long lastAppliedNumber();

    /** The heartbeat inbox of the session with this client ID; empty if this replica knows no such session. */
    String heartbeatInboxOf(String clientId);

    /**
     * Whether this replica knows a session of the user that has inboxes with this {@link io.stanchion.gateway.core.InboxPrefix}.
     *
     * @param user with its account
     */
    boolean hasInboxes(QualifiedName user, String prefix);

    enum Health {
        /** Registered, and its heartbeats are answered. */
        HEALTHY,
        /** Registered; the leader is counting missed heartbeats. */
        MISSING_HEARTBEATS,
        /** Not known to this replica, which may be behind. */
        UNKNOWN
    }
}
