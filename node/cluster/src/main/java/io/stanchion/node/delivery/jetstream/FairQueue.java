package io.stanchion.node.delivery.jetstream;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A queue without duplicates in which owners take turns. The items of one owner stay in order. Not thread-safe. */
final class FairQueue<O, T> {
    /** In the order of the turns. No set is empty. */
    private final Map<O, Set<T>> byOwner = new LinkedHashMap<>();

    void add(O owner, T item) {
        byOwner.computeIfAbsent(owner, first -> new LinkedHashSet<>()).add(item);
    }

    boolean isEmpty() {
        return byOwner.isEmpty();
    }

    /** The queue must not be empty. */
    T remove() {
        O owner = byOwner.keySet().iterator().next();
        Set<T> items = Objects.requireNonNull(byOwner.remove(owner));
        T item = items.iterator().next();
        items.remove(item);
        if (!items.isEmpty()) {
            byOwner.put(owner, items);
        }
        return item;
    }
}
