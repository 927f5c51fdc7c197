package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtException.Failure;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A NATS JWT (github.com/nats-io/jwt) with a verified signature. The caller must still check that the issuer is trusted.
 *
 * @param issuer public key
 * @param subject public key
 * @param expires in Unix seconds; 0 for never
 * @param notBefore start of validity, in Unix seconds; 0 for none
 * @param content the claims that are specific to this type of JWT
 */
public record Jwt(
        String issuer,
        String subject,
        String audience,
        String name,
        long issuedAt,
        long expires,
        long notBefore,
        int version,
        List<String> tags,
        String issuerAccount,
        ClaimFields content) {
    public static final int BYTES_MAX = 1 << 20;

    private static final int VERSION_MAX = 2;

    /** The JWT types that this server reads, with the key roles of their issuers and subjects. */
    enum Kind {
        OPERATOR("operator", "an operator", Role.OPERATOR, Role.OPERATOR),
        ACCOUNT("account", "an account", Role.OPERATOR, Role.ACCOUNT),
        USER("user", "a user", Role.ACCOUNT, Role.USER),
        /** Permits another account to import a private export. */
        ACTIVATION("activation", "an account", Role.ACCOUNT, Role.ACCOUNT),
        /** The decision of an auth callout service. */
        RESPONSE("authorization_response", "a login", Role.ACCOUNT, Role.USER),
        /** What {@code nsc} sends to delete accounts. */
        REQUEST("generic", "an operator", Role.OPERATOR, Role.OPERATOR);

        private final String type;
        private final String about;
        private final Role issuer;
        private final Role subject;

        Kind(String type, String about, Role issuer, Role subject) {
            this.type = type;
            this.about = about;
            this.issuer = issuer;
            this.subject = subject;
        }
    }

    static Jwt decode(Kind kind, String token) throws JwtException {
        if (token.length() > BYTES_MAX) {
            throw new JwtException("is longer than 1 MiB");
        }
        int first = token.indexOf('.');
        int second = token.indexOf('.', first + 1);
        if (first < 0 || second < 0 || token.indexOf('.', second + 1) >= 0) {
            throw new JwtException("has not three parts");
        }
        checkHeader(ClaimFields.parse(decode(token.substring(0, first))));
        ClaimFields all = ClaimFields.parse(decode(token.substring(first + 1, second)));
        ClaimFields content = all.object("nats");
        boolean isOld = !all.text("type").isEmpty();
        long version = isOld ? 1 : content.number("version", 0);
        checkKind(kind, isOld ? all : content, version);
        // The first version signs the content only, the second one the header too.
        String signed = token.substring(version == 1 ? first + 1 : 0, second);
        String issuer = all.text("iss");
        Nkey key = Nkey.parse(kind.issuer, issuer);
        if (key == null || !key.hasSigned(signed.getBytes(StandardCharsets.UTF_8), token.substring(second + 1))) {
            throw new JwtException("is not signed by an " + kind.issuer.name().toLowerCase(Locale.ROOT));
        }
        String subject = all.text("sub");
        if (Nkey.parse(kind.subject, subject) == null) {
            throw new JwtException("has a subject that is not " + kind.about);
        }
        return new Jwt(
                issuer,
                subject,
                all.text("aud"),
                all.text("name"),
                all.number("iat", 0),
                all.number("exp", 0),
                all.number("nbf", 0),
                (int) version,
                (isOld ? all : content).texts("tags"),
                (isOld ? all : content).text("issuer_account"),
                content);
    }

    private static byte[] decode(String part) throws JwtException {
        try {
            return Base64.getUrlDecoder().decode(part);
        } catch (IllegalArgumentException e) {
            throw new JwtException("is not in base64");
        }
    }

    private static void checkHeader(ClaimFields header) throws JwtException {
        String algorithm = header.text("alg").toLowerCase(Locale.ROOT);
        if (!header.text("typ").equalsIgnoreCase("JWT")) {
            throw new JwtException("has a header of another type");
        }
        if (!algorithm.equals("ed25519-nkey") && !algorithm.equals("ed25519")) {
            throw new JwtException("has another algorithm than ed25519-nkey");
        }
    }

    private static void checkKind(Kind kind, ClaimFields claims, long version) throws JwtException {
        if (version > VERSION_MAX) {
            throw new JwtException("was generated by a newer version");
        }
        boolean isRequest = kind == Kind.REQUEST; // nats-server ignores the type and version of these
        if (!isRequest && (version < 1 || !claims.text("type").equals(kind.type))) {
            throw new JwtException("is not that of " + kind.about + " in version 1 or 2");
        }
    }

    /** The JWT in a file that may have lines around it, such as {@code -----BEGIN NATS OPERATOR JWT-----}; null if there is none. */
    public static @Nullable String inText(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("eyJ"))
                .findFirst()
                .orElse(null);
    }

    /** A copy without the parsed claims, for each connection to keep. The claims can take twenty times as much heap as their text. */
    Jwt withoutContent() {
        return new Jwt(
                issuer,
                subject,
                audience,
                name,
                issuedAt,
                expires,
                notBefore,
                version,
                tags,
                issuerAccount,
                ClaimFields.NONE);
    }

    /** When this JWT expires; {@link Instant#MAX} if it never does, or later than that. */
    Instant expiry() {
        return expires > 0 && expires < Instant.MAX.getEpochSecond() ? Instant.ofEpochSecond(expires) : Instant.MAX;
    }

    /** @param expired the failure to report if the JWT has expired */
    void checkTime(Instant now, Failure expired) throws JwtException {
        if (expires > 0 && now.getEpochSecond() >= expires) {
            throw new JwtException(expired, "has expired");
        }
        if (notBefore > now.getEpochSecond()) {
            throw new JwtException("is not yet valid");
        }
    }
}
