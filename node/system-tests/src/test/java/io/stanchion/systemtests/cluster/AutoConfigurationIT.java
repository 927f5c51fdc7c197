package io.stanchion.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.cli.command.ClusterCommand;
import io.stanchion.systemtests.fixture.CoreNatsServer;
import io.stanchion.systemtests.fixture.TestPorts;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Clusters without a list of peers, when nodes move, lose their disks or must be kept out. */
@InSuite(Suite.MODES)
class AutoConfigurationIT extends AutoConfigurationTestBase {
    @Test
    void shouldServeNoClientBeforeTheExpectedMembersHaveJoined() throws Exception {
        a.start(FOUNDER);
        awaitCluster(a);
        b.start(THREE, a);
        await().until(b::state, state -> state.contains("3 member"));
        assertThat(b.isReady()).isFalse();

        c.start(THREE, b); // learns of the leader from a follower

        awaitCluster(a, b, c);
    }

    @Test
    void shouldKeepIdsAndMessagesWhenAllNodesRestartAtOtherAddresses() throws Exception {
        startThree("", "", "");
        List<String> ids = List.of(a.id(), b.id(), c.id());
        stopAll();

        TestPorts first = a.ports;
        a.ports = b.ports;
        b.ports = first;
        c.ports = TestPorts.free();
        c.start("", a);
        b.start("", a);
        a.start(FOUNDER);

        awaitCluster(a, b, c);
        assertThat(List.of(a.id(), b.id(), c.id())).isEqualTo(ids);
        Node d = new Node();
        d.start("", c);
        awaitCluster(a, b, c, d);
        publish(d);
        awaitMessages(2, a, b, c, d);
    }

    @Test
    void shouldStopASecondClusterWhenItMeetsOneMemberOfTheFirst() throws Exception {
        startThree("node_id: a", "node_id: b", "node_id: c");
        stopAll();
        a.loseDisk();
        a.start(FOUNDER + ", node_id: a");
        awaitCluster(a);

        b.start("node_id: b", a);

        await().until(() -> a.failure, failure -> failure.contains("is of a second cluster"));
        c.start("node_id: c", a);
        a.kill();
        a.loseDisk();
        a.start(FOUNDER + ", node_id: a", b, c);
        awaitCluster(a, b, c);
        awaitMessages(1, a, b, c);
    }

    @Test
    void shouldStopANewClusterOfTwoWhenItMeetsAForgottenNode() throws Exception {
        foundAgainWithoutC();

        c.start("node_id: c", a, b);

        await().until(() ->
                a.failure.contains("is of a second cluster") && b.failure.contains("is of a second cluster"));
    }

    @Test
    void shouldOnlyWarnOfAForgottenNodeLongAfterTheClusterWasFoundedAgain() throws Exception {
        foundAgainWithoutC();
        stopAll();
        backdateCluster(1_600_000_000, a, b);
        a.start("node_id: a", b);
        b.start("node_id: b", a);
        awaitCluster(a, b);

        c.start("node_id: c", a, b);

        await().until(() -> a.monitor().page("/healthz").toString(), page -> page.contains("another cluster"));
        publish(a);
        awaitCluster(a, b);
    }

    private void foundAgainWithoutC() throws Exception {
        startThree("node_id: a", "node_id: b", "node_id: c");
        stopAll();
        backdateCluster(1_500_000_000, c);
        a.loseDisk();
        b.loseDisk();
        a.start(FOUNDER + ", node_id: a");
        b.start("node_id: b", a);
        awaitCluster(a, b);
    }

    private static void backdateCluster(long epochSeconds, Node... stopped) throws Exception {
        for (Node node : stopped) {
            Path file = node.data().resolve("discovery");
            Files.writeString(file, Files.readString(file).replaceFirst("group=\\d+", "group=" + epochSeconds));
        }
    }

    @Test
    void shouldAdmitNeitherARemovedNodeNorOneWithAnotherSecret() throws Exception {
        startThree("", "", "");
        Node outsider = new Node();
        outsider.start("secret: \"not the secret of the cluster\"", a);

        int status = new CommandLine(new ClusterCommand())
                .execute("--peer", a.address(), "-c", a.file().toString(), "remove", c.id(), "--yes");
        assertThat(status).isZero();
        await().until(() -> c.failure, "removed"::equals);
        c.kill();
        c.start(FOUNDER, a);

        await().until(() -> c.failure, failure -> failure.contains("removed"));
        awaitCluster(a, b);
        await().until(outsider::state, state -> state.startsWith("looking for a cluster at " + a.address()));
    }

    @Test
    void shouldFindEachOtherThroughAnExternalNatsServer() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer()) {
            for (Node node : nodes) {
                node.streaming = nats.setting();
                node.start(node == c ? FOUNDER + ", " + THREE : THREE);
            }
            awaitCluster(a, b, c);

            nats.open(CLUSTER, "publisher").publish("orders", new byte[1]);

            awaitMessages(1, a, b, c);
        }
    }

    @Test
    void shouldFoundNoClusterBesideOneThatItHearsOfButCannotReach() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer()) {
            a.streaming = nats.setting();
            b.streaming = nats.setting();
            a.start(FOUNDER);
            awaitCluster(a);

            b.start("bootstrap: true, secret: \"not the secret of the cluster\"");

            await().until(b::state, state -> state.contains("announces " + a.address()));
            a.kill();
            awaitCluster(b);
        }
    }

    @Test
    void shouldKeepItsMessagesWhenThePeersAreDeletedAndAllRaftPortsChange() throws Exception {
        for (Node node : nodes) {
            node.startWithPeers("");
        }
        await().until(() -> nodes.stream().allMatch(Node::isReady));
        publish(a);
        stopAll();

        for (Node node : nodes) {
            node.start("raft_port: " + TestPorts.free().peer());
        }

        await().until(() -> nodes.stream().allMatch(Node::isReady));
        awaitMessages(1, a, b, c);
    }

    /** Leaves a cluster with one message. */
    private void startThree(String ofA, String ofB, String ofC) throws Exception {
        c.start(ofC, a);
        b.start(ofB, a);
        a.start(FOUNDER + "\n" + ofA);
        awaitCluster(a, b, c);
        publish(a);
    }
}
