package io.stanchion.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFolderTest {
    @Test
    void shouldKeepOtherUsersOut(@TempDir Path root) throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));

        BackupFolder.openToWrite(root).close();

        assertThat(Files.getPosixFilePermissions(root)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void shouldLetTheGroupReadIfTheDirectoryAllowsIt(@TempDir Path root) throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-x---"));

        BackupFolder.openToWrite(root).close();

        for (Path directory : new Path[] {root, root.resolve("backups"), root.resolve("files")}) {
            assertThat(Files.getPosixFilePermissions(directory))
                    .isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
        }
    }

    @Test
    void shouldKeepTheModeOfADirectoryWithOtherFiles(@TempDir Path root) throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createDirectory(root.resolve("backups"));
        Files.createDirectory(root.resolve("log"));

        BackupFolder.openToWrite(root).close();
        BackupFolder.openToWrite(root).close();

        assertThat(Files.getPosixFilePermissions(root)).isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
