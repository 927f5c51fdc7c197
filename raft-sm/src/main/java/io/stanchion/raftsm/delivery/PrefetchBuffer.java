package io.stanchion.raftsm.delivery;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Holds the next messages of one subscriber on the node to which it is connected. Without prefetch, a subscriber with a
 * small window waits a round trip to the leader for each message. With it, an ack releases the next message locally,
 * and the leader is notified afterwards.
 *
 * <p>The leader fills the buffer, at most up to the reserved sequence. All new messages of this subscriber pass through
 * the buffer, so a message is delivered once even if both the leader and the node release it. Not thread-safe.
 *
 * @param <M> a message as it is sent to the subscriber
 */
public final class PrefetchBuffer<M> {
    /** Subscribers with a larger window have enough messages to process during the round trip of an ack. */
    static final int WINDOW_MAX = 16;

    /** The leader prefetches at most this many messages beyond the last delivered message. */
    public static final int MESSAGES_MAX = 64;

    private final int window;
    private final Predicate<M> subscriber;
    private final Deque<Prefetched<M>> messages = new ArrayDeque<>();

    /** Sequences that were delivered from this buffer and are not acknowledged. */
    private final TreeSet<Long> pending = new TreeSet<>();

    private long last;
    private long lastDelivered;

    private record Prefetched<M>(long sequence, M message) {}

    /**
     * @param window the subscriber's max in flight
     * @param subscriber sends a message; returns false if the inbox has no listener
     */
    public PrefetchBuffer(int window, Predicate<M> subscriber) {
        this.window = window;
        this.subscriber = subscriber;
    }

    /** Adds a message from the leader. Ignores a duplicate. */
    public void add(long sequence, M message) {
        if (sequence > last) {
            last = sequence;
            messages.add(new Prefetched<>(sequence, message));
        }
    }

    /**
     * Delivers all buffered messages up to this sequence, as the leader requests. They are lost if the inbox has no
     * listener. A lost message does not count as delivered, but takes its place in the window, because the leader redelivers it.
     */
    public void deliverUntil(long sequence) {
        while (!messages.isEmpty() && messages.element().sequence <= sequence) {
            Prefetched<M> next = messages.remove();
            if (subscriber.test(next.message)) {
                lastDelivered = next.sequence;
            }
            addPending(next.sequence);
        }
    }

    /** Records an ack. Returns whether the ack has released the next message. */
    public boolean acknowledge(long sequence) {
        if (!pending.remove(sequence) || messages.isEmpty() || pending.size() >= window) {
            return false;
        }
        Prefetched<M> next = messages.element();
        if (!subscriber.test(next.message)) {
            return false; // the leader will find out where the subscriber is
        }
        messages.remove();
        lastDelivered = next.sequence;
        addPending(next.sequence);
        return true;
    }

    private void addPending(long sequence) {
        pending.add(sequence);
        if (pending.size() > window) {
            pending.pollFirst(); // the leader respects the window, so it knows that this message is settled
        }
    }

    /**
     * Drops the messages before this sequence. The leader has delivered them directly, or they are no longer stored.
     */
    public void dropBelow(long sequence) {
        while (!messages.isEmpty() && messages.element().sequence < sequence) {
            messages.remove();
        }
    }

    /** Frees the buffered messages, and remembers which were delivered. The leader may send the others again. */
    public void clear() {
        messages.clear();
        last = lastDelivered;
    }

    public long lastAdded() {
        return last;
    }

    /** The last delivered sequence. */
    public long lastDelivered() {
        return lastDelivered;
    }

    /** The number of buffered messages. */
    public int size() {
        return messages.size();
    }
}
