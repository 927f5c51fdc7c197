package io.stanchion.gateway.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.security.ClientErrorLogger;
import io.stanchion.limit.LimitCounters;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Deflater;

/** An embedded client of the WebSocket handlers, with a stub instead of the NATS connection behind them. */
final class WebSocketClient implements AutoCloseable {
    static final String REQUEST = """
            GET / HTTP/1.1
            Host: nats.example:8080
            Upgrade: websocket
            Connection: keep-alive, Upgrade
            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
            Sec-WebSocket-Version: 13
            """;
    private static final byte[] MASK = {(byte) 0x8D, 0x11, (byte) 0xF2, 0x37};

    private final EmbeddedChannel socket = new EmbeddedChannel(false, false);
    private final StringBuilder received = new StringBuilder();
    private final List<Object> events = new ArrayList<>();
    private UpgradeClientInfo upgradeRequest;

    private final class Receiver extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            received.append(bytes.toString(StandardCharsets.ISO_8859_1));
            bytes.release();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            events.add(event);
        }
    }

    WebSocketClient(HandshakeSettings rules) throws Exception {
        socket.register();
        socket.freezeTime(); // before the handshake starts its timer
        WebSocketUpgradeHandler.addTo(
                socket.pipeline(), rules, 0, new ClientErrorLogger(mistake -> {}), new LimitCounters(), known -> {
                    if (known.protocol() != UpgradeClientInfo.Protocol.NATS) {
                        return null;
                    }
                    upgradeRequest = known;
                    return new Receiver();
                });
        socket.pipeline().fireChannelActive();
    }

    static WebSocketClient connected(HandshakeSettings rules, String... headers) throws Exception {
        WebSocketClient client = new WebSocketClient(rules);
        client.request(REQUEST, headers);
        return client;
    }

    /** Returns the response, with its lines separated by LF. */
    String request(String request, String... headers) {
        String lines = request + String.join("\n", headers) + (headers.length > 0 ? "\n\n" : "\n");
        return say(lines.replace("\n", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns what the server has sent since the last call. */
    String say(byte[] bytes) {
        socket.writeInbound(Unpooled.copiedBuffer(bytes));
        return hear();
    }

    String hear() {
        socket.runPendingTasks();
        StringBuilder said = new StringBuilder();
        for (ByteBuf out = socket.readOutbound(); out != null; out = socket.readOutbound()) {
            said.append(out.toString(StandardCharsets.ISO_8859_1));
            out.release();
        }
        return said.toString().replace("\r\n", "\n");
    }

    /** @param first the first byte of the frame: its flags and its opcode */
    static byte[] frame(int first, byte[] payload) {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.write(first);
        if (payload.length < 126) {
            frame.write(0x80 | payload.length);
        } else {
            frame.write(0x80 | 126);
            frame.write(payload.length >> 8);
            frame.write(payload.length);
        }
        frame.writeBytes(MASK);
        for (int i = 0; i < payload.length; i++) {
            frame.write(payload[i] ^ MASK[i % 4]);
        }
        return frame.toByteArray();
    }

    static byte[] frame(int first, String payload) {
        return frame(first, payload.getBytes(StandardCharsets.ISO_8859_1));
    }

    static byte[] deflated(byte[] bytes) {
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        deflater.setInput(bytes);
        byte[] out = new byte[bytes.length + 64];
        int length = deflater.deflate(out, 0, out.length, Deflater.SYNC_FLUSH);
        deflater.end();
        return Arrays.copyOf(out, length - 4);
    }

    /** What has arrived behind the handlers. */
    String received() {
        String all = received.toString();
        received.setLength(0);
        return all;
    }

    List<Object> events() {
        return events;
    }

    UpgradeClientInfo upgradeRequest() {
        return upgradeRequest;
    }

    EmbeddedChannel socket() {
        return socket;
    }

    @Override
    public void close() {
        socket.finishAndReleaseAll();
    }
}
