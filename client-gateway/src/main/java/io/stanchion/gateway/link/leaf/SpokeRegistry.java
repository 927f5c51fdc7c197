package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The spokes that have logged in at this node. A spoke has one link for each pair of accounts, and an account may limit its links in the whole
 * cluster. Thread-safe.
 */
final class SpokeRegistry {
    static final long NO_LIMIT = Integer.MAX_VALUE;

    private final LinkContext context;

    /** The oldest link first. Guarded by this. */
    private final Map<Key, Entry> entries = new LinkedHashMap<>();

    /**
     * A new link with the key of an old one replaces it: the spoke has noticed the end of the old link before this node has.
     *
     * @param user unlike nats-server, this node lets no user replace the link of another
     */
    record Key(String account, String user, String name, String cluster, String remoteAccount) {}

    private record Entry(AcceptedLeafDialect link, boolean isLimited) {}

    /** @param replaced the link that the caller must close; null if there is none */
    record Admission(boolean isGranted, @Nullable AcceptedLeafDialect replaced) {}

    SpokeRegistry(LinkContext context) {
        this.context = context;
    }

    /** Two nodes that admit a link at the same moment may exceed the limit, as with clients. */
    synchronized Admission admit(Key key, AcceptedLeafDialect link, long linksMax) {
        boolean isLimited = linksMax < NO_LIMIT;
        if (isLimited && olderLinks(key) + linksOfOtherNodes(key.account) >= linksMax) {
            return new Admission(false, null);
        }
        Entry replaced = entries.put(key, new Entry(link, isLimited));
        if (isLimited) {
            announceCounts();
        }
        return new Admission(true, replaced == null ? null : replaced.link);
    }

    /** Applies a changed limit. Returns false if the older links of this node use it up. */
    synchronized boolean mayStay(Key key, AcceptedLeafDialect link, long linksMax) {
        boolean isLimited = linksMax < NO_LIMIT;
        if (entries.replace(key, new Entry(link, !isLimited), new Entry(link, isLimited))) {
            announceCounts();
        }
        return !isLimited || olderLinks(key) < linksMax;
    }

    synchronized void remove(Key key, AcceptedLeafDialect link) {
        Entry entry = entries.get(key);
        if (entry != null && entry.link.equals(link)) {
            entries.remove(key);
            if (entry.isLimited) {
                announceCounts();
            }
        }
    }

    private long olderLinks(Key key) {
        return entries.keySet().stream()
                .takeWhile(other -> !other.equals(key))
                .filter(other -> other.account.equals(key.account))
                .count();
    }

    /** Each value is {@code count serverId account}. The server ID keeps equal counts of two nodes apart. */
    private void announceCounts() {
        Map<String, Long> counts = entries.entrySet().stream()
                .filter(each -> each.getValue().isLimited)
                .collect(Collectors.groupingBy(each -> each.getKey().account, Collectors.counting()));
        context.facts()
                .set(
                        Topic.LEAF_COUNT,
                        counts.entrySet().stream()
                                .map(each -> each.getValue() + " " + context.serverId() + " " + each.getKey())
                                .toList());
    }

    private long linksOfOtherNodes(String account) {
        return context.facts().ofOthers(Topic.LEAF_COUNT).stream()
                .map(value -> value.split(" ", 3))
                .filter(fields -> fields[2].equals(account))
                .mapToLong(fields -> Long.parseLong(fields[0]))
                .sum();
    }

    /** Rechecks the logins of these accounts. */
    void renewLogins(Predicate<String> accounts) {
        linksOf(accounts).forEach(AcceptedLeafDialect::onLoginChanged);
    }

    /** Tells all spokes the addresses of this cluster, if they have changed. */
    void sendUrls() {
        linksOf(account -> true).forEach(AcceptedLeafDialect::onUrlsChanged);
    }

    private synchronized List<AcceptedLeafDialect> linksOf(Predicate<String> accounts) {
        return entries.entrySet().stream()
                .filter(each -> accounts.test(each.getKey().account))
                .map(each -> each.getValue().link)
                .toList();
    }
}
