package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.stan.ConnectRequest;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Sessions by client ID, by connection ID, and by the prefixes of their inboxes. */
public final class Sessions {
    // Concurrent because gateways look up sessions while the apply thread works.
    private final ConcurrentSkipListMap<String, ClientSession> byClientId = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<ConnKey, ClientSession> byConnId = new ConcurrentSkipListMap<>();

    /** The number of sessions for each key. */
    private final ConcurrentSkipListMap<InboxKey, Integer> byInboxPrefix = new ConcurrentSkipListMap<>();

    private final EndedSessions ended = new EndedSessions();

    /** The maps would count their entries one by one. */
    private int size;

    private volatile long lastNumber;

    /** Number of sessions by {@link ClientSession#source}, without unknown sources. */
    private final Map<Long, Integer> sizes = new TreeMap<>();

    /**
     * Nothing keeps two clients from naming the same connection ID; a restricted user finds only its own sessions, the older one first. The order of different IDs does not matter. It
     * is that of their hash codes, because each publish looks for its client, and ByteString compares byte by byte. A hash table would be slow
     * for all if a client chose IDs with equal hash codes.
     */
    private record ConnKey(ByteString connId, String user, long session) implements Comparable<ConnKey> {
        @Override
        public int compareTo(ConnKey other) {
            if (connId.equals(other.connId)) {
                int byUser = user.compareTo(other.user);
                return byUser != 0 ? byUser : Long.compare(session, other.session);
            }
            int byHash = Integer.compare(connId.hashCode(), other.connId.hashCode());
            return byHash != 0
                    ? byHash
                    : ByteString.unsignedLexicographicalComparator().compare(connId, other.connId);
        }
    }

    private record InboxKey(String account, String user, String prefix) implements Comparable<InboxKey> {
        private static final Comparator<InboxKey> ORDER = Comparator.comparing(InboxKey::user)
                .thenComparing(InboxKey::prefix)
                .thenComparing(InboxKey::account);

        static InboxKey of(ClientSession session, String prefix) {
            return new InboxKey(QualifiedName.of(session.clientId()).account(), session.user(), prefix);
        }

        @Override
        public int compareTo(InboxKey other) {
            return ORDER.compare(this, other);
        }
    }

    void add(ClientSession session) {
        if (byClientId.put(session.clientId(), session) == null) {
            size++;
            if (session.source() != 0) {
                sizes.merge(session.source(), 1, Integer::sum);
            }
            for (String prefix : session.inboxPrefixes()) {
                byInboxPrefix.merge(InboxKey.of(session, prefix), 1, Integer::sum);
            }
        }
        if (!session.connId().isEmpty()) {
            byConnId.put(new ConnKey(session.connId(), session.user(), session.number()), session);
        }
    }

    /** Must follow {@link #add}, so that a reader who sees the number also finds the session. */
    void setLastNumber(long number) {
        lastNumber = number;
    }

    void remove(ClientSession session) {
        if (byClientId.remove(session.clientId()) != null) {
            size--;
            sizes.computeIfPresent(session.source(), (source, count) -> count == 1 ? null : count - 1);
            for (String prefix : session.inboxPrefixes()) {
                byInboxPrefix.computeIfPresent(
                        InboxKey.of(session, prefix), (key, count) -> count == 1 ? null : count - 1);
            }
        }
        byConnId.remove(new ConnKey(session.connId(), session.user(), session.number()));
    }

    @Nullable
    ClientSession byClientId(String clientId) {
        return byClientId.get(clientId);
    }

    @Nullable
    ClientSession byConnId(ByteString connId, Login login) {
        Map.Entry<ConnKey, ClientSession> entry = byConnId.ceilingEntry(new ConnKey(connId, login.restrictedUser(), 0));
        if (entry == null || !entry.getKey().connId.equals(connId)) {
            return null;
        }
        return login.mayActFor(entry.getValue().login()) ? entry.getValue() : null;
    }

    /**
     * Whether a session with this connection ID is registered, and its consecutive missed heartbeats; -1 if it is not. May be called from
     * any thread.
     */
    public int heartbeatsMissed(ByteString connId, Login login) {
        ClientSession session = byConnId(connId, login);
        return session == null ? -1 : session.heartbeatsMissed();
    }

    /** The number of the newest session, even if it has ended. May be called from any thread. */
    public long lastNumber() {
        return lastNumber;
    }

    /** The number of the session that is registered under a client ID; 0 if there is none. May be called from any thread. */
    public long sessionNumber(String clientId) {
        ClientSession session = byClientId(clientId);
        return session == null ? 0 : session.number();
    }

    /** The heartbeat inbox of the session with this client ID; empty if there is none. May be called from any thread. */
    public String heartbeatInbox(String clientId) {
        ClientSession session = byClientId(clientId);
        return session == null ? "" : session.heartbeatInbox();
    }

    /** Whether a session of the user has inboxes with this prefix. May be called from any thread. */
    public boolean hasInboxes(QualifiedName user, String prefix) {
        return byInboxPrefix.containsKey(new InboxKey(user.account(), user.name(), prefix));
    }

    /** The request that has opened the session with this client ID. May be called from any thread. */
    public Optional<ConnectRequest> connectOf(String clientId) {
        return Optional.ofNullable(byClientId(clientId)).map(ClientSession::connectRequest);
    }

    /** The same for a connection ID. */
    public Optional<ConnectRequest> connectOf(ByteString connId) {
        return Optional.ofNullable(byConnId(connId, Login.ANONYMOUS)).map(ClientSession::connectRequest);
    }

    /** Whether a session with this connection ID has ended recently. False without partitioning. May be called from any thread. */
    public boolean hasEnded(ByteString connId) {
        return ended.contains(connId);
    }

    EndedSessions ended() {
        return ended;
    }

    int size() {
        return size;
    }

    int size(long source) {
        return sizes.getOrDefault(source, 0);
    }

    public Collection<ClientSession> all() {
        return byClientId.values();
    }

    /** Returns the sessions whose client IDs sort after {@code clientId}, ordered by client ID. */
    public Collection<ClientSession> after(String clientId) {
        return byClientId.tailMap(clientId, false).values();
    }
}
