package io.stanchion.fair;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which accounts take turns, and within an account its users. The items of one user start in order. Not thread-safe.
 *
 * <p>It is deficit round-robin by time. The time of a turn becomes a debt, and each round repays 20 microseconds of it. So after an item of 10 ms,
 * the account waits while each other account runs up to 500 short items. The queue has no limit, so its callers must bound what they add.
 */
public final class FairQueue<T> {
    private static final long QUANTUM_NANOS = 20_000;

    /** The time of a turn may include a pause of the process. */
    private static final long DEBT_NANOS_MAX = 500_000_000;

    private final ConcurrencyLimits slots;
    private final Ring<Account> accounts = new Ring<>();
    private final Map<T, User> queued = new HashMap<>();
    private int running;

    /** For a thread that runs one item at a time. */
    public FairQueue() {
        this(ConcurrencyLimits.of(1));
    }

    public FairQueue(ConcurrencyLimits slots) {
        this.slots = slots;
    }

    /** An item that has left the queue, and holds a slot. */
    public final class Turn {
        private final User user;
        private final T item;

        private Turn(User user, T item) {
            this.user = user;
            this.item = item;
        }

        public T item() {
            return item;
        }

        /** Frees the slot, and charges the account and the user. Must be called once. */
        public void end(long usedNanos) {
            running--;
            user.onEnded(usedNanos);
            user.account.onEnded(usedNanos);
        }
    }

    /**
     * Does nothing if an equal item is queued.
     *
     * @param user any key that tells the users of this account apart
     */
    public void add(String account, Object user, T item) {
        if (!queued.containsKey(item)) {
            Account owner = accounts.get(account, Account::new);
            User flow = owner.users.get(user, key -> new User(key, owner));
            flow.items.add(item);
            flow.waiting++;
            owner.waiting++;
            queued.put(item, flow);
        }
    }

    /** Returns false if the item is not queued. */
    public boolean remove(T item) {
        User user = queued.get(item);
        if (user == null) {
            return false;
        }
        dequeue(user, item);
        user.account.users.removeIfUnused(user);
        accounts.removeIfUnused(user.account);
        return true;
    }

    private void dequeue(User user, T item) {
        queued.remove(item);
        user.items.remove(item);
        user.waiting--;
        user.account.waiting--;
    }

    public void clear() {
        retainIf(item -> false);
    }

    public void retainIf(Predicate<T> isKept) {
        queued.keySet().stream().filter(isKept.negate()).toList().forEach(this::remove);
    }

    public boolean contains(T item) {
        return queued.containsKey(item);
    }

    public int size() {
        return queued.size();
    }

    public boolean isEmpty() {
        return queued.isEmpty();
    }

    /** The number of queued items of an account. */
    public int size(String account) {
        Account found = accounts.flows.get(account);
        return found == null ? 0 : found.waiting;
    }

    /** The number of queued items of a user. */
    public int size(String account, Object user) {
        Account owner = accounts.flows.get(account);
        User found = owner == null ? null : owner.users.flows.get(user);
        return found == null ? 0 : found.waiting;
    }

    /** Starts the next turn; null if no queued item has a slot. */
    public @Nullable Turn poll() {
        return poll(item -> true);
    }

    /** As {@link #poll()}, but passes the users whose first item is not ready. */
    public @Nullable Turn poll(Predicate<T> isReady) {
        if (queued.isEmpty() || running == slots.total()) {
            return null;
        }
        Predicate<User> mayStart = user -> user.running < slots.perUser() && isReady.test(user.first());
        Account account =
                accounts.next(each -> (each.running == 0 || running < slots.shared()) && each.users.hasAny(mayStart));
        User user = account == null ? null : account.users.next(mayStart);
        if (user == null) {
            return null;
        }
        T item = user.first();
        dequeue(user, item);
        running++;
        user.running++;
        user.account.running++;
        return new Turn(user, item);
    }

    /** An account or a user. */
    private abstract static class Flow {
        final Object key;
        int waiting;
        int running;
        long debtNanos;

        Flow(Object key) {
            this.key = key;
        }

        void onEnded(long usedNanos) {
            running--;
            debtNanos = Math.min(DEBT_NANOS_MAX, debtNanos + usedNanos);
        }

        boolean isUnused() {
            return waiting == 0 && running == 0 && debtNanos == 0;
        }
    }

    private final class Account extends Flow {
        final Ring<User> users = new Ring<>();

        Account(Object key) {
            super(key);
        }
    }

    private final class User extends Flow {
        final Account account;
        final Set<T> items = new LinkedHashSet<>();

        User(Object key, Account account) {
            super(key);
            this.account = account;
        }

        T first() {
            return items.iterator().next();
        }
    }

    /** Flows in the order of their turns. An idle flow stays until its debt is repaid, so sending one item at a time gains nothing. */
    private static final class Ring<F extends Flow> {
        final Map<Object, F> flows = new LinkedHashMap<>();

        F get(Object key, Function<Object, F> create) {
            return flows.computeIfAbsent(key, create);
        }

        void removeIfUnused(F flow) {
            if (flow.isUnused()) {
                flows.remove(flow.key);
            }
        }

        boolean hasAny(Predicate<F> mayStart) {
            for (F flow : flows.values()) {
                if (flow.waiting > 0 && mayStart.test(flow)) {
                    return true;
                }
            }
            return false;
        }

        /** The next flow that may start and has no debt. If all that may start have debts, the next round repays the smallest at once. */
        @Nullable
        F next(Predicate<F> mayStart) {
            long repaidNanos = QUANTUM_NANOS;
            while (repaidNanos != Long.MAX_VALUE) {
                long smallestDebt = Long.MAX_VALUE;
                for (int left = flows.size(); left > 0; left--) {
                    F flow = rotate(repaidNanos);
                    if (flow.waiting > 0 && mayStart.test(flow)) {
                        if (flow.debtNanos == 0) {
                            return flow;
                        }
                        smallestDebt = Math.min(smallestDebt, flow.debtNanos);
                    }
                }
                repaidNanos = Math.max(QUANTUM_NANOS, smallestDebt);
            }
            return null;
        }

        private F rotate(long repaidNanos) {
            F first = flows.values().iterator().next();
            first.debtNanos = Math.max(0, first.debtNanos - repaidNanos);
            flows.remove(first.key);
            if (!first.isUnused()) {
                flows.put(first.key, first);
            }
            return first;
        }
    }
}
