package io.stanchion.node.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.Checkpoint;
import io.stanchion.raftsm.store.CheckpointStaging;
import io.stanchion.raftsm.store.Store;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Directories of real nodes that have lost something: it comes back from the others, and what looks like a loss but is none does not matter. */
@Execution(CONCURRENT)
@InSuite(Suite.RECOVERY)
class RebuildIT {
    @TempDir
    private Path directory;

    private TestGroup group;

    @BeforeEach
    void start() throws Exception {
        group = TestGroup.start(directory);
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
    }

    /** One kind of each: of the log, of the vote, of the tables. */
    @ParameterizedTest
    @EnumSource(names = {"LOG_BIT_FLIPPED", "VOTE_GONE", "TABLE_TRUNCATED"})
    void shouldComeBackFromTheOthers(DiskCorruption diskCorruption) throws Exception {
        TestMember harmed = group.follower();
        harmed.stop();
        diskCorruption.to(harmed.directory());
        assertThat(harmed.corruptionAtStart()).isNotEmpty();
        assertThat(group.running).doesNotContainKey(harmed.id());
        group.publish(5);

        harmed.start();
        group.awaitAllMessages();
        assertThat(harmed.directory()).isDirectoryContaining("glob:**/quarantined-*");
        harmed.stop();
        harmed.start();
        group.publish(1);
        group.awaitAllMessages();
    }

    @Test
    void shouldNoticeThatAnOldCopyOfTheDirectoryWasPutBack() throws Exception {
        TestMember harmed = group.follower();
        Path copy = directory.resolve("copy");
        harmed.stop();
        TestDirectories.copy(harmed.directory(), copy);
        harmed.start();
        publishAndPutBack(copy, harmed);
        assertThat(harmed.corruptionAtStart()).contains("a copy was put in its place");
        harmed.start();
        group.awaitAllMessages();
    }

    /** The one node that answers has started since, and the one that has all acknowledged messages is down. */
    @Test
    void shouldNoticeAnOldCopyWhenAllHaveStopped() throws Exception {
        TestMember harmed = group.follower();
        Path copy = directory.resolve("copy");
        harmed.stop();
        TestDirectories.copy(harmed.directory(), copy);
        harmed.start();
        group.awaitTold(harmed);
        List<TestMember> others =
                group.members.stream().filter(member -> member != harmed).toList();
        others.get(0).stop();
        group.publish(10);
        TestMember.together(group.members, TestMember::stop);
        TestDirectories.delete(harmed.directory());
        TestDirectories.copy(copy, harmed.directory());

        CompletableFuture<Void> first =
                CompletableFuture.runAsync(() -> others.get(0).take(TestMember::start));
        assertThat(harmed.corruptionAtStart()).contains("a copy was put in its place");
        others.get(1).start();
        first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        harmed.start();
        group.awaitAllMessages();
    }

    /** It ended when it had the checkpoint, and before Ratis had heard of it. */
    @Test
    void shouldGoOnFromACheckpointThatIsAheadOfItsLog() throws Exception {
        TestMember behind = group.follower();
        group.publish(3);
        group.awaitAllMessages();
        behind.stop();
        group.publish(20);
        pull(group.awaitLeader(), behind);

        behind.start();
        group.publish(1);
        group.awaitAllMessages();
        behind.stop();
        behind.start();
        group.publish(1);
        group.awaitAllMessages();
    }

    private static void pull(TestMember source, TestMember behind) throws IOException {
        CheckpointStaging area = Store.checkpointStaging(behind.directory(), Encryption.off());
        Path incoming = area.newIncoming();
        try (Checkpoint checkpoint = source.machine().newCheckpoint()) {
            for (Path file : checkpoint.files()) {
                Files.copy(file, incoming.resolve(file.getFileName()));
            }
            area.accept(checkpoint.position(), 0);
        }
    }

    /** The copy is of a moment at which this very process ran, so that only the log and the vote are older. */
    @Test
    void shouldNoticeThatTheLogHasLostWhatWasCommittedLast() throws Exception {
        TestMember harmed = group.follower();
        Path copy = directory.resolve("copy");
        TestDirectories.copy(harmed.directory(), copy);
        publishAndPutBack(copy, harmed);
        assertThat(harmed.corruptionAtStart()).contains("the Raft log ends at entry");
        harmed.start();
        group.awaitAllMessages();
    }

    @Test
    void shouldTakeNothingAmissWhenAllStopAndStart() throws Exception {
        for (int round = 0; round < 2; round++) {
            for (TestMember member : group.members) {
                member.stop();
                member.start();
                group.publish(1);
            }
        }
        group.awaitAllMessages();
        assertThat(group.members)
                .allSatisfy(member -> assertThat(member.directory()).isDirectoryNotContaining("glob:**/quarantined-*"));
    }

    @Test
    void shouldFindWhatGoesBadWhileTheNodeRuns() throws Exception {
        TestMember follower = group.follower();
        follower.stop();
        follower.start();
        group.awaitAllMessages();
        assertThat(follower.scrub()).isEmpty();
        DiskCorruption.TABLE_BIT_FLIPPED.to(follower.directory());
        assertThat(follower.scrub()).contains("can't be read");

        TestMember leader = group.awaitLeader();
        assertThat(leader.scrub()).isEmpty();
        DiskCorruption.LOG_BIT_FLIPPED.to(leader.directory());
        assertThat(leader.scrub()).contains("does not match its checksum");
    }

    @Test
    void shouldCutOffAnEntryThatWasNotWrittenAsAWhole() throws Exception {
        TestMember killed = group.follower();
        killed.stop();
        DiskCorruption.appendHalfAnEntry(killed.directory());
        killed.start();
        group.publish(5);
        group.awaitAllMessages();
        assertThat(killed.directory()).isDirectoryNotContaining("glob:**/quarantined-*");
    }

    private void publishAndPutBack(Path copy, TestMember member) throws Exception {
        group.publish(10);
        group.awaitAllMessages();
        group.awaitTold(member);
        member.stop();
        TestDirectories.delete(member.directory());
        TestDirectories.copy(copy, member.directory());
    }
}
