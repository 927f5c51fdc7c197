package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.node.config.JetStreamConfig;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JetStream as this node's configuration and its account JWTs have it. The settings in force are those of the leader. Thread-safe. */
final class ConfiguredJetStream {
    private static final Logger log = LoggerFactory.getLogger(ConfiguredJetStream.class);

    private final Consumer<String> onJwtChanged;
    private volatile JetStreamSettings settings;
    private volatile JetStreamConfig.StepDown stepDown;
    private volatile boolean hasStrictPermissions;

    /** Null unless the node is in operator mode. */
    private volatile @Nullable AccountJwtCache jwts;

    /** @param onJwtChanged receives the key of an account, on any thread */
    ConfiguredJetStream(JetStreamConfig config, Consumer<String> onJwtChanged) {
        this.settings = config.settings();
        this.stepDown = config.stepDown();
        this.hasStrictPermissions = config.hasStrictPermissions();
        this.onJwtChanged = onJwtChanged;
    }

    /** Keeps what only a restart can change. Called by one thread at a time. */
    void reconfigure(JetStreamConfig changed) {
        if (changed.isOn()) {
            if (!settings.getExposeList().containsAll(changed.settings().getExposeList())) {
                log.warn(
                        "jetstream.expose has new patterns: existing streams with these subjects can read the channels,"
                                + " whatever their creators may; delete those that should not. Mirrors and sources pause"
                                + " if their creators may not read the origins");
            }
            settings = changed.settings().toBuilder().setDomain(domain()).build();
            stepDown = changed.stepDown();
            hasStrictPermissions = changed.hasStrictPermissions();
        }
    }

    /** Switches to the JWTs that this verifier knows. Called by one thread at a time. */
    void follow(@Nullable JwtVerifier verifier) {
        AccountJwtCache changed = verifier instanceof JwtAuthenticator authenticator ? authenticator.accounts() : null;
        if (changed != null && !changed.equals(jwts)) {
            changed.listen(onJwtChanged);
        }
        jwts = changed;
    }

    /**
     * An account server is asked at a login. But a stream must also store what it imports at a node to which no client of its own account has
     * logged in, such as a new node.
     */
    void fetchMissingAccounts(JetStreamSettings ofLeader, @Nullable JwtVerifier verifier) {
        if (verifier instanceof JwtAuthenticator authenticator) {
            for (JetStreamAccountLimits limits : ofLeader.getAccountsList()) {
                if (authenticator.accounts().find(limits.getAccount()) == null) {
                    var unused = authenticator.tryFetchAccount(limits.getAccount(), "");
                }
            }
        }
    }

    JetStreamConfig.StepDown stepDown() {
        return stepDown;
    }

    boolean hasStrictPermissions() {
        return hasStrictPermissions;
    }

    String homeAccount() {
        return settings.getHomeAccount();
    }

    String domain() {
        return settings.getDomain();
    }

    boolean isEnabledIn(String account) {
        AccountJwtCache known = jwts;
        if (known == null) {
            return settings.getAccountsList().stream()
                    .anyMatch(limits -> limits.getAccount().equals(account));
        }
        AccountJwt jwt = known.find(account);
        return jwt != null && jwt.jetStream() != null;
    }

    /** What this node proposes when it leads. */
    JetStreamSettings proposal() {
        AccountJwtCache known = jwts;
        if (known == null) {
            return settings;
        }
        List<JetStreamAccountLimits> limits = known.all().stream()
                .flatMap(jwt -> Stream.ofNullable(jwt.jetStream()))
                .sorted(Comparator.comparing(JetStreamAccountLimits::getAccount))
                .toList();
        return settings.toBuilder().clearAccounts().addAllAccounts(limits).build();
    }
}
