package io.stanchion.raftsm.delivery.jetstream;

import static java.util.Objects.requireNonNull;

import io.stanchion.proto.jetstream.ConsumerActivity;
import io.stanchion.raftsm.budget.PendingCharge;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The pending messages of a consumer by their keys. A held message is <em>ready</em> if it is the first of its key, and the key has no active
 * message. Each message is charged like one more pending range. Owned by the leader's thread.
 */
final class KeyQueues {
    private final PendingCharge charge;

    /** Not a hash table, because that never shrinks. */
    private final Map<String, Key> byName = new TreeMap<>();

    private final TreeMap<Long, Key> bySequence = new TreeMap<>();
    private final TreeSet<Long> ready = new TreeSet<>();

    private static final class Key {
        final String name;
        final TreeSet<Long> held = new TreeSet<>();

        /** The message that is not held; 0 if there is none. */
        long active;

        Key(String name) {
            this.name = name;
        }
    }

    KeyQueues(PendingCharge charge) {
        this.charge = charge;
    }

    int size() {
        return bySequence.size();
    }

    int readyCount() {
        return ready.size();
    }

    boolean contains(long sequence) {
        return bySequence.containsKey(sequence);
    }

    /** Only if it {@link #contains} the message. */
    String keyOf(long sequence) {
        return requireNonNull(bySequence.get(sequence)).name;
    }

    boolean isActive(long sequence) {
        Key key = bySequence.get(sequence);
        return key != null && key.active == sequence;
    }

    /** The next message after this sequence; {@code Long.MAX_VALUE} if there is none. */
    long after(long sequence) {
        Long next = bySequence.higherKey(sequence);
        return next == null ? Long.MAX_VALUE : next;
    }

    void addHeld(long sequence, String name) {
        Key key = add(sequence, name);
        key.held.add(sequence);
        offer(key);
    }

    void addActive(long sequence, String name) {
        Key key = add(sequence, name);
        assert key.active == 0 : key.active + " and " + sequence + " have the same key";
        key.active = sequence;
    }

    private Key add(long sequence, String name) {
        Key key = byName.computeIfAbsent(name, Key::new);
        bySequence.put(sequence, key);
        charge.addRanges(1);
        withdraw(key);
        return key;
    }

    /** Makes the oldest ready message active, and returns it. */
    long activateNext() {
        long sequence = requireNonNull(ready.pollFirst());
        Key key = requireNonNull(bySequence.get(sequence));
        key.held.remove(sequence);
        key.active = sequence;
        return sequence;
    }

    /** Holds these active messages again. */
    void deactivate(long first, long last) {
        bySequence.subMap(first, true, last, true).forEach((sequence, key) -> {
            key.active = 0;
            key.held.add(sequence);
            offer(key);
        });
    }

    void remove(long sequence) {
        Key key = bySequence.remove(sequence);
        if (key != null) {
            charge.addRanges(-1);
            withdraw(key);
            key.held.remove(sequence);
            key.active = key.active == sequence ? 0 : key.active;
            offer(key);
        }
    }

    private void withdraw(Key key) {
        if (!key.held.isEmpty()) {
            ready.remove(key.held.first());
        }
    }

    private void offer(Key key) {
        if (key.active == 0 && key.held.isEmpty()) {
            byName.remove(key.name);
        } else if (key.active == 0) {
            ready.add(key.held.first());
        }
    }

    /** Names the key with the most messages behind its first one. */
    void addLongestTo(ConsumerActivity.Builder activity) {
        for (Key key : byName.values()) {
            int behind = key.held.size() - (key.active == 0 ? 1 : 0);
            if (behind > activity.getBlockedMessages()) {
                activity.setBlockingKey(key.name)
                        .setBlockingSequence(key.active == 0 ? key.held.first() : key.active)
                        .setBlockedMessages(behind);
            }
        }
    }
}
