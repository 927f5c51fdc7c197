package io.stanchion.testkit;

import io.nats.client.NKey;
import io.nats.client.support.JwtUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An operator with an account and a user, whose JWTs are made by the Java client of NATS. */
public final class TestOperator {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String NO_LIMITS = "\"limits\":{\"subs\":-1,\"payload\":-1,\"conn\":-1,\"leaf\":-1}";

    private final NKey operator;
    private final NKey account;
    private final NKey user;

    public TestOperator() throws IOException, GeneralSecurityException {
        this(NKey.createOperator(RANDOM));
    }

    private TestOperator(NKey operator) throws IOException, GeneralSecurityException {
        this.operator = operator;
        account = NKey.createAccount(RANDOM);
        user = NKey.createUser(RANDOM);
    }

    /** The same operator with a new account and a new user. */
    public TestOperator withNewAccount() throws IOException, GeneralSecurityException {
        return new TestOperator(operator);
    }

    /** A public key. */
    public static String id(NKey key) {
        try {
            return new String(key.getPublicKey());
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public String accountId() {
        return id(account);
    }

    public static NKey newAccount() throws IOException, GeneralSecurityException {
        return NKey.createAccount(RANDOM);
    }

    /**
     * What the operator says of itself.
     *
     * @param more further fields, each with a comma before it
     */
    public String operatorJwt(String more) {
        return issue(id(operator), "operator", 1, more);
    }

    public String accountJwt() {
        return accountJwt(account, 1);
    }

    /** The JWT of the account, with further fields. Each has a comma before it. */
    public String accountJwt(long issuedAt, String more) {
        return accountJwt(account, issuedAt, more);
    }

    /**
     * The JWT of another account of the operator.
     *
     * @param issuedAt in seconds since 1970
     */
    public String accountJwt(NKey other, long issuedAt) {
        return accountJwt(other, issuedAt, "");
    }

    /**
     * The same with more in it.
     *
     * @param more further fields, each with a comma before it
     */
    public String accountJwt(NKey other, long issuedAt, String more) {
        return issue(id(other), "account", issuedAt, "," + NO_LIMITS + more);
    }

    /** A JWT of the account that has expired one second after it was issued. */
    public String expiredAccountJwt(long issuedAt) {
        return issue(operator, id(account), "account", Duration.ofSeconds(1), issuedAt, "," + NO_LIMITS);
    }

    /** With which an account lets another one import a stream. */
    public static String activation(NKey exporter, NKey importer, String stream, Duration validity) {
        String content = ",\"kind\":\"stream\",\"subject\":\"" + stream + "\"";
        return issue(exporter, id(importer), "activation", validity, 1, content);
    }

    /** The request of {@code nsc} to delete accounts. */
    public String deletion(long issuedAt, String... accounts) {
        return issue(id(operator), "generic", issuedAt, ",\"accounts\":[\"" + String.join("\",\"", accounts) + "\"]");
    }

    private String issue(String subject, String type, long issuedAt, String more) {
        return issue(operator, subject, type, null, issuedAt, more);
    }

    private static String issue(
            NKey issuer, String subject, String type, @Nullable Duration validity, long issuedAt, String more) {
        try {
            return JwtUtils.issueJWT(
                    issuer,
                    subject,
                    "test",
                    validity,
                    issuedAt,
                    id(issuer),
                    () -> "{\"type\":\"" + type + "\",\"version\":2" + more + "}");
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A JWT of the user without limits, with further fields. Each has a comma before it. */
    public String userJwt(String more) {
        return issue(account, id(user), "user", null, 1, ",\"subs\":-1,\"data\":-1,\"payload\":-1" + more);
    }

    /** A credentials file for the user. */
    public byte[] credentials() throws IOException, GeneralSecurityException {
        String jwt = JwtUtils.issueUserJWT(account, id(account), id(user));
        return String.format(JwtUtils.NATS_USER_JWT_FORMAT, jwt, new String(user.getSeed()))
                .getBytes(StandardCharsets.UTF_8);
    }
}
