package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage;
import java.util.List;

/**
 * Asks for the next messages that a consumer must deliver.
 *
 * @param first the first sequence to look at
 * @param selection which messages up to {@code selectionEnd} count; all later ones that match the filter do
 * @param selectionEnd 0 if the selection is {@code ALL}
 * @param isCounting whether to count all messages from {@code first} on
 * @param rangesMax limits the memory of the result
 * @param unverified pending messages that may have been deleted without this leader's knowledge, or are {@link #isInferred inferred}
 */
public record ScanRequest(
        long channelId,
        SubjectFilter filter,
        long first,
        Selection selection,
        long selectionEnd,
        boolean isCounting,
        int rangesMax,
        List<RangePage> unverified) {
    /** The start policies that skip messages. */
    public enum Selection {
        ALL,
        LAST,
        LAST_PER_SUBJECT
    }

    /** Whether a pending range only follows from an ack of a later message, so that it may contain messages that were skipped. */
    public static boolean isInferred(Range range) {
        return RangePage.Kind.INFERRED.includes(range);
    }
}
