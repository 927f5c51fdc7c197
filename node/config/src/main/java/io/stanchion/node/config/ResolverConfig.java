package io.stanchion.node.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The source of account JWTs, besides those in the configuration.
 *
 * @param directory where a node stores all account JWTs; empty if it has only those in the configuration
 * @param deletion what happens to the file of a deleted account
 * @param accountsMax maximum number of accounts in the directory
 * @param compareInterval interval between two comparisons with other nodes, or with the account server
 * @param server null unless the JWTs are fetched from a URL
 * @param lookupTimeout null unless the directory is a cache of the JWTs that linked servers have
 */
public record ResolverConfig(
        String directory,
        Deletion deletion,
        long accountsMax,
        Duration compareInterval,
        @Nullable AccountServerConfig server,
        @Nullable Duration lookupTimeout) {
    public static final Duration COMPARE_INTERVAL = Duration.ofMinutes(1);
    public static final ResolverConfig MEMORY =
            new ResolverConfig("", Deletion.REFUSED, Long.MAX_VALUE, COMPARE_INTERVAL, null, null);

    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(2);

    /** What happens when an operator deletes an account. */
    public enum Deletion {
        REFUSED,
        /** The file is renamed, and no longer read. */
        RENAMES,
        REMOVES
    }

    public static ResolverConfig of(AccountServerConfig server) {
        return new ResolverConfig("", Deletion.REFUSED, Long.MAX_VALUE, REFRESH_INTERVAL, server, null);
    }

    /** @param ttl how long a JWT may be used without a refresh; zero for no limit */
    public static ResolverConfig ofCache(String directory, Duration ttl, Duration lookupTimeout) {
        Duration refresh = ttl.isZero() || ttl.compareTo(REFRESH_INTERVAL) > 0 ? REFRESH_INTERVAL : ttl;
        return new ResolverConfig(directory, Deletion.REMOVES, Long.MAX_VALUE, refresh, null, lookupTimeout);
    }

    /** The files of {@code resolver_tls} that are in use. */
    public List<String> tlsFiles() {
        return server != null && server.isSecure() ? server.tls().files() : List.of();
    }

    public boolean hasDirectory() {
        return !directory.isEmpty();
    }
}
