package io.stanchion.node.config.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.node.config.ConfigFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The user settings, and which clients they admit. */
class AuthorizationTest {
    private static final Credentials NAME_ONLY = new Credentials("ann", "", "", "", "");
    private static final String MAPPING = "\ntls { cert_file: c, key_file: k, verify_and_map: true }";

    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void setUp() {
        file = ConfigFile.in(directory);
    }

    private User login(String text, String user, String password, String... flags) throws Exception {
        Authenticator authenticator = file.load(text, flags).gateway().authenticator();
        return authenticator.find(new Credentials(user, password, "", "", ""), "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { user: ann, password: pw }",
                "authorization { PASS: pw, users: [{ user: ann, password: $PASS }] }",
                "authorization { username: ann, pass: pw, timeout: 0.5 }",
                "authorization { users = [ { user: bob, pass: x }, { user: ann, password: pw } ] }",
                "authorization { users: [\n {user: ann, password: pw, allowed_connection_types: [STANDARD, websocket]}\n ] }",
                "authorization { user: ann, password: \"$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S\" }"
            })
    void shouldLetAUserIn(String text) throws Exception {
        String password = text.contains("$2a$") ? "foo" : "pw";

        assertThat(login(text, "ann", password)).isNotNull();
        assertThat(login(text, "ann", "wrong")).isNull();
    }

    @Test
    void shouldAllowAUserWithChannelPermissionsOnlyWhatIsWritten() throws Exception {
        String text = """
                authorization { users: [
                  { user: ann, password: pw, permissions { subscribe: news, channels { publish: "orders.*", client_ids: shop } } }
                  { user: bob, password: pw, permissions { channels { publish: [] } } }
                ] }""";

        Permissions ann = login(text, "ann", "pw").permissions();
        assertThat(ann.publish()).isEqualTo(SubjectRules.NONE);
        assertThat(ann.subscribe().permits(Subject.of("news"))).isTrue();
        assertThat(ann.channels().publish().permits(Subject.of("orders.eu"))).isTrue();
        assertThat(ann.channels().subscribe()).isEqualTo(SubjectRules.NONE);
        assertThat(ann.channels().allowsClientId("billing")).isFalse();
        Permissions bob = login(text, "bob", "pw").permissions();
        assertThat(bob.channels().publish()).isEqualTo(SubjectRules.NONE);
        assertThat(bob.channels().allowsClientId("billing")).isTrue();
    }

    /** A reload compares the reported settings. */
    @Test
    void shouldReportAChangeOfOnlyTheAllowedResponses() throws Exception {
        List<Object> reports = new ArrayList<>();
        for (String responses : List.of("false", "true", "{ max: 2 }", "{ max: 2, expires: \"1s\" }")) {
            String text =
                    "authorization { users: [{ user: ann, password: pw, permissions { publish: a, allow_responses: "
                            + responses + " } }] }";
            reports.add(file.load(text).report().settings().get("authorization"));
        }

        assertThat(reports).doesNotContainNull().doesNotHaveDuplicates();
    }

