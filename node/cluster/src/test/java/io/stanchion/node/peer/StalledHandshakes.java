package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/** Connections to a port for nodes that never begin their TLS handshake. */
public final class StalledHandshakes implements AutoCloseable {
    private static final int SURPLUS = 200;

    private final List<SocketChannel> sockets = new ArrayList<>();

    private StalledHandshakes() {}

    /** Opens more connections than the port keeps. */
    public static StalledHandshakes exceedingQuota(int port) throws IOException {
        StalledHandshakes unauthenticated = new StalledHandshakes();
        for (int i = 0; i < TlsHandshakeQuota.HANDSHAKES_MAX + SURPLUS; i++) {
            unauthenticated.sockets.add(
                    SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        }
        return unauthenticated;
    }

    /** A silent connection becomes readable only when the server ends it. */
    void assertSomeAreClosed() throws IOException {
        try (Selector selector = Selector.open()) {
            for (SocketChannel socket : sockets) {
                socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
            assertThat(selector.select(5_000)).isPositive(); // shorter than a TLS handshake may take
        }
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel socket : sockets) {
            socket.close();
        }
    }
}
