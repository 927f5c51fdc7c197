package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With any login configured, administration needs its own permission, and the node-to-node ports need a secret. */
class AdminAuthSettingsTest {
    private static final String CLUSTER = """
            %s
            streaming {
              %s
              cluster { node_id: a, peers: ["a=127.0.0.1:6222", "b=127.0.0.1:6232"] %s }
            }
            """;

    private ConfigFile file;

    @BeforeEach
    void setUp(@TempDir Path directory) {
        file = ConfigFile.in(directory);
    }

    private void assertProtected(String top, String streaming) throws Exception {
        assertThat(file.problems(CLUSTER.formatted(top, streaming, "")))
                .singleElement()
                .asString()
                .contains("streaming.cluster.secret: is missing, and the configuration has logins");
        assertThat(file.load(CLUSTER.formatted(top, streaming, ", secret: \"known to the nodes only\""))
                        .admin()
                        .needsLogin())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { user: a, password: b }",
                "authorization { token: t }",
                "authorization { users: [{ nkey: UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4 }] }",
                "authorization { users: [{ user: guest }] }, no_auth_user: guest",
                "accounts { $SYS { users: [{ user: a, password: b }] } }",
                "tls { cert_file: a, key_file: b, verify: true }",
                "tls { cert_file: a, key_file: b, verify_and_map: true }, authorization { users: [{ user: a }] }",
                "websocket { port: 8080, no_tls: true, authorization { token: t } }",
                "websocket { port: 8080, tls { cert_file: a, key_file: b, verify: true } }",
                "http_admins: [{ user: a, password: b }]",
                "http_admins: []"
            })
    void shouldProtectANodeWithLogins(String logins) throws Exception {
        assertProtected(logins, "");
    }

    @Test
    void shouldProtectANodeInOperatorMode() throws Exception {
        TestOperator operator = new TestOperator();

        assertProtected(
                "operator: " + operator.operatorJwt("") + "\nresolver: MEMORY\nresolver_preload { "
                        + operator.accountId() + ": " + operator.accountJwt() + " }",
                "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nats_server_url: \"nats://a:b@nats\"",
                "nats_server_url: nats, username: a, password: b",
                "nats_server_url: nats, token: t",
                "nats_server_url: nats, credentials: a.creds",
                "nats_server_url: nats, nkey_seed_file: a.nk",
                "nats_server_url: nats, tls { client_cert: a, client_key: b }"
            })
    void shouldProtectANodeThatLogsInToAnExternalServer(String external) throws Exception {
        assertProtected("", external);
    }

    @Test
    void shouldProtectANodeWhoseLoginIsInFlags() throws Exception {
        assertThat(file.load("", "-auth", "t").admin().needsLogin()).isTrue();
        assertThat(file.load("", "-tlscert", "a", "-tlskey", "b", "-tlsverify")
                        .admin()
                        .needsLogin())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            authorization { timeout: 3 }      | ''
            tls { cert_file: a, key_file: b } | ''
            ''                                | nats_server_url: nats
            """)
    void shouldAskForNothingWithoutLogins(String top, String streaming) throws Exception {
        assertThat(file.load(CLUSTER.formatted(top, streaming, "")).admin().needsLogin())
                .isFalse();
    }

    @Test
    void shouldNotMakeAClientAnAdministrator() throws Exception {
        Authenticator admins =
                file.load("authorization { user: a, password: b }").admin().httpAdmins();

        assertThat(admins.hasUsers()).isFalse();
    }

    @Test
    void shouldNeverShowThePasswordOfAnAdministrator() throws Exception {
        NodeConfig config = file.load("http_admins: [{ user: ann, password: hidden }]");

        assertThat(config.report().effective()).contains("http_admins: [{ user: \"ann\", password: \"********\" }]");
        assertThat(config.gateway().authenticator().hasUsers()).isFalse();
        assertThat(file.problems("http_admins: hidden"))
                .singleElement()
                .asString()
                .doesNotContain("hidden");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ user: a }",
                "{ password: b }",
                "{ user: \"a:b\", password: b }",
                "{ user: a, password: \"\" }",
                "{ user: a, password: b, permissions { publish: x } }",
                "{ user: a, password: b }, { user: a, password: c }"
            })
    void shouldRefuseAnAdministratorThatIsProbablyMisconfigured(String entries) {
        assertThat(file.problems("http_admins: [" + entries + "]"))
                .singleElement()
                .asString()
                .contains("http_admins");
    }

    @Test
    void shouldNotOpenAdministrationByAReload() {
        assertThat(new AdminConfig(true, Authenticator.OPEN)
                        .reloaded(AdminConfig.OPEN)
                        .needsLogin())
                .isTrue();
    }
}
