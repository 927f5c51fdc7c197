package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.OperatorJwt;
import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of operator mode, and the settings that conflict with them. */
class OperatorSettingsTest {
    @TempDir
    private Path directory;

    private ConfigFile file;
    private TestOperator operator;
    private String whole;

    @BeforeEach
    void setUp() throws Exception {
        file = ConfigFile.in(directory);
        operator = new TestOperator();
        whole = "operator: " + operator.operatorJwt("") + "\nresolver: MEMORY\nresolver_preload {\n  "
                + operator.accountId() + ": " + operator.accountJwt() + "\n}\n";
    }

    @Test
    void shouldKnowTheAccountsInTheConfigurationAndServeStreamingInTheOnlyOne() throws Exception {
        NodeConfig config = file.load(whole);

        assertThat(config.gateway().authenticator().isRequired()).isTrue();
        assertThat(config.gateway().authenticator().needsNonce()).isTrue();
        assertThat(config.gateway().authenticator().beforeConnect()).isNull();
        assertThat(config.gateway().authenticator().jwtVerifier())
                .isInstanceOfSatisfying(
                        JwtAuthenticator.class,
                        jwtAuthenticator -> assertThat(
                                        jwtAuthenticator.accounts().find(operator.accountId()))
                                .isNotNull());
        assertThat(config.accounts().streaming()).isEqualTo(operator.accountId());
        assertThat(config.report().warnings()).isEmpty();
        assertThat(file.load(String.join("\n", config.report().effective()))
                        .report()
                        .effective())
                .isEqualTo(config.report().effective());
    }

    @Test
    void shouldAskForTheSameCredentialsAtThePortForWebSockets() throws Exception {
        NodeConfig config = file.load(whole + "websocket { port: 7422, no_tls: true, authorization { timeout: 5 } }\n");

        assertThat(config.gateway().webSocket().authenticator()).isNull();
    }

