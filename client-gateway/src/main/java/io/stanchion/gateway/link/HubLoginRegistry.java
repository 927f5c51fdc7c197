package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.limit.RateLimitedLogger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * The logins of the hubs that have dialled any node. Nothing proves whether the links of two users lead to the same hub, so the node logs what it
 * {@link HubLogin#group assumes}. Thread-safe.
 */
final class HubLoginRegistry {
    private final RateLimitedLogger warnings =
            new RateLimitedLogger(LoggerFactory.getLogger(HubLoginRegistry.class)::warn);
    private final NodeMetadata facts;
    private final Map<Link, HubLogin> own = new HashMap<>();
    private Set<String> known = Set.of();

    HubLoginRegistry(NodeMetadata facts) {
        this.facts = facts;
    }

    /** See {@link LinkServingCoordinator#wouldSplitHub}. */
    boolean contradicts(HubLogin login) {
        return contradicts(login, facts.ofOthers(Topic.HUB_LOGIN));
    }

    /** Logins without a name may be those of different users, and one must not lock out the other. */
    private static boolean contradicts(HubLogin login, Set<String> ofOthers) {
        return ofOthers.contains(new HubLogin(login.ofUser(), !login.isRestricted()).toText())
                && login.ofUser().namesUser();
    }

    /** Two nodes can admit such links at the same moment. The link with permissions then stays. */
    private void closeContradicting() {
        Set<String> ofOthers = facts.ofOthers(Topic.HUB_LOGIN);
        own.forEach((link, login) -> {
            if (!login.isRestricted() && contradicts(login, ofOthers)) {
                link.fail(HubLogin.SPLIT_REASON, "", CloseReason.CLIENT_CLOSED);
            }
        });
    }

    /** The login counts until the link closes. */
    synchronized void add(Link link, HubLogin login) {
        own.put(link, login);
    }

    synchronized void poll() {
        own.keySet().removeIf(Link::isClosed);
        closeContradicting();
        Set<LinkGroup> reported = LinkGroup.withinLimit(
                own.values().stream().map(HubLogin::ofUser).collect(Collectors.toSet()));
        facts.set(
                Topic.HUB_LOGIN,
                own.values().stream()
                        .filter(login -> reported.contains(login.ofUser()))
                        .map(HubLogin::toText)
                        .collect(Collectors.toSet()));
        Set<String> all = facts.ofAll(Topic.HUB_LOGIN);
        if (!known.containsAll(all)) {
            all.stream()
                    .map(HubLogin::parse)
                    .collect(Collectors.groupingBy(login -> login.ofUser().withoutUser()))
                    .values()
                    .forEach(this::warnIfAmbiguous);
        }
        known = all;
    }

    private void warnIfAmbiguous(List<HubLogin> withOneName) {
        if (withOneName.stream().map(HubLogin::toText).allMatch(known::contains)) {
            return;
        }
        long hubs = withOneName.stream().map(HubLogin::group).distinct().count();
        List<String> names = withOneName.stream()
                .limit(5)
                .map(login -> login.ofUser().name())
                .toList();
        if (hubs > 1) {
            warnings.write(
                    "links with one hub name count as several hubs, because a user has permissions; if they lead to one hub, its messages are"
                            + " delivered and stored several times, so give all its remotes the same user links={}",
                    names);
        }
        if (hubs < withOneName.size()) {
            warnings.write(
                    "links of several users count as one hub, because they have one hub name; if they lead to different hubs, these miss"
                            + " messages, so give each hub its own cluster name links={}",
                    names);
        }
    }
}
