package io.stanchion.gateway.core.memory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decides who gives up memory when a shared limit is reached: the account that holds the most, within that account the user that holds the
 * most, and the largest item of that user. So accounts end up with equal shares, as do the users of an account, however many items each has.
 * An instance is built from a sample when the limit is reached, so there is no bookkeeping before. Not thread-safe.
 *
 * @param <T> an item that holds memory, such as a connection
 */
public final class EvictionPolicy<T> {
    private final Holder<T> all = new Holder<>(null);

    /** An item, and the bytes that it held when it was sampled. */
    public record Held<T>(ClientMemoryQuota.Owner owner, T item, long bytes) {}

    /** A node of the tree: the root, an account, a user, or an item. Its bytes must not change while it is in the queue of its parent. */
    private static final class Holder<T> {
        final Queue<Holder<T>> parts = new PriorityQueue<>(1, Comparator.comparingLong(part -> -part.bytes));
        final @Nullable Held<T> held;
        long bytes;

        Holder(@Nullable Held<T> held) {
            this.held = held;
            this.bytes = held == null ? 0 : held.bytes;
        }

        void add(Holder<T> part) {
            parts.add(part);
            bytes += part.bytes;
        }

        Held<T> removeLargest() {
            if (held != null) {
                return held;
            }
            Holder<T> largest = parts.remove();
            Held<T> removed = largest.removeLargest();
            bytes -= removed.bytes;
            if (!largest.parts.isEmpty()) {
                parts.add(largest);
            }
            return removed;
        }
    }

    public EvictionPolicy(List<Held<T>> sample) {
        Map<ClientMemoryQuota.Owner, Holder<T>> users = new HashMap<>();
        for (Held<T> held : sample) {
            users.computeIfAbsent(held.owner, owner -> new Holder<>(null)).add(new Holder<>(held));
        }
        Map<String, Holder<T>> accounts = new HashMap<>();
        users.forEach((owner, user) -> accounts.computeIfAbsent(owner.account(), account -> new Holder<>(null))
                .add(user));
        accounts.values().forEach(all::add);
    }

    /** The sum of the items that have not been removed. */
    public long bytes() {
        return all.bytes;
    }

    /** @throws java.util.NoSuchElementException if no item is left */
    public Held<T> removeLargest() {
        return all.removeLargest();
    }
}
