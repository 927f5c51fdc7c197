package io.stanchion.testkit;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class TcpProxyTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void shouldCloseBothSidesAndRefuseConnectionsFromACutUntilItIsHealed() throws IOException {
        try (ServerSocket target = new ServerSocket(0, 1, LOOPBACK);
                TcpProxy proxy = TcpProxy.to(target.getLocalPort())) {
            try (Socket client = connect(proxy);
                    Socket server = target.accept()) {
                proxy.cut();
                assertThat(client.getInputStream().read()).isEqualTo(-1);
                assertThat(server.getInputStream().read()).isEqualTo(-1);
            }
            try (Socket refused = connect(proxy)) {
                assertThat(refused.getInputStream().read()).isEqualTo(-1);
            }
            proxy.heal();
            try (Socket client = connect(proxy);
                    Socket server = target.accept()) {
                server.getOutputStream().write(7);
                assertThat(client.getInputStream().read()).isEqualTo(7);
            }
        }
    }

    private static Socket connect(TcpProxy proxy) throws IOException {
        Socket socket = new Socket(LOOPBACK, proxy.port());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }
}
