package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.security.Comparison.INVALID;
import static io.stanchion.systemtests.security.Probe.ACCEPTED;
import static io.stanchion.systemtests.security.Probe.REFUSED;
import static io.stanchion.systemtests.security.Probe.login;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same users and permissions at nats-server and here. */
@InSuite(Suite.REFERENCE)
@Execution(CONCURRENT)
class AuthorizationComparisonIT {
    private static final Probe ANONYMOUS = login("");
    private static final Probe ANN = login("'user':'ann','pass':'pw'");
    private static final Probe GUEST = login("'user':'guest'");
    private static final String SYSTEM_ACCOUNT = "accounts { $SYS { users: [{user: ann, password: pw}] } }\n";

    @TempDir
    private Path directory;

    @Test
    void shouldAcceptAVariableAGuestAndAnEmptyList() throws Exception {
        String config = """
                no_auth_user: guest
                authorization {
                  timeout: 60
                  PASS: pw
                  users: [
                    {user: ann, password: $PASS, permissions: {publish: {allow: [], deny: b}}}
                    {user: guest, permissions: {publish: a}}
                  ]
                }""";

        Comparison.of(directory, config, ANN, ANONYMOUS, GUEST).assertBoth(ACCEPTED, ACCEPTED, ACCEPTED);
    }

    @Test
    void shouldRequireALoginBesideTheSystemAccountOnlyWithAnAuthorizationBlock() throws Exception {
        Comparison.of(directory, SYSTEM_ACCOUNT, ANONYMOUS, ANN).assertBoth(ACCEPTED, ACCEPTED);
        Comparison.of(directory, SYSTEM_ACCOUNT + "authorization { timeout: 60 }", ANONYMOUS, ANN)
                .assertBoth(REFUSED, ACCEPTED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { timeout: 60 }",
                "authorization { timeout: 0 }",
                "authorization { users: [] }",
                "authorization { token: pw }",
                "authorization { token: pw, user: '', password: '' }",
                "authorization { token: '', user: ann, password: pw }",
                "authorization { user: ann, password: pw, permissions: {publish: a} }",
                "authorization { USER: ann, PASS: pw }",
                "authorization { PASS: pw, user: ann, password: $PASS }",
                "authorization { PASSWORD: pw, users: [{user: ann, password: $PASSWORD}] }",
                "authorization { TOKEN: pw, users: [{user: ann, password: $TOKEN}] }",
                "authorization { PERMISSIONS: {publish: a}, users: [{user: ann, password: pw}] }",
                "PASS: pw\nauthorization { users: [{user: ann, password: $PASS}] }",
                "PASSWORD: pw\nauthorization { users: [{user: ann, password: $PASSWORD}] }",
                "USER: ann\nauthorization { user: $USER, password: pw }",
                "TOKEN: pw\nauthorization { token: $TOKEN }",
                "accounts { $SYS {} }\nauthorization { timeout: 60 }",
                SYSTEM_ACCOUNT + "authorization {}",
                "accounts { OPS { users: [{user: ann, password: pw}] } }",
                "accounts { OPS { users: [{user: ann, password: pw}] } }\nsystem_account: OPS",
                "accounts { A {}, $SYS { users: [{user: ann, password: pw}] } }",
                "accounts { A { users: [{user: guest}, {user: ann, password: pw}] } }\nno_auth_user: guest",
                "authorization { users: [{user: ann, password: pw}] }\nno_auth_user: ann",
                "authorization { users: [{user: ann, password: pw}] }\nno_auth_user: guest"
            })
    void shouldAdmitTheSameClients(String config) throws Exception {
        Probe wrongPassword = login("'user':'guest','pass':'pw'");

        Comparison.of(directory, config, ANONYMOUS, ANN, GUEST, wrongPassword, login("'auth_token':'pw'"))
                .assertSame();
    }

    @SeededTest
    void shouldApplyGeneratedPermissionsAlike(long seed) throws Exception {
        Random random = new Random(seed);
        for (int round = 0; round < 10; round++) {
            String config =
                    "no_auth_user: guest\nauthorization {\n timeout: 60\n %s\n users: [{user: guest, %s}, {user: ann, password: pw, %s}]\n}"
                            .formatted(
                                    permissions("default_permissions", random),
                                    permissions("permissions", random),
                                    permissions("permissions", random));

            Comparison.of(directory, config, ANONYMOUS, GUEST, ANN).assertBoth(ACCEPTED, ACCEPTED, ACCEPTED);
        }
    }

    private static String permissions(String key, Random random) {
        String responses = pick(random, "", "", "allow_responses: true", "allow_responses: false");
        return pick(
                random,
                "",
                key + ": {}",
                key + ": {publish: " + rules(random) + ", " + responses + "}",
                key + ": {pub: " + rules(random) + ", sub: " + rules(random) + "}");
    }

