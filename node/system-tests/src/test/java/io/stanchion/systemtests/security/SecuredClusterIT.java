package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.nats.streaming.StreamingConnection;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.gateway.security.tls.SharedSecretTls;
import io.stanchion.gateway.security.tls.TlsIdentity;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.peer.UnauthenticatedPeer;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/**
 * Three nodes with a secret, or with certificates: clients notice nothing, and unauthenticated peers get nothing at either node-to-node
 * port.
 */
@Execution(CONCURRENT)
class SecuredClusterIT {
    private static final List<String> PEER_METHODS = PeerGrpc.getServiceDescriptor().getMethods().stream()
            .map(MethodDescriptor::getFullMethodName)
            .toList();

    @TempDir
    private Path directory;

    @Test
    void shouldLetNobodyInWhoDoesNotKnowTheSecret() throws Exception {
        String secret = "secret: \"known to the nodes only\"";
        try (TestCluster cluster = TestCluster.start(3, List.of(), List.of(secret))) {
            assertServes(cluster);
            assertKeepsOut(cluster, PeerTls.with(SharedSecretTls.identity("a guess, and a wrong one", "it-cluster")));
        }
    }

    /** In the soak, because the Raft port closes a handshake or an idle connection within seconds. */
    @Test
    void shouldAnswerAMemberAtTheRaftPortWhileUnauthenticatedPeersHoldAllHandshakes() throws Exception {
        String secret = "known to the nodes only";
        try (TestCluster cluster = TestCluster.start(3, List.of(), List.of("secret: \"" + secret + "\""))) {
            PeerTls member = PeerTls.with(SharedSecretTls.identity(secret, "it-cluster"));
            UnauthenticatedRaftPeer.assertCannotKeepOut(cluster.awaitLeader().peerPort() + 1, member);
        }
    }

    @Test
    void shouldLetNobodyInWhomTheAuthorityDoesNotKnow() throws Exception {
        Path own = directory.resolve("own");
        CertificateAuthority.create(directory, Instant.now()).issue("a", own);
        Path foreign = directory.resolve("foreign");
        CertificateAuthority.create(foreign, Instant.now()).issue("a", foreign);
        String certificates = "tls { cert_file: \"%s\", key_file: \"%s\", ca_file: \"%s\" }"
                .formatted(own.resolve(Names.CERTIFICATE), own.resolve(Names.KEY), own.resolve(Names.AUTHORITY));

        try (TestCluster cluster = TestCluster.start(3, List.of(), List.of(certificates))) {
            assertServes(cluster);
            assertKeepsOut(cluster, PeerTls.with(identity(foreign)));
        }
    }

    private static TlsIdentity identity(Path node) throws IOException {
        return TlsIdentity.of(new TlsIdentity.Files(
                new Named("cert_file", node.resolve(Names.CERTIFICATE).toString()),
                new Named("key_file", node.resolve(Names.KEY).toString()),
                new Named("ca_file", node.resolve(Names.AUTHORITY).toString())));
    }

    /** What is published at a follower goes to the leader, to the disks of a majority, and back to the follower. */
    private static void assertServes(TestCluster cluster) throws Exception {
        try (StanClients clients = new StanClients(cluster)) {
            StreamingConnection session = clients.open("client", cluster.awaitFollower());
            Received received = new Received();
            session.subscribe("channel", received, options().build());
            session.publish("channel", "hello".getBytes(StandardCharsets.UTF_8));
            received.awaitTexts("hello");
        }
    }

    private static void assertKeepsOut(TestCluster cluster, PeerTls wrong) throws GeneralSecurityException {
        for (TestNode node : cluster.nodes()) {
            assertRefuses(node.peerPort(), wrong);
            UnauthenticatedRaftPeer.assertGetsNoAnswer(node.peerPort() + 1, wrong);
        }
    }

    private static void assertRefuses(int port, PeerTls wrong) {
        for (UnauthenticatedPeer unauthenticatedPeer : List.of(
                UnauthenticatedPeer.withPlainText(port),
                UnauthenticatedPeer.withoutCertificate(port),
                UnauthenticatedPeer.with(wrong, port))) {
            try (unauthenticatedPeer) {
                assertThat(unauthenticatedPeer.call(PEER_METHODS))
                        .hasSameSizeAs(PEER_METHODS)
                        .allSatisfy((method, end) -> assertThat(end).isEqualTo(Status.Code.UNAVAILABLE));
            }
        }
    }
}
