package io.stanchion.node.raft;

/**
 * Limits of the gateway's batches.
 *
 * @param batchBytesMax size at which a batch is full; a single larger message still fits
 * @param batchItemsMax messages, acks and other commands in one batch
 * @param batchesInFlightMax batches that are submitted and not answered yet, {@link #BATCHES_IN_FLIGHT_LIMIT} at most
 * @param pipelinedBytesMin while a batch is in flight, another one is sent only if it has at least this many bytes, or many items. A
 *     smaller one waits for the answer and collects more work, as in Nagle's algorithm for TCP: it could not be committed earlier anyway,
 *     and each batch costs CPU time on every node
 * @param bufferedBytesMax bytes of waiting work at which clients that publish much are paused
 * @param timeoutMillis how long work may wait for a leader before it is refused
 * @param isAnsweringSlow whether answering a client can block, as with an external NATS server that reads slowly
 * @param overrunBytesMax bytes beyond {@code bufferedBytesMax} at which work is refused. Each paused client adds the rest of its last read
 */
public record BatchSettings(
        int batchBytesMax,
        int batchItemsMax,
        int batchesInFlightMax,
        int pipelinedBytesMin,
        long bufferedBytesMax,
        long timeoutMillis,
        boolean isAnsweringSlow,
        long overrunBytesMax) {
    /** The machine remembers its answers to this many batches per gateway. With more in flight, a lost answer could not be repeated. */
    static final int BATCHES_IN_FLIGHT_LIMIT = 8;

    public static final BatchSettings DEFAULTS =
            new BatchSettings(512 << 10, 1_000, 3, 16 << 10, 32L << 20, 25_000, false, 32L << 20);

    /** The heap that a queued item takes besides its bytes: its objects, and the subject of its reply. */
    static final int ITEM_BYTES = 512;

    /** This many items are normal, and take too little heap to count. */
    private static final int USUAL_ITEMS = 1_000;

    public BatchSettings {
        if (batchesInFlightMax < 1 || batchesInFlightMax > BATCHES_IN_FLIGHT_LIMIT) {
            throw new IllegalArgumentException(
                    "batches in flight: " + batchesInFlightMax + " is not in 1.." + BATCHES_IN_FLIGHT_LIMIT);
        }
    }

    /** The memory that counts against {@link #bufferedBytesMax}. */
    static long memoryBytes(long bufferedBytes, long queuedItems) {
        return bufferedBytes + Math.max(0, queuedItems - USUAL_ITEMS) * ITEM_BYTES;
    }

    /**
     * Whether pausing the clients was not enough, so that this request must be refused. Large messages are refused first, then small ones. The
     * last eighth of the overrun is reserved for connects, subscribes, pings and closes.
     */
    boolean isOverrun(long memoryBytes, ProposalItem request) {
        int eighths = request instanceof ProposalItem.Command ? 8 : request.isLarge() ? 6 : 7;
        return memoryBytes + request.bytes() - overrunBytesMax / 8 * eighths > bufferedBytesMax;
    }

    /** Up to this much memory, a saturated log pauses only the accounts that fill it. */
    long exemptingBytesMax() {
        return bufferedBytesMax + overrunBytesMax / 2;
    }

    long timeoutNanos() {
        return timeoutMillis * 1_000_000L;
    }

    /** The bytes in flight at which large messages wait. Only messages that are larger than a batch can reach this limit. */
    long inFlightBytesMax() {
        return (long) batchBytesMax * batchesInFlightMax;
    }
}
