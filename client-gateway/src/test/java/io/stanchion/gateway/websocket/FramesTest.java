package io.stanchion.gateway.websocket;

import static io.stanchion.gateway.websocket.WebSocketClient.deflated;
import static io.stanchion.gateway.websocket.WebSocketClient.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.stanchion.gateway.connection.InboundTimeSliceHandler;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.websocket.HandshakeSettings.Cookies;
import io.stanchion.testkit.SeededTest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Decoding of a client's frames, and encoding of the server's frames. */
class FramesTest {
    private static final int LAST = 0x80;
    private static final int COMPRESSED = 0x40;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final HandshakeSettings COMPRESSING =
            new HandshakeSettings(false, List.of(), true, 2_000, Cookies.NONE, Map.of());

    private static WebSocketClient connected() throws Exception {
        return WebSocketClient.connected(HandshakeSettings.DEFAULTS);
    }

    private static WebSocketClient compressing() throws Exception {
        return WebSocketClient.connected(COMPRESSING, "Sec-WebSocket-Extensions: permessage-deflate");
    }

    @Test
    void shouldReadFramesHoweverTheyAreCut() throws Exception {
        String text = "PUB a 300\r\n" + "0123456789".repeat(30) + "\r\n";
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        frames.writeBytes(frame(TEXT, text.substring(0, 7)));
        frames.writeBytes(frame(LAST | PING, "?"));
        frames.writeBytes(frame(0, ""));
        frames.writeBytes(frame(LAST, text.substring(7)));
        frames.writeBytes(frame(LAST | BINARY, "PING\r\n"));
        byte[] all = frames.toByteArray();
        for (int cut = 1; cut < all.length; cut++) {
            try (WebSocketClient client = connected()) {
                String answers = client.say(Arrays.copyOfRange(all, 0, cut))
                        + client.say(Arrays.copyOfRange(all, cut, all.length));

                assertThat(client.received()).isEqualTo(text + "PING\r\n");
                assertThat(answers).isEqualTo("\u008A\u0001?");
            }
        }
    }

