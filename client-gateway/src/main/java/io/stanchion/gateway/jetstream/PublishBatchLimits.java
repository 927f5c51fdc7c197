package io.stanchion.gateway.jetstream;

/**
 * The limits of one node for atomic and fast batches. The numbers of open batches apply to each user, and to each of the two kinds.
 *
 * @param openPerStreamMax 0 for the default of the kind
 * @param openMax in all streams; 0 for the default of the kind
 * @param messagesMax of an atomic batch; 0 for the default
 * @param timeoutMillis the time without a message after which a batch is abandoned; 0 for the default
 */
public record PublishBatchLimits(int openPerStreamMax, int openMax, int messagesMax, long timeoutMillis) {
    public static final PublishBatchLimits DEFAULTS = new PublishBatchLimits(0, 0, 0, 0);

    public PublishBatchLimits {
        messagesMax = messagesMax > 0 ? messagesMax : 1_000;
        timeoutMillis = timeoutMillis > 0 ? timeoutMillis : 10_000;
    }

    PublishBatchLimits withDefaults(int perStream, int total) {
        return new PublishBatchLimits(
                openPerStreamMax > 0 ? openPerStreamMax : perStream,
                openMax > 0 ? openMax : total,
                messagesMax,
                timeoutMillis);
    }
}
