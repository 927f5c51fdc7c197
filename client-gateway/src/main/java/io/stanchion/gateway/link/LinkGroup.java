package io.stanchion.gateway.link;

import io.stanchion.gateway.core.router.HopKind;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The links of all nodes that lead to the same clients.
 *
 * @param name the same on all nodes, and different for each group. It is stored in the log
 * @param hasServingNode whether the other side can send one request to several nodes, so that only one node may serve it
 */
public record LinkGroup(String name, boolean hasServingNode) {
    private static final int LENGTH_MAX = 160;
    private static final int PART_LENGTH_MAX = 80;
    private static final String DIALLING_HUB = "dialling hub ";

    /** Leaves room for the links of the configuration, in the log's assignments and in the {@link NodeMetadata}. */
    public static final int DIALLING_HUBS_MAX = 768;

    /**
     * All hubs that one account dials form one group. Different URLs may lead to the same hub, and two serving nodes would store its publishes twice.
     *
     * @param peer see {@link LinkServingCoordinator#open}
     */
    static LinkGroup of(HopKind kind, String peer) {
        return switch (kind) {
            case HUB -> new LinkGroup(shortened("hubs of account " + peer), true);
            case ROUTE -> new LinkGroup("routes", true);
            case LEAF -> new LinkGroup(shortened("leaf " + peer), false);
            case SUPER_CLUSTER -> new LinkGroup(shortened("gateway " + peer), false);
            case LOCAL, MESH -> throw new IllegalArgumentException("not a link: " + kind);
        };
    }

    /**
     * The links of one user from a hub that dials; see also {@link HubLogin#group}. The name is a path: our account, the user, and the hub's cluster
     * and account.
     */
    public static LinkGroup ofDiallingHub(String account, String user, String cluster, String remoteAccount) {
        String path = Stream.of(account, user, cluster, remoteAccount)
                .map(part ->
                        shortened(part.replace("%", "%25").replace("/", "%2F").replace("*", "%2A"), PART_LENGTH_MAX))
                .collect(Collectors.joining("/"));
        // Half of a surrogate pair would be another character in the log and on the other nodes.
        String encodable = new String(path.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
        return new LinkGroup(DIALLING_HUB + encodable, true);
    }

    /** Whether a user has opened these links. They must not affect other groups, or move the leadership. */
    public boolean isOfDiallingHub() {
        return name.startsWith(DIALLING_HUB);
    }

    /** For a hub that dials, whether its login has a name. */
    boolean namesUser() {
        return !name.split("/", -1)[1].isEmpty();
    }

    /** For a hub that dials, the group with {@code *} in place of the user. No user has that name, because names are escaped. */
    LinkGroup withoutUser() {
        return new LinkGroup(name.replaceFirst("/[^/]*/", "/*/"), true);
    }

    /**
     * Returns the groups without the dialling hubs beyond {@link #DIALLING_HUBS_MAX}. Accounts take turns, and so do the users of an account. So
     * a restricted user with many hubs displaces no other user.
     */
    public static Set<LinkGroup> withinLimit(Set<LinkGroup> groups) {
        if (groups.size() <= DIALLING_HUBS_MAX) {
            return groups;
        }
        List<LinkGroup> hubs = groups.stream()
                .filter(LinkGroup::isOfDiallingHub)
                .sorted(Comparator.comparing(LinkGroup::name))
                .toList();
        Set<LinkGroup> kept = new HashSet<>(groups);
        inTurns(inTurns(hubs, 2), 1).stream().skip(DIALLING_HUBS_MAX).forEach(kept::remove);
        return kept;
    }

    /** Orders the hubs so that the first of each owner come first. The owner is this many parts of the name. */
    private static List<LinkGroup> inTurns(List<LinkGroup> hubs, int parts) {
        Map<List<String>, Integer> counts = new HashMap<>();
        Map<LinkGroup, Integer> turns = new HashMap<>();
        for (LinkGroup hub : hubs) {
            turns.put(hub, counts.merge(List.of(hub.name.split("/", -1)).subList(0, parts), 1, Integer::sum));
        }
        return hubs.stream().sorted(Comparator.comparing(turns::get)).toList();
    }

    /** Replaces the end of a long name by a hash. */
    static String shortened(String name) {
        return shortened(name, LENGTH_MAX);
    }

    private static String shortened(String name, int lengthMax) {
        if (name.length() <= lengthMax) {
            return name;
        }
        String hash =
                UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
        return name.substring(0, lengthMax - hash.length()) + hash;
    }
}
