package io.stanchion.node.resolver;

import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.AccountsConfig;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** Keeps the JWTs of accounts current in operator mode, in the way that the setting {@code resolver} selects. Thread-safe. */
public interface AccountResolver extends AutoCloseable {
    /**
     * Reads the stored JWTs into the authenticator, without starting anything.
     *
     * @param dataDirectory of this node
     * @param system the system account
     * @throws IOException naming the setting, if its directory or its TLS files cannot be used
     */
    static AccountResolver open(
            AccountsConfig config,
            Path dataDirectory,
            JwtAuthenticator tokens,
            Router system,
            ClaimReplies replies,
            MemoryPlan memory)
            throws IOException {
        ResolverConfig resolver = config.resolver();
        if (resolver.server() != null) {
            return new FetchingResolver(
                    config,
                    FetchedJwts.open(dataDirectory.resolve(DataDirectory.ACCOUNTS), tokens, memory),
                    system,
                    replies);
        }
        if (resolver.lookupTimeout() != null) {
            return new FetchingResolver(
                    config, FetchedJwts.open(Path.of(resolver.directory()), tokens, memory), system, replies);
        }
        return resolver.hasDirectory()
                ? new NatsBasedResolver(JwtDirectory.open(resolver, tokens), system, replies)
                : new MemoryResolver(system, replies, tokens);
    }

    /** Begins to accept updates. */
    void start(ScheduledExecutorService timers);

    /**
     * Called at a reload, before clients are checked against the new verifier.
     *
     * @param reloaded null if the configuration no longer has an operator
     */
    void change(@Nullable JwtVerifier reloaded) throws IOException;

    /**
     * Reads the files of {@code resolver_tls} again, if this resolver uses them.
     *
     * @throws IOException if they are unusable; then nothing changes
     */
    default void renewCertificates() throws IOException {}

    @Override
    void close();
}
