package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchedTlsFilesTest {
    private final List<String> loaded = new ArrayList<>();
    private Path file;
    private WatchedTlsFiles watched;
    private boolean isUsable = true;

    @BeforeEach
    void watch(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("tls.crt"), "old");
        watched = new WatchedTlsFiles("tls", List.of(file.toString()));
    }

    private void poll(int times) {
        for (int i = 0; i < times; i++) {
            watched.poll(List.of(file.toString()), () -> {
                if (!isUsable) {
                    throw new IOException("not valid yet");
                }
                loaded.add(Files.readString(file));
            });
        }
    }

    @Test
    void shouldLoadAChangeOnceAlthoughSizeAndTimeAreTheSame() throws IOException {
        FileTime time = Files.getLastModifiedTime(file);
        poll(3);
        Files.setLastModifiedTime(Files.writeString(file, "new"), time);
        poll(5);

        assertThat(loaded).containsExactly("new");
    }

    @Test
    void shouldWaitUntilAFileHasStoppedChanging() throws IOException {
        Files.writeString(file, "leaf");
        poll(1);
        Files.writeString(file, "leaf, issuer");
        poll(2);

        assertThat(loaded).containsExactly("leaf, issuer");
    }

    @Test
    void shouldRunOneLoadAtATimeAndSlowDownAfterFailures() throws IOException {
        Files.writeString(file, "new");
        List<Runnable> started = new ArrayList<>();
        WatchedTlsFiles.Loader failing = () -> {
            loaded.add("attempt");
            throw new IOException("no OCSP staple");
        };
        for (int i = 0; i < 5; i++) {
            watched.poll(List.of(file.toString()), failing, started::add);
        }
        assertThat(started).hasSize(1);

        started.get(0).run();
        for (int i = 0; i < 60; i++) {
            watched.poll(List.of(file.toString()), failing);
        }
        assertThat(loaded).hasSize(12);
    }

    @Test
    void shouldTryUnusableFilesAgain() throws IOException {
        Files.delete(file);
        poll(3);
        isUsable = false;
        Files.writeString(file, "new");
        poll(3);
        assertThat(loaded).isEmpty();

        isUsable = true;
        poll(1);
        assertThat(loaded).containsExactly("new");
    }
}
