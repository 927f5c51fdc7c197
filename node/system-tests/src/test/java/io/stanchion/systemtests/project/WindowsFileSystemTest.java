package io.stanchion.systemtests.project;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Feature;
import com.google.common.jimfs.Jimfs;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.node.storage.AtomicFileWriter;
import io.stanchion.node.storage.DirectoryLock;
import io.stanchion.node.storage.MemoryStore;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.platform.FileOperations;
import io.stanchion.platform.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A file system with the names and access control lists of Windows. It has no modes and no symbolic links, and a directory cannot be opened.
 * Unlike Windows, it can delete and rename open files.
 */
class WindowsFileSystemTest {
    private final FileSystem windows = Jimfs.newFileSystem(Configuration.windows().toBuilder()
            .setAttributeViews("basic", "owner", "dos", "acl")
            .setSupportedFeatures(Feature.LINKS, Feature.FILE_CHANNEL)
            .build());
    private final Path programData = windows.getPath("C:\\ProgramData");

    @BeforeEach
    void createProgramData() throws IOException {
        acl(Files.createDirectory(programData))
                .setAcl(List.of(
                        allow("Administratoren", AclEntryPermission.values()),
                        allow("Benutzer", AclEntryPermission.READ_DATA)));
    }

    @AfterEach
    void close() throws IOException {
        windows.close();
    }

    @Test
    void shouldCreateLockAndWriteADataDirectory() throws IOException {
        Path data = programData.resolve("Stanchion\\data");
        PrivateDirectory.create(data);
        PrivateDirectory.restrict(data, name -> true);
        PrivateDirectory.createChild(data.resolve("raft"));

        try (DirectoryLock lock = DirectoryLock.take(data)) {
            AtomicFileWriter.replace(data.resolve("identity"), "old");
            AtomicFileWriter.replace(data.resolve("identity"), "new");
            FileOperations.syncDirectory(data);
        }

        assertThat(Files.readString(data.resolve("identity"))).isEqualTo("new");
        assertThat(usersOf(data)).containsExactlyInAnyOrder("user", "Administratoren");
    }

    @Test
    void shouldKeepKeysAndMemoryStoresFromOtherUsers() throws IOException {
        Path node = programData.resolve("a");
        CertificateAuthority.create(programData, Instant.now()).issue("a", node);
        assertThat(usersOf(node.resolve(Names.KEY))).containsExactlyInAnyOrder("user", "Administratoren");

        try (MemoryStore store = MemoryStore.create(programData)) {
            assertThat(usersOf(store.directory())).containsExactlyInAnyOrder("user", "Administratoren");
        }
    }

    @Test
    void shouldNotTakeADirectoryThatOthersCanReadForPrivate() throws IOException {
        assertThat(PrivateFiles.isPrivateDirectory(PrivateFiles.createPrivateTempDirectory(programData, "run")))
                .isTrue();
        assertThat(PrivateFiles.isPrivateDirectory(programData)).isFalse();
    }

    @Test
    void shouldLinkAFileWithoutASymbolicLink() throws IOException {
        Path file = Files.writeString(programData.resolve("file"), "table");

        FileOperations.link(programData.resolve("000001.sst"), file);

        assertThat(Files.readString(programData.resolve("000001.sst"))).isEqualTo("table");
    }

    private AclEntry allow(String user, AclEntryPermission... permissions) throws IOException {
        return AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPrincipal(windows.getUserPrincipalLookupService().lookupPrincipalByName(user))
                .setPermissions(permissions)
                .build();
    }

    private static List<String> usersOf(Path path) throws IOException {
        return acl(path).getAcl().stream()
                .map(entry -> entry.principal().getName())
                .toList();
    }

    private static AclFileAttributeView acl(Path path) {
        return Files.getFileAttributeView(path, AclFileAttributeView.class);
    }
}
