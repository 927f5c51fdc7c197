package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.LogFiles;
import io.stanchion.proto.peer.EntryPosition;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.store.LogPosition;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a running node learns from the other members, of them and of itself. */
@Execution(CONCURRENT)
class MembershipMonitorIT extends MembershipFixture {
    @Test
    void shouldMeetThoseWhoWereDownAtItsStart() throws Exception {
        foundsWithout = List.of("c");
        others.node("c").isUp = false;
        VoterAdmission membership = membership("b", "c");
        assertThat(membership.mayVote()).isTrue();
        membership.complete(place);
        others.node("c").isUp = true;
        others.onCall = () -> stopped = true; // in this one round
        membership.monitorMembers(place, onTurn);

        assertThat(data.remember("c", "a second life")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"11, 1", "12, 0"})
    void shouldRestartOnlyIfNoRemainingNodeReachesItsVoteFloor(long endOfB, int restarts) throws Exception {
        LogFiles.write(data, 9, 9, List.of("a", "b", "c"));
        data.close();
        LogFiles.cutPower(directory);
        open();
        data.marks().voteFrom(new LogPosition(1, 12), new LogPosition(1, 9));
        others.node("b").log = LogReport.newBuilder()
                .setState(LogReport.State.USABLE)
                .setEnd(EntryPosition.newBuilder().setTerm(1).setIndex(endOfB))
                .build();
        others.node("c").isUp = false;
        AtomicInteger rounds = new AtomicInteger();
        place.hasLeader = false;
        place.onQuestion = () -> stopped = rounds.incrementAndGet() == 3;

        membership("b", "c").monitorMembers(place, onTurn);

        assertThat(turns).hasSize(restarts);
    }

    @Test
    void shouldNotThinkItWasRemovedByAChangeThatIsNotCommitted() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        others.node("b").leader = "b";
        others.node("b").members = List.of("b", "c");
        others.node("b").isCommitted = false;
        place.hasLeader = false;
        others.onCall = () -> stopped = others.calls.size() > 4;
        membership("b").monitorMembers(place, onTurn);
        assertThat(turns).isEmpty();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    @Test
    void shouldNoticeThatItWasRemovedWhenItHearsOfNoLeaderAndTheOthersHaveOne() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        others.node("b").isUp = false;
        others.node("c").leader = "c";
        others.node("c").members = List.of("b", "c", "d");
        place.hasLeader = false;
        membership("b", "c").monitorMembers(place, onTurn);

        assertThat(turns).containsExactly("removed");
        assertThatThrownBy(() -> membership("b", "c").mayVote())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("was removed from the cluster; move it away");
    }

    @Test
    void shouldNotThinkItWasRemovedByThoseWhoHaveNoLeaderEither() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        others.node("b").members = List.of("b", "c");
        place.hasLeader = false;
        others.onCall = () -> stopped = others.calls.size() > 4;
        membership("b").monitorMembers(place, onTurn);
        assertThat(turns).isEmpty();
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    @Test
    void shouldNoticeThatItWasRemovedWhenItsConfigurationDoesNotNameTheLeader() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        others.node("b").leader = "d";
        others.node("b").members = List.of("b", "d");
        others.node("d").leader = "d";
        others.node("d").members = List.of("b", "d");
        place.hasLeader = false;
        others.onCall = () -> stopped = others.calls.size() > 20;
        membership("b").monitorMembers(place, onTurn);
        assertThat(turns).containsExactly("removed");
        assertThat(others.reached.get("d").host()).isEqualTo("new-d");
    }

    @Test
    void shouldComeAgainUnderAnotherNameWhenTheClusterLooksForItElsewhere() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        self = new GroupMember("a", "10.0.0.7", 4300, 4301);
        place.hasLeader = false;
        others.node("b").leader = "b";
        others.node("b").members = List.of("a", "b", "c");
        membership("b", "c").monitorMembers(place, onTurn);
        assertThat(turns).containsExactly("the cluster looks for this node at a=new-a:4300, and it is a=10.0.0.7:4300");
        assertThat(data.raftId()).startsWith("a~");
        assertThat(membership("b", "c").isNonMember()).isTrue();

        others.calls.clear();
        VoterAdmission again = membership("b", "c");
        again.complete(place);
        assertThat(others.calls).containsExactly("state b", "move to b");
        assertThat(others.admitted).isEqualTo(data.raftId());
        assertThat(data.stage()).isEqualTo(DataDirectory.Stage.MEMBER);
    }

    @Test
    void shouldNotDriveAwayAnotherDirectoryThatHasTakenItsPlace() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        self = new GroupMember("a", "10.0.0.7", 4300, 4301);
        place.hasLeader = false;
        others.node("b").leader = "b";
        others.node("b").members = List.of("a", "b", "c");
        others.node("b").ending = "~f00d";
        others.onCall = () -> stopped = others.calls.size() > 4;
        VoterAdmission membership = membership("b");
        membership.monitorMembers(place, onTurn);
        assertThat(turns).isEmpty();
        assertThat(membership.waitingFor()).contains("another node with this node_id");
        assertThat(data.raftId()).isEqualTo("a");

        place.hasLeader = true;
        place.onQuestion = () -> stopped = true; // in this one round
        stopped = false;
        membership.monitorMembers(place, onTurn);
        assertThat(membership.waitingFor()).isEmpty();
    }

    @Test
    void shouldStayWhereItIsFoundWhateverItsConfigurationSays() throws Exception {
        data.enter(DataDirectory.Stage.MEMBER);
        self = new GroupMember("a", "host-a.example", 4300, 4301);
        others.node("b").leader = "b";
        others.node("b").members = List.of("a", "b", "c");
        place.onQuestion = () -> stopped = true; // in this one round
        membership("b").monitorMembers(place, onTurn);
        assertThat(turns).isEmpty();
        assertThat(data.raftId()).isEqualTo("a");
    }
}
