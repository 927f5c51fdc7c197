package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.peer.ScriptedNode;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two clusters have the same ID, and a node of the second listens at the address of a member of the first. */
@InSuite(Suite.OPERATIONS)
class SameClusterIdIT {
    private static final PeerAddress SILENT = new PeerAddress("", "127.0.0.1", 1);

    private ScriptedNode ours;
    private ScriptedNode other;

    @BeforeEach
    void start() throws IOException {
        ours = ScriptedNode.start("test-cluster", "a");
        other = ScriptedNode.start("test-cluster", "b");
        ours.sees(List.of(ours.member(), other.member()));
        setFounded(ours, 1);
        setFounded(other, 2);
    }

    @AfterEach
    void stop() {
        ours.close();
        other.close();
    }

    @Test
    void shouldRefuseAListOfPeersFromBoth() {
        String both = peer(ours) + "," + peer(other);
        assertThat(run(1, "delete-channel", "a", "--yes", "--peer", both))
                .contains("several clusters", peer(ours), peer(other));

        setFounded(other, 1);
        assertThat(run(0, "cluster", "status", "--peer", "127.0.0.1:1," + both)).contains("as node a sees them");
    }

    @Test
    void shouldShowAnEmptyNodeAsAMemberButNotTheNodeOfAnotherCluster() {
        assertThat(run(0, "cluster", "status", "--peer", peer(ours)))
                .contains("a node of another cluster has this address");

        setFounded(other, 0);
        assertThat(run(0, "cluster", "status", "--peer", peer(ours)))
                .doesNotContain("another cluster", "cannot be reached");
    }

    @Test
    void shouldNotFollowARedirectionIntoTheOtherCluster() {
        AtomicInteger attempts = new AtomicInteger();
        ours.onChange = request -> attempts.getAndIncrement() == 0
                ? ChangeReply.newBuilder()
                        .setNotLeader(true)
                        .setLeader(other.member())
                        .build()
                : ChangeReply.newBuilder().setDone("done by ours").build();

        assertThat(run(0, "cluster", "remove", "b", "--yes", "--peer", peer(ours)))
                .contains("done by ours");
    }

    @Test
    void shouldNoticeThatAnotherClusterHasTakenTheAddressDuringACommand() throws IOException {
        try (PersistentAdminConnection open =
                new PersistentAdminConnection(AdminConnector.to(List.of(peer(ours)), null))) {
            assertThat(open.ask(AdminRequest.newBuilder()).getRefusal()).isEmpty();
            setFounded(ours, 2);

            assertThatThrownBy(() -> open.ask(AdminRequest.newBuilder())).hasMessageContaining("another cluster");
        }
    }

    @Test
    void shouldJudgeALocalNodeThatDoesNotAnswerByItsPeers() throws IOException {
        assertThatThrownBy(() -> surveyWith(SILENT, Set.of(SILENT))).hasMessageContaining("several clusters");
        assertThat(surveyWith(SILENT, Set.of(SILENT, ours.address())).addresses())
                .containsExactly(ours.address(), SILENT);
    }

    @Test
    void shouldJudgeALocalNodeWithoutDataByItsPeers() throws IOException {
        ours.sees(List.of(ours.member()));
        setFounded(other, 0);

        assertThatThrownBy(() -> surveyWith(other.address(), Set.of(other.address(), SILENT)))
                .hasMessageContaining("several clusters");
        assertThat(surveyWith(other.address(), Set.of(other.address())).foundedNanos())
                .isEqualTo(1);
    }

    private NodeSurvey surveyWith(PeerAddress address, Set<PeerAddress> members) throws IOException {
        return NodeSurvey.of(
                List.of(
                        new NodeSurvey.Node(address, "local", members),
                        new NodeSurvey.Node(ours.address(), "ours", Set.of())),
                new AdminCalls(PeerTls.OFF));
    }

    private static void setFounded(ScriptedNode node, long nanos) {
        StatusReply before = node.status;
        node.status = before.toBuilder().setFoundedNanos(nanos).build();
    }

    private static String peer(ScriptedNode node) {
        return "127.0.0.1:" + node.port();
    }

    private static String run(int status, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(CommandTree.execute(
                        CommandTree.create(List.of()).setOut(writer).setErr(writer), arguments))
                .as(output::toString)
                .isEqualTo(status);
        return output.toString();
    }
}
