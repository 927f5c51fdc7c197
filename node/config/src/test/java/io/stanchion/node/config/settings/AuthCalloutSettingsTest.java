package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.wire.Credentials;
import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The block {@code auth_callout}, and {@code default_sentinel}. */
class AuthCalloutSettingsTest {
    @TempDir
    private Path directory;

    private static String expand(String text) throws Exception {
        TestOperator operator = new TestOperator();
        return text.replace("SERVICE", "issuer: " + operator.accountId() + ", auth_users: [auth]")
                .replace("OPERATOR", "operator: " + operator.operatorJwt("") + ", resolver: MEMORY");
    }

    @Test
    void shouldLeaveNoPortOpenWithoutUsers() throws Exception {
        NodeConfig config = ConfigFile.in(directory)
                .load(
                        expand(
                                "authorization { auth_callout { SERVICE } }\nwebsocket { port: 7422, no_tls: true, authorization { user: web, password: pw } }"));

        assertThat(config.gateway().authenticator().find(Credentials.NONE, "")).isNull();
        assertThat(config.gateway().webSocket().authenticator().find(new Credentials("web", "pw", "", "", ""), ""))
                .isNull();
        assertThat(config.admin().needsLogin()).isTrue();
        assertThat(config.report().warnings()).anyMatch(warning -> warning.contains("none of auth_users"));
    }

    @Test
    void shouldKeepTheServiceBesideTheUserOfTheCommandLine() throws Exception {
        NodeConfig config = ConfigFile.in(directory)
                .load(expand("authorization { auth_callout { SERVICE } }"), "-user", "auth", "-pass", "pw");

        assertThat(config.gateway().authenticator().callout()).isNotNull();
        assertThat(config.report().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            authorization { auth_callout { SERVICE, account: X } }            | there is no account X
            authorization { auth_callout { SERVICE, allowed_accounts: [X] } } | there is no account X
            authorization { auth_callout { SERVICE, xkey: X } }               | public curve key
            websocket { authorization { auth_callout { SERVICE } } }          | applies to all ports
            OPERATOR, authorization { auth_callout { SERVICE } }              | cannot be combined with an operator
            default_sentinel: x                                               | needs an operator
            OPERATOR, default_sentinel: x                                     | must be the JWT of a user
            """)
    void shouldSayWhatIsWrong(String text, String message) throws Exception {
        assertThat(ConfigFile.in(directory).problems(expand(text)))
                .singleElement()
                .asString()
                .contains(message);
    }

    @Test
    void shouldRequireTheProxyOfTheBlockFromClientsWithoutAConfiguredUser() throws Exception {
        NodeConfig config = ConfigFile.in(directory)
                .load(
                        expand(
                                "authorization { proxy_required: true, users: [{ user: auth, password: pw }], auth_callout { SERVICE } }"));

        assertThat(config.gateway()
                        .authenticator()
                        .delegate(Credentials.NONE, null)
                        .requiresProxy())
                .isTrue();
    }
}
