package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;

/**
 * What matching one subject with filters costs, in the unit of {@link WorkBudget}. Each filter costs one unit for each token of the subject, and one
 * for every 8 bytes: 5 for {@code orders.123456.paid}. A unit takes up to 250 ns on a slow core. Apply decides by these costs, so they are
 * part of the data format. Immutable.
 */
final class MatchingCost {
    private static final int BYTES_PER_UNIT = 8;

    /** Four shares. Apply cannot pause between the filters for one subject. */
    private static final long SUBJECT_UNITS_MAX = 512_000;

    /** Covers a stream with a dozen wildcards, so that any number of such streams never makes the search for an ordinary subject fail. */
    private static final int FREE_SEARCH_UNITS = 96;

    private final int bytes;
    private final int tokens;

    MatchingCost(ByteString subject) {
        bytes = subject.size();
        int dots = 0;
        for (int at = 0; at < bytes; at++) {
            dots += subject.byteAt(at) == '.' ? 1 : 0;
        }
        tokens = dots + 1;
    }

    long of(long filters) {
        return filters * (tokens + bytes / BYTES_PER_UNIT);
    }

    /** For asking a stream with this many wildcard subjects whether it takes the subject. */
    long ofSearch(int wildcards) {
        return Math.max(0, of(wildcards) - FREE_SEARCH_UNITS);
    }

    /** Whether this one subject would block apply for too long. */
    boolean isExcessive(int filters) {
        return of(filters) > SUBJECT_UNITS_MAX;
    }
}
