package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.cli.PreflightCheck;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the files for Docker Compose and Docker Swarm to the programs that read them. No container is started. */
@InSuite(Suite.PACKAGING)
@Execution(CONCURRENT)
class DockerFilesIT {
    private static final Path DOCKER = Documents.ROOT.resolve("deploy/docker");
    private static final String SECRET = "kq7Zr2Lw9Xv4Tn8Bc3Hs6Jd1Mf5Gy0Pa";
    private static final Map<String, String> VARIABLES =
            Map.of("CLUSTER_SECRET", SECRET, "CLIENT_ADVERTISE", "machine:4222");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"compose.yaml", "stack.yaml"})
    void shouldMountAVolumeOnTheDataDirectoryOfEachNode(String file) throws Exception {
        ProcessBuilder compose = ExternalProgram.DOCKER_COMPOSE.command(
                "-f", DOCKER.resolve(file).toString(), "config");
        compose.environment().putAll(VARIABLES);

        // Version 1 of Compose prints the short syntax.
        assertThat(ChildProcess.run(compose).replaceAll("\\s+target: /data\n", ":/data\n"))
                .contains("data-a:/data", "data-b:/data", "data-c:/data");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.conf", "stack.conf"})
    void shouldConfigureThreeNodesWithASecret(String file) throws Exception {
        String text = Files.readString(DOCKER.resolve(file)).replace("\"/data\"", "\"" + directory + "/data\"");
        Path mounted = Files.writeString(directory.resolve("stanchion.conf"), text);
        Files.writeString(directory.resolve("secret.conf"), "secret: \"" + SECRET + "\"\n");

        ConfigLoader.Action checked = new ConfigLoader(ProgramName.STANCHION, VARIABLES::get)
                .load("-t", "-c", mounted.toString(), "-cluster_node_id", "b");

        NodeConfig config = ((ConfigLoader.ShowConfig) checked).config();
        assertThat(PreflightCheck.problems(config)).isEmpty();
        assertThat(config.cluster().members()).hasSize(3);
        assertThat(config.cluster().security().isOn()).isTrue();
    }
}
