package io.stanchion.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeIdentityFileTest {
    @TempDir
    Path root;

    private NodeIdentityFile written;

    @BeforeEach
    void write() throws IOException {
        written = read().withKnownNode("b", "directory").withPeerIncarnation("b", 123);
        written.write(root);
    }

    private NodeIdentityFile read() throws IOException {
        return NodeIdentityFile.read(root, "cluster", "a");
    }

    private void assertRefusedOrUnchanged(byte[] content) throws IOException {
        Files.write(root.resolve(NodeIdentityFile.FILE), content);
        try {
            assertThat(read()).isEqualTo(written);
        } catch (DataDirectoryException e) {
            assertThat(e).hasMessageContaining(root.toString());
        }
    }

    @Test
    void shouldNeverReadAnotherIdentityFromADamagedFile() throws IOException {
        assertThat(read()).isEqualTo(written);
        byte[] intact = Files.readAllBytes(root.resolve(NodeIdentityFile.FILE));

        for (int i = 0; i < intact.length; i++) {
            byte[] flipped = intact.clone();
            flipped[i] ^= 1;
            assertRefusedOrUnchanged(flipped);
            assertRefusedOrUnchanged(Arrays.copyOf(intact, i));
        }
    }

    @Test
    void shouldRefuseAFileWithoutAChecksum() throws IOException {
        Files.writeString(root.resolve(NodeIdentityFile.FILE), written.text());

        assertThatThrownBy(this::read).hasMessageContaining("is corrupt");
    }
}
