package io.stanchion.raftsm.delivery.state;

import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import io.stanchion.raftsm.delivery.state.RangePage.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Messages that were delivered to one subscriber and not acknowledged yet, as ranges with the same deadline and history. Not thread-safe,
 * even for lookups, because most ranges are encoded (see {@link PagedRanges}).
 *
 * <p>A short range may have gaps (see {@link SequenceSpan}), so scattered acks cost one bit each. A gap is always a message that the consumer has
 * settled, and never one that is pending elsewhere. So the ranges of all members of a consumer do not overlap, and a range can move to
 * another member as a whole.
 *
 * <p>The size may exceed the subscriber's window: after a durable has resumed with a smaller window, or when a queue member takes over
 * messages of a member that left. Then nothing new is delivered until the size is below the window again.
 */
public final class PendingMessages {
    /**
     * A message that was delivered longer than this before a leader or a connection was lost counts as arrived, unless the leader has reported
     * it as unsent. This is wrong for a subscriber that loses its connection while it reads so slowly that messages queue up for it, and for a
     * subscriber whose host was unreachable: such a subscriber gets the messages again when their deadline has passed.
     */
    public static final long IN_FLIGHT_NANOS = 5_000_000_000L;

    /** The deadline of messages that wait until the log has them as dead letters. */
    public static final long EXHAUSTED = Long.MAX_VALUE;

    /** With order per key, the deadline of messages that wait for their key. */
    public static final long HELD = EXHAUSTED - 1;

    /** Later than any real deadline. Messages with the deadline {@code GRANTED + n} may be sent when the log has the leader's report number n. */
    public static final long GRANTED = 7L << 60;

    /** Deadlines are rounded up to a multiple of this, so that messages delivered one by one share a range, and deadlines take few bytes. */
    public static final long DEADLINE_STEP_NANOS = 10_000_000L;

    private static final Listener NOBODY = (first, last) -> {};

    private final PagedRanges ranges;

    /** Is called for each change, and must not use the ranges during the call. */
    @FunctionalInterface
    public interface Listener {
        /** Whole ranges within these sequences were added, removed or modified. */
        void onChanged(long first, long last);

        /** One of several pages is new, or has other content. */
        default void onPageChanged(long start) {}

        /** Also called for the first page when all ranges fit into it again. */
        default void onPageRemoved(long start) {}
    }

    /** Gets each range. A range that is modified is removed, and then its successors are added. */
    public interface Observer {
        void onAdded(Range range);

        void onRemoved(Range range);
    }

    /** For ranges that are not charged. */
    public PendingMessages() {
        ranges = new PagedRanges(null, NOBODY);
    }

    public PendingMessages(PendingCharge charge, Listener listener) {
        ranges = new PagedRanges(charge, listener);
    }

    /** For ranges that are charged, and whose changes need not be followed. */
    public static PendingMessages chargedTo(PendingCharge charge) {
        return new PendingMessages(charge, NOBODY);
    }

    /** Passes all further changes on. */
    public void observe(Observer observer) {
        ranges.observe(observer);
    }

