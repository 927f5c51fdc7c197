package io.stanchion.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.cli.command.BackupCommand;
import io.stanchion.node.cli.command.CheckUpgradeCommand;
import io.stanchion.node.cli.command.RestoreCommand;
import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.S3Server;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands, with backups on a real S3 server. */
@InSuite(Suite.OPERATIONS)
class S3BackupIT {
    /** The first source of the default credential chain. */
    private static final Map<String, String> LOGIN =
            Map.of("aws.accessKeyId", S3Server.ACCESS_KEY_ID, "aws.secretAccessKey", S3Server.SECRET_ACCESS_KEY);

    @TempDir
    private static Path objects;

    @AutoClose
    private static S3Server server;

    private final RemoteStorageConfig location = new RemoteStorageConfig(
            "s3://" + S3Server.BUCKET + "/" + UUID.randomUUID(),
            "http://127.0.0.1:" + server.port(),
            "",
            null,
            "",
            Secret.NONE,
            Secret.NONE,
            Timeouts.TIMEOUT);

    @AutoClose
    private final RemoteStorage bucket = RemoteStorages.open(location);

    @TempDir
    private Path directory;

    @TempDir
    private Path temp;

    @BeforeAll
    static void start() throws Exception {
        server = S3Server.start(objects);
        LOGIN.forEach(System::setProperty);
    }

    @AfterAll
    static void logOut() {
        LOGIN.keySet().forEach(System::clearProperty);
    }

    private String run(int status, Object command, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(location.url(), "--s3-endpoint", location.endpoint(), "--temp-dir", temp.toString()));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int actual = new CommandLine(command).setOut(writer).setErr(writer).execute(all.toArray(String[]::new));
        assertThat(actual).as(output.toString()).isEqualTo(status);
        assertThat(temp).isEmptyDirectory();
        return output.toString();
    }

    private StoredReplica newReplica() throws IOException {
        StoredReplica replica = new StoredReplica(directory.resolve("node"));
        replica.open("alice");
        replica.publishLarge("alice");
        return replica;
    }

    private ClusterBackupClient.Result backUp(StoredReplica replica) throws IOException {
        try (BackupDirectory backups = BackupDirectory.openToWrite(location, temp)) {
            return replica.backUp(backups);
        }
    }

    @Test
    void shouldRestoreAnIncrementalBackupAfterTheFirstWasDeleted() throws IOException {
        try (StoredReplica replica = newReplica()) {
            assertThat(run(0, new BackupCommand(), "--test", "--peer", "127.0.0.1:" + replica.port()))
                    .contains("1 message in 1 channel");
            replica.publishLarge("alice");
            ClusterBackupClient.Result second = backUp(replica);
            assertThat(second.copiedBytes()).isLessThan(second.backup().bytes());

            assertThat(run(0, new BackupCommand(), "drop", "--keep", "1", "--yes"))
                    .contains("deleted the backup");
            List<RemoteStorage.Entry> left = new ArrayList<>();
            bucket.list("", left::add);
            assertThat(left).hasSize(second.backup().files().size() + 1);
        }

        assertThat(run(0, new BackupCommand(), "list")).contains(StoredReplica.CLUSTER);
        assertThat(run(0, new BackupCommand(), "verify")).contains("2 messages in 1 channel");
        assertThat(run(0, new CheckUpgradeCommand())).contains("2 messages in 1 channel");
        assertThat(run(0, new RestoreCommand(), "-dir", directory.resolve("new").toString()))
                .contains("2 messages in 1 channel");
    }

    @Test
    void shouldNoticeWrongBytes() throws IOException {
        try (StoredReplica replica = newReplica()) {
            BackupFileEntry file = backUp(replica).backup().files().stream()
                    .max(Comparator.comparingLong(BackupFileEntry::size))
                    .orElseThrow();
            String key = BackupDirectory.fileName(file.sha256());
            bucket.put(key, new byte[(int) file.size()]);

            String problem = location.url() + "/" + key + " is corrupt";
            assertThat(run(1, new BackupCommand(), "verify")).contains(problem);
            assertThat(run(
                            1,
                            new RestoreCommand(),
                            "-dir",
                            directory.resolve("new").toString()))
                    .contains(problem);
        }
    }

    @Test
    void shouldContinueAnInterruptedFirstBackup() throws IOException {
        try (StoredReplica replica = newReplica()) {
            replica.directoryId = "disk"; // real IDs have no blank
            replica.partsLeft.set(4);
            assertThatThrownBy(() -> backUp(replica)).hasMessageContaining("nearly full");
            assertThat(run(1, new BackupCommand(), "list")).contains("holds no backups");

            replica.partsLeft.set(Integer.MAX_VALUE);
            ClusterBackupClient.Result result = backUp(replica);

            assertThat(result.copiedBytes()).isLessThan(result.backup().bytes());
            run(0, new BackupCommand(), "verify");
        }
    }

    @Test
    void shouldRefuseASecondWriterAndAForeignPrefix() throws IOException {
        try (BackupDirectory writing = BackupDirectory.openToWrite(location, temp)) {
            assertThat(writing.backups()).isEmpty();
            assertThatThrownBy(() -> BackupDirectory.openToWrite(location, temp))
                    .hasMessageContaining("is in use");
        }
        bucket.put("files/report.pdf", new byte[1]);
        assertThatThrownBy(() -> BackupDirectory.openToWrite(location, temp))
                .hasMessageContaining("holds other objects");
    }
}
