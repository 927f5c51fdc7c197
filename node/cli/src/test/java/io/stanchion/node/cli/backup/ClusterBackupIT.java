package io.stanchion.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
@InSuite(Suite.OPERATIONS)
class ClusterBackupIT {
    @TempDir
    private Path directory;

    private Path backups;
    private StoredReplica replica;

    @BeforeEach
    void start() throws IOException {
        backups = directory.resolve("backups of orders");
        replica = new StoredReplica(directory.resolve("node"));
        replica.open("alice");
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private static List<String> tables(Manifest backup) {
        return backup.files().stream()
                .filter(file -> file.name().endsWith(".sst"))
                .map(BackupFileEntry::sha256)
                .toList();
    }

    private Set<String> files() throws IOException {
        try (Stream<Path> files = Files.list(backups.resolve("files"))) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        }
    }

    private long sessionsIn(Manifest backup) throws IOException, InterruptedException {
        try (BackupDirectory dir = BackupDirectory.openToRead(backups)) {
            assertThat(new BackupVerifier(dir).compareFiles((step, bytes) -> read -> {}))
                    .isEmpty();
            return new BackupVerifier(dir)
                    .open(backup, Encryption.off())
                    .totals()
                    .sessions();
        }
    }

    @Test
    void shouldKeepTheLastBackupOfAClusterThatHasSinceBegunEmpty() throws IOException {
        replica.backUp(backups);
        replica.open("bob");
        Manifest lastOfLost = replica.backUp(backups).backup();

        try (StoredReplica successor = new StoredReplica(directory.resolve("new disk"));
                BackupDirectory dir = BackupDirectory.openToWrite(backups)) {
            successor.directoryId = "second disk";
            successor.foundedNanos = 2;
            for (String client : List.of("x", "y", "z")) {
                successor.open(client);
                Manifest made = successor.backUp(dir).backup();
                dir.drop(1, made);

                assertThat(dir.backups()).containsExactly(lastOfLost, made);
            }
            assertThat(dir.drop(1, null)).containsExactly(lastOfLost);
        }
    }

    @Test
    void shouldContinueTheDirectoryOfAPredecessorButNotThatOfAContemporary() throws IOException {
        Manifest first = replica.backUp(backups).backup();
        long madeNanos = TimeUnit.SECONDS.toNanos(first.time().getEpochSecond());

        replica.reportFounding(madeNanos - TimeUnit.SECONDS.toNanos(2));
        assertThatThrownBy(() -> replica.backUp(backups)).hasMessageContaining("another cluster with the ID orders");
        replica.reportFounding(madeNanos - 1); // the time of the backup was rounded up
        assertThat(replica.backUp(backups).warning()).isEmpty();
    }

    @Test
    void shouldTellTheOriginalHowToContinueAfterARestoredCopyHasUsedItsDirectory() throws IOException {
        replica.reportFounding(2);
        Manifest ofCopy = replica.backUp(backups).backup();
        replica.reportFounding(1);

        try (BackupDirectory dir = BackupDirectory.openToWrite(backups)) {
            Path manifest = Path.of(dir.manifest(ofCopy.time()));
            assertThatThrownBy(() -> replica.backUp(dir)).hasMessageEndingWith("by deleting " + manifest);
            Files.delete(manifest);
            Manifest own = replica.backUp(dir).backup();
            assertThat(dir.backups()).containsExactly(own);
        }
    }

    @Test
    void shouldCopyOnlyTablesThatEarlierBackupsDoNotHave() throws IOException, InterruptedException {
        ClusterBackupClient.Result first = replica.backUp(backups);
        replica.open("bob");
        ClusterBackupClient.Result second = replica.backUp(backups);

        assertThat(first.copiedBytes()).isEqualTo(first.backup().bytes());
        assertThat(tables(second.backup())).containsAll(tables(first.backup())).hasSizeGreaterThan(1);
        long kept = first.backup().files().stream()
                .filter(file -> file.name().endsWith(".sst"))
                .mapToLong(BackupFileEntry::size)
                .sum();
        assertThat(second.copiedBytes()).isEqualTo(second.backup().bytes() - kept);
        assertThat(second.backup().position()).isEqualTo(new LogPosition(StoredReplica.TERM, 2));
        assertThat(sessionsIn(first.backup())).isEqualTo(1);
        assertThat(sessionsIn(second.backup())).isEqualTo(2);
    }

    @Test
    void shouldCopyOnlyBlobFilesThatEarlierBackupsDoNotHave() throws IOException, InterruptedException {
        replica.publishLarge("alice");
        Manifest first = replica.backUp(backups).backup();
        replica.publishLarge("alice");
        ClusterBackupClient.Result second = replica.backUp(backups);

        assertThat(second.backup().files())
                .filteredOn(file -> file.name().endsWith(".blob"))
                .hasSize(2);
        long kept = first.files().stream()
                .filter(file -> file.name().matches(".*\\.(sst|blob)"))
                .mapToLong(BackupFileEntry::size)
                .sum();
        assertThat(second.copiedBytes()).isEqualTo(second.backup().bytes() - kept);
        assertThat(sessionsIn(second.backup())).isEqualTo(1);
    }

    /** Another directory has other files under the same names. */
    @Test
    void shouldCopyEverythingFromANodeThatHasLostItsDisk() throws IOException {
        replica.backUp(backups);
        replica.directoryId = "second disk";
        ClusterBackupClient.Result result = replica.backUp(backups);
        assertThat(result.copiedBytes()).isEqualTo(result.backup().bytes());
    }

