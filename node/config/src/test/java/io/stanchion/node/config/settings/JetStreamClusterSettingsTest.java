package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.Password;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.type.Secret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JetStreamClusterSettingsTest {
    private static final String VARIABLE = "STANCHION_CLUSTER_SECRET";
    private static final String SECRET = "known-only-to-the-nodes";
    private static final String LOCAL = "routes: [nats://localhost:6223]";
    private static final String HASH = "$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S";

    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void createFile() {
        file = new ConfigFile(directory.resolve("node.conf"), environment);
    }

    @Test
    void shouldNeedOnlyOneVariableForTheFileOfTheHelmChart() throws Exception {
        String text = """
                {
                  "cluster": {
                    "name": "bus", "no_advertise": true, "port": 6222,
                    "routes": ["nats://bus-0.bus-headless:6222", "nats://bus-1.bus-headless:6222"]
                  },
                  "http_port": 8222,
                  "jetstream": { "max_file_store": 10Gi, "max_memory_store": 0, "store_dir": "/data" },
                  "lame_duck_duration": "30s", "lame_duck_grace_period": "10s",
                  "pid_file": "/var/run/nats/nats.pid", "port": 4222, "server_name": $SERVER_NAME
                }
                """;
        environment.put("SERVER_NAME", "bus-1");
        assertThat(file.problems(text))
                .singleElement()
                .asString()
                .contains(VARIABLE)
                .doesNotContain("streaming");

        environment.put(VARIABLE, SECRET);
        NodeConfig config = file.load(text, "-cluster_advertise", "pod");

        assertThat(config.cluster().self()).isEqualTo(new ClusterConfig.Member("bus-1", "pod", 6222, 16222));
        assertThat(config.cluster().discovery().isJetStreamCluster()).isTrue();
        assertThat(config.cluster().advertisesPeers()).isFalse();
        assertThat(config.streaming().clusterId()).isEqualTo("bus");
        assertThat(config.report().warnings()).isEmpty();
    }

    @Test
    void shouldTakeAllFromFlags() throws Exception {
        String flags =
                "--js --name n1.east --cluster_name a.b --cluster nats://u:p@n1:4245 --routes nats://n1:4245,nats://n2:4245";
        NodeConfig config = file.load("cluster { name: other }", flags.split(" "));

        assertThat(config.cluster().nodeId()).isEqualTo("n1_east");
        assertThat(config.cluster().security().isOn()).isTrue();
        assertThat(config.cluster().discovery().seeds()).hasSize(2);
        assertThat(config.gateway().clusterName()).isEqualTo("a.b");
        assertThat(config.streaming().clusterId()).isEqualTo("a_b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "routes: [nats://x], authorization { user: u, password: 'ses,ame', timeout: 0.5 }",
                "routes: ['nats-route://u:ses,ame@x', 'nats://u:ses%2Came@y:1'], authorization {}",
                "routes: ['nats://u:ses,ame@x'], authorization { user: u, password: '" + HASH + "' }"
            })
    void shouldDeriveOneSecretFromEachFormOfALogin(String settings) throws Exception {
        NodeConfig config = file.load(
                cluster("advertise: h, " + settings.replace(HASH, Password.hash("ses,ame".toCharArray(), 4))));

        assertThat(secretOf(config)).isEqualTo("login of the routes u:ses,ame");
        assertThat(config.report().warnings()).singleElement().asString().contains("is short");
        assertThat(config.report().toString()).doesNotContain("ses,ame");
        assertThat(new ConfigLoader(ProgramName.STANCHION, environment::get)
                        .loadPeerSecurity(file.file().toString()))
                .usingRecursiveComparison()
                .isEqualTo(config.cluster().security());
    }

    @Test
    void shouldRequireThePasswordAndTheCertificatesAndLetTheVariableReplaceThePassword() throws Exception {
        assertThat(withCertificatesAnd("short").cluster().security().files()).containsExactly("c", "k", "a");
        assertThat(secretOf(withCertificatesAnd("short"))).endsWith("u:short");
        assertThat(withCertificatesAnd(SECRET).cluster().security().files()).hasSize(3);
        assertThat(secretOf(withCertificatesAnd(SECRET))).endsWith("u:" + SECRET);
        environment.put(VARIABLE, SECRET);
        assertThat(secretOf(withCertificatesAnd(SECRET))).isEqualTo(SECRET);
        assertThat(withCertificatesAnd(SECRET).cluster().security().files()).hasSize(3);
        assertThat(file.load(cluster(LOCAL + ", tls { cert_file: c, key_file: k }"))
                        .report()
                        .warnings())
                .singleElement()
                .asString()
                .contains("cluster.tls: no effect");
    }

    private NodeConfig withCertificatesAnd(String password) throws Exception {
        String tls = "advertise: h, tls { cert_file: c, key_file: k, ca_file: a, verify: true }";
        return file.load(cluster(tls + ", routes: ['tls://u:" + password + "@x']"));
    }

    @Test
    void shouldStayOnLoopbackWithoutASecretAndWarnOfLogins() throws Exception {
        assertThat(file.load(cluster(LOCAL)).cluster().listenHost()).isEqualTo("127.0.0.1");
        assertThat(file.load(cluster(LOCAL), "-auth", "token").report().warnings())
                .singleElement()
                .asString()
                .contains(VARIABLE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host: 10.0.0.1                                         | anybody could join
            tls { cert_file: c, key_file: k }                      | only with a ca_file
            routes: ["nats://a:sesame@x", "nats://b:sesame@y"]     | different logins
            routes: ["nats://a:sesame@x:y"]                        | invalid address
            routes: ["tcp://a:sesame@x"]                           | a URL has a login
            routes: ["nats://sesame@x"]                            | a URL has a login
            authorization { user: u }                              | cluster.authorization
            authorisation { user: u, password: sesame }            | did you mean authorization
            permissions { import: "a.>" }                          | all subjects cross
            raft_port: 6222                                        | : cluster.raft_port
            """)
    void shouldRefuseWithOneError(String setting, String problem) {
        assertThat(file.problems(cluster(LOCAL + "\n" + setting)))
                .singleElement()
                .asString()
                .contains(problem)
                .doesNotContain("sesame");
    }

    @Test
    void shouldKeepExplicitSettingsAndAStoredNodeId() throws Exception {
        Files.writeString(directory.resolve("identity"), "node_id=kept\n");
        NodeConfig config = file.load(
                cluster(LOCAL + ", raft_port: 7000, bootstrap: false"), "-cid", "stan", "-dir", directory.toString());

        assertThat(config.cluster().self()).isEqualTo(new ClusterConfig.Member("kept", "127.0.0.1", 6222, 7000));
        assertThat(config.cluster().discovery().mayBootstrap()).isFalse();
        assertThat(config.streaming().clusterId()).isEqualTo("stan");
        assertThat(config.gateway().clusterName()).isEqualTo("east");
    }

    @Test
    void shouldPutTheRaftPortBelowAHighRoutePort() throws Exception {
        assertThat(file.load(cluster(LOCAL + ", port: 60000")).cluster().self().raftPort())
                .isEqualTo(50_000);
    }

    @Test
    void shouldLeaveOtherModesAsTheyAre() throws Exception {
        environment.put(VARIABLE, SECRET);
        NodeConfig streaming = file.load(cluster(LOCAL), "-clustered");

        assertThat(streaming.cluster().discovery().mayBootstrap()).isFalse();
        assertThat(streaming.gateway().clusterName()).isEqualTo("test-cluster");
        assertThat(file.load(cluster(LOCAL), "-ft_group", "g").cluster().isStandalone())
                .isTrue();
        assertThat(file.load(cluster("routes: []")).cluster().isStandalone()).isTrue();
    }

    private static String secretOf(NodeConfig config) {
        return ((Secret) config.report()
                        .settings()
                        .get("streaming.cluster.secret")
                        .value())
                .value();
    }

    private static String cluster(String settings) {
        return "server_name: n1\njetstream {}\ncluster {\nname: east, port: 6222\n" + settings + "\n}\n";
    }

    @Test
    void shouldRefuseCredentialsThatItCannotCheck() {
        String tls = "advertise: h, tls { cert_file: c, key_file: k, ca_file: a";
        String hashed = tls + " }, authorization { user: u, password: '" + HASH + "' }, ";
        String route = "routes: ['nats://u:" + SECRET + "@x']";
        String pinned = tls + ", pinned_certs: ['" + "a".repeat(64) + "'] }, ";

        assertThat(file.problems(cluster(hashed + LOCAL)).toString()).contains("only the hash", VARIABLE);
        assertThat(file.problems(cluster(hashed + route)).toString()).contains("different logins", VARIABLE);
        assertThat(file.problems(cluster(pinned + route)).toString()).contains("pinned_certs", VARIABLE);
    }

    @ParameterizedTest
    @CsvSource({"-D, false", "-cluster_bootstrap_expect=3, false", "-cid=shop, true"})
    void shouldOfferStreamingToLinksOnlyIfAsked(String flag, boolean isOffered) throws Exception {
        assertThat(file.load(cluster(LOCAL), flag).streaming().servesLinks()).isEqualTo(isOffered);
    }
}
