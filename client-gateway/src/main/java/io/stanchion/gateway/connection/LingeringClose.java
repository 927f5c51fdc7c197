package io.stanchion.gateway.connection;

import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.websocket.FrameWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes a socket so that the client can still read what was written. If a socket with unread input is closed, the kernel sends a reset,
 * and the client may then lose the -ERR that explains why. So this node first shuts down only its output, and closes the socket when the
 * client has done the same, or after a timeout. Owned by the connection's event loop.
 */
public final class LingeringClose {
    private static final long LINGER_MILLIS = 1000;
    private static final long PARTING_MILLIS = 2000;

    private final Channel socket;
    private boolean inputEnded;
    private @Nullable Future<?> timeLimit;

    public LingeringClose(Channel socket) {
        this.socket = socket;
    }

    /** Closes after an error or a shutdown. Input that still arrives is ignored. */
    public void close(CloseReason reason) {
        endFrames(reason, () -> {
            if (reason == CloseReason.SERVER_SHUTDOWN) {
                abort();
            } else {
                endOutput(LINGER_MILLIS, () -> false);
                socket.config().setAutoRead(true); // the end of the input is seen only while the socket is read
            }
        });
    }

    /**
     * Closes when the client has closed. Input that arrives until then is still read and executed.
     *
     * @param wasThrottled whether input has had to wait since the last call. The timeout then starts again
     */
    void awaitClient(BooleanSupplier wasThrottled) {
        endFrames(CloseReason.SERVER_SHUTDOWN, () -> endOutput(PARTING_MILLIS, wasThrottled));
    }

    /**
     * Sends a WebSocket client the close frame, with the reason, and then runs {@code next}. It waits until the frame is written, because
     * Netty drops unwritten bytes when the output ends.
     */
    private void endFrames(CloseReason reason, Runnable next) {
        Future<?> written = FrameWriter.end(socket, webSocketStatus(reason), reason.text());
        if (written.isDone()) {
            next.run();
            return;
        }
        Future<?> limit = socket.eventLoop().schedule(this::abort, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        written.addListener(done -> {
            limit.cancel(false);
            next.run();
        });
    }

    /** The status code of the close frame (RFC 6455, 7.4.1). */
    private static int webSocketStatus(CloseReason reason) {
        return switch (reason) {
            case CLIENT_CLOSED -> 1000;
            case SERVER_SHUTDOWN, STALE_CONNECTION, READ_ERROR, WRITE_ERROR -> 1001;
            case PROTOCOL_VIOLATION, BAD_PROTOCOL_VERSION, NO_RESPONDERS_REQUIRES_HEADERS -> 1002;
            case PAYLOAD_EXCEEDED -> 1009;
            default -> 1008;
        };
    }

    private void endOutput(long limitMillis, BooleanSupplier needsMoreTime) {
        if (inputEnded || !(socket instanceof DuplexChannel duplex)) {
            abort();
            return;
        }
        SslHandler tls = socket.pipeline().get(SslHandler.class);
        if (tls != null && tls.handshakeFuture().isSuccess()) {
            tls.closeOutbound().addListener(told -> duplex.shutdownOutput()); // TLS is closed before TCP
        } else {
            var unused = duplex.shutdownOutput();
        }
        abortAfter(limitMillis, needsMoreTime);
    }

    private void abortAfter(long millis, BooleanSupplier needsMoreTime) {
        Runnable check = () -> {
            if (socket.isOpen() && needsMoreTime.getAsBoolean()) {
                abortAfter(millis, needsMoreTime);
            } else {
                abort();
            }
        };
        timeLimit = socket.eventLoop().schedule(check, millis, TimeUnit.MILLISECONDS);
    }

    public void onInputEnded() {
        inputEnded = true;
        if (timeLimit != null) {
            abort();
        }
    }

    public void abort() {
        var unused = socket.close();
    }

    public void onClosed() {
        if (timeLimit != null) {
            timeLimit.cancel(false);
        }
    }
}
