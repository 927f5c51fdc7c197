package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.raftsm.delivery.pending.PendingMessages;
import io.stanchion.raftsm.delivery.pending.SequenceRanges;

/**
 * The answer to a {@link ScanRequest}.
 *
 * @param version of the stream that was scanned
 * @param matches the messages to deliver, up to {@code scannedUntil}. The receiver owns them
 * @param count the messages to deliver up to {@code lastStored}; 0 unless they were counted
 * @param gone the unverified messages that are not stored, or were inferred and do not match
 */
public record ScanResult(
        long version, long lastStored, PendingMessages matches, long scannedUntil, long count, SequenceRanges gone) {}
