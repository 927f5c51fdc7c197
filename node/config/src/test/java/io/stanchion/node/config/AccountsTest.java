package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.Import.Responses;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.node.config.security.MappingsType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The account settings: which user is in which account, and which accounts have streaming. */
class AccountsTest {
    private static final String TWO = """
            accounts {
              SHOP { users: [{ user: ann, password: pw }], default_permissions { publish: "orders.>" } }
              STORE: { users: [{ user: bob, password: pw }] }
            }
            """;

    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void setUp() {
        file = ConfigFile.in(directory);
    }

    private static User login(NodeConfig config, String user) {
        return config.gateway().authenticator().find(new Credentials(user, "pw", "", "", ""), "");
    }

    @Test
    void shouldPutUsersIntoTheirAccounts() throws Exception {
        NodeConfig config = file.load(TWO + "authorization { users: [{ user: eve, password: pw }] }");

        assertThat(login(config, "ann").account()).isEqualTo("SHOP");
        assertThat(login(config, "bob").account()).isEqualTo("STORE");
        assertThat(login(config, "eve").account()).isEqualTo("$G");
        assertThat(login(config, "ann").permissions().publish().permits(Subject.of("a")))
                .isFalse();
        assertThat(login(config, "bob").permissions().publish().permits(Subject.of("a")))
                .isTrue();
        assertThat(config.accounts().rules()).containsOnlyKeys("SHOP", "STORE");
        assertThat(config.accounts().system()).isEqualTo("$SYS");
        assertThat(config.accounts().streaming()).isEqualTo("$G");
        assertThat(String.join("\n", config.report().effective()))
                .contains("\"SHOP\": { users:")
                .doesNotContain("pw");
    }

    @Test
    void shouldTakeAListOfNamesAndKeysThatAreVariables() throws Exception {
        assertThat(file.load("accounts: [A, B]").accounts().rules()).containsOnlyKeys("A", "B");
        String text = """
                accounts {
                  READ = { subscribe: ">", publish { deny: ">" } }
                  A { users: [{ user: ann, password: pw, permissions: $READ }] }
                }
                """;
        assertThat(login(file.load(text), "ann").permissions().publish().permits(Subject.of("a")))
                .isFalse();
    }

    /** The account that imports may come first, and both may share with each other. */
    @Test
    void shouldUnderstandWhatAccountsShare() throws Exception {
        String text = """
                accounts {
                  SHOP {
                    imports: [
                      { stream: { account: NEWS, subject: "news.*.new" }, prefix: "from" }
                      { stream: { account: NEWS, subject: "special" } }
                      { service: { account: NEWS, subject: "ask.*.*" }, to: "news.$2.$1", share: true }
                    ]
                    exports: [ { service: "buy", accounts: [NEWS] } ]
                    limits: { max_connections: 5, max_subs: -1, max_payload: 1KB }
                  }
                  NEWS {
                    exports: [
                      { stream: "news.>" }, { stream: special, accounts: [SHOP] }
                      { service: "ask.>", response_type: stream, response_threshold: "5s" }
                    ]
                    imports: [ { service: { account: SHOP, subject: buy } } ]
                  }
                }
                """;
        NodeConfig config = file.load(text);
        AccountLimitsAndImports shop = config.accounts().rules().get("SHOP");

        assertThat(shop.limits()).isEqualTo(new AccountLimitsAndImports.Limits(5, Integer.MAX_VALUE, 1024));
        assertThat(shop.imports())
                .containsExactly(
                        imported(Kind.STREAM, "news.*.new", "from.news.*.new", Responses.DEFAULT),
                        imported(Kind.STREAM, "special", "special", Responses.DEFAULT),
                        imported(Kind.SERVICE, "ask.*.*", "news.$2.$1", new Responses(false, 5_000, true)));
        assertThat(file.load(String.join("\n", config.report().effective())).accounts())
                .isEqualTo(config.accounts());
    }

