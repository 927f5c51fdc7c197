package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.hubConfig;
import static io.stanchion.gateway.link.leaf.LeafNetwork.remote;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Subscription;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.WebSocketOffer;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Leaf links over WebSockets between one node and a real server. */
@InSuite(Suite.REFERENCE)
class ReferenceWebSocketLeafTest extends ReferenceLeafFixture {
    private static final int BURST = 12;

    private static TestKeys keys;

    @BeforeAll
    static void generateKeys(@TempDir Path directory) throws Exception {
        keys = TestKeys.generate(directory, "hub", "localhost");
    }

    @ParameterizedTest
    @CsvSource({"ws, false, false", "ws, true, true", "wss, true, false", "wss, false, true"})
    void shouldAcceptARealSpoke(String scheme, boolean compression, boolean noMasking) throws Exception {
        boolean isTls = scheme.equals("wss");
        node = network.webSocketHub(
                hubConfig(TlsSettings.OFF),
                isTls ? LeafNetwork.serverTls(keys, TlsSettings.ClientCertificate.NONE) : TlsSettings.OFF,
                null);
        String tls = isTls ? "tls { ca_file: \"%s\", timeout: 30 }".formatted(keys.certificateFile()) : "";
        reference = network.referenceSpoke(
                Version.LATEST,
                "{ url: \"%s://localhost:%d/a\", ws_compression: %s, ws_no_masking: %s\n%s }"
                        .formatted(scheme, node.server().webSocket().port(), compression, noMasking, tls),
                "");
        assertTraffic();
    }

    @ParameterizedTest
    @CsvSource({"ws, false, false", "ws, true, true", "wss, true, false", "wss, false, true"})
    void shouldDialARealHub(String scheme, boolean compression, boolean noMasking) throws Exception {
        boolean isTls = scheme.equals("wss");
        int port = LoopbackPorts.free(1);
        String tls = isTls
                ? "tls { cert_file: \"%s\", key_file: \"%s\" }".formatted(keys.certificateFile(), keys.keyFile())
                : "no_tls: true";
        reference = network.referenceHub(
                Version.LATEST,
                LoopbackPorts.free(1),
                "",
                "websocket { listen: \"127.0.0.1:%d\", compression: true, %s }".formatted(port, tls));
        node = network.spoke(remote(scheme + "://localhost:" + port + "/a")
                .tls(isTls ? LeafNetwork.remoteTls(keys) : null)
                .webSocket(new WebSocketOffer(compression, noMasking)));
        assertTraffic();
    }

    private void assertTraffic() throws Exception {
        near = network.client(node.clientPort());
        far = network.client(reference.port());
        assertCarried(near, far, "up");
        List<Long> links = node.links();
        assertCarried(far, near, "down");
        assertBurstCarried(near, far, "out");
        assertBurstCarried(far, near, "in");
        assertThat(node.links()).isEqualTo(links);
    }

    /** Messages of the largest size, which compress to almost nothing. */
    private static void assertBurstCarried(TestClient from, TestClient to, String subject) throws Exception {
        Subscription received = to.nats().subscribe(subject);
        from.syncWith(to);
        byte[] payload = new byte[1 << 20];
        for (int i = 0; i < BURST; i++) {
            from.nats().publish(subject, payload);
        }
        for (int i = 0; i < BURST; i++) {
            assertThat(Arrays.mismatch(received.nextMessage(TIMEOUT).getData(), payload))
                    .isNegative();
        }
    }
}
