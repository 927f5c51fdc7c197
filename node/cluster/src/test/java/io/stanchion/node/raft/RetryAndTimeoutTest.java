package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.limit.Limit;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.ReplyProto;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What happens to work while answers, or a leader, are to be waited for. */
class RetryAndTimeoutTest extends LogFixture {
    @Test
    void shouldNotWaitForALeaderThatHangsOnceThereIsAnother() {
        publishAndTurn(3);
        log.onLeaderChanged();
        turn();
        pass(100 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 2L, 3L, 1L, 2L, 3L);
    }

    @Test
    void shouldSendEverythingUnansweredAgainWhenNothingIsInFlightAnyMore() {
        publishAndTurn(3);
        leader.attempts.get(0).fail();
        pass(SECOND);
        assertThat(leader.numbers()).as("two are on their way").containsExactly(1L, 2L, 3L);

        leader.attempts.get(1).applyAndAnswer(); // a gap
        leader.attempts.get(2).applyAndAnswer();
        turn();
        assertThat(leader.numbers()).as("not at once").hasSize(3);
        pass(20 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 2L, 3L, 1L, 2L, 3L);
    }

    @Test
    void shouldNotSendAgainWhatIsAnswered() {
        List<TestPublication> all = publishAndTurn(3);
        leader.attempts.get(0).apply();
        leader.attempts.get(1).applyAndAnswer();
        leader.attempts.get(0).fail();
        leader.attempts.get(2).fail();
        turn();
        pass(20 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 2L, 3L, 1L, 3L);

        leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        turn();
        assertThat(all).allSatisfy(item -> assertThat(item.answers).hasSize(1));
        assertThat(log.bufferedBytes()).isZero();
    }

    @Test
    void shouldTryAgainWhenNoAnswerComesAtAll() {
        TestPublication publication = publishAndTurn(1).get(0);
        pass(10 * SECOND);
        assertThat(leader.attempts).hasSize(1);
        pass(30 * MILLI);
        pass(30 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 1L);

        BatchReply reply = leader.attempts.get(1).apply();
        leader.attempts.get(0).answer(leader.attempts.get(0).apply());
        turn();
        leader.attempts.get(1).answer(reply);
        turn();
        assertThat(publication.answers).hasSize(1);
        assertThat(log.bufferedBytes()).isZero();
    }

    @Test
    void shouldNotTakeAnAnswerThatIsOnlyLateForALossOfData() {
        publishAndTurn(2);
        ManualBatchSubmitter.Attempt late = leader.attempts.get(0);
        leader.attempts.get(1).fail();
        pass(11 * SECOND); // the first is given up
        pass(20 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 2L, 1L, 2L);
        leader.attempts.get(2).fail();
        BatchReply gap = leader.attempts.get(3).apply();
        assertThat(gap.getExpectedNumber()).isEqualTo(1);

        late.applyAndAnswer(); // it had only been on its way
        turn();
        leader.attempts.get(3).answer(gap);
        turn();
        pass(20 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 2L, 1L, 2L, 2L);
    }

    @Test
    void shouldGoOnAtOnceWhenTheLastUnansweredBatchWasAnsweredWhileItWaitedToTryAgain() {
        publishAndTurn(1);
        ManualBatchSubmitter.Attempt late = leader.attempts.get(0);
        pass(11 * SECOND);
        late.applyAndAnswer();
        turn();
        publish("b");
        pass(20 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 2L);
    }

    @Test
    void shouldRefuseWhatWasNeverInABatchWhenItHasWaitedTooLong() {
        List<TestPublication> numbered = publishWithoutLeader(3);
        TestPublication waiting = publish("d");
        List<ReplyProto> replies = new ArrayList<>();
        log.append(ReplicatedLog.NO_CHANNEL, Commands.openSession("me"), replies::add);
        passWithoutLeader(24 * SECOND);
        TestPublication younger = publish("e");
        assertThat(waiting.answers).isEmpty();
        assertThat(replies).isEmpty();

        passWithoutLeader(2 * SECOND);
        assertThat(waiting.answers).containsExactly("node is not the leader");
        assertThat(replies)
                .containsExactly(ReplyProto.newBuilder()
                        .setRefusal(AdmissionControl.NO_LEADER)
                        .build());
        assertThat(younger.answers).isEmpty();
        passWithoutLeader(25 * SECOND);
        assertThat(younger.answers).containsExactly("node is not the leader");
        assertThat(numbered).allSatisfy(item -> assertThat(item.answers).isEmpty());

        leader.isKnown = true;
        pass(20 * MILLI);
        leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        turn();
        assertThat(numbered)
                .as("in a batch, so the machine decides in the end")
                .allSatisfy(item -> assertThat(item.answers).hasSize(1));
        assertThat(log.bufferedBytes()).isZero();
    }

