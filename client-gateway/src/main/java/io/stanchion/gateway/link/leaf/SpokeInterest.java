package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import io.stanchion.gateway.core.router.LinkInterest;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.wire.InterestLine;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a spoke has announced, reduced to the patterns that its user may subscribe to. A wider pattern must not reach the router: other
 * nodes and servers do not know the permissions, so they would give the spoke a share of forbidden queue messages, and these would be lost.
 * Owned by the link's event loop.
 */
final class SpokeInterest {
    /** An upper bound for an entry of either map, without its subjects. */
    private static final int ENTRY_BYTES = 112;

    private final Link link;
    private final AcceptedLeafRules rules;
    private final Consumer<InterestLine> router;

    /** The weights as the spoke has announced them, if some part is permitted. */
    private final Map<Key, Long> announced = new ShrinkingMap<>();

    /** The weights as the router knows them. Several announcements may have the same part. */
    private final Map<Key, Long> permitted = new ShrinkingMap<>();

    private record Key(Subject pattern, @Nullable Subject group) {
        long heapBytes() {
            return (long) ENTRY_BYTES + pattern.heapBytes() + (group == null ? 0 : group.heapBytes());
        }
    }

    SpokeInterest(Link link, AcceptedLeafRules rules, Consumer<InterestLine> router) {
        this.link = link;
        this.rules = rules;
        this.router = router;
    }

    /** Returns false, and changes nothing, if this would be one announcement too many. */
    boolean trySet(InterestLine line, long countMax) {
        Key key = new Key(line.pattern(), line.queue());
        long before = announced.getOrDefault(key, 0L);
        long change = LinkInterest.limited(key.group, line.weight()) - before;
        List<Subject> parts = change == 0 ? List.of() : rules.permittedParts(key.pattern, key.group);
        if (parts.isEmpty()) {
            return true;
        }
        if (before == 0 && announced.size() >= countMax) {
            return false;
        }
        add(announced, key, change);
        for (Subject part : parts) {
            long weight = add(permitted, new Key(part, key.group), change);
            if (!link.isClosed()) {
                router.accept(new InterestLine(null, null, part, key.group, LinkInterest.limited(key.group, weight)));
            }
        }
        return true;
    }

    /** Returns the new weight. Closes the link if it has no memory for another entry. */
    private long add(Map<Key, Long> weights, Key key, long change) {
        long weight = weights.getOrDefault(key, 0L) + change;
        if (weight == 0) {
            weights.remove(key);
            link.release(key.heapBytes());
        } else if (weights.put(key, weight) == null) {
            link.tryCharge(key.heapBytes());
        }
        return weight;
    }
}
