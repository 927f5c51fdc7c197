package io.stanchion.systemtests.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.Topology;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Windows, deadlines, flags and counts. An ack wait may expire at any point of these tests, so they assert order and lower bounds.
 * {@code OneNodeTest} asserts the exact times, with a manual clock.
 */
@InSuite(Suite.STREAMING)
class RedeliveryConformanceIT extends ConformanceTestBase {
    static final int WAIT_MILLIS = 300;

    /** Messages are published first, so that they are delivered together and expire together. */
    static RawSubscription subscribe(RawSession session, String channel, int window) throws IOException {
        return session.subscribe(
                channel,
                options -> options.setStartPosition(StartPosition.First)
                        .setMaxInFlight(window)
                        .setAckWaitInSecs(millis(WAIT_MILLIS)));
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("row 23")
    void shouldDeliverNoMoreThanTheWindowThoughItRedelivers(Topology topology) throws Exception {
        String channel = unused();
        RawSession session = session(topology);
        session.publish(channel, "1", "2", "3", "4");
        RawSubscription subscription = subscribe(session, channel, 2);
        subscription.awaitNew("1", "2");
        subscription.awaitRedelivered("1", "2");
        awaitRecorded(topology, channel, 2, 2);
        world().disturb(topology);
        assertThat(subscription.drain()).allMatch(again -> again.getRedelivered() && again.getSequence() <= 2);
        assertThat(RawSubscription.sequences(subscription.take(4))).containsExactlyInAnyOrder(1L, 2L, 1L, 2L);

        subscription.ack(1);
        subscription.skipRedeliveriesUpTo(2);
        subscription.awaitNewAfter(topology, "3");
    }

    /** In nats-streaming-server the count restarts when the leader changes. Here it is replicated state, and continues. */
    @ParameterizedTest
    @EnumSource
    @DisplayName("row 24")
    void shouldCountTheRedeliveriesOfEachMessageForEachSubscription(Topology topology) throws Exception {
        String channel = unused();
        RawSession session = session(topology);
        RawSubscription subscription = subscribe(session, channel, 1024);
        session.publish(channel, "1");
        subscription.awaitNew("1");
        assertThat(subscription.take().getRedeliveryCount()).isEqualTo(1);
        world().disturb(topology);
        int count = 1;
        for (MsgProto again : subscription.drain()) {
            int least = topology == Topology.LEADER_LOST ? 1 : count + 1; // the last report of a leader may be lost
            assertThat(again.getRedeliveryCount()).isBetween(least, count + 1);
            count = again.getRedeliveryCount();
        }
        assertThat(subscription.take(2)).map(MsgProto::getRedeliveryCount).containsExactly(count + 1, count + 2);

        RawSubscription another = session.subscribe(channel, options -> options.setStartPosition(StartPosition.First));
        another.awaitNew("1");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("6.4: once per ack wait, and only what is not acknowledged")
    void shouldRedeliverOncePerAckWait(Topology topology) throws Exception {
        String channel = unused();
        RawSession session = session(topology);
        String[] texts = {"1", "2", "3", "4", "5", "6", "7", "8", "9", "10"};
        session.publish(channel, texts);
        long subscribed = System.nanoTime();
        RawSubscription subscription = subscribe(session, channel, 1024);
        subscription.awaitNew(texts);
        subscription.ack(1, 2, 3, 4, 6, 7, 8, 9);
        awaitRecorded(topology, channel, 10, 2);
        subscription.drain();

        List<MsgProto> again = subscription.take(4);
        assertThat(again).allMatch(MsgProto::getRedelivered);
        assertThat(RawSubscription.sequences(again)).isIn(List.of(5L, 10L, 5L, 10L), List.of(10L, 5L, 10L, 5L));
        long waitedMillis = (long) WAIT_MILLIS * again.get(3).getRedeliveryCount();
        assertThat(Duration.ofNanos(System.nanoTime() - subscribed))
                .as("the log clock runs at most a tenth fast")
                .isGreaterThan(Duration.ofMillis(waitedMillis * 9 / 10));
        subscription.ack(5, 10);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("6.6: acks that mean nothing")
    void shouldPassOverAcksThatMeanNothing(Topology topology) throws Exception {
        String channel = unused();
        RawSession session = session(topology);
        RawSubscription subscription = subscribe(session, channel, 1);
        session.publish(channel, "1", "2");
        subscription.awaitNew("1");
        subscription.ack(0, 2, 3, -1, Long.MIN_VALUE); // none of them was sent
        session.stan().ack("_INBOX.stan-ack-it-cluster.nobody", channel, 1);
        session.stan()
                .nats()
                .publish(
                        subscription.ackInbox(),
                        null,
                        Ack.newBuilder().setSubject(channel).build().toByteArray());
        assertThat(subscription.drain()).allMatch(again -> again.getSequence() == 1);
        subscription.awaitRedelivered("1");
        subscription.ack(1, 1, 1);
        subscription.skipRedeliveriesUpTo(1);
        subscription.awaitNew("2");
        subscription.ack(2);
        awaitRecorded(topology, channel, 2, 0);
        subscription.drain();

        // If 2 were still pending, it would expire before 3.
        session.publish(channel, "3");
        subscription.awaitNew("3");
        subscription.awaitRedelivered("3");
    }
}
