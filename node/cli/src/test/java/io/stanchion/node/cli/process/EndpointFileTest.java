package io.stanchion.node.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.config.NodeContact;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointFileTest {
    private final TrustedFileOwners trusted = TrustedFileOwners.ofNode();

    @TempDir
    private Path temp;

    private Path config() throws IOException {
        return Files.writeString(temp.resolve("node.conf"), "streaming { id: orders, dir: data }");
    }

    @Test
    void shouldBeReadableWhileItsProcessRunsAndBeDeletedAtItsExit() throws Exception {
        Path config = config();
        Process process = PublisherProcess.start(config, config);
        RuntimeDirectory directory = PublisherProcess.directoryOf(process).orElseThrow();
        try {
            assertThat(directory.isTrusted(trusted)).isTrue();
            assertThat(directory.isStale()).isFalse();
            assertThat(Files.getPosixFilePermissions(directory.endpointFile()))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            NodeEndpoint endpoint = directory.read().orElseThrow();
            assertThat(endpoint.contact().clusterId()).isEqualTo("orders");
            assertThat(endpoint.configFiles()).containsExactly(config);

            String content = Files.readString(directory.endpointFile(), StandardCharsets.ISO_8859_1);
            Files.writeString(directory.endpointFile(), content.replace("FILE", "TAPE"), StandardCharsets.ISO_8859_1);
            assertThatThrownBy(directory::read).hasMessage("malformed content");
        } finally {
            PublisherProcess.stop(process);
        }
        assertThat(directory.path()).doesNotExist();
    }

    @Test
    void shouldBeWrittenAgainAfterItWasDeleted() throws Exception {
        Path config = config();
        Process process = PublisherProcess.start(config, config);
        try {
            Files.delete(PublisherProcess.directoryOf(process).orElseThrow().endpointFile());

            await().until(() -> PublisherProcess.hasPublished(process));
        } finally {
            PublisherProcess.stop(process);
        }
    }

    @Test
    void shouldBeIgnoredAfterAKillAndBeDeletedByTheNextNode() throws Exception {
        Path config = config();
        Process process = PublisherProcess.start(config, config);
        RuntimeDirectory directory = PublisherProcess.directoryOf(process).orElseThrow();
        NodeContact contact = directory.read().orElseThrow().contact();
        process.destroyForcibly().waitFor();

        assertThat(directory.read()).isEmpty();
        try (EndpointFile next = new EndpointFile()) {
            next.publish(contact, List.of());
        }
        assertThat(directory.path()).doesNotExist();
    }

    @Test
    void shouldTrustNeitherALinkNorADirectoryThatOthersCanWrite() throws IOException {
        Path directory = Files.createTempDirectory(temp, "run");
        assertThat(new RuntimeDirectory(directory, 1).isTrusted(trusted)).isTrue();

        Path link = Files.createSymbolicLink(temp.resolve("link"), directory);
        assertThat(new RuntimeDirectory(link, 1).isTrusted(trusted)).isFalse();

        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThat(new RuntimeDirectory(directory, 1).isTrusted(trusted)).isFalse();
    }

    @Test
    void shouldNotReadAFifo() throws Exception {
        RuntimeDirectory directory = new RuntimeDirectory(temp, 1);
        Process mkfifo = new ProcessBuilder(
                        "mkfifo",
                        directory.endpointFile().toString(),
                        directory.lockFile().toString())
                .start();
        assertThat(mkfifo.waitFor()).isZero();

        assertThat(directory.read()).isEmpty();
    }
}
