package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.ResentLetter;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import org.junit.jupiter.api.Test;

/** The headers of a dead letter of JetStream, and of the copy that a resend makes. */
class StreamDeadLetterTest {
    private static final ExhaustedMessage.OfStream ORIGIN =
            new ExhaustedMessage.OfStream("A", "S", "", "dead.S.C", true, "bad\r\nNats-Rollup: all", "");

    private static ByteString message(String headers) {
        return StreamRecordCursor.of(
                ByteString.copyFromUtf8("s.a"),
                ByteString.copyFromUtf8("NATS/1.0\r\n" + headers + "\r\n"),
                ByteString.copyFromUtf8("x"));
    }

    private static ByteString letterOf(ByteString record) {
        return RunRecordCursor.first(new StreamDeadLetter(record, null)
                .toLetter(new ExhaustedMessage(1, "C", "", 1, 9, "", 17, 3, ORIGIN), ORIGIN, 5));
    }

    private static String headersOf(ByteString record) {
        return StreamRecordCursor.parse(record).headers().toStringUtf8();
    }

    @Test
    void shouldHaveNoHeaderThatAStreamObeysOrThatAClientHasForged() {
        ByteString letter =
                letterOf(message("Nats-Msg-Id: 7\r\nNats-TTL: 1s\r\nStanchion-Dead-Consumer: other\r\nTrace: t\r\n"));
        StreamDeadLetter parsed = new StreamDeadLetter(letter, null);

        assertThat(headersOf(letter))
                .doesNotContain("\nNats-", "other")
                .contains("Trace: t", "Stanchion-Original-Nats-Msg-Id: 7");
        assertThat(parsed.isOf("S", "C")).isTrue();
        assertThat(parsed.isOf("S", "other")).isFalse();
        assertThat(parsed.origin().build())
                .isEqualTo(ResentLetter.newBuilder()
                        .setSequence(17)
                        .setTimeNanos(5)
                        .setSubject(ByteString.copyFromUtf8("s.a"))
                        .build());
        assertThat(parsed.toCopy())
                .isEqualTo(RunRecordCursor.of(
                        message("Nats-Msg-Id: 7\r\nStanchion-Original-Nats-TTL: 1s\r\nTrace: t\r\n")));
    }

    @Test
    void shouldEndALoop() {
        ByteString record = message("");
        for (int i = 1; i <= StreamDeadLetter.HOPS_MAX; i++) {
            record = letterOf(record);
            assertThat(headersOf(record)).contains("Hops: " + i);
        }
        assertThat(letterOf(record).size()).isZero();
    }

    @Test
    void shouldDropHeadersThatDoNotFit() {
        assertThat(headersOf(letterOf(message("Nats-A: 1\r\n".repeat(5_000)))))
                .hasSizeLessThan(65_536)
                .contains("Dropped-Headers");
    }
}
