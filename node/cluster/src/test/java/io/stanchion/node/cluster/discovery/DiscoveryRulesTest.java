package io.stanchion.node.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.type.HostPort;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import io.stanchion.raftsm.ratis.GroupMember;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiscoveryRulesTest {
    private final DiscoveredNodes sightings = new DiscoveredNodes();

    @Test
    void shouldDeferToASilentCandidateUntilItsAddressReportsOtherwise() {
        sightings.add(node("1", 6001).setCandidate(true).build(), 0);
        sightings.add(node("3", 6003).setCandidate(true).build(), 2 * DiscoveredNodes.RECENT_NANOS);

        assertThat(sightings.candidateBefore("0")).isEmpty();
        assertThat(sightings.candidateBefore("2")).isPresent();

        sightings.add(node("1", 6001).build(), 2 * DiscoveredNodes.RECENT_NANOS);
        assertThat(sightings.candidateBefore("2")).isEmpty();
    }

    @Test
    void shouldCountANodeOnceThatHasChangedItsAddress() {
        sightings.add(node("1", 6001).build(), 0);
        sightings.add(node("1", 6002).build(), 1);

        assertThat(sightings.recent(2)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | a   | 2 | x y z | x  | true
            1 | a   | 2 | x y z | '' | false
            2 | a b | 1 | x     | x  | false
            2 | a   | 1 | x     | x  | true
            1 | a   | 2 | x     | x  | false
            1 | a   | 1 | x y z | x  | false
            1 | a   | '' | a y z | y | false
            2 | a     | 1 | x y z     | '' | true
            2 | a b   | 1 | x y z     | '' | true
            2 | a b c | 1 | x y z     | '' | true
            2 | a b c | 1 | x y       | '' | true
            1 | a b   | 2 | x y z     | x  | false
            2-restored | a   | 1 | x y z | '' | true
            2-restored | a b | 1 | x y z | '' | false
            2-restored | a b | 1 | x y z | x  | true
            """)
    void shouldGiveWayToAnOlderClusterUnlessThatIsASingleNodeBesideSeveral(
            String group, String members, String otherGroup, String others, String leader, boolean givesWay) {
        assertThat(SplitBrainResolver.givesWay(
                        cluster(group, members, ""), cluster(otherGroup, others, leader), Instant.ofEpochSecond(60)))
                .isEqualTo(givesWay);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a b   | -5      | '' | true
            a b   | 3599    | '' | true
            a b   | 3600    | '' | false
            a b c | 9000000 | '' | false
            a b c | 9000000 | x  | true
            a     | 9000000 | '' | true
            """)
    void shouldGiveWayToAMemberWithoutALeaderOnlyIfAloneOrNew(
            String members, long ageSeconds, String leader, boolean givesWay) {
        NodeReport own = cluster("1700000000-12345678", members, "a");
        NodeReport older = cluster("1600000000-0a1b2c3d", "x y z", leader);

        assertThat(SplitBrainResolver.givesWay(own, older, Instant.ofEpochSecond(1_700_000_000 + ageSeconds)))
                .isEqualTo(givesWay);
    }

    @Test
    void shouldNotGiveWayToAnEmptyNodeThatReportsItsListOfPeers() {
        NodeReport empty =
                cluster("", "x y z", "").toBuilder().setEstablished(false).build();

        assertThat(SplitBrainResolver.givesWay(cluster("1", "a b c", "a"), empty, Instant.ofEpochSecond(60)))
                .isFalse();
    }

    @Test
    void shouldKeepALimitedNumberOfHintsForALimitedTime() {
        AddressHints<HostPort> hints = new AddressHints<>();
        for (int port = 1; port <= 2 * AddressHints.HINTS_MAX; port++) {
            hints.add(new HostPort("h", port), 0);
        }
        hints.add(new HostPort("h", 1), 1);

        assertThat(hints.current(1)).hasSize(AddressHints.HINTS_MAX);
        assertThat(hints.isIncomplete(1)).isTrue();
        assertThat(hints.current(AddressHints.LIFETIME_NANOS)).containsExactly(new HostPort("h", 1));
        assertThat(hints.isIncomplete(AddressHints.LIFETIME_NANOS)).isFalse();
    }

    @Test
    void shouldLimitTheCallsToAnnouncedAddressesButNotToKnownOnes() {
        CompletableFuture<NodeReport> answer = new CompletableFuture<>();
        DiscoveryDialler dialer = new DiscoveryDialler((host, port) -> answer.join(), report -> false);
        try {
            for (int port = 1; port <= 2 * DiscoveryDialler.ANNOUNCED_CALLS_MAX; port++) {
                dialer.dial(Set.of(), Set.of(new HostPort("127.0.0.1", port)));
            }
            dialer.dial(Set.of(new HostPort("127.0.0.1", 6222)), Set.of());

            assertThat(dialer.calls()).isEqualTo(DiscoveryDialler.ANNOUNCED_CALLS_MAX + 1);
        } finally {
            answer.complete(NodeReport.getDefaultInstance());
        }
    }

    @Test
    void shouldTakeOnlyANewRaftPortFromAMemberThatIsConnected(@TempDir Path directory) throws Exception {
        KnownCluster cluster = new KnownCluster(directory, members -> {});
        cluster.found(new GroupMember("a", "h", 6222, 6223));

        cluster.relocate(new GroupMember("a", "h", 6222, 16222), true);
        cluster.relocate(new GroupMember("a", "copy", 6222, 6223), true);

        assertThat(cluster.members()).containsExactly(new GroupMember("a", "h", 6222, 16222));
    }

    private static NodeReport.Builder node(String directoryId, int port) {
        return NodeReport.newBuilder()
                .setDirectoryId(directoryId)
                .setSelf(Member.newBuilder().setHost("h").setPeerPort(port));
    }

    private static NodeReport cluster(String groupId, String raftIds, String leader) {
        NodeReport.Builder report =
                NodeReport.newBuilder().setGroupId(groupId).setLeader(leader).setEstablished(true);
        for (String raftId : raftIds.split(" ", -1)) {
            report.addMembers(Member.newBuilder().setRaftId(raftId));
        }
        return report.build();
    }
}
