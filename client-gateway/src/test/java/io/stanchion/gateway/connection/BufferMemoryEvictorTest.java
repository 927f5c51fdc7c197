package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.testkit.Timeouts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BufferMemoryEvictorTest {
    private static final int MEGABYTE = 1 << 20;

    private final GatewayContext gateway =
            new GatewayContext(new Accounts(), ConnectionLimits.defaults(), 10, 0, () -> false, () -> true, () -> 0);
    private final ClientPortSettings port = gateway.newPort(
            ConnectionType.STANDARD,
            new ServerInfo("N", "n", "2", "", 1, MEGABYTE, "", List.of(), false, ServerInfo.Requirements.NONE, null));

    private final EmbeddedChannel small = withHalfAMessage(10);
    private final EmbeddedChannel large = withHalfAMessage(600_000);
    private final EmbeddedChannel larger = withHalfAMessage(700_000);

    private EmbeddedChannel withHalfAMessage(int bytes) {
        return withHalfAMessage("", bytes);
    }

    private EmbeddedChannel withHalfAMessage(String connect, int bytes) {
        EmbeddedChannel socket = new EmbeddedChannel(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        socket.writeInbound(Unpooled.copiedBuffer(connect + "PUB a 1000000\r\n", StandardCharsets.US_ASCII));
        socket.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
        return socket;
    }

    @AfterEach
    void close() {
        List.of(small, large, larger).forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    private void look(long usedBytes) {
        new BufferMemoryEvictor(gateway.sockets(), () -> usedBytes, 4 * MEGABYTE).run();
        List.of(small, large, larger).forEach(EmbeddedChannel::runPendingTasks);
    }

    @Test
    void shouldDisconnectTheClientsWithTheMostBytesUntilEnoughIsFree() {
        look(2 * MEGABYTE);
        assertThat(larger.isOpen()).isTrue();

        look(2 * MEGABYTE + 1);
        assertThat(larger.isOpen()).isFalse();
        assertThat(large.isOpen())
                .isFalse(); // a quarter is 1 MiB, and the larger connection did not hold all of the excess

        look(4 * MEGABYTE);
        assertThat(small.isOpen()).isTrue();
    }

    @Test
    void shouldDisconnectSmallClientsThatTakeMuchTogether() {
        List<EmbeddedChannel> many =
                Stream.generate(() -> withHalfAMessage(60_000)).limit(7).toList();

        look(4 * MEGABYTE); // assumes that the large clients have caused most of it
        look(4 * MEGABYTE);
        many.forEach(EmbeddedChannel::runPendingTasks);

        assertThat(many).filteredOn(EmbeddedChannel::isOpen).hasSizeBetween(1, 4);
        assertThat(small.isOpen()).isTrue();
        many.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void shouldDisconnectTheUserWithTheMostBytesHoweverSmallItsConnectionsAre() {
        port.setAuthenticator(new Authenticator(
                List.of(User.withPassword("ann", Password.of("pw")), User.withPassword("eve", Password.of("pw"))),
                "",
                Timeouts.TIMEOUT.toMillis()));
        close();
        EmbeddedChannel ann = withHalfAMessage(connectAs("ann"), 600_000);
        List<EmbeddedChannel> eve = Stream.generate(() -> withHalfAMessage(connectAs("eve"), 300_000))
                .limit(6)
                .toList();

        look(3 * MEGABYTE);
        ann.runPendingTasks();
        eve.forEach(EmbeddedChannel::runPendingTasks);

        assertThat(ann.isOpen()).isTrue();
        assertThat(eve).filteredOn(EmbeddedChannel::isOpen).hasSizeBetween(1, 2);
        ann.finishAndReleaseAll();
        eve.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    private static String connectAs(String user) {
        return "CONNECT {\"user\":\"" + user + "\",\"pass\":\"pw\"}\r\n";
    }

    @Test
    void shouldCountTheWholeBufferThatAFewBytesKeep() throws Exception {
        byte[] recordHeader = {0x16, 3};
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        EmbeddedChannel tls = new EmbeddedChannel(
                new MeteredSslHandler(engine, true, null),
                new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        tls.writeInbound(Unpooled.buffer(40_000).writeBytes(recordHeader));
        EmbeddedChannel plain = new EmbeddedChannel(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        plain.writeInbound(Unpooled.copiedBuffer("PING", StandardCharsets.US_ASCII));
        plain.writeInbound(Unpooled.wrappedBuffer(new byte[50_000])); // the rest of this line is dropped

        assertThat(gateway.sockets()).extracting(EvictableSocket::heldBytes).contains(40_000L, 65_536L);
        List.of(tls, plain).forEach(EmbeddedChannel::finishAndReleaseAll);
    }
}
