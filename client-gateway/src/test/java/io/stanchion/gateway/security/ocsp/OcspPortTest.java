package io.stanchion.gateway.security.ocsp;

import static io.stanchion.testkit.OpensslAuthority.isServed;
import static io.stanchion.testkit.OpensslAuthority.stapledStatus;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.stanchion.gateway.connection.MeteredSslHandler;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.MqttConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspSettings.Mode;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.limit.LimitCounters;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.OcspTestBase;
import io.stanchion.testkit.OpensslAuthority;
import io.stanchion.testkit.OpensslAuthority.Answer;
import io.stanchion.testkit.Suite;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Staples and checks at a real port, and the renewal of staples with a clock that can jump. */
@InSuite(Suite.SECURITY)
class OcspPortTest extends OcspTestBase {
    private volatile Duration ahead = Duration.ZERO;
    private final OcspService service = new OcspService(() -> Instant.now().plus(ahead), new LimitCounters());
    private final Accounts accounts = new Accounts();

    @AfterEach
    void closeService() {
        service.close();
    }

    private OcspSettings settings(Mode mode) {
        return new OcspSettings(
                new OcspSettings.Stapling(mode, List.of(), true),
                OcspSettings.Cache.DEFAULTS,
                directory.resolve("ocsp"));
    }

    private TlsSettings tls(String name) {
        return new TlsSettings(
                List.of(new TlsSettings.Files(authority.certificateFile(name), authority.keyFile(name))),
                authority.certificateFile(OpensslAuthority.ROOT),
                TlsSettings.ClientCertificate.REQUIRED,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                TlsSettings.ALWAYS,
                false,
                0,
                new OcspPeerSettings(true, TIMEOUT, TIMEOUT, TIMEOUT, false, false, false));
    }

    private NatsServer start(Mode mode) throws IOException {
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .ocsp(settings(mode))
                .tls(tls("server"))
                .build();
        return NatsServer.start(config, accounts, () -> false, () -> true);
    }

    private ServerTls load(Mode mode, String name, OcspPeerKind peers) throws IOException {
        return new TlsLoader(service, settings(mode)).loadIfOn(tls(name), "tls", peers);
    }

    @Test
    void shouldStapleTheStoredResponseWhileTheResponderIsDownAndRefuseHandshakesOnceItHasExpired() throws Exception {
        load(Mode.AUTO, authority.issue("server", Answer.GOOD, OpensslAuthority.MUST_STAPLE), OcspPeerKind.CLIENT);
        authority.answer("server", Answer.UNREACHABLE);

        try (NatsServer server = start(Mode.NEVER)) {
            assertThat(stapledStatus(server.port(), "1_3")).isEqualTo("none");
            var port = server.clientPort(ConnectionType.STANDARD);
            assertThat(port.certificateWarnings(Instant.EPOCH))
                    .singleElement()
                    .asString()
                    .contains("Must-Staple");
            port.secure(load(Mode.AUTO, "server", OcspPeerKind.CLIENT));
            assertThat(port.certificateWarnings(Instant.EPOCH)).isEmpty();
            assertThat(stapledStatus(server.port(), "1_2")).isEqualTo("good");
            assertThat(stapledStatus(server.port(), "1_3")).isEqualTo("good");
            ahead = OpensslAuthority.VALIDITY;
            assertThat(stapledStatus(server.port(), "1_3")).isEqualTo("refused");
        }
    }

    @Test
    void shouldRenewAtHalfTimeAndStopOnlyForACertificateInForce() throws Exception {
        load(Mode.ALWAYS, authority.issue("replaced", Answer.GOOD), OcspPeerKind.CLIENT);
        ServerTls inForce = load(Mode.ALWAYS, authority.issue("server", Answer.GOOD), OcspPeerKind.CLIENT);
        CompletableFuture<String> stop = new CompletableFuture<>();
        service.watch(() -> ServerTls.staplesOf(inForce));
        service.setStopListener(stop::complete);
        authority.answer("replaced", Answer.REVOKED);
        authority.answer("server", Answer.REVOKED);

        ahead = OpensslAuthority.VALIDITY.dividedBy(2);
        await().until(() -> {
            service.poll();
            return stop.isDone();
        });

        assertThat(stop.get()).contains("server.pem", "is revoked");
        assertThat(authority.requests("replaced")).isOne();
        assertThatThrownBy(() -> start(Mode.ALWAYS)).hasMessageContaining("is revoked");
    }

    @Test
    void shouldLeaveUnrelatedCertificatesOutOfTheVerifiedChain() throws Exception {
        var app = authority.chain(authority.issue("app", Answer.GOOD)).get(0);
        var other = authority.chain(authority.issue("other", Answer.GOOD)).get(0);
        var root = authority.chain(OpensslAuthority.ROOT).get(0);
        ServerTls port = ServerTls.load(tls("other"), "tls");

        assertThat(port.verifiedChain(List.of(app, other))).containsExactly(app, root);
    }

