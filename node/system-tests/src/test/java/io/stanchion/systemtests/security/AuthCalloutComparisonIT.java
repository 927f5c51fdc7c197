package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.security.Probe.ACCEPTED;
import static io.stanchion.systemtests.security.Probe.login;
import static io.stanchion.testkit.TestOperator.id;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.NKey;
import io.nats.client.support.JwtUtils;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same auth callout service, written in Go, at nats-server and here. Compares what the clients see, and the requests that the service gets. */
@InSuite(Suite.REFERENCE)
@Execution(CONCURRENT)
class AuthCalloutComparisonIT {
    private static final NkeyPair XKEY =
            new NkeyPair(Nkey.Role.CURVE, "x".repeat(32).getBytes(UTF_8));
    private static final Probe ANN =
            login("'user':'ann','pass':'pw','name':'app','lang':'raw','version':'1','protocol':1");
    private static final String ACCOUNTS = """
            accounts {
              AUTH { users: [{user: auth, password: pw}] }
              APP { default_permissions: {publish: b}, users: [{user: guest, password: defaults}, {user: bob, password: own}] }
              OPS { users: [{user: ops, password: own}] }
            }
            """;

    @TempDir
    private Path directory;

    private final List<String> arguments = new ArrayList<>();
    private NKey issuer;

    @BeforeEach
    void createIssuer() throws Exception {
        issuer = TestOperator.newAccount();
        String seed = new String(issuer.getSeed());
        arguments.addAll(List.of("-issuer", seed, "-user-issuer", seed));
    }

    private String callout(String more) {
        return ACCOUNTS
                + "authorization { timeout: 30, auth_callout { issuer: %s, account: AUTH, auth_users: [auth]\n%s } }\n"
                        .formatted(id(issuer), more);
    }

    private static Stream<Probe> allResponses() {
        return Stream.of(
                        "defaults",
                        "replayed",
                        "empty",
                        "wrong",
                        "forged-response",
                        "forged-user",
                        "other-user",
                        "other-server",
                        "no-account",
                        "expired",
                        "websocket-only")
                .map(token -> login("'auth_token':'" + token + "'"));
    }

    @Test
    void shouldAcceptTheSameResponses() throws Exception {
        compare(callout(""), allResponses());
    }

    @Test
    void shouldAcceptTheSameEncryptedResponses() throws Exception {
        arguments.addAll(List.of("-xkey", XKEY.seed()));
        compare(callout("xkey: " + XKEY.publicKey()), allResponses());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "allowed_accounts: [APP]"})
    void shouldDelegateTheSameLogins(String allowed) throws Exception {
        compare(
                callout(allowed) + "no_auth_user: guest",
                Stream.of(
                                "",
                                "'jwt':'foreign'",
                                "'user':'ops','pass':'own'",
                                "'user':'ops','pass':'pw'",
                                "'user':'bob','pass':'own'",
                                "'user':'auth','pass':'defaults'")
                        .map(Probe::login));
    }

    @Test
    void shouldReportOnlyTheVerifiedCertificatesOfAClient() throws Exception {
        TestCertificate root = TestCertificate.authority("CN=root").selfSigned();
        TestCertificate intermediate =
                TestCertificate.authority("CN=intermediate").signedBy(root);
        TestCertificate server =
                TestCertificate.of("CN=server").forHost("localhost").signedBy(root);
        String tls =
                "allow_non_tls: true\ntls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify: true, timeout: 30 }"
                        .formatted(file(server.pem()), file(server.keyPem()), file(root.pem()));
        Probe client = Probe.certificate(
                TestCertificate.of("CN=ann").signedBy(intermediate),
                intermediate,
                TestCertificate.authority("CN=unrelated").selfSigned());

        assertThat(compare(callout("") + tls, Stream.of(client))).contains("verified_chains");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAcceptTheSameResponsesInOperatorMode(boolean isEncrypted) throws Exception {
        TestOperator operator = new TestOperator();
        NKey app = TestOperator.newAccount();
        NKey service = NKey.createUser(new SecureRandom());
        String credentials = String.format(JwtUtils.NATS_USER_JWT_FORMAT, user(service), new String(service.getSeed()));
        arguments.addAll(List.of(
                "-creds",
                file(credentials),
                "-user-issuer",
                new String(app.getSeed()),
                "-xkey",
                isEncrypted ? XKEY.seed() : ""));
        String authorization = ",'authorization':{'auth_users':['%s'],'allowed_accounts':['%s'],'xkey':'%s'}"
                .formatted(id(service), id(app), isEncrypted ? XKEY.publicKey() : "")
                .replace('\'', '"');
        String config = String.join(
                "\n",
                "operator: " + operator.operatorJwt(""),
                "system_account: " + operator.accountId(),
                "default_sentinel: " + user(NKey.createUser(new SecureRandom())),
                "authorization { timeout: 30 }, resolver: MEMORY, resolver_preload {",
                operator.accountId() + ": " + operator.accountJwt(),
                id(issuer) + ": " + operator.accountJwt(issuer, 1, authorization),
                id(app) + ": " + operator.accountJwt(app, 1),
                "}");
        Stream<Probe> withJwts = Stream.of("foreign", user(NKey.createUser(new SecureRandom())))
                .map(jwt -> login("'auth_token':'pw','sig':'AAAA','jwt':'" + jwt + "'"));

        compare(config, Stream.concat(allResponses(), withJwts));
    }

    private String user(NKey key) throws Exception {
        String content = "{'type':'user','version':2,'subs':-1,'payload':-1,'bearer_token':true,'tags':['t']}";
        return JwtUtils.issueJWT(issuer, id(key), "bearer", null, 1, id(issuer), () -> content.replace('\'', '"'));
    }

    private String file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "callout", ""), content)
                .toString();
    }

    /** The first client must be accepted. Returns what the clients and the service have seen. */
    private String compare(String config, Stream<Probe> others) throws Exception {
        List<Probe> probes = Stream.concat(Stream.of(ANN), others).toList();
        Comparison comparison =
                Comparison.of(directory, "server_name: n1, server_tags: [East]\n" + config, port -> run(port, probes));
        comparison.assertBoth(ACCEPTED);
        return comparison.ours().get(0);
    }

    private String run(int port, List<Probe> probes) throws IOException, GeneralSecurityException {
        ProcessBuilder command = ExternalProgram.AUTH_CALLOUT_GO.command("-url", "127.0.0.1:" + port);
        command.command().addAll(arguments);
        try (ChildProcess service = new ChildProcess(command)) {
            service.awaitOutput("ready");
            StringBuilder seen = new StringBuilder();
            for (Probe probe : probes) {
                seen.append(probe.outcome(port)).append('\n');
            }
            return seen
                    + service.output()
                            .replaceAll("\"(exp|iat|jti|iss|id|user_nkey|xkey|nonce|cipher)\":[^,}]+", "$1")
                            .replaceAll("\"version\":\"2[.][^,}]+", "version");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
