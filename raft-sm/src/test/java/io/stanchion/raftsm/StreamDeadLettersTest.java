package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ResendReply;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The dead letters of a JetStream consumer, with a manual clock. */
final class StreamDeadLettersTest extends JetStreamConsumerFixture {
    private final DeadLetterStream dead = new DeadLetterStream(log);

    private static ConsumerConfig.Builder failing() {
        return explicit().setMaxDeliver(2).setDeadLetterSubject("dead.>");
    }

    private void deliverOne(Retention retention) {
        createStream(retention);
        put(failing());
        publish("s.a");
        pull("i", batch(100));
        assertThat(after(0)).hasSize(1);
    }

    private void moveLetters() {
        leader.runUntilIdle();
        commit();
        dead.propose(leader).run();
    }

    private void purge() {
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setPurge(PurgeProto.getDefaultInstance())));
    }

    /** Message 1 is only left as a dead letter. */
    private void failAndDeleteOne(ConsumerConfig.Builder config) {
        createStream(Retention.LIMITS);
        dead.put(leader, DeadLetterStream.config());
        put(config);
        failAndDelete(1);
    }

    private void failAndDelete(long sequence) {
        publish("s.a");
        pull("i", batch(1));
        assertThat(after(0)).hasSize(1);
        ack(ConsumerAck.Kind.TERM, sequence, 0);
        moveLetters();
        purge();
    }

    private String problem() {
        return leader.info("C").getActivity().getDeadLetterProblem();
    }

    @ParameterizedTest
    @EnumSource(names = {"LIMITS", "INTEREST", "WORKQUEUE"})
    void shouldMoveAMessageAndGiveItAllAttemptsAgainAfterAResend(Retention retention) {
        deliverOne(retention);
        dead.put(leader, DeadLetterStream.config());
        for (int round = 1; round <= 2; round++) {
            assertThat(after(1_100)).hasSize(1);
            assertThat(after(1_100)).isEmpty();
            moveLetters();
            assertThat(leader.info("C").getActivity().getDeadLetters().getMessages())
                    .isEqualTo(round);
            assertThat(leader.info("C").getNumAckPending()).isZero();
            assertThat(log.content().messages()).isEqualTo(retention == Retention.LIMITS ? 1 : 0);

            assertThat(dead.resend(leader).getResent()).isOne();
            assertThat(dead.resend(leader).getResent()).isZero();
            assertThat(after(0)).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NAK", "TERM", "PROGRESS"})
    void shouldIgnoreALateAnswerToADeliveryFromBeforeTheResend(ConsumerAck.Kind kind) {
        create(failing().setMaxDeliver(1));
        dead.put(leader, DeadLetterStream.config());
        pull("i", batch(1));
        assertThat(after(1_100)).containsExactly("i 1 x1 #1 +4");
        moveLetters();
        dead.resend(leader);
        after(0);

        answer(kind, 1, 1, 1);

        pull("i", batch(1));
        assertThat(after(0)).containsExactly("i 1 x2 #2 +4");
        answer(ConsumerAck.Kind.NAK, 1, 2, 2);
        moveLetters();
        assertThat(dead.letters).hasSize(2);
    }

    @Test
    void shouldKeepAResentMessageThatFailsAgainBeforeTheReplyToItsFirstLetter() {
        deliverOne(Retention.LIMITS);
        dead.put(leader, DeadLetterStream.config());
        ack(ConsumerAck.Kind.TERM, 1, 0);
        after(0);
        commit();
        Runnable lateReply = dead.propose(leader);
        assertThat(dead.resend(leader).getResent()).isOne();
        leader.takeEffects();
        leader.takeTurn(); // not until idle: a leader sends no report while its letters are unanswered
        assertThat(received).hasSize(1);
        ack(ConsumerAck.Kind.TERM, 1, 0);

        lateReply.run();
        moveLetters();

        assertThat(dead.letters).hasSize(2);
    }

    @Test
    void shouldCountNoFailureForADeliveryThatObjectStorageHasStalled() {
        deliverOne(Retention.LIMITS);
        assertThat(after(1_000)).containsExactly("i 1 x2 #2 +0");
        leader.unsent = 1;
        answer(ConsumerAck.Kind.NAK, 1, 1, 1);
        assertThat(after(5_000)).isEmpty();
        assertThat(after(900)).isEmpty();

        leader.endStall();

        assertThat(after(990)).as("a whole ack wait").isEmpty();
        assertThat(after(10)).containsExactly("i 1 x3 #3 +0");
        assertThat(after(1_000)).isEmpty();
    }

    /** Its subject and that of its dead letter are long. */
    private void terminateCostlyMessage(Retention ofTarget) {
        terminateCostlyMessages(ofTarget, 1);
    }

    private void terminateCostlyMessages(Retention ofTarget, int count) {
        String tail = ".xxxxxxx".repeat(130);
        createStream(Retention.INTEREST);
        dead.put(leader, DeadLetterStream.config().setRetention(ofTarget));
        put(failing().setDeadLetterSubject("dead" + tail));
        for (int sequence = 1; sequence <= count; sequence++) {
            publish("s" + tail);
            pull("i", batch(1));
            assertThat(after(0)).hasSize(1);
            ack(ConsumerAck.Kind.TERM, sequence, 0);
        }
    }

    private void putConsumer(String stream, ConsumerConfig.Builder config) {
        CommandProto.Builder command = StreamLog.put(config.getDurableName(), config).toBuilder();
        command.getPutConsumerBuilder().setStream(stream);
        assertThat(leader.apply(command.build()).getConsumer().getCreated()).isTrue();
    }

    private void addCostlyFilters(String stream) {
        putConsumer(stream, MatchingCostTest.withCostlyFilters("A"));
        putConsumer(stream, MatchingCostTest.withCostlyFilters("B"));
    }

    @Test
    void shouldKeepAMessageIfTheTargetCannotTellWhetherAConsumerNeedsIt() {
        terminateCostlyMessage(Retention.INTEREST);
        addCostlyFilters("DEAD");

        moveLetters();

        assertThat(problem()).contains("too many filters");
        assertThat(log.content().messages()).isOne();
    }

    @Test
    void shouldStopCountingTheFiltersOfATargetAfterManyRefusals() {
        terminateCostlyMessages(Retention.INTEREST, 64);
        addCostlyFilters("DEAD");
        leader.runUntilIdle();
        commit();

        dead.propose(leader, 64).run();

        assertThat(dead.lastError).contains("to search at once");
        assertThat(log.content().messages()).isEqualTo(64);
    }

    @Test
    void shouldRefuseAResendIfFindingTheOtherConsumersTakesTooLong() {
        terminateCostlyMessage(Retention.LIMITS);
        moveLetters();
        addCostlyFilters(StreamLog.STREAM);

        assertThat(dead.resend(leader).getError().toString()).contains("too many filters");
    }

    @Test
    void shouldMoveALetterAlthoughTheSearchForItsTargetUsesUpTheWork() {
        terminateCostlyMessage(Retention.INTEREST);
        dead.put(
                leader,
                DeadLetterStream.config()
                        .setRetention(Retention.INTEREST)
                        .addAllSubjects(IntStream.range(0, 1_000)
                                .mapToObj(i -> "t.*." + i)
                                .toList()));
        putConsumer("DEAD", explicit());

        moveLetters();

        assertThat(dead.letters).hasSize(1);
    }

    @Test
    void shouldCountTheNakOfAStalledDelivery() {
        deliverOne(Retention.LIMITS);
        after(1_000);
        leader.unsent = 1;
        leader.endStall();

        answer(ConsumerAck.Kind.NAK, 1, 2, 2);

        assertThat(after(0)).isEmpty();
    }

    @Test
    void shouldKeepATerminatedMessageAcrossAFailoverUntilATargetKeepsIt() {
        deliverOne(Retention.WORKQUEUE);
        ack(ConsumerAck.Kind.TERM, 1, 0);
        ack(ConsumerAck.Kind.NAK, 1, 0);
        commit();
        failOver();
        pull("i", batch(100));
        moveLetters();
        assertThat(problem()).startsWith("dead.S.C: no stream");

        dead.put(leader, DeadLetterStream.config().setRetention(Retention.INTEREST));
        moveLetters();
        assertThat(problem()).as("during the pause").contains("no stream");
        assertThat(after(1_000)).isEmpty();
        moveLetters();
        assertThat(problem()).contains("interest retention");
        assertThat(log.content().messages()).isOne();

        dead.put(leader, DeadLetterStream.config());
        assertThat(after(2_000)).isEmpty();
        moveLetters();
        assertThat(dead.letters)
                .singleElement()
                .matches(letter -> letter.stream().isTerminated());
        assertThat(problem()).isEmpty();
        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldEndWaitingMessagesAsUsualWhenTheSettingIsRemoved() {
        deliverOne(Retention.WORKQUEUE);
        publish("s.b");
        after(0);
        ack(ConsumerAck.Kind.TERM, 1, 0);
        after(1_100);
        after(1_100);
        put(failing().clearDeadLetterSubject());
        moveLetters();
        commit();

        assertThat(leader.info("C").getNumAckPending()).isZero();
        assertThat(leader.info("C").getActivity().getLastExhausted()).isEqualTo(2);
        assertThat(log.content().first()).isEqualTo(2);
    }

    @Test
    void shouldKeepAResendThatAnOlderReportFollows() {
        deliverOne(Retention.LIMITS);
        dead.put(leader, DeadLetterStream.config());
        ack(ConsumerAck.Kind.TERM, 1, 0);
        moveLetters();
        var older = leader.beginReport();
        dead.resend(leader);
        older.accept(true);
        failOver();
        pull("i", batch(1));

        assertThat(after(0)).singleElement().asString().startsWith("i 1 x2");
    }

    @Test
    void shouldDeliverADeletedMessageFromItsOffloadedLetterAfterAFailover() {
        failAndDeleteOne(failing());
        var older = leader.beginReport();
        assertThat(dead.resend(leader).getResent()).isOne();
        older.accept(true);
        failOver();
        publish("s.b");
        purge();
        leader.fetchedSequences = 0;
        pull("i", batch(1));

        assertThat(after(0)).singleElement().asString().startsWith("i 1 x2");
        assertThat(leader.info("C").getNumAckPending()).isOne();
        ack(ConsumerAck.Kind.TERM, 1, 0);
        moveLetters();
        assertThat(dead.letters).hasSize(2);
        assertThat(leader.info("C").getNumAckPending()).isZero();
    }

    @Test
    void shouldLetADeletedMessageWaitForItsKey() {
        failAndDeleteOne(failing().addOrderKey(2));
        publish("s.a", "s.a");
        pull("i", batch(10));
        assertThat(after(0)).singleElement().asString().startsWith("i 2 ");

        dead.resend(leader);
        assertThat(after(0)).isEmpty();
        ack(2);
        assertThat(after(0)).singleElement().asString().startsWith("i 1 ");
        ack(1);
        assertThat(after(0)).singleElement().asString().startsWith("i 3 ");
    }

    @Test
    void shouldDropAResentMessageWhoseLetterIsDeletedToo() {
        failAndDeleteOne(failing());
        dead.resend(leader);
        dead.delete(leader, 1);
        pull("i", batch(1));

        assertThat(after(0)).isEmpty();
        assertThat(leader.info("C").getNumAckPending()).isZero();
    }

    @Test
    void shouldWaitForAnAckWhenTooManyMessagesAreReadFromLetters() {
        failAndDeleteOne(failing());
        for (int sequence = 2; sequence <= 256; sequence++) {
            failAndDelete(sequence);
        }
        publish("s.a");
        pull("i", batch(1));
        after(0);
        assertThat(dead.resend(leader).getResent()).isEqualTo(256);
        ack(ConsumerAck.Kind.TERM, 257, 0);
        moveLetters();
        purge();

        assertThat(dead.resend(leader))
                .isEqualTo(ResendReply.newBuilder().setNext(257).build());
        ack(1);
        commit();
        assertThat(dead.resend(leader).getResent()).isOne();
    }

    @Test
    void shouldSkipALetterThatTheFilterExcludes() {
        failAndDeleteOne(failing());
        put(failing().setFilterSubject("s.b"));

        assertThat(dead.resend(leader).getMissingCount()).isOne();
    }

    @Test
    void shouldRefuseATargetInTheSameStream() {
        deliverOne(Retention.LIMITS);

        assertThat(leader.apply(StreamLog.put("C", failing().setDeadLetterSubject("s.>")))
                        .getConsumer()
                        .getError()
                        .getArgument())
                .contains("cycle");
    }

    @Test
    void shouldDisplaceNoJobWithACopy() {
        deliverOne(Retention.WORKQUEUE);
        leader.apply(StreamLog.command(StreamCommand.newBuilder()
                .setUpdate(StreamLog.streamConfig()
                        .setRetention(Retention.WORKQUEUE)
                        .setMaxMsgs(1))));
        dead.put(leader, DeadLetterStream.config());
        ack(ConsumerAck.Kind.TERM, 1, 0);
        moveLetters();
        publish("s.b");
        after(0);

        assertThat(dead.resend(leader))
                .isEqualTo(ResendReply.newBuilder().setNext(1).build());
        ack(2);
        commit();
        assertThat(dead.resend(leader).getResent()).isOne();
    }

    @Test
    void shouldTryANewLetterDuringAPauseAndLetAnOperatorSkipTheRefusedOne() {
        deliverOne(Retention.LIMITS);
        ack(ConsumerAck.Kind.TERM, 1, 0);
        moveLetters();
        dead.put(leader, DeadLetterStream.config());
        publish("s.b");
        after(0);
        ack(ConsumerAck.Kind.TERM, 2, 0);
        moveLetters();
        leader.request(
                "C",
                ConsumerRequest.newBuilder()
                        .addAcks(ConsumerAck.newBuilder()
                                .setKind(ConsumerAck.Kind.TERM)
                                .setStreamSeq(1)
                                .setSkip(true)),
                reply -> {});
        moveLetters();

        assertThat(dead.letters).singleElement().matches(letter -> letter.sequence() == 2);
        assertThat(leader.info("C").getNumAckPending()).isZero();
    }
}
