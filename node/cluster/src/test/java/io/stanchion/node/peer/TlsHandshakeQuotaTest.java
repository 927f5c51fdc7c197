package io.stanchion.node.peer;

import static io.stanchion.node.peer.TlsHandshakeQuota.HANDSHAKES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class TlsHandshakeQuotaTest {
    private final LimitCounters limitCounters = new LimitCounters();
    private final TlsHandshakeQuota quota = new TlsHandshakeQuota(limitCounters);

    @Test
    void shouldAdmitANodeAtTheAddressOfAStrangerWhoHoldsAllHandshakes() throws Exception {
        List<EmbeddedChannel> unauthenticated = connect(HANDSHAKES_MAX, i -> address(1));

        EmbeddedChannel node = connect(address(1));

        assertThat(isOpen(node)).isTrue();
        assertThat(unauthenticated).filteredOn(each -> !isOpen(each)).containsExactly(unauthenticated.get(0));
    }

    @Test
    void shouldLimitAStrangerWithManyAddresses() throws Exception {
        List<EmbeddedChannel> unauthenticated = connect(HANDSHAKES_MAX + 10, TlsHandshakeQuotaTest::address);

        assertThat(unauthenticated).filteredOn(each -> !isOpen(each)).isEqualTo(unauthenticated.subList(0, 10));
        assertThat(limitCounters.count(Limit.PEER_CONNECTIONS)).isPositive();
    }

    @Test
    void shouldKeepTheHandshakeOfANodeWhileAnotherNetworkFloodsThePort() throws Exception {
        EmbeddedChannel node = connect(address6(2, 0));

        List<EmbeddedChannel> unauthenticated = connect(HANDSHAKES_MAX + 10, i -> address6(1, i));

        assertThat(isOpen(node)).isTrue();
        assertThat(unauthenticated).filteredOn(TlsHandshakeQuotaTest::isOpen).hasSize(HANDSHAKES_MAX - 1);
    }

    @Test
    void shouldRefuseConnectionsUntilTheEventLoopsHaveClosedTheSurplus() throws Exception {
        List<EmbeddedChannel> unauthenticated = connect(2 * HANDSHAKES_MAX, i -> address(1));
        assertThat(quota.tryAcquire(new EmbeddedChannel(), address(1))).isFalse();

        unauthenticated.get(0).runPendingTasks();

        assertThat(isOpen(connect(address(1)))).isTrue();
    }

    private List<EmbeddedChannel> connect(int count, IntFunction<InetAddress> from) throws Exception {
        List<EmbeddedChannel> connections = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            connections.add(connect(from.apply(i)));
        }
        return connections;
    }

    private EmbeddedChannel connect(InetAddress from) throws Exception {
        EmbeddedChannel connection = new EmbeddedChannel(false, false);
        assertThat(quota.tryAcquire(connection, from)).isTrue();
        connection.register();
        return connection;
    }

    private static boolean isOpen(EmbeddedChannel connection) {
        connection.runPendingTasks();
        return connection.isOpen();
    }

    private static InetAddress address6(int network, int number) {
        byte[] bytes = new byte[16];
        bytes[0] = 0x20;
        bytes[7] = (byte) network;
        bytes[14] = (byte) (number >> 8);
        bytes[15] = (byte) number;
        return address(bytes);
    }

    private static InetAddress address(int number) {
        return address(new byte[] {10, 0, (byte) (number >> 8), (byte) number});
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