    @Test
    void shouldReadTheOperatorFromAFileAndTakeItsSystemAccount() throws Exception {
        String system = TestOperator.id(TestOperator.newAccount());
        Path jwt = Files.writeString(
                directory.resolve("o.jwt"),
                "-----BEGIN NATS OPERATOR JWT-----\n"
                        + operator.operatorJwt(",\"system_account\":\"" + system + "\"")
                        + "\n------END NATS OPERATOR JWT------\n");
        String text = "operator: \"" + jwt + "\"\nresolver { type: full, dir: \"" + directory.resolve("jwt")
                + "\", allow_delete: true, interval: \"5m\", timeout: \"1.9s\" }\n";

        NodeConfig config = file.load(text);

        assertThat(config.accounts().system()).isEqualTo(system);
        assertThat(config.accounts().resolver().deletion()).isEqualTo(ResolverConfig.Deletion.RENAMES);
        assertThat(config.accounts().resolver().compareInterval()).hasMinutes(5);
        assertThat(config.report().warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains("timeout: no effect"),
                        second -> assertThat(second).contains("no client can use streaming"));
        assertThat(file.problems(text + "system_account: " + operator.accountId()))
                .singleElement()
                .asString()
                .contains("another account than in the JWT of the operator");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"URL(http://a_b:9090/jwt)", "url(\"http://a_b:9090/jwt/\")", "\"URL( http://a_b:9090/jwt )\""})
    void shouldReadTheUrlOfAnAccountServer(String value) throws Exception {
        assertThat(file.load(whole + "resolver: " + value)
                        .accounts()
                        .resolver()
                        .server()
                        .url())
                .hasToString("http://a_b:9090/jwt/");
    }

    @Test
    void shouldUseTheAccountServerOfTheOperatorUnlessThereIsAResolver() throws Exception {
        String text = "operator: " + operator.operatorJwt(",\"account_server_url\":\"https://a/jwt/v1\"")
                + "\nresolver_tls { ca_file: ca.pem, timeout: 2 }\n";

        AccountServerConfig server = file.load(text).accounts().resolver().server();

        assertThat(server.url()).hasToString("https://a/jwt/v1/accounts/");
        assertThat(server.tls().authority().file()).isEqualTo("ca.pem");
        assertThat(file.load(text + "resolver: MEMORY").accounts().resolver()).isEqualTo(ResolverConfig.MEMORY);
        assertThat(file.problems("operator: " + operator.operatorJwt(",\"account_server_url\":\"nats://a\"")))
                .singleElement()
                .asString()
                .contains("needs an account resolver");
    }

    @Test
    void shouldNotShowThePasswordOfAnAccountServer() throws Exception {
        NodeConfig config = file.load(whole + "resolver: URL(http://ann:se%40cret@a/jwt/)");

        assertThat(config.accounts().resolver().server().login().value()).isEqualTo("ann:se@cret");
        assertThat(config.report() + " " + config.accounts().resolver())
                .contains("URL(http://********@a/jwt/)")
                .doesNotContain("40cret", "se@cret");
    }

    /** As nats-streaming-server, which logs in to its own NATS server with these credentials. */
    @Test
    void shouldServeStreamingInTheAccountOfTheCredentials() throws Exception {
        Path credentials = Files.write(directory.resolve("stan.creds"), operator.credentials());
        String open = "system_account: " + TestOperator.id(TestOperator.newAccount())
                + "\nresolver { type: full, dir: jwt }\n";

        assertThat(file.load(whole + open + "streaming { credentials: \"" + credentials + "\" }")
                        .accounts()
                        .streaming())
                .isEqualTo(operator.accountId());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accounts { A { users: [{ user: a, password: b }] } } | cannot be combined with an operator
            authorization { user: a, password: b } | cannot be combined with an operator
            no_auth_user: a | cannot be combined with an operator
            system_account: OPS | is not the public key of an account
            streaming { account: "$G", more_accounts: ABD } | is not the public key of an account
            resolver_pinned_accounts: [A, B] | is not the public key of an account
            resolver: URL(ftp://localhost/accounts/) | must be MEMORY
            resolver: URL() | must be MEMORY
            resolver_tls { cert_file: a.pem } | must be set together
            resolver { type: other, dir: jwt } | type: must be full, cache or memory
            resolver { type: full } | dir: is missing
            resolver { type: full, dir: jwt } | needs a system account
            resolver_preload { A: eyJ } | the JWT of this account has not three parts
            """)
    void shouldRefuseWhatDoesNotFit(String line, String reason) {
        assertThat(file.problems(whole + line)).singleElement().asString().contains(reason);
    }

    @Test
    void shouldRefuseAnOperatorThatIsOfNoUse() {
        String jwt = operator.operatorJwt("");

        assertThat(file.problems("operator: " + jwt)).singleElement().asString().contains("needs an account resolver");
        assertThat(file.problems("resolver: MEMORY\noperator: " + operator.accountJwt()))
                .singleElement()
                .asString()
                .contains("operator: the JWT is not that of");
        assertThat(file.problems("resolver: MEMORY\noperator: nowhere.jwt"))
                .singleElement()
                .asString()
                .contains("cannot read the file nowhere.jwt: no such file");
        assertThat(file.problems(
                        "resolver: MEMORY\noperator: " + operator.operatorJwt(",\"assert_server_version\":\"9.0.0\"")))
                .singleElement()
                .asString()
                .contains("wants nats-server 9.0.0 or later");
    }

    @Test
    void shouldTrustOnlyTheAccountsOfTrustedKeys() throws Exception {
        String keyed = whole.replaceFirst("operator: .*", "trusted_keys: [%s]");
        NodeConfig config = file.load(keyed.formatted(keyOf(operator)));

        assertThat(config.gateway().authenticator().jwtVerifier()).isNotNull();
        assertThat(config.report().warnings()).isEmpty();
        assertThat(file.load(keyed.formatted(keyOf(new TestOperator())))
                        .report()
                        .warnings())
                .singleElement()
                .asString()
                .contains("is not signed by an operator");
        assertThat(file.load("trusted: " + keyOf(operator))
                        .gateway()
                        .authenticator()
                        .beforeConnect())
                .isNull();
        assertThat(file.problems(whole + "trusted: " + keyOf(operator)))
                .singleElement()
                .asString()
                .contains("cannot be combined");
    }

    private static String keyOf(TestOperator issuer) throws Exception {
        return OperatorJwt.decode(issuer.operatorJwt("")).head().subject();
    }
}
