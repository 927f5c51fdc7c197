package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.gateway.security.jwt.Jwt.Kind;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.command.JetStreamAccountLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The claims of an account JWT, which an operator issues.
 *
 * @param token the encoded JWT
 * @param signingKeys additional keys that may issue users. A scoped key carries the permissions of its users.
 * @param revocations by user public key, or {@code *} for all: JWTs issued up to that time, in Unix seconds, are revoked
 * @param defaults the permissions of users whose JWTs have none; null allows everything
 * @param limits the account-wide limits
 * @param callout null unless an auth callout service decides the logins of its users
 * @param importsExports what the account exports and imports
 * @param jetStream null if the account has no JetStream
 */
public record AccountJwt(
        Jwt head,
        String token,
        Map<String, Optional<UserPermissionsAndLimits>> signingKeys,
        Map<String, Long> revocations,
        @Nullable Permissions defaults,
        Limits limits,
        @Nullable CalloutService callout,
        ImportsExports importsExports,
        @Nullable JetStreamAccountLimits jetStream) {
    private static final String ALL = "*";
    private static final String USER_SCOPE = "user_scope";

    /** Negative values mean no limit. */
    record Limits(long connections, long leafLinks, long subscriptions, long payloadBytes, boolean refuseBearers) {
        private static Limits read(ClaimFields fields) throws JwtException {
            return new Limits(
                    fields.number("conn", 0),
                    fields.number("leaf", 0),
                    fields.number("subs", 0),
                    fields.number("payload", 0),
                    fields.flag("disallow_bearer"));
        }
    }

    public static AccountJwt decode(String token) throws JwtException {
        Jwt head = Jwt.decode(Kind.ACCOUNT, token);
        ClaimFields content = head.content();
        return new AccountJwt(
                head,
                token,
                readSigningKeys(content.list("signing_keys")),
                content.object("revocations").numbers(),
                UserPermissionsAndLimits.read(content.object("default_permissions"), 0)
                        .permissions(),
                Limits.read(content.object("limits")),
                readCallout(head.subject(), content.object("authorization")),
                ImportsExports.read(head.subject(), content),
                readJetStream(head.subject(), content.object("limits")));
    }

    private static @Nullable CalloutService readCallout(String account, ClaimFields fields) throws JwtException {
        List<String> users = fields.texts("auth_users");
        return users.isEmpty()
                ? null
                : new CalloutService(account, account, users, fields.text("xkey"), fields.texts("allowed_accounts"));
    }

    /** An account has JetStream if it may store anything. */
    private static @Nullable JetStreamAccountLimits readJetStream(String account, ClaimFields fields)
            throws JwtException {
        JetStreamAccountLimits limits = readTier(account, fields);
        if (limits != null) {
            return limits;
        }
        List<JetStreamAccountLimits> tiers = new ArrayList<>();
        for (int replicas = 1; replicas <= AccountLimits.TIERS; replicas++) {
            JetStreamAccountLimits tier =
                    readTier("", fields.object("tiered_limits").object(AccountLimits.tierName(replicas)));
            if (tier != null) {
                tiers.add(tier.toBuilder().setReplicas(replicas).build());
            }
        }
        return tiers.stream()
                .reduce(AccountLimits::combine)
                .map(all -> all.toBuilder()
                        .setAccount(account)
                        .clearReplicas()
                        .addAllTiers(tiers)
                        .build())
                .orElse(null);
    }

    private static @Nullable JetStreamAccountLimits readTier(String account, ClaimFields fields) throws JwtException {
        long memory = fields.number("mem_storage", 0);
        long storage = fields.number("disk_storage", 0);
        if (memory == 0 && storage == 0) {
            return null;
        }
        return JetStreamAccountLimits.newBuilder()
                .setAccount(account)
                .setMaxMemory(Math.max(AccountLimits.NO_LIMIT, memory))
                .setMaxStorage(Math.max(AccountLimits.NO_LIMIT, storage))
                .setMaxStreams(AccountLimits.positiveOrNone(fields.number("streams", 0)))
                .setMaxConsumers(AccountLimits.positiveOrNone(fields.number("consumer", 0)))
                .setMaxAckPending(AccountLimits.positiveOrNone(fields.number("max_ack_pending", 0)))
                .setMemoryMaxStreamBytes(AccountLimits.positiveOrNone(fields.number("mem_max_stream_bytes", 0)))
                .setStorageMaxStreamBytes(AccountLimits.positiveOrNone(fields.number("disk_max_stream_bytes", 0)))
                .setMaxBytesRequired(fields.flag("max_bytes_required"))
                .build();
    }

    private static Map<String, Optional<UserPermissionsAndLimits>> readSigningKeys(List<Object> elements)
            throws JwtException {
        Map<String, Optional<UserPermissionsAndLimits>> keys = new LinkedHashMap<>();
        for (Object element : elements) {
            if (element instanceof ClaimFields scoped) {
                if (!scoped.text("kind").equals(USER_SCOPE)) {
                    throw new JwtException("has a signing key with an unknown scope");
                }
                put(
                        scoped.text("key"),
                        Optional.of(UserPermissionsAndLimits.read(scoped.object("template"), -1)),
                        keys);
            } else {
                put(element.toString(), Optional.empty(), keys);
            }
        }
        return Map.copyOf(keys);
    }

    private static void put(
            String key, Optional<UserPermissionsAndLimits> scope, Map<String, Optional<UserPermissionsAndLimits>> keys)
            throws JwtException {
        if (Nkey.parse(Role.ACCOUNT, key) == null) {
            throw new JwtException("has a signing key that is not the public key of an account");
        }
        keys.put(key, scope);
    }

    public boolean importsFrom(String other) {
        return importsExports.imports().stream()
                .anyMatch(importClaim -> importClaim.exporter().equals(other));
    }

    /** The public keys of the accounts that this account imports from. */
    public List<String> exporters() {
        return importsExports.imports().stream()
                .map(ImportsExports.ImportClaim::exporter)
                .distinct()
                .filter(key -> Nkey.parse(Role.ACCOUNT, key) != null)
                .toList();
    }

    boolean hasRevoked(Jwt user) {
        return isRevoked(user, revocations);
    }

    /** @param revocations by public key, or {@code *} for all: JWTs issued up to that time are revoked */
    static boolean isRevoked(Jwt issued, Map<String, Long> revocations) {
        return isAtMost(issued.issuedAt(), revocations.get(ALL))
                || isAtMost(issued.issuedAt(), revocations.get(issued.subject()));
    }

    private static boolean isAtMost(long issuedAt, @Nullable Long revokedUntil) {
        return revokedUntil != null && issuedAt <= revokedUntil;
    }
}
