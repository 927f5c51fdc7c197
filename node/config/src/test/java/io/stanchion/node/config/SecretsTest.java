package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.node.config.security.AccountsType;
import io.stanchion.node.config.settings.Setting;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.settings.SettingDefinitions;
import io.stanchion.node.config.settings.UnsupportedSetting;
import io.stanchion.node.config.settings.UnsupportedSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A secret never appears in an error, a warning or the printed configuration, wherever it is written. */
@InSuite(Suite.SECURITY)
class SecretsTest {
    private static final String SECRET = "hush40417";

    /** Valid, invalid and unusual ways to write a secret. */
    private static final List<String> WAYS = List.of(
            "SECRET",
            "\"SECRET\"",
            "'SECRET'",
            "\"SECRET",
            "40417SECRET",
            "$SECRET",
            "$OURS",
            "$LIST",
            "$BLOCK",
            "[SECRET]",
            "{ SECRET }",
            "{ SECRET: SECRET }",
            "(SECRET",
            "a SECRET",
            "a,SECRET",
            "a;SECRET",
            "a;SECRET: b",
            "a;SECRET {",
            "a]SECRET",
            "\"a\\SECRET\"",
            "\nSECRET",
            "nats://me:SECRET@127.0.0.1:4222",
            "\"nats://me:SECRET@127.0.0.1:4222\"",
            "\"nats://me:a SECRET b@127.0.0.1:4222\"",
            "\"nats://me:a,SECRET@127.0.0.1:4222\"",
            "\"http://me:SECRET@127.0.0.1\"",
            "\"nats://SECRET@127.0.0.1\"",
            "\"nats://me:SECRET/@127.0.0.1:x\"");

    /** The ways in which a list of accounts names them. */
    private static final List<String> LISTS = List.of("$LIST", "[SECRET]");

    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void setUp() {
        file = ConfigFile.in(directory)
                .with(Map.of("OURS", SECRET, "LIST", "[" + SECRET + "]", "BLOCK", "{ a: " + SECRET + " }"));
    }

    /** A host is no secret, nor is the name of an account. */
    private static List<String> waysOf(Setting<?> setting) {
        return WAYS.stream()
                .filter(way -> !setting.type().expected().startsWith("URLs") || way.contains("@"))
                .filter(way -> !(setting.type() instanceof AccountsType) || !LISTS.contains(way))
                .toList();
    }

    static Stream<Setting<?>> secrets() {
        return Stream.concat(
                        SettingDefinitions.ALL.stream(),
                        UnsupportedSettings.all().stream().map(UnsupportedSetting::setting))
                .filter(Setting::mayHoldSecret);
    }

    static Stream<Setting<?>> all() {
        return Stream.concat(
                SettingDefinitions.ALL.stream(),
                UnsupportedSettings.all().stream().map(UnsupportedSetting::setting));
    }

    @Test
    void shouldKnowWhichSettingsAreSecret() {
        assertThat(SettingDefinitions.ALL.stream()
                        .filter(Setting::isSecret)
                        .flatMap(setting -> setting.names().stream()))
                .containsExactlyInAnyOrder(
                        "authorization",
                        "accounts",
                        "http_admins",
                        "authorization", // of websocket
                        "authentication",
                        "authorization", // of mqtt
                        "authentication",
                        "default_sentinel",
                        "key",
                        "ek",
                        "encryption_key", // of jetstream
                        "nats_server_url",
                        "nats_server",
                        "ns",
                        "password",
                        "pass",
                        "token",
                        "ft_secret",
                        "access_key_id",
                        "secret_access_key",
                        "source", // of sql
                        "source", // of sql_mirror
                        "encryption_key",
                        "secret",
                        "authorization", // of leafnodes
                        "remotes",
                        "authorization", // of gateway
                        "gateways",
                        "authorization", // of routes
                        "routes");
    }

    @ParameterizedTest
    @MethodSource("secrets")
    void shouldHideWhateverIsWrittenInAFile(Setting<?> setting) throws Exception {
        for (String name :
                setting.names().subList(0, Math.min(1, setting.names().size()))) {
            for (String way : waysOf(setting)) {
                String entry = name + ": " + way.replace("SECRET", SECRET);
                assertHidden(inBlock(setting, entry + "\n"));
                assertHidden(inBlock(setting, entry));
                assertHidden(inBlock(setting, "x" + entry + "\n")); // an unknown key
            }
        }
    }

