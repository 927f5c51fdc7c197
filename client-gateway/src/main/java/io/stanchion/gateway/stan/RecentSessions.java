package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node read its own writes: adds the sessions that it has opened to the view of its replica, until the replica has applied them.
 * Thread-safe.
 *
 * <p>Suppose that a client has just opened session 9, and a lagging follower still shows its session 7. A subscribe or close that names
 * session 7 would be refused if a failover delayed it.
 */
public final class RecentSessions implements SessionView {
    /** An estimate for the longest names. */
    private static final int SESSION_BYTES = 1_024;

    /** For one account. Beyond that, the oldest are left to the replica. */
    static final int SESSIONS_MAX = MemoryPool.RECENT_SESSIONS.fixedBytes() / SESSION_BYTES;

    private final SessionView replica;

    /** By client ID, the oldest first. Guarded by this. */
    private final Map<String, Session> opened = new LinkedHashMap<>();

    private record Session(long number, String heartbeatInbox) {}

    /**
     * @param account whose sessions this view has; empty for the home account
     * @param replica the sessions of all accounts
     */
    public RecentSessions(String account, SessionView replica) {
        this.replica = new AccountSessions(account, replica);
    }

    /** @param number from the leader's reply */
    synchronized void add(String clientId, long number, String heartbeatInbox) {
        opened.remove(clientId);
        opened.put(clientId, new Session(number, heartbeatInbox));
        Iterator<Session> oldest = opened.values().iterator();
        while (oldest.hasNext() && (isApplied(oldest.next()) || opened.size() > SESSIONS_MAX)) {
            oldest.remove();
        }
    }

    private boolean isApplied(Session session) {
        return session.number <= replica.lastAppliedNumber();
    }

    private synchronized @Nullable Session unapplied(String clientId) {
        Session session = opened.get(clientId);
        return session == null || isApplied(session) ? null : session;
    }

    @Override
    public long numberOf(String clientId) {
        Session session = unapplied(clientId);
        return session == null ? replica.numberOf(clientId) : session.number;
    }

    @Override
    public String heartbeatInboxOf(String clientId) {
        Session session = unapplied(clientId);
        return session == null ? replica.heartbeatInboxOf(clientId) : session.heartbeatInbox;
    }

    @Override
    public long lastAppliedNumber() {
        return replica.lastAppliedNumber();
    }

    @Override
    public Health health(ByteString connId, Login login) {
        return replica.health(connId, login);
    }

    @Override
    public boolean hasInboxes(QualifiedName user, String prefix) {
        return replica.hasInboxes(user, prefix);
    }
}