    /**
     * @param gaps as in {@link SequenceSpan}
     * @param deadlineNanos {@link #EXHAUSTED} if these messages are not redelivered any more
     * @param redeliveries how often these messages were redelivered
     * @param failures how many deliveries were sent and never acknowledged
     * @param term term of the last delivery; 0 if they were never sent to the present subscriber, or so late that they may not have arrived
     * @param hasIgnoredAck whether the last delivery does not count as failed: its ack was not recorded, or it may have been lost with a leader
     */
    public record Range(
            long first,
            long last,
            long gaps,
            long deadlineNanos,
            int redeliveries,
            int failures,
            long term,
            boolean hasIgnoredAck) {
        /** All of {@code first..last}, without failed deliveries. */
        public Range(long first, long last, long deadlineNanos, int redeliveries, long term) {
            this(first, last, 0, deadlineNanos, redeliveries, 0, term, false);
        }

        /** The sequences of these messages. */
        public SequenceSpan span() {
            return new SequenceSpan(first, last, gaps);
        }

        public long size() {
            return last - first + 1 - (gaps == 0 ? 0 : Long.bitCount(gaps));
        }

        /** For the memory budget. A longer range also stores its length and its gaps. */
        int weight() {
            return first == last ? 1 : 2;
        }

        /** The messages within {@code from..to}. There must be at least one. */
        public Range part(long from, long to) {
            return with(span().part(from, to));
        }

        /** Up to {@code count} messages, beginning with {@code from}, which must be one of these. */
        public Range take(long from, long count) {
            return with(span().take(from, count));
        }

        /** The next message after this sequence; greater than {@code last} if there is none. */
        public long after(long sequence) {
            return span().ceiling(sequence + 1);
        }

        private Range with(SequenceSpan span) {
            return new Range(
                    span.first(), span.last(), span.gaps(), deadlineNanos, redeliveries, failures, term, hasIgnoredAck);
        }

        /** The same messages, which the present subscriber was never sent. */
        public Range unsent() {
            return unsent(deadlineNanos);
        }

        /** Like {@link #unsent()}, with another deadline. */
        public Range unsent(long newDeadlineNanos) {
            return new Range(first, last, gaps, newDeadlineNanos, redeliveries, failures, 0, false);
        }

        /** The same messages, which the leader of this term has sent. */
        public Range sent(long newTerm) {
            return new Range(first, last, gaps, deadlineNanos, redeliveries, failures, newTerm, false);
        }

        public Range withDeadline(long newDeadlineNanos) {
            return new Range(first, last, gaps, newDeadlineNanos, redeliveries, failures, term, hasIgnoredAck);
        }

        /** The same messages, delivered once more. */
        public Range redelivered(long newDeadlineNanos, long newTerm) {
            int count = redeliveries == Integer.MAX_VALUE ? Integer.MAX_VALUE : redeliveries + 1;
            return new Range(first, last, gaps, newDeadlineNanos, count, failures, newTerm, false);
        }

        /** The same messages, with one more failed delivery. */
        public Range failed() {
            return new Range(first, last, gaps, deadlineNanos, redeliveries, failures + 1, term, false);
        }

        /** The same messages, whose last delivery does not count as a failure. */
        public Range withIgnoredAck() {
            return new Range(first, last, gaps, deadlineNanos, redeliveries, failures, term, true);
        }

        /** The same messages, which are not redelivered any more. */
        public Range exhausted() {
            return new Range(first, last, gaps, EXHAUSTED, redeliveries, failures, term, false);
        }

        public boolean isExhausted() {
            return deadlineNanos == EXHAUSTED;
        }

        /** The same messages, whose redelivery waits for their keys. */
        public Range held() {
            return redelivered(HELD, term);
        }

        /** Whether these messages are held or granted. Then {@code redeliveries} counts their next delivery already. */
        public boolean isQueued() {
            return deadlineNanos >= GRANTED && !isExhausted();
        }

        private boolean isContinuedBy(Range next) {
            return last + 1 == next.first && gaps == 0 && next.gaps == 0 && hasSameHistory(next);
        }

        private boolean hasSameHistory(Range other) {
            return deadlineNanos == other.deadlineNanos
                    && redeliveries == other.redeliveries
                    && failures == other.failures
                    && term == other.term
                    && hasIgnoredAck == other.hasIgnoredAck;
        }
    }

    // Queries

    /** The number of messages. */
    public long size() {
        return ranges.messages();
    }

    public boolean isEmpty() {
        return ranges.count() == 0;
    }

    /** A decoded copy, in sequence order. Too large for the pending messages of a {@link PendingCharge#makeCompact compact} consumer. */
    public List<Range> ranges() {
        return ranges.toList();
    }

    public int rangeCount() {
        return ranges.count();
    }

    /** An immutable copy, for {@link #restoreAll}. It decodes no page. */
    public List<RangePage> snapshot() {
        return ranges.snapshot();
    }

    /** The page that {@link Listener#onPageChanged} has named. */
    public RangePage page(long start) {
        return ranges.page(start);
    }

    /** How often a page was decoded, which is the main cost of a large set. */
    int decodedPages() {
        return ranges.decodedPages();
    }

