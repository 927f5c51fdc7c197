package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;

/**
 * The answer to a {@link ScanRequest}.
 *
 * @param version of the stream that was scanned
 * @param matches the messages to deliver, up to {@code scannedUntil}. The receiver owns them
 * @param count the messages to deliver up to {@code lastStored}; 0 unless they were counted
 */
public record ScanResult(
        long version,
        long lastStored,
        PendingMessages matches,
        long scannedUntil,
        long count,
        Verification verification) {
    /**
     * What the stream says about the unverified pending messages.
     *
     * @param gone those that are not stored
     * @param delivered those of the inferred ones up to {@code until} that the filter and the start policy select
     */
    public record Verification(SequenceRanges gone, SequenceRanges delivered, long until) {
        static final Verification NONE = new Verification(SequenceRanges.EMPTY, SequenceRanges.EMPTY, 0);
    }
}
