package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.PeerStateRequest;
import io.stanchion.testkit.AuditLines;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node asks of another over gRPC, besides the mesh. */
class PeerServerIT {
    private static final Member SELF = Member.newBuilder().setNodeId("known").build();

    private final PeerAddress leader = MeshNode.newAddress("leader");
    private final ScriptedPeerService service = new ScriptedPeerService();
    private final PeerChannels channels = new PeerChannels(PeerTls.OFF, List.of(leader));
    private final PeerCalls calls = newCalls(MeshNode.CLUSTER, "known");
    private PeerServer server;

    private PeerCalls newCalls(String clusterId, String nodeId) {
        return new PeerCalls(
                new LocalIdentity(clusterId, nodeId, 1, ClientAddresses.NONE, MemoryPlan.ofWholeHeap()), channels);
    }

    @BeforeEach
    void start() throws IOException {
        server = PeerServer.start(
                MeshNode.CLUSTER,
                leader.host(),
                leader.port(),
                PeerTls.OFF,
                service,
                Meshes.withoutPeers(MeshNode.CLUSTER));
    }

    @AfterEach
    void stop() {
        server.close();
        channels.close();
    }

    @Test
    void shouldAnswerAnOperatorWhoseRequestMeetsAFault() throws Exception {
        AdminReply reply = calls.sendAdminRequest("leader", AdminRequest.getDefaultInstance());
        assertThat(reply.getRefusal())
                .startsWith("this node has failed to do it")
                .endsWith("not in this test");
    }

    @Test
    void shouldWaitLongerForANodeThatAnswersLate() {
        service.beforePeerState = () -> new CompletableFuture<String>()
                .completeOnTimeout("", 1_100, TimeUnit.MILLISECONDS)
                .join();

        await().ignoreException(IOException.class)
                .until(() -> calls.peerState("leader", "directory").getKnown());
    }

    @Test
    void shouldNotAnswerAStartingNodeOfAnEarlierBuild() {
        PeerStateRequest earlier = PeerStateRequest.newBuilder()
                .setClusterId(MeshNode.CLUSTER)
                .setNodeId("known")
                .build();

        assertThatThrownBy(() -> PeerGrpc.newBlockingStub(channels.to("leader")).peerState(earlier))
                .hasMessageContaining("node known runs an earlier build");
    }

    @Test
    void shouldSayWhyItCannotListen() {
        assertThatThrownBy(() -> PeerServer.start(
                        MeshNode.CLUSTER,
                        leader.host(),
                        leader.port(),
                        PeerTls.OFF,
                        service,
                        Meshes.withoutPeers(MeshNode.CLUSTER)))
                .hasMessage("cannot listen for peers on " + leader.host() + ":" + leader.port()
                        + ": the port is taken; stop what listens there, or choose another with streaming.cluster.peers,"
                        + " or -cluster without peers");
        assertThatThrownBy(() -> PeerServer.start(
                        MeshNode.CLUSTER,
                        "192.0.2.1",
                        leader.port(),
                        PeerTls.OFF,
                        service,
                        Meshes.withoutPeers(MeshNode.CLUSTER)))
                .hasMessageEndingWith(": this is not an address of this machine; correct streaming.cluster.listen");
        assertThatThrownBy(() -> PeerServer.start(
                        MeshNode.CLUSTER,
                        "nobody.invalid",
                        leader.port(),
                        PeerTls.OFF,
                        service,
                        Meshes.withoutPeers(MeshNode.CLUSTER)))
                .hasMessageEndingWith(": unknown host; correct streaming.cluster.listen");
    }

    @Test
    void shouldAnswerABatchWhenItIsApplied() throws IOException {
        service.onAppend = batch -> CompletableFuture.completedFuture(text("reply to " + batch.toStringUtf8()));

        assertThat(calls.append("leader", text("batch"))).isEqualTo(text("reply to batch"));
    }

    @Test
    void shouldSayWhyABatchMayNotHaveBeenApplied() {
        service.onAppend = batch -> CompletableFuture.failedFuture(new IOException("no leader"));

        assertThatThrownBy(() -> calls.append("leader", text("batch")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no leader");
    }

    @Test
    void shouldNotKnowTheWayToANodeThatIsNoPeer() {
        assertThatThrownBy(() -> calls.append("elsewhere", text("batch")))
                .hasMessageContaining("node elsewhere is not among the peers");
        assertThatThrownBy(() -> calls.peerState("elsewhere", "")).hasMessageContaining("not among the peers");
    }

    @Test
    void shouldSayWhoIsKnownAndWhoLeads() throws IOException {
        service.leader = "x";
        PeerStateReply reply = calls.peerState("leader", "today");

        assertThat(reply.getKnown()).isTrue();
        assertThat(reply.getDirectoryId()).isEqualTo("directory ID of known is today");
        assertThat(reply.getLeader()).isEqualTo("x");
        assertThat(newCalls(MeshNode.CLUSTER, "new").peerState("leader", "").getKnown())
                .isFalse();
    }

    @Test
    void shouldLeaveAuditLinesWhenANodeRejoins() throws IOException {
        try (AuditLines audit = new AuditLines()) {
            calls.removeVoter("leader");
            calls.addVoter("leader", SELF);

            assertThat(audit.lines())
                    .contains(
                            "AUDIT: node known (127.0.0.1): has lost its data, and is removed from the group",
                            "AUDIT: node known (127.0.0.1): has joined at " + SELF.getHost() + ":"
                                    + SELF.getPeerPort());
        }
    }

    @Test
    void shouldPassOnWhyANodeIsNotReadmitted() throws IOException {
        calls.addVoter("leader", SELF);
        service.readmissionError = "this node does not lead";

        assertThatThrownBy(() -> calls.addVoter("leader", SELF))
                .isInstanceOf(IOException.class)
                .hasMessage("node leader: this node does not lead");
    }

    @Test
    void shouldRefuseEveryQuestionOfAnotherCluster() {
        PeerCalls foreign = newCalls("another", "known");
        String reason = "node leader: FAILED_PRECONDITION: this is a node of cluster mesh-test, not of another";

        assertThatThrownBy(() -> foreign.peerState("leader", "")).hasMessage(reason);
        assertThatThrownBy(() -> foreign.addVoter("leader", SELF)).hasMessage(reason);
    }

    @Test
    void shouldServeItsPeersWhileUnauthenticatedPeersSendGarbage() throws Exception {
        service.onAppend = batch -> CompletableFuture.completedFuture(text("fine"));
        long seed = 4711;
        Random random = new Random(seed);
        for (int i = 0; i < 50; i++) {
            byte[] garbage = new byte[random.nextInt(1, 2_000)];
            random.nextBytes(garbage);
            try (Socket socket = new Socket(leader.host(), leader.port())) {
                if (i % 2 == 0) {
                    socket.getOutputStream()
                            .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
                socket.getOutputStream().write(garbage);
            } catch (IOException e) {
                assertThat(e).as("seed %d", seed).hasMessageMatching("(?i).*(reset|broken pipe).*"); // thrown out early
            }
            assertThat(calls.append("leader", text("batch")))
                    .as("seed %d, round %d", seed, i)
                    .isEqualTo(text("fine"));
        }
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