    @Test
    void shouldCoverThePortForMqttButNotWatchABorrowedCertificate() throws Exception {
        TlsSettings own = tls(authority.issue("server", Answer.GOOD));
        ServerTls replaced = load(Mode.ALWAYS, authority.issue("replaced", Answer.GOOD), OcspPeerKind.CLIENT);
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .ocsp(settings(Mode.ALWAYS))
                .mqtt(new MqttConfig("127.0.0.1", -1, own, null, MqttConfig.OFF.options()))
                .build();

        try (NatsServer server = NatsServer.start(config, accounts, () -> false, () -> true)) {
            var port = server.clientPort(ConnectionType.MQTT);
            assertThat(port.tls().peerCheck()).isNotNull();
            server.reconfigure(config);
            server.state().newPort(ConnectionType.MQTT_WS, port.info()).secure(replaced);

            assertThat(port.tls().peerCheck()).isNotNull();
            assertThat(server.state().ocsp().statistics().stapleExpiries()).containsOnlyKeys("mqtt.tls");
        }
    }

    @Test
    void shouldIdentifyThePeerByTheCheckedSessionAfterARenegotiation() throws Exception {
        // Without an HTTP responder, the verdict comes on this thread.
        authority.issue("app", Answer.GOOD, "authorityInfoAccess=OCSP;URI:ldap://127.0.0.1");
        ServerTls port = load(Mode.NEVER, "app", OcspPeerKind.CLIENT);
        SSLEngine engine = authority.context("app").createSSLEngine();
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(new String[] {"TLSv1.2"});
        SslHandler dialling = new SslHandler(engine);
        MeteredSslHandler accepting = new MeteredSslHandler(port.newEngine(), false, port.peerCheck());
        EmbeddedChannel server = new EmbeddedChannel(accepting);
        EmbeddedChannel client = new EmbeddedChannel(dialling);
        exchange(client, server);
        SSLSession checked = accepting.engine().getSession();

        engine.getSession().invalidate();
        var unused = dialling.renegotiate();
        exchange(client, server);

        assertThat(accepting.engine().getSession()).isNotSameAs(checked);
        assertThat(accepting.session()).isSameAs(checked);
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    private static void exchange(EmbeddedChannel client, EmbeddedChannel server) {
        while (!client.outboundMessages().isEmpty()) {
            server.writeInbound(client.<ByteBuf>readOutbound());
            while (!server.outboundMessages().isEmpty()) {
                client.writeInbound(server.<ByteBuf>readOutbound());
            }
        }
    }

    @Test
    void shouldNeedAStapleExceptForLeafNodes() throws Exception {
        authority.issue("server", Answer.UNREACHABLE);

        assertThatThrownBy(() -> load(Mode.ALWAYS, "server", OcspPeerKind.SERVER))
                .hasMessageContainingAll("tls.cert_file", "responder 127.0.0.1", "ocsp: false");
        assertThat(ServerTls.staplesOf(load(Mode.ALWAYS, "server", OcspPeerKind.SPOKE)))
                .singleElement()
                .matches(OcspStaple::permitsHandshakes);
        assertThat(ServerTls.staplesOf(load(Mode.MUST, "server", OcspPeerKind.CLIENT)))
                .isEmpty();
    }

    @Test
    void shouldHoldTheInputOfAClientWithASlowResponderAndServeOthersOnItsEventLoop() throws Exception {
        authority.issue("server", Answer.GOOD);
        SSLContext slow = authority.context(authority.issue("slow", Answer.SLOW));
        SSLContext good = authority.context(authority.issue("good", Answer.GOOD));
        SSLContext revoked = authority.context(authority.issue("revoked", Answer.REVOKED));
        String publish = "PUB a 1000\r\n" + "x".repeat(1000) + "\r\n";

        try (NatsServer server = start(Mode.AUTO)) {
            FutureTask<Boolean> waiting = new FutureTask<>(() -> isServed(slow, server.port(), publish.repeat(300)));
            Threads.startDaemon("slow-client", waiting);
            await().until(() -> authority.requests("slow") > 0);

            assertThat(isServed(good, server.port(), "")).isTrue();
            assertThat(isServed(revoked, server.port(), publish)).isFalse();
            assertThat(isServed(revoked, server.port(), publish))
                    .as("resumed session")
                    .isFalse();
            assertThat(waiting).isNotDone();
            authority.release();
            assertThat(waiting.get()).isTrue();
            await().until(() -> server.connections().closed().size() == 4);
            assertThat(server.connections().closed())
                    .extracting(ConnectionStatus::inMessages)
                    .containsExactlyInAnyOrder(0L, 0L, 0L, 300L);
        }
    }
}
