package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.Limit;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.TickProto;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The account {@code EVE} sends work that takes long to apply. */
class SlowAccountTest extends LogFixture {
    @BeforeEach
    void useLargeBatches() {
        log = newLog(new BatchSettings(512 << 10, 1_000, 3, 0, 4 << 20, 25_000, false, 32 << 20));
    }

    private void publishIn(String account, int count) {
        for (int i = 0; i < count; i++) {
            log.publish(new TestPublication(account + "/orders", account + "/client" + i, "x"));
        }
    }

    private static int messagesOf(CommandProto command) {
        return RunRecordCursor.count(command.getAppend().getRecords());
    }

    private int inFlightOf(String account) {
        turn();
        return leader.open().stream()
                .flatMap(attempt -> attempt.batch.getCommandsList().stream())
                .filter(command -> command.getAppend().getChannel().startsWith(account))
                .mapToInt(SlowAccountTest::messagesOf)
                .sum();
    }

    private void answerAll(int messageMicrosOfEve) {
        turn();
        for (ManualBatchSubmitter.Attempt attempt : leader.open()) {
            BatchReply.Builder reply = attempt.apply().toBuilder();
            for (CommandProto command : attempt.batch.getCommandsList()) {
                reply.addApplyMicros(messagesOf(command)
                        * (command.getAppend().getChannel().startsWith("EVE") ? messageMicrosOfEve : 5));
            }
            attempt.answer(reply.build());
        }
        turn();
    }

    @Test
    void shouldThrottleOnlyTheAccountWhoseMessagesWereSlow() {
        publishIn("ANN", 10);
        publishIn("EVE", 10);
        answerAll(30_000);

        publishIn("EVE", 5_000);
        publishIn("ANN", 5_000);

        assertThat(inFlightOf("EVE")).isEqualTo(2);
        assertThat(inFlightOf("ANN")).isEqualTo(2_998);
        assertThat(limitCounters.count(Limit.APPLY_TIME)).isPositive();
    }

    @Test
    void shouldRecoverFromOneSlowMeasurementWithinTenRoundTrips() {
        publishIn("EVE", 1);
        answerAll(1_000_000);
        publishIn("EVE", 15_000);
        assertThat(inFlightOf("EVE")).isOne();

        for (int i = 0; i < 10; i++) {
            answerAll(5);
        }

        assertThat(inFlightOf("EVE")).isEqualTo(3_000);
    }

    @Test
    void shouldPauseOnlyThePublishersOfTheStreamWhoseRepublishingIsBehind() {
        publishIn("ANN", 1);
        publishIn("EVE", 1);
        turn();
        ManualBatchSubmitter.Attempt first = leader.last();
        BatchReply.Builder reply = first.apply().toBuilder();
        for (CommandProto command : first.batch.getCommandsList()) {
            reply.addPauseMicros(command.getAppend().getChannel().startsWith("EVE") ? 1_000_000 : 0);
        }
        first.answer(reply.build());
        turn();

        publishIn("EVE", 10);
        publishIn("ANN", 10);
        for (int i = 0; i < 10; i++) {
            log.publish(new TestPublication("EVE/other", "EVE/streaming", "x"));
        }
        pass(SECOND - 1);
        assertThat(inFlightOf("ANN")).isEqualTo(10);
        assertThat(inFlightOf("EVE/other")).isEqualTo(10);
        assertThat(inFlightOf("EVE/orders")).isZero();
        assertThat(limitCounters.count(Limit.APPLY_TIME)).isPositive();

        pass(1);
        assertThat(inFlightOf("EVE/orders")).isOne();
    }

