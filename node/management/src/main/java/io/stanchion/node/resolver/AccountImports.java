package io.stanchion.node.resolver;

import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the imports and mappings that the JWTs of accounts declare. A changed JWT also concerns the accounts that import from its account.
 * Thread-safe.
 */
public final class AccountImports {
    private static final Logger log = LoggerFactory.getLogger(AccountImports.class);

    private final BiConsumer<String, AccountLimitsAndImports> gateway;
    private final Lock changing = new ReentrantLock();

    // Guarded by the lock
    private @Nullable JwtAuthenticator jwtAuthenticator;

    /** The imports of each account that has any, by account key. */
    private final Map<String, JwtAuthenticator.Imports> present = new HashMap<>();

    /** @param gateway applies the rules of an account */
    public AccountImports(BiConsumer<String, AccountLimitsAndImports> gateway) {
        this.gateway = gateway;
    }

    /** Switches to the JWTs that this authenticator knows. */
    public void follow(JwtAuthenticator changed) {
        changing.lock();
        try {
            if (changed.equals(jwtAuthenticator)) {
                return;
            }
            jwtAuthenticator = changed;
            changed.accounts().listen(key -> onChanged(changed, key)); // first, so that no change falls between the two
            Map.copyOf(present).keySet().forEach(key -> renew(changed, key));
            changed.accounts()
                    .all()
                    .forEach(account -> renew(changed, account.head().subject()));
        } finally {
            changing.unlock();
        }
    }

    private void onChanged(JwtAuthenticator source, String key) {
        changing.lock();
        try {
            if (!source.equals(jwtAuthenticator)) {
                return; // a reload has replaced them
            }
            renew(source, key);
            for (AccountJwt account : source.accounts().all()) {
                if (account.importsFrom(key)) {
                    renew(source, account.head().subject());
                }
            }
        } finally {
            changing.unlock();
        }
    }

    /** Ends the imports whose activations have expired. To be called regularly. */
    public void expireActivations(Instant now) {
        changing.lock();
        try {
            JwtAuthenticator source = jwtAuthenticator;
            if (source != null) {
                Map.copyOf(present).forEach((key, imports) -> {
                    if (!imports.until().isAfter(now)) {
                        renew(source, key);
                    }
                });
            }
        } finally {
            changing.unlock();
        }
    }

    /** The JWT is stored already. A failure here would recur at each start of the node, so it only ends the imports of this account. */
    private void renew(JwtAuthenticator source, String key) {
        try {
            apply(source, key);
        } catch (RuntimeException e) {
            log.error(
                    "the account {} imports nothing, because its JWT cannot be applied; push a corrected one", key, e);
            present.remove(key);
            gateway.accept(key, AccountLimitsAndImports.NONE);
        }
    }

    /** Accounts without imports are left alone: most of them may have no client on this node. */
    private void apply(JwtAuthenticator source, String key) {
        JwtAuthenticator.Imports changed = source.importsOf(key);
        JwtAuthenticator.Imports before = present.get(key);
        if (!changed.hasRules()
                && changed.refusals().isEmpty()
                && changed.mappings().refusals().isEmpty()) {
            present.remove(key);
        } else {
            present.put(key, changed);
        }
        if (before == null || !before.refusals().equals(changed.refusals())) {
            changed.refusals().forEach(reason -> log.warn("the account {} cannot import {}", key, reason));
        }
        if (before == null
                || !before.mappings().refusals().equals(changed.mappings().refusals())) {
            changed.mappings().refusals().forEach(reason -> log.warn("the account {} cannot map {}", key, reason));
        }
        boolean hadSome = before != null && before.hasRules();
        if (hadSome || changed.hasRules()) {
            gateway.accept(
                    key,
                    new AccountLimitsAndImports(
                            AccountLimitsAndImports.Limits.NONE,
                            changed.allowed(),
                            changed.tracing(),
                            changed.mappings().valid()));
        }
    }
}
