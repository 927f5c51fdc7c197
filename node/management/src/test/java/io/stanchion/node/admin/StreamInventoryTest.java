package io.stanchion.node.admin;

import static io.stanchion.node.admin.StoredStreams.NOW_NANOS;
import static io.stanchion.node.admin.StoredStreams.durable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.jetstream.ConsumerInfo;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** The lists of consumers, and what an operator is told about one that does not move. */
class StreamInventoryTest {
    private final StoredStreams streams = new StoredStreams();
    private final StreamInventory inventory = streams.inventory();
    private final ConsumerInfo.Builder consumer = durable("C");

    private void assertExplained(Progress progress, String... parts) throws Exception {
        StoredStream stream = streams.add("$G", "S", consumer);
        StreamConsumerSummary summary =
                inventory.explained(inventory.consumers(List.of(stream))).get(0);
        assertThat(summary.getProgress()).isEqualTo(progress);
        assertThat(summary.getExplanation()).contains(parts).doesNotContain("_INBOX");
    }

    private static long secondsAgo(long seconds) {
        return NOW_NANOS - TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void shouldListAllPagesByAccountStreamAndName() throws Exception {
        streams.add("B", "S", durable("x"));
        streams.add("A", "S", durable("a"), durable("b"), durable("c"), durable("d"), durable("e"));

        assertThat(inventory.consumers(inventory.streams("S")))
                .extracting(StreamConsumerSnapshot::name)
                .containsExactly("a", "b", "c", "d", "e", "x");
        assertThat(inventory.streams("B/S"))
                .extracting(StoredStream::qualifiedName)
                .containsExactly("B/S");
    }

    @Test
    void shouldDivideAFullListBetweenTheAccounts() throws Exception {
        streams.add("A", "S", durable("a"), durable("b"), durable("c"), durable("d"));
        streams.add("A", "T", durable("e"));
        streams.add("B", "S", durable("x"));

        var listing = new ConsumerLister(streams.leader(), ConsumerLister.Mode.EXACT).list(inventory.streams(), 4);

        assertThat(listing.consumers()).extracting(StreamConsumerSnapshot::name).containsExactly("a", "b", "c", "x");
        assertThat(listing.isComplete()).isFalse();
    }

    @Test
    void shouldObserveTheOtherAccountsIfOneGetsNoAnswer() throws Exception {
        for (int i = 0; i < 100; i++) {
            streams.add("A", "S" + i, consumer);
        }
        streams.add("B", "S", durable("x"), durable("y"), durable("z"));
        streams.ignore("A");

        var listing = inventory.observe(inventory.streams());

        assertThat(listing.consumers()).extracting(StreamConsumerSnapshot::name).containsExactly("x", "y", "z");
        assertThat(listing.isComplete()).isFalse();
    }

    @Test
    void shouldNotPassAMissingLeaderOffAsAnEmptyList() {
        streams.add("A", "S", consumer);
        streams.loseLeader();

        assertThatThrownBy(() -> inventory.consumers(inventory.streams())).isInstanceOf(TimeoutException.class);
    }

    @Test
    void shouldSayThatNobodyPulls() throws Exception {
        consumer.setNumPending(5);
        assertExplained(
                Progress.OFFLINE,
                "Consumer C of stream S is 5 messages behind; the oldest of them is 60 s old.",
                "No client pulls");
    }

    @Test
    void shouldNotCallAConsumerOfflineBetweenTwoPulls() throws Exception {
        consumer.setNumPending(3).getDeliveredBuilder().setLastActiveNanos(secondsAgo(2));
        assertExplained(Progress.BEHIND, "the clients set the pace");
    }

    @Test
    void shouldNameTheQueueGroupThatIsMissing() throws Exception {
        consumer.setNumPending(5)
                .getConfigBuilder()
                .setDeliverSubject("_INBOX.secret")
                .setDeliverGroup("workers");
        assertExplained(Progress.OFFLINE, "It is not bound", "in queue group workers");
    }

    @Test
    void shouldSayThatMaxAckPendingIsReached() throws Exception {
        consumer.setNumPending(3)
                .setNumAckPending(2)
                .setNumWaiting(1)
                .getConfigBuilder()
                .setMaxAckPending(2);
        consumer.getActivityBuilder().setUnacknowledgedSinceNanos(secondsAgo(41));
        assertExplained(
                Progress.STUCK,
                "2 messages are delivered and not acknowledged",
                "for 41 s",
                "That is its max_ack_pending");
    }

    @Test
    void shouldNameTheKeyThatFillsTheLookAhead() throws Exception {
        consumer.setNumPending(4).setNumAckPending(1).setNumWaiting(1);
        consumer.getActivityBuilder()
                .setBlockingKey("alice")
                .setBlockingSequence(1)
                .setBlockedMessages(3)
                .setLookAheadFull(true);

        assertExplained(
                Progress.BEHIND, "Key \"alice\"", "3 messages wait for the ack of message 1", "look-ahead is full");
    }

    @Test
    void shouldSayThatFlowControlIsNotAnswered() throws Exception {
        consumer.setNumPending(3).setPushBound(true).getConfigBuilder().setDeliverSubject("_INBOX.secret");
        consumer.getActivityBuilder().setAwaitsFlowControl(true);
        assertExplained(Progress.STUCK, "answers a flow control request");
    }

    @Test
    void shouldPointAtTheMessageOnWhichTheClientFails() throws Exception {
        consumer.setNumAckPending(1)
                .setNumWaiting(1)
                .getActivityBuilder()
                .setWorstSequence(4)
                .setWorstRedeliveries(7);
        assertExplained(Progress.STUCK, "Message 4 was redelivered 7 times", "stanchion peek S --from 4");
    }

    @Test
    void shouldSayThatTheDeliveriesOfAMessageAreUsedUp() throws Exception {
        consumer.setNumWaiting(1).getActivityBuilder().setExhausted(1).setLastExhausted(3);
        consumer.getConfigBuilder().setMaxDeliver(2);
        assertExplained(Progress.CAUGHT_UP, "1 message has reached max_deliver, which is 2", "number 3");
    }

    @Test
    void shouldSayThatAFilterCanNeverMatch() throws Exception {
        consumer.setNumWaiting(1).getConfigBuilder().setFilterSubject("order.new");
        assertExplained(Progress.CAUGHT_UP, "its filter order.new matches none of the stream's subjects, orders.>");
    }

    @Test
    void shouldSayThatNoStoredMessageMatches() throws Exception {
        streams.matchNothing();
        consumer.setNumWaiting(1).getConfigBuilder().setFilterSubject("orders.nwe");
        assertExplained(Progress.CAUGHT_UP, "no stored message matches its filter orders.nwe");
    }

    @Test
    void shouldSayThatTheStoredMessagesWereSkipped() throws Exception {
        consumer.setNumWaiting(1).getConfigBuilder().setFilterSubject("orders.new");
        assertExplained(Progress.CAUGHT_UP, "Its deliver policy has skipped");
    }
}
