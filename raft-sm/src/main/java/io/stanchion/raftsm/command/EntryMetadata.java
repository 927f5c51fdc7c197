package io.stanchion.raftsm.command;

/**
 * The log position and the time at which an entry is applied.
 *
 * @param timeNanos the log clock, in Unix nanoseconds; never decreases within a term
 */
public record EntryMetadata(long term, long index, long timeNanos) {
    /** Whether the entry is applied in the term in which it was proposed; also true if that term is unknown (0). */
    boolean isOfTerm(long proposed) {
        return proposed == 0 || proposed == term;
    }
}
