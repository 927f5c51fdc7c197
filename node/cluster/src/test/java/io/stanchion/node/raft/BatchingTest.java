package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What goes into one batch, and when it is sent. */
class BatchingTest extends LogFixture {
    @Test
    void shouldNumberTheBatchesOfAnIncarnationFromOne() {
        publish("a");
        turn();
        publish("b");
        turn();

        assertThat(leader.attempts)
                .extracting(attempt -> attempt.batch)
                .extracting(Batch::getGateway, Batch::getIncarnation, Batch::getNumber)
                .containsExactly(tuple("a", 4L, 1L), tuple("a", 4L, 2L));
    }

    @Test
    void shouldCollectWhatComesWhileAsManyBatchesAreInFlightAsMayBe() {
        for (int i = 0; i < 3; i++) {
            publish("single");
            turn();
        }
        publish("d");
        publish("e");
        turn();
        assertThat(leader.open()).hasSize(3);

        leader.attempts.get(0).applyAndAnswer();
        turn();
        assertThat(leader.numbers()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(Commands.texts(leader.last().batch.getCommands(0).getAppend().getRecords()))
                .containsExactly("d", "e");
    }

    @Test
    void shouldNotSendASmallBatchWhileAnotherIsInFlight() {
        log = newLog(new BatchSettings(1_000, 20, 3, 500, 10_000, 25_000, false, 32 << 20));
        publish("a");
        turn();
        publish("b");
        publish("c");
        turn();
        assertThat(leader.numbers()).containsExactly(1L);

        leader.attempts.get(0).applyAndAnswer();
        turn();
        assertThat(leader.numbers()).containsExactly(1L, 2L);
        assertThat(Commands.texts(leader.last().batch.getCommands(0).getAppend().getRecords()))
                .containsExactly("b", "c");

        publish("x".repeat(600));
        turn();
        assertThat(leader.numbers()).as("a large one need not wait").containsExactly(1L, 2L, 3L);
    }

    /** Ratis would make the leader step down, and the log would send the entry to the next one. */
    @Test
    void shouldRefuseWorkThatDoesNotFitIntoAnEntry() {
        List<ReplyProto> replies = new ArrayList<>();
        CommandProto large = CommandProto.newBuilder()
                .setAppend(AppendProto.newBuilder().setRecords(ByteString.copyFrom(new byte[4 << 20])))
                .build();
        log.append("orders", large, replies::add);
        turn();

        assertThat(leader.attempts).isEmpty();
        assertThat(log.bufferedBytes()).isZero();
        assertThat(replies).extracting(reply -> reply.getRefusal().getCode()).containsExactly(Refusal.Code.TOO_LARGE);
    }

    @Test
    void shouldLetACommandThatCanWaitTravelWithTheNextPublish() {
        log.appendWithNextBatch(ReplicatedLog.NO_CHANNEL, Commands.openSession("me"), reply -> {});
        turn();
        assertThat(leader.attempts).isEmpty();

        publish("a");
        turn();
        assertThat(leader.last().batch.getCommandsList())
                .extracting(CommandProto::getCommandCase)
                .containsExactly(CommandProto.CommandCase.OPEN_SESSION, CommandProto.CommandCase.APPEND);
    }

    @Test
    void shouldEndTheDelayOnlyOfTheCommandsBeforeAFlush() {
        log.flush();
        log.appendWithNextBatch(ReplicatedLog.NO_CHANNEL, Commands.openSession("me"), reply -> {});
        turn();
        assertThat(leader.attempts).isEmpty();

        log.flush();
        turn();
        assertThat(leader.attempts).hasSize(1);
    }

    @Test
    void shouldSendCommandsThatCanWaitAfterAMomentIfNothingElseComes() {
        log.appendWithNextBatch(ReplicatedLog.NO_CHANNEL, Commands.openSession("me"), reply -> {});
        turn();
        log.appendWithNextBatch(ReplicatedLog.NO_CHANNEL, Commands.openSession("you"), reply -> {});
        pass(ProposalQueue.DELAY_NANOS - 1);
        assertThat(leader.attempts).isEmpty();

        pass(1);
        assertThat(leader.attempts).hasSize(1);
        assertThat(leader.last().batch.getCommandsCount()).isEqualTo(2);
    }

    @Test
    void shouldNotSendMoreBeforeTheOldestIsAnsweredThoughOthersAre() {
        List<TestPublication> all = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            all.add(publish("m"));
            turn();
        }
        List<BatchReply> replies = leader.attempts.stream()
                .map(ManualBatchSubmitter.Attempt::apply)
                .toList();
        leader.attempts.get(2).answer(replies.get(2));
        leader.attempts.get(1).answer(replies.get(1));
        turn();
        assertThat(leader.attempts).hasSize(3);
        assertThat(all)
                .as("answers keep the order")
                .allSatisfy(item -> assertThat(item.answers).isEmpty());

        leader.attempts.get(0).answer(replies.get(0));
        turn();
        assertThat(leader.attempts).hasSize(4);
        assertThat(all.subList(0, 3))
                .allSatisfy(item -> assertThat(item.answers).hasSize(1));
    }

    @Test
    void shouldCutBatchesAtTheLimitsOfItemsAndBytes() {
        for (int i = 0; i < 11; i++) {
            publish("small");
        }
        publish("x".repeat(900));
        publish("y".repeat(900));
        turn();

        assertThat(leader.attempts)
                .extracting(attempt -> Commands.texts(
                                attempt.batch.getCommands(0).getAppend().getRecords())
                        .size())
                .containsExactly(10, 1, 1);
        leader.attempts.get(0).applyAndAnswer();
        turn();
        assertThat(leader.attempts).hasSize(4);
    }
}
