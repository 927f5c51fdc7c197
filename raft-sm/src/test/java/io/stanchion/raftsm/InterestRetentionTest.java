package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.effect.Effect;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The work of an interest stream that has a consumer for each device. */
class InterestRetentionTest {
    private final StreamLog log = new StreamLog(new SplittableRandom(1));

    @BeforeEach
    void createStream() {
        log.apply(StreamLog.command(StreamCommand.newBuilder()
                .setCreate(StreamLog.streamConfig().setRetention(StreamConfig.Retention.INTEREST))));
    }

    private void put(String name, List<String> filters) {
        ConsumerConfig.Builder config = ConsumerConfig.newBuilder()
                .setDurableName(name)
                .addAllFilterSubjects(filters)
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                .setDeliverPolicy(ConsumerConfig.DeliverPolicy.DELIVER_NEW);
        assertThat(log.apply(StreamLog.put(name, config)).reply().getConsumer().getCreated())
                .isTrue();
    }

    private static List<String> subjects(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    @Test
    void shouldNotChargeAMessageForTheConsumersOfOtherSubjects() {
        for (int i = 0; i < 100; i++) {
            put("device" + i, subjects("s.device" + i + ".", 4));
        }

        log.publish(subjects("s.other.", 1_000));

        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldNotExamineTheBacklogOfOthersWhenAConsumerIsResetOrDeleted() {
        put("offline", subjects("s.backlog.", 1_000));
        for (int i = 0; i < 1_000; i += 50) {
            log.publish(subjects("s.backlog.", 1_000).subList(i, i + 50));
        }
        put("device", List.of("s.device"));
        log.publish(List.of("s.device"));

        assertThat(log.apply(StreamLog.reset("device", 0)).effects())
                .noneMatch(effect -> effect instanceof Effect.TrimUnfinished);
        assertThat(log.content().messages()).isEqualTo(1_001);

        log.apply(StreamLog.delete("device"));
        assertThat(log.content().messages()).isEqualTo(1_000);
    }

    private void updateTo(StreamConfig.Retention retention) {
        log.apply(StreamLog.command(
                StreamCommand.newBuilder().setUpdate(StreamLog.streamConfig().setRetention(retention))));
    }

    @Test
    void shouldKeepEarlierMessagesWithoutAConsumerAfterAnUpdateUntilTheLastConsumerIsDeleted() {
        updateTo(StreamConfig.Retention.LIMITS);
        log.publish(List.of("s.passed", "s.unclaimed"));
        put("first", List.of("s.passed"));
        put("second", List.of("s.passed"));
        updateTo(StreamConfig.Retention.INTEREST);
        log.publish(List.of("s.unclaimed"));
        log.apply(StreamLog.delete("second"));

        assertThat(log.content().messages()).isOne();
        assertThat(log.content().first()).isEqualTo(2);

        log.apply(StreamLog.delete("first"));
        assertThat(log.content().messages()).isZero();
    }
}
