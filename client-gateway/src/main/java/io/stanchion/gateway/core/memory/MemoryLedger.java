package io.stanchion.gateway.core.memory;

import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import java.util.HashMap;
import java.util.Map;

/** The bytes that are taken from a pool: in total, by account and by user. Not thread-safe. */
public final class MemoryLedger {
    private final Map<String, Long> byAccount = new HashMap<>();
    private final Map<Owner, Long> byUser = new HashMap<>();
    private long total;

    public long total() {
        return total;
    }

    public long ofAccount(Owner owner) {
        return byAccount.getOrDefault(owner.account(), 0L);
    }

    public long ofUser(Owner owner) {
        return byUser.getOrDefault(owner, 0L);
    }

    /** @param bytes negative for a release */
    public void add(Owner owner, long bytes) {
        total += bytes;
        add(byUser, owner, bytes);
        add(byAccount, owner.account(), bytes);
    }

    public void clear() {
        total = 0;
        byUser.clear();
        byAccount.clear();
    }

    private static <K> void add(Map<K, Long> sums, K key, long bytes) {
        sums.merge(key, bytes, Long::sum);
        sums.remove(key, 0L);
    }
}