    @Test
    void shouldWarnOfPermissionsBesideAToken() throws Exception {
        String text = "authorization { token: t, default_permissions { publish: x } }";

        assertThat(file.load(text).gateway().authenticator().hasRestrictedUser())
                .isFalse();
        assertThat(file.load(text).report().warnings())
                .singleElement()
                .asString()
                .contains("may do everything");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", password: ''"})
    void shouldNeedNoPasswordForTheNoAuthUser(String password) throws Exception {
        String text = "no_auth_user: guest, authorization { users: [{ user: guest" + password + " }] }";

        assertThat(login(text, "", "").name()).isEqualTo("guest");
        assertThat(login(text, "guest", "").name()).isEqualTo("guest");
        assertThat(login(text, "guest", "pw")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{ allow: [] }"})
    void shouldWarnThatAnEmptyListRestrictsNothing(String rules) throws Exception {
        String text = "authorization { users: [{ user: ann, password: pw, permissions { publish: " + rules + " } }] }";

        assertThat(login(text, "ann", "pw").permissions().areAll()).isTrue();
        assertThat(file.load(text).report().warnings())
                .anyMatch(warning -> warning.contains("an empty list restricts nothing"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish: [], allow_responses: true",
                "publish: [], allow_responses: yes",
                "allow_responses { max: 2 }, pub { allow: [] }"
            })
    void shouldNotWarnOfAnEmptyListThatAllowsOnlyAnswers(String rules) throws Exception {
        String text = "authorization { users: [{ user: ann, password: pw, permissions { " + rules + " } }] }";

        assertThat(login(text, "ann", "pw").permissions().publish().allow()).isEmpty();
        assertThat(file.load(text).report().warnings()).noneMatch(warning -> warning.contains("an empty list"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"publish: [], allow_responses: false", "subscribe: [], allow_responses: true"})
    void shouldWarnOfAnEmptyListThatAnswersDoNotAffect(String rules) throws Exception {
        String text = "authorization { users: [{ user: ann, password: pw, permissions { " + rules + " } }] }";

        assertThat(file.load(text).report().warnings())
                .anyMatch(warning -> warning.contains("an empty list restricts nothing"));
    }

    @Test
    void shouldTakeTheUserOfTheCommandLine() throws Exception {
        assertThat(login("", "ann", "pw", "-user", "ann", "-pass", "pw")).isNotNull();
        assertThat(login("", "ann", "no", "-user", "ann", "-pass", "pw")).isNull();
        assertThat(login("authorization { user: bob, password: x }", "ann", "pw", "-user", "ann", "-pass", "pw"))
                .isNotNull();
        Authenticator withToken = file.load("", "-auth", "s3cr3t").gateway().authenticator();
        assertThat(withToken.find(new Credentials("", "", "s3cr3t", "", ""), ""))
                .isNotNull();
    }

    /** With an external NATS server, these flags are the login of this node. */
    @Test
    void shouldNotAskClientsForTheLoginAtAnotherServer() throws Exception {
        assertThat(file.load("", "-ns", "nats://127.0.0.1:4333", "-user", "ann", "-pass", "pw")
                        .gateway()
                        .authenticator()
                        .isRequired())
                .isFalse();
    }

    @Test
    void shouldApplyTheDefaultPermissionsToUsers() throws Exception {
        String text = """
                authorization {
                  default_permissions { publish: "a.*", subscribe { allow: ["b", "c q"], deny: "b.x" } }
                  users: [
                    { user: ann, password: pw }
                    { user: bob, password: pw, permissions { allow_responses { max: 5, expires: "1m" } } }
                  ]
                }""";
        Permissions ann = login(text, "ann", "pw").permissions();
        assertThat(ann.publish().permits(Subject.of("a.1"))).isTrue();
        assertThat(ann.publish().permits(Subject.of("b"))).isFalse();
        assertThat(ann.subscribe().permits(Subject.of("c"), Subject.of("q"))).isTrue();
        assertThat(ann.subscribe().permits(Subject.of("c"), Subject.of("r"))).isFalse();

        Permissions bob = login(text, "bob", "pw").permissions();
        assertThat(bob.responsesMax()).isEqualTo(5);
        assertThat(bob.responseMillis()).isEqualTo(60_000);
        assertThat(bob.publish().permits(Subject.of("a.1"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            authorization { password: pw }                           | must be set together
            authorization { token: x, user: ann, password: pw }      | remove one
            authorization { user: a, password: b, users: [{ user: c, password: d }] } | into the list users
            authorization { user: a, password: "", token: t }        | remove one
            authorization { users: { user: a } }                     | must be a list
            authorization { users: [{ user: a, password: b }, { user: a, password: c }] } | two users of this name
            authorization { users: [{ user: "" }] }                  | a name and a password, or an nkey
            authorization { users: [{ nkey: UABC }] }                | begins with U
            authorization { users: [{ user: a, password: b, permisions: {} }] } | known are user, username
            authorization { users: [{ user: a, password: b, permissions { publish: "a..b" } }] } | is not a subject
            authorization { users: [{ user: a, password: b, permissions { publish: "a q" } }] } | only a subscription
            authorization { users: [{ user: a, password: b, allowed_connection_types: [X] }] } | STANDARD
            authorization { user: a, password: "$2a$11$x" }          | bcrypt
            authorization { user: a, password: "" }                  | password: is empty
            authorization { token: "" }                              | token: is empty
            authorization { auth_callout { issuer: x, users: a } }   | auth_callout.issuer: must be
            authorization { user: a, password: b, timeout: -1 }      | at least 1ms
            no_auth_user: ann                                        | no such user
            """)
    void shouldSayWhatIsWrong(String text, String message) {
        assertThat(file.problems(text)).singleElement().asString().contains(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { users: [{ user: a, password: b }] }",
                "accounts { A { users: [{ user: a, password: b }] } }"
            })
    void shouldKeepAListBesideTheLoginOfTheCommandLine(String users) throws Exception {
        assertThat(login(users, "a", "b", "-user", "x", "-pass", "y")).isNotNull();
        assertThat(login(users, "x", "y", "-user", "x", "-pass", "y")).isNull();
        assertThat(file.load(users, "-user", "x").report().warnings())
                .anyMatch(line -> line.startsWith("-user: no effect"));

        assertThat(login(users, "a", "b", "-auth", "t")).isNotNull();
        assertThat(file.load(users, "-auth", "t")
                        .gateway()
                        .authenticator()
                        .find(new Credentials("", "", "t", "", ""), ""))
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { user: ann }",
                "authorization { users: [{ user: ann }] }",
                "accounts { A { users: [{ user: ann }] } }"
            })
    void shouldAdmitAUserByNameUnlessAnyPortMapsCertificates(String users) throws Exception {
        assertThat(login(users, "ann", "")).isNotNull();
        assertThat(login(users, "ann", "guess")).isNull();
        assertThat(login(users, "", "")).isNull();
        assertThat(file.load(users)
                        .gateway()
                        .authenticator()
                        .withoutGuest()
                        .find(new Credentials("ann", "", "", "", ""), ""))
                .isNull();

        for (String port : List.of(
                "%s", "websocket { port: 1, %s }", "jetstream {}, mqtt { port: 1, %s }", "leaf { port: 1, %s }")) {
            String mapping = port.formatted("tls { cert_file: c, key_file: k, verify_and_map: true }");
            assertThat(login(users + "\n" + mapping, "ann", "")).as(port).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"authorization { %s }", "accounts { A { %s } }"})
    void shouldRefuseAnEmptyPasswordUnlessTheUserNeedsNone(String block) throws Exception {
        String text = block.formatted("users: [{ user: ann, password: '' }]");

        assertThat(file.problems(text)).singleElement().asString().contains("password of ann is empty");
        assertThat(login(text + "\nno_auth_user: ann", "ann", "")).isNotNull();
        assertThat(login(text + MAPPING, "ann", "")).isNull();
    }

    @Test
    void shouldTellAnEmptyPasswordFlagFromAMissingOne() throws Exception {
        assertThat(file.problems("", "-user", "ann", "-pass", ""))
                .singleElement()
                .asString()
                .contains("password of ann is empty");
        assertThat(login("", "ann", "", "-user", "ann")).isNotNull();
    }

    @Test
    void shouldNeverAdmitAnAuthUserByName() throws Exception {
        String text =
                "authorization { users: [{ user: ann }], auth_callout { auth_users: [ann], issuer: ABMGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMC4H } }";

        assertThat(file.problems(text)).singleElement().asString().contains("ann is one of auth_users");
        assertThat(login(text + MAPPING, "ann", "")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"websocket { no_tls: true, %s }", "jetstream {}, mqtt { %s }"})
    void shouldAdmitAGuestByNameOnlyAtItsOwnPort(String port) throws Exception {
        GatewayConfig config = file.load(
                        "authorization { users: [{ user: ann }] }\n" + port.formatted("port: 1, no_auth_user: ann"))
                .gateway();
        Authenticator own = config.mqtt().isOn()
                ? config.mqtt().authenticator()
                : config.webSocket().authenticator();

        assertThat(own.find(NAME_ONLY, "")).isNotNull();
        assertThat(config.authenticator().find(NAME_ONLY, "")).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WEBSOCKET   | websocket { port: 1, %s }
            MQTT        | jetstream {}, mqtt { port: 1, %s }
            MQTT_WS     | jetstream {}, mqtt { port: 2 }, websocket { port: 1, %s }
            LEAFNODE    | leaf { port: 1, %s }
            LEAFNODE_WS | leaf { port: 2 }, websocket { port: 1, %s }
            """)
    void shouldNotLetANameBypassTheCertificatesOfAnotherPort(ConnectionType type, String port) throws Exception {
        String text = "authorization { users: [{ user: ann }] }, %s, " + port;
        String open = "tls { cert_file: c, key_file: k }";
        String verified = "tls { cert_file: c, key_file: k, verify: true, ca_file: ours }";
        ConnectionType plain = ConnectionType.STANDARD;

        assertThat(admitting(text.formatted(open, open))).contains(plain, type);
        assertThat(admitting(text.formatted(verified, verified))).contains(plain, type);
        assertThat(admitting(text.formatted(verified, open))).containsExactly(plain);
        assertThat(admitting(text.formatted(verified, verified.replace("ours", "theirs"))))
                .containsExactly(plain);
        assertThat(admitting(text.formatted(open, verified))).contains(type).doesNotContain(plain);
        assertThat(file.load(text.formatted(verified, open)).report().warnings())
                .anyMatch(line -> line.contains("ann has no password"));
    }

    private List<ConnectionType> admitting(String text) throws Exception {
        Authenticator common = file.load(text).gateway().authenticator();
        return Stream.of(ConnectionType.values())
                .filter(type -> common.forConnectionType(type).find(NAME_ONLY, "") != null)
                .toList();
    }
}
