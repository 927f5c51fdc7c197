package io.stanchion.node.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.raft.LostCommitsException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.LogFiles;
import io.stanchion.node.storage.RaftLogDirectory;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.raftsm.store.CheckpointSource;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** One follower lags, the other has lost its marks and the end of its log, and only the old leader has the last acknowledged messages. */
@InSuite(Suite.RECOVERY)
@Execution(CONCURRENT)
class LastCopyIT {
    @TempDir
    private Path directory;

    private TestGroup group;
    private TestMember leader;
    private TestMember lagging;
    private TestMember rolledBack;
    private CompletableFuture<Void> started;

    @BeforeEach
    void startTheFollowersWithoutTheLastMessages() throws Exception {
        group = TestGroup.start(directory);
        leader = group.awaitLeader();
        lagging = group.follower();
        lagging.stop();
        rolledBack = group.follower();
        Path copy = directory.resolve("copy");
        TestDirectories.copy(rolledBack.directory(), copy);
        group.publish(20);
        TestMember.together(group.members, TestMember::stop);
        rolledBack.loseEverything();
        TestDirectories.copy(copy, rolledBack.directory());
        LogFiles.spoilMarks(rolledBack.directory());

        started =
                CompletableFuture.runAsync(() -> rolledBack.take(TestMember::start), task -> new Thread(task).start());
        lagging.start();
        await().until(() -> rolledBack.waitsFor("a leader, or for the answer of " + leader.id() + ":"));
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void shouldElectTheOldLeaderEvenIfTheOthersAreCandidatesFirst() throws Exception {
        TestMember slow = leader.electing(6_000, 7_000);
        try {
            slow.start();
            started.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            group.awaitAllMessages();
            assertThat(slow.faults).isEmpty();
        } finally {
            slow.stop();
        }
    }

    @Test
    void shouldNotOverwriteTheLastCopyAfterAnOperatorHasForcedAVote() throws Exception {
        RaftLogStartupCheck.LogRange before = RaftLogStartupCheck.read(DataDirectory.logIn(leader.directory()));
        forceElection();

        leader.start();

        await().until(() -> !leader.faults.isEmpty());
        leader.stop();
        assertThat(leader.faults.remove(0)).startsWith("the cluster has lost committed entries");
        assertThat(RaftLogStartupCheck.read(DataDirectory.logIn(leader.directory()))
                        .end())
                .isEqualTo(before.end());
    }

    @Test
    void shouldNotReplaceTheLastCopyWithACheckpoint() throws Exception {
        String successor = forceElection().id();
        group.publish(30);

        try (DataDirectory data = leader.openDirectory()) {
            CheckpointSource source = (nodeId, index, target) -> LogPosition.NONE;
            TestMember caller = group.follower();
            assertThatThrownBy(
                            () -> new StaleCheckpointGuard(source, caller, data, leader).pull(successor, 0, directory))
                    .hasCauseInstanceOf(LostCommitsException.class);
        }
        assertThat(leader.faults.remove(0)).startsWith("the cluster has lost committed entries");
    }

    private TestMember forceElection() throws Exception {
        assertThatThrownBy(() -> RaftLogDirectory.forceVote(leader.directory()))
                .hasMessageContaining("is not in doubt");
        RaftLogDirectory.forceVote(rolledBack.directory());
        started.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return group.awaitLeader();
    }
}
