package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.security.tls.ClientTlsFiles;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A hub that this node dials: one entry of {@code leafnodes.remotes}.
 *
 * @param urls alternatives, of which one is in use at a time. They may contain a user and a password, or a token.
 * @param account the local account that is joined to the hub
 * @param credentialsFile a file with a user JWT and its seed; empty for none
 * @param nkeySeed the seed of an NKey user; empty for none
 * @param tls null without a block {@code tls}; TLS is then used if a URL or the hub asks for it
 * @param denyImports subjects that are not taken from the hub
 * @param denyExports subjects that are not sent to the hub
 */
public record LeafRemote(
        List<LinkUrl> urls,
        String account,
        String credentialsFile,
        String nkeySeed,
        @Nullable Tls tls,
        List<Subject> denyImports,
        List<Subject> denyExports,
        boolean noRandomize,
        boolean ignoresDiscoveredServers,
        long firstInfoTimeoutMillis,
        long dialTimeoutMillis) {
    public static final long FIRST_INFO_TIMEOUT_MILLIS = 1_000;
    public static final long DIAL_TIMEOUT_MILLIS = 1_000;

    /** @param isFirst whether the TLS handshake precedes the hub's INFO ({@code handshake_first}) */
    public record Tls(ClientTlsFiles files, long timeoutMillis, boolean isFirst) {}

    /** A builder that starts with the defaults. */
    public static Builder builder(List<LinkUrl> urls) {
        return new Builder(urls);
    }

    /** Whether a hub without TLS must be refused. */
    boolean requiresTls() {
        return tls != null || urls.stream().anyMatch(LinkUrl::isTls);
    }

    /** Without the seed and the logins. */
    @Override
    public String toString() {
        return urls.stream().map(LinkUrl::address).collect(Collectors.joining(",")) + " for account " + account;
    }

    /** Collects the values of a {@link LeafRemote}, which describes them. Not thread-safe. */
    public static final class Builder {
        private final List<LinkUrl> urls;
        private String account = Account.GLOBAL;
        private String credentialsFile = "";
        private String nkeySeed = "";
        private @Nullable Tls tls;
        private List<Subject> denyImports = List.of();
        private List<Subject> denyExports = List.of();
        private boolean noRandomize;
        private boolean ignoresDiscoveredServers;
        private long firstInfoTimeoutMillis = FIRST_INFO_TIMEOUT_MILLIS;
        private long dialTimeoutMillis = DIAL_TIMEOUT_MILLIS;

        private Builder(List<LinkUrl> urls) {
            this.urls = List.copyOf(urls);
        }

        public Builder account(String account) {
            this.account = account;
            return this;
        }

        public Builder credentialsFile(String credentialsFile) {
            this.credentialsFile = credentialsFile;
            return this;
        }

        public Builder nkeySeed(String nkeySeed) {
            this.nkeySeed = nkeySeed;
            return this;
        }

        public Builder tls(@Nullable Tls tls) {
            this.tls = tls;
            return this;
        }

        public Builder denyImports(List<Subject> denyImports) {
            this.denyImports = denyImports;
            return this;
        }

        public Builder denyExports(List<Subject> denyExports) {
            this.denyExports = denyExports;
            return this;
        }

        public Builder noRandomize(boolean noRandomize) {
            this.noRandomize = noRandomize;
            return this;
        }

        public Builder ignoresDiscoveredServers(boolean ignoresDiscoveredServers) {
            this.ignoresDiscoveredServers = ignoresDiscoveredServers;
            return this;
        }

        public Builder firstInfoTimeoutMillis(long firstInfoTimeoutMillis) {
            this.firstInfoTimeoutMillis = firstInfoTimeoutMillis;
            return this;
        }

        public Builder dialTimeoutMillis(long dialTimeoutMillis) {
            this.dialTimeoutMillis = dialTimeoutMillis;
            return this;
        }

        public LeafRemote build() {
            return new LeafRemote(
                    urls,
                    account,
                    credentialsFile,
                    nkeySeed,
                    tls,
                    denyImports,
                    denyExports,
                    noRandomize,
                    ignoresDiscoveredServers,
                    firstInfoTimeoutMillis,
                    dialTimeoutMillis);
        }
    }
}
