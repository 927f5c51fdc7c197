package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.jetstream.PublishBatchLimits;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JetStream settings of nats-server, and the modes that cannot carry them. */
class JetStreamConfigTest {
    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void setUp() {
        file = ConfigFile.in(directory);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            port: 4222                    | false
            jetstream: disabled           | false
            jetstream { enabled: false }  | false
            jetstream: enabled            | true
            jetstream: true               | true
            jetstream {}                  | true
            """)
    void shouldBeOffUnlessTurnedOn(String text, boolean isOn) throws Exception {
        NodeConfig config = file.load(text);

        assertThat(config.jetStream().isOn()).isEqualTo(isOn);
        assertThat(config.gateway().jetStreamDomain()).isEqualTo(isOn ? "" : null);
    }

    @Test
    void shouldKeepItsDataBesideThatOfANatsServer() throws Exception {

        NodeConfig config = file.load(ProgramName.NATS_STREAMING_SERVER, "", "-js", "-sd", directory.toString());

        assertThat(config.store()).isEqualTo(NodeConfig.Store.FILE);
        assertThat(config.streaming().directory()).isEqualTo(directory.resolve("stanchion"));
        assertThat(config.jetStream().natsServerStore()).isEqualTo(directory.toString());
    }

    @Test
    void shouldKnowTheDefaultDirectoryOfANatsServer() throws Exception {
        NodeConfig config = file.with(Map.of("TMPDIR", directory.toString())).load("jetstream {}");

        assertThat(Path.of(config.jetStream().natsServerStore())).isEqualTo(directory.resolve("nats"));
        assertThat(config.jetStream().isStoreImplicit()).isTrue();
    }

    @Test
    void shouldPreferTheDirectoryOfTheChannels() throws Exception {
        NodeConfig config = file.load("jetstream { store_dir: other }", "-dir", directory.toString());

        assertThat(config.streaming().directory()).isEqualTo(directory);
        assertThat(config.report().warnings()).singleElement().asString().contains("store_dir: no effect here");
    }

    @Test
    void shouldReadTheLimitsOfBatches() throws Exception {
        NodeConfig config = file.load(
                "jetstream { limits { batch { max_inflight_per_stream: 1, max_inflight_total: 2, max_msgs: 3, timeout: 4s } } }");

        assertThat(config.jetStream().batchLimits()).isEqualTo(new PublishBatchLimits(1, 2, 3, 4_000));
    }

    @Test
    void shouldReadTheLimitsOfTheServerAndOfAccounts() throws Exception {
        JetStreamSettings settings = file.load("""
                jetstream { domain: east, max_mem_store: 1GB, limits { max_ack_pending: 7, duplicate_window: 1s } }
                accounts { B { jetstream { max_mem: 0, max_streams: 10, max_consumers: 0 } }, A { jetstream: enabled }, C {} }
                """).jetStream().settings();

        assertThat(settings)
                .isEqualTo(JetStreamSettings.newBuilder()
                        .setEnabled(true)
                        .setDomain("east")
                        .setHomeAccount("$G")
                        .setMaxMemoryBytes(1 << 30)
                        .setMaxAckPending(7)
                        .setMaxDuplicateWindowNanos(1_000_000_000)
                        .addAccounts(AccountLimits.UNLIMITED.toBuilder().setAccount("A"))
                        .addAccounts(AccountLimits.UNLIMITED.toBuilder()
                                .setAccount("B")
                                .setMaxMemory(0)
                                .setMaxStreams(10))
                        .build());
    }

    @Test
    void shouldGiveJetStreamToTheGlobalAccountIfThereIsOnlyTheSystemAccountBesideIt() throws Exception {
        NodeConfig config = file.load("jetstream {}, accounts { SYS {} }, system_account: SYS");

        assertThat(config.jetStream().settings().getAccountsList())
                .extracting(JetStreamAccountLimits::getAccount)
                .containsExactly("$G");
    }

    @Test
    void shouldPrintSettingsThatCanBeReadAgain() throws Exception {
        NodeConfig config = file.load(
                "jetstream { max_file: 1MB }, accounts { A { jetstream { max_streams: 2, max_bytes_required: true } } }");

        assertThat(file.load(String.join("\n", config.report().effective())).jetStream())
                .isEqualTo(config.jetStream());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            streaming { nats_server_url: "nats://x:4222" }                        | an external one is configured
            streaming { store: SQL, sql { driver: postgres, source: "dbname=x" } } | cannot be stored in an SQL database
            streaming { partitioning: true, store_limits { channels { a: {} } } } | cannot be partitioned
            cluster { name: c, port: 6222, nats_routes: true }                    | remove nats_routes
            accounts { SYS { jetstream: enabled } }, system_account: SYS          | the system account cannot have JetStream
            """)
    void shouldRefuseWhatCannotCarryStreams(String text, String reason) {
        assertThat(file.problems(text, "-js")).anyMatch(problem -> problem.contains(reason));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jetstream { expose: "a..b" }                | is neither a channel nor a pattern
            jetstream { expose: "_INBOX.>" }            | cannot be exposed
            jetstream { expose: "LAB/a" }               | is in an account without streaming
            jetstream { expose: a }, accounts { A {} }  | which has no JetStream
            """)
    void shouldRefuseAPatternThatCanExposeNothing(String text, String reason) {
        assertThat(file.problems(text)).anyMatch(problem -> problem.contains(reason));
    }

    @ParameterizedTest
    @CsvSource({"'', ONLY_ACCOUNT", "allow_step_down: true, ANY_ACCOUNT", "allow_step_down: false, NO_ACCOUNT"})
    void shouldReadWhoMayAskForAStepDown(String setting, JetStreamConfig.StepDown expected) throws Exception {
        assertThat(file.load("jetstream { " + setting + " }").jetStream().stepDown())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            port: 4222                                     | -D        | true
            port: 4222                                     | -js       | false
            jetstream { store_dir: d }                     | -auth=x   | false
            jetstream {}                                   | -dir=d    | false
            jetstream {}                                   | -cid=shop | true
            jetstream { expose: a }                        | -D        | true
            jetstream {}, streaming {}                     | -D        | true
            jetstream {}, streaming { serve_links: false } | -D        | false
            """)
    void shouldOfferStreamingToLinksUnlessOnlyJetStreamIsConfigured(String text, String flag, boolean isOffered)
            throws Exception {
        assertThat(file.load(text, flag).streaming().servesLinks()).isEqualTo(isOffered);
    }