    private static Import imported(Kind kind, String subject, String local, Responses responses) {
        return new Import(kind, "NEWS", SubjectMapping.of(subject, local), responses);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stream: "a"                          | stream: { account: C, subject: "a" }               | no account of this name
            stream: "a"                          | stream: { account: B, subject: "b" }               | does not export this subject
            stream: "a"                          | service: { account: B, subject: "a" }              | does not export this subject
            stream: "a", accounts: [B]           | stream: { account: B, subject: "a" }               | does not export this subject
            stream: "a.*", account_token_position: 2 | stream: { account: B, subject: "a.x" }         | does not export this subject
            stream: "a"                          | stream: { account: B, subject: "a" }, prefix: x, to: y | without to
            stream: "a.*"                        | stream: { account: B, subject: "a.*" }, to: "b"    | same wildcards
            stream: "a"                          | stream: { account: B }                             | an account and a subject
            stream: "a"                          | strem: { account: B }                              | known are
            stream: "a", latency: x              | stream: { account: B, subject: "a" }               | only for a service
            service: "a", latency: "x.*"         | service: { account: B, subject: "a" }              | without wildcards
            service: "a", latency { subject: x, sampling: 0 } | service: { account: B, subject: "a" } | from 1 to 100
            service: "a", response_type: many    | service: { account: B, subject: "a" }              | must be single
            """)
    void shouldSayWhatIsWrongWithWhatAccountsShare(String exported, String imported, String message) {
        String text = "accounts { A { imports: [{ " + imported + " }] }, B { exports: [{ " + exported + " }] } }";
        assertThat(file.problems(text))
                .anySatisfy(problem -> assertThat(problem).contains(message));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "a..b": c                                              | the source is not a subject
            "a.*": "b.*"                                           | write {{wildcard(1)}}
            "a.>": b                                               | a final >
            a: "{{shuffle(1)}}"                                    | unknown function
            a: { destination: b }                                  | a destination and a weight
            a: [b]                                                 | must be a block
            a: [{ dest: b, weight: 60% }, { dest: c, weight: 41 }] | must add up
            """)
    void shouldSayWhatIsWrongWithAMapping(String mapping, String message) {
        assertThat(file.problems("mappings { " + mapping + " }"))
                .singleElement()
                .asString()
                .contains(message);
        assertThat(file.problems("accounts { A { maps { " + mapping + " } } }"))
                .singleElement()
                .asString()
                .contains(message);
    }

    @Test
    void shouldReadMappingsAsTheChartWritesThem() throws Exception {
        String json = "mappings: {'a.*.>':'b.{{partition(3,1)}}.$1.>','q':[{'destination':'q.v2','weight':10}]}";
        List<WeightedMapping> read =
                file.load(json.replace('\'', '"')).accounts().rules().get("$G").mappings();
        NodeConfig again = file.load("maps " + new MappingsType().show(read));

        assertThat(again.accounts().rules().get("$G").mappings()).hasSize(2).isEqualTo(read);
    }

    @Test
    void shouldRefuseRequestsThatWouldGoRoundInACircle() {
        String text = """
                accounts {
                  A { exports: [{ service: ">" }], imports: [{ service: { account: B, subject: "x.*" }, to: "y.*" }] }
                  B { exports: [{ service: ">" }], imports: [{ service: { account: A, subject: "%s" }, to: "x.>" }] }
                }
                """;
        assertThat(file.problems(text.formatted("y.>"))).hasSize(2).allMatch(problem -> problem.contains("come back"));
    }

    @Test
    void shouldLetClientsWithoutALoginIntoAnAccount() throws Exception {
        Authenticator authenticator =
                file.load(TWO + "no_auth_user: ann").gateway().authenticator();

        assertThat(authenticator.beforeConnect().account()).isEqualTo("SHOP");
        assertThat(authenticator.isRequired()).isFalse();
    }

