package io.stanchion.raftsm.model;

import io.stanchion.raftsm.delivery.state.SequenceRanges;

/**
 * The stored messages that match a filter, in a part of a stream.
 *
 * @param scannedUntil the last sequence that was examined; a search continues after it
 */
public record FilterMatches(SequenceRanges ranges, long scannedUntil) {}