    @Test
    void shouldCountTheRefusalOfABatchThatHasWaitedTooLong() {
        TestPublication numbered = publishWithoutLeader(1).get(0);
        passWithoutLeader(26 * SECOND);
        assertThat(limitCounters.count(Limit.LEADER_WAIT)).isZero();

        leader.isKnown = true;
        pass(20 * MILLI);
        leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        turn();

        assertThat(numbered.answers).containsExactly("node is not the leader");
        assertThat(limitCounters.count(Limit.LEADER_WAIT)).isOne();
    }

    @Test
    void shouldNumberNothingWhileNoLeaderIsKnown() {
        leader.isKnown = false;
        TestPublication lone = publish("a");
        turn();
        pass(24 * SECOND);
        assertThat(leader.attempts).isEmpty();
        assertThat(lone.answers).isEmpty();

        TestPublication younger = publish("b");
        pass(SECOND);
        pass(SECOND);
        assertThat(lone.answers).containsExactly("node is not the leader");
        leader.isKnown = true;
        turn();
        leader.last().applyAndAnswer();
        turn();
        assertThat(leader.numbers()).containsExactly(1L);
        assertThat(younger.answers).hasSize(1);
    }

    /** Its client may have come back at another node. */
    @Test
    void shouldSayOfABatchThatItIsLate() {
        publishAndTurn(1);
        assertThat(leader.last().batch.getLate()).isFalse();
        pass(SECOND);
        leader.last().fail();
        turn();
        pass(20 * MILLI);
        assertThat(leader.last().batch.getLate()).isFalse();
        leader.last().fail();
        leader.isKnown = false;
        log.append(ReplicatedLog.NO_CHANNEL, Commands.closeSession("me"), reply -> {});
        passWithoutLeader(3 * SECOND);
        leader.isKnown = true;
        pass(20 * MILLI);
        assertThat(leader.attempts.subList(2, 4))
                .extracting(attempt -> attempt.batch)
                .extracting(Batch::getNumber, Batch::getLate)
                .containsExactly(tuple(1L, true), tuple(2L, true));

        leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        turn();
        publishAndTurn(1);
        assertThat(leader.last().batch.getLate()).isFalse();
    }

    /** Its client has given it up, and published what came later through another node. */
    @Test
    void shouldNotDoWhatIsTooOldWhenThereIsALeaderAgain() {
        TestPublication old = publishAndTurn(1).get(0);
        leader.last().fail();
        turn();
        leader.isKnown = false;
        pass(26 * SECOND);
        assertThat(old.answers).as("nobody knows what became of it").isEmpty();

        leader.isKnown = true;
        pass(20 * MILLI);
        assertThat(leader.numbers()).containsExactly(1L, 1L);
        assertThat(leader.last().batch.getCommandsCount()).isZero();
        leader.last().applyAndAnswer();
        BatchReply late = leader.attempts.get(0).apply();
        turn();
        assertThat(old.answers).containsExactly("node is not the leader");
        assertThat(late.getRepliesCount())
                .as("the first attempt comes in too late to be applied")
                .isZero();
        assertThat(log.bufferedBytes()).isZero();
    }

    @Test
    void shouldTellTheTruthOfAnOldBatchThatWasAppliedBeforeItWasEmptied() {
        List<TestPublication> old = publishAndTurn(2);
        leader.attempts.get(0).apply();
        leader.open().forEach(ManualBatchSubmitter.Attempt::fail);
        turn();
        pass(26 * SECOND);
        leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        turn();
        assertThat(old.get(0).answers)
                .containsExactly("stan: invalid publish request"); // nobody has opened a session here
        assertThat(old.get(1).answers).containsExactly("node is not the leader");
    }

    @Test
    void shouldRefuseNothingWhenALeaderIsThereInTime() {
        List<TestPublication> all = publishWithoutLeader(10);
        passWithoutLeader(23 * SECOND);
        leader.isKnown = true;
        pass(20 * MILLI);
        for (int i = 0; i < 10; i++) {
            leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
            pass(20 * MILLI);
        }
        assertThat(all).allSatisfy(item -> assertThat(item.answers).containsExactly("stan: invalid publish request"));
        pass(60 * SECOND);
        assertThat(all).allSatisfy(item -> assertThat(item.answers).hasSize(1));
    }

    @Test
    void shouldAlsoRefuseTheOneThatDidNotFitIntoTheLastBatch() {
        log = newLog(new BatchSettings(1_000, 10, 1, 0, 10_000, 25_000, false, 32 << 20));
        TestPublication first = publish("x".repeat(800));
        TestPublication held = publish("y".repeat(800));
        turn();
        passWithoutLeader(30 * SECOND);

        assertThat(first.answers).isEmpty();
        assertThat(held.answers).containsExactly("node is not the leader");
    }

