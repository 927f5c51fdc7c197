package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.CalloutResponse;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.ConfiguredCallout;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies the users that the auth callout service of the configuration issues. {@link JwtAuthenticator} does that in operator mode. */
public final class ConfiguredCalloutVerifier {
    private record Proof(UserJwt user, String ip, Authenticator port) {}

    private ConfiguredCalloutVerifier() {}

    /** @param port the authenticator that has delegated the login */
    public static JwtPrincipal accept(Authenticator port, CalloutResponse response, String ip, Instant now)
            throws JwtException {
        String issuer = response.service().issuer();
        UserJwt user = CalloutResponseReader.readUser(
                response, now, signed -> signed.issuer().equals(issuer));
        if (!user.head().issuer().equals(issuer)) {
            throw new JwtException("the user JWT of the auth callout service is not signed by auth_callout.issuer");
        }
        if (!user.head().issuerAccount().isEmpty()) {
            throw new JwtException(
                    "the user JWT of the auth callout service has an issuer_account, which needs an operator; name the account in aud");
        }
        return authenticate(new Proof(user, ip, port), now);
    }

    /** Rechecks a connected client without asking the service. Returns null if the client must log in again, because of a reload. */
    public static @Nullable JwtPrincipal renew(Authenticator port, JwtPrincipal before, Instant now)
            throws JwtException {
        return before.proof() instanceof Proof proof && port.delegatesLike(proof.port)
                ? authenticate(new Proof(proof.user, proof.ip, port), now)
                : null;
    }

    private static JwtPrincipal authenticate(Proof proof, Instant now) throws JwtException {
        ConfiguredCallout callout = Objects.requireNonNull(proof.port.callout());
        Jwt user = proof.user.head();
        JwtAuthenticator.checkTime(user, now, "the user JWT ", JwtException.Failure.USER_EXPIRED);
        String account = user.audience();
        if (!callout.accounts().contains(account)) {
            throw new JwtException("the user JWT of the auth callout service has the aud \""
                    + CalloutResponseReader.printable(account) + "\", which is not in accounts");
        }
        UserPermissionsAndLimits granted = proof.user.permissions();
        Set<ConnectionType> types = granted.checkOrigin(proof.ip, proof.port.type());
        // As in nats-server, default_permissions are only for configured users.
        Permissions permissions = Objects.requireNonNullElse(granted.permissions(), Permissions.ALL);
        if (account.equals(callout.service().account())) {
            permissions = CalloutService.restrictClient(permissions);
        }
        String name = CalloutResponseReader.nameOf(user);
        return new JwtPrincipal(
                new User(name, null, null, permissions, types, account, granted.wantsProxy()),
                name,
                name.equals(user.subject()),
                Collections.min(List.of(granted.checkTimeOfDay(now), user.expiry())),
                new JwtPrincipal.Limits(-1, granted.subscriptionsMax(), granted.payloadMaxBytes()),
                proof);
    }
}
