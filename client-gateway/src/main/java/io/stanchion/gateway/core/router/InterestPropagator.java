package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the interest that this node announces to the other nodes, and notifies the listeners. They are notified of every change of a queue group,
 * and of a literal subject, which may be the inbox of a client that has reconnected. Otherwise they are notified when a user makes its first
 * subscription to a pattern and ends its last. Guarded by the lock of the {@link InterestTable}.
 */
final class InterestPropagator {
    private final Map<Key, Integer> counts = new LinkedHashMap<>();
    private final List<InterestListener> listeners = new ArrayList<>();

    void onSubscribed(LocalInterest interest) {
        change(interest, 1);
    }

    void onClosed(LocalInterest interest) {
        change(interest, -1);
    }

    /** Announces interest that is counted elsewhere. */
    void set(Subject pattern, @Nullable Subject queueGroup, Login login, IngressOrigin origin, int count) {
        Key key = new Key(pattern, queueGroup, login, origin);
        if (count != put(key, count)) {
            listeners.forEach(listener -> key.announce(listener, count));
        }
    }

    /** Calls the listener for all present interest first. */
    void add(InterestListener listener) {
        counts.forEach((key, count) -> key.announce(listener, count));
        listeners.add(listener);
    }

    void remove(InterestListener listener) {
        listeners.remove(listener);
    }

    /** Returns the previous count. */
    private int put(Key key, int count) {
        Integer before = count == 0 ? counts.remove(key) : counts.put(key, count);
        return before == null ? 0 : before;
    }

    private void change(LocalInterest interest, int by) {
        if (!ForwardingTable.allows(HopKind.MESH, interest.scope())) {
            return;
        }
        Key key = new Key(interest.pattern(), interest.queueGroup(), interest.login(), IngressOrigin.LOCAL);
        int count = counts.getOrDefault(key, 0) + by;
        put(key, count);
        if (key.queueGroup != null || key.pattern.isLiteral() || count == 0 || (count == 1 && by == 1)) {
            listeners.forEach(listener -> key.announce(listener, count));
        }
    }

    /** Avoids the generated methods of a record, whose bootstrap would add 15 ms to each start. */
    private record Key(Subject pattern, @Nullable Subject queueGroup, Login login, IngressOrigin origin) {
        void announce(InterestListener listener, int count) {
            listener.onInterest(pattern, queueGroup, login, origin, count);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that
                    && pattern.equals(that.pattern)
                    && Objects.equals(queueGroup, that.queueGroup)
                    && login.user().equals(that.login.user())
                    && login.isRestricted() == that.login.isRestricted()
                    && origin.link() == that.origin.link()
                    && origin.node().equals(that.origin.node());
        }

        @Override
        public int hashCode() {
            return 31 * (31 * pattern.hashCode() + Objects.hashCode(queueGroup))
                    + login.user().hashCode()
                    + Long.hashCode(origin.link());
        }
    }
}
