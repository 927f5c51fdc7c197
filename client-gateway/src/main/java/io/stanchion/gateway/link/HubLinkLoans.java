package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a node that a hub has not dialled use the link of another node. Each node offers its links, and the borrower chooses one for each hub. When
 * the hub dials the borrower too, the new link waits until the lender has confirmed the return. So no message takes both paths.
 *
 * <p>Thread-safe.
 */
final class HubLinkLoans {
    /** A lender that hangs must not make the handshake of the new link time out. */
    static final int RETURN_POLLS_MAX = 10;

    private final Set<LinkServingState> links;
    private final NodeMetadata facts;

    /** The links of hubs to this node, from before they are established. */
    private final Map<Link, LinkGroup> own = new HashMap<>();

    /** The established link that this node offers for each hub. */
    private final Map<LinkGroup, LinkServingState> offered = new HashMap<>();

    /** The ID of the link that this node uses for each hub. */
    private final Map<LinkGroup, String> borrowed = new HashMap<>();

    private final Map<LinkGroup, Return> returns = new HashMap<>();

    private static final class Return {
        final String linkId;

        /** Unique, so that the confirmation of another return does not count. */
        final String id = Nuid.next();

        final CompletableFuture<Void> confirmed = new CompletableFuture<>();
        int polls;

        Return(String linkId) {
            this.linkId = linkId;
        }
    }

    HubLinkLoans(Set<LinkServingState> links, NodeMetadata facts) {
        this.links = links;
        this.facts = facts;
    }

    /** Gives back the link that this node has borrowed for the hub, if any. The new link may be established when the result has completed. */
    synchronized CompletableFuture<Void> replaceWith(Link link, LinkGroup hub) {
        own.put(link, hub);
        String linkId = borrowed.remove(hub);
        if (linkId != null) {
            returns.put(hub, new Return(linkId));
            report();
        }
        Return pending = returns.get(hub);
        return pending == null ? CompletableFuture.completedFuture(null) : pending.confirmed;
    }

    synchronized void poll() {
        lend();
        Map<LinkGroup, Map<String, String>> offers = offersOfOthers();
        own.keySet().removeIf(Link::isClosed);
        endReturns(offers);
        borrow(offers);
        report();
    }

    /** For each hub, the IDs of the links and of their nodes. */
    private Map<LinkGroup, Map<String, String>> offersOfOthers() {
        Map<LinkGroup, Map<String, String>> offers = new HashMap<>();
        facts.byPeer(Topic.OFFERED_LINK).forEach((nodeId, values) -> {
            for (String offer : values) {
                String[] idAndName = offer.split(" ", 2);
                offers.computeIfAbsent(new LinkGroup(idAndName[1], true), added -> new HashMap<>())
                        .put(idAndName[0], nodeId);
            }
        });
        return offers;
    }

    private void lend() {
        // Read first: a node withdraws a link before it reports the return, so the loans below no longer include these.
        Set<String> returned = facts.ofOthers(Topic.RETURNED_LINK);
        Map<String, Set<String>> borrowers = new HashMap<>();
        facts.byPeer(Topic.BORROWED_LINK)
                .forEach((nodeId, ids) -> ids.forEach(id ->
                        borrowers.computeIfAbsent(id, added -> new HashSet<>()).add(nodeId)));
        offered.values().retainAll(links);
        for (LinkServingState link : links) {
            if (link.group().isOfDiallingHub()) {
                offered.putIfAbsent(link.group(), link);
            }
        }
        offered.values().forEach(link -> link.lendTo(borrowers.getOrDefault(link.id(), Set.of())));
        Set<LinkGroup> hubs = LinkGroup.withinLimit(offered.keySet());
        facts.set(
                Topic.OFFERED_LINK,
                offered.values().stream()
                        .filter(link -> hubs.contains(link.group()))
                        .map(link -> link.id() + " " + link.group().name())
                        .toList());
        facts.set(Topic.CONFIRMED_RETURN, returned);
    }

    private void endReturns(Map<LinkGroup, Map<String, String>> offers) {
        Map.copyOf(returns).forEach((hub, pending) -> {
            String lender = offers.getOrDefault(hub, Map.of()).get(pending.linkId);
            if (lender == null
                    || facts.ofPeer(lender, Topic.CONFIRMED_RETURN).contains(pending.id)
                    || ++pending.polls > RETURN_POLLS_MAX) {
                returns.remove(hub);
                pending.confirmed.complete(null);
            }
        });
    }

    /** A loan lasts as long as its offer, because messages are lost or reordered when their path changes. */
    private void borrow(Map<LinkGroup, Map<String, String>> offers) {
        Set<LinkGroup> missing = new HashSet<>(offers.keySet());
        own.values().forEach(missing::remove);
        missing.removeAll(returns.keySet());
        Set<LinkGroup> wanted = LinkGroup.withinLimit(missing);
        borrowed.keySet().retainAll(wanted);
        offers.forEach((hub, lenders) -> {
            if (wanted.contains(hub) && !lenders.containsKey(borrowed.get(hub))) {
                borrowed.put(hub, Collections.min(lenders.keySet()));
            }
        });
    }

    private void report() {
        facts.set(Topic.BORROWED_LINK, borrowed.values());
        facts.set(
                Topic.RETURNED_LINK,
                returns.values().stream().map(pending -> pending.id).toList());
    }
}