    /** The parts of the ranges that lie within these sequences, in sequence order. */
    public List<Range> within(SequenceRanges sequences) {
        List<Range> found = new ArrayList<>();
        forEachOverlap(sequences, i -> {
            found.addAll(within(sequences.first(i), sequences.last(i)));
            return i + 1;
        });
        return found;
    }

    /** Whether any of these messages is pending. */
    public boolean hasAny(long first, long last) {
        Range range = atOrAfter(first);
        return range != null && range.span().containsAny(first, last);
    }

    /** {@code Long.MAX_VALUE} if nothing is pending. */
    public long first() {
        return ranges.first();
    }

    /** The range with this message; null if it is not pending. */
    public @Nullable Range rangeContaining(long sequence) {
        Range range = atOrAfter(sequence);
        return range != null && range.span().contains(sequence) ? range : null;
    }

    /** The parts of the ranges that lie within {@code first..last}, in sequence order. */
    public List<Range> within(long first, long last) {
        return within(first, last, Integer.MAX_VALUE);
    }

    public List<Range> within(long first, long last, int rangesMax) {
        List<Range> parts = new ArrayList<>();
        Range range = atOrAfter(first);
        while (range != null && range.first <= last && parts.size() < rangesMax) {
            if (range.span().containsAny(first, last)) {
                parts.add(range.part(first, last));
            }
            range = range.last < last ? atOrAfter(range.last + 1) : null;
        }
        return parts;
    }

    /** The same for the ranges of one kind. It skips the pages that have none. */
    public List<Range> within(Kind kind, long first, long last) {
        List<Range> parts = new ArrayList<>();
        for (Range range = atOrAfter(first);
                range != null && range.first <= last;
                range = ranges.next(kind, range.first, last)) {
            if (kind.includes(range) && range.span().containsAny(first, last)) {
                parts.add(range.part(first, last));
            }
        }
        return parts;
    }

    /** How many are pending of this message and later ones. */
    public long sizeFrom(long sequence) {
        return sequence <= first()
                ? size()
                : size()
                        - within(0, sequence - 1).stream()
                                .mapToLong(Range::size)
                                .sum();
    }

    /** The first range that ends with this sequence or later; null if there is none. */
    public @Nullable Range atOrAfter(long sequence) {
        return ranges.atOrAfter(sequence);
    }

    /** The last range that begins with this sequence or earlier; null if there is none. */
    public @Nullable Range atOrBefore(long sequence) {
        return ranges.atOrBefore(sequence);
    }

    /** The first range of this kind that begins after this sequence; null if there is none. */
    public @Nullable Range next(Kind kind, long sequence) {
        return ranges.next(kind, sequence, Long.MAX_VALUE);
    }

    /** {@code Long.MAX_VALUE} if nothing is pending. */
    public long earliestDeadline() {
        return ranges.leastKey(Order.DEADLINE);
    }

    /** Ranges whose deadline is {@code timeNanos} or earlier, the earliest first. All of them, unless there are more than {@code rangesMax}. */
    public List<Range> due(long timeNanos, int rangesMax) {
        List<Range> due = ranges.upTo(Order.DEADLINE, timeNanos, rangesMax);
        return due.subList(0, Math.min(due.size(), rangesMax));
    }

    /** The first range with the deadline 0, by which JetStream marks due messages; null if there is none. */
    public @Nullable Range firstMarkedDue() {
        return ranges.first(Order.DEADLINE, 0);
    }

    /** The earliest deadline after 0; {@code Long.MAX_VALUE} if there is none. */
    public long nextTimer() {
        return ranges.leastKey(Order.TIMER);
    }

    /** The ranges with a deadline in {@code 1..timeNanos} from the page that has the earliest, sorted by deadline. */
    public List<Range> expiredOfOnePage(long timeNanos) {
        return ranges.upTo(Order.TIMER, timeNanos, 1);
    }

    /** The first range of the oldest grant; null if none is granted. */
    public @Nullable Range firstGranted() {
        return ranges.first(Order.GRANT, HELD - 1);
    }

    /** How many of the messages were delivered more than once. */
    public long redeliveredMessages() {
        return ranges.redeliveredMessages();
    }

