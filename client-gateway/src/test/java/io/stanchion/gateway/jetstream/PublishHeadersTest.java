package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.testkit.SeededTest;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

class PublishHeadersTest {
    private static final List<String> PIECES = List.of(
            "\r\n",
            "\r\n",
            "\r",
            "\n",
            "Nats-Msg-Id:",
            "\r\nNats-Msg-Id:",
            "nats-msg-id:",
            "Nats-",
            ":",
            " ",
            "\t",
            "a",
            "\u00ff");

    @SeededTest
    void shouldObeyTheFirstMessageIdThatTheHeaderBlockHas(long seed) throws ApiException {
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            HeaderBlock block = new HeaderBlock(
                    random.ints(12, 0, PIECES.size()).mapToObj(PIECES::get).collect(Collectors.joining()));
            byte[] bytes = block.toByteArray();
            Message message = new Message(Subject.of("a"), null, bytes.length, Unpooled.wrappedBuffer(bytes));

            PublishConditions.Builder conditions = PublishHeaders.read(message, StreamConfig.getDefaultInstance());

            assertThat(conditions == null ? "" : conditions.getMessageId().toStringUtf8())
                    .as("%s", block)
                    .isEqualTo(block.text("Nats-Msg-Id"));
        }
    }
}
