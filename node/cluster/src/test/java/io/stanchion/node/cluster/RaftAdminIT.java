package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.raft.TestPublication;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Changes of a real group's members. */
@Execution(CONCURRENT)
@InSuite(Suite.OPERATIONS)
class RaftAdminIT extends RaftGroupTestBase {
    @Test
    void shouldGrowReplaceAndShrinkTheGroup() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        publish(members.get(0), "one");
        TestMember d = join("d");
        new RaftAdmin(awaitLeader().raft()).add(d.named());
        awaitSameState(1);
        publish(d, "two");

        TestMember replaced = follower("d");
        replaced.stop();
        members = members.stream().filter(member -> member != replaced).toList();
        TestMember e = join("e");
        new RaftAdmin(awaitLeader().raft()).replace(replaced.id(), e.named(), asked -> asked);
        publish(e, "three");
        awaitSameState(3);

        TestMember removed = follower("e");
        new RaftAdmin(awaitLeader().raft()).remove(removed.id());
        awaiting().until(() -> removed.removals.get() == 1);
        removed.stop();
        members = members.stream().filter(member -> member != removed).toList();
        publish(e, "four");
        awaitSameState(4);
        assertThat(e.raft().members()).hasSize(3).doesNotContain(removed.named(), replaced.named());
        assertThatThrownBy(removed::start)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("was removed from the cluster");
    }

    @Test
    void shouldFollowAMemberToItsNewAddressAndBack() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        publish(members.get(0), "one");
        TestMember before = follower("");
        GroupMember oldPlace = before.self();
        GroupMember newPlace =
                new GroupMember(before.id(), oldPlace.host(), LoopbackPorts.free(1), LoopbackPorts.free(1));

        before.stop();
        TestMember moved = before.at(newPlace);
        members = members.stream()
                .map(member -> member == before ? moved : member)
                .toList();
        moved.start();
        awaiting().until(() -> awaitLeader().raft().members().stream().anyMatch(newPlace::hasSameAddress));
        assertThat(awaitLeader().raft().members()).hasSize(3);
        publish(awaitLeader(), "two");
        awaitSameState(2);
        new RaftAdmin(awaitLeader().raft()).transfer(moved.id());
        publish(moved, "three");
        awaitSameState(3);

        moved.stop();
        TestMember back = moved.at(oldPlace);
        members =
                members.stream().map(member -> member == moved ? back : member).toList();
        back.start();
        awaiting().until(() -> awaitLeader().raft().members().stream().anyMatch(oldPlace::hasSameAddress));
        publish(back, "four");
        awaitSameState(4);
    }

    /** The others have its old address, so only the leader itself can begin the change. */
    @Test
    void shouldGiveLeadershipUpWhileTheOthersHaveAnOldAddressOfTheLeader() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember before = follower("");
        GroupMember newPlace =
                new GroupMember(before.id(), before.self().host(), LoopbackPorts.free(1), LoopbackPorts.free(1));
        TestMember.together(members, TestMember::stop);
        members = members.stream()
                .map(member -> member == before ? before.at(newPlace) : member.electing(5_000, 6_000))
                .toList();
        TestMember.together(members, TestMember::start);

        awaiting().until(() -> awaitLeader().raft().members().stream().anyMatch(newPlace::hasSameAddress));
        publish(members.get(0), "one");
        awaitSameState(1);
    }

    /** Such a member has another name in the Raft group than in its configuration. */
    @Test
    void shouldLetAMemberLeadThatWasAddedLater() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember added = join("d");
        new RaftAdmin(awaitLeader().raft()).add(added.named());
        new RaftAdmin(awaitLeader().raft()).transfer("d");
        awaiting().until(added.raft()::isLeaderReady);
        added.stepDownIfMoved();
        assertThat(added.raft().isLeader()).isTrue();
    }

    @Test
    void shouldNotMoveAMemberOnAnOperatorsWordAlone() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        GroupMember before = follower("").self();
        GroupMember elsewhere =
                new GroupMember(before.nodeId(), before.host(), before.raftPort() + 1, before.peerPort() + 1);
        RaftAdmin group = new RaftAdmin(awaitLeader().raft());

        assertThatThrownBy(() -> group.add(elsewhere))
                .hasMessageContaining("is a member at " + before.host() + ":" + before.peerPort())
                .hasMessageContaining("it tells the others by itself");
        assertThatThrownBy(() -> group.replace(before.nodeId(), elsewhere, asked -> asked))
                .hasMessageContaining("is a member at");
        assertThat(awaitLeader().raft().members()).hasSize(3).contains(before);
    }

    @Test
    void shouldRefuseAChangeThatWouldEndangerTheMajority() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember leader = awaitLeader();
        RaftAdmin group = new RaftAdmin(leader.raft());
        TestMember down = follower("");
        down.stop();
        TestMember living = follower("");

        awaiting().until(() -> group.silentMembers().contains(down.id()));
        assertThatThrownBy(() -> group.remove(living.id()))
                .hasMessageContaining("that would leave the members")
                .hasMessageContaining("of which " + down.id() + " cannot be reached: no majority");
        assertThatThrownBy(() -> group.remove("x")).hasMessage("node x is not a member; the members are a, b, c");
        assertThatThrownBy(() -> group.add(
                        new GroupMember("d", down.self().host(), 1, down.self().raftPort())))
                .hasMessageContaining("is that of node " + down.id());
        assertThatThrownBy(() -> new RaftAdmin(living.raft()).remove(down.id()))
                .isInstanceOf(RaftAdmin.NotLeaderException.class);
        assertThat(leader.raft().members()).hasSize(3);
        down.start();
        awaitSameState(0);
    }

    private TestMember startUnderALeaderThatNoConfigurationNames() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember d = join("d");
        new RaftAdmin(awaitLeader().raft()).add(d.named());
        new RaftAdmin(awaitLeader().raft()).transfer("d");
        awaiting().until(() -> awaitLeader() == d);
        return d;
    }

    /** Its configuration is from before the leader was added. */
    @Test
    void shouldTellARemovedNodeSoThoughItsConfigurationDoesNotNameTheLeader() throws Exception {
        TestMember d = startUnderALeaderThatNoConfigurationNames();

        TestMember removed = follower("");
        new RaftAdmin(d.raft()).remove(removed.id());
        awaiting().until(() -> removed.removals.get() == 1);
    }

    /** Two of them would be a majority of the members in their own logs, and begin a second cluster. */
    @Test
    void shouldNotLetNodesVoteThatWereRemovedWhileTheyWereDown() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c", "d", "e");
        openSession();
        List<TestMember> removed = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            TestMember next = follower("");
            next.stop();
            new RaftAdmin(awaitLeader().raft()).remove(next.id());
            removed.add(next);
        }
        members = members.stream().filter(member -> !removed.contains(member)).toList();

        assertThat(removed)
                .allSatisfy(member -> assertThatThrownBy(member::start)
                        .isInstanceOf(RemovedNodeException.class)
                        .hasMessageContaining("was removed from the cluster"));
        publish(awaitLeader(), "one");
        awaitSameState(1);
    }

    @Test
    void shouldTakeInAnEmptiedNodeWhoseConfigurationDoesNotNameTheLeader() throws Exception {
        startUnderALeaderThatNoConfigurationNames();

        TestMember emptied = follower("");
        emptied.stop();
        emptied.loseEverything();
        emptied.start();
        publish(emptied, "again");
        awaitSameState(1);
    }

    @Test
    void shouldNotTakeADeadFollowerForALivingOneBecauseTheLeaderIsNew() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember dead = awaitLeader();
        dead.stop();
        TestMember leader = awaitLeader();
        assertThat(new RaftAdmin(leader.raft()).silentMembers()).containsExactly(dead.id());
        assertThatThrownBy(
                        () -> new RaftAdmin(leader.raft()).remove(follower("").id()))
                .isInstanceOf(RaftAdmin.TooSoonException.class);
        awaiting()
                .untilAsserted(() -> assertThatThrownBy(() ->
                                new RaftAdmin(leader.raft()).remove(follower("").id()))
                        .hasMessageContaining("cannot be reached: no majority"));
        assertThat(leader.raft().members()).hasSize(3);
    }

    @Test
    void shouldNotRemoveAMemberThatAnswersWhoeverAsks() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        RaftAdmin group = new RaftAdmin(awaitLeader().raft());
        TestMember living = follower("");
        awaiting().until(group::allMembersRespond);
        assertThatThrownBy(() -> group.removeVoter(living.id()))
                .hasMessage("node " + living.id() + " still answers; stop it first");
        assertThat(awaitLeader().raft().members()).hasSize(3);
    }

    @Test
    void shouldRefuseToGiveTheLeadershipToAMemberThatDoesNotAnswer() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember leader = awaitLeader();
        TestMember dead = follower("");
        dead.stop();
        awaiting().until(() -> new RaftAdmin(leader.raft()).silentMembers().contains(dead.id()));
        assertThatThrownBy(() -> new RaftAdmin(leader.raft()).transfer(dead.id()))
                .hasMessage("node " + dead.id() + " does not answer, so it cannot lead; bring it back first");
        assertThat(publish(leader, "at once")).isEqualTo(TestPublication.STORED);
    }

    @Test
    void shouldNotTransferLeadershipToAMemberUntilItHasAppliedItsLog() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember leader = awaitLeader();
        TestMember slow = follower("");
        RaftAdmin group = new RaftAdmin(leader.raft());
        awaiting().until(() -> slow.raft().notReadyReason().isEmpty());
        try (SlowLeaderMonitor monitor = new SlowLeaderMonitor(
                slow.raft(),
                new RaftAdmin(slow.raft()),
                slow.machine(),
                stats -> leader.peerStats.put(slow.id(), stats))) {
            monitor.start(slow.raft()::hasCaughtUp);
            synchronized (slow) { // blocks its apply thread in beforeWrite
                publish(leader, "stored, but not applied");
                awaiting().until(() -> leader.raft().statsOf(slow.id()).lagging());
                assertThatThrownBy(() -> group.transfer(slow.id()))
                        .isInstanceOf(RaftAdmin.TooSoonException.class)
                        .hasMessageContaining("node " + slow.id() + " has not reported that it has applied its log");
                assertThat(publish(leader, "at once")).isEqualTo(TestPublication.STORED);
            }
            awaiting().until(() -> !leader.raft().statsOf(slow.id()).lagging());
            assertThat(group.transfer(slow.id())).isEqualTo(slow.id());
        }
    }

    @Test
    void shouldHandLeadershipOverWhenTheLeaderIsToGo() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember leader = awaitLeader();

        assertThatThrownBy(() -> new RaftAdmin(leader.raft()).remove(leader.id()))
                .isInstanceOf(RaftAdmin.NotLeaderException.class);

        TestMember next = awaitLeader();
        assertThat(next.id()).isNotEqualTo(leader.id());
        new RaftAdmin(next.raft()).remove(leader.id());
        assertThat(next.raft().members())
                .hasSize(2)
                .noneMatch(member -> member.nodeId().equals(leader.id()));
    }
}
