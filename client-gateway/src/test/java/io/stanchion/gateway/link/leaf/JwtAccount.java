package io.stanchion.gateway.link.leaf;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.AccountJwtFetcher;
import io.stanchion.gateway.security.jwt.Issuer;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.OperatorJwt;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Set;

/** An operator with one account and one user. */
final class JwtAccount {
    private final Issuer operator = Issuer.operator();
    private final Issuer account = Issuer.account();
    private final Issuer user = Issuer.user();
    private final AccountJwtCache cache = new AccountJwtCache();
    private int issuedAt = 100;

    String id() {
        return account.id();
    }

    /** For our node. */
    Authenticator authenticator() throws JwtException {
        return authenticator(AccountJwtFetcher.NONE);
    }

    Authenticator authenticator(AccountJwtFetcher resolver) throws JwtException {
        TrustedOperators trusted =
                TrustedOperators.of(List.of(OperatorJwt.decode(operator.asOperator(""))), "", Set.of());
        JwtAuthenticator verifier = new JwtAuthenticator(trusted, cache, Clock.systemUTC());
        verifier.fetchFrom(resolver);
        return Authenticator.withJwtVerifier(verifier, TIMEOUT_MILLIS);
    }

    /** Issues the account's JWT, tells our node of it, and returns the configuration for a real server. */
    String issue(int leafLinksMax, boolean isUserRevoked) throws JwtException {
        String jwt = operator.issue(
                account.id(),
                "'name':'A','iat':" + issuedAt++,
                "'type':'account','version':2,'limits':{'subs':-1,'data':-1,'payload':-1,'conn':-1,'leaf':%d}%s"
                        .formatted(leafLinksMax, isUserRevoked ? ",'revocations':{'" + user.id() + "':200}" : ""));
        cache.put(AccountJwt.decode(jwt));
        return "operator: \"%s\"\nresolver: MEMORY\nresolver_preload { %s: \"%s\" }\n"
                .formatted(operator.asOperator(""), account.id(), jwt);
    }

    /** @param head further fields of the JWT, each with a comma before it; {@code content} the same for its field {@code nats} */
    String userJwt(String head, String content) {
        return jwtOf(user, head, content);
    }

    private String jwtOf(Issuer owner, String head, String content) {
        return account.issue(
                owner.id(),
                "'name':'edge','iat':100" + head,
                "'type':'user','version':2,'subs':-1,'data':-1,'payload':-1" + content);
    }

    String sign(String nonce) {
        return user.sign(nonce);
    }

    /** Writes a credentials file of the user, who may connect only as a leaf node. */
    String writeCredentials(Path file) throws IOException {
        return write(file, userJwt("", ",'allowed_connection_types':['LEAFNODE']"), user);
    }

    /** Writes a credentials file of a new user. */
    String writeClientCredentials(Path file) throws IOException {
        Issuer client = Issuer.user();
        return write(file, jwtOf(client, "", ""), client);
    }

    private static String write(Path file, String jwt, Issuer owner) throws IOException {
        return Files.writeString(file, """
                -----BEGIN NATS USER JWT-----
                %s
                ------END NATS USER JWT------

                -----BEGIN USER NKEY SEED-----
                %s
                ------END USER NKEY SEED------
                """.formatted(jwt, owner.seed())).toString();
    }
}
