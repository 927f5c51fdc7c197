package io.stanchion.gateway.connection;

import static io.stanchion.testkit.RawMqttClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The packets do not depend on how the input is split or paused, no buffer leaks, and no input disturbs the next client of the shared decoder. */
class MqttParserFuzzTest extends FuzzTarget {
    private static final byte[] CONNECT = encode(0x10, "MQTT", 0x4c6, 60, "id", "will", "gone", "user", "password");

    @Override
    protected List<byte[]> seeds() {
        return Stream.of(
                        encode(0x30, "a/b", new byte[200]),
                        encode(0x3d, "a", 1),
                        encode(0x82, 1, "a/#", new byte[] {1}),
                        encode(0xa2, 1, "+"),
                        encode(0x62, 1),
                        encode(0xc0),
                        encode(0xc0, 0xc000),
                        encode(0x40),
                        encode(0x40, 1, 2, 3),
                        encode(0x32, 500),
                        encode(0xf0),
                        CONNECT)
                .map(packet -> ByteBufUtil.getBytes(Unpooled.wrappedBuffer(CONNECT, packet, encode(0xe0))))
                .toList();
    }

    @Override
    protected void check(byte[] input, Path scratch) {
        assertThat(parse(input, 1)).isEqualTo(parse(input, Math.max(1, input.length)));
        assertThat(parse(CONNECT, CONNECT.length)).containsExactly("CONNECT " + CONNECT.length);
    }

    private static List<String> parse(byte[] input, int pieceBytes) {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
        Postponing sink = new Postponing();
        try (MqttParser parser = new MqttParser(allocator)) {
            parser.limit(1024);
            for (int at = 0; at < input.length; at += pieceBytes) {
                ByteBuf piece = allocator.buffer().writeBytes(input, at, Math.min(pieceBytes, input.length - at));
                parser.feed(piece, sink);
                piece.release();
                while (sink.isWaiting) {
                    parser.resume(sink);
                }
            }
        }
        assertThat(allocator.metric().usedHeapMemory()).isZero();
        return sink.events;
    }

    /** Takes each packet after CONNECT at the second attempt. */
    private static final class Postponing implements MqttParser.Sink {
        final List<String> events = new ArrayList<>();
        boolean isWaiting;

        @Override
        public boolean tryExecute(MqttMessage packet, int packetBytes) {
            isWaiting = !isWaiting && !events.isEmpty();
            return !isWaiting && events.add(packet.fixedHeader().messageType() + " " + packetBytes);
        }

        @Override
        public void onViolation(String details, CloseReason reason) {
            assertThat(isWaiting).isFalse();
            events.add(details);
        }
    }
}
