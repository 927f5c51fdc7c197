package io.stanchion.gateway.link;

import io.netty.channel.Channel;
import io.stanchion.gateway.connection.ConnectionHeapCost;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.websocket.FrameReader;
import io.stanchion.gateway.websocket.FrameWriter;
import io.stanchion.gateway.websocket.WebSocketDialHandler;

/** The WebSocket beneath a leaf link, if it has one. Owned by the link's event loop. */
final class LinkWebSocket {
    /** nats-server ends a link at a compressed WebSocket message that inflates to more than its {@code max_payload}, which a spoke does not tell. */
    private static final int INFLATED_MAX_BYTES = 16 << 10;

    private final Link link;
    private final Channel socket;
    private final LinkEndpoint endpoint;
    private final boolean isUsed;

    LinkWebSocket(Link link, Channel socket, LinkEndpoint endpoint) {
        this.link = link;
        this.socket = socket;
        this.endpoint = endpoint;
        this.isUsed = endpoint instanceof LinkEndpoint.Dialled dialled
                ? dialled.url().isWebSocket()
                : socket.pipeline().get(FrameWriter.class) != null;
    }

    /** Any thread. */
    boolean isUsed() {
        return isUsed;
    }

    /** Runs {@code next} when the socket carries the NATS protocol. An accepted WebSocket has been upgraded before its link exists. */
    void afterUpgrade(Runnable next) {
        if (isUsed && endpoint instanceof LinkEndpoint.Dialled dialled) {
            new WebSocketDialHandler(dialled.settings().webSocket(), () -> link.runIfOpen(next), this::onViolation)
                    .start(
                            socket.pipeline(),
                            dialled.url().address(),
                            dialled.url().path());
        } else {
            next.run();
        }
    }

    void acceptPeerLimit(long payloadMaxBytes) {
        FrameWriter writer = socket.pipeline().get(FrameWriter.class);
        if (writer != null) {
            writer.limitCompressedMessages((int) Math.min(payloadMaxBytes, INFLATED_MAX_BYTES));
        }
    }

    void onViolation(String reason) {
        link.fail("websocket: " + reason, "", CloseReason.PROTOCOL_VIOLATION);
    }

    /** Only an established link reads in turns. A handshake is never that long, and a closed link would inflate its input just to drop it. */
    void onInflationBurst() {
        if (link.isClosed() || !link.wasEstablished()) {
            onViolation("too much compressed data before the end of the handshake");
            socket.config().setAutoRead(false);
            link.abort(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    int memoryBytes() {
        FrameWriter writer = socket.pipeline().get(FrameWriter.class);
        return writer == null ? 0 : ConnectionHeapCost.ofWebSocket(writer.mayCompress());
    }

    int bufferBytes() {
        FrameReader reader = isUsed ? socket.pipeline().get(FrameReader.class) : null;
        return reader == null ? 0 : reader.bufferBytes();
    }
}
