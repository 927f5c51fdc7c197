package io.stanchion.node.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import io.stanchion.raftsm.remote.RemoteStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryRemoteStorageTest extends RemoteStorageTestBase {
    @TempDir
    private Path root;

    @BeforeEach
    void open() {
        storage = new DirectoryRemoteStorage(root);
    }

    @Test
    void shouldNotTakeAMissingVolumeForAnEmptyOne() throws IOException {
        Files.delete(root);

        assertThatThrownBy(() -> storage.put("a/1", CONTENT)).hasMessageContaining("mount its volume");
        assertThatThrownBy(() -> storage.get("a/1", 0, 1)).hasMessageContaining("mount its volume");
        assertThatThrownBy(() -> storage.list("", object -> {})).hasMessageContaining("mount its volume");
    }

    @Test
    void shouldRefuseKeysOutsideOfTheDirectory() {
        assertThatThrownBy(() -> storage.delete("../a")).hasMessageContaining("is not the key");
        assertThatThrownBy(() -> storage.get("/a", 0, 1)).hasMessageContaining("is not the key");
    }

    @Test
    void shouldHidePartialFilesAndDeleteOldOnes() throws IOException {
        Path recent = Files.createFile(root.resolve(".partial-1"));
        Path old = Files.setLastModifiedTime(Files.createFile(root.resolve(".partial-2")), FileTime.fromMillis(0));
        List<RemoteStorage.Entry> listed = new ArrayList<>();

        storage.list("", listed::add);

        assertThat(listed).isEmpty();
        assertThat(recent).exists();
        assertThat(old).doesNotExist();
    }
}