    private static String rules(Random random) {
        return pick(
                random,
                "{}",
                subjects(random),
                "{allow: " + subjects(random) + "}",
                "{deny: " + subjects(random) + "}",
                "{allow: " + subjects(random) + ", deny: " + subjects(random) + "}");
    }

    private static String subjects(Random random) {
        return pick(random, "[]", "[]", "a", "[a, b]", "[c]", "\"*\"", "\">\"", "\"a.>\"");
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @ParameterizedTest
    @ValueSource(strings = {"authorization { user: guest }", "authorization { users: [{user: guest}] }"})
    void shouldAdmitAUserWithoutAPasswordByName(String config) throws Exception {
        Comparison.of(directory, config, GUEST, ANONYMOUS, login("'user':'guest','pass':'pw'"))
                .assertBoth(ACCEPTED, REFUSED, REFUSED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { user: guest, password: \"\" }",
                "authorization { users: [{user: guest, password: \"\"}] }",
                "authorization { password: pw }"
            })
    void shouldRefuseTheFilesThatTheReferencePageLists(String config) throws Exception {
        Comparison.of(directory, config, GUEST).assertDifference(Difference.LOGIN_MISTAKES, ACCEPTED, INVALID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { user: ann, password: pw, proxy_required: true }",
                "authorization { users: [{user: ann, password: pw, proxy_required: true}] }, no_auth_user: ann"
            })
    void shouldAdmitAUserOnlyThroughATrustedProxy(String config) throws Exception {
        assertNeedsProxy(config, "'user':'ann','pass':'pw'");
    }

    @Test
    void shouldAdmitAJwtOnlyThroughATrustedProxy() throws Exception {
        TestOperator operator = new TestOperator();
        assertNeedsProxy(
                "operator: %s, resolver: MEMORY, resolver_preload { %s: %s }"
                        .formatted(operator.operatorJwt(""), operator.accountId(), operator.accountJwt()),
                "'jwt':'" + operator.userJwt(",\"bearer_token\":true,\"proxy_required\":true") + "'");
    }

    private void assertNeedsProxy(String config, String fields) throws Exception {
        byte[] otherSeed = new byte[32];
        otherSeed[0] = 1;
        NkeyPair trusted = new NkeyPair(Nkey.Role.USER, new byte[32]);
        Comparison.of(
                        directory,
                        config + "\nproxies { trusted: [{key: " + trusted.publicKey() + "}] }",
                        Probe.signedBy(trusted, fields),
                        Probe.signedBy(trusted, "'user':'ann'"),
                        Probe.signedBy(new NkeyPair(Nkey.Role.USER, otherSeed), fields),
                        login(fields),
                        ANONYMOUS)
                .assertBoth(ACCEPTED, REFUSED, REFUSED, REFUSED, REFUSED);
    }

    @Test
    void shouldRefuseAClientThatNeedsHeadersIfTheyAreOff() throws Exception {
        Comparison.of(
                        directory,
                        "no_header_support: true",
                        login("'headers':true"),
                        login("'headers':true,'no_responders':true"))
                .assertBoth(ACCEPTED, REFUSED);
    }

    @Test
    void shouldAcceptTheSameProxyHeaders() throws Exception {
        Comparison.of(
                        directory,
                        "proxy_protocol: true",
                        ANONYMOUS,
                        Probe.proxied("TCP4 192.0.2.7 192.0.2.1 1 2"),
                        Probe.proxied("UNKNOWN a b"),
                        Probe.proxied("TCP6 192.0.2.7 192.0.2.1 1 2"),
                        Probe.proxied("UNKNOWN " + "x".repeat(200)))
                .assertBoth(ACCEPTED, ACCEPTED, ACCEPTED, REFUSED, REFUSED);
        Comparison.of(directory, "proxy_protocol: true", Probe.proxied("TCP4 192.0.2.7 192.0.2.1 0 0"))
                .assertDifference(Difference.PROXY_HEADER_CHECKS, ACCEPTED, REFUSED);
    }

    @Test
    void shouldRefuseTheNameOfTheGuestOfAnotherPort() throws Exception {
        String config =
                "authorization { users: [{user: guest}] }\nwebsocket { host: 127.0.0.1, port: -1, no_tls: true, no_auth_user: guest }";
        Comparison.of(directory, config, GUEST).assertDifference(Difference.LOGIN_BY_NAME, ACCEPTED, REFUSED);
    }

    @Test
    void shouldRefuseAnAuthUserWithoutAPassword() throws Exception {
        String config =
                "authorization { users: [{user: guest}], auth_callout { auth_users: [guest], issuer: ABMGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMC4H } }";
        Comparison.of(directory, config, GUEST)
                .assertDifference(Difference.AUTH_USER_WITHOUT_PASSWORD, ACCEPTED, INVALID);
    }
}
