package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.peer.PrefetchedMessage;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.MemberChanged;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StanPrefetchTest {
    private final LeaderFixture leader = new LeaderFixture();

    /** What the gateway has sent to the subscriber, when the leader has nothing more to do with it. */
    private final List<MsgProto> received = leader.subscribe("inbox");

    @BeforeEach
    void begin() {
        leader.run();
        leader.prefetchNode = "b";
        leader.perform(new Effect.TermBegun(0, List.of()));
    }

    private void store(int last, int bytes) {
        for (int i = 1; i <= last; i++) {
            leader.store(i, "", "x".repeat(bytes));
        }
    }

    /** A client subscribes that takes one message at a time, and begins at the first one. */
    private static MemberChanged subscribed(long last, String ackInbox) {
        return new MemberChanged(
                new ConsumerState(1, 9, "orders", 1, last, "d", "", 0, 4_096),
                new MemberState(1, 1, "inbox", ackInbox, 1, 30 * LeaderFixture.SECOND, true, false, null));
    }

    @Test
    void shouldFillABufferInOrderFromTheDisk() {
        store(10, 10);
        leader.disk.holds(1, 10);
        leader.perform(subscribed(10, "ack"));
        assertThat(leader.reads).isEmpty();
        assertThat(leader.stocked).isEmpty();

        leader.disk.release();
        leader.runUntil(() -> !leader.stocked.isEmpty());
        assertThat(leader.stocked.get(0).getFirst()).isEqualTo(1);
        assertThat(leader.stocked.get(0).getDeliverUntil()).isEqualTo(1);
    }

    private void acknowledge(long sequence, long buffer, long givenUntil) {
        leader.term.acknowledge(
                "b",
                StanAcks.newBuilder()
                        .addAcks(AckProto.newBuilder()
                                .setAckInbox("ack")
                                .addRanges(sequence)
                                .addRanges(0)
                                .setPrefetch(buffer)
                                .setDeliveredUntil(givenUntil))
                        .build(),
                () -> {});
        leader.run();
    }

    private static List<Long> sequences(PrefetchFrame frame) {
        return frame.getMessagesList().stream()
                .map(PrefetchedMessage::getSequence)
                .toList();
    }

    private PrefetchFrame lastFrame() {
        return leader.stocked.get(leader.stocked.size() - 1);
    }

    @Test
    void shouldSendTheNextMessagesToTheGatewayOfASubscriberWithASmallWindow() {
        store(6, 10);
        leader.perform(subscribed(6, "ack"));

        assertThat(received).as("messages that take the usual way").isEmpty();
        assertThat(leader.stocked).hasSize(1);
        assertThat(lastFrame().getDeliverUntil()).isEqualTo(1);
        assertThat(lastFrame().getEnd()).isFalse();
        assertThat(sequences(lastFrame())).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void shouldFillTheBufferWhileTheGatewayGivesMessagesByItself() {
        store(200, 10);
        leader.perform(subscribed(200, "ack"));
        long number = lastFrame().getNumber();
        for (int i = 1; i < 200; i++) {
            acknowledge(i, number, i + 1);
        }
        acknowledge(200, 0, 0);

        assertThat(leader.stocked.stream().flatMap(frame -> sequences(frame).stream()))
                .as("every message, once and in order")
                .hasSize(200)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(leader.stocked).as("frames").hasSizeLessThan(20).allMatch(frame -> frame.getNumber() == number);
        assertThat(lastFrame().getEnd()).isFalse();
        leader.pass(31 * LeaderFixture.SECOND);
        assertThat(lastFrame().getEnd()).as("the subscriber has everything").isTrue();
    }

    @Test
    void shouldGiveAMessageWhenTheAckCameThroughAnotherGateway() {
        store(3, 10);
        leader.perform(subscribed(3, "ack"));
        acknowledge(1, 0, 0);

        assertThat(leader.stocked).hasSize(2);
        assertThat(lastFrame().getDeliverUntil()).isEqualTo(2);
        assertThat(lastFrame().getMessagesList()).as("it has them already").isEmpty();
    }

    @Test
    void shouldNotBelieveAGatewayThatSpeaksOfAFormerBuffer() {
        store(6, 10);
        leader.perform(subscribed(6, "ack"));
        acknowledge(1, lastFrame().getNumber() - 1, 5);

        assertThat(lastFrame().getDeliverUntil()).isEqualTo(2);
    }

    @Test
    void shouldSendLargeMessagesOneByOne() {
        store(5, 100_000);
        leader.perform(subscribed(5, "ack"));

        assertThat(sequences(lastFrame())).containsExactly(1L);
    }

    @Test
    void shouldEndTheBufferWhenTheSubscriptionEnds() {
        store(6, 10);
        leader.perform(subscribed(6, "ack"));
        leader.perform(new Effect.MemberLeft(1, false));

        assertThat(lastFrame().getEnd()).isTrue();
    }

    @Test
    void shouldTakeAnAckAsProofThatAMessageWasGivenFromTheBuffer() {
        store(6, 10);
        leader.perform(subscribed(6, "ack"));
        acknowledge(2, 0, 0); // the gateway's own word is on its way, with the ack of the first message
        acknowledge(1, lastFrame().getNumber(), 2);

        assertThat(lastFrame().getDeliverUntil()).isEqualTo(3);
    }

    @Test
    void shouldSendTheMessagesAgainThatTheGatewayMayHaveDropped() {
        store(6, 10);
        leader.perform(subscribed(6, "ack"));
        long number = lastFrame().getNumber();

        leader.pass(StanPrefetch.TTL_NANOS + 1);
        leader.deliver(
                new Delivery(1, "inbox", 9, "orders", 2, 2, 0, 0, new Delivery.Prefetch("ack", 1, 6), null, null));

        assertThat(lastFrame().getNumber())
                .as("only this buffer knows what it has given")
                .isEqualTo(number);
        assertThat(sequences(lastFrame())).containsExactly(2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void shouldTakeAMessageOutOfTheBufferBeforeItsRedelivery() {
        store(6, 10);
        leader.perform(subscribed(6, "ack"));

        leader.deliver(new Delivery(1, "inbox", 9, "orders", 2, 2, 0, 1, null, null, null));

        assertThat(lastFrame().getFirst()).isEqualTo(3);
        assertThat(lastFrame().getDeliverUntil()).isZero();
        assertThat(received).extracting(MsgProto::getSequence).containsExactly(2L);
    }

    @Test
    void shouldNotRepeatAPrefetchedMessageWhenTheBufferEndsWhileTheLeaderMayNotDeliver() {
        acknowledgeBothWhileTheLeaderMayNotDeliver(31);

        assertThat(lastFrame().getEnd()).isTrue();
        assertThat(received).isEmpty();
    }

    @Test
    void shouldNotRepeatAPrefetchedMessageWhenTheBufferExpiresWhileTheLeaderMayNotDeliver() {
        acknowledgeBothWhileTheLeaderMayNotDeliver(6);

        assertThat(leader.stocked).hasSize(1);
        assertThat(received).isEmpty();
    }

    /** The gateway delivers the second of two messages by itself. */
    private void acknowledgeBothWhileTheLeaderMayNotDeliver(int seconds) {
        store(2, 10);
        leader.perform(subscribed(2, "ack"));
        leader.isHeard = false;
        leader.pass(LeaderFixture.SECOND);
        acknowledge(1, lastFrame().getNumber(), 2);
        acknowledge(2, 0, 0);
        leader.pass(seconds * LeaderFixture.SECOND);
        leader.isHeard = true;
        leader.pass(LeaderFixture.SECOND);
    }

    @Test
    void shouldBeginAnotherBufferWhenTheSubscriberHasReconnected() {
        store(6, 10);
        SubscriptionHandle second =
                leader.router.subscribe(Subject.of("second"), null, SubscriptionScope.CLUSTER, message -> true);
        leader.perform(new MemberChanged(
                new ConsumerState(1, 9, "orders", 1, 6, "d", "", 0, 4_096),
                new MemberState(1, 1, "second", "ack", 1, 30 * LeaderFixture.SECOND, true, false, null)));
        long number = lastFrame().getNumber();
        second.close();
        leader.pass(LeaderFixture.SECOND);
        leader.router.subscribe(Subject.of("second"), null, SubscriptionScope.CLUSTER, message -> true);
        leader.pass(LeaderFixture.SECOND);

        assertThat(lastFrame().getNumber()).isEqualTo(number);
        assertThat(lastFrame().getEnd()).as("the former buffer ends").isTrue();
        acknowledge(1, number, 2);
        assertThat(leader.stocked)
                .as("messages that may have arrived are flagged, and take the usual way")
                .hasSize(2);
    }

    @Test
    void shouldSendMessagesTheUsualWayIfTheGatewayKeepsNoBuffers() {
        leader.prefetchNode = null;
        store(6, 10);
        leader.perform(subscribed(6, "ack"));

        assertThat(leader.stocked).isEmpty();
        assertThat(received).extracting(MsgProto::getSequence).containsExactly(1L);
    }
}
