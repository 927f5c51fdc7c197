package io.stanchion.raftsm.delivery.state;

import io.stanchion.proto.record.LetterReference;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The resent messages of one consumer that are read from their dead letters, because their originals are deleted. Immutable. */
public final class LetterReferences {
    public static final LetterReferences NONE = new LetterReferences(List.of());

    /** By the sequence of the original. */
    private final TreeMap<Long, LetterReference> bySequence = new TreeMap<>();

    private LetterReferences(Collection<LetterReference> letters) {
        letters.forEach(letter -> bySequence.put(letter.getSequence(), letter));
    }

    public static LetterReferences of(Collection<LetterReference> letters) {
        return letters.isEmpty() ? NONE : new LetterReferences(letters);
    }

    public boolean isEmpty() {
        return bySequence.isEmpty();
    }

    /** In the order of the originals. */
    public List<LetterReference> toList() {
        return List.copyOf(bySequence.values());
    }

    /** Null for an ordinary message. */
    public @Nullable LetterReference get(long sequence) {
        return isEmpty() ? null : bySequence.get(sequence);
    }

    /** The end of one read that begins with this message. A letter is read alone, and ordinary messages are read up to the next letter. */
    public long lastOfRead(long first) {
        Long next = isEmpty() ? null : bySequence.ceilingKey(first);
        return next == null ? Long.MAX_VALUE : Math.max(first, next - 1);
    }

    public int countBelow(long sequence) {
        return bySequence.headMap(sequence).size();
    }

    /** The references whose messages are pending at one of these members. */
    public LetterReferences pendingIn(List<PendingMessages> members) {
        return of(members.stream()
                .flatMap(pending -> bySequence.tailMap(pending.first()).values().stream()
                        .filter(letter -> pending.hasAny(letter.getSequence(), letter.getSequence())))
                .toList());
    }

    /** The deleted sequences that have no letter, and so cannot be delivered. */
    public SequenceRanges excludeFrom(SequenceRanges deleted) {
        if (isEmpty() || deleted.nextPresent(bySequence.firstKey()) > bySequence.lastKey()) {
            return deleted;
        }
        PendingMessages rest = new PendingMessages();
        for (int i = 0; i < deleted.ranges(); i++) {
            rest.add(new PendingMessages.Range(deleted.first(i), deleted.last(i), 0, 0, 0));
        }
        bySequence.keySet().forEach(sequence -> rest.remove(sequence, sequence));
        return SequenceRanges.covering(rest.ranges());
    }

    /** Like {@link PendingMessages#dropBelow}, but the messages with a letter stay. */
    public boolean dropBelow(PendingMessages pending, long firstStored) {
        if (isEmpty() || pending.first() >= firstStored) {
            return pending.dropBelow(firstStored);
        }
        long dropped = 0;
        long next = pending.first();
        for (long kept : bySequence.subMap(next, firstStored).keySet()) {
            dropped += drop(pending, next, kept - 1);
            next = kept + 1;
        }
        return dropped + drop(pending, next, firstStored - 1) > 0;
    }

    private static long drop(PendingMessages pending, long first, long last) {
        return first <= last && pending.hasAny(first, last) ? pending.remove(first, last) : 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LetterReferences that && bySequence.equals(that.bySequence);
    }

    @Override
    public int hashCode() {
        return bySequence.hashCode();
    }

    @Override
    public String toString() {
        return bySequence.keySet().toString();
    }
}
