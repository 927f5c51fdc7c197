package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.Jwt.Kind;
import java.util.List;

/**
 * A signed request of an operator to delete accounts.
 *
 * @param accounts public keys
 * @param issuedAt in Unix seconds
 */
public record AccountDeleteRequest(List<String> accounts, long issuedAt) {
    public static AccountDeleteRequest decode(String token, TrustedOperators trustedOperators) throws JwtException {
        Jwt jwt = Jwt.decode(Kind.REQUEST, token);
        if (!jwt.issuer().equals(jwt.subject()) || !trustedOperators.issuers().contains(jwt.issuer())) {
            throw new JwtException("is not signed by an operator of this server");
        }
        List<String> accounts = jwt.content().texts("accounts");
        if (accounts.contains(trustedOperators.systemAccount())) {
            throw new JwtException("asks for the deletion of the system account");
        }
        return new AccountDeleteRequest(accounts, jwt.issuedAt());
    }
}
