package io.stanchion.node.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.proto.peer.EntryPosition;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may vote, and what the others are asked before. */
@Execution(CONCURRENT)
class VoterAdmissionTest extends MembershipFixture {

    @Test
    void shouldVoteAtOnceOnItsFirstStartAlone() throws Exception {
        VoterAdmission membership = membership();
        assertThat(membership.mayVote()).isTrue();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.NEW);
        membership.complete(place);
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
        assertThat(others.calls).isEmpty();
    }

    @Test
    void shouldNotBeginAClusterWithAMajorityThatEncryptsOtherwise() {
        others.node("b").keyCheck = "another key";
        others.node("c").keyCheck = "another key";
        assertThatThrownBy(() -> membership("b", "c").mayVote())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("the nodes b, c do not encrypt as this node does")
                .hasMessageContaining("configure the same encrypt and encryption key");
        assertThat(data.knows("b")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"is down", "has another key", "reads its log", "has entries"})
    void shouldNotBeginAClusterWhileOneNode(String state) {
        FakePeers.Node b = others.node("b");
        switch (state) {
            case "is down" -> b.isUp = false;
            case "has another key" -> b.keyCheck = "another key";
            case "reads its log" -> b.log = LogReport.getDefaultInstance();
            default ->
                b.log = b.log.toBuilder()
                        .setEnd(EntryPosition.newBuilder().setTerm(1))
                        .build();
        }
        others.onCall = () -> stopped = true;
        VoterAdmission membership = membership("b", "c");

        assertThatThrownBy(membership::mayVote).isInstanceOf(InterruptedException.class);
        assertThat(membership.waitingFor()).endsWith("-cluster_bootstrap_without b");
    }

    @Test
    void shouldBeginAClusterInAnUnusedTermWithoutANodeThatAnOperatorNames() throws Exception {
        others.node("b").isUp = false;
        foundsWithout = List.of("b");

        assertThat(membership("b", "c").mayVote()).isTrue();
        assertThat(data.log().inspect().term()).isGreaterThan(1_000_000);
    }

    @Test
    void shouldRefuseToStartAloneWithoutTheLogItHad() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        assertThatThrownBy(() -> membership().mayVote())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining("has lost its Raft log")
                .hasMessageContaining("restore the directory, or empty it");
    }

    @Test
    void shouldStartAloneAgainAfterAStopBeforeItsFirstVote() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        Path current = Files.createDirectories(data.raft().resolve("group/current"));
        assertThatThrownBy(() -> membership().mayVote()).hasMessageContaining("has lost its Raft log");

        Files.writeString(current.resolve("raft-meta"), "term=0\nvotedFor=\n");
        assertThat(membership().mayVote()).isTrue();
    }

    @Test
    void shouldNotVoteWhenItWasAMemberAndNothingIsLeftInItsLog() throws Exception {
        others.node("b").leader = "b";
        data.enter(DataDirectory.Stage.MEMBER);
        Files.createDirectories(data.raft().resolve("group/current"));
        assertThat(membership("b", "c").mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
    }

    @Test
    void shouldNotVoteWhenItWasAMemberAndHasNoLog() throws Exception {
        others.node("b").leader = "b";
        data.enter(DataDirectory.Stage.MEMBER);
        assertThat(membership("b", "c").mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
        assertThat(others.calls).containsExactly("state b", "state b", "remove b");
    }

    @Test
    void shouldRejoinWithoutALogWhenOnlyADeposedLeaderLeavesItOut() throws Exception {
        others.node("b").leader = "b";
        others.node("b").members = List.of("b", "c");
        others.onCall = () -> {
            if (others.calls.size() == 3) {
                others.node("b").members = List.of("a", "b", "c");
            }
        };
        data.enter(DataDirectory.Stage.MEMBER);
        assertThat(membership("b", "c").mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
    }

    @Test
    void shouldNotRejoinWithoutALogWhenItWasRemovedMeanwhile() throws Exception {
        others.node("b").upAfter = 2;
        others.node("b").leader = "b";
        others.node("b").members = List.of("b", "c");
        data.enter(DataDirectory.Stage.MEMBER);
        assertThatThrownBy(() -> membership("b", "c").mayVote()).isInstanceOf(RemovedNodeException.class);
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REMOVED);
    }

    @Test
    void shouldNotVoteWhenItWasInterruptedWhileItRejoinedThoughThereIsALogBegun() throws Exception {
        others.node("b").leader = "b";
        data.enter(DataDirectory.Stage.REJOINING);
        Files.createDirectories(data.raft().resolve("group"));
        assertThat(membership("b", "c").mayVote()).isFalse();
    }

    @Test
    void shouldVoteWhenAMajorityHasNeverMetItAndTheClusterListsIt() throws Exception {
        others.node("c").members = List.of("a", "b", "c");
        others.node("b").isUp = false;
        assertThat(membership("b", "c").mayVote()).isTrue();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.NEW);
    }

    @Test
    void shouldNotVoteWhenSomebodyHasMetItBeforeItsDirectoryWasEmptied() throws Exception {
        others.node("b").isUp = false;
        others.node("c").metDirectoryId = "an earlier life";
        others.node("c").leader = "c";
        assertThat(membership("b", "c").mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
    }

    /** Node c was restored from a backup. Nodes a and b are empty, and a majority. */
    @Test
    void shouldNotBeginAnEmptyClusterBesideARestoredOneThatAnswersLate() throws Exception {
        others.node("b").members = List.of("b", "c"); // the node was added already
        others.node("c").upAfter = 3;
        others.node("c").members = List.of("b", "c");
        others.node("c").leader = "c";
        others.node("c").isAwaitingUs = true;
        assertThat(membership(TIMEOUT, "b", "c").mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
    }

    @Test
    void shouldWaitForASilentNodeBeforeANewClusterBegins() throws Exception {
        others.node("b").upAfter = 3;
        others.node("b").metDirectoryId = "an earlier life";
        others.node("b").leader = "b";
        assertThat(membership(TIMEOUT, "b", "c").mayVote()).isFalse();
    }

    @Test
    void shouldWaitForAMajority() throws Exception {
        foundsWithout = List.of("b", "c");
        others.node("b").isUp = false;
        others.node("c").upAfter = 2;
        assertThat(membership("b", "c").mayVote()).isTrue();
        assertThat(others.calls.stream().filter("state c"::equals)).hasSize(3);
    }

    @Test
    void shouldNotTakeItsOwnQuestionOfAMomentAgoForAnEarlierIncarnation() throws Exception {
        foundsWithout = List.of("c", "e");
        others.node("c").isUp = false;
        others.node("d").upAfter = 2;
        others.node("e").isUp = false;
        assertThat(membership("b", "c", "d", "e").mayVote()).isTrue();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.NEW);
        assertThat(others.calls.stream().filter("state b"::equals)).hasSize(3);
    }

    @Test
    void shouldNotRelyOnAnEarlierAnswerOfANodeThatWasStoppedToGetItsDiskBack() throws Exception {
        others.node("c").upAfter = 1;
        others.onCall = () -> {
            int rounds = Collections.frequency(others.calls, "state c");
            if (rounds > 0) {
                others.node("b").isUp = rounds > 2;
                others.node("b").metDirectoryId = "an earlier life";
                others.node("b").leader = "b";
            }
        };

        assertThat(membership("b", "c").mayVote()).isFalse();
    }

    @Test
    void shouldNotVoteIfANodeThatWasEmptyGetsItsDiskBackDuringTheWait() throws Exception {
        others.node("c").upAfter = 1;
        others.onCall = () -> {
            if (others.calls.contains("state c")) {
                others.node("b").metDirectoryId = "an earlier life";
                others.node("b").leader = "b";
            }
        };

        assertThat(membership("b", "c").mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
    }

    @Test
    void shouldNotTakeAQuestionWhoseAnswerWasLostForAnEarlierIncarnation() throws Exception {
        foundsWithout = List.of("c");
        others.node("b").losesAnswer = true;
        others.node("c").isUp = false;
        assertThat(membership("b", "c").mayVote()).isTrue();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.NEW);
    }

    @Test
    void shouldRememberThoseWhomItHasAskedBecauseTheyMayNeverAskItself() throws Exception {
        assertThat(membership("b").mayVote()).isTrue();
        assertThat(data.remember("b", "a second life")).isTrue();
    }

    @Test
    void shouldWaitToBeAddedToAClusterThatHasNeverHadIt() throws Exception {
        others.node("b").members = List.of("b", "c");
        VoterAdmission membership = membership("b", "c");
        assertThat(membership.mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.JOINING);

        place.memberAfter = 3;
        others.node("b").leader = "b";
        others.node("b").members = List.of("a", "b", "c");
        others.node("b").ourRaftId = data.raftId();
        membership.complete(place);
        assertThat(others.calls)
                .as("at the start, for the members, and for the leader's word")
                .containsExactly("state b", "state c", "state b", "state b");
        assertThat(data.raftId()).as("no leader has looked for it elsewhere").startsWith("a~");
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    /** Node b was added already, and does not know that c was restored from a backup. */
    @Test
    void shouldComeInAgainWhenTheClusterWasRestoredFromABackup() throws Exception {
        others.node("b").members = List.of("b", "c");
        others.node("c").members = List.of("b", "c");
        others.node("c").leader = "c";
        others.node("c").isAwaitingUs = true;
        VoterAdmission membership = membership("b", "c");
        assertThat(membership.mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);

        membership.complete(place);
        assertThat(others.calls).endsWith("admit c");
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    /** What it has of the log begins with a time when it was a member once. */
    @Test
    void shouldNotTakeItselfForAMemberBeforeTheLeaderSaysSo() throws Exception {
        data.join(self.toString());
        VoterAdmission membership = membership("b");
        others.node("b").leader = "b";
        others.node("b").members = List.of("a", "b");
        others.node("b").isCommitted = false;
        others.node("b").ourRaftId = data.raftId();
        others.onCall = () -> stopped = others.calls.size() > 3;
        membership.complete(place);
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.JOINING);

        others.node("b").isCommitted = true;
        others.node("b").ourRaftId = "a~earlier";
        others.calls.clear();
        stopped = false;
        membership.complete(place);
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.JOINING);
        assertThat(membership.waitsToBeAdded()).isTrue();
    }

    /** A copy of the directory, from when it waited, was put back. */
    @Test
    void shouldComeInAgainWhenTheOthersHaveHeardFromItAsAMemberThoughItsDirectorySaysItWaits() throws Exception {
        data.join(self.toString());
        String before = data.raftId();
        others.node("b").leader = "b";
        others.node("c").heardOfTerm = 3;
        assertThat(membership("b", "c").mayVote()).isFalse();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
        assertThat(data.raftId()).isNotEqualTo(before);
        assertThat(others.calls).contains("remove b");
    }

    @Test
    void shouldKeepTheNameUnderWhichItWaitsUnlessItsPlaceChanges() throws Exception {
        data.join(self.toString());
        String first = data.raftId();
        assertThat(membership("b").mayVote()).isFalse();
        assertThat(data.raftId()).as("the leader may be taking it in").isEqualTo(first);
        self = new GroupMember("a", "10.0.0.7", 4300, 4301);
        assertThat(membership("b").mayVote()).isFalse();
        assertThat(data.raftId()).startsWith("a~").isNotEqualTo(first);
    }

    /** The leader has added it and died at once; the others know of its word only. */
    @Test
    void shouldBeAMemberWhenItLeadsBeforeItHasHeardThatItIsOne() throws Exception {
        data.join(self.toString());
        VoterAdmission membership = membership("b", "c");
        assertThat(membership.mayVote()).isFalse();
        for (String other : List.of("b", "c")) {
            others.node(other).leader = "a";
            others.node(other).members = List.of("a", "b", "c");
        }
        place.leads = true;
        others.onCall = () -> stopped = others.calls.size() > 20;
        membership.complete(place);
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    @Test
    void shouldLearnWhoTheMembersAreThoughNobodyLedWhenItStarted() throws Exception {
        others.node("b").members = List.of("b", "c");
        VoterAdmission membership = membership("b", "c");
        assertThat(membership.mayVote()).isFalse();
        assertThat(membership.reportedMembers()).isEmpty();

        others.node("b").leader = "b";
        place.memberAfter = 10;
        others.onCall = () -> stopped = true;
        membership.complete(place);
        assertThat(membership.reportedMembers()).extracting(GroupMember::nodeId).containsExactly("b", "c");
    }

    @Test
    void shouldStillWaitToBeAddedAfterAnotherStart() throws Exception {
        data.enter(DataDirectory.Stage.JOINING);
        Files.createDirectories(data.raft().resolve("group"));
        VoterAdmission membership = membership("b", "c");
        assertThat(membership.mayVote()).isFalse();
        stopped = true;
        place.memberAfter = 1;
        membership.complete(place);
        assertThat(membership.waitingFor()).isEmpty();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.JOINING);
    }

    @Test
    void shouldVoteInANewClusterWhoseOthersAreAlreadyOneWithIt() throws Exception {
        others.node("b").members = List.of("a", "b", "c");
        assertThat(membership("b", "c").mayVote()).isTrue();
    }

    @Test
    void shouldAskALeaderThatItsConfigurationDoesNotName() throws Exception {
        data.enter(DataDirectory.Stage.REJOINING);
        others.node("b").leader = "d";
        others.node("b").members = List.of("a", "b", "d");
        assertThat(membership("b", "c").mayVote()).isFalse();
        assertThat(others.calls).containsExactly("state b", "remove d");
        assertThat(others.reached.get("d").host()).isEqualTo("new-d");
        assertThat(others.reached.get("c").host()).isEqualTo("old-c");
    }

    @Test
    void shouldComeBackUnderOneOtherNameUnlessItsPlaceChanges() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        others.node("b").leader = "b";
        assertThat(membership("b").mayVote()).isFalse();
        String first = data.raftId();
        assertThat(first).startsWith("a~");

        assertThat(membership("b").mayVote()).isFalse();
        assertThat(data.raftId()).as("the leader may still be taking it in").isEqualTo(first);
        self = new GroupMember("a", "10.0.0.7", 4300, 4301);
        assertThat(membership("b").mayVote()).isFalse();
        assertThat(data.raftId()).isNotEqualTo(first);
        membership("b").complete(place);
        assertThat(others.admitted).isEqualTo(data.raftId());
    }

    @Test
    void shouldBeOutsideUntilTheClusterHasTakenItIn() throws Exception {
        data.join(self.toString());
        place.memberAfter = 2;
        others.node("b").leader = "b";
        others.node("b").members = List.of("a", "b");
        others.node("b").ourRaftId = data.raftId();
        VoterAdmission membership = membership("b");
        assertThat(membership.isNonMember()).isTrue();

        membership.complete(place);

        assertThat(membership.isNonMember()).isFalse();
    }

    @Test
    void shouldBeOutOfTheGroupBeforeItForgetsWhatAnEarlierAttemptToComeInHasWritten() throws Exception {
        data.enter(DataDirectory.Stage.REJOINING);
        Path vote = Files.createDirectories(data.raft().resolve("group")).resolve("vote");
        Files.writeString(vote, "for b");
        others.node("b").leader = "b";
        others.refusals.add("not now");
        others.onCall = () -> assertThat(vote).exists();
        assertThat(membership("b", "c").mayVote()).isFalse();

        assertThat(others.calls).contains("remove b");
        assertThat(data.hasLog()).isFalse();
    }

    @Test
    void shouldStopWaitingForOthersWhenTheNodeStops() {
        others.node("b").isUp = false;
        others.node("c").isUp = false;
        others.onCall = () -> stopped = true;
        VoterAdmission membership = membership("b", "c");
        assertThatThrownBy(membership::mayVote).isInstanceOf(InterruptedException.class);
        assertThat(membership.waitingFor()).startsWith("waiting for b, c: a new cluster needs all listed nodes");
    }

    @Test
    void shouldBeAMemberWhenTheLeaderHasTakenItIn() throws Exception {
        data.enter(DataDirectory.Stage.REJOINING);
        others.node("b").leader = "c";
        VoterAdmission membership = membership("b", "c");
        assertThat(membership.mayVote()).isFalse();
        membership.complete(place);

        assertThat(others.calls).containsExactly("state b", "remove c", "state b", "admit c");
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    @Test
    void shouldAskAgainUntilALeaderTakesItIn() throws Exception {
        data.enter(DataDirectory.Stage.REJOINING);
        others.node("b").upAfter = 1;
        others.node("b").leader = "b";
        others.node("c").leader = "a"; // this node itself, as it was
        others.refusals.add("this node does not lead");
        membership("b", "c").complete(place);

        assertThat(others.calls.stream().filter("admit b"::equals)).hasSize(2);
        assertThat(others.calls).doesNotContain("admit a");
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    @Test
    void shouldStillBeRejoiningWhenTheNodeStopsBeforeItIsTakenIn() throws Exception {
        data.enter(DataDirectory.Stage.REJOINING);
        others.node("b").leader = "b";
        others.refusals.add("not now");
        others.onCall = () -> stopped = true;
        membership("b", "c").complete(place);

        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
    }

    @Test
    void shouldQuarantineSuspectDataWhenItIsOutOfTheGroup() throws Exception {
        Path vote = doubtedVote();
        others.node("b").leader = "b";
        others.refusals.add("without node a only 1 of 3 members can be reached");
        others.onCall = () -> assertThat(vote).exists();
        assertThat(membership("b", "c").mayVote()).isFalse();

        assertThat(others.calls).contains("remove b");
        assertThat(vote).doesNotExist();
        assertThat(data.quarantineReason()).isEmpty();
        assertThat(data.lastReason()).isEqualTo("a bad block");
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.REJOINING);
    }

    @Test
    void shouldNotTouchDoubtedDataWhileNobodyLeads() throws Exception {
        Path vote = doubtedVote();
        others.onCall = () -> stopped = others.calls.size() > 4;
        VoterAdmission membership = membership("b", "c");
        assertThatThrownBy(membership::mayVote).isInstanceOf(InterruptedException.class);

        assertThat(membership.waitingFor())
                .contains("waiting for a majority of the other nodes to do without this one", "(a bad block)");
        assertThat(vote).exists();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    @Test
    void shouldRefuseToStartAloneWithDoubtedData() throws Exception {
        Path vote = doubtedVote();
        assertThatThrownBy(() -> membership().mayVote())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining("is corrupt (a bad block)")
                .hasMessageContaining("restore it from a copy");
        assertThat(vote).exists();
    }

    @Test
    void shouldRefuseToStartWhenItsDataHasToBeReplacedTimeAndAgain() throws Exception {
        others.node("b").leader = "b";
        Files.createDirectories(directory.resolve("quarantined-99990101T000000Z"));
        Files.createDirectories(directory.resolve("quarantined-99990102T000000Z"));
        Path vote = doubtedVote();
        assertThatThrownBy(() -> membership("b", "c").mayVote())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("for the third time within an hour; replace the disk");
        assertThat(vote).exists();
    }

    private Path doubtedVote() throws IOException {
        data.enter(DataDirectory.Stage.MEMBER);
        Path vote = Files.createDirectories(data.raft().resolve("group")).resolve("vote");
        Files.writeString(vote, "for b");
        data.markForQuarantine("a bad block");
        return vote;
    }
}
