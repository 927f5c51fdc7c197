package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Subscriptions of this node, in the order in which they were made. Immutable; the arrays are never written to.
 *
 * <p>The list is stored in chunks, and a change copies only one chunk. Thousands of clients can subscribe to the same subject. If each
 * subscribe copied the whole list, an event loop would be busy for minutes.
 */
final class LocalInterestList {
    static final LocalInterestList EMPTY = new LocalInterestList(new LocalInterest[0][], 0, 0, 0, 0);

    static final int CHUNK_LENGTH = 256;

    private final LocalInterest[][] chunks;
    private final int size;

    /** The number of subscriptions with {@link SubscriptionScope#SERVICE}. */
    private final int services;

    /** The number of subscriptions with any scope but {@link SubscriptionScope#CLUSTER}. */
    private final int nodeOnly;

    /** The number of subscriptions with {@link SubscriptionScope#STREAM}. */
    private final int streams;

    private LocalInterestList(LocalInterest[][] chunks, int size, int services, int nodeOnly, int streams) {
        this.chunks = chunks;
        this.size = size;
        this.services = services;
        this.nodeOnly = nodeOnly;
        this.streams = streams;
    }

    /** None of them is empty. */
    LocalInterest[][] chunks() {
        return chunks;
    }

    int size() {
        return size;
    }

    /** Whether a service of this node is among the subscribers. */
    boolean hasService() {
        return services > 0;
    }

    boolean hasStream() {
        return streams > 0;
    }

    /** Like {@link #hasStream}, without the streams of importing accounts. */
    boolean hasOwnStream() {
        return streams > 0
                && firstOnNode(local -> local.scope() == SubscriptionScope.STREAM
                                && !local.login().equals(Login.FOREIGN))
                        != null;
    }

    /** The first stream, import or service that passes the test; null if there is none. */
    @Nullable
    LocalInterest firstOnNode(Predicate<LocalInterest> test) {
        for (int i = 0; nodeOnly > 0 && i < chunks.length; i++) {
            for (LocalInterest local : chunks[i]) {
                if (local.scope() != SubscriptionScope.CLUSTER && test.test(local)) {
                    return local;
                }
            }
        }
        return null;
    }

    @Nullable
    Relay firstRelay() {
        LocalInterest found = firstOnNode(local -> local.subscriber() instanceof Relay);
        return found != null && found.subscriber() instanceof Relay relay ? relay : null;
    }

    /** The number of subscriptions with a wanted scope. */
    int count(Predicate<SubscriptionScope> isWanted) {
        if (nodeOnly == 0) {
            return isWanted.test(SubscriptionScope.CLUSTER) ? size : 0;
        }
        int count = 0;
        for (LocalInterest[] chunk : chunks) {
            for (LocalInterest local : chunk) {
                count += isWanted.test(local.scope()) ? 1 : 0;
            }
        }
        return count;
    }

    /** Tests the subscriptions with these indices in order, until one passes. The argument saves the caller a capturing lambda for each message. */
    <A> boolean anyMatch(int from, int to, A argument, BiPredicate<LocalInterest, A> test) {
        int start = 0;
        for (int i = 0; i < chunks.length && start < to; i++) {
            LocalInterest[] chunk = chunks[i];
            for (int j = Math.max(0, from - start); j < Math.min(chunk.length, to - start); j++) {
                if (test.test(chunk[j], argument)) {
                    return true;
                }
            }
            start += chunk.length;
        }
        return false;
    }

    LocalInterestList with(LocalInterest added) {
        int last = chunks.length - 1;
        if (last < 0 || chunks[last].length == CHUNK_LENGTH) {
            return changed(CopyOnWriteArrays.with(chunks, new LocalInterest[] {added}), added.scope(), 1);
        }
        return changed(
                CopyOnWriteArrays.replacedAt(chunks, last, CopyOnWriteArrays.with(chunks[last], added)),
                added.scope(),
                1);
    }

    /** The list itself if it does not have this subscription. */
    LocalInterestList without(LocalInterest removed) {
        for (int i = 0; i < chunks.length; i++) {
            LocalInterest[] rest = CopyOnWriteArrays.without(chunks[i], removed);
            if (rest != chunks[i]) {
                LocalInterest[][] others = rest.length == 0
                        ? CopyOnWriteArrays.without(chunks, chunks[i])
                        : CopyOnWriteArrays.replacedAt(chunks, i, rest);
                return changed(others, removed.scope(), -1);
            }
        }
        return this;
    }

    private LocalInterestList changed(LocalInterest[][] changed, SubscriptionScope scope, int by) {
        return new LocalInterestList(
                changed,
                size + by,
                services + (scope == SubscriptionScope.SERVICE ? by : 0),
                nodeOnly + (scope == SubscriptionScope.CLUSTER ? 0 : by),
                streams + (scope == SubscriptionScope.STREAM ? by : 0));
    }

    /** Takes linear time: a subject with 15 tokens can match 32 768 patterns. */
    static LocalInterestList concat(List<LocalInterestList> lists) {
        List<LocalInterest[]> chunks = new ArrayList<>();
        int size = 0;
        int services = 0;
        int nodeOnly = 0;
        int streams = 0;
        for (LocalInterestList list : lists) {
            Collections.addAll(chunks, list.chunks);
            size += list.size;
            services += list.services;
            nodeOnly += list.nodeOnly;
            streams += list.streams;
        }
        return new LocalInterestList(chunks.toArray(LocalInterest[][]::new), size, services, nodeOnly, streams);
    }

    /** The first client that gets messages for this recipient, or the first client without a recipient; null if there is none. */
    @Nullable
    LocalInterest firstFor(@Nullable AuthorizedRecipient recipient) {
        for (LocalInterest[] chunk : chunks()) {
            for (LocalInterest local : chunk) {
                if (local.scope() == SubscriptionScope.CLUSTER
                        && (recipient == null
                                || recipient.includes(local.subscriber().login()))) {
                    return local;
                }
            }
        }
        return null;
    }
}
