package io.stanchion.raftsm.model.row;

import io.stanchion.raftsm.model.row.IndexStore.Entry;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.List;
import java.util.NavigableSet;

/** The keys from {@code from} to before {@code to}, in the order in which a scan visits them. */
record KeyRange(IndexKey from, IndexKey to, Order order) {
    boolean isEmpty() {
        return from.compareTo(to) >= 0;
    }

    boolean isAscending() {
        return order == Order.ASCENDING;
    }

    boolean endsBefore(IndexKey key) {
        return isAscending() ? key.compareTo(to) >= 0 : key.compareTo(from) < 0;
    }

    /** The beginning of this range, up to and including one of its keys. */
    KeyRange through(IndexKey last) {
        return until(isAscending() ? last.successor() : last);
    }

    /** The beginning of this range, with another end: {@code to} if it ascends, otherwise {@code from}. */
    KeyRange until(IndexKey bound) {
        return isAscending() ? new KeyRange(from, bound, order) : new KeyRange(bound, to, order);
    }

    /** The beginning of this range that has no other rows than those of a scan for {@code max} rows. */
    KeyRange coveredBy(List<Entry> found, int max) {
        return found.size() < max ? this : through(found.get(max - 1).key());
    }

    KeyRange after(KeyRange beginning) {
        return isAscending() ? new KeyRange(beginning.to, to, order) : new KeyRange(from, beginning.from, order);
    }

    NavigableSet<IndexKey> select(NavigableSet<IndexKey> keys) {
        NavigableSet<IndexKey> within = keys.subSet(from, true, to, false);
        return isAscending() ? within : within.descendingSet();
    }
}
