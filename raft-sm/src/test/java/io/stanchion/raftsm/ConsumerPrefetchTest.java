package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with message 20 of 200 at the client, and the next ones in the buffer of its node. */
final class ConsumerPrefetchTest extends JetStreamConsumerFixture {
    private final ConsumerConfig.Builder config =
            explicit().setDeliverSubject("d").setMaxAckPending(1).setAckWaitNanos(30_000 * MILLIS);

    private long releasedByNode;

    @BeforeEach
    void readQuickly() {
        createStream(StreamConfig.Retention.LIMITS);
        publish(IntStream.rangeClosed(1, 200)
                .mapToObj(i -> i == 22 ? "s.b" : "s.a")
                .toArray(String[]::new));
        put(config);
        for (int i = 1; i < 20; i++) {
            assertThat(after(0)).containsExactly(first(i));
            commit();
            ack(i);
        }
        assertThat(after(0)).containsExactly(first(20));
    }

    private static String first(int sequence) {
        return "d %d x1 #%d +%d".formatted(sequence, sequence, 200 - sequence);
    }

    private void ackAtNode(int from, int until) {
        for (int i = from; i <= until; i++) {
            assertThat(leader.buffer.acknowledge(i)).isTrue();
            releasedByNode = i + 1L;
            assertThat(after(0)).containsExactly(first(i + 1));
        }
    }

    private void ackAtLeader(long from, long until) {
        leader.request(
                "C",
                ConsumerRequest.newBuilder()
                        .addAcked(from)
                        .addAcked(until - from)
                        .setPrefetch(leader.bufferNumber)
                        .setDeliveredUntil(releasedByNode),
                reply -> {});
    }

    @Test
    void shouldDeliverEachMessageOnceWhileTheLeaderLearnsOfAcksLate() {
        for (int i = 20; i < 200; i += 10) {
            ackAtNode(i, i + 9);
            ackAtLeader(i, i + 9);
            commit();
            assertThat(after(5)).isEmpty();
        }
    }

    @Test
    void shouldCountWhatTheBufferHasDeliveredInTheAnswerToAQuery() {
        ackAtNode(20, 22);
        ackAtLeader(20, 22);

        assertThat(counters(leader.info("C"))).isEqualTo("delivered 23/23 floor 22/22 unacknowledged 1 pending 177");
        assertThat(after(0)).isEmpty();
    }

    @Test
    void shouldGiveARedeliveryTheNextConsumerSequence() {
        ackAtNode(20, 21);
        ackAtLeader(20, 21);
        ack(ConsumerAck.Kind.NAK, 22, 0);

        assertThat(after(0)).containsExactly("d 22 x2 #23 +178");
        ack(22);
        assertThat(after(0)).containsExactly("d 23 x1 #24 +177");
    }

    @Test
    void shouldRecallADeletedMessage() {
        ackAtNode(20, 20);
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setPurge(PurgeProto.newBuilder().setFilter("s.b"))));
        leader.runUntilIdle();

        assertThat(leader.buffer.size()).isZero();
        ackAtLeader(20, 21);
        assertThat(after(0)).containsExactly("d 23 x1 #22 +177");
    }

    @Test
    void shouldRecallTheMessagesOfAFormerFilter() {
        put(config.setFilterSubject("s.b"));
        ack(20);

        assertThat(after(0)).singleElement().asString().startsWith("d 22 ");
    }

    @Test
    void shouldCountTheMessagesAsRepeatsIfTheNodeDoesNotAnswerTheRecallAfterAPause() {
        int buffered = leader.buffer.size();
        leader.answersRecalls = false;
        after(50);
        ack(20);

        assertThat(after(999)).isEmpty();
        assertThat(after(1)).containsExactly("d 21 x2 #" + (21 + buffered) + " +179");
    }

    @Test
    void shouldIgnoreAcksOfMessagesThatTheBufferHasNotDelivered() {
        ack(30);
        ack(ConsumerAck.Kind.PROGRESS, 31, 0);
        ack(ConsumerAck.Kind.NAK, 32, 0);

        assertThat(after(0)).isEmpty();
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 20/20 floor 19/19 unacknowledged 1 pending 180");
    }

    @Test
    void shouldApplyAnAckThatOvertakesTheReportThroughAnotherNode() {
        ackAtNode(20, 22);
        ack(23);

        assertThat(after(0)).containsExactly(first(24));
    }

    @Test
    void shouldSettleTheMessagesBeforeAReportedDeliveryIfTheirAcksAreLost() {
        ackAtNode(20, 30);
        after(50);

        assertThat(counters(leader.info("C"))).isEqualTo("delivered 31/31 floor 30/30 unacknowledged 1 pending 169");
    }

    @Test
    void shouldRepeatOneMessageAtATimeIfTheNodeFailsWithItsAcks() {
        ackAtNode(20, 24);
        leader.answersRecalls = false;
        ack(25);
        assertThat(after(1_000)).isEmpty();
        log.nowNanos += 30_000 * MILLIS;

        assertRepeatedOneByOne(20, 25);
    }

    @Test
    void shouldRepeatOneMessageAtATimeIfTheLeaderFailsWithTheAcks() {
        commit();
        ackAtNode(20, 24);
        failOver();
        ack(25);

        assertRepeatedOneByOne(20, 24);
    }

    private void assertRepeatedOneByOne(int from, int until) {
        for (int i = from; i <= until; i++) {
            assertThat(after(0)).singleElement().asString().startsWith("d " + i + " x2 ");
            ack(i);
        }
    }

    @Test
    void shouldLetTheNextLeaderKnowWhatTheBufferMayHaveDelivered() {
        commit();
        ackAtNode(20, 60);
        failOver();
        ackAtLeader(20, 60);

        assertThat(after(0)).singleElement().asString().startsWith("d 61 x2 ");
    }

    @Test
    void shouldKeepTheBufferDuringAPassiveListing() {
        ackAtNode(20, 22);

        assertThat(counters(leader.listPassively().getConsumers(0))).startsWith("delivered 20/20 ");

        ackAtNode(23, 25);
    }
}
