package io.stanchion.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cli.process.EndpointFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigReloaderTest {
    @TempDir
    private Path directory;

    private NodeConfig config(String top, String cluster) throws Exception {
        Path file = Files.writeString(directory.resolve("node.conf"), """
                %s
                streaming { cluster { node_id: a, peers: ["a=127.0.0.1:6222", "b=127.0.0.1:6232"] %s } }
                """.formatted(top, cluster));
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString())).config();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            leaf { port: 1 }               | leaf { port: 2 }                       | leafnodes.port
            gateway { name: a, port: 1 }   | gateway { name: b, port: 1 }           | gateway.name
            gateway { name: a, port: 1 }   | debug: true                            | gateway.name
            cluster { port: 1 }            | cluster { port: 1, nats_routes: true } | cluster.nats_routes
            """)
    void shouldRefuseAChangeOfThePortsAndNamesOfLinks(String before, String after, String key) throws Exception {
        NodeConfig next = config(after, "");
        ConfigReloader configReloader = new ConfigReloader(config(before, ""), () -> next, new EndpointFile());
        configReloader.begin();

        assertThat(configReloader.run(null, null)).startsWith(key + " has changed; restart this node");
    }

    @Test
    void shouldRefuseARemoteWhileAnExternalServerIsInForce() throws Exception {
        NodeConfig first = config("", "}, nats_server_url: \"nats://x:4222\", store_limits {");
        NodeConfig next = config("leaf { remotes: [{ url: hub }] }", "");
        ConfigReloader configReloader = new ConfigReloader(first, () -> next, new EndpointFile());
        configReloader.begin();

        assertThat(configReloader.run(null, null)).startsWith("this node has started with an external NATS server");
    }

    @Test
    void shouldRefuseTheFirstRemoteOfAPartition() throws Exception {
        String partition = "}, partitioning: true, store_limits { channels { orders: {} }";
        NodeConfig next = config("leaf { remotes: [{ url: hub }] }", partition);
        ConfigReloader configReloader = new ConfigReloader(config("", partition), () -> next, new EndpointFile());
        configReloader.begin();

        assertThat(configReloader.run(null, null)).endsWith("restart this node to put leafnodes.remotes in force");
    }

    @Test
    void shouldRefuseTheFirstLoginsWhileThePeerPortIsOpen() throws Exception {
        NodeConfig next = config("authorization { token: t }", ", secret: \"known to the nodes only\"");
        ConfigReloader configReloader = new ConfigReloader(config("", ""), () -> next, new EndpointFile());

        // Without a node, because the refusal must come before anything is changed.
        assertThat(configReloader.run(null, null)).endsWith("restart all nodes");
    }
}
