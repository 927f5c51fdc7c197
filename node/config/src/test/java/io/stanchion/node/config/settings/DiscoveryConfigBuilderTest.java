package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.type.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiscoveryConfigBuilderTest {
    @TempDir
    private Path directory;

    private ConfigFile file;

    @BeforeEach
    void provideSecret() {
        file = new ConfigFile(
                directory.resolve("node.conf"), Map.of("STANCHION_CLUSTER_SECRET", "a secret that only nodes know"));
    }

    @Test
    void shouldTakeAddressesAndSeedsFromTheFileOfTheOldServer() throws Exception {
        NodeConfig config = file.load("""
                cluster {
                  listen: 0.0.0.0:6248
                  advertise: host1
                  routes: ["nats://user:pass@host2:6248", "nats-route://[::1]"]
                }
                streaming { store: file, dir: store, cluster { bootstrap: true } }
                """);

        ClusterConfig cluster = config.cluster();
        assertThat(cluster.isStandalone()).isFalse();
        assertThat(cluster.security().isOn()).isTrue();
        assertThat(cluster.listenHost()).isEqualTo("0.0.0.0");
        assertThat(cluster.self()).isEqualTo(new ClusterConfig.Member(cluster.nodeId(), "host1", 6248, 16248));
        assertThat(cluster.discovery().mayBootstrap()).isTrue();
        assertThat(cluster.discovery().seeds()).containsExactly(new HostPort("host2", 6248), new HostPort("::1", 6222));
        assertThat(config.report().warnings()).isEmpty();
    }

    @Test
    void shouldLetFlagsOverrideTheFile() throws Exception {
        ClusterConfig cluster = file.load(
                        "cluster { port: 1000, routes: [\"nats://x:1\"] }",
                        "-clustered -cluster nats://localhost:6223 -routes nats://y:2,nats://z:3".split(" "))
                .cluster();

        assertThat(cluster.self().host() + ":" + cluster.self().peerPort()).isEqualTo("localhost:6223");
        assertThat(cluster.discovery().seeds()).containsExactly(new HostPort("y", 2), new HostPort("z", 3));
    }

    @Test
    void shouldGenerateANodeIdUnlessTheDirectoryHasOne() throws Exception {
        String[] flags = {"-clustered", "-a", "127.0.0.1", "-dir", directory.toString()};
        assertThat(file.load("", flags).cluster().nodeId())
                .isNotEqualTo(file.load("", flags).cluster().nodeId());

        Files.writeString(directory.resolve("identity"), "node_id=kept\n");

        assertThat(file.load("", flags).cluster().nodeId()).isEqualTo("kept");
    }

    @Test
    void shouldDeriveThePeerPortFromTheDirectoryBehindANatsServer() throws Exception {
        assertThat(portFor("store-a")).isEqualTo(portFor("store-a")).isNotEqualTo(portFor("store-b"));
    }

    private int portFor(String store) throws Exception {
        return file.load("", "-clustered", "-a", "127.0.0.1", "-ns", "nats://localhost:4222", "-dir", store)
                .cluster()
                .self()
                .peerPort();
    }

    @Test
    void shouldRequireASecretEvenOnLoopback() {
        assertThat(ConfigFile.in(directory).problems("", "-clustered", "-a", "127.0.0.1"))
                .singleElement()
                .asString()
                .contains("streaming.cluster.secret", "STANCHION_CLUSTER_SECRET");
    }

    @Test
    void shouldRequireSeedsOfAPartition() throws Exception {
        String partition = """
                streaming { nats_server_url: "nats://x:4222", partitioning: true, store_limits { channels { a: {} } } }
                """;

        assertThat(file.problems(partition, "-clustered"))
                .singleElement()
                .asString()
                .contains("streaming.cluster.seeds");
        assertThat(file.load(partition, "-clustered", "-a", "127.0.0.1", "-cluster_seeds", "y:6222")
                        .cluster()
                        .discovery()
                        .seeds())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            routes: ["nats://u:sesame@x:y"] | cluster.routes: has an invalid address
            port: -1                        | with a fixed port
            advertise: "x:7222"             | use the same port
            port: 4222                      | 4222 is a port for the other nodes already
            """)
    void shouldRefuseAddressesThatCannotWork(String setting, String problem) {
        assertThat(file.problems("cluster { " + setting + " }", "-clustered"))
                .singleElement()
                .asString()
                .contains(problem)
                .doesNotContain("sesame");
    }
}
