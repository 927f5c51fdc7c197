package io.stanchion.gateway.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Frames give the same bytes and the same end, however they are split into reads, and cause no exception. */
class FramesFuzzTest extends FuzzTarget {
    private static final HandshakeSettings RULES =
            new HandshakeSettings(false, List.of(), true, 2_000, HandshakeSettings.Cookies.NONE, Map.of());

    private record Outcome(String received, List<Object> events) {}

    @Override
    protected List<byte[]> seeds() {
        return List.of(
                WebSocketClient.frame(0x82, "PUB a 300\r\n" + "0123456789".repeat(30) + "\r\n"),
                WebSocketClient.frame(
                        0xC2, WebSocketClient.deflated("PING\r\n".repeat(50).getBytes(ISO_8859_1))),
                "\001\002PI\211\001?\000\000\200\004NG\r\n\210\002\003\350".getBytes(ISO_8859_1),
                "\202\177\000\000\000\000\000\000\000\002hi\102\002\312\000\200\003\310\004\000".getBytes(ISO_8859_1));
    }

    @Override
    protected void check(byte[] input, Path scratch) throws Exception {
        Outcome whole = read(input, input.length);
        Outcome split = read(input, 3);

        assertThat(split.events()).isEqualTo(whole.events());
        if (whole.events().contains(new FrameViolation("invalid compressed data"))) {
            assertThat(split.received()).startsWith(whole.received()); // the rest of the malformed read is dropped
        } else {
            assertThat(split.received()).isEqualTo(whole.received());
        }
    }

    private static Outcome read(byte[] input, int readBytes) throws Exception {
        try (WebSocketClient client = WebSocketClient.connected(
                RULES, "Sec-WebSocket-Extensions: permessage-deflate", HandshakeResult.NO_MASKING + ": true")) {
            for (int at = 0; at < input.length; at += readBytes) {
                client.say(Arrays.copyOfRange(input, at, Math.min(at + readBytes, input.length)));
            }
            return new Outcome(
                    client.received(),
                    client.events().stream()
                            .filter(event -> event != InflationBurstEvent.INSTANCE)
                            .toList());
        }
    }
}
