package io.stanchion.raftsm.delivery.jetstream;

import static io.stanchion.raftsm.delivery.state.PendingMessages.HELD;

import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/**
 * Fills the {@link KeyQueues} of a consumer, and removes what is no longer pending. It makes the next matches pending as held messages, and has
 * their keys read from the index of the stream, in sequence order. A new leader begins with the active messages. Owned by the leader's thread.
 */
final class KeyLookAhead {
    /** With one range for each message, this is all the memory that one consumer may have for deliveries. */
    private static final int MESSAGES_MAX = 8_192;

    /** A shorter look-ahead may use the memory for ordinary deliveries too. */
    private static final int SHORT_MESSAGES = 64;

    private static final int STEP_MESSAGES = 1_024;

    /** Less room than this part of the look-ahead is not worth a scan. */
    private static final int ROOM_PART_MIN = 64;

    private static final long RECHECK_NANOS_MIN = 100_000_000L;

    private final PullMember member;
    private final PendingMessages pending;
    private final JetStreamSink sink;
    private final MessageSender.Parts parts;
    private final List<Integer> tokens;
    private final long term;
    private final KeyQueues queues;

    /** The sequences that may have left the pending messages since the last {@link #update}. */
    private final PendingMessages touched = new PendingMessages();

    /** Until when a client may work on a message. If the stream deletes the message, its key stays occupied for that long. */
    private final TreeMap<Long, Long> busyUntilNanos = new TreeMap<>();

    /** Resent messages whose sequence is still in the queues for an earlier delivery. */
    private final TreeSet<Long> resent = new TreeSet<>();

    private long recheckNanos = Long.MAX_VALUE;

    /** All pending messages up to this sequence are in the queues. */
    private long knownUntil;

    /** All pending messages up to this sequence are in the queues, or are held. */
    private long activeKnownUntil;

    private boolean isScanning;
    private List<Long> scanned = List.of();

    KeyLookAhead(PullMember member, JetStreamSink sink, MessageSender.Parts parts, List<Integer> tokens, long term) {
        this.member = member;
        this.sink = sink;
        this.parts = parts;
        this.tokens = tokens;
        this.term = term;
        pending = member.pending();
        queues = new KeyQueues(member.rangeLimits().charge);
    }

    KeyQueues queues() {
        return queues;
    }

    // Growing

    /** How many messages may be added. Some memory stays free, because grants split ranges. One message is always allowed. */
    private int room() {
        if (!knowsActiveKeys()) { // nothing is granted without them
            return Math.max(queues.size() == 0 ? 1 : 0, member.rangeLimits().available());
        }
        int whileShort =
                Math.min(SHORT_MESSAGES - queues.size(), member.rangeLimits().available());
        int ranges = Math.max(whileShort, member.rangeLimits().charge.rangesAvailableForLookAhead());
        int byMemory = (ranges - queues.size() / 4) / 2;
        return Math.max(queues.size() == 0 ? 1 : 0, Math.min(MESSAGES_MAX - queues.size(), byMemory));
    }

    boolean isFull() {
        return room() <= queues.size() / ROOM_PART_MIN;
    }

    /** Whether there are messages whose keys are unknown. */
    boolean hasMore() {
        return hasUnknown() || parts.cursor().window().count() > 0;
    }

    boolean canGrow() {
        long first = parts.cursor().window().matches().first();
        return !isScanning && !isFull() && (hasUnknown() || first <= member.lastDeliverable(first));
    }

    /** Only if it {@link #canGrow}. */
    void grow() {
        if (!hasUnknown()) {
            holdMatches();
        }
        isScanning = true;
        sink.scanKeys(member.id(), this::beginScan, this::onKeys);
    }

    private void holdMatches() {
        PendingMessages matches = parts.cursor().window().matches();
        long end = member.lastDeliverable(matches.first());
        long left = Math.min(STEP_MESSAGES, room());
        Range range = matches.atOrAfter(0);
        while (range != null && range.first() <= end && left > 0) {
            Range part = range.part(range.first(), end).take(range.first(), left);
            pending.add(new Range(part.first(), part.last(), part.gaps(), HELD, 0, 0, term, false));
            member.advance(part.last());
            left -= part.size();
            range = matches.atOrAfter(range.last() + 1);
        }
        parts.cursor().follow();
    }

    private KeyScan beginScan() {
        List<Long> sequences = new ArrayList<>();
        int max = Math.min(STEP_MESSAGES, room());
        LongUnaryOperator after = knowsActiveKeys() ? this::unknownAfter : this::unknownActiveAfter;
        long next = after.applyAsLong(knownUntil);
        for (; next != Long.MAX_VALUE && sequences.size() < max; next = after.applyAsLong(next)) {
            sequences.add(next);
        }
        scanned = sequences;
        return new KeyScan(member.channelId(), tokens, sequences);
    }

