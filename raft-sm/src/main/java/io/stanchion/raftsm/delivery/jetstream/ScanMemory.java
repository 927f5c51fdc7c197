package io.stanchion.raftsm.delivery.jetstream;

/**
 * The leader's memory for finding the messages that match the filters of consumers. No replicated state depends on these sizes.
 *
 * @param listBytesMax the matches that all consumers know in advance
 * @param changesBytesMax the changes of streams that all running scans have recorded
 */
public record ScanMemory(long listBytesMax, long changesBytesMax) {
    private static final int RUNNING_SCANS_MAX = 12;

    long changesBytesOfScan() {
        return changesBytesMax / RUNNING_SCANS_MAX;
    }
}
