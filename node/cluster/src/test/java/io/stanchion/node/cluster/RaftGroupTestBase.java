package io.stanchion.node.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.node.cluster.TestMember.AppliedState;
import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.node.raft.Commands;
import io.stanchion.node.raft.RaftSettings;
import io.stanchion.node.raft.TestPublication;
import io.stanchion.proto.StanErrors;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A Raft group for tests: real Ratis servers with the real machine, in this JVM, on loopback ports. */
abstract class RaftGroupTestBase {

    @TempDir
    Path directory;

    private final String clusterId = TestMember.newClusterId();

    final Map<String, TestMember> running = new ConcurrentHashMap<>();
    List<TestMember> members = List.of();

    @AfterEach
    void stop() {
        TestMember.together(members, TestMember::stop);
        assertThat(members).allSatisfy(member -> assertThat(member.faults).isEmpty());
    }

    /** A follower other than that. */
    TestMember follower(String exceptId) {
        TestMember leader = awaitLeader();
        return running.values().stream()
                .filter(member -> member != leader && !member.id().equals(exceptId))
                .findFirst()
                .orElseThrow();
    }

    /** A new node with an empty disk that runs and waits to be added. */
    TestMember join(String id) throws IOException {
        List<GroupMember> configured = new ArrayList<>(awaitLeader().raft().members());
        configured.add(new GroupMember(id, "127.0.0.1", LoopbackPorts.free(1), LoopbackPorts.free(1)));
        TestMember joining = new TestMember(
                new RaftSettings(clusterId, id, "127.0.0.1", configured, true, TestMember.ELECTIONS),
                directory.resolve(id),
                LogBudget.defaults(),
                running);
        List<TestMember> all = new ArrayList<>(members);
        all.add(joining);
        members = all;
        new Thread(() -> joining.take(TestMember::start)).start();
        awaiting().until(joining::isWaiting);
        return joining;
    }

    /** All at once: none is up before a majority has been met. */
    void start(LogBudget budget, String... ids) throws IOException {
        start(budget, voters(ids), TestMember.ELECTIONS);
    }

    static List<GroupMember> voters(String... ids) throws IOException {
        List<GroupMember> voters = new ArrayList<>();
        for (String id : ids) {
            voters.add(new GroupMember(id, "127.0.0.1", LoopbackPorts.free(1), LoopbackPorts.free(1)));
        }
        return voters;
    }

    void start(LogBudget budget, List<GroupMember> voters, ElectionTimeouts elections) {
        members = voters.stream()
                .map(GroupMember::nodeId)
                .map(id -> new TestMember(
                        new RaftSettings(clusterId, id, "127.0.0.1", voters, true, elections),
                        directory.resolve(id),
                        budget,
                        running))
                .toList();
        TestMember.together(members, TestMember::start);
    }

    static ConditionFactory awaiting() {
        return await().pollInterval(Duration.ofMillis(10)).pollDelay(Duration.ZERO);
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

    void openSession() throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        members.get(0)
                .log()
                .append(
                        ReplicatedLog.NO_CHANNEL,
                        Commands.openSession("me"),
                        reply -> answer.complete(StanErrors.of(reply.getRefusal())));
        assertThat(answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEmpty();
    }

    /** Returns what became of it. */
    static String publish(TestMember through, String text) {
        TestPublication publication = new TestPublication("orders", "me", text);
        through.log().publish(publication);
        return awaiting()
                .until(() -> publication.answers, answers -> !answers.isEmpty())
                .get(0);
    }

    /** Waits until all members have that many messages and the same applied index. Their digests are compared once, at that index. */
    void awaitSameState(long messages) {
        Collection<TestMember> all = running.values();
        awaiting()
                .untilAsserted(() -> assertThat(all)
                        .extracting(member -> member.machine().view().totals().messages())
                        .containsOnly(messages));
        List<AppliedState> states = awaiting()
                .until(
                        () -> all.stream()
                                .flatMap(member -> member.appliedState().stream())
                                .toList(),
                        found -> found.size() == all.size()
                                && found.stream()
                                                .map(AppliedState::index)
                                                .distinct()
                                                .count()
                                        == 1);
        assertThat(states).containsOnly(states.get(0));
        assertThat(states.get(0).messages()).isEqualTo(messages);
    }
}
