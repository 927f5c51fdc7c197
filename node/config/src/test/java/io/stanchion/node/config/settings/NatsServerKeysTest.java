package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.testkit.Documents;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Every key of nats-server is effective, ignored with a warning, or refused with a remedy. */
class NatsServerKeysTest {
    private static final Path KEYS = Documents.ROOT.resolve("node/config/src/test/resources/nats-server-keys.txt");

    private ConfigFile file;

    @BeforeEach
    void setUp(@TempDir Path directory) {
        file = ConfigFile.in(directory);
    }

    static Stream<Arguments> blocks() {
        return Stream.of(Documents.text(KEYS).split("\n\n", -1)).skip(1).flatMap(paragraph -> {
            String[] blocksAndKeys = paragraph.split("\n +", 2);
            List<String> keys = List.of(blocksAndKeys[1].strip().split("\\s+", -1));
            return blocksAndKeys[0].lines().map(block -> Arguments.of(block, keys));
        });
    }

    /** The one wrong key shows that the block is read. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("blocks")
    void shouldKnowEveryKey(String block, List<String> keys) {
        String entries = keys.stream().map(key -> "\n" + key + ": 1").collect(Collectors.joining());
        String text = block.formatted("no_such_key: 1" + entries + "\n");

        assertThat(file.problems(text))
                .as(text)
                .filteredOn(problem -> problem.contains("unknown field"))
                .singleElement()
                .asString()
                .startsWith("1:");
    }

    private static String expand(String text) {
        return text.replace("PAIR", "cert_file: c, key_file: k");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            proxies { trusted: [{ key: x }] }                                         | is not a public NKey
            cluster { routes: [localhost], tls { PAIR, insecure: true } }, jetstream {} | STANCHION_CLUSTER_SECRET
            tls { PAIR, verify: true, ca_certs_match: [a] }                           | ca_certs_match: is not supported
            tls { cert_store: WindowsCurrentUser, cert_match: a }                     | cert_store: is not supported
            tls { PAIR, verify: optional, verify_and_map: true }                      | optional without verify_and_map
            cluster { name: c, port: 1, authorization { user: a } }                   | the user needs a password
            cluster { routes: [localhost], authorization { user: a } }, jetstream {}  | the user needs a password
            trusted_keys: [OABC]                                                      | is not the public key of an operator
            """)
    void shouldRefuseARestrictionThatItCannotApply(String text, String error) {
        assertThat(file.problems(expand(text))).singleElement().asString().contains(error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jetstream { max_concurrent_io: 8 }                                           | max_concurrent_io: no effect
            jetstream {}, accounts { A { jetstream { cluster_traffic: owner } } }        | cluster_traffic: no effect
            websocket { port: 1, tls { PAIR, connection_rate_limit: 5 } }                | connection_rate_limit: no effect
            gateway { name: g, port: 1, tls { PAIR, ocsp_peer: true } }                  | ocsp_peer: no effect
            leaf { remotes: [{ url: x, tls { verify_and_map: true } }] }                 | verify_and_map: no effect
            cluster { routes: [localhost], ping_max: 5 }, jetstream {}                   | ping_max: no effect
            cluster { port: 1, authorization { user: a } }, streaming { ft_group: g }    | ft_secret authenticates
            cluster { name: c, port: 1, tls { PAIR, verify_and_map: true } }             | there is no user
            authorization { users: [{ user: ann }] }                                     | can log in as ann
            leaf { port: 1, authorization { user: edge } }                               | can log in as edge
            gateway { name: g, port: 1, tls { PAIR, insecure: true } }                   | an impostor gets its login
            authorization { user: a, password: b, permissions { publish: x } }           | permissions: no effect
            max_payload: 256MB                                                           | lowered from 256MB to 64MB
            max_control_line: 2MB                                                        | lowered from 2MB to 1MB
            """)
    void shouldStartWithAWarning(String text, String warning) throws Exception {
        assertThat(file.load(expand(text)).report().warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    @Test
    void shouldTakeZeroAndMinusOneForTheDefaults() throws Exception {
        NodeConfig config = file.load("""
                max_payload: 0, ping_interval: "0s", ping_max: 0, max_subs: -1, authorization { timeout: 0 }
                jetstream { limits { default_max_consumers: -1, max_ack_pending: -1 } }""");

        assertThat(config.report().effective())
                .isEqualTo(file.load("authorization {}, jetstream {}").report().effective());
    }

    @Test
    void shouldKeepTheNamesOfServersInThePrintedConfiguration() throws Exception {
        for (String mode : List.of("", ", jetstream {}")) {
            NodeConfig config = file.load(expand("""
                    cluster {
                      name: c, port: 6222, advertise: a, routes: ["nats://b"], authorization { user: "CN=node" }
                      tls { PAIR, ca_file: ca, verify_and_map: true, verify_cert_and_check_known_urls: true }
                    }""" + mode));
            String shown = String.join("\n", config.report().effective());

            assertThat(config.report().warnings()).isEmpty();
            assertThat(shown).contains("CN=node", "verify_and_map", "verify_cert_and_check_known_urls");
            assertThat(file.problems(shown)).isEmpty();
        }
    }

    @Test
    void shouldRestrictTheTlsToAHub() throws Exception {
        String pin = "a".repeat(64);
        NodeConfig config = file.load(expand("leaf { tls { PAIR, pinned_certs: [" + pin
                + "] }, remotes: [{ url: x, tls { min_version: \"1.3\" } }] }"));
        var tls = config.links().leaf().remotes().get(0).tls().files();

        assertThat(tls.pinnedKeys()).containsExactly(pin);
        assertThat(tls.newEngines().apply("x", 1).getEnabledProtocols()).containsExactly("TLSv1.3");
    }

    @Test
    void shouldPrintTheOptionsOfLinksSoThatTheyLoadAgain() throws Exception {
        NodeConfig config = file.load(expand("""
                write_timeout: retry, no_header_support: true
                gateway { name: g, port: 1, write_timeout: default, tls { PAIR, insecure: true } }
                leaf { isolate: true, write_timeout: close, remotes: [{
                  url: "nats://x", hub: true, request_isolation: true, tls { certs: [{ PAIR }, { cert_file: d, key_file: e }] }
                  proxy { url: "https://p", timeout: "3s", tls { ca_file: ca } }
                }] }"""));

        NodeConfig again = file.load(String.join("\n", config.report().effective()));

        assertThat(again.links()).isEqualTo(config.links());
        assertThat(again.links().tlsFiles()).contains("d", "e", "ca");
        assertThat(again.gateway().limits().retriesWrites()).isTrue();
        assertThat(again.links().leaf().timeouts().retriesWrites()).isFalse();
        assertThat(again.links().superCluster().timeouts().retriesWrites()).isTrue();
    }
}
