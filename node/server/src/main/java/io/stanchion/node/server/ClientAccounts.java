package io.stanchion.node.server;

import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.resolver.AccountImports;
import io.stanchion.node.resolver.AccountResolver;
import io.stanchion.node.resolver.ClaimReplies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** Keeps the accounts of the gateway up to date: from the configuration, or in operator mode from their JWTs. */
final class ClientAccounts {
    private static final long IMPORTS_POLL_MILLIS = 1_000;

    private final NatsServer gateway;

    /** Null unless this node's NATS server has started in operator mode. */
    private final @Nullable AccountResolver resolver;

    /** Used in operator mode. */
    private final AccountImports imports;

    private volatile Set<String> configured;

    /** @param system the router of the system account */
    ClientAccounts(NodeConfig config, Path dataDirectory, NatsServer gateway, Router system) throws IOException {
        this.gateway = gateway;
        this.configured = Set.copyOf(config.accounts().rules().keySet());
        ClaimReplies replies = new ClaimReplies(gateway.serverName(), gateway.serverId());
        this.resolver = !config.streaming().external().isOn()
                        && gateway.authenticator().jwtVerifier() instanceof JwtAuthenticator jwtAuthenticator
                ? AccountResolver.open(
                        config.accounts(), dataDirectory, jwtAuthenticator, system, replies, config.memory())
                : null;
        this.imports = new AccountImports(gateway::change);
        followOperators();
    }

    void start(ScheduledExecutorService timers, CloseStack closeStack) {
        if (resolver != null) {
            closeStack.add("requests for accounts", resolver).start(timers);
        }
        FailureLoggingTask.schedule(
                timers,
                "ending expired imports",
                () -> imports.expireActivations(Instant.now()),
                IMPORTS_POLL_MILLIS,
                IMPORTS_POLL_MILLIS);
    }

    /** Applies new settings to the gateway and to its accounts. Accounts that were removed remain, without clients. Any thread. */
    void reconfigure(GatewayConfig changed, Map<String, AccountLimitsAndImports> rules) throws IOException {
        JwtVerifier before = gateway.authenticator().jwtVerifier();
        readAccountsFor(changed.authenticator().jwtVerifier()); // before clients are checked against them
        try {
            gateway.reconfigure(changed); // first, because it may fail
        } catch (IOException e) {
            readAccountsFor(before);
            throw e;
        }
        followOperators();
        configured.stream()
                .filter(name -> !rules.containsKey(name))
                .forEach(name -> gateway.change(name, AccountLimitsAndImports.NONE));
        rules.forEach(gateway::change);
        configured = Set.copyOf(rules.keySet());
    }

    private void readAccountsFor(@Nullable JwtVerifier tokens) throws IOException {
        if (resolver != null) {
            resolver.change(tokens);
        }
    }

    /** Does nothing if the accounts are in the configuration. */
    private void followOperators() {
        if (gateway.authenticator().jwtVerifier() instanceof JwtAuthenticator jwtAuthenticator) {
            imports.follow(jwtAuthenticator);
        }
    }

    @Nullable
    AccountResolver resolver() {
        return resolver;
    }
}
