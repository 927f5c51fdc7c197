package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retention beside a consumer with 1024 filters that match no message. */
final class MatchingCostTest extends JetStreamConsumerFixture {
    private static final String LONG_TOKEN = "x".repeat(4_000);

    /** The wildcards of each filter are the ones in its binary number, so all filters are compared one by one. */
    static ConsumerConfig.Builder withCostlyFilters(String name) {
        return explicit()
                .setDurableName(name)
                .addAllFilterSubjects(IntStream.range(1024, 2048)
                        .mapToObj(i ->
                                Integer.toBinaryString(i).replace("0", "b.").replace("1", "*.") + i)
                        .toList());
    }

    private void createWithCostlyFilters(Retention retention) {
        createStream(retention);
        assertThat(leader.apply(StreamLog.put("MANY", withCostlyFilters("MANY")))
                        .getConsumer()
                        .getCreated())
                .isTrue();
    }

    private static List<String> subjects(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private void sweep() {
        for (int ticks = 0; ticks < 4; ticks++) {
            leader.apply(StreamCommands.TICK);
        }
    }

    @ParameterizedTest(name = "subjects of \"{0}\": {1}")
    @CsvSource({"aa, 0", "a., 6"})
    void shouldLeaveMessagesWithManyTokensToTheSweep(String part, int left) {
        createWithCostlyFilters(Retention.INTEREST);

        publish(subjects("s." + part.repeat(28), 10).toArray(String[]::new));
        assertThat(log.content().messages()).isEqualTo(left);

        sweep();
        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldChargeLittleForFiltersWithTheirWildcardsInTheSamePlaces() {
        createStream(Retention.INTEREST);
        put(explicit().addAllFilterSubjects(subjects("s.*.f", 1024)));

        log.publish(subjects("s.a.", 1_000));
        log.publish(List.of("s.a.f7", "s.a." + LONG_TOKEN));

        assertThat(log.content().messages()).isOne();
    }

    @ParameterizedTest(name = "{0} bytes: {1}")
    @CsvSource({"3983, 0", "3984, 1"})
    void shouldKeepAMessageWhoseSubjectCostsTooMuchUntilTheFiltersAreGone(int bytes, int kept) {
        createWithCostlyFilters(Retention.INTEREST);

        publish(("s." + LONG_TOKEN).substring(0, bytes));
        sweep();
        assertThat(log.content().messages()).isEqualTo(kept);

        leader.apply(StreamLog.delete("MANY"));
        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldNotTakeSuchAMessageFromAWorkQueueWhenAnotherConsumerHasPassedIt() {
        createWithCostlyFilters(Retention.WORKQUEUE);
        put(explicit().setFilterSubject("s.*"));
        publish("s." + LONG_TOKEN, "s.c", "s.a." + LONG_TOKEN, "s.c");
        pull("i", batch(3));
        assertThat(after(0)).hasSize(3);

        ack(1); // uses up the work, so a sweep examines 2 to 4
        ack(2);
        ack(4);
        commit();
        sweep();

        assertThat(log.content().messages()).isOne();
        assertThat(log.content().first()).isEqualTo(3);
    }
}
