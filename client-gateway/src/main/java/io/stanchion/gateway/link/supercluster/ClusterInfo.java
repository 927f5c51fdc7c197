package io.stanchion.gateway.link.supercluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.wire.LinkJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What an INFO says about a cluster. Other servers are the source, so the size is limited.
 *
 * @param addresses {@code host:port} of its servers
 */
record ClusterInfo(String name, List<String> addresses) {
    /** A node needs one server of each cluster, so it does not keep all addresses of a larger cluster. */
    static final int ADDRESSES_MAX = 32;

    static final int NAME_LENGTH_MAX = 200;

    private static final int STRING_BYTES = 48;

    // The values of gateway_cmd.
    private static final int GOSSIP = 1;
    private static final int ACCOUNT_START = 2;
    private static final int ACCOUNT_COMPLETE = 3;

    /** Takes the first addresses, each once. */
    static ClusterInfo of(String name, Stream<String> addresses) {
        return new ClusterInfo(name, addresses.distinct().limit(ADDRESSES_MAX).toList());
    }

    /** Skips invalid addresses. */
    static ClusterInfo read(LinkJson info) {
        return of(
                info.text("gateway"),
                info.texts("gateway_urls").stream()
                        .flatMap(address -> LinkUrl.parse(address, SuperClusterConfig.DEFAULT_PORT).stream())
                        .map(LinkUrl::address));
    }

    /** Whether the INFO describes the sender's own cluster. */
    static boolean isOwn(LinkJson info) {
        return info.number("gateway_cmd") == 0;
    }

    /** Whether the INFO describes a third cluster. */
    static boolean isGossip(LinkJson info) {
        return info.number("gateway_cmd") == GOSSIP;
    }

    /** Reads the results of {@link #toFacts}: the addresses by cluster name. */
    static Map<String, List<String>> fromFacts(Collection<String> facts) {
        return facts.stream()
                .map(fact -> fact.split(" ", 2))
                .filter(parts -> parts.length == 2)
                .collect(groupingBy(parts -> parts[0], mapping(parts -> parts[1], toList())));
    }

    /** For the other nodes of this cluster: one value for each address. */
    Stream<String> toFacts() {
        return addresses.stream().map(address -> name + " " + address);
    }

    boolean hasValidName() {
        return !name.isEmpty()
                && name.length() <= NAME_LENGTH_MAX
                && name.chars().noneMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c));
    }

    /** Tells a third cluster of this one. */
    LinkJson toGossip(String serverId) {
        return new LinkJson()
                .put("server_id", serverId)
                .put("gateway", name)
                .put("gateway_urls", addresses)
                .put("gateway_cmd", GOSSIP);
    }

    /** Precedes the interest of an account. Without it, nats-server ignores all plain interest in that account. */
    static LinkJson accountStart(String cluster, String account) {
        return accountCommand(cluster, ACCOUNT_START, account);
    }

    static LinkJson accountComplete(String cluster, String account) {
        return accountCommand(cluster, ACCOUNT_COMPLETE, account);
    }

    private static LinkJson accountCommand(String cluster, int command, String account) {
        String payload = Base64.getEncoder().encodeToString(account.getBytes(StandardCharsets.UTF_8));
        return new LinkJson()
                .put("gateway", cluster)
                .put("gateway_cmd", command)
                .put("gateway_cmd_payload", payload);
    }

    /** An upper bound. */
    long heapBytes() {
        return Stream.concat(Stream.of(name), addresses.stream())
                .mapToLong(text -> STRING_BYTES + 2L * text.length())
                .sum();
    }
}
