package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.ScheduleStep;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamSchedules;
import io.stanchion.raftsm.model.row.Digest;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A stream while the log's clock is set back and forward. The state is restored from its rows after each entry. */
class ClockStepTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final long YEAR = TimeUnit.DAYS.toNanos(365);
    private static final long START = 50 * YEAR;

    private final MemoryStore store = new MemoryStore();
    private final StreamConfig.Builder config = StreamCommands.config();
    private MachineState state = store.restore();
    private long now = START;
    private long term = 1;
    private long index;

    @Test
    void shouldStampAndFindNewMessagesByTheCorrectedClock() {
        create(config);
        publish();
        step(YEAR);
        publish();
        step(MINUTE - YEAR);
        pass(MINUTE);
        publish();
        step(HOUR);
        publish();

        assertThat(stream().info().getState().getLastTimeNanos()).isEqualTo(now);
        assertThat(List.of(START, START + 1, START + MINUTE + 1, now, now + 1))
                .map(stream().content()::firstSince)
                .containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void shouldCountTheAgeOfAMessageFromTheFutureSinceTheStep() {
        create(config.setMaxAgeNanos(HOUR));
        publish();
        step(-YEAR);
        pass(MINUTE);
        publish();

        assertThat(messagesAfter(HOUR - MINUTE - 1)).isEqualTo(2);
        assertThat(messagesAfter(1)).isEqualTo(1);
        assertThat(stream().channel().messages().clockSteps().steps()).isEmpty();
        assertThat(messagesAfter(MINUTE)).isZero();
    }

    @Test
    void shouldExpireMessagesBehindOneFromTheFutureThatNeverExpires() {
        create(config.setMaxAgeNanos(HOUR).setAllowMsgTtl(true));
        publish("Nats-TTL: never", 1);
        pass(HOUR);
        step(-YEAR);
        publish();

        assertThat(messagesAfter(HOUR - 1)).isEqualTo(2);
        assertThat(messagesAfter(1)).isEqualTo(1);
    }

    @Test
    void shouldLoseNothingIfTheStepBackWasTheMistake() {
        create(config.setMaxAgeNanos(2 * HOUR).setAllowMsgTtl(true));
        publish();
        pass(SECOND);
        publish("Nats-TTL: 1h", 1);
        step(-40 * YEAR);
        step(40 * YEAR + MINUTE);

        assertThat(stream().content().firstSince(START + 1)).isEqualTo(2);
        assertThat(messagesAfter(HOUR - MINUTE - 1)).isEqualTo(2);
        assertThat(messagesAfter(1)).isEqualTo(1);
        assertThat(messagesAfter(HOUR - SECOND)).isZero();
    }

    @Test
    void shouldEndTheTtlsOfMessagesFromTheFuture() {
        create(config.setAllowMsgTtl(true));
        publish("Nats-TTL: 1m", 40);
        step(-YEAR);

        assertThat(messagesAfter(MINUTE - 1)).isEqualTo(40);
        assertThat(messagesAfter(1)).isZero();
    }

    @Test
    void shouldPlanAScheduleAgainOnlyIfItWouldMissAPeriod() {
        create(config.setAllowMsgSchedules(true));
        publish("Nats-Schedule: @hourly", 1);
        ScheduleAdvance planned = ScheduleAdvance.newBuilder()
                .setSequence(1)
                .setDueNanos(now)
                .setNextNanos(now + HOUR)
                .build();
        apply(StreamCommands.advance(stream().channel().id(), List.of(planned), List.of()));

        step(-MINUTE);
        assertThat(new StreamSchedules(stream()).nextStep(now)).isNull();
        step(-YEAR);
        assertThat(new StreamSchedules(stream()).nextStep(now))
                .extracting(ScheduleStep::schedules)
                .isEqualTo(List.of(new ScheduleStep.Due(1, now, false)));
    }

    @Test
    void shouldKeepTheLengthOfTheDuplicateWindow() {
        create(config.setDuplicateWindowNanos(2 * MINUTE));
        CommandProto withId = StreamCommands.publish(List.of(
                Message.of("s.a", "x").with(PublishConditions.newBuilder().setMessageId(StreamCommands.utf8("id")))));
        apply(withId);
        pass(MINUTE);
        step(-YEAR);
        step(YEAR);
        step(-YEAR);
        pass(MINUTE - 1);
        apply(withId);
        assertThat(messagesAfter(1)).isEqualTo(1);
        apply(withId);
        assertThat(messagesAfter(0)).isEqualTo(2);
    }

    @Test
    void shouldKeepFewStepsAndStillExpireAllMessages() {
        create(config.setMaxAgeNanos(HOUR));
        for (int i = 0; i < 20; i++) {
            publish();
            step(-YEAR);
        }

        assertThat(stream().channel().messages().clockSteps().steps()).hasSize(8);
        assertThat(messagesAfter(HOUR - 1)).isEqualTo(20);
        assertThat(messagesAfter(1)).isZero();
    }

    @Test
    void shouldFindNewMessagesAfterACorrectionInTwoSteps() {
        create(config);
        publish();
        step(-YEAR);
        step(-HOUR);
        pass(MINUTE);
        publish();

        assertThat(stream().content().firstSince(now)).isEqualTo(2);
    }

    static IntStream seeds() {
        return IntStream.range(0, 10);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldExpireAllMessagesButTheExemptOnesAfterAnySteps(int seed) {
        Random random = new Random(seed);
        long[] steps = {11 * SECOND, MINUTE, HOUR, YEAR};
        Set<Long> exempt = new HashSet<>();
        create(config.setMaxAgeNanos(HOUR).setAllowMsgTtl(true).setAllowMsgSchedules(true));
        for (int i = 0; i < 60; i++) {
            switch (random.nextInt(9)) {
                case 0 -> step(-steps[random.nextInt(steps.length)]);
                case 1 -> step(steps[random.nextInt(steps.length)]);
                case 2 -> pass(random.nextLong(10 * MINUTE));
                case 3 -> publish("Nats-TTL: 5m", 1 + random.nextInt(3));
                case 4 -> {
                    publish("Nats-TTL: never", 1);
                    exempt.add(stream().content().last());
                }
                case 5 -> {
                    long sequence = 1 + random.nextLong(i + 1L);
                    apply(StreamCommands.deleteMessage(sequence));
                    exempt.remove(sequence);
                }
                case 6 -> publish("Nats-Schedule: @hourly", 1);
                default -> publish();
            }
        }

        assertThat(messagesAfter(HOUR + MINUTE)).isEqualTo(exempt.size());
    }

    @Test
    void shouldExpireNewMessagesAfterTheLastOneFromTheFutureHasExpired() {
        create(config.setMaxAgeNanos(HOUR).setAllowMsgTtl(true));
        publish("Nats-TTL: never", 1);
        publish();
        step(-YEAR);
        assertThat(messagesAfter(HOUR)).isEqualTo(1);
        publish();

        assertThat(messagesAfter(HOUR)).isEqualTo(1);
    }

    private void create(StreamConfig.Builder wanted) {
        apply(StreamCommands.create(wanted));
    }

    private Stream stream() {
        return state.streams().all().iterator().next();
    }

    private void publish() {
        publish("K: v", 1);
    }

    private void publish(String header, int count) {
        Message message =
                new Message("s.a", "NATS/1.0\r\n" + header + "\r\n\r\n", "x", PublishConditions.getDefaultInstance());
        apply(StreamCommands.publish(Collections.nCopies(count, message)));
    }

    private void step(long nanos) {
        term++;
        pass(nanos);
    }

    private void pass(long nanos) {
        now += nanos;
        apply(StreamCommands.TICK);
    }

    private long messagesAfter(long nanos) {
        pass(nanos);
        return stream().content().messages();
    }

    private void apply(CommandProto command) {
        index++;
        BatchApplier.apply(term, index, StreamCommands.entry(index, now, command), state);
        Digest digest = state.digest();
        store.write(state.drainChanges());
        state = store.restore();
        assertThat(state.digest()).isEqualTo(digest);
    }
}
