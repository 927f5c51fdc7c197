package io.stanchion.node.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.node.raft.Commands;
import io.stanchion.node.raft.RaftSettings;
import io.stanchion.node.raft.TestPublication;
import io.stanchion.proto.StanErrors;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.testkit.LoopbackPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Three members that have published something in two terms, so that each has a closed segment of the log and an open one. */
final class TestGroup implements AutoCloseable {

    final Map<String, TestMember> running = new ConcurrentHashMap<>();
    final List<TestMember> members;
    private int published;

    private TestGroup(Path directory) {
        List<GroupMember> voters = Stream.of("a", "b", "c")
                .map(id -> new GroupMember(id, "127.0.0.1", LoopbackPorts.free(1), LoopbackPorts.free(1)))
                .toList();
        String clusterId = TestMember.newClusterId();
        members = voters.stream()
                .map(self -> new TestMember(
                        new RaftSettings(clusterId, self.nodeId(), "127.0.0.1", voters, true, TestMember.ELECTIONS),
                        directory.resolve(self.nodeId()),
                        LogBudget.defaults(),
                        running))
                .toList();
    }

    /** @param directory gets a directory of each member */
    static TestGroup start(Path directory) throws Exception {
        TestGroup group = new TestGroup(directory);
        TestMember.together(group.members, TestMember::start);
        CompletableFuture<String> answer = new CompletableFuture<>();
        group.members
                .get(0)
                .log()
                .append(
                        ReplicatedLog.NO_CHANNEL,
                        Commands.openSession("me"),
                        reply -> answer.complete(StanErrors.of(reply.getRefusal())));
        assertThat(answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEmpty();
        group.publish(40);
        new RaftAdmin(group.awaitLeader().raft()).transferLeadership();
        group.awaitLeader();
        group.publish(10);
        group.awaitAllMessages();
        return group;
    }

    void publish(int count) {
        for (int i = 0; i < count; i++) {
            TestPublication publication = new TestPublication("orders", "me", "m" + published++ + "x".repeat(500));
            running.values().iterator().next().log().publish(publication);
            awaiting().until(() -> publication.answers, List.of(TestPublication.STORED)::equals);
        }
    }

    void awaitAllMessages() {
        awaiting().untilAsserted(() -> {
            assertThat(running).hasSize(members.size());
            assertThat(running.values())
                    .allSatisfy(member -> assertThat(
                                    member.machine().view().totals().messages())
                            .isEqualTo(published));
        });
    }

    /** The others have heard how far it is. */
    void awaitTold(TestMember member) {
        awaiting()
                .until(() -> running.values().stream()
                        .filter(other -> other != member)
                        .allMatch(other -> hasHeard(other, member)));
    }

    private static boolean hasHeard(TestMember other, TestMember member) {
        AtomicBoolean answer = new AtomicBoolean();
        other.take(asked -> answer.set(asked.hasHeardFrom(member, member.raft().committed())));
        return answer.get();
    }

    TestMember follower() {
        TestMember leader = awaitLeader();
        return running.values().stream()
                .filter(member -> member != leader)
                .findFirst()
                .orElseThrow();
    }

    TestMember awaitLeader() {
        return awaiting()
                .until(
                        () -> running.values().stream()
                                .filter(member -> member.raft().isLeaderReady())
                                .findFirst()
                                .orElse(null),
                        leader -> leader != null);
    }

    private static ConditionFactory awaiting() {
        return await().pollInterval(Duration.ofMillis(5));
    }

    @Override
    public void close() {
        TestMember.together(members, TestMember::stop);
        assertThat(members).allSatisfy(member -> assertThat(member.faults).isEmpty());
    }
}
