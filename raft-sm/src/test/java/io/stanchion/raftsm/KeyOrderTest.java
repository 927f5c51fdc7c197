package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.ConsumerAck.Kind;
import io.stanchion.proto.jetstream.ConsumerActivity;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.delivery.jetstream.KeyScan;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Order per key. The key a has the messages 1, 3 and 5, and the key b has 2 and 4. */
class KeyOrderTest extends JetStreamConsumerFixture {

    private static ConsumerConfig.Builder ordered() {
        return explicit().addOrderKey(2);
    }

    /** Only the sequence and the count of each delivery. */
    private List<String> deliveredAfter(long millis) {
        return after(millis).stream()
                .map(line -> line.replaceAll("^\\S+ | #.*", ""))
                .toList();
    }

    private void deliverFirstTwo(ConsumerConfig.Builder config) {
        create(config);
        pull("i", batch(100));
        assertThat(after(0)).containsExactly("i 1 x1 #1 +4", "i 2 x1 #2 +3");
    }

    private void delete(long sequence) {
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(sequence)));
    }

    @Test
    void shouldCountWaitingMessagesAsUndelivered() {
        deliverFirstTwo(ordered().setMaxAckPending(2));
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 2/2 floor 0/0 unacknowledged 2 pending 3");
        ack(2);
        assertThat(after(0)).containsExactly("i 4 x1 #3 +2");
        ack(1);
        assertThat(after(0)).containsExactly("i 3 x1 #4 +1");
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 4/4 floor 2/2 unacknowledged 2 pending 1");
        publish("s.c");
        assertThat(after(0)).isEmpty();
        ack(4);
        assertThat(after(0)).containsExactly("i 6 x1 #5 +1");
    }

    @Test
    void shouldKeepAKeyThroughDelaysAndBackoffUntilMaxDeliver() {
        deliverFirstTwo(
                ordered().setMaxDeliver(2).addBackoffNanos(9_000 * MILLIS).addBackoffNanos(500 * MILLIS));
        ack(Kind.NAK, 1, 200);
        assertThat(deliveredAfter(190)).isEmpty();
        assertThat(deliveredAfter(10)).containsExactly("1 x2");
        assertThat(deliveredAfter(490)).isEmpty();
        assertThat(deliveredAfter(10)).containsExactly("3 x1");
        ack(Kind.TERM, 3, 0);
        assertThat(deliveredAfter(0)).containsExactly("5 x1");
    }

    @Test
    void shouldIgnoreAcksOfMessagesThatWereNeverDelivered() {
        deliverFirstTwo(ordered());
        ack(3);
        ack(Kind.NAK, 4, 0);
        ack(1);
        assertThat(deliveredAfter(0)).containsExactly("3 x1");
    }

    @Test
    void shouldLeaveMessagesWithTheirWorkersAfterAFailoverAndCountNoFailure() {
        deliverFirstTwo(ordered().setMaxDeliver(1));
        failOver();
        pull("i", batch(100));
        assertThat(deliveredAfter(500)).isEmpty();
        ack(1);
        assertThat(deliveredAfter(0)).containsExactly("3 x1");
        assertThat(deliveredAfter(500)).containsExactly("2 x2");

        failOver();
        pull("i", batch(100));
        ack(Kind.NAK, 3, 0);
        assertThat(deliveredAfter(0)).as("a NAK counts").containsExactly("5 x1");
    }

    @Test
    void shouldKeepTheKeyOfADeletedMessageUntilItsAckOrDeadline() {
        deliverFirstTwo(ordered());
        List.of(1L, 2L, 3L).forEach(this::delete);
        assertThat(deliveredAfter(500)).isEmpty();
        ack(1);
        assertThat(deliveredAfter(0)).containsExactly("5 x1");
        assertThat(deliveredAfter(500)).containsExactly("4 x1");
    }

    @Test
    void shouldPassAStuckKeyUntilTheLookAheadIsFull() {
        deliverFirstTwo(ordered());
        leader.follow(log.publish(Collections.nCopies(7_000, "s.a")));
        publish("s.c");
        assertThat(deliveredAfter(0)).containsExactly("7006 x1");
        leader.follow(log.publish(Collections.nCopies(1_200, "s.a")));
        publish("s.d");
        assertThat(deliveredAfter(0)).isEmpty();
        ConsumerActivity activity = leader.info("C").getActivity();
        assertThat(activity.getLookAheadFull()).isTrue();
        assertThat(activity.getBlockingKey()).isEqualTo("a");
        assertThat(activity.getBlockingSequence()).isEqualTo(1);
        assertThat(activity.getBlockedMessages()).isBetween(8_000L, 8_192L);
    }

    @Test
    void shouldGrantAheadSoThatABusyWorkerDoesNotWaitForTheLog() {
        create(ordered());
        leader.follow(log.publish(IntStream.range(0, 50).mapToObj(i -> "s." + i).toList()));
        pull("i", batch(1));
        assertThat(deliveredAfter(0)).containsExactly("1 x1");
        ack(1);
        pull("i", batch(3));
        assertThat(deliveredAfter(0)).containsExactly("2 x1", "6 x1", "7 x1");

        leader.setHandingOver(true);
        commit();
        failOver();
        pull("i", batch(2));
        assertThat(deliveredAfter(0)).as("unused grants were taken back").containsExactly("3 x1", "8 x1");
    }

    @Test
    void shouldContinueInOrderFromABackup() {
        deliverFirstTwo(ordered());
        ack(2);
        commit();
        StreamImage image = StreamImage.of(log);
        leader.apply(StreamCommands.delete());
        long id = leader.apply(image.begin(0)).getStream().getStreamId();
        image.steps().forEach(step -> leader.apply(StreamImage.command(step.setStreamId(id))));
        after(0);
        pull("i", batch(100));
        assertThat(deliveredAfter(0)).containsExactly("1 x2", "4 x2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreeAKeyWithItsDeadLetterAndLetAResentMessageWaitForIt(boolean failsOver) {
        DeadLetterStream dead = new DeadLetterStream(log);
        dead.put(leader, DeadLetterStream.config());
        deliverFirstTwo(ordered().setDeadLetterSubject("dead.>"));
        ack(Kind.TERM, 1, 0);
        commit();
        assertThat(deliveredAfter(0)).isEmpty();
        dead.propose(leader).run();
        assertThat(deliveredAfter(0)).containsExactly("3 x1");

        dead.resend(leader);
        if (failsOver) {
            failOver();
            pull("i", batch(100));
        }
        assertThat(deliveredAfter(0)).isEmpty();
        ack(3);
        assertThat(deliveredAfter(0)).containsExactly("1 x2");
        ack(1);
        assertThat(deliveredAfter(0)).containsExactly("5 x1");
    }

    @Test
    void shouldLeaveAResentMessageWithItsWorkerAfterALateNak() {
        DeadLetterStream dead = new DeadLetterStream(log);
        dead.put(leader, DeadLetterStream.config());
        create(ordered().setFilterSubject("s.a").setMaxDeliver(2).setDeadLetterSubject("dead.>"));
        List.of(3L, 5L).forEach(this::delete);
        pull("i", batch(100));
        assertThat(deliveredAfter(1_000)).containsExactly("1 x1", "1 x2");
        after(1_000);
        commit();
        dead.propose(leader).run();
        dead.resend(leader);
        assertThat(deliveredAfter(0)).containsExactly("1 x2");

        answer(Kind.NAK, 1, 2, 2);

        assertThat(deliveredAfter(0)).isEmpty();
    }

    @Test
    void shouldNotOvertakeARedeliveryThatWaitsForItsDataAfterALateAck() {
        deliverFirstTwo(ordered());
        assertThat(deliveredAfter(1_000)).containsExactly("1 x2", "2 x2");
        leader.unsent = 1;

        ack(1);
        assertThat(deliveredAfter(0)).isEmpty();

        leader.endStall();
        assertThat(deliveredAfter(0)).containsExactly("3 x1");
    }

    private DeadLetterStream terminateWhileARedeliveryWaitsForItsData() {
        DeadLetterStream dead = new DeadLetterStream(log);
        dead.put(leader, DeadLetterStream.config());
        deliverFirstTwo(ordered().setDeadLetterSubject("dead.>"));
        assertThat(deliveredAfter(1_000)).containsExactly("1 x2", "2 x2");
        leader.unsent = 1;
        ack(Kind.TERM, 1, 0);
        commit();
        dead.propose(leader).run();
        return dead;
    }

    @Test
    void shouldKeepTheKeyOfAResentMessageWhoseEarlierDeliveryWaitsForItsData() {
        terminateWhileARedeliveryWaitsForItsData().resend(leader);
        assertThat(deliveredAfter(0)).containsExactly("1 x2");

        ack(1);
        assertThat(deliveredAfter(0)).isEmpty();

        leader.endStall();
        assertThat(deliveredAfter(0)).containsExactly("3 x1");
    }

    @Test
    void shouldNotGrantAResentMessageThatIsDeletedWhileItsEarlierDeliveryWaitsForItsData() {
        terminateWhileARedeliveryWaitsForItsData().resend(leader);
        after(0);

        delete(1);
        List.of(1L, 3L).forEach(this::ack);
        assertThat(deliveredAfter(0)).isEmpty();

        leader.endStall();
        assertThat(deliveredAfter(0)).containsExactly("3 x1");
    }

    @Test
    void shouldNotGiveTheKeyOfAnUnsentDeliveryToALetterWithAnotherKey() {
        DeadLetterStream dead = terminateWhileARedeliveryWaitsForItsData();
        delete(1);
        log.published.put(1L, log.published.get(2L));

        dead.resend(leader);
        assertThat(deliveredAfter(0)).isEmpty();

        leader.endStall();
        assertThat(deliveredAfter(0)).containsExactly("3 x1");

        ack(2);
        assertThat(deliveredAfter(0)).containsExactly("1 x2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheOrderInAFailoverAfterAResentMessageHasKeptItsKey(boolean isReported) {
        terminateWhileARedeliveryWaitsForItsData().resend(leader);
        if (isReported) {
            after(0);
        }
        failOver();
        pull("i", batch(100));
        assertThat(deliveredAfter(1_000))
                .anyMatch(line -> line.startsWith("1 "))
                .doesNotContain("3 x1");

        ack(1);
        assertThat(deliveredAfter(0)).containsExactly("3 x1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ack", "term", "timeout"})
    void shouldNotFreeTheKeyOfADeletedMessageForALetterWithItsSequence(String end) {
        deliverFirstTwo(ordered().setAckWaitNanos(2_000 * MILLIS));
        delete(1);
        CommandProto.Builder resend = CommandProto.newBuilder();
        resend.getResendBuilder()
                .setStreamId(log.state()
                        .streams()
                        .get(StreamLog.ACCOUNT, StreamLog.STREAM)
                        .channel()
                        .id())
                .setName("C")
                .setAgain(true)
                .addLettersBuilder()
                .setSequence(1)
                .setSubject(ByteString.copyFromUtf8("s.b"));

        assertThat(leader.apply(resend.build()).getResend().getResent()).isOne();
        assertThat(deliveredAfter(1_000)).isEmpty();

        ack(Kind.PROGRESS, 2, 0);
        switch (end) {
            case "ack" -> ack(1);
            case "term" -> ack(Kind.TERM, 1, 0);
            default -> log.nowNanos += 1_100 * MILLIS;
        }
        assertThat(deliveredAfter(0)).containsExactly("3 x1");
    }

    @Test
    void shouldRefuseAnotherKeyOrFilter() {
        create(ordered());
        for (var changed :
                List.of(explicit(), ordered().addOrderKey(3), ordered().setFilterSubject("s.a"))) {
            assertThat(JetStreamError.describe(leader.apply(StreamLog.put("C", changed))
                            .getConsumer()
                            .getError()))
                    .endsWith("stanchion.order_key can not be updated");
        }
        put(ordered().setMaxDeliver(3));
    }

    @Test
    void shouldMakeShortKeysOfTokens() {
        assertThat(keyOf("a.b.c", 0)).isEqualTo("a.b.c");
        assertThat(keyOf("a.b.c", 1, 3, 4)).isEqualTo("a.c.");
        assertThat(keyOf("x".repeat(999), 0)).hasSizeLessThan(120).isNotEqualTo(keyOf("x".repeat(998), 0));
    }

    private static String keyOf(String subject, Integer... tokens) {
        return KeyScan.keyOf(List.of(tokens), ByteString.copyFromUtf8(subject));
    }
}
