package io.stanchion.raftsm.delivery.state;

import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import io.stanchion.raftsm.delivery.state.RangePage.Order;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The storage of {@link PendingMessages}: disjoint ranges in sequence order, in pages that split and merge like the leaves of a B-tree. Only the
 * page that was used last is <em>open</em>, that is, decoded. So a lookup changes this object too. Not thread-safe.
 *
 * <p>Invariants: the first page starts at 0. If there are several pages, each has at least {@link #PAGE_RANGES_MIN} ranges. Their bounds
 * depend only on the changes, never on lookups, so all replicas have the same pages.
 */
final class PagedRanges {
    // Apply stores a row for each page, so these numbers are part of the data format.
    private static final int PAGE_RANGES_MAX = 128;
    private static final int PAGE_RANGES_MIN = 48;

    /** A list keeps its capacity, so it is copied when it has shrunk to this size. */
    private static final int SHRUNK_SIZE = 2;

    private final @Nullable PendingCharge charge;
    private final PendingMessages.Listener listener;

    /** Empty while all ranges fit into the open page. */
    private List<RangePage> pages = List.of();

    /** Immutable while the set is empty, because each consumer has many empty sets. */
    private List<Range> open = List.of();

    private int openIndex;

    /** Whether only {@link #open} has the content of the open page. Its entry in {@link #pages} is then outdated, and in no index. */
    private boolean isDirty = true;

    /** The pages by their least key. An index is built when it is first needed, so only the leader has any. */
    private Map<Order, NavigableSet<RangePage>> indexes = Map.of();

    private PendingMessages.@Nullable Observer observer;
    private int count;
    private long messages;
    private long redeliveredMessages;
    private int decodedPages;

    PagedRanges(@Nullable PendingCharge charge, PendingMessages.Listener listener) {
        this.charge = charge;
        this.listener = listener;
    }

    void observe(PendingMessages.Observer added) {
        observer = added;
    }

    int count() {
        return count;
    }

    long messages() {
        return messages;
    }

    long redeliveredMessages() {
        return redeliveredMessages;
    }

    int decodedPages() {
        return decodedPages;
    }

    // Lookups by sequence

    long first() {
        return count == 0 ? Long.MAX_VALUE : firstOf(0);
    }

    /** The first range that ends with this sequence or later. */
    @Nullable
    Range atOrAfter(long sequence) {
        if (count == 0 || sequence > lastOf(pageCount() - 1)) {
            return null;
        }
        int page = pageOf(sequence);
        open(page > 0 && lastOf(page - 1) >= sequence ? page - 1 : lastOf(page) < sequence ? page + 1 : page);
        int next = positionAfter(sequence);
        return open.get(next > 0 && open.get(next - 1).last() >= sequence ? next - 1 : next);
    }

    /** The last range that begins with this sequence or earlier. */
    @Nullable
    Range atOrBefore(long sequence) {
        if (count == 0 || sequence < firstOf(0)) {
            return null;
        }
        int page = pageOf(sequence);
        open(firstOf(page) > sequence ? page - 1 : page);
        return open.get(positionAfter(sequence) - 1);
    }

    /** The first range of this kind that begins after this sequence. Pages that start after {@code last} are not searched. */
    @Nullable
    Range next(Kind kind, long sequence, long last) {
        int lastPage = pageOf(last);
        for (int page = pageOf(sequence); page <= lastPage; page++) {
            if (tryOpen(page, kind)) {
                for (int i = positionAfter(sequence); i < open.size(); i++) {
                    if (kind.includes(open.get(i))) {
                        return open.get(i);
                    }
                }
            }
        }
        return null;
    }

    List<Range> toList() {
        List<Range> all = new ArrayList<>(count);
        for (int page = 0; page < pageCount(); page++) {
            if (page == openIndex) {
                all.addAll(open);
            } else {
                decode(page, all);
            }
        }
        return all;
    }

    private int pageCount() {
        return Math.max(1, pages.size());
    }

    private long firstOf(int page) {
        return page == openIndex ? open.get(0).first() : pages.get(page).first;
    }

    private long lastOf(int page) {
        return page == openIndex ? open.get(open.size() - 1).last() : pages.get(page).last;
    }

    /** The page for a range that begins with this sequence. */
    private int pageOf(long sequence) {
        int low = 0;
        int high = pages.size() - 1;
        if (high > 0
                && pages.get(openIndex).start <= sequence
                && (openIndex == high || sequence < pages.get(openIndex + 1).start)) {
            return openIndex;
        }
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (pages.get(middle).start <= sequence) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** How many ranges of the open page begin with this sequence or earlier. */
    private int positionAfter(long sequence) {
        int low = 0;
        int high = open.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (open.get(middle).first() <= sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    // Lookups in other orders

    /** Decodes no page. */
    long leastKey(Order order) {
        Range ofOpen = isDirty ? firstOfOpen(order) : null;
        RangePage page = firstIndexed(order);
        return Math.min(
                ofOpen == null ? Order.NONE : order.keyOf(ofOpen), page == null ? Order.NONE : order.leastKeyOf(page));
    }

    /** The range with the least key up to {@code keyMax}, and the lowest sequence among those. Its page is open afterwards. */
    @Nullable
    Range first(Order order, long keyMax) {
        Range best = isDirty ? firstOfOpen(order) : null;
        long bestKey = best == null ? Order.NONE : order.keyOf(best);
        RangePage page = firstIndexed(order);
        long key = page == null ? Order.NONE : order.leastKeyOf(page);
        if (Math.min(key, bestKey) > keyMax) {
            return null;
        } else if (page != null && (best == null || key < bestKey || (key == bestKey && page.first < best.first()))) {
            open(pageOf(page.start));
            return firstOfOpen(order);
        }
        return best;
    }

    /** The ranges with keys up to {@code keyMax}, sorted. It reads whole pages, those with the least keys first, until it has enough ranges. */
    List<Range> upTo(Order order, long keyMax, int enough) {
        List<Range> found = new ArrayList<>();
        if (first(order, keyMax) == null) {
            return found;
        }
        addUpTo(order, keyMax, open, found);
        if (!pages.isEmpty()) {
            for (RangePage page : index(order)) {
                if (found.size() >= enough || order.leastKeyOf(page) > keyMax) {
                    break;
                } else if (page.start != pages.get(openIndex).start) {
                    List<Range> ranges = new ArrayList<>();
                    decode(pageOf(page.start), ranges);
                    addUpTo(order, keyMax, ranges, found);
                }
            }
        }
        found.sort(Comparator.comparingLong(order::keyOf).thenComparingLong(Range::first));
        return found;
    }

    private static void addUpTo(Order order, long keyMax, List<Range> ranges, List<Range> found) {
        for (Range range : ranges) {
            if (order.keyOf(range) <= keyMax) {
                found.add(range);
            }
        }
    }

    private @Nullable Range firstOfOpen(Order order) {
        Range best = null;
        long least = Order.NONE;
        for (int i = 0; i < open.size(); i++) {
            long key = order.keyOf(open.get(i));
            if (key < least) {
                least = key;
                best = open.get(i);
            }
        }
        return best;
    }

    private @Nullable RangePage firstIndexed(Order order) {
        return pages.isEmpty() || index(order).isEmpty() ? null : index(order).first();
    }

    private NavigableSet<RangePage> index(Order order) {
        NavigableSet<RangePage> index = indexes.get(order);
        if (index == null) {
            index = new TreeSet<>((one, other) -> {
                int byKey = Long.compare(order.leastKeyOf(one), order.leastKeyOf(other));
                return byKey != 0 ? byKey : Long.compare(one.start, other.start);
            });
            for (int page = 0; page < pages.size(); page++) {
                if (!(isDirty && page == openIndex) && order.leastKeyOf(pages.get(page)) != Order.NONE) {
                    index.add(pages.get(page));
                }
            }
            indexes = indexes.isEmpty() ? new EnumMap<>(Order.class) : indexes;
            indexes.put(order, index);
        }
        return index;
    }

    private RangePage indexed(RangePage page) {
        indexes.forEach((order, index) -> {
            if (order.leastKeyOf(page) != Order.NONE) {
                index.add(page);
            }
        });
        return page;
    }

    private void removeFromIndexes(RangePage page) {
        indexes.values().forEach(index -> index.remove(page));
    }

    // Changes

    /** The range must not overlap another one. */
    void add(Range range) {
        open(pageOf(range.first()));
        markDirty();
        open = count == 0 ? new ArrayList<>(2) : open;
        open.add(positionAfter(range.first()), range);
        splitIfFull();
        account(range, 1);
        listener.onChanged(range.first(), range.last());
    }

    /** The range must be one of these. */
    void remove(Range range) {
        open(pageOf(range.first()));
        markDirty();
        open.remove(positionAfter(range.first()) - 1);
        if (open.isEmpty()) {
            open = List.of();
        } else if (open.size() == SHRUNK_SIZE) {
            open = new ArrayList<>(open);
        } else if (open.size() < PAGE_RANGES_MIN && !pages.isEmpty()) {
            merge(Math.max(0, openIndex - 1));
        }
        account(range, -1);
        listener.onChanged(range.first(), range.last());
    }

    /** Removes the pages between those of these two sequences, without decoding them. Does nothing if an observer needs each range. */
    void removeInnerPages(long first, long last) {
        if (pages.isEmpty() || last - first < PAGE_RANGES_MIN || observer != null) {
            return;
        }
        int from = pageOf(first) + 1;
        int to = pageOf(last) - 1; // the last range of that page may reach beyond the sequence
        if (from < to) {
            open(from - 1);
            List<RangePage> removed = List.copyOf(pages.subList(from, to));
            pages.subList(from, to).clear();
            for (RangePage page : removed) {
                removeFromIndexes(page);
                account(page, -1);
                listener.onPageRemoved(page.start);
            }
            listener.onChanged(removed.get(0).first, removed.get(removed.size() - 1).last);
        }
    }

    /** See {@link PendingMessages#replaceAll}. */
    boolean replaceAll(Kind kind, UnaryOperator<Range> change) {
        boolean isAny = false;
        for (int page = 0; page < pageCount(); page++) {
            isAny |= tryOpen(page, kind) && replaceInOpen(kind, change);
        }
        return isAny;
    }

    private boolean replaceInOpen(Kind kind, UnaryOperator<Range> change) {
        long first = Long.MAX_VALUE;
        long last = 0;
        for (int i = 0; i < open.size(); i++) {
            Range former = open.get(i);
            Range range = kind.includes(former) ? change.apply(former) : former;
            if (!range.equals(former)) {
                assert range.span().equals(former.span()) && range.redeliveries() == former.redeliveries() : range;
                open.set(i, range);
                first = Math.min(first, range.first());
                last = range.last();
                if (observer != null) {
                    observer.onRemoved(former);
                    observer.onAdded(range);
                }
            }
        }
        if (first <= last) {
            markDirty();
            listener.onChanged(first, last);
        }
        return first <= last;
    }

    private void account(Range range, int sign) {
        account(sign, 1, range.weight(), range.size(), range.redeliveries() > 0 ? range.size() : 0);
        if (observer != null && sign > 0) {
            observer.onAdded(range);
        } else if (observer != null) {
            observer.onRemoved(range);
        }
    }

    private void account(RangePage page, int sign) {
        account(sign, page.count, page.weight, page.messages, page.redeliveredMessages);
    }

    private void account(int sign, int ranges, int weight, long all, long redelivered) {
        count += sign * ranges;
        messages += sign * all;
        redeliveredMessages += sign * redelivered;
        if (charge != null) {
            charge.addPending(sign * ranges, sign * weight);
        }
    }

    // Pages

    List<RangePage> snapshot() {
        if (pages.isEmpty()) {
            return count == 0 ? List.of() : List.of(new RangePage(0, open));
        }
        List<RangePage> all = new ArrayList<>(pages);
        all.set(openIndex, page(pages.get(openIndex).start));
        return all;
    }

    /** The present content of one of several pages. */
    RangePage page(long start) {
        int page = pageOf(start);
        return page == openIndex && isDirty ? new RangePage(start, open) : pages.get(page);
    }

    /** Fills an empty set. The listener is not called. */
    void restore(List<RangePage> snapshot) {
        assert count == 0 : count;
        snapshot.forEach(page -> account(page, 1));
        if (!snapshot.isEmpty()) {
            open = new ArrayList<>(snapshot.get(0).count);
            snapshot.get(0).decodeTo(open);
        }
        if (snapshot.size() > 1) {
            pages = new ArrayList<>(snapshot);
        }
    }

    /** Opens a page, unless its summary says that it has no such range. */
    private boolean tryOpen(int page, Kind kind) {
        if (page != openIndex && pages.get(page).has(kind)) {
            open(page);
        }
        return page == openIndex;
    }

    private void open(int page) {
        if (page != openIndex) {
            if (isDirty) {
                pages.set(openIndex, indexed(new RangePage(pages.get(openIndex).start, open)));
            }
            isDirty = false;
            openIndex = page;
            open.clear();
            decode(page, open);
        }
    }

    private void decode(int page, List<Range> ranges) {
        decodedPages++;
        pages.get(page).decodeTo(ranges);
    }

    private void markDirty() {
        if (!isDirty) {
            isDirty = true;
            removeFromIndexes(pages.get(openIndex));
        }
        if (!pages.isEmpty()) {
            listener.onPageChanged(pages.get(openIndex).start);
        }
    }

    private void splitIfFull() {
        if (open.size() <= PAGE_RANGES_MAX) {
            return;
        }
        List<Range> upper = open.subList(open.size() / 2, open.size());
        RangePage added = new RangePage(upper.get(0).first(), upper);
        upper.clear();
        if (pages.isEmpty()) {
            pages = new ArrayList<>(List.of(new RangePage(0, open)));
            listener.onPageChanged(0);
        }
        pages.add(openIndex + 1, indexed(added));
        listener.onPageChanged(added.start);
    }

    /** Moves the ranges of the following page into this page. */
    private void merge(int page) {
        open(page);
        markDirty();
        decode(page + 1, open);
        RangePage removed = pages.remove(page + 1);
        removeFromIndexes(removed);
        listener.onPageRemoved(removed.start);
        splitIfFull();
        if (pages.size() == 1) {
            pages = List.of();
            indexes = Map.of();
            listener.onPageRemoved(0);
        } else if (pages.size() == SHRUNK_SIZE) {
            pages = new ArrayList<>(pages);
        }
    }
}
