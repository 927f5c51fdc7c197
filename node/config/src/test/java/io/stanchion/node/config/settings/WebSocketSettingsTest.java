package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ReloadScope;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The block {@code websocket}. */
class WebSocketSettingsTest {
    private static final String USERS =
            "authorization { users: [{user: ann, password: pw}, {user: bob, password: pw}] }\n";

    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void setUp() {
        file = ConfigFile.in(directory);
    }

    @Test
    void shouldReadAllThatItShows() throws Exception {
        String text = """
                websocket {
                  listen: "10.0.0.1:8080"
                  tls { cert_file: c.pem, key_file: k.pem, verify: true }
                  allowed_origins: ["https://app.example", "http://localhost:3000/"]
                  compression: true
                  handshake_timeout: 5
                  username_cookie: u
                  headers { X-A: "1", X-B: two }
                  authorization { user: web, password: secret, timeout: 3 }
                }
                """;
        NodeConfig config = file.load(text);
        WebSocketConfig web = config.gateway().webSocket();
        assertThat(web.host() + ":" + web.port()).isEqualTo("10.0.0.1:8080");
        assertThat(web.handshake().origins()).hasToString("[https://app.example, http://localhost:3000]");
        assertThat(web.handshake().timeoutMillis()).isEqualTo(5_000);
        assertThat(web.handshake().cookies().user()).isEqualTo("u");
        assertThat(config.report().warnings()).isEmpty();

        String shown = String.join("\n", config.report().effective()).replace("********", "secret");
        assertThat(file.load(shown).gateway().webSocket()).isEqualTo(web);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            port: 80 | needs a certificate
            port: 4222, no_tls: true | 4222 is the port for clients already; choose another
            port: 8222, no_tls: true | 8222 is the port for WebSockets already; choose another
            port: 80, no_tls: true, no_auth_user: eve | there is no such user in authorization
            port: 80, no_tls: true, origins: app.example | must be the address of a web site
            port: 80, no_tls: true, headers { Upgrade: x } | this server sets upgrade itself; remove it
            port: 80, no_tls: true, jwt_cookie: x | needs an operator
            port: 80, no_tls: true, same_orign: true | did you mean same_origin?
            """)
    void shouldRefuseWhatMakesNoSense(String settings, String reason) {
        assertThat(file.problems(USERS + "http_port: 8222\nwebsocket { " + settings + " }"))
                .singleElement()
                .asString()
                .contains(reason);
    }

    @Test
    void shouldWarnOfCookiesThatEveryPageCanUse() throws Exception {
        String cookie = "websocket { port: 80, no_tls: true, token_cookie: t";

        assertThat(file.load(cookie + " }").report().warnings())
                .singleElement()
                .asString()
                .contains("websocket.token_cookie: browsers send cookies");
        assertThat(file.load(cookie + ", same_origin: true }").report().warnings())
                .isEmpty();
    }

    @Test
    void shouldHaveTheLoginsOfAllClientsOrItsOwn() throws Exception {
        assertThat(authenticator("")).isNull();

        Authenticator forNobody = Objects.requireNonNull(authenticator(", no_auth_user: bob"));
        assertThat(Objects.requireNonNull(forNobody.beforeConnect()).name()).isEqualTo("bob");
        assertThat(forNobody.find(new Credentials("ann", "pw", "", "", ""), "")).isNotNull();

        Authenticator own = Objects.requireNonNull(authenticator(", authorization { user: web, password: pw }"));
        assertThat(own.find(new Credentials("web", "pw", "", "", ""), "")).isNotNull();
        assertThat(own.find(new Credentials("ann", "pw", "", "", ""), "")).isNull();
    }

    private Authenticator authenticator(String settings) throws Exception {
        return file.load(USERS + "websocket { port: 80, no_tls: true" + settings + " }")
                .gateway()
                .webSocket()
                .authenticator();
    }

    @Test
    void shouldReportWhatAReloadCanChange() throws Exception {
        var settings =
                file.load("websocket { port: 80, no_tls: true }").report().settings();

        for (String key : List.of("websocket.port", "websocket.host")) {
            assertThat(Objects.requireNonNull(settings.get(key)).reloadScope()).isEqualTo(ReloadScope.RESTART);
        }
        assertThat(Objects.requireNonNull(settings.get("websocket.same_origin")).reloadScope())
                .isEqualTo(ReloadScope.WEBSOCKET);
    }
}