    private void onKeys(Map<Long, String> keys) {
        for (long sequence : scanned.subList(0, Math.min(scanned.size(), room()))) {
            Range range = pending.rangeContaining(sequence);
            LetterReference letter = member.letters().get(sequence);
            String key = letter == null ? keys.get(sequence) : letter.getKey();
            if (range == null || key == null) {
                pending.settle(SequenceRanges.of(sequence, sequence), () -> true);
                member.markChanged();
            } else if (range.deadlineNanos() == HELD) {
                queues.addHeld(sequence, key);
            } else {
                queues.addActive(sequence, key);
                if (Redeliveries.isOutstanding(range) && !range.isExhausted()) {
                    onBusy(sequence, range.deadlineNanos());
                }
            }
        }
        scanned = List.of();
        isScanning = false;
        sink.schedule(member.id());
    }

    /** A letter from an earlier stream of this name may have the sequence of a deleted message, and another key. */
    boolean keepsKeyWhenResent(long sequence) {
        LetterReference letter = member.letters().get(sequence);
        return isKeptByUnsentDelivery(sequence)
                && !resent.contains(sequence)
                && (letter == null || letter.getKey().equals(queues.keyOf(sequence)));
    }

    /** This message is held once more. An earlier delivery with its sequence keeps its key, and the message waits until that has ended. */
    void readAgain(long sequence, long nowNanos) {
        if (!tryFreeKey(sequence, nowNanos)) {
            resent.add(sequence);
        }
    }

    private boolean hasUnknown() {
        long first = unknownAfter(knownUntil);
        knownUntil = Math.min(first - 1, member.position());
        return first != Long.MAX_VALUE;
    }

    /** The next pending message that is not in the queues; {@code Long.MAX_VALUE} if there is none. */
    private long unknownAfter(long sequence) {
        long next = sequence;
        do {
            Range range = pending.atOrAfter(next + 1);
            next = range == null ? Long.MAX_VALUE : range.after(next);
        } while (queues.contains(next));
        return next;
    }

    /** False while a delivery of an earlier leader may occupy any key. */
    boolean knowsActiveKeys() {
        activeKnownUntil = unknownActiveAfter(activeKnownUntil) - 1;
        return activeKnownUntil == Long.MAX_VALUE - 1;
    }

    private long unknownActiveAfter(long sequence) {
        long next = unknownAfter(sequence);
        Range range = pending.rangeContaining(next);
        while (range != null && range.deadlineNanos() == HELD) {
            next = unknownAfter(range.last());
            range = pending.rangeContaining(next);
        }
        return next;
    }

    // Shrinking

    void touch(long first, long last) {
        touched.remove(first, last);
        touched.add(new Range(first, last, 0, 0, 0));
    }

    void onBusy(long sequence, long untilNanos) {
        if (queues.contains(sequence)) {
            busyUntilNanos.put(sequence, untilNanos);
        }
    }

    void onProgress(long sequence, long untilNanos) {
        busyUntilNanos.replace(sequence, untilNanos);
    }

    /** The clients have stopped working on these messages. */
    void onAnswered(long first, long last) {
        Map<Long, Long> answered = busyUntilNanos.subMap(first, true, last, true);
        answered.keySet().forEach(sequence -> touch(sequence, sequence));
        answered.clear();
    }

    /** When {@link #update} is due without another change. */
    long nextTimer() {
        return recheckNanos;
    }

    /** Frees the keys of the messages that are no longer pending. Only an active one may stay, because a held one would be granted. */
    void update(long nowNanos) {
        if (nowNanos >= recheckNanos) {
            recheckNanos = Long.MAX_VALUE;
            touch(1, member.position());
        }
        for (Range changed : touched.takeAll()) {
            for (long next = queues.after(changed.first() - 1); next <= changed.last(); next = queues.after(next)) {
                Range range = pending.rangeContaining(next);
                if (range != null) {
                    next = range.span().lastOfRun(next);
                } else if (isOccupying(next, nowNanos)) {
                    parts.firstDeliveries().removeUnordered(next);
                } else {
                    remove(next);
                }
            }
        }
        if (!resent.isEmpty()) {
            resent.removeIf(sequence -> tryFreeKey(sequence, nowNanos));
        }
    }

    private boolean tryFreeKey(long resentSequence, long nowNanos) {
        if (isOccupying(resentSequence, nowNanos)) {
            return false;
        }
        remove(resentSequence);
        knownUntil = Math.min(knownUntil, resentSequence - 1);
        return true;
    }

    /** Whether a client may still work on this message, or has yet to get a redelivery, which the next message of the key must not overtake. */
    private boolean isOccupying(long sequence, long nowNanos) {
        long busyNanos = busyUntilNanos.getOrDefault(sequence, Long.MIN_VALUE);
        if (busyNanos > nowNanos) {
            recheckNanos = Math.min(recheckNanos, Math.max(busyNanos, nowNanos + RECHECK_NANOS_MIN));
        }
        return busyNanos > nowNanos || isKeptByUnsentDelivery(sequence);
    }

    /** Whether this message occupies its key, and one of its deliveries still waits for its data. */
    private boolean isKeptByUnsentDelivery(long sequence) {
        return queues.isActive(sequence) && sink.firstUnsent(member.id(), SequenceSpan.of(sequence, sequence)) != 0;
    }

    private void remove(long sequence) {
        queues.remove(sequence);
        busyUntilNanos.remove(sequence);
        parts.firstDeliveries().removeUnordered(sequence);
    }
}
