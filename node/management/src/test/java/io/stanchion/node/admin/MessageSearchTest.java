package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.SearchRequest;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.row.ClockSteps;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.store.MessageReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches in a channel in which message N was stored at millisecond N, and every seventh message has a word. */
class MessageSearchTest {
    private String padding = "";

    private final MessageReader reader = (id, first, last, sink) -> LongStream.rangeClosed(first, last)
            .forEach(sequence -> sink.onMessage(sequence, TimeUnit.MILLISECONDS.toNanos(sequence), record(sequence)));

    private ByteString record(long sequence) {
        return MsgProto.newBuilder()
                .setData(ByteString.copyFromUtf8((sequence % 7 == 0 ? "a Needle." : "needles") + padding))
                .build()
                .toByteString();
    }

    private MessageSource channel(long last, SequenceRanges deleted) {
        return new MessageSource.OfChannel(
                new ChannelStatus(
                        1,
                        "orders",
                        0,
                        0,
                        1,
                        last,
                        0,
                        0,
                        ChannelLimits.NONE,
                        OwnLimitsProto.getDefaultInstance(),
                        deleted,
                        ClockSteps.NONE,
                        ""),
                reader);
    }

    private List<Long> allPages(MessageSource source, SearchRequest.Builder search, int count, boolean isTimeOver) {
        List<Long> found = new ArrayList<>();
        AdminReply.Builder page = AdminReply.newBuilder();
        do {
            new MessageSearch(search.build(), source, reader).run(count, () -> isTimeOver, page.clear());
            assertThat(page.getMessagesCount()).isLessThanOrEqualTo(isTimeOver ? 1 : count);
            assertThat(page.build().getSerializedSize()).isLessThan(5 << 20);
            page.getMessagesList().forEach(message -> found.add(message.getSequence()));
            if (search.getOldestFirst()) {
                search.setFrom(page.getNextSequence());
            } else {
                search.setTo(page.getNextSequence());
            }
        } while (page.getNextSequence() != 0);
        return found;
    }

    @ParameterizedTest
    @CsvSource({
        "true, 3, false",
        "false, 3, false",
        "true, 999, false",
        "false, 999, false",
        "true, 9, true",
        "false, 9, true"
    })
    void shouldFindEachMatchOnceHoweverAPageEnds(boolean isOldestFirst, int count, boolean isTimeOver) {
        SearchRequest.Builder search = SearchRequest.newBuilder()
                .setText("NEEDLE.")
                .setSinceTimeMillis(14)
                .setBeforeTimeMillis(1_400)
                .setOldestFirst(isOldestFirst);

        assertThat(allPages(channel(1_500, SequenceRanges.of(700, 800)), search, count, isTimeOver))
                .isEqualTo(LongStream.range(14, 1_400)
                        .filter(sequence -> sequence % 7 == 0 && (sequence < 700 || sequence > 800))
                        .boxed()
                        .sorted(Comparator.comparingLong(sequence -> isOldestFirst ? sequence : -sequence))
                        .toList());
    }

    @Test
    void shouldCrossAGapOfAnyLength() {
        long last = 1L << 40;

        assertThat(allPages(channel(last, SequenceRanges.of(3, last - 1)), SearchRequest.newBuilder(), 10, false))
                .containsExactly(last, 2L, 1L);
    }

    @Test
    void shouldLimitTheBytesOfAPageWithoutLosingAMessage() {
        padding = "x".repeat(900_000);

        assertThat(allPages(
                        channel(16, SequenceRanges.EMPTY),
                        SearchRequest.newBuilder().setText("needle"),
                        99,
                        false))
                .hasSize(16)
                .doesNotHaveDuplicates();
    }
}
