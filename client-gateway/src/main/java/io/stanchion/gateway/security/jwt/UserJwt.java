package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.gateway.security.jwt.Jwt.Kind;

/**
 * The claims of a user JWT, which an account issues.
 *
 * @param permissions unlimited only where the JWT says so explicitly
 */
public record UserJwt(Jwt head, UserPermissionsAndLimits permissions) {
    private static final long NO_LIMIT = -1;

    public static UserJwt decode(String token) throws JwtException {
        Jwt head = Jwt.decode(Kind.USER, token);
        if (!head.issuerAccount().isEmpty() && Nkey.parse(Role.ACCOUNT, head.issuerAccount()) == null) {
            throw new JwtException("has an issuer_account that is not the public key of an account");
        }
        return new UserJwt(
                head.withoutContent(),
                UserPermissionsAndLimits.read(head.content(), head.version() == 1 ? NO_LIMIT : 0));
    }

    /** The public key of the account. An account may let signing keys issue JWTs in its name. */
    public String account() {
        return head.issuerAccount().isEmpty() ? head.issuer() : head.issuerAccount();
    }

    /** Whether the JWT may suffice without a signed nonce. For the user of a scoped signing key, only the account can tell. */
    public boolean mayBeBearer() {
        return permissions.isBearer() || (!head.issuerAccount().isEmpty() && permissions.isEmpty());
    }
}
