package io.stanchion.raftsm.model;

/**
 * What {@link Zone zones} know about the messages that match a filter. The counts are upper bounds unless they are {@link #isExact exact}.
 *
 * @param latest the matches that are the last messages of their subjects
 * @param undecided how many messages must be examined for exact counts
 */
record MatchCount(long messages, long latest, long undecided) {
    static final MatchCount ZERO = new MatchCount(0, 0, 0);

    boolean isExact() {
        return undecided == 0;
    }

    MatchCount plus(MatchCount other) {
        return new MatchCount(messages + other.messages, latest + other.latest, undecided + other.undecided);
    }
}
