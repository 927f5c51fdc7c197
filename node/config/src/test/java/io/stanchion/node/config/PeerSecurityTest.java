package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that other machines can reach must authenticate its peers. */
class PeerSecurityTest {
    private static final String CLUSTER =
            "streaming { cluster { node_id: a, peers: [\"a=%s:6222\", \"b=10.0.0.2:6222\"]%s } }";

    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void setUp() {
        file = ConfigFile.in(directory);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"10.0.0.1", "a.example", "0.0.0.0", "localhost.example", "128.0.0.1", "[2001:db8::1]", "[::]"})
    void shouldShowTheLineThatIsMissing(String host) throws Exception {
        String problem = file.problems(CLUSTER.formatted(host, "")).get(0);
        assertThat(problem).contains("streaming.cluster.secret: is missing");

        String line = problem.replaceAll(".*(secret: \"[^\"]{32}\").*", "$1");
        assertThat(file.load(CLUSTER.formatted(host, ", " + line))
                        .cluster()
                        .security()
                        .isOn())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.1.2.3", "localhost", "[::1]"})
    void shouldLetNodesThatOnlyTheirOwnMachineReachesGoWithout(String host) throws Exception {
        assertThat(file.load(CLUSTER.formatted(host, "")).cluster().security().isOn())
                .isFalse();
    }

    @Test
    void shouldJudgeTheAddressThatTheNodeListensOn() throws Exception {
        assertThat(file.problems(CLUSTER.formatted("127.0.0.1", ", listen: \"0.0.0.0\"")))
                .hasSize(1);
        assertThat(file.problems(CLUSTER.formatted("10.0.0.1", ", listen: \"127.0.0.1\"")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            secret: "fifteen letters"                       | streaming.cluster.secret: can be guessed
            tls { cert_file: a.pem, key_file: b.pem }       | streaming.cluster.tls.ca_file: is missing
            tls { ca_file: a.pem }                          | streaming.cluster.tls.cert_file: is missing
            secret: "a long one, and certificates", tls { cert_file: a, key_file: b, ca_file: c } | streaming.cluster.secret: has no effect beside certificates
            """)
    void shouldRefuseWhatProtectsLessThanItSeems(String settings, String problem) {
        assertThat(file.problems(CLUSTER.formatted("10.0.0.1", ", " + settings)).get(0))
                .contains(problem);
    }

    @Test
    void shouldNeverShowTheSecret() throws Exception {
        NodeConfig config = file.load(CLUSTER.formatted("10.0.0.1", ", secret: \"known to the nodes only\""));

        assertThat(config.report().effective()).contains("    secret: \"********\"");
        assertThat(config.toString()).doesNotContain("known to the nodes");
    }

    @Test
    void shouldTakeABlockClusterWithTlsForTheOneOfNats() throws Exception {
        NodeConfig config = file.load(
                "cluster { listen: 6222, tls { cert_file: a.pem, verify: true } }\nport: 4222", "-cid", "orders");

        assertThat(config.cluster().isConfigured()).isFalse();
    }
}
