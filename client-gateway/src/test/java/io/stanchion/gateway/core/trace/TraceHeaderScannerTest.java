package io.stanchion.gateway.core.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.testkit.SeededTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TraceHeaderScannerTest {
    @Test
    void shouldFindAHeaderAtAnyOffset() {
        String others = "Nats-Trace: \u00ff-Nats-Tr\r\n".repeat(200);
        for (int offset = 0; offset < others.length(); offset++) {
            String before = others.substring(0, offset);
            assertThat(scan(before + "\r\nNats-Trace-Only:1\r\nNats-Trace-Dest:d")
                            .isOnly())
                    .isTrue();
            assertThat(scan(before)).isNull();
        }
    }

    @SeededTest
    void shouldReadWhatTheHeaderBlockReads(long seed) {
        List<String> pieces = List.of(
                "\r\n",
                "\r\n",
                "\r\n",
                "\r",
                "\n",
                TraceHeaders.DESTINATION,
                TraceHeaders.ONLY + "1",
                TraceHeaders.HOP,
                "nats-trace-dest:",
                ":",
                " ",
                "\t",
                "a");
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            String filler = i % 10 == 0 ? "x".repeat(4_096 - random.nextInt(40)) : ""; // up to the end of a window
            String block = filler
                    + random.ints(12, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
            Subject destination = values(block, TraceHeaders.DESTINATION)
                    .filter(value -> !value.isEmpty())
                    .findFirst()
                    .map(Subject::of)
                    .orElse(null);
            boolean isOnly = values(block, TraceHeaders.ONLY).anyMatch("1"::equals);
            String hop = values(block, TraceHeaders.HOP).reduce("", (earlier, later) -> later);

            assertThat(scan(block))
                    .as("%s", block)
                    .isEqualTo(destination != null ? new TraceHeaders(destination, isOnly, hop, false) : null);
        }
    }

    private static Stream<String> values(String block, String head) {
        return new HeaderBlock(block)
                .lines().stream()
                        .filter(line -> line.startsWith(head))
                        .map(line -> line.substring(head.length()).replaceAll("\\A[ \t]+|[ \t]+\\z", ""));
    }

    private static TraceHeaders scan(String block) {
        byte[] bytes = block.getBytes(StandardCharsets.ISO_8859_1);
        return TraceHeaderScanner.scan(
                new Message(Subject.of("a"), null, bytes.length, Unpooled.wrappedBuffer(bytes), null, null), false);
    }
}
