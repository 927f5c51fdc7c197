package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.ConsumerState;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Confines an exception to the consumer whose work has thrown it. The leader's state of that consumer may be half changed, so the consumer is
 * suspended: it is neither served nor reported for the rest of the term. The log keeps its last report, as after the crash of a leader, and the
 * next leader continues from there. Owned by the leader's thread.
 *
 * <p>Consumers and members take their IDs from one counter, so an {@code id} here can be either.
 */
public final class ConsumerIsolation {
    private final Dispatchers dispatchers;
    private final Map<Long, Suspended> byConsumer = new HashMap<>();
    private final Map<Long, Suspended> byMember = new HashMap<>();
    private final Queue<Suspended> unreleased = new ArrayDeque<>();
    private @Nullable Listener listener;

    /** Raises the alarm, and holds the leader's resources. */
    public interface Listener {
        /** Whether a failure concerns the whole node, as a failing disk does. It is thrown again then. */
        boolean isFatal(RuntimeException cause);

        /** @param suspended null if the consumer is gone, or was suspended before */
        void onFault(@Nullable ConsumerState suspended, RuntimeException cause);

        /** Drops the timers, requests and queued deliveries of a suspended member. */
        void release(long member);

        /** A suspended consumer was deleted or replaced. */
        void onGone(long consumer);
    }

    /** @param members as the log has them */
    private record Suspended(ConsumerState consumer, Set<Long> members) {}

    ConsumerIsolation(Dispatchers dispatchers) {
        this.dispatchers = dispatchers;
    }

    /** Without a listener nobody would raise the alarm, so every exception is fatal. */
    public void reportTo(Listener given) {
        listener = given;
    }

    public boolean isSuspended(long id) {
        return !byConsumer.isEmpty() && (byConsumer.containsKey(id) || byMember.containsKey(id));
    }

    /** Runs work of a consumer, unless it is suspended. Returns whether the consumer is still served. */
    public boolean run(long id, Runnable work) {
        if (isSuspended(id)) {
            return false;
        }
        try {
            work.run();
            return !isSuspended(id);
        } catch (RuntimeException e) {
            suspend(id, e);
        } catch (StackOverflowError e) {
            suspend(id, new IllegalStateException(e));
        }
        return false;
    }

    /** As {@link #run}, for work that adds or changes members. The consumer may be new to this leader. */
    public boolean join(ConsumerState consumer, List<Long> members, Runnable work) {
        try {
            if (!isSuspended(consumer.id())) {
                work.run();
            }
        } catch (RuntimeException e) {
            onFault(consumer, e);
        } catch (StackOverflowError e) {
            onFault(consumer, new IllegalStateException(e));
        }
        Suspended suspended = byConsumer.get(consumer.id());
        if (suspended != null) {
            members.forEach(member -> add(suspended, member));
        }
        return suspended == null;
    }

    /** As {@link #run}, for work that removes a member. A suspension ends with its last member. */
    public void leave(long member, Runnable work) {
        if (!byMember.containsKey(member)) {
            ConsumerState consumer = dispatchers.consumerOf(member);
            if (consumer == null) {
                run(member, work);
            } else {
                join(consumer, List.of(member), work);
            }
        }
        Suspended suspended = byMember.get(member);
        if (suspended != null) {
            releaseSuspended();
            byMember.remove(member);
            suspended.members.remove(member);
            if (suspended.members.isEmpty()) {
                end(suspended);
            }
        }
    }

    void onChannelDeleted(long channelId) {
        releaseSuspended();
        byConsumer.values().stream()
                .filter(each -> each.consumer.channelId() == channelId)
                .toList()
                .forEach(this::end);
    }

    private void end(Suspended gone) {
        gone.members.forEach(byMember::remove);
        byConsumer.remove(gone.consumer.id());
        listener().onGone(gone.consumer.id());
    }

    /** For an exception that the caller has caught, perhaps on another thread. */
    public void suspend(long id, RuntimeException cause) {
        onFault(dispatchers.consumerOf(id), cause);
    }

    private void onFault(@Nullable ConsumerState consumer, RuntimeException cause) {
        if (listener == null || listener.isFatal(cause)) {
            throw cause;
        } else if (consumer == null || byConsumer.containsKey(consumer.id())) {
            listener.onFault(null, cause);
            return;
        }
        Suspended suspended = new Suspended(consumer, new HashSet<>());
        byConsumer.put(consumer.id(), suspended);
        unreleased.add(suspended);
        Dispatcher dispatcher = dispatchers.consumersOf(0).get(consumer.id());
        if (dispatcher != null) {
            dispatcher.members().forEach(member -> add(suspended, member.id()));
        }
        listener.onFault(consumer, cause);
    }

    private void add(Suspended suspended, long member) {
        suspended.members.add(member);
        byMember.put(member, suspended);
    }

    /**
     * Drops the state of the consumers that were suspended since the last call, and returns whether there were any. That cannot happen at the
     * exception, because its caller may be iterating over the consumers.
     */
    public boolean releaseSuspended() {
        boolean isAny = !unreleased.isEmpty();
        while (!unreleased.isEmpty()) {
            Suspended next = unreleased.remove();
            for (long member : List.copyOf(next.members)) {
                try {
                    listener().release(member);
                } catch (RuntimeException e) {
                    onFault(null, e);
                }
            }
            dispatchers.forget(next.consumer);
        }
        return isAny;
    }

    private Listener listener() {
        return Objects.requireNonNull(listener);
    }
}
