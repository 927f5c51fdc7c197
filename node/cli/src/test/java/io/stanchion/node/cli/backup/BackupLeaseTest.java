package io.stanchion.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupLeaseTest {
    @TempDir
    private Path root;

    private volatile Instant now = Instant.EPOCH;

    private BackupLease take() throws IOException {
        return BackupLease.take(new DirectoryRemoteStorage(root), () -> now);
    }

    @Test
    void shouldHaveOneHolderAtATime() throws IOException {
        try (BackupLease first = take()) {
            assertThatThrownBy(this::take).hasMessageContaining("is in use by another backup");
            first.check();
        }
        take().close();

        assertThat(root.resolve(BackupLease.LOCKS)).isEmptyDirectory();
    }

    @Test
    void shouldStopAFrozenHolderBeforeAnotherTakesOver() throws IOException {
        try (BackupLease frozen = take()) {
            now = now.plus(Duration.ofMinutes(4));
            assertThatThrownBy(frozen::check).hasMessageContaining("has expired");

            Path lock = FileOperations.list(root.resolve(BackupLease.LOCKS)).get(0);
            Files.setLastModifiedTime(lock, FileTime.from(Instant.now().minus(Duration.ofMinutes(6))));
            take().close();
            assertThat(lock).doesNotExist();
        }
    }
}
