package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.raft.LogReports;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.LogFiles;
import io.stanchion.node.storage.RaftLogDirectory;
import io.stanchion.proto.peer.EntryPosition;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a starts after a power failure with the entries up to 9. There is no leader. */
class LogInDoubtTest extends MembershipFixture {
    @ParameterizedTest
    @ValueSource(strings = {"a,b", "b"})
    void shouldStartWithoutALeaderIfItMayJustHaveBeenAdded(String appliedMembers) throws Exception {
        startWith(appliedMembers.split(",", -1));
        data.enter(DataDirectory.Stage.JOINING);
        reportLog("b", 12);

        membership("b").mayVote();

        assertThat(data.marks().mayElect(new LogPosition(1, 11))).isFalse();
        assertThat(data.marks().mayElect(new LogPosition(1, 12))).isTrue();
        assertThat(LogReports.beforeStart(data).getState()).isEqualTo(LogReport.State.USABLE);
    }

    @Test
    void shouldWaitForAnAbsentVoterAndThenTakeTheFloorOfTheMajorityInAnUnusedTerm() throws Exception {
        startWith("a", "b", "c");
        reportLog("b", 12);
        others.node("c").isUp = false;
        stopped = false;
        Duration timeout = Duration.ofMillis(300);
        long began = System.nanoTime();

        assertThat(membership(timeout, "b", "c").mayVote()).isTrue();

        assertThat(System.nanoTime() - began).isGreaterThan(timeout.toNanos());
        assertThat(data.marks().mayElect(new LogPosition(1, 11))).isFalse();
        assertThat(data.marks().mayElect(new LogPosition(1, 12))).isTrue();
        assertThat(data.log().inspect().term()).isGreaterThan(1_000_000);
    }

    @Test
    void shouldHearAVoterThatAnswersOnlyAfterTheRoundInWhichItWasAsked() throws Exception {
        startWith("a", "b");
        reportLog("b", 9);
        stopped = false;
        VoterAdmission membership = membership("b");
        others.onCall = () -> await().until(() -> !membership.waitingFor().isEmpty());

        assertThat(membership.mayVote()).isTrue();
        assertThat(others.calls).containsExactly("ask b");
    }

    @Test
    void shouldNotGiveUpTheLongerLogOfAnotherDamagedVoterWhenItsVoteIsForced() throws Exception {
        startWith("a", "b", "c");
        restartAfter(LogFiles::spoilMarks);
        reportLog("b", 12);
        others.node("c").isUp = false;
        others.node("b").log = others.node("b").log.toBuilder()
                .setState(LogReport.State.DAMAGED)
                .build();
        RaftLogDirectory.forceVote(directory);
        assertThatThrownBy(membership("b", "c")::mayVote).isInstanceOf(InterruptedException.class);

        reportLog("b", 12);

        assertThat(membership("b", "c").mayVote()).isTrue();
        assertThat(data.marks().mayElect(new LogPosition(1, 11))).isFalse();
    }

    @Test
    void shouldNotRebuildTheClusterAtTheRequestOfAnEarlierProcess() throws Exception {
        startWith("a", "b");
        reportLog("b", 9);
        Files.writeString(data.raft().resolve("group/current/rebuild"), "an earlier process");

        membership("b").mayVote();

        assertThat(data.members()).hasSize(2);
    }

    @Test
    void shouldKeepWaitingIfAQuarantinedVoterRemembersALaterCommit() throws Exception {
        startWith("a", "b", "c");
        reportLog("b", 12);
        others.node("c").isUp = false;
        others.node("b").log = others.node("b").log.toBuilder()
                .setState(LogReport.State.UNUSABLE)
                .build();

        assertThatThrownBy(membership("b", "c")::mayVote).isInstanceOf(InterruptedException.class);
    }

    @Test
    void shouldNotTakeItsFloorFromADamagedVoterThatCannotBeElected() throws Exception {
        startWith("a", "b", "c", "d", "e");
        reportLog("b", 9);
        reportLog("c", 9);
        reportLog("d", 12);
        others.node("e").isUp = false;
        others.node("d").log = others.node("d").log.toBuilder()
                .setState(LogReport.State.DAMAGED)
                .build();

        assertThat(membership("b", "c", "d", "e").mayVote()).isTrue();
        assertThat(data.marks().mayElect(new LogPosition(1, 9))).isTrue();
    }

    @Test
    void shouldWaitWithDamageForAnAbsentVoterWhileJoiningUntilTheVoteIsForced() throws Exception {
        startWith("a", "b", "c");
        restartAfter(LogFiles::spoilMarks);
        data.enter(DataDirectory.Stage.JOINING);
        reportLog("b", 9);
        others.node("c").isUp = false;
        assertThatThrownBy(membership("b", "c")::mayVote).isInstanceOf(InterruptedException.class);

        RaftLogDirectory.forceVote(directory);
        membership("b", "c").mayVote();

        assertThat(data.marks().doubt().reason()).isEmpty();
        assertThat(data.log().isVoteForced()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"corrupt", "deleted", "caught up"})
    void shouldForgetAForcedVoteOnceTheLogIs(String state) throws Exception {
        startWith("a", "b");
        RaftLogDirectory.forceVote(directory);
        switch (state) {
            case "corrupt" -> data.markForQuarantine("a wrong checksum");
            case "deleted" -> data.deleteLog();
            default -> data.marks().commit(new LogPosition(1, 10));
        }
        assertThat(data.log().isVoteForced()).isFalse();
    }

    @Test
    void shouldRememberWhereTheTermsOfACheckpointBegan() throws Exception {
        startWith("a", "b");
        List<LogPosition> starts = List.of(new LogPosition(1, 0), new LogPosition(2, 31));
        data.log().storeMarks();
        data.marks().adoptTermStarts(starts);
        data.marks().commit(new LogPosition(2, 5_000));
        restartAfter(LogFiles::cutPower);
        assertThat(data.marks().termStarts()).isEqualTo(starts);
    }

    /** The node gives up where it would wait. */
    private void startWith(String... members) throws IOException {
        LogFiles.write(data, 9, 9, List.of(members));
        restartAfter(LogFiles::cutPower);
        stopped = true;
    }

    private void restartAfter(ThrowingConsumer<Path> fault) throws IOException {
        data.close();
        fault.accept(directory);
        data = DataDirectory.open(directory, "orders", "a", Encryption.off(), 1);
    }

    private void reportLog(String nodeId, long last) {
        others.node(nodeId).log = LogReport.newBuilder()
                .setState(LogReport.State.USABLE)
                .setTerm(1)
                .setEnd(EntryPosition.newBuilder().setTerm(1).setIndex(last))
                .build();
    }
}
