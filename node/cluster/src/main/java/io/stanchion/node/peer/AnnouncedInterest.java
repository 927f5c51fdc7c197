package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.InterestListener;
import io.stanchion.proto.Login;
import io.stanchion.proto.peer.Interest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that this node's clients and leaf nodes subscribe to in all accounts, with the number of subscriptions of each. The numbers are absolute, so a
 * new link can send {@link #all()} and then every change: a change that is sent twice does no harm. Thread-safe; the routers report changes in
 * order.
 */
final class AnnouncedInterest {
    private final Map<Key, Interest> present = new ConcurrentHashMap<>();
    private final List<Consumer<Interest>> links = new CopyOnWriteArrayList<>();

    private record Key(
            String account, Subject pattern, @Nullable Subject queueGroup, Login login, long link, String borrower) {}

    /** Sends all later changes to this link, on the thread that made the change. */
    void addLink(Consumer<Interest> link) {
        links.add(link);
    }

    void removeLink(Consumer<Interest> link) {
        links.remove(link);
    }

    Collection<Interest> all() {
        return present.values();
    }

    /** Learns the interest in one account, and dates it with the clock of its router. */
    InterestListener in(String account, LongSupplier nanoTime) {
        return (pattern, queueGroup, login, origin, count) ->
                onInterest(account, pattern, queueGroup, login, origin, count, nanoTime.getAsLong());
    }

    private void onInterest(
            String account,
            Subject pattern,
            @Nullable Subject queueGroup,
            Login login,
            IngressOrigin origin,
            int count,
            long nanos) {
        Interest.Builder interest = Interest.newBuilder()
                .setPattern(bytes(pattern))
                .setUser(login.user())
                .setRestricted(login.isRestricted())
                .setCount(count)
                .setAnnouncedNanos(nanos);
        if (queueGroup != null) {
            interest.setQueueGroup(bytes(queueGroup));
        }
        if (!account.equals(Account.GLOBAL)) {
            interest.setAccount(account);
        }
        if (!origin.isClient()) {
            interest.setOrigin(OriginCodec.toProto(origin));
        }
        Interest changed = interest.build();
        Key key = new Key(account, pattern, queueGroup, login, origin.link(), origin.node());
        if (count == 0) {
            present.remove(key);
        } else {
            present.put(key, changed);
        }
        links.forEach(link -> link.accept(changed));
    }

    static ByteString bytes(Subject subject) {
        return UnsafeByteOperations.unsafeWrap(subject.array());
    }
}
