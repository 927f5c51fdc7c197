package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Merges the interests of all patterns that match one subject. */
final class InterestsBuilder {
    private SubscriberSet only = SubscriberSet.NONE;
    private List<SubscriberSet> all = List.of();

    private int stepsLeft;

    /** @param stepsMax limits the search for the patterns */
    InterestsBuilder(int stepsMax) {
        this.stepsLeft = stepsMax;
    }

    /** Returns false if the search must stop. */
    boolean tryStep(int steps) {
        stepsLeft -= steps;
        return isComplete();
    }

    boolean isComplete() {
        return stepsLeft >= 0;
    }

    boolean hasMoreReceiversThan(int limit) {
        int count = only.countReceivers(limit);
        for (int i = 1; i < all.size() && count <= limit; i++) {
            count += all.get(i).countReceivers(limit);
        }
        return count > limit;
    }

    void add(SubscriberSet interests) {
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
    List<SubscriberSet> parts() {
        return all.isEmpty() ? List.of(only) : all;
    }

    SubscriberSet build() {
        return all.isEmpty() ? only : merge();
    }

    private SubscriberSet merge() {
        List<LocalInterestList> plain = new ArrayList<>(all.size());
        List<LinkInterests> links = new ArrayList<>();
        List<Peer> peers = new ArrayList<>();
        Map<Subject, List<QueueGroupInterest>> groups = new TreeMap<>(SubscriberSet.GROUP_ORDER);
        for (SubscriberSet interests : all) {
            plain.add(interests.plain());
            if (!interests.links().isEmpty()) {
                links.add(interests.links());
            }
            for (Peer peer : interests.peers()) {
                if (!peers.contains(peer)) {
                    peers.add(peer);
                }
            }
            for (QueueGroupInterest group : interests.groups()) {
                groups.computeIfAbsent(group.name(), name -> new ArrayList<>(1)).add(group);
            }
        }
        List<QueueGroupInterest> merged = new ArrayList<>(groups.size());
        groups.forEach((name, parts) -> merged.add(QueueGroupInterest.merge(parts)));
        return new SubscriberSet(
                LocalInterestList.concat(plain),
                peers.toArray(SubscriberSet.NO_PEERS),
                merged.toArray(SubscriberSet.NO_GROUPS),
                LinkInterests.merge(links));
    }
}