    @Test
    void shouldNotPauseRepublishedOrImportedMessages() {
        publishIn("EVE", 1);
        turn();
        ManualBatchSubmitter.Attempt first = leader.last();
        first.answer(first.apply().toBuilder().addPauseMicros(1_000_000).build());
        turn();

        publishIn("EVE", 10);
        for (int i = 0; i < 3; i++) {
            log.publish(new TestPublication("EVE/orders", StreamPublication.UNPAUSED_PREFIX + i, "x"));
        }
        pass(SECOND - 1);

        assertThat(inFlightOf("EVE/orders")).isEqualTo(3);
    }

    private void createStreams(int count) {
        StreamCommand create = StreamCommand.newBuilder()
                .setAccount("EVE")
                .setName("S")
                .setCreate(StreamConfig.newBuilder().setName("S").addSubjects("s"))
                .build();
        for (int i = 0; i < count; i++) {
            log.append("", CommandProto.newBuilder().setStream(create).build(), reply -> {});
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, 8", "60000, 1"})
    void shouldProposeNewStreamsOneAtATimeOnlyAfterSlowOnes(int micros, int proposed) {
        createStreams(1);
        turn();
        ManualBatchSubmitter.Attempt first = leader.last();
        first.answer(first.apply().toBuilder().addApplyMicros(micros).build());
        turn();

        createStreams(16);
        turn();

        assertThat(leader.open())
                .flatMap(attempt -> attempt.batch.getCommandsList())
                .hasSize(proposed);
    }

    @Test
    void shouldHoldBackABurstOfNewStreamsBeforeAnyIsMeasured() {
        createStreams(16);
        publishIn("EVE", 1);
        log.append(
                "",
                CommandProto.newBuilder()
                        .setTick(TickProto.getDefaultInstance())
                        .build(),
                reply -> {});
        turn();

        assertThat(leader.attempts).hasSize(1);
        assertThat(leader.last().batch.getCommandsList())
                .extracting(CommandProto::getCommandCase)
                .startsWith(CommandProto.CommandCase.TICK)
                .endsWith(CommandProto.CommandCase.APPEND)
                .filteredOn(CommandProto.CommandCase.STREAM::equals)
                .hasSize(8);
    }

    @ParameterizedTest
    @CsvSource({"false, 1, 10", "false, 10000, 1", "true, 1, 8"})
    void shouldHoldBackABurstOfConsumersThatAreLargeOrFullyChecked(
            boolean isFullyChecked, int filterBytes, int proposed) {
        PutConsumerProto.Builder put = PutConsumerProto.newBuilder()
                .setAccount("EVE")
                .setFullOverlapCheck(isFullyChecked)
                .setConfig(ConsumerConfig.newBuilder().setFilterSubject("x".repeat(filterBytes)));
        for (int i = 0; i < 10; i++) {
            log.append("", CommandProto.newBuilder().setPutConsumer(put).build(), reply -> {});
        }
        turn();

        assertThat(leader.attempts)
                .flatMap(attempt -> attempt.batch.getCommandsList())
                .hasSize(proposed);
    }

    @Test
    void shouldNotLetAnAccountWaitForTheTurnsOfAllClientsOfAnother() {
        publishIn("EVE", 5_000);
        publishIn("ANN", 1);

        assertThat(inFlightOf("ANN")).isOne();
    }

    @Test
    void shouldExemptAnAccountFromTheSaturationWhenItsOwnWorkHasLeftTheQueue() {
        AtomicInteger exemptions = new AtomicInteger();
        publishIn("EVE", 1);
        answerAll(30_000);
        publishIn("EVE", 8_000);
        publishIn("ANN", 4_000);
        turn();
        log.memory().onResumed(exemptions::incrementAndGet);
        assertThat(log.memory().isExempt("ANN")).isFalse();

        answerAll(30_000);

        assertThat(log.isSaturated()).isTrue();
        assertThat(log.memory().isExempt("EVE")).isFalse();
        assertThat(log.memory().isExempt("ANN")).isTrue();
        assertThat(exemptions).hasValue(1);
        assertThat(limitCounters.count(Limit.LOG_QUEUE)).isOne();
    }
}