    @Test
    void shouldBeSaturatedAtTheLimitOfBytesUntilHalfIsDone() {
        AtomicInteger reliefs = new AtomicInteger();
        log.memory().onResumed(() -> reliefs.addAndGet(log.isSaturated() ? 0 : 1));
        List<TestPublication> all = new ArrayList<>();
        while (!log.isSaturated()) {
            all.add(publish("x".repeat(400)));
        }
        assertThat(log.bufferedBytes()).isBetween(10_000L, 10_600L);
        turn();
        while (log.isSaturated()) {
            assertThat(reliefs).hasValue(0);
            assertThat(log.bufferedBytes()).isGreaterThanOrEqualTo(5_000);
            leader.open().get(0).applyAndAnswer();
            turn();
        }
        assertThat(reliefs).hasValue(1);
        assertThat(log.bufferedBytes()).isLessThan(5_000);

        while (!log.isSaturated()) {
            publish("x".repeat(400));
        }
        while (log.bufferedBytes() > 0) {
            turn();
            leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        }
        assertThat(reliefs).hasValue(2);
        assertThat(all).allSatisfy(item -> assertThat(item.answers).hasSize(1));
    }

    @Test
    void shouldNotBeSaturatedAnyMoreWhenItHasRefusedWhatWaited() {
        while (!log.isSaturated()) {
            publish("x".repeat(400));
        }
        turn();
        passWithoutLeader(27 * SECOND);
        assertThat(log.isSaturated()).isFalse();
        assertThat(log.bufferedBytes()).as("what is in batches").isPositive().isLessThan(3_000);
    }

    private static BatchReply superseded(long known) {
        return BatchReply.newBuilder()
                .setSuperseded(true)
                .setKnownIncarnation(known)
                .build();
    }

    @Test
    void shouldOutliveAnEarlierIncarnationWhoseClockWasAhead() {
        publish("a");
        turn();
        publish("b");
        turn();
        ManualBatchSubmitter.Attempt late = leader.open().get(1);
        leader.open().get(0).answer(superseded(900));
        turn();
        pass(20 * MILLI);
        turn();
        late.answer(superseded(900));
        turn();
        publish("c");
        turn();

        assertThat(leader.attempts)
                .extracting(attempt -> attempt.batch)
                .extracting(Batch::getIncarnation, Batch::getNumber)
                .containsExactly(tuple(4L, 1L), tuple(4L, 2L), tuple(901L, 1L), tuple(901L, 2L), tuple(901L, 3L));
        assertThat(incarnation.incarnation())
                .as("remembered for the next start")
                .isEqualTo(901);
        leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        turn();
        assertThat(log.bufferedBytes()).isZero();
    }

    @Test
    void shouldFailWhenAnotherProcessRunsUnderItsNodeId() {
        publishAndTurn(1);
        leader.last().applyAndAnswer();
        turn();
        publishAndTurn(1);
        leader.last().answer(superseded(5));
        assertThat(turnFault()).hasMessageStartingWith("another process runs under the node ID a");
    }

    @Test
    void shouldFailWhenTheMachineHasForgottenWhatItAnswered() {
        publishAndTurn(1);
        leader.last().applyAndAnswer();
        turn();
        publishAndTurn(1);
        leader.last().fail();
        turn();
        pass(20 * MILLI);
        leader.last().answer(BatchReply.newBuilder().setExpectedNumber(1).build());
        assertThat(turnFault())
                .isInstanceOf(LostCommitsException.class)
                .hasMessage(
                        "the cluster has lost committed entries: the machine expects batch 1 of incarnation 4, here are 2 to 2");
    }

    private Throwable turnFault() {
        return catchThrowable(this::turn);
    }

    /** Each comes alone, while there is no leader: the first three are numbered before that is known. */
    private List<TestPublication> publishWithoutLeader(int count) {
        List<TestPublication> all = publishAndTurn(count);
        leader.open().forEach(ManualBatchSubmitter.Attempt::fail);
        leader.isKnown = false;
        turn();
        return all;
    }

    /** Every attempt fails. */
    private void passWithoutLeader(long nanos) {
        for (long end = now + nanos; now < end; ) {
            leader.open().forEach(ManualBatchSubmitter.Attempt::fail);
            pass(Math.min(500 * MILLI, end - now));
        }
    }

    @Test
    void shouldRefuseARejectedBatchAtOnceAndSendTheLaterOnesAgain() {
        List<TestPublication> all = publishAndTurn(2);
        leader.attempts.get(0).reject();
        leader.attempts.get(1).applyAndAnswer(); // a gap
        turn();
        pass(20 * MILLI);

        assertThat(leader.open())
                .extracting(open -> open.batch.getCommandsCount())
                .containsExactly(0, 1);
        leader.open().forEach(ManualBatchSubmitter.Attempt::applyAndAnswer);
        turn();

        assertThat(all.get(0).answers).singleElement().asString().contains("rejected its batch");
        assertThat(all.get(1).answers).singleElement().asString().doesNotContain("rejected");
        assertThat(log.bufferedBytes()).isZero();
    }
}