    /** A URL with a login may stand anywhere by mistake. */
    @ParameterizedTest
    @MethodSource("all")
    void shouldHideTheLoginOfAUrlInAnySetting(Setting<?> setting) throws Exception {
        for (String name :
                setting.names().subList(0, Math.min(1, setting.names().size()))) {
            for (String url : List.of("nats://me:" + SECRET + "@h:1", "\"nats://me:a " + SECRET + " b@h:1/x\"")) {
                String text = inBlock(setting, name + ": " + url);
                assertThat(String.join("\n", file.problems(text))).as(text).doesNotContain(SECRET);
                text = inBlock(setting, name + ": [" + url + "]");
                assertThat(String.join("\n", file.problems(text))).as(text).doesNotContain(SECRET);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("secrets")
    void shouldHideWhateverIsWrittenBehindAFlag(Setting<?> setting) throws Exception {
        for (String flag : setting.flags()) {
            for (String way : waysOf(setting)) {
                String text = way.replace("SECRET", SECRET);
                assertHidden("", "-" + flag, text);
                assertHidden("", "-" + flag + "=" + text);
                assertHidden("", "-" + flag, "a", text); // without quotes a shell makes two words of one
                assertHidden("", "-" + flag, "a", "-" + SECRET);
                assertHidden("", "-x" + flag, text);
                assertHidden("", "-x" + flag + "=" + text);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { token: WAY }",
                "accounts { A { users: [ { user: me, password: WAY } ] } }",
                "accounts { A { users: [ { nkey: WAY } ], nkey: WAY } }",
                "authorization { user: me, password: WAY }",
                "authorization { password: WAY\n user: me }",
                "authorization { users: [ { user: me, password: WAY } ] }",
                "authorization { users: [ { password: WAY, user: me, permissions { publish: a } } ] }",
                "authorization { users: [ { nkey: WAY } ], timeout: WAY }",
                "leafnodes { port: 1, authorization { users: [ { user: me, password: WAY } ] } }",
                "leafnodes { remotes: [ { url: h, nkey: WAY } ] }",
                "gateway { name: g, port: 1, authorization { user: me, password: WAY } }"
            })
    void shouldHideTheSecretsOfClients(String block) throws Exception {
        for (String way : WAYS) {
            assertHidden(block.replace("WAY", way.replace("SECRET", SECRET)));
        }
    }

    @Test
    void shouldHideAnIncludedSecret() throws Exception {
        for (String text : List.of(SECRET, SECRET + "\n", SECRET + "=", "{" + SECRET, "\"" + SECRET)) {
            Files.writeString(directory.resolve("secret"), text);
            assertHidden("streaming { password: include secret }");
            assertHidden("streaming { include secret }");
            assertHidden("include secret");
        }
    }

    @Test
    void shouldHideTheKeyInTheEnvironment() throws Exception {
        file = file.with(Map.of("NATS_STREAMING_ENCRYPTION_KEY", SECRET));
        assertHidden("streaming { encrypt: true }");
        assertHidden("streaming { encrypt: maybe, dri: 5 }");
        assertThat(file.load("streaming { encrypt: true }").report().effective())
                .contains("  encryption_key: \"********\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3c@r3t", "40417", "1e5", "true", "30m", "a:b/c?d#e%f", "ü"})
    void shouldConnectWithThePasswordAsItIsWritten(String password) throws Exception {
        ExternalNatsConfig inUrl = file.load("streaming { ns: \"nats://app:" + password + "@127.0.0.1:4222\" }")
                .streaming()
                .external();
        assertThat(inUrl.shownUrls()).isEqualTo("nats://127.0.0.1:4222");
        ExternalNatsConfig alone = file.load("streaming { ns: a, user: app, password: " + password + " }")
                .streaming()
                .external();
        assertThat(alone.login().password()).isEqualTo(password);
    }

    @Test
    void shouldRefuseTheStarsThatItShowsItself() throws Exception {
        List<String> shown =
                file.load("streaming { ns: a, password: x }").report().effective();
        assertThat(file.problems(String.join("\n", shown)))
                .singleElement()
                .asString()
                .endsWith("these stars stand for a secret that was not shown; write the secret itself");
    }

    /** A reload compares what the settings hold: a new password needs a restart, and the log says so. */
    @Test
    void shouldDistinguishOneSecretFromAnother() throws Exception {
        Object one = file.load("streaming { ns: a, password: x }")
                .report()
                .settings()
                .get("streaming.password");
        Object other = file.load("streaming { ns: a, password: y }")
                .report()
                .settings()
                .get("streaming.password");
        assertThat(one).isNotEqualTo(other).hasToString(String.valueOf(other));
    }

    private static String inBlock(Setting<?> setting, String entry) {
        List<String> path =
                new ArrayList<>(Arrays.asList(setting.section().path().split("\\.", -1)));
        path.removeIf(String::isEmpty);
        String opened = path.stream().map(block -> block + " { ").reduce("", String::concat);
        return opened
                + (setting.section() == Section.ROUTES ? "nats_routes: true, port: 1\n" : "")
                + entry
                + " }".repeat(path.size());
    }

    private void assertHidden(String text, String... flags) throws IOException {
        String what = text + " " + List.of(flags);
        try {
            NodeConfig config = file.load(text, flags);
            assertThat(String.join("\n", config.report().effective())).as(what).doesNotContain(SECRET);
            assertThat(config.report().warnings().toString()).as(what).doesNotContain(SECRET);
            assertThat(config.report().settings().toString()).as(what).doesNotContain(SECRET);
            assertThat(config.toString()).as(what).doesNotContain(SECRET);
        } catch (InvalidConfigException e) {
            assertThat(e.getMessage()).as(what).doesNotContain(SECRET);
        }
    }
}
