package io.stanchion.gateway.mqtt;

import io.stanchion.memory.FairShare;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Divides the reserve beyond the cluster's storage limit between the accounts. Apply checks only the total. So each node lends an equal part, and
 * counts how much the session records of each account have grown since the account last had room. Thread-safe.
 */
final class StorageReserve {
    /** Of 4 MB. The rest is for the record that is being written, because apply also counts the version that it replaces. */
    private static final long LENT_BYTES_MAX = 3 << 20;

    private static final FairShare ACCOUNT_SHARE = new FairShare(1);

    private final IntSupplier nodeCount;

    // Guarded by this object. No value is zero.
    private final Map<String, Long> storedBytes = new HashMap<>();
    private final Map<String, Long> inFlightBytes = new HashMap<>();
    private long lentBytes;

    /** Proposes one version of a session record. */
    interface Write {
        CompletableFuture<Long> submit(boolean mayUseReserve);
    }

    StorageReserve(IntSupplier nodeCount) {
        this.nodeCount = nodeCount;
    }

    /** A record that grows is first written without the reserve, because only apply knows whether the storage is full. */
    CompletableFuture<Long> write(String account, long growthBytes, Write write) {
        if (growthBytes <= 0) {
            return write.submit(true).thenApply(sequence -> {
                repay(account, -growthBytes);
                return sequence;
            });
        }
        return write.submit(false)
                .thenApply(sequence -> {
                    repay(account, Long.MAX_VALUE);
                    return sequence;
                })
                .exceptionallyCompose(failure -> {
                    if (SessionException.of(failure).kind() != SessionException.Kind.STORAGE_FULL
                            || !tryBorrow(account, growthBytes, nodeCount.getAsInt())) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    return write.submit(true)
                            .whenComplete((sequence, refusal) ->
                                    onAnswered(account, growthBytes, refusal == null ? growthBytes : 0));
                });
    }

    private synchronized boolean tryBorrow(String account, long bytes, int nodes) {
        long held = storedBytes.getOrDefault(account, 0L) + inFlightBytes.getOrDefault(account, 0L);
        long free = LENT_BYTES_MAX / nodes - lentBytes;
        boolean isAllowed = ACCOUNT_SHARE.allows(held + bytes, free - bytes);
        if (isAllowed) {
            add(inFlightBytes, account, bytes);
        }
        return isAllowed;
    }

    private synchronized void onAnswered(String account, long borrowedBytes, long usedBytes) {
        add(inFlightBytes, account, -borrowedBytes);
        add(storedBytes, account, usedBytes);
    }

    private synchronized void repay(String account, long bytesMax) {
        add(storedBytes, account, -Math.min(bytesMax, storedBytes.getOrDefault(account, 0L)));
    }

    private void add(Map<String, Long> byAccount, String account, long bytes) {
        lentBytes += bytes;
        if (bytes != 0 && byAccount.merge(account, bytes, Long::sum) == 0) {
            byAccount.remove(account);
        }
    }
}