    @Test
    void shouldContinueABackupThatWasInterrupted() throws IOException, InterruptedException {
        ClusterBackupClient.Result first = replica.backUp(backups);
        replica.open("bob");
        replica.partsLeft.set(2); // one question before it begins, one for the first part

        assertThatThrownBy(() -> replica.backUp(backups))
                .hasMessageContaining("the disk of this node is nearly full")
                .hasMessageContaining("earlier backups are untouched");
        assertThat(sessionsIn(first.backup())).isEqualTo(1);

        replica.partsLeft.set(Integer.MAX_VALUE);
        ClusterBackupClient.Result result = replica.backUp(backups);
        assertThat(result.copiedBytes()).isLessThan(result.backup().bytes());
        assertThat(sessionsIn(result.backup())).isEqualTo(2);
        assertThat(backups.resolve("unfinished")).doesNotExist();
        assertThat(backups.resolve("incoming")).doesNotExist();
    }

    @Test
    void shouldDeleteOldBackupsAndTheFilesThatNobodyNeeds() throws IOException, InterruptedException {
        Manifest first = replica.backUp(backups).backup();
        replica.open("bob");
        Manifest second;
        try (BackupDirectory dir = BackupDirectory.openToWrite(backups)) {
            second = replica.backUp(dir).backup();
            assertThat(dir.drop(2, second)).isEmpty();
            assertThat(dir.drop(1, second)).containsExactly(first);
            assertThat(dir.backups()).containsExactly(second);
        }
        assertThat(files())
                .containsExactlyInAnyOrderElementsOf(
                        second.files().stream().map(BackupFileEntry::sha256).collect(Collectors.toSet()));
        assertThat(sessionsIn(second)).isEqualTo(2);
    }

    @Test
    void shouldFindTheLastBackupThatWasMadeUntilAMoment() throws IOException {
        Manifest first = replica.backUp(backups).backup();
        Manifest second = replica.backUp(backups).backup();
        try (BackupDirectory dir = BackupDirectory.openToRead(backups)) {
            assertThat(second.time()).isAfter(first.time());
            assertThat(dir.latest(second.time())).isEqualTo(second);
            assertThat(dir.latest(second.time().minusNanos(1))).isEqualTo(first);
            assertThatThrownBy(() -> dir.latest(first.time().minus(Duration.ofSeconds(1))))
                    .hasMessageContaining("the oldest backup in " + backups + " is of " + first.time());
        }
    }

    @Test
    void shouldFindTheLatestBackupWhateverTheClocksSaid() throws IOException {
        Manifest first = replica.backUp(backups).backup();
        LogPosition later =
                new LogPosition(first.position().term(), first.position().index() + 1);
        Manifest second =
                new Manifest(first.source(), first.time().minusSeconds(60), later, first.totals(), first.files());
        try (BackupDirectory dir = BackupDirectory.openToWrite(backups)) {
            dir.add(second);
            assertThat(dir.backups()).containsExactly(first, second);
            assertThat(dir.latest(Instant.MAX)).isEqualTo(second);
            assertThat(dir.drop(1, null)).containsExactly(first);
        }
    }

    @Test
    void shouldNameTheBackupsThatNeedACorruptFile() throws IOException {
        Manifest backup = replica.backUp(backups).backup();
        Path table = backups.resolve("files").resolve(tables(backup).get(0));
        byte[] content = Files.readAllBytes(table);
        content[content.length / 2]++;
        Files.write(table, content);
        try (BackupDirectory dir = BackupDirectory.openToRead(backups)) {
            assertThat(new BackupVerifier(dir).compareFiles((step, bytes) -> read -> {}))
                    .containsExactly(table + " is corrupt; the backups of " + backup.time()
                            + " need it; delete it, and the next backup copies it again if the node still has it");
        }
    }

    @Test
    void shouldNotNeedTheKeyOfAnEncryptedDatabaseToCopyIt() throws IOException, InterruptedException {
        Encryption key = Encryption.with(DataKey.derive("a long passphrase", StoredReplica.CLUSTER, Aead.AES));
        Path elsewhere = directory.resolve("encrypted backups");
        try (StoredReplica encrypted = new StoredReplica(directory.resolve("encrypted"), key)) {
            encrypted.open("alice");
            Manifest backup = encrypted.backUp(elsewhere).backup();
            assertThat(backup.source().isEncrypted()).isTrue();
            assertThat(backup.totals()).isEqualTo(Manifest.Totals.UNKNOWN);
            try (BackupDirectory dir = BackupDirectory.openToRead(elsewhere)) {
                BackupVerifier backupVerifier = new BackupVerifier(dir);
                assertThat(backupVerifier.open(backup, key).totals().sessions()).isEqualTo(1);
                assertThatThrownBy(() -> backupVerifier.open(backup, Encryption.off()))
                        .hasMessageContaining("encryption key required");
            }
        }
    }

    @Test
    void shouldRefuseADirectoryThatHoldsSomethingElse() throws IOException {
        Files.createDirectories(backups);
        Files.createFile(backups.resolve("letter.txt"));
        assertThatThrownBy(() -> replica.backUp(backups)).hasMessageContaining("holds other files");
    }

    @Test
    void shouldLetOneProcessWriteAtATime() throws IOException {
        replica.backUp(backups);
        try (BackupDirectory reading = BackupDirectory.openToRead(backups)) {
            assertThat(reading.backups()).hasSize(1);
            assertThatThrownBy(() -> replica.backUp(backups)).hasMessageContaining("is in use by another backup");
        }
    }
}
