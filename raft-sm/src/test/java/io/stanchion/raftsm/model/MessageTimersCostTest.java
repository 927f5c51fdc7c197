package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.row.ChangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What timers cost the store. The cache is cold, because the state is restored from its rows after each entry. */
class MessageTimersCostTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private long nowNanos = SECOND;
    private long index;
    private int rowsWritten;
    private int runsWritten;

    @ParameterizedTest
    @ValueSource(ints = {1_000, 4_000})
    void shouldUseLittleMoreThanTheRowOfItsSubjectForEachTtlThatEndsWithOthers(int messages) {
        apply(StreamCommands.create(StreamCommands.config().setAllowMsgTtl(true)));
        publish(messages, i -> i == 0 ? "K: v" : "Nats-TTL: 1m");
        assertThat(rowsWritten).isLessThan(messages * 5 / 4);
        int readsBefore = store.indexReads();
        rowsWritten = 0;

        expireAllButOne();

        assertThat(store.indexReads() - readsBefore).isLessThan(messages * 5 / 4);
        assertThat(rowsWritten).isLessThan(messages * 5 / 4);
        assertThat(store.indexSeeks()).isLessThan(messages / 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 4_000})
    void shouldNotSeekForEachMessageIfTtlsEndInAnotherOrder(int messages) {
        apply(StreamCommands.create(StreamCommands.config().setAllowMsgTtl(true)));
        publish(messages, i -> i == 0 ? "K: v" : "Nats-TTL: " + (1 + i * 37 % 1_009));

        expireAllButOne();

        assertThat(store.indexSeeks()).isLessThan(messages / 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 4_000})
    void shouldNotSeekForEachMessageThatAgesBehindOneThatNeverExpires(int messages) {
        apply(StreamCommands.create(StreamCommands.config().setAllowMsgTtl(true).setMaxAgeNanos(SECOND)));
        publish(messages, i -> i == 0 ? "Nats-TTL: never" : "K: v");

        expireAllButOne();

        assertThat(store.indexSeeks()).isLessThan(messages / 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 4_000})
    void shouldStoreTheMessagesOfSchedulesThatAreDueTogetherInFewRuns(int messages) {
        apply(StreamCommands.create(StreamCommands.config().setAllowMsgSchedules(true)));
        publish(messages, i -> "Nats-Schedule: @at 1970-01-01T00:00:00Z");
        int readsBefore = store.indexReads();
        rowsWritten = 0;
        runsWritten = 0;

        for (ScheduleStep step = nextStep(); step != null; step = nextStep()) {
            List<ScheduleAdvance> advances = new ArrayList<>();
            List<Message> fired = new ArrayList<>();
            for (ScheduleStep.Due due : step.schedules()) {
                advances.add(ScheduleAdvance.newBuilder()
                        .setSequence(due.sequence())
                        .setDueNanos(due.dueNanos())
                        .setFires(true)
                        .build());
                fired.add(message(
                        "s.out", "Nats-Scheduler: s." + (due.sequence() - 1) + "\r\nNats-Schedule-Next: purge"));
            }
            apply(StreamCommands.advance(step.streamId(), advances, fired));
        }

        assertThat(stream().content().first()).isEqualTo(messages + 1L);
        assertThat(stream().content().messages()).isEqualTo(messages);
        assertThat(runsWritten).isLessThan(messages / 200);
        assertThat(store.indexReads() - readsBefore).isLessThan(messages * 5 / 4);
        assertThat(rowsWritten).isLessThan(messages * 5 / 4);
        assertThat(store.indexSeeks()).isLessThan(messages / 20);
    }

    @Test
    void shouldNotNeedTheLeaderBeforeTheTimeOfAScheduleThatFiresOnce() {
        apply(StreamCommands.create(StreamCommands.config().setAllowMsgSchedules(true)));
        publish(1, i -> "Nats-Schedule: @at 1970-01-01T01:00:00Z");

        nowNanos = HOUR - 1;
        assertThat(nextStep()).isNull();
        nowNanos = HOUR;
        assertThat(nextStep().schedules()).containsExactly(new ScheduleStep.Due(1, HOUR, true));
    }

    private @Nullable ScheduleStep nextStep() {
        return new StreamSchedules(stream()).nextStep(nowNanos);
    }

    private void expireAllButOne() {
        nowNanos += HOUR;
        for (long ticks = stream().content().messages() / 250; ticks > 0; ticks--) {
            apply(StreamCommands.TICK);
        }
        assertThat(stream().content().messages()).isOne();
    }

    private Stream stream() {
        return state.streams().all().iterator().next();
    }

    private static Message message(String subject, String headers) {
        return new Message(subject, "NATS/1.0\r\n" + headers + "\r\n\r\n", "x", PublishConditions.getDefaultInstance());
    }

    private void publish(int messages, IntFunction<String> headers) {
        apply(StreamCommands.publish(IntStream.range(0, messages)
                .mapToObj(i -> message("s." + i, headers.apply(i)))
                .toList()));
    }

    private void apply(CommandProto command) {
        index++;
        BatchApplier.apply(1, index, StreamCommands.entry(index, nowNanos, command), state);
        ChangeSet changes = state.drainChanges();
        rowsWritten += changes.index().rows().size();
        runsWritten += changes.runs().size();
        store.write(changes);
        state = store.restore();
    }
}
