package io.stanchion.gateway.link;

import static io.stanchion.gateway.link.LinkFixture.NO_TIMEOUTS;
import static io.stanchion.gateway.link.LinkFixture.result;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.net.LeakDetectorExtension;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server dials its own listeners, with and without TLS. */
@ExtendWith(LeakDetectorExtension.class)
@InSuite(Suite.LINKS)
class LinkDiallerTest {
    private static final RetryPolicy AT_ONCE = RetryPolicy.forever(1);
    private static final RetryPolicy NEVER = failures -> RetryPolicy.GIVE_UP;

    @TempDir
    private static Path directory;

    private static TestKeys trusted;
    private static TestKeys untrusted;

    private LinkFixture node;

    @BeforeAll
    static void generateKeys() throws Exception {
        trusted = TestKeys.generate(directory, "trusted", "localhost");
        untrusted = TestKeys.generate(directory, "untrusted", "localhost");
    }

    @BeforeEach
    void start() throws Exception {
        node = new LinkFixture(ConnectionLimits.defaults());
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private static ServerTls mutual(long firstMillis) throws Exception {
        return ServerTls.load(
                new TlsSettings(
                        List.of(new TlsSettings.Files(trusted.certificateFile(), trusted.keyFile())),
                        trusted.certificateFile(),
                        TlsSettings.ClientCertificate.REQUIRED,
                        "TLSv1.2",
                        List.of(),
                        List.of(),
                        Set.of(),
                        TIMEOUT_MILLIS,
                        firstMillis,
                        false,
                        0,
                        OcspPeerSettings.OFF),
                "tls");
    }

    private static DialTls dialTls(TestKeys own, TestKeys authority) throws Exception {
        return DialTls.of(
                new OutboundTlsSettings(
                        new Named("cert_file", own.certificateFile()),
                        new Named("key_file", own.keyFile()),
                        new Named("ca_file", authority.certificateFile()),
                        false),
                TIMEOUT_MILLIS);
    }

    private Link established() throws Exception {
        MinimalDialect dialect = node.nextDialled();
        result(dialect.bound);
        return dialect.link;
    }

    @Test
    void shouldMoveToADiscoveredServerWithTheLoginAndTheHostNameOfTheConfiguration() throws Exception {
        LinkAcceptor first = node.listen(NO_TIMEOUTS, mutual(0));
        LinkAcceptor second = node.listen(NO_TIMEOUTS, mutual(0));
        LinkDialler dialler = node.dial(DialTls.of(mutual(0)), false, AT_ONCE, "u:p@localhost:" + first.port());
        Link toFirst = established();

        dialler.discover(List.of("no address", "127.0.0.1:" + second.port()));
        toFirst.close(CloseReason.KICKED);

        Link toSecond = established();
        assertThat(toSecond.url()).isEqualTo(new LinkUrl("", "u", "p", "127.0.0.1", second.port()));
        dialler.close();
        assertThat(toSecond.closeReason()).isEqualTo(CloseReason.REMOVED);
    }

    @Test
    void shouldSendNoLoginInPlainTextAfterALinkWithTls() throws Exception {
        LinkAcceptor secure = node.listen(NO_TIMEOUTS, mutual(0));
        LinkDialler dialler = node.dial(dialTls(trusted, trusted), false, AT_ONCE, "u:p@localhost:" + secure.port());
        Link first = established();

        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            dialler.discover(List.of("127.0.0.1:" + port.getLocalPort()));
            first.close(CloseReason.KICKED);

            assertThat(linesAfterPlainInfo(port)).isEmpty();
        }
    }

    @Test
    void shouldSendNoLoginInPlainTextToAUrlThatAsksForTls() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            node.dial(null, false, NEVER, "tls://u:p@127.0.0.1:" + port.getLocalPort());

            assertThat(linesAfterPlainInfo(port)).isEmpty();
        }
    }

    private static List<String> linesAfterPlainInfo(ServerSocket port) throws Exception {
        port.setSoTimeout(TIMEOUT_MILLIS);
        try (RawPeer attacker = new RawPeer(port.accept())) {
            attacker.say("INFO {}");
            return attacker.readToEnd();
        }
    }

    @Test
    void shouldTryEachUrlAndGiveUpWhenThePolicySaysSo() throws Exception {
        List<Integer> failureCounts = new CopyOnWriteArrayList<>();
        RetryPolicy twice = failures -> {
            failureCounts.add(failures);
            return failures > 1 ? RetryPolicy.GIVE_UP : 1;
        };
        LinkAcceptor listener = node.listen(NO_TIMEOUTS, null);
        LinkDialler dialler =
                node.dial(null, false, twice, "127.0.0.1:" + LoopbackPorts.free(1), "127.0.0.1:" + listener.port());
        Link link = established();

        listener.close();
        link.close(CloseReason.KICKED);

        result(dialler.ended());
        assertThat(failureCounts).containsExactly(1, 0, 1, 2);
    }

    @Test
    void shouldWaitAsLongAsTheDialectAsks() throws Exception {
        LinkDialler dialler = node.dial(
                null,
                false,
                AT_ONCE,
                "127.0.0.1:" + node.listen(NO_TIMEOUTS, null).port());
        Link link = established();
        long startNanos = System.nanoTime();

        dialler.delayNext(100);
        link.close(CloseReason.LOOP_DETECTED);

        established();
        assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(100_000_000);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "9223372036854775807, true", "60000, true", "1, false"})
    void shouldStartTlsBeforeOrAfterInfo(long firstMillis, boolean isTlsFirst) throws Exception {
        LinkAcceptor listener = node.listen(NO_TIMEOUTS, mutual(firstMillis));
        node.dial(dialTls(trusted, trusted), isTlsFirst, NEVER, "localhost:" + listener.port());

        assertThat(established().isSecure()).isTrue();
        assertThat(node.nextAccepted().link.peerCertificate().getSubjectX500Principal())
                .hasToString("CN=trusted");
    }

    @ParameterizedTest
    @CsvSource({"false, true, localhost", "true, false, localhost", "true, true, 127.0.0.1"})
    void shouldRefuseAWrongCertificate(boolean isDiallerTrusted, boolean isListenerTrusted, String host)
            throws Exception {
        LinkAcceptor listener = node.listen(NO_TIMEOUTS, mutual(0));
        DialTls tls = dialTls(isDiallerTrusted ? trusted : untrusted, isListenerTrusted ? trusted : untrusted);

        result(node.dial(tls, false, NEVER, host + ":" + listener.port()).ended());

        MinimalDialect accepted = node.nextAccepted();
        result(accepted.closed);
        assertThat(accepted.link.isSecure()).isFalse();
        assertThat(accepted.bound).isNotDone();
        assertThat(node.nextDialled().bound).isNotDone();
    }

    @Test
    void shouldReadNoPlainTextAtAPortWithTls() throws Exception {
        RawPeer peer = node.connect(node.listen(NO_TIMEOUTS, mutual(1)));
        peer.say("CONNECT {}");
        assertThat(result(node.nextAccepted().closed)).isEqualTo(CloseReason.TLS_HANDSHAKE_FAILURE);
    }

    @Test
    void shouldIgnorePlainTextBetweenInfoAndTls() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            node.dial(dialTls(trusted, trusted), false, NEVER, "127.0.0.1:" + port.getLocalPort());
            try (RawPeer attacker = new RawPeer(port.accept())) {
                attacker.say("INFO {\"tls_required\":true}", "INFO {}");
            }
            MinimalDialect dialect = node.nextDialled();
            result(dialect.closed);
            assertThat(dialect.bound).isNotDone();
        }
    }
}
