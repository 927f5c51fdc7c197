package io.stanchion.gateway.link;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes the leader redeliver the messages whose acks were lost while no node served a link. A subscriber with a full window would otherwise get
 * nothing until its ack wait expires. The leader cannot see that gap: it delivers to a hub, a route peer or another cluster through its own link,
 * which stays open. So the nodes tell each other the {@link LinkServingState#servicePeriod periods} in which they serve. For each new period, every node
 * renews its paths to these clients, which the leader takes for a reconnect.
 *
 * <p>Owned by the thread of the timers.
 */
final class LostAckRecovery {
    private final Set<LinkServingState> links;
    private final NodeMetadata facts;
    private Set<String> known = Set.of();

    LostAckRecovery(Set<LinkServingState> links, NodeMetadata facts) {
        this.links = links;
        this.facts = facts;
    }

    void poll() {
        facts.set(
                NodeMetadata.Topic.SERVICE_PERIOD,
                links.stream().flatMap(link -> toFact(link).stream()).toList());
        Set<String> all = facts.ofAll(NodeMetadata.Topic.SERVICE_PERIOD);
        Set<String> resumed = all.stream()
                .filter(fact -> !known.contains(fact))
                .map(fact -> fact.substring(fact.indexOf(' ') + 1))
                .collect(Collectors.toSet());
        known = all;
        if (!resumed.isEmpty()) {
            links.stream().filter(link -> resumed.contains(link.clients())).forEach(LinkServingState::renewPaths);
        }
    }

    private static Optional<String> toFact(LinkServingState link) {
        return link.servicePeriod().map(period -> period + " " + link.clients());
    }
}
