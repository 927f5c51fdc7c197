package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/**
 * Upper bounds for the heap that one subscription takes. They assume that it shares no token with other subscriptions, because a client can choose its
 * subjects so. {@code SubscriptionCostTest} compares them with the measured heap.
 */
public final class SubscriptionHeapCost {
    /** Each token is a {@link TrieNode} with a {@link TokenMap} and two arrays, on every node. */
    private static final int TOKEN_BYTES = 120;

    private static final int LOCAL_BYTES = 850;
    private static final int REMOTE_BYTES = 180;
    private static final int REMOTE_GROUP_BYTES = 160;
    private static final int REMOTE_USER_BYTES = 80;

    private SubscriptionHeapCost() {}

    /** On the node of the client. The subscription and its announcement to other nodes each have the names, and the trie has the pattern again. */
    public static long local(Subject pattern, @Nullable Subject group, Subject sid) {
        return LOCAL_BYTES + inTrie(pattern) + 2 * (pattern.length() + length(group) + sid.length());
    }

    /** On each other node. */
    public static long remote(Subject pattern, @Nullable Subject group, Login login) {
        return REMOTE_BYTES
                + inTrie(pattern)
                + (group == null ? 0 : REMOTE_GROUP_BYTES + group.length())
                + (login.isAuthenticated()
                        ? REMOTE_USER_BYTES + 2L * login.user().length()
                        : 0);
    }

    /** For the announcement of a link: on the node that has the link, and on each other node. It takes no more than a client's subscription. */
    public static long link(Subject pattern, @Nullable Subject group, String spokeCluster, Login login) {
        return LOCAL_BYTES
                + inTrie(pattern)
                + 2
                        * (pattern.length()
                                + length(group)
                                + spokeCluster.length()
                                + login.user().length());
    }

    private static long inTrie(Subject pattern) {
        return (long) TOKEN_BYTES * pattern.tokenCount() + pattern.length();
    }

    private static long length(@Nullable Subject group) {
        return group == null ? 0 : group.length();
    }
}
