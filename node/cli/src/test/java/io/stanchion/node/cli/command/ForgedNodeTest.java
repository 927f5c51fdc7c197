package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.cli.process.PublisherProcess;
import io.stanchion.node.peer.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A process whose endpoint file names the operator's configuration file, but has another address and a secret. */
class ForgedNodeTest {
    private static final PeerAddress CONFIGURED = new PeerAddress("", "127.0.0.1", 101);
    private static final PeerAddress FORGED = new PeerAddress("", "127.0.0.1", 201);
    private static final String CONFIG = """
            streaming { id: forged, dir: data, cluster { node_id: a, peers: ["a=127.0.0.1:%d", "b=127.0.0.1:301"] %s } }
            """;

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void writeFile() throws IOException {
        file = Files.writeString(directory.resolve("node.conf"), CONFIG.formatted(CONFIGURED.port(), ""));
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        for (Process process : processes) {
            PublisherProcess.stop(process);
        }
    }

    private Path forge() throws IOException {
        Path own = Files.writeString(
                directory.resolve("forged.conf"),
                CONFIG.formatted(FORGED.port(), ", secret: \"known to the forger only\""));
        Process process = PublisherProcess.start(own, file);
        processes.add(process);
        return PublisherProcess.directoryOf(process).orElseThrow().path();
    }

    @Test
    void shouldConsultAProcessOnlyIfTheFileCannotBeLoaded() throws IOException {
        forge();
        assertThat(LocalNodeFinder.configured(file.toString()).nodes())
                .extracting(NodeSurvey.Node::address)
                .containsExactly(CONFIGURED);
        assertThat(LocalNodeFinder.securityOf(file.toString()).isOn()).isFalse();

        Files.writeString(file, "streaming { id: \"");
        assertThat(LocalNodeFinder.configured(file.toString()).nodes())
                .extracting(NodeSurvey.Node::address)
                .containsExactly(FORGED);
        assertThat(LocalNodeFinder.securityOf(file.toString()).isOn()).isTrue();
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "gives files to another user")
    void shouldIgnoreAProcessOfAnotherUserUnlessThatUserOwnsTheFile() throws IOException {
        Files.setAttribute(forge(), "unix:uid", 54321);
        Files.writeString(file, "streaming { id: \"");

        assertThatThrownBy(() -> LocalNodeFinder.configured(file.toString())).hasMessageContaining("node.conf");
        assertThatThrownBy(() -> LocalNodeFinder.securityOf(file.toString())).hasMessageContaining("node.conf");
        assertThat(LocalNodeFinder.securityOf(List.of(FORGED)).isOn()).isFalse();

        Files.setAttribute(file, "unix:uid", 54321);
        assertThat(LocalNodeFinder.configured(file.toString()).nodes())
                .extracting(NodeSurvey.Node::address)
                .containsExactly(FORGED);
    }
}
