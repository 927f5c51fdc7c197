package io.stanchion.gateway.stan.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionPatternsTest {
    private static PartitionPatterns set(String patterns) {
        return patterns.isEmpty() ? PartitionPatterns.EMPTY : PartitionPatterns.of(List.of(patterns.split(" ")));
    }

    @ParameterizedTest
    @CsvSource({
        "a, a, a",
        "a, b, ''",
        "a.>, a, ''",
        "a.*, a.b.c, ''",
        "a.>, a.b a.*.c b.c, a.b a.*.c",
        "a.*, *.b, a.b",
        "a.>, *.*.c, a.*.c",
        "*.b.>, a.>, a.b.>",
        "a.* b.*, *.c, a.c b.c"
    })
    void shouldFindTheCommonChannelsInBothDirections(String first, String second, String common) {
        assertThat(set(first).intersect(set(second))).isEqualTo(set(common));
        assertThat(set(second).intersect(set(first))).isEqualTo(set(common));
    }

    @Test
    void shouldLeaveOutPatternsThatOthersCover() {
        assertThat(set("a.b a.* a.> a.> a")).hasToString("[a, a.>]");
    }

    @Test
    void shouldSplitAListThatExceedsThePayloadLimit() {
        PartitionPatterns channels = PartitionPatterns.of(
                IntStream.range(0, 50).mapToObj(i -> "x".repeat(300) + i).toList());
        List<Subject> received = new ArrayList<>();

        for (OverlapCheckMessage request : OverlapCheckMessage.requests("me", channels, true, 1_000)) {
            byte[] sent = request.toByteArray();
            assertThat(sent.length).isLessThanOrEqualTo(1_000);
            received.addAll(
                    OverlapCheckMessage.parse(new Message(Subject.of("s"), null, 0, Unpooled.wrappedBuffer(sent)))
                            .patterns());
        }

        assertThat(received).isEqualTo(channels.patterns());
    }
}
