package io.stanchion.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.peer.ScriptedNode;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DirectoryLock;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.LogOrigin;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@InSuite(Suite.OPERATIONS)
@Execution(CONCURRENT)
class BackupRestorerIT {
    @TempDir
    private Path directory;

    private Path backups;
    private Path data;

    @BeforeEach
    void backUp() throws IOException {
        backups = directory.resolve("backups");
        data = directory.resolve("data");
        try (StoredReplica replica = new StoredReplica(directory.resolve("node"))) {
            replica.open("alice");
            replica.backUp(backups);
        }
    }

    /** @param other the peer port of node b */
    private NodeConfig config(String clusterId, int other) throws IOException {
        Path file = Files.writeString(
                directory.resolve("stanchion.conf"), """
                streaming {
                  id: %s, dir: "%s"
                  cluster { node_id: a, peers: ["a=127.0.0.1:%d", "b=127.0.0.1:%d"] }
                }
                """.formatted(clusterId, data, LoopbackPorts.free(2), other));
        try {
            return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString())).config();
        } catch (InvalidConfigException e) {
            throw new IOException(e);
        }
    }

    private long restore(NodeConfig config) throws IOException, InterruptedException {
        try (BackupDirectory dir = BackupDirectory.openToRead(backups)) {
            return new BackupRestorer(config)
                    .restore(dir, dir.backups().get(0), (step, bytes) -> read -> {})
                    .totals()
                    .sessions();
        }
    }

    /** The new name keeps members of the old cluster away, and nobody but this node can be elected. */
    @Test
    void shouldMakeAGroupOfOneUnderANameThatNobodyKnows() throws IOException, InterruptedException {
        assertThat(restore(config(StoredReplica.CLUSTER, LoopbackPorts.free(2))))
                .isEqualTo(1);

        assertThat(RaftLogStartupCheck.members(data.resolve("raft")))
                .singleElement()
                .extracting(GroupMember::raftId)
                .asString()
                .startsWith("a~");
        RaftLogStartupCheck.LogRange log = RaftLogStartupCheck.read(data.resolve("raft"));
        assertThat(log.first()).isEqualTo(2);
        assertThat(log.term()).isGreaterThan(StoredReplica.TERM);
        assertThat(data.resolve("unfinished-restore")).doesNotExist();
        try (DataDirectory opened = DataDirectory.open(data, StoredReplica.CLUSTER, "a", Encryption.off(), 1)) {
            assertThat(opened.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
            assertThat(opened.awaits("b")).isTrue();
            assertThat(opened.remember("b", "its first directory"))
                    .as("it was met as a member")
                    .isFalse();
            assertThat(opened.awaits("b")).isFalse();
        }
    }

    @Test
    void shouldGiveTheRestoredClusterAnIdentityOfItsOwn() throws IOException, InterruptedException {
        restore(config(StoredReplica.CLUSTER, LoopbackPorts.free(2)));

        LogOrigin original = originIn(directory.resolve("node"));
        assertThat(originIn(data).foundedNanos()).isNotEqualTo(original.foundedNanos());
        assertThat(originIn(data).firstEntryNanos())
                .as("an SQL mirror can continue")
                .isEqualTo(original.firstEntryNanos());
    }

    private static LogOrigin originIn(Path root) throws IOException {
        return OfflineDatabaseReader.open(root.resolve("db"), Encryption.off(), (state, position) -> state.origin());
    }

    @Test
    void shouldRestoreAndCheckMessagesInBlobFiles() throws IOException, InterruptedException {
        backups = directory.resolve("large backups");
        try (StoredReplica replica = new StoredReplica(directory.resolve("large"))) {
            replica.open("alice");
            replica.publishLarge("alice");
            replica.backUp(backups);
        }
        UpgradeCheck check = new UpgradeCheck(clusterId -> Encryption.off());
        assertThat(check.read(backups).totals().messages()).isEqualTo(1);
        restore(config(StoredReplica.CLUSTER, LoopbackPorts.free(2)));
        assertThat(check.read(data).totals().messages()).isEqualTo(1);

        Path blob;
        try (Stream<Path> files = Files.list(data.resolve("db"))) {
            blob = files.filter(file -> file.toString().endsWith(".blob"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(blob);
        bytes[bytes.length / 2] ^= 1;
        Files.write(blob, bytes);
        assertThatThrownBy(() -> check.read(data)).hasMessageContaining("a blob file of the database can't be read");
    }

    @Test
    void shouldNeverTouchExistingData() throws IOException {
        Files.createDirectories(data.resolve("db"));
        assertThatThrownBy(() -> restore(config(StoredReplica.CLUSTER, LoopbackPorts.free(2))))
                .hasMessageContaining("is not empty (db)");
        assertThat(data.resolve("db")).isEmptyDirectory();
    }

    @Test
    void shouldRefuseWhileANodeOfTheClusterRuns() throws IOException {
        try (ScriptedNode running = ScriptedNode.start(StoredReplica.CLUSTER, "b")) {
            assertThatThrownBy(() -> restore(config(StoredReplica.CLUSTER, running.port())))
                    .hasMessageContaining("node b runs at 127.0.0.1:" + running.port());
        }
        assertThat(data).doesNotExist();
    }

    @Test
    void shouldRefuseTheBackupOfAnotherCluster() {
        assertThatThrownBy(() -> restore(config("bills", LoopbackPorts.free(2))))
                .hasMessageContaining("the backup is of cluster orders, and the configuration says bills");
    }

    @Test
    void shouldNotRestoreIntoADirectoryThatAnotherProcessRestoresInto() throws IOException {
        Files.createDirectories(data);
        try (DirectoryLock other = DirectoryLock.take(data)) {
            assertThatThrownBy(() -> restore(config(StoredReplica.CLUSTER, LoopbackPorts.free(2))))
                    .hasMessageContaining("is in use by another process");
        }
    }

    @Test
    void shouldSayWhatToDoWhenARestoreWasInterruptedAtItsEnd() throws IOException {
        Files.createDirectories(data.resolve("unfinished-restore"));
        Files.createDirectories(data.resolve("db"));
        assertThatThrownBy(() -> restore(config(StoredReplica.CLUSTER, LoopbackPorts.free(2))))
                .hasMessageContaining("delete everything in that directory, and restore again");
    }

    @Test
    void shouldStartAnewAfterAnInterruptedRestore() throws IOException, InterruptedException {
        Path table;
        try (BackupDirectory dir = BackupDirectory.openToRead(backups)) {
            BackupFileEntry file = dir.backups().get(0).files().get(0);
            table = Path.of(dir.file(file.sha256()));
        }
        Path kept = Files.move(table, directory.resolve("kept"));
        NodeConfig config = config(StoredReplica.CLUSTER, LoopbackPorts.free(2));
        assertThatThrownBy(() -> restore(config)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> DataDirectory.open(data, StoredReplica.CLUSTER, "a", Encryption.off(), 1))
                .hasMessageContaining("run \"stanchion restore\" again");

        Files.move(kept, table);
        assertThat(restore(config)).isEqualTo(1);
    }
}
