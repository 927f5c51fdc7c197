package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.security.ocsp.OcspSettings.Stapling;
import io.stanchion.gateway.security.tls.SharedSecretTls;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The peer port of a cluster that has a secret. */
@InSuite(Suite.SECURITY)
class PeerTlsIT {
    private static final List<String> METHODS = PeerGrpc.getServiceDescriptor().getMethods().stream()
            .map(MethodDescriptor::getFullMethodName)
            .toList();

    private final PeerAddress address = MeshNode.newAddress("leader");
    private final PeerTls tls = secret("known to the nodes only");
    private final ScriptedPeerService service = new ScriptedPeerService();
    private PeerServer server;

    @BeforeEach
    void start() throws IOException {
        service.onAppend = batch -> CompletableFuture.completedFuture(batch);
        server = PeerServer.start(
                MeshNode.CLUSTER, address.host(), address.port(), tls, service, Meshes.withoutPeers(MeshNode.CLUSTER));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldRefuseEveryRequestOfAStranger() {
        assertRefused(UnauthenticatedPeer.withPlainText(address.port()));
        assertRefused(UnauthenticatedPeer.withoutCertificate(address.port()));
        assertRefused(UnauthenticatedPeer.with(secret("a guess, and a wrong one"), address.port()));
    }

    @Test
    void shouldAnswerANodeThatKnowsTheSecret() {
        try (UnauthenticatedPeer node = UnauthenticatedPeer.with(secret("known to the nodes only"), address.port())) {
            assertThat(node.call(METHODS)).doesNotContainValue(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void shouldKeepConnectionsWhenTheSecretChanges() throws Exception {
        try (PeerChannels channels = new PeerChannels(secret("known to the nodes only"), List.of(address))) {
            PeerCalls calls = new PeerCalls(
                    new LocalIdentity(MeshNode.CLUSTER, "b", 1, ClientAddresses.NONE, MemoryPlan.ofWholeHeap()),
                    channels);
            calls.append("leader", ByteString.EMPTY);

            tls.renew(SharedSecretTls.identity("the next one of these nodes", MeshNode.CLUSTER), Stapling.DEFAULTS);

            calls.append("leader", ByteString.EMPTY); // on the connection that is open
            assertRefused(UnauthenticatedPeer.with(secret("known to the nodes only"), address.port()));
        }
    }

    @Test
    void shouldCloseUnfinishedHandshakesToAdmitANodeAtTheSameAddress() throws Exception {
        try (StalledHandshakes unauthenticated = StalledHandshakes.exceedingQuota(address.port());
                UnauthenticatedPeer node =
                        UnauthenticatedPeer.with(secret("known to the nodes only"), address.port())) {
            assertThat(node.call(METHODS)).doesNotContainValue(Status.Code.UNAVAILABLE);
            unauthenticated.assertSomeAreClosed();
        }
    }

    private static void assertRefused(UnauthenticatedPeer unauthenticatedPeer) {
        try (unauthenticatedPeer) {
            assertThat(unauthenticatedPeer.call(METHODS))
                    .hasSameSizeAs(METHODS)
                    .allSatisfy((method, end) -> assertThat(end).isEqualTo(Status.Code.UNAVAILABLE));
        }
    }

    private static PeerTls secret(String text) {
        return PeerTls.with(SharedSecretTls.identity(text, MeshNode.CLUSTER));
    }
}
