package io.stanchion.raftsm.transport;

import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslContext;
import io.stanchion.memory.MemoryPlan;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The listener and security settings of a Raft server.
 *
 * @param host the address to listen on
 * @param port the port to listen on; {@link #NO_PORT} for a server without peers
 * @param sockets the Netty transport
 * @param security empty if only this machine can reach the port
 * @param locator returns a peer at its present address, which may differ from the address in the log. Called by event loops
 * @param guard may refuse votes and entries
 */
public record TransportSettings(
        String host,
        int port,
        Sockets sockets,
        Optional<Security> security,
        UnaryOperator<RaftPeer> locator,
        RequestGuard guard,
        MemoryPlan memory) {
    /** The server does not listen. Any client of an unsecured port can append to the log. */
    public static final int NO_PORT = 0;

    /** For peers that are at the addresses in the log. */
    public TransportSettings(String host, int port, Sockets sockets, Optional<Security> security, MemoryPlan memory) {
        this(host, port, sockets, security, UnaryOperator.identity(), RequestGuard.NONE, memory);
    }

    public TransportSettings with(UnaryOperator<RaftPeer> otherLocator) {
        return new TransportSettings(host, port, sockets, security, otherLocator, guard, memory);
    }

    public TransportSettings guardedBy(RequestGuard otherGuard) {
        return new TransportSettings(host, port, sockets, security, locator, otherGuard, memory);
    }

    /**
     * One of Netty's implementations of sockets.
     *
     * @param handlers for the event loops
     * @param listening the class of the socket that listens
     * @param connecting the class of sockets to other nodes
     */
    public record Sockets(
            IoHandlerFactory handlers,
            Class<? extends ServerSocketChannel> listening,
            Class<? extends SocketChannel> connecting) {}

    /**
     * Mutual TLS for all connections.
     *
     * @param serverTls for connections that other nodes open; it must require a certificate
     * @param clientTls for connections to other nodes
     * @param quota limits unauthenticated connections
     */
    public record Security(SslContext serverTls, SslContext clientTls, Quota quota) {}

    /** Limits the connections whose TLS handshake is not complete. Called by several threads. */
    public interface Quota {
        /**
         * Counts a new connection until its handshake has succeeded, and may close it before that. To be called before the connection is active, and
         * before TLS is added to its pipeline.
         *
         * @return false if the caller must close the connection. It is not counted then.
         */
        boolean tryAcquire(Channel connection, InetAddress from);
    }
}
