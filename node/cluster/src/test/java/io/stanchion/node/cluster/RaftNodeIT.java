package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.node.raft.TestPublication;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.raftsm.store.CorruptStoreException;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** The log of a real group: who leads, and what a member has that was away. */
@Execution(CONCURRENT)
@InSuite(Suite.FAILOVER)
class RaftNodeIT extends RaftGroupTestBase {
    /** Nothing of the log is kept behind a snapshot. */
    private static final LogBudget KEEP_NOTHING = new LogBudget(1 << 30, 0, Long.MAX_VALUE);

    @Test
    void shouldElectALeaderAndApplyWhatAnyNodeIsGiven() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        for (TestMember member : members) {
            publish(member, "from " + member.id());
        }
        assertThat(members).filteredOn(member -> member.raft().isLeader()).hasSize(1);
        assertThat(members)
                .allSatisfy(member -> assertThat(member.raft().members())
                        .extracting(GroupMember::nodeId)
                        .containsExactly("a", "b", "c"));
        awaitSameState(3);
        awaiting()
                .untilAsserted(() -> assertThat(members)
                        .allSatisfy(member ->
                                assertThat(member.raft().notReadyReason()).isEmpty()));
    }

    @Test
    void shouldMeasureItsFsyncsAndItsApplications() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        for (TestMember member : members) {
            awaiting()
                    .until(() -> member.machine().applyDurations().count() > 0
                            && member.machine().syncDurations().totalNanos() > 0);
        }
        TestMember leader = awaitLeader();
        assertThat(new RaftAdmin(leader.raft()).followers())
                .hasSize(2)
                .extracting(TransfereeSelector.Candidate::nodeId)
                .doesNotContain(leader.id());
        awaiting()
                .untilAsserted(() -> assertThat(new RaftAdmin(leader.raft()).followers())
                        .allSatisfy(
                                follower -> assertThat(follower.matchIndex()).isPositive()));
    }

    @Test
    void shouldHandLeadershipOverAndLoseNothing() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember old = awaitLeader();
        List<TestPublication> publications = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            TestMember member = members.get(i % 3);
            TestPublication publication = new TestPublication("orders", "me", "m" + i);
            publications.add(publication);
            member.log().publish(publication);
            if (i == 100) {
                new RaftAdmin(old.raft()).transferLeadership();
                assertThat(old.raft().isLeader()).isFalse();
                assertThat(old.raft().leadershipTransfers()).isEqualTo(1);
            }
        }
        assertThat(awaitLeader()).isNotSameAs(old);
        awaiting()
                .untilAsserted(() -> assertThat(publications)
                        .allSatisfy(publication ->
                                assertThat(publication.answers).containsExactly(TestPublication.STORED)));
        awaitSameState(200);
    }

    @Test
    void shouldHandLeadershipOverToOneOfThoseThatWillDo() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember old = awaitLeader();
        String last = members.stream()
                .map(TestMember::id)
                .filter(id -> !id.equals(old.id()))
                .reduce((former, latter) -> latter)
                .orElseThrow();
        assertThatThrownBy(() -> new RaftAdmin(old.raft()).transferAmong(id -> false))
                .isInstanceOf(IOException.class);
        assertThat(new RaftAdmin(old.raft()).transferAmong(last::equals)).isEqualTo(last);
        awaiting().until(() -> awaitLeader().id().equals(last));
    }

    @Test
    void shouldGoOnWithoutTheLeaderAndTakeItInAgain() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember old = awaitLeader();
        old.stop();
        TestMember left = running.values().iterator().next();
        assertThat(publish(left, "without it")).isEqualTo(TestPublication.STORED);
        old.start();
        publish(old, "with it");
        awaitSameState(2);
        assertThat(old.pulls).hasValue(0);
    }

    @Test
    void shouldNotBeFitBeforeItHasAppliedWhatWasThereWhenItCameBack() throws Exception {
        start(LogBudget.defaults(), "a", "b", "c");
        openSession();
        TestMember follower = follower("");
        follower.stop();
        TestMember leader = awaitLeader();
        for (int i = 0; i < 300; i++) {
            publish(leader, "m" + i);
        }
        long applied = leader.machine().appliedIndex();
        follower.start();
        awaiting().until(() -> follower.raft().notReadyReason().isEmpty());
        assertThat(follower.machine().appliedIndex()).isGreaterThanOrEqualTo(applied);
    }

    /** The others cut their logs exactly where the log of the old leader ends: their first entry is the next one it needs. */
    @Test
    void shouldTakeTheOldLeaderInAgainWhenNothingOfItsTermIsLeftInTheLog() throws Exception {
        start(KEEP_NOTHING, "a", "b", "c");
        openSession();
        TestMember old = awaitLeader();
        old.stop();
        TestMember left = running.values().iterator().next();
        assertThat(publish(left, "without it")).isEqualTo(TestPublication.STORED);
        old.start();
        publish(old, "with it");
        awaitSameState(2);
    }

    @Test
    void shouldLetAnEmptiedNodeCatchUpByACheckpointBeforeItVotes() throws Exception {
        start(KEEP_NOTHING, "a", "b", "c");
        openSession();
        publish(members.get(0), "early");
        TestMember emptied = awaitLeader();
        new RaftAdmin(emptied.raft())
                .transferLeadership(); // a new term begins a new segment, so the old one can be cut off
        emptied.stop();
        emptied.loseEverything();
        TestMember leader = awaitLeader();
        publish(leader, "late");
        leader.raft().takeSnapshot();
        emptied.start();

        assertThat(emptied.raft().members()).extracting(GroupMember::nodeId).containsExactly("a", "b", "c");
        awaitSameState(2);
        assertThat(emptied.pulls).hasPositiveValue();
        publish(emptied, "again");
        awaitSameState(3);

        TestMember dying = awaitLeader();
        dying.stop(); // now nobody leads without the vote of the one that has come back
        publish(emptied, "by two");
        dying.start();
        awaitSameState(4);
        new RaftAdmin(awaitLeader().raft()).transfer(emptied.id());
        assertThat(awaitLeader()).isSameAs(emptied);
        publish(emptied, "by the one that was emptied");
        awaitSameState(5);
    }

    @Test
    void shouldKeepWhatItHasWhenTheOnlyNodeStartsAgain() throws Exception {
        start(LogBudget.defaults(), "a");
        openSession();
        publish(members.get(0), "before");
        members.get(0).stop();
        members.get(0).start();
        assertThat(publish(members.get(0), "after")).isEqualTo(TestPublication.STORED);
        awaitSameState(2);
    }

    @Test
    void shouldThrowWhatKeepsTheDatabaseFromOpeningUnwrapped() throws Exception {
        start(LogBudget.defaults(), "a");
        openSession();
        members.get(0).stop();
        members.get(0).corruptDatabase();
        assertThatThrownBy(members.get(0)::start).isInstanceOf(CorruptStoreException.class);
    }

    @Test
    void shouldStartNodesAgainThatWereStoppedBeforeTheirFirstElection() throws Exception {
        List<GroupMember> voters = voters("a", "b");
        start(LogBudget.defaults(), voters, new ElectionTimeouts(3_600_000, 7_200_000, 3_600_000));
        TestMember.together(members, TestMember::stop);
        assertThat(RaftLogStartupCheck.read(DataDirectory.logIn(directory.resolve("a")))
                        .isNothing())
                .isTrue();

        start(LogBudget.defaults(), voters, TestMember.ELECTIONS);
        openSession();
    }

    @Test
    void shouldRefuseToStartTheOnlyNodeWithoutItsLog() throws Exception {
        start(LogBudget.defaults(), "a");
        openSession();
        members.get(0).stop();
        members.get(0).loseLog();
        assertThatThrownBy(members.get(0)::start)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("has lost its Raft log");
        assertThat(members.get(0).raft().isRunning()).isFalse();
    }
}
