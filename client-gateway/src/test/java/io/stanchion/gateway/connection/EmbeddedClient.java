package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One client of a gateway, without a network. The test thread runs the event loop and advances its clock. */
final class EmbeddedClient implements AutoCloseable {
    private final GatewayContext gateway;
    private final ClientPortSettings port;
    private final EmbeddedChannel socket = new EmbeddedChannel();

    /** Connects and discards INFO. */
    EmbeddedClient(Accounts accounts, Authenticator authenticator) {
        ConnectionLimits limits = ConnectionLimits.defaults();
        gateway = new GatewayContext(accounts, limits, 10, 0, () -> false, () -> true, () -> 0);
        port = gateway.newPort(
                ConnectionType.STANDARD,
                new ServerInfo(
                        "N",
                        "n1",
                        "2.10.29",
                        "0.0.0.0",
                        4222,
                        limits.payloadMaxBytes(),
                        "",
                        List.of(),
                        false,
                        ServerInfo.Requirements.NONE,
                        null));
        port.setAuthenticator(authenticator);
        socket.freezeTime(); // before the connection starts its timers
        socket.pipeline().addLast(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        socket.pipeline().fireChannelActive();
        read();
    }

    GatewayContext gateway() {
        return gateway;
    }

    EventLoopContext loopContext() {
        return gateway.loopContextOf(socket.eventLoop());
    }

    ClientPortSettings port() {
        return port;
    }

    void write(String text) {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    void write(byte[] bytes) {
        socket.writeInbound(Unpooled.copiedBuffer(bytes));
    }

    /** Runs the pending tasks of the event loop, and returns what the server has written since the last call. */
    String read() {
        return read(StandardCharsets.UTF_8);
    }

    String read(Charset charset) {
        socket.runPendingTasks();
        StringBuilder written = new StringBuilder();
        for (ByteBuf out = socket.readOutbound(); out != null; out = socket.readOutbound()) {
            written.append(out.toString(charset));
            out.release();
        }
        return written.toString();
    }

    /** Runs the pending tasks, and then the timers that expire within this time. */
    void advanceTime(Duration time) {
        socket.runPendingTasks();
        socket.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        socket.runScheduledPendingTasks();
    }

    @Override
    public void close() {
        socket.finishAndReleaseAll();
    }
}
