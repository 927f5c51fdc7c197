package io.stanchion.node.sql;

import org.jspecify.annotations.Nullable;

/**
 * The database that a mirror writes.
 *
 * @param store null if the database is only a copy
 */
public record MirrorTarget(
        SqlSource source,
        PayloadEncryption encryption,
        String clusterId,
        String discoverPrefix,
        @Nullable Store store) {

    /**
     * A database that is the store. It gets the open sessions too, and each change at once.
     *
     * @param lockId must be in the table StoreLock at each commit
     * @param origin stands for this node's cache in {@link MirrorTables.State#origin}
     */
    public record Store(String lockId, long origin) {}

    boolean isStore() {
        return store != null;
    }
}
