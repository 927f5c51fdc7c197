package io.stanchion.raftsm.model.stream;

import io.stanchion.raftsm.delivery.pending.SequenceRanges;

/**
 * The stored messages that match a filter, in a part of a stream.
 *
 * @param scannedUntil the last sequence that was examined; a search continues after it
 */
public record Matches(SequenceRanges ranges, long scannedUntil) {}