    /** Its leaf nodes with permissions then learn all inboxes, as from a nats-server. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                                  | true
            authorization { users: [{ user: a, password: p }] }                 | false
            authorization { users: [{ user: a, password: p }] }, streaming {}   | true
            """)
    void shouldOfferNoStreamingToTheLinksOfAHubWithUsersUnlessItIsConfigured(String text, boolean isOffered)
            throws Exception {
        assertThat(file.load("leafnodes { port: 7422 }\n" + text).streaming().servesLinks())
                .isEqualTo(isOffered);
    }

    @Test
    void shouldWarnOnceOfTheUsersWhoCanDoMoreThroughJetStream() throws Exception {
        String text = """
                jetstream { %s }
                authorization { users: [
                  { user: root, password: pw }
                  { user: ann, password: pw, permissions { publish: "$JS.API.>", subscribe: "_INBOX.>" } }
                  { user: bob, password: pw, permissions { subscribe { deny: salaries } } }
                  { user: worker, password: pw, permissions { publish: "$JS.API.CONSUMER.>", subscribe: "_INBOX.>" } }
                  { user: plain, password: pw, permissions { publish { deny: "$JS.>" }, subscribe: a } }
                ] }
                """;

        assertThat(file.load(text.formatted("")).report().warnings())
                .singleElement()
                .asString()
                .contains(": ann, bob, worker;", "strict_permissions");
        NodeConfig strict = file.load(text.formatted("strict_permissions: true"));
        assertThat(strict.report().warnings()).isEmpty();
    }

    @Test
    void shouldEncryptWithTheKeyOfJetStream() throws Exception {
        NodeConfig config = file.load("jetstream { key: sesame }");

        assertThat(config.streaming().encryption().passphrase()).isEqualTo("sesame");
        assertThat(config.streaming().servesLinks()).isFalse();
        assertThat(config.report().effective()).noneMatch(line -> line.contains("sesame"));
    }

    @Test
    void shouldPrintDefaultDomainsThatCanBeReadAgain() throws Exception {
        NodeConfig config = file.load("accounts { A {} }, default_js_domain { A: hub, '$G': '' }");

        NodeConfig again = file.load(String.join("\n", config.report().effective()));

        assertThat(again.jetStream().defaultDomains()).isEqualTo(Map.of("A", "hub", "$G", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jetstream { key: a }, streaming { encryption_key: b } | one key encrypts all data
            default_js_domain { A: hub }                          | there is no account A
            default_js_domain { "$SYS": hub }                     | the system account
            default_js_domain { "$G": API }                       | one token other than
            default_js_domain { "$G": "a.b" }                     | one token other than
            """)
    void shouldRefuseAnUnusableKeyOrDefaultDomain(String text, String reason) {
        assertThat(file.problems(text)).singleElement().asString().contains(reason);
    }

    @Test
    void shouldReadRulesForDeadLetters() throws Exception {
        assertThat(file.load(
                                "jetstream { dead_letters: [{ consumer: audit, to: \"\" }, { account: A, stream: \"ORD*\" }] }")
                        .jetStream()
                        .deadLetters())
                .containsExactly(
                        new JetStreamConfig.DeadLetterRule("*", "*", "audit", ""),
                        new JetStreamConfig.DeadLetterRule("A", "ORD*", "*", "dead.>"));
        assertThatThrownBy(() -> file.load("jetstream { dead_letters: [{ to: \"a.*\" }] }"))
                .hasMessageContaining("without wildcards");
    }
}