    /** Otherwise an operator's login would lock out all clients. */
    @Test
    void shouldAcceptAnonymousClientsIfOnlyTheSystemAccountHasUsers() throws Exception {
        Authenticator authenticator = file.load("accounts { $SYS { users: [{ user: root, password: pw }] } }")
                .gateway()
                .authenticator();

        assertThat(authenticator.beforeConnect()).isEqualTo(User.ANONYMOUS);
        assertThat(authenticator.isRequired()).isTrue();
        assertThat(authenticator
                        .find(new Credentials("root", "pw", "", "", ""), "")
                        .account())
                .isEqualTo("$SYS");
        assertThat(authenticator.find(new Credentials("root", "no", "", "", ""), ""))
                .isNull();
        assertThat(authenticator.find(new Credentials("eve", "pw", "", "", ""), ""))
                .isNull();
        assertThat(file.load(TWO).gateway().authenticator().beforeConnect()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accounts { $G { users: [] } }                                             | account of all users in authorization
            accounts: [$G]                                                            | neither an earlier key
            accounts: ["$G"]                                                          | account of all users in authorization
            accounts: [A, A]                                                          | twice
            accounts: yes                                                             | must be a block
            accounts { A: yes }                                                       | must be a block
            accounts { A { users: [{ user: a, password: b }] }, B { users: [{ user: a, password: c }] } } | of the same name
            accounts { A { users: [{ pass: a }] } }                                   | a name and a password
            accounts { A { usrs: [] } }                                               | known are
            accounts { A { nkey: UABC } }                                             | begins with A
            accounts { A { jetstream: perhaps } }                                     | must be enabled, disabled
            accounts { A { users: [{ user: a, password: b }] } }, authorization { token: x } | beside the users of accounts
            accounts { A { users: [{ user: a, password: b }] } }, authorization { user: c, password: x } | beside the users of accounts
            accounts { A { users: [{ user: a, password: b }] } }, authorization { users: [{ user: a, password: x }] } | the name of a user in accounts
            accounts { A {} }, system_account: B                                      | there is no such account
            system_account: "$G"                                                      | choose another
            streaming { account: B }                                                  | there is no such account
            streaming { account: "$G", more_accounts: B }                             | there is no such account
            accounts { A {} }, streaming { more_accounts: A }                         | without this setting, it is $G
            accounts { A {} }, streaming { account: A, more_accounts: A }           | has streaming anyway
            accounts { "A.b" {} }, streaming { account: "$G", more_accounts: "A.b" }               | without blanks, dots
            accounts { A {} }, streaming { nats_server: "nats://h:4222", more_accounts: A } | remove one of the two
            """)
    void shouldSayWhatIsWrong(String text, String message) {
        assertThat(file.problems(text)).singleElement().asString().contains(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "streaming { account: STORE }",
                "streaming { username: bob, password: pw }",
                "no_auth_user: bob",
                "no_auth_user: ann, streaming { account: STORE }"
            })
    void shouldServeStreamingWhereItsLoginWouldBe(String text) throws Exception {
        NodeConfig config = file.load(TWO + text);

        assertThat(config.accounts().streaming()).isEqualTo("STORE");
        assertThat(config.report().warnings()).isEmpty();
    }

    @Test
    void shouldServeStreamingInSeveralAccounts() throws Exception {
        NodeConfig config = file.load(TWO + "streaming { account: SHOP, more_accounts: [STORE] }");

        assertThat(config.accounts().streaming()).isEqualTo("SHOP");
        assertThat(config.accounts().moreStreaming()).containsExactly("STORE");
        assertThat(file.load(TWO + "streaming { account: \"$G\", more_accounts: STORE }")
                        .report()
                        .warnings())
                .isEmpty();
    }

    @Test
    void shouldTakeTheLoginOfStreamingFromTheCommandLineToo() throws Exception {
        assertThat(file.load(TWO, "-user", "bob", "-pass", "pw").accounts().streaming())
                .isEqualTo("STORE");
    }

    @Test
    void shouldWarnIfNobodyCanUseStreaming() throws Exception {
        assertThat(file.load(TWO).report().warnings())
                .singleElement()
                .asString()
                .contains("streaming { account: NAME }");
    }
}