    /** The first of the ranges that were redelivered most often; null if none was redelivered. */
    public @Nullable Range mostRedelivered() {
        return ranges.first(Order.MOST_REDELIVERED, 0);
    }

    /**
     * Passes the index of each of the given ranges that overlaps a pending range. Skips the others with a binary search, because each
     * member of a queue group is asked about the sequences of the whole group.
     *
     * @param action returns the next index that it has not dealt with
     */
    private void forEachOverlap(SequenceRanges given, IntUnaryOperator action) {
        int i = 0;
        while (i < given.ranges()) {
            Range range = atOrAfter(given.first(i));
            if (range == null) {
                return;
            } else if (range.first <= given.last(i)) {
                i = action.applyAsInt(i);
            } else {
                i = given.indexAtOrAfter(range.first);
            }
        }
    }

    // Adding

    /**
     * Adds a range, and merges it with adjacent ranges that have the same history and no gaps.
     *
     * @throws IllegalStateException if it overlaps a pending range
     */
    public void add(Range added) {
        Range whole = added;
        Range before = requireNoOverlap(added);
        if (before != null && before.isContinuedBy(added)) {
            ranges.remove(before);
            whole = whole.with(SequenceSpan.of(before.first, whole.last));
        }
        Range after = atOrAfter(added.last + 1);
        if (after != null && added.isContinuedBy(after)) {
            ranges.remove(after);
            whole = whole.with(SequenceSpan.of(whole.first, after.last));
        }
        ranges.add(whole);
    }

    /** Like {@link #add}, if the consumer has settled all messages between the previous range and this one. They may become gaps. */
    public void addAfterSettled(Range added) {
        Range before = requireNoOverlap(added);
        if (before != null && before.hasSameHistory(added) && SequenceSpan.fitsBitmap(before.first, added.last)) {
            ranges.remove(before);
            ranges.add(before.with(before.span().followedBy(added.span())));
        } else {
            add(added);
        }
    }

    /** Like {@link #add}, without merging. So a copy has the same ranges as its original, and is charged the same. */
    public void restore(Range range) {
        requireNoOverlap(range);
        ranges.add(range);
    }

    /** Fills an empty set from a {@link #snapshot}. The listener is not called. */
    public void restoreAll(List<RangePage> snapshot) {
        ranges.restore(snapshot);
    }

    /**
     * Replaces all that is pending of these sequences, in one pass over the pages.
     *
     * @param present in sequence order, and each within one range of the sequences
     */
    public void replace(SequenceRanges sequences, List<Range> present) {
        int next = 0;
        for (int i = 0; i < sequences.ranges(); i++) {
            remove(sequences.first(i), sequences.last(i));
            for (; next < present.size() && present.get(next).last <= sequences.last(i); next++) {
                restore(present.get(next));
            }
        }
    }

    /**
     * Modifies the ranges of one kind in place. It decodes only the pages that have any. Returns whether a range has changed.
     *
     * @param change must keep the sequences and the redeliveries, and must not use this set
     */
    public boolean replaceAll(Kind kind, UnaryOperator<Range> change) {
        return ranges.replaceAll(kind, change);
    }

    /** Returns the range before this one, if any. */
    private @Nullable Range requireNoOverlap(Range added) {
        Range before = atOrBefore(added.last);
        if (before != null && before.last >= added.first) {
            throw new IllegalStateException("granted twice: " + added + " overlaps " + before);
        }
        return before;
    }

    // Removing

    /** Removes the pending part of {@code first..last}, and leaves no range across it. Returns the number of removed messages. */
    public long remove(long first, long last) {
        long sizeBefore = size();
        ranges.removeInnerPages(first, last);
        for (Range range = atOrAfter(first); range != null && range.first <= last; range = atOrAfter(first)) {
            ranges.remove(range);
            if (range.first < first) {
                ranges.add(range.part(range.first, first - 1));
            }
            if (last < range.last) {
                ranges.add(range.part(last + 1, range.last));
                break;
            }
        }
        return sizeBefore - size();
    }

    /** Like {@link #remove}, for each of these ranges. */
    public void removeAll(SequenceRanges sequences) {
        removeAll(sequences, () -> true);
    }

