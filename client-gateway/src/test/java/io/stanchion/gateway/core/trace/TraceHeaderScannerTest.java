package io.stanchion.gateway.core.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TraceHeaderScannerTest {
    @Test
    void shouldFindAHeaderAtAnyOffset() {
        String others = "Nats-Trace: \u00ff-Nats-Tr\r\n".repeat(200);
        for (int offset = 0; offset < others.length(); offset++) {
            String before = others.substring(0, offset);
            assertThat(scan(before + "\nNats-Trace-Only:1").isOnly()).isTrue();
            assertThat(scan(before)).isNull();
        }
    }

    private static TraceHeaders scan(String block) {
        byte[] bytes = block.getBytes(StandardCharsets.ISO_8859_1);
        return TraceHeaderScanner.scan(
                new Message(Subject.of("a"), null, bytes.length, Unpooled.wrappedBuffer(bytes), null, null), false);
    }
}
