package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.stanchion.node.cli.PreflightCheck;
import io.stanchion.node.config.settings.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code -t} says about an unchanged file of nats-streaming-server. */
class LegacyConfigFileTest {
    private static final String OLD_STORE = "is the store of a nats-streaming-server; choose an empty one with dir";

    @TempDir
    private Path directory;

    @Test
    void shouldRecognizeTheOldStore() throws Exception {
        assertThat(PreflightCheck.problems(check("")))
                .singleElement()
                .asString()
                .contains(OLD_STORE, "-wait_for_import");
    }

    @Test
    void shouldListAllThreeChangesOfAClusterAtOnce() {
        assertThatExceptionOfType(InvalidConfigException.class)
                .isThrownBy(() -> check("cluster { node_id: a, peers: [b, c] }"))
                .satisfies(refused -> assertThat(refused.errors())
                        .anyMatch(line -> line.contains("streaming.cluster.peers: "))
                        .anyMatch(line -> line.contains("streaming.cluster.secret: "))
                        .anyMatch(line -> line.contains(OLD_STORE)));
    }

    private NodeConfig check(String more) throws IOException, InvalidConfigException {
        Path store = Files.createDirectory(directory.resolve("store"));
        Files.createFile(store.resolve("server.dat"));
        Path file = Files.writeString(
                directory.resolve("old.conf"), "streaming { store: file, dir: \"%s\"\n%s\n}".formatted(store, more));
        return ((ConfigLoader.ShowConfig) new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString(), "-t"))
                .config();
    }
}
