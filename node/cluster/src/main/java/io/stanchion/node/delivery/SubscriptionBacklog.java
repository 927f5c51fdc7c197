package io.stanchion.node.delivery;

import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries queued for one subscription, in sequence order. Each message is queued at most once, so there are no more deliveries than
 * the subscription has ranges of pending messages, except for those that {@link #prune} has not removed yet.
 */
final class SubscriptionBacklog {
    private static final int PAGE_MESSAGES_FIRST = 16;
    private static final int PAGE_MESSAGES_MAX = 512;
    private static final int PRUNED_SIZE_MIN = 4;

    /** Keyed by last sequence. The deliveries do not overlap. */
    private final TreeMap<Long, Delivery> owed = new TreeMap<>();

    private final String inbox;
    private int pageMessages = PAGE_MESSAGES_FIRST;
    private int pruneAtSize = PRUNED_SIZE_MIN;

    /** Whether the next page was requested from the disk. */
    private boolean isPageRequested;

    SubscriptionBacklog(String inbox) {
        this.inbox = inbox;
    }

    /** All deliveries of a backlog go to one inbox. */
    boolean goesTo(String other) {
        return inbox.equals(other);
    }

    /** A redelivery replaces queued deliveries of the same messages. Otherwise a slow client would get them several times. */
    void add(Delivery delivery) {
        remove(delivery.first(), delivery.last());
        Delivery before = owed.get(delivery.first() - 1);
        if (before != null
                && before.redeliveryCount() == delivery.redeliveryCount()
                && before.gaps() == 0
                && delivery.gaps() == 0
                && before.letter() == null
                && delivery.letter() == null) {
            owed.remove(before.last());
            put(delivery.of(SequenceSpan.of(before.first(), delivery.last())));
        } else {
            put(delivery);
        }
    }

    private void put(Delivery delivery) {
        owed.put(delivery.last(), delivery);
    }

    private void remove(long first, long last) {
        for (Delivery each = atOrAfter(first); each != null && each.first() <= last; each = atOrAfter(first)) {
            owed.remove(each.last());
            if (each.first() < first) {
                put(each.until(first - 1));
            }
            if (each.last() > last) {
                put(each.from(last + 1));
            }
        }
    }

    private @Nullable Delivery atOrAfter(long sequence) {
        Map.Entry<Long, Delivery> entry = owed.ceilingEntry(sequence);
        return entry == null ? null : entry.getValue();
    }

    /**
     * Removes deliveries of messages that were acknowledged, trimmed or reassigned to another member while they waited. Scans only when the
     * backlog has doubled, so the cost per delivery is constant.
     */
    void prune(Predicate<Delivery> isPending) {
        if (owed.size() >= pruneAtSize) {
            pruneAfter(0, isPending);
        }
    }

    /**
     * Like {@link #prune}, but scans at any size. No budget counts obsolete deliveries, so they must not stay in a backlog that has stopped
     * growing. Keeps the first delivery, which may be loading.
     */
    void pruneTail(Predicate<Delivery> isPending) {
        pruneAfter(owed.firstKey(), isPending);
    }

    private void pruneAfter(long sequence, Predicate<Delivery> isPending) {
        owed.tailMap(sequence, false).values().removeIf(isPending.negate());
        pruneAtSize = Math.max(PRUNED_SIZE_MIN, 2 * owed.size());
    }

    void dropFirstDeliveriesUpTo(long sequence) {
        for (Delivery each = atOrAfter(0);
                each != null && each.first() <= sequence;
                each = atOrAfter(each.last() + 1)) {
            if (each.redeliveryCount() == 0) {
                remove(each.first(), Math.min(each.last(), sequence));
            }
        }
    }

    /** Whether this message is queued. The answer for an acknowledged message has no meaning. */
    boolean contains(long sequence) {
        Delivery next = atOrAfter(sequence);
        return next != null && next.first() <= sequence;
    }

    /** A message up to which {@link #contains} has the same answer as for this one. */
    long lastAlike(long sequence) {
        Delivery next = atOrAfter(sequence);
        if (next == null) {
            return Long.MAX_VALUE;
        }
        return next.first() <= sequence ? next.last() : next.first() - 1;
    }

    /** A view, in sequence order. */
    Collection<Delivery> deliveries() {
        return Collections.unmodifiableCollection(owed.values());
    }

    int size() {
        return owed.size();
    }

    boolean isEmpty() {
        return owed.isEmpty();
    }

    /** The unsent part of the first delivery. */
    Delivery first() {
        return owed.firstEntry().getValue();
    }

    /** How many messages to read at a time. */
    int pageMessages() {
        return pageMessages;
    }

    boolean isPageRequested() {
        return isPageRequested;
    }

    void setPageRequested(boolean isRequested) {
        isPageRequested = isRequested;
    }

    /** Marks the first delivery as done up to {@code lastDone}, and records how many messages and bytes were sent. */
    void advance(long lastDone, int messages, int bytes) {
        if (messages > 0) {
            pageMessages = Math.max(1, Math.min(PAGE_MESSAGES_MAX, StanDeliveries.PAGE_BYTES / (bytes / messages)));
        }
        Delivery first = first();
        if (lastDone >= first.last()) {
            owed.remove(first.last());
        } else if (lastDone >= first.first()) {
            put(first.from(lastDone + 1));
        }
    }
}
