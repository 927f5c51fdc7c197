package io.stanchion.node.peer;

import static io.stanchion.testkit.OpensslAuthority.stapledStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.security.ocsp.OcspService;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.ocsp.OcspSettings.Stapling;
import io.stanchion.gateway.security.tls.TlsIdentity;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.limit.LimitCounters;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.OcspTestBase;
import io.stanchion.testkit.OpensslAuthority;
import io.stanchion.testkit.OpensslAuthority.Answer;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** OCSP at the peer port, with a clock that can jump. */
@InSuite(Suite.LINKS)
class PeerOcspIT extends OcspTestBase {
    private static final Stapling ALWAYS = new Stapling(OcspSettings.Mode.ALWAYS, List.of(), true);

    private final List<Node> nodes = new ArrayList<>();
    private final Set<String> clockReaders = ConcurrentHashMap.newKeySet();
    private volatile Duration ahead = Duration.ZERO;
    private String secret = "";

    private record Node(OcspService ocsp, PeerTls tls, PeerServer server) {
        boolean reaches(Node other) {
            try {
                new AdminCalls(tls).reportBackup("127.0.0.1", other.server.port(), MeshNode.CLUSTER);
                return true;
            } catch (IOException e) {
                return false;
            }
        }
    }

    @AfterEach
    void stop() {
        for (Node node : nodes) {
            node.server.close();
            node.ocsp.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a login for the routes"})
    void shouldRefuseARevokedNodeWithoutAStapleAlsoAfterARestartDuringAnOutage(String login) throws Exception {
        secret = login;
        Node a = start(authority.issue("a", Answer.GOOD), ALWAYS);
        Node b = start(authority.issue("b", Answer.GOOD), Stapling.OFF);
        assertThat(b.reaches(a)).isTrue();
        assertThat(a.reaches(b)).isTrue();

        authority.answer("b", Answer.REVOKED);
        ahead = OpensslAuthority.VALIDITY.dividedBy(2).plusMinutes(1);
        await().until(() -> {
            a.ocsp.poll();
            return !b.reaches(a);
        });
        assertThat(a.reaches(b)).isFalse();

        authority.answer("b", Answer.UNREACHABLE);
        ahead = Duration.ofDays(1);
        await().until(() -> !b.reaches(start("a", ALWAYS)));
    }

    @Test
    void shouldRefuseANodeByItsStapleAlone() throws Exception {
        Node a = start(authority.issue("a", Answer.GOOD), ALWAYS);
        Node b = start(authority.issue("b", Answer.REVOKED, OpensslAuthority.MUST_STAPLE), Stapling.ON);
        await().until(() -> stapledStatus(b.server.port(), "1_3").equals("revoked"));
        authority.answer("b", Answer.UNREACHABLE);

        assertThat(a.reaches(b)).isFalse();
        assertThat(b.reaches(a)).isFalse();
    }

    @Test
    void shouldConnectWithExpiredStaplesAndWaitOnNoEventLoop() throws Exception {
        Node a = start(authority.issue("a", Answer.GOOD), ALWAYS);
        Node b = start(authority.issue("b", Answer.GOOD), ALWAYS);
        authority.answer("a", Answer.SLOW);
        authority.answer("b", Answer.UNREACHABLE);
        ahead = Duration.ofDays(1);

        assertThat(a.reaches(b)).isTrue();
        assertThat(b.reaches(a)).isTrue();
        assertThat(clockReaders).anyMatch(name -> name.contains("grpc-call")).noneMatch(name -> name.contains("peer-"));
    }

    @Test
    void shouldAskNoResponderUntilAReloadAddsTheSetting() throws Exception {
        Node a = start(authority.issue("a", Answer.GOOD, OpensslAuthority.MUST_STAPLE), Stapling.DEFAULTS);
        Node b = start(authority.issue("b", Answer.REVOKED, OpensslAuthority.MUST_STAPLE), Stapling.DEFAULTS);
        assertThat(b.reaches(a)).isTrue();
        assertThat(authority.requests("a") + authority.requests("b")).isZero();

        a.tls.renew(identity("a"), Stapling.ON);

        await().until(() -> stapledStatus(a.server.port(), "1_3").equals("good"));
        await().until(() -> !b.reaches(a));
        await().untilAsserted(() -> assertThatThrownBy(() -> a.tls.renew(identity("b"), ALWAYS))
                .hasMessageContainingAll("cluster.tls.cert_file", "is revoked"));
    }

    private TlsIdentity identity(String name) throws IOException {
        var files = new TlsIdentity.Files(
                new Named("cluster.tls.cert_file", authority.certificateFile(name)),
                new Named("cluster.tls.key_file", authority.keyFile(name)),
                new Named("cluster.tls.ca_file", authority.certificateFile(OpensslAuthority.ROOT)));
        return TlsIdentity.of(files, secret, MeshNode.CLUSTER);
    }

    private Node start(String name, Stapling stapling) throws IOException {
        OcspService ocsp = new OcspService(
                () -> {
                    clockReaders.add(Thread.currentThread().getName());
                    return Instant.now().plus(ahead);
                },
                new LimitCounters());
        ocsp.configure(new OcspSettings(stapling, OcspSettings.Cache.DEFAULTS, directory.resolve(name)));
        PeerTls tls = PeerTls.with(identity(name));
        tls.useOcsp(ocsp);
        PeerServer server = PeerServer.start(
                MeshNode.CLUSTER,
                "127.0.0.1",
                0,
                tls,
                new ScriptedPeerService(),
                Meshes.withoutPeers(MeshNode.CLUSTER));
        Node node = new Node(ocsp, tls, server);
        nodes.add(node);
        return node;
    }
}