    /**
     * Like {@link #remove}, for each of these ranges. Unlike {@link #settle}, it makes no gaps. Returns the number of removed messages.
     *
     * @param maySplit whether there is memory for one more range. If not, messages in the middle of a range stay
     */
    public long removeAll(SequenceRanges sequences, BooleanSupplier maySplit) {
        long sizeBefore = size();
        forEachOverlap(sequences, i -> {
            Range before = atOrBefore(sequences.first(i) - 1);
            if (before == null || before.last <= sequences.last(i) || maySplit.getAsBoolean()) {
                remove(sequences.first(i), sequences.last(i));
            }
            return i + 1;
        });
        return sizeBefore - size();
    }

    /**
     * Removes messages that will never be pending again, at any member. Returns how many of them were pending.
     *
     * @param maySplit whether there is memory for one more range. If not, messages in the middle of a long range stay pending
     */
    public long settle(SequenceRanges done, BooleanSupplier maySplit) {
        long sizeBefore = size();
        forEachOverlap(done, i -> settleNext(done, i, maySplit));
        return sizeBefore - size();
    }

    /** Settles the range of {@code done} with this index, and perhaps later ones. Returns the next index. */
    private int settleNext(SequenceRanges done, int index, BooleanSupplier maySplit) {
        long first = done.first(index);
        long last = done.last(index);
        Range range = atOrBefore(first - 1);
        if (range == null || range.last <= last) {
            remove(first, last);
        } else if (SequenceSpan.fitsBitmap(range.first, range.last)) {
            return addGaps(range, done, index);
        } else if (maySplit.getAsBoolean()) {
            split(range, first, last);
        }
        return index + 1;
    }

    /** Settles all acks inside a short range with one change, beginning with this index. Returns the next index. */
    private int addGaps(Range range, SequenceRanges done, int index) {
        SequenceSpan left = range.span();
        int next = index;
        for (; next < done.ranges() && done.last(next) < range.last; next++) {
            left = left.without(done.first(next), done.last(next));
        }
        if (left.gaps() != range.gaps) {
            ranges.remove(range);
            ranges.add(range.with(left));
        }
        return next;
    }

    /** Makes two ranges of a long one. If the ack is near an end, that end becomes a bitmap, which takes further acks for free. */
    private void split(Range range, long first, long last) {
        SequenceSpan head = range.span().take(range.first, SequenceSpan.BITMAP_LENGTH);
        SequenceSpan tail = SequenceSpan.of(range.last - SequenceSpan.BITMAP_LENGTH + 1, range.last);
        if (last < head.last()) {
            ranges.remove(range);
            ranges.add(range.with(head.without(first, last)));
            ranges.add(range.part(head.last() + 1, range.last));
        } else if (first > tail.first()) {
            ranges.remove(range);
            ranges.add(range.part(range.first, tail.first() - 1));
            ranges.add(range.with(tail.without(first, last)));
        } else {
            remove(first, last);
        }
    }

    /** Marks the ranges in which {@link #settle} has left these messages. Returns how many it has left. */
    public long markIgnored(SequenceRanges done) {
        long[] ignored = {0};
        forEachOverlap(done, i -> {
            Range range = rangeContaining(done.first(i));
            if (range != null) {
                ranges.remove(range);
                ranges.add(range.withIgnoredAck());
                ignored[0] += done.last(i) - done.first(i) + 1;
            }
            return i + 1;
        });
        return ignored[0];
    }

    /** Removes messages that are not stored any more. Returns whether there were any. */
    public boolean dropBelow(long firstStored) {
        return first() < firstStored && remove(0, firstStored - 1) > 0;
    }

    /** Removes all ranges, and returns them in sequence order. */
    public List<Range> takeAll() {
        List<Range> all = ranges();
        all.forEach(ranges::remove);
        return all;
    }

    /** Moves the deadlines that are times. They stay positive, because JetStream marks due messages with 0. */
    public void moveDeadlines(long byNanos) {
        replaceAll(Kind.ANY, range -> {
            long deadline = range.deadlineNanos();
            return deadline > 0 && deadline < GRANTED ? range.withDeadline(Math.max(1, deadline + byNanos)) : range;
        });
    }
}
