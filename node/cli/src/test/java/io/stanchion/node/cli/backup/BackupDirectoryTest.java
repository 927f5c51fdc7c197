package io.stanchion.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.raftsm.store.LogPosition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupDirectoryTest {
    @Test
    void shouldKeepOtherUsersOut(@TempDir Path root) throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));

        BackupDirectory.openToWrite(root).close();

        assertThat(Files.getPosixFilePermissions(root)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void shouldLetTheGroupReadIfTheDirectoryAllowsIt(@TempDir Path root) throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-x---"));

        BackupDirectory.openToWrite(root).close();

        for (Path directory : new Path[] {root, root.resolve("backups"), root.resolve("files")}) {
            assertThat(Files.getPosixFilePermissions(directory))
                    .isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
        }
    }

    @Test
    void shouldKeepTheModeOfADirectoryWithOtherFiles(@TempDir Path root) throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createFile(Files.createDirectory(root.resolve("backups")).resolve("2026-01-31T091500Z"));
        Files.createDirectory(root.resolve("log"));

        BackupDirectory.openToWrite(root).close();
        BackupDirectory.openToWrite(root).close();

        assertThat(Files.getPosixFilePermissions(root)).isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"log/syslog", "backups/dpkg.status.0", "files/report.pdf"})
    void shouldRefuseAForeignDirectoryWithAChildNamedBackups(String foreign, @TempDir Path root) throws Exception {
        Files.createDirectory(root.resolve("backups"));
        Files.createDirectories(root.resolve(foreign).getParent());
        Files.createFile(root.resolve(foreign));

        assertThatThrownBy(() -> BackupDirectory.openToWrite(root)).hasMessageContaining("holds other files");
        assertThatThrownBy(() -> BackupDirectory.openToRead(root)).hasMessageContaining("holds no backups");
        assertThat(root.resolve("lock")).doesNotExist();
    }

    @Test
    void shouldFindTheLatestBackupIfAnEarlierLogWasFoundedInTheFuture(@TempDir Path root) throws Exception {
        Manifest original = backupOf(9_000, 100);
        Manifest restored = backupOf(200, 300);
        try (BackupDirectory dir = BackupDirectory.openToWrite(root)) {
            dir.add(original);
            dir.add(restored);

            assertThat(dir.latest(Instant.MAX)).isEqualTo(restored);
            assertThat(dir.drop(1, null)).containsExactly(original);
        }
    }

    private static Manifest backupOf(long foundedSeconds, long seconds) {
        return new Manifest(
                new Manifest.Source("orders", TimeUnit.SECONDS.toNanos(foundedSeconds), "a", "1", "0.1.0", true),
                Instant.ofEpochSecond(seconds),
                new LogPosition(1, 1),
                Manifest.Totals.UNKNOWN,
                List.of(new BackupFileEntry("000012.sst", 5, 1, "ab".repeat(32))));
    }

    @Test
    void shouldDeleteOnlyItsOwnFiles(@TempDir Path root) throws Exception {
        try (BackupDirectory dir = BackupDirectory.openToWrite(root)) {
            Path own = Files.createFile(Path.of(dir.file("0".repeat(64))));
            Path foreign = Files.createFile(Path.of(dir.file("report.pdf")));

            dir.drop(1, null);

            assertThat(own).doesNotExist();
            assertThat(foreign).exists();
        }
    }

    @Test
    void shouldRefuseTheBackupsOfAnEarlierBuildAndKeepTheirFiles(@TempDir Path root) throws Exception {
        String title = "stanchion backup, format 1\n";
        try (BackupDirectory dir = BackupDirectory.openToWrite(root)) {
            Path manifest = Files.writeString(
                    Path.of(dir.manifest(Instant.EPOCH)), title + "sha256 " + Manifest.checksum(title) + "\n");
            Path file = Files.createFile(Path.of(dir.file("0".repeat(64))));

            assertThatThrownBy(() -> dir.latest(Instant.MAX))
                    .hasMessageContainingAll(manifest.toString(), "an earlier build", "choose another directory")
                    .hasMessageNotContaining("corrupt");
            assertThatThrownBy(() -> dir.drop(0, null)).hasMessageContaining("an earlier build");
            assertThat(manifest).exists();
            assertThat(file).exists();
        }
    }
}
