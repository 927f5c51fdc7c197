package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.LinkServingState.Attachment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds other streaming servers with our cluster ID behind links. The clients there would reach both, and both would store and deliver their
 * messages. So all nodes withdraw their services from these clients, until the link that has found the rival ends. Two Stanchion clusters may
 * both withdraw; if they came back as soon as the other one is gone, they would do so together, again and again.
 *
 * <p>Owned by the thread of the timers, except where a method says otherwise.
 */
final class DuplicateServerDetector {
    private static final Logger log = LoggerFactory.getLogger(DuplicateServerDetector.class);

    private final Set<LinkServingState> links;
    private final NodeMetadata facts;

    private final Map<Attachment, DuplicateServerProbe> probes = new HashMap<>();
    private final Set<Attachment> found = new HashSet<>();

    /** The {@link Attachment#key keys} for which any node has found a rival. */
    private volatile Set<String> known = Set.of();

    DuplicateServerDetector(Set<LinkServingState> links, NodeMetadata facts) {
        this.links = links;
        this.facts = facts;
    }

    /** Any thread. */
    boolean isKnown(String key) {
        return known.contains(key);
    }

    void poll() {
        Set<Attachment> stillFound = new HashSet<>();
        Map<Attachment, DuplicateServerProbe> ended = new HashMap<>(probes);
        for (LinkServingState link : links) {
            for (Attachment attachment : link.attachments()) {
                if (found.contains(attachment) || isRival(link, attachment, ended)) {
                    stillFound.add(attachment);
                }
            }
        }
        ended.values().forEach(DuplicateServerProbe::close);
        probes.keySet().removeAll(ended.keySet());
        found.clear();
        found.addAll(stillFound);
        share();
    }

    /** @param ended a probe that goes on is removed from it */
    private boolean isRival(LinkServingState link, Attachment attachment, Map<Attachment, DuplicateServerProbe> ended) {
        Account account = attachment.accountLink.account();
        Subject connects = account.router().streaming().exclusiveSubject();
        if (connects == null
                || !account.router().offersStreamingToLinks()
                || !attachment.accountLink.hasAnnounced(connects)) {
            return false;
        }
        if (!probes.computeIfAbsent(attachment, key -> new DuplicateServerProbe(link, account, connects))
                .poll()) {
            ended.remove(attachment);
            return false;
        }
        log.error(
                "STREAM: another streaming server answers on {} behind the link to server {} ({}, account {}). This"
                        + " cluster does not serve the clients there until that link ends. Stop the other server or change"
                        + " one of the cluster IDs, then restart the link",
                connects,
                link.serverName(),
                link.group().name(),
                account.name());
        return true;
    }

    private void share() {
        facts.set(
                NodeMetadata.Topic.RIVAL,
                found.stream().map(attachment -> attachment.key).toList());
        Set<String> all = facts.ofAll(NodeMetadata.Topic.RIVAL);
        if (!all.equals(known)) {
            known = all;
            links.forEach(LinkServingState::update);
        }
    }
}
