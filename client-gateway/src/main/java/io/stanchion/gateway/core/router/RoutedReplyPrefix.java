package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Base62Hash;
import io.stanchion.gateway.core.Subject;
import java.util.Arrays;

/**
 * The prefix {@code _GR_.<cluster>.<server>.} of a routed reply. Between clusters, a request and the interest in its reply travel on
 * different connections, so the answer can be ready before the interest has arrived. The prefix names the requester's server instead.
 */
public final class RoutedReplyPrefix {
    /** What a hub with gateways announces to its leaf nodes. */
    static final Subject ANY = Subject.of("_GR_.>");

    private static final Subject START = Subject.of("_GR_.");
    private static final int HASH_BYTES = 6;
    private static final int CLUSTER_END = START.length() + HASH_BYTES + 1;
    private static final int SERVER_END = CLUSTER_END + HASH_BYTES + 1;

    private RoutedReplyPrefix() {}

    /** The prefix for the requests of one server, with the dot at its end. */
    public static Subject of(String clusterName, String serverId) {
        return Subject.of(START + hash(clusterName) + "." + hash(serverId) + ".");
    }

    /** Matches the routed replies to all servers of a cluster. */
    public static Subject patternOfCluster(String clusterName) {
        return Subject.of(START + hash(clusterName) + ".>");
    }

    /** The pattern of the cluster that a prefix or a routed reply names. */
    public static Subject patternOfCluster(Subject routed) {
        return pattern(routed, CLUSTER_END);
    }

    /** Matches the routed replies to one server. */
    public static Subject patternOfServer(String clusterName, String serverId) {
        return patternOfServer(of(clusterName, serverId));
    }

    /** The pattern of the server that a prefix or a routed reply names. */
    public static Subject patternOfServer(Subject routed) {
        return pattern(routed, SERVER_END);
    }

    /** Whether the first token of a subject or pattern is {@code _GR_}. */
    public static boolean isReserved(Subject subject) {
        return subject.startsWith(START);
    }

    /** Whether the subject is a whole prefix followed by a reply subject. */
    public static boolean isIn(Subject subject) {
        return subject.length() > SERVER_END
                && subject.startsWith(START)
                && subject.byteAt(CLUSTER_END - 1) == '.'
                && subject.byteAt(SERVER_END - 1) == '.';
    }

    /** Whether two prefixes or routed replies name the same cluster. */
    static boolean isSameCluster(Subject one, Subject other) {
        return Arrays.equals(one.array(), 0, CLUSTER_END, other.array(), 0, CLUSTER_END);
    }

    public static Subject add(Subject prefix, Subject reply) {
        byte[] routed = Arrays.copyOf(prefix.array(), prefix.length() + reply.length());
        reply.writeTo(routed, prefix.length());
        return Subject.ofBytes(routed);
    }

    /** The subject without its prefix; the subject itself if it has none. */
    public static Subject strip(Subject subject) {
        return isIn(subject) ? Subject.copyOf(subject.array(), SERVER_END, subject.length() - SERVER_END) : subject;
    }

    private static Subject pattern(Subject routed, int length) {
        byte[] pattern = Arrays.copyOf(routed.array(), length + 1);
        pattern[length] = '>';
        return Subject.ofBytes(pattern);
    }

    private static String hash(String name) {
        return Base62Hash.of(name, HASH_BYTES);
    }
}
