package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.forwarding.LinkInterests;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Merges the interests of all patterns that match one subject. */
final class InterestsBuilder {
    private Interests only = Interests.NONE;
    private List<Interests> all = List.of();

    void add(Interests interests) {
        if (interests.isEmpty()) {
            return;
        }
        if (only.isEmpty()) {
            only = interests;
            return;
        }
        if (all.isEmpty()) {
            all = new ArrayList<>();
            all.add(only);
        }
        all.add(interests);
    }

    /** The interests of each pattern, not merged. */
    List<Interests> parts() {
        return all.isEmpty() ? List.of(only) : all;
    }

    Interests build() {
        return all.isEmpty() ? only : merge();
    }

    private Interests merge() {
        LocalInterestList plain = LocalInterestList.EMPTY;
        List<LinkInterests> links = new ArrayList<>();
        List<Peer> peers = new ArrayList<>();
        Map<Subject, GroupInterest> groups = new LinkedHashMap<>(); // a client may be in thousands
        for (Interests interests : all) {
            plain = plain.and(interests.plain());
            if (!interests.links().isEmpty()) {
                links.add(interests.links());
            }
            for (Peer peer : interests.peers()) {
                if (!peers.contains(peer)) {
                    peers.add(peer);
                }
            }
            for (GroupInterest group : interests.groups()) {
                groups.merge(group.name(), group, GroupInterest::merged);
            }
        }
        return new Interests(
                plain,
                peers.toArray(Interests.NO_PEERS),
                groups.values().toArray(Interests.NO_GROUPS),
                LinkInterests.merge(links));
    }
}