    /** Frames are handled piece by piece, so a frame may be larger than the memory. */
    @Test
    void shouldPassOnTheBeginningOfAnEndlessFrame() throws Exception {
        try (WebSocketClient client = connected()) {
            client.say(new byte[] {(byte) (LAST | BINARY), (byte) 0xFF, 0x7F, -1, -1, -1, -1, -1, -1, -1, 0, 0, 0, 0});
            client.say("PING\r\nPIN".getBytes(StandardCharsets.US_ASCII));

            assertThat(client.received()).isEqualTo("PING\r\nPIN");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            82 00 | mask bit missing
            A2 80 | unknown extension bit
            C2 80 | unknown extension bit
            83 80 00 00 00 00 | unknown opcode 3
            8B 80 00 00 00 00 | unknown opcode 11
            80 80 00 00 00 00 | invalid continuation frame
            02 80 00 00 00 00 82 80 00 00 00 00 | new message started before final frame for previous message was received
            09 80 | control frame does not have final bit set
            89 FE | control frame length bigger than maximum allowed of 125 bytes
            82 FF 80 00 00 00 00 00 00 00 00 00 00 00 | invalid length
            """)
    void shouldRefuseWhatIsNoFrame(String hex, String reason) throws Exception {
        try (WebSocketClient client = connected()) {
            client.say(HexFormat.ofDelimiter(" ").parseHex(hex));
            client.say(frame(LAST | BINARY, "PING\r\n"));

            assertThat(client.events()).containsExactly(new FrameViolation(reason));
            assertThat(client.received()).isEmpty();
            var unused = FrameWriter.end(client.socket(), 1008, "ignored");
            assertThat(client.hear()).endsWith("\u0003\u00EA" + reason); // 1002
        }
    }

    @Test
    void shouldTreatACloseFrameAsTheEndOfTheInput() throws Exception {
        try (WebSocketClient client = connected()) {
            client.say(frame(LAST | BINARY, "PING\r\n"));
            client.say(frame(LAST | CLOSE, "\u0003\u00E8bye"));
            client.say(frame(LAST | BINARY, "PING\r\n"));

            assertThat(client.received()).isEqualTo("PING\r\n");
            assertThat(client.events()).containsExactly(ChannelInputShutdownEvent.INSTANCE);
            client.socket().writeOutbound(Unpooled.copiedBuffer("PONG", StandardCharsets.US_ASCII));
            var unused = FrameWriter.end(client.socket(), 1001, "Server Shutdown");
            assertThat(client.hear()).isEqualTo("\u0082\u0004PONG\u0088\u0002\u0003\u00E8");
        }
    }

    @SeededTest
    void shouldInflateAndDeflate(long seed) throws Exception {
        byte[] noise = new byte[60_000];
        new Random(seed).nextBytes(noise);
        String text = "order ".repeat(9_000) + new String(noise, StandardCharsets.ISO_8859_1);
        byte[] compressed = deflated(text.getBytes(StandardCharsets.ISO_8859_1));
        int half = compressed.length / 2;
        try (WebSocketClient client = compressing()) {
            for (int i = 0; i < 3; i++) {
                client.say(frame(COMPRESSED | BINARY, Arrays.copyOfRange(compressed, 0, half)));
                client.say(frame(LAST, Arrays.copyOfRange(compressed, half, compressed.length)));
                client.say(frame(LAST | BINARY, "plain"));

                assertThat(client.received()).isEqualTo(text + "plain");
            }
            client.socket().writeOutbound(Unpooled.copiedBuffer("x".repeat(1_000), StandardCharsets.US_ASCII));
            String sent = client.hear();
            assertThat(sent).startsWith("\u00C2").hasSizeLessThan(30);
            byte[] payload = sent.substring(2).getBytes(StandardCharsets.ISO_8859_1);
            client.say(frame(LAST | COMPRESSED | BINARY, payload));
            assertThat(client.received()).isEqualTo("x".repeat(1_000));
        }
    }

    /** Otherwise a client that is not logged in yet could make the server keep a thousand times what it sends. */
    @Test
    void shouldNotInflateMuchAtATime() throws Exception {
        try (MessageInflater messageInflater = new MessageInflater()) {
            ByteBuf compressed = Unpooled.wrappedBuffer(deflated(new byte[4 << 20]));
            ByteBuf piece = messageInflater.inflate(compressed);

            assertThat(piece.readableBytes()).isBetween(1, 64 << 10);
            assertThat(compressed.isReadable()).isTrue();
            piece.release();
        }
    }

    @Test
    void shouldPassOnWhatHasArrivedWhenTheConnectionIsLost() throws Exception {
        try (WebSocketClient client = connected()) {
            client.socket().config().setAutoRead(false);
            client.say(frame(LAST | BINARY, "PUB a 0\r\n\r\n"));
            assertThat(client.received()).isEmpty();

            client.socket().close().syncUninterruptibly();

            assertThat(client.received()).isEqualTo("PUB a 0\r\n\r\n");
        }
    }

    /** The example of RFC 7692, 7.2.3.4. */
    @Test
    void shouldReadAMessageThatEndsItsDeflateStream() throws Exception {
        byte[] hello = HexFormat.of().parseHex("f348cdc9c9070000");
        try (WebSocketClient client = compressing()) {
            client.say(frame(LAST | COMPRESSED | BINARY, hello));
            client.say(frame(LAST | COMPRESSED | BINARY, hello));

            assertThat(client.received()).isEqualTo("HelloHello");
        }
    }

    @Test
    void shouldRefuseCorruptCompression() throws Exception {
        try (WebSocketClient client = compressing()) {
            client.say(frame(LAST | COMPRESSED | BINARY, "\u00FF\u00FF\u00FF"));

            assertThat(client.events()).containsExactly(new FrameViolation("invalid compressed data"));
        }
    }

    /** A megabyte of zeros in a kilobyte: if a password is being checked, all of it would have to be kept. */
    @Test
    void shouldNotInflateWhileTheClientIsNotRead() throws Exception {
        byte[] bomb = deflated(new byte[4 << 20]);
        try (WebSocketClient client = compressing()) {
            client.socket().config().setAutoRead(false);
            client.say(frame(LAST | COMPRESSED | BINARY, bomb));
            client.socket().pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            assertThat(client.received()).isEmpty();
            assertThat(client.events()).isEmpty();

            client.socket().config().setAutoRead(true);
            client.hear();
            assertThat(client.received()).hasSize(4 << 20);
            assertThat(client.events())
                    .contains(
                            InflationBurstEvent.INSTANCE) // so that the connection pauses, and other clients are served
                    .endsWith(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Test
    void shouldDecodeInTurnsAndReportTheEndOfTheInputLast() throws Exception {
        EmbeddedChannel loop = new EmbeddedChannel();
        AtomicLong nanos = new AtomicLong();
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        for (int i = 0; i < 5_000; i++) {
            input.writeBytes(frame(LAST | BINARY, ""));
        }
        input.writeBytes(frame(LAST | BINARY, "last"));
        try (WebSocketClient client = connected()) {
            EmbeddedChannel socket = client.socket();
            InboundTimeSliceHandler.addTo(
                    socket,
                    new TimeSliceScheduler(
                            loop.eventLoop(), () -> nanos.addAndGet(TimeSliceScheduler.TURN_NANOS / 100)));
            InboundTimeSliceHandler queue = socket.pipeline().get(InboundTimeSliceHandler.class);
            InboundTimeSliceHandler.takeOver(socket, () -> socket.config().setAutoRead(!queue.isWaiting()));

            client.say(input.toByteArray());
            socket.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            assertThat(socket.config().isAutoRead()).isFalse();
            assertThat(client.received()).isEmpty();

            for (int turn = 0; turn < 1_000 && client.events().isEmpty(); turn++) {
                loop.runPendingTasks();
            }
            assertThat(client.received()).isEqualTo("last");
            assertThat(client.events()).containsExactly(ChannelInputShutdownEvent.INSTANCE);
            assertThat(queue.queuedBytes()).isZero();
        }
    }
}
