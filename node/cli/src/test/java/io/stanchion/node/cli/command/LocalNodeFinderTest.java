package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.cli.command.LocalNodeFinder.Running;
import io.stanchion.node.cli.process.TrustedFileOwners;
import io.stanchion.node.config.ClusterConfig.Member;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.NodeContact;
import io.stanchion.node.config.PeerSecurity;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which cluster an operator means who names no node. */
class LocalNodeFinderTest {
    private static final String PARTITIONED = "shop";

    private static Running node(String clusterId, String nodeId, int peerPort, String listenHost) {
        Member self = new Member(nodeId, "10.0.0.1", peerPort, peerPort + 1);
        Member other = new Member("other", "10.0.0.9", 6222, 6223);
        return running(7, clusterId, List.of(self, other), listenHost);
    }

    private static Running single() {
        return running(8, "test-cluster", List.of(new Member("alone", "127.0.0.1", 0, 0)), "127.0.0.1");
    }

    private static Running running(long pid, String clusterId, List<Member> members, String listenHost) {
        return running(pid, clusterId, members, listenHost, Path.of("/nowhere/data"));
    }

    private static Running running(long pid, String clusterId, List<Member> members, String listenHost, Path data) {
        NodeContact contact = new NodeContact(
                clusterId,
                members.get(0),
                members,
                members.get(0).peerPort() == 0,
                clusterId.equals(PARTITIONED),
                listenHost,
                PeerSecurity.NONE,
                NodeConfig.Store.FILE,
                data);
        return Running.of(pid, contact, TrustedFileOwners.ofCommand(null));
    }

    @Test
    void shouldAskAllNodesOfTheOneClusterThatRunsHere() throws Exception {
        LocalNodeFinder.Found found = LocalNodeFinder.choose(
                List.of(node("orders", "a", 6222, "10.0.0.1"), single(), node("orders", "b", 7222, "0.0.0.0")));
        assertThat(found.nodes())
                .extracting(NodeSurvey.Node::address)
                .containsExactly(new PeerAddress("", "10.0.0.1", 6222), new PeerAddress("", "127.0.0.1", 7222));
        assertThat(found.how()).contains("node a of orders (process 7, 10.0.0.1:6222)");
    }

    @Test
    void shouldWaitForTheTakeoverInsteadOfAskingADeadMember(@TempDir Path data) throws Exception {
        List<Member> alone = List.of(new Member("alone", "127.0.0.1", 0, 0));
        Files.createFile(data.resolve("ft-lock"));
        try (ServerSocket active = new ServerSocket(LoopbackPorts.free(1), 0, InetAddress.getLoopbackAddress())) {
            Files.writeString(data.resolve("admin-address"), active.getLocalPort() + " " + "ab".repeat(32));

            assertThat(running(0, "c", alone, "127.0.0.1", data).address().port())
                    .isEqualTo(active.getLocalPort());
        }
        assertThat(running(0, "c", alone, "127.0.0.1", data).isStarting()).isTrue();
    }

    @Test
    void shouldNotTakeAnotherNodeForTheOneInTheConfigurationFile(@TempDir Path data) throws Exception {
        List<Member> alone = List.of(new Member("alone", "127.0.0.1", 0, 0));
        Running ofOrders = node("orders", "a", 6222, "0.0.0.0");
        List<Running> others = List.of(single(), ofOrders);
        try (ServerSocket embedded = new ServerSocket(LoopbackPorts.free(1), 0, InetAddress.getLoopbackAddress())) {
            Files.writeString(data.resolve("admin-address"), embedded.getLocalPort() + " " + "ab".repeat(32));
            Running configured = running(0, "test-cluster", alone, "127.0.0.1", data);

            assertThat(LocalNodeFinder.describedBy(configured, List.of(), others))
                    .containsExactly(configured);
            assertThat(LocalNodeFinder.describedBy(configured, List.of(), List.of()))
                    .containsExactly(configured);
        }
        Running stopped = running(0, "test-cluster", alone, "127.0.0.1", data);
        assertThat(LocalNodeFinder.describedBy(stopped, List.of(), others)).isEmpty();
        assertThat(LocalNodeFinder.describedBy(node("bills", "a", 7222, "0.0.0.0"), List.of(), others))
                .isEmpty();
        assertThat(LocalNodeFinder.describedBy(node("orders", "b", 7222, "0.0.0.0"), List.of(), others))
                .containsExactly(ofOrders);
    }

