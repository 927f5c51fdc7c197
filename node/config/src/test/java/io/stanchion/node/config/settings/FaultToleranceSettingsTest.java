package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.FaultToleranceConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.type.HostPort;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultToleranceSettingsTest {
    private static final String GROUP = "\nstreaming { store: file, dir: data, ft_group: g }";

    @TempDir
    private Path directory;

    @Test
    void shouldTakeTheAddressesFromTheRouteBlockOfAnOldFile() throws Exception {
        NodeConfig config = ConfigFile.in(directory).load("""
                cluster {
                  port: 6223
                  no_advertise: true
                  authorization { user: route, password: "p@ss" }
                  routes: ["nats-route://route:p@ss@a:6222", "nats://[::1]:6224", "nats://c"]
                }""" + GROUP);

        assertThat(config.faultTolerance().hasStandbys()).isTrue();
        assertThat(config.faultTolerance().routeListener()).isEqualTo(new HostPort("0.0.0.0", 6223));
        assertThat(config.faultTolerance().routes())
                .containsExactly(new HostPort("a", 6222), new HostPort("::1", 6224), new HostPort("c", 6222));
        assertThat(config.faultTolerance().isAdvertised()).isFalse();
        assertThat(config.report().warnings()).singleElement().asString().contains("cluster.authorization: no effect");
    }

    @Test
    void shouldPreferFlagsToTheFile() throws Exception {
        FaultToleranceConfig group = ConfigFile.in(directory)
                .load(
                        "cluster { listen: \"a:1\", routes: [\"nats://b:2\"] }" + GROUP,
                        "-cluster=nats://c:3",
                        "-routes=nats://d:4, nats://e:5")
                .faultTolerance();

        assertThat(group.routeListener()).isEqualTo(new HostPort("c", 3));
        assertThat(group.routes()).containsExactly(new HostPort("d", 4), new HostPort("e", 5));
    }

    @Test
    void shouldHaveNoStandbyProcessesInARaftCluster() throws Exception {
        FaultToleranceConfig group = ConfigFile.in(directory)
                .load("streaming { ft_group: g, cluster { node_id: a, peers: [\"a=127.0.0.1:6222\"] } }")
                .faultTolerance();

        assertThat(group.isOn()).isTrue();
        assertThat(group.hasStandbys()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            streaming { ft_group: g, store: memory } | ft: only FILE or SQL stores supported in FT mode
            streaming { ft_group: g, ft_secret: sesame } | less than 16 characters
            streaming { ft_group: "a b", ns: "nats://n" } | without spaces and wildcards
            cluster { routes: ["nats://u:sesame@a:x"] }, streaming { ft_group: g } | nats://host:6222
            cluster { listen: "a:x" }, streaming { ft_group: g } | 0.0.0.0:6222
            """)
    void shouldNameTheRemedyAndNoPassword(String text, String remedy) {
        assertThat(ConfigFile.in(directory).problems(text))
                .singleElement()
                .asString()
                .contains(remedy)
                .doesNotContain("sesame");
    }
}
