package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.security.CalloutResponse;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtPrincipal;
import java.time.Instant;
import java.util.function.Predicate;

/** The checks of an auth callout response that are the same with and without an operator. */
final class CalloutResponseReader {
    /** Sessions, routed messages and closed connections keep the name of a user, and the log shows the other texts. */
    private static final int TEXT_LENGTH_MAX = 256;

    private CalloutResponseReader() {}

    /**
     * Returns the user JWT in a response to this very request. The caller must check the issuer of that JWT.
     *
     * @param isFromService whether the response has an issuer that may sign for the service
     */
    static UserJwt readUser(CalloutResponse response, Instant now, Predicate<Jwt> isFromService) throws JwtException {
        Jwt signed;
        try {
            signed = Jwt.decode(Jwt.Kind.RESPONSE, response.token());
            signed.checkTime(now, JwtException.Failure.REFUSED);
        } catch (JwtException e) {
            throw new JwtException("the auth callout response " + e.getMessage());
        }
        if (!signed.subject().equals(response.userKey()) || !signed.audience().equals(response.serverId())) {
            throw new JwtException(
                    "the auth callout response is for another request; its sub must be the user_nkey, and its aud the server ID");
        }
        if (!response.wasEncrypted() && !isFromService.test(signed)) {
            throw new JwtException("the auth callout response is not signed with a key of the service");
        }
        String error = signed.content().text("error");
        if (!error.isEmpty()) {
            throw new JwtException(
                    "Auth callout service returned an error: " + printable(error)); // the text of nats-server
        }
        return decodeUser(signed.content().text("jwt"), response.userKey());
    }

    private static UserJwt decodeUser(String token, String userKey) throws JwtException {
        UserJwt user;
        try {
            user = UserJwt.decode(token);
        } catch (JwtException e) {
            throw new JwtException("the user JWT of the auth callout service " + e.getMessage());
        }
        if (!user.head().subject().equals(userKey)) {
            throw new JwtException(
                    "the user JWT of the auth callout service is for another request; its sub must be the user_nkey");
        }
        String name = user.head().name();
        if (!printable(name).equals(name)) {
            throw new JwtException("the name in the user JWT of the auth callout service must have at most "
                    + TEXT_LENGTH_MAX + " characters, all printable");
        }
        if (name.startsWith(JwtPrincipal.RESERVED_PREFIX)) { // a service may let people choose their names
            throw new JwtException("the name in the user JWT of the auth callout service must not begin with "
                    + JwtPrincipal.RESERVED_PREFIX);
        }
        return user;
    }

    /** Never the name that the client has sent, because the service may have checked only a token. */
    static String nameOf(Jwt user) {
        return user.name().isEmpty() ? user.subject() : user.name();
    }

    /** Also replaces unpaired surrogates, which all have the same encoding in UTF-8. */
    static String printable(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX)).replaceAll("[\\p{Cc}\\p{Cs}]", "?");
    }
}