    @Test
    void shouldNotTakeAnotherPartitionForTheOneInTheConfigurationFile() {
        Running configured = withoutPeers(6222, true);

        assertThat(LocalNodeFinder.describedBy(configured, List.of(), List.of(withoutPeers(7222, true), configured)))
                .containsExactly(configured);
    }

    @Test
    void shouldTryNoPortWhereNoNodeIsSeen() {
        assertThatThrownBy(() -> LocalNodeFinder.choose(List.of()))
                .hasMessageContaining("no node runs on this machine");
        assertThatThrownBy(() -> LocalNodeFinder.chooseAny(List.of())).hasMessageContaining("--peer HOST:PORT");
    }

    @Test
    void shouldNotGuessWhichOfTwoClustersIsMeant() {
        assertThatThrownBy(() -> LocalNodeFinder.choose(
                        List.of(node("orders", "a", 6222, "10.0.0.1"), node("bills", "a", 7222, "10.0.0.1"))))
                .hasMessageContaining("several clusters")
                .hasMessageContaining("node a of bills");
        assertThatThrownBy(() -> LocalNodeFinder.choose(List.of(single()))).hasMessageContaining("is standalone");
    }

    private static Running withoutPeers(int peerPort, boolean isPartition) {
        Member self = new Member("n" + peerPort, "10.0.0.1", peerPort, peerPort + 1);
        NodeContact contact = new NodeContact(
                "shop",
                self,
                List.of(self),
                false,
                isPartition,
                "0.0.0.0",
                PeerSecurity.NONE,
                NodeConfig.Store.FILE,
                Path.of("/nowhere/data"));
        return Running.of(peerPort, contact, TrustedFileOwners.ofCommand(null));
    }

    @Test
    void shouldTakeNodesWithoutPeersForOneClusterUnlessTheyArePartitions() throws Exception {
        assertThat(LocalNodeFinder.choose(List.of(withoutPeers(6222, false), withoutPeers(7222, false)))
                        .nodes())
                .extracting(NodeSurvey.Node::address)
                .hasSize(2);
        assertThat(LocalNodeFinder.choose(List.of(withoutPeers(6222, true))).nodes())
                .extracting(NodeSurvey.Node::address)
                .hasSize(1);
        assertThatThrownBy(() -> LocalNodeFinder.choose(List.of(withoutPeers(6222, true), withoutPeers(7222, true))))
                .hasMessageContaining("several clusters");
    }

    @Test
    void shouldAskAllNodesOfAClusterWithoutAListOfPeers() throws Exception {
        List<Running> both = List.of(
                running(7, "orders", List.of(new Member("a", "10.0.0.1", 6222, 6223)), "0.0.0.0"),
                running(8, "orders", List.of(new Member("b", "10.0.0.1", 7222, 7223)), "0.0.0.0"));

        assertThat(LocalNodeFinder.choose(both).nodes())
                .extracting(NodeSurvey.Node::address)
                .hasSize(2);
    }

    @Test
    void shouldNotTakeTwoPartitionsForOneCluster() {
        List<Member> members =
                List.of(new Member("a", "10.0.0.1", 7222, 7223), new Member("b", "10.0.0.2", 7222, 7223));
        List<Running> both =
                List.of(node(PARTITIONED, "a", 6222, "0.0.0.0"), running(9, PARTITIONED, members, "0.0.0.0"));

        assertThatThrownBy(() -> LocalNodeFinder.chooseAny(both)).hasMessageContaining("several clusters");
    }

    @Test
    void shouldMatchAConfigurationFileByItsAddressesAndNotOnlyByItsClusterId() {
        Running stopped = withoutPeers(6222, false);
        Running other = withoutPeers(7222, false);

        assertThat(LocalNodeFinder.describedBy(stopped, List.of(), List.of(other)))
                .isEmpty();
        assertThat(LocalNodeFinder.describedBy(stopped, List.of(other.address()), List.of(other)))
                .containsExactly(other);
        assertThat(LocalNodeFinder.describedBy(
                        single(), List.of(), List.of(node("test-cluster", "a", 6222, "0.0.0.0"))))
                .isEmpty();
    }

    @Test
    void shouldNotTakeAClusterWithTheSamePortsAndOtherDataForTheConfiguredOne() {
        Running stopped = node("orders", "a", 6222, "0.0.0.0");
        Running other = running(9, "orders", stopped.contact().members(), "0.0.0.0", Path.of("/other/data"));

        assertThat(LocalNodeFinder.describedBy(stopped, List.of(), List.of(other)))
                .isEmpty();
    }
}
