package io.stanchion.raftsm.store;

import java.util.Comparator;

/** A position in the Raft log: the index of an entry and the term that it was appended in. */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    /** Before the first entry. */
    public static final LogPosition NONE = new LogPosition(0, -1);

    private static final Comparator<LogPosition> ORDER =
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

    /** The later of two positions, in the order in which Raft compares the ends of logs. */
    public LogPosition max(LogPosition other) {
        return isBefore(other) ? other : this;
    }

    public boolean isBefore(LogPosition other) {
        return compareTo(other) < 0;
    }

    /** Whether one log can have entries at both positions. An index has one term, and terms never decrease along a log. */
    public boolean fitsWith(LogPosition other) {
        return term == other.term || (term < other.term ? index < other.index : index > other.index);
    }

    /** The position as it is written in messages to operators. */
    public String describe() {
        return "entry " + index + " of term " + term;
    }

    @Override
    public int compareTo(LogPosition other) {
        return ORDER.compare(this, other);
    }
}
