package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.DeadLetterInfo;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.proto.admin.Progress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each reason for which a consumer gets nothing, and the sentences that tell it from the others. */
class ConsumerDiagnosisTest {
    private static final ChannelInfo ORDERS = ChannelInfo.newBuilder()
            .setName("orders")
            .setMessages(100)
            .setFirstSequence(1)
            .setLastSequence(100)
            .setLastMessageMillis(180_000)
            .build();

    private static MemberInfo.Builder worker(String clientId) {
        return MemberInfo.newBuilder()
                .setClientId(clientId)
                .setOnline(true)
                .setStarted(true)
                .setNode("b")
                .setClientNode("b")
                .setMaxInFlight(16);
    }

    private static ConsumerInfo.Builder behind(long lag) {
        return ConsumerInfo.newBuilder()
                .setChannel("orders")
                .setDurableName("archive")
                .setLag(lag)
                .setLagMillis(60_000);
    }

    private static MemberInfo.Builder stuck(String clientId) {
        return worker(clientId)
                .setUnacknowledged(16)
                .setUnacknowledgedMillis(41_000)
                .setKnownFromStart(true)
                .setNextRedeliveryMillis(3_000);
    }

    private static String explain(ConsumerInfo.Builder consumer) {
        return ConsumerDiagnosis.of(ORDERS, consumer.build());
    }

    @Test
    void shouldSayThatAClientHasAcknowledgedNothing() {
        assertThat(explain(behind(84).addMembers(stuck("worker-3"))))
                .isEqualTo("Durable archive of client worker-3 is 84 messages behind; the oldest of them is 60 s old."
                        + " worker-3 holds 16 of 16 messages and has acknowledged none for 41 s, so it gets"
                        + " nothing new. It has acknowledged nothing since it subscribed. The next redelivery"
                        + " is in 3 s. Check that the client acknowledges each message, and that the work for"
                        + " one message takes less than its ack wait.");
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 5_000})
    void shouldClaimNeitherProgressNorAStandstillWhileAnAckIsNotOverdue(long quietMillis) {
        assertThat(explain(behind(84).addMembers(stuck("w").setAcknowledged(90).setUnacknowledgedMillis(quietMillis))))
                .contains("w holds 16 of 16 messages, and its next ack has been outstanding for "
                        + HumanFormat.duration(quietMillis) + "; it counts as stuck after 10 s. It has acknowledged 90")
                .doesNotContain("progress", "nothing new", "acknowledged none", "Check that");
    }

    @Test
    void shouldNotCallASlowClientStuckWhoseMessagesOutlastTheAckWait() {
        ConsumerInfo.Builder consumer = behind(84)
                .addMembers(stuck("w")
                        .setAcknowledged(90)
                        .setUnacknowledgedMillis(300)
                        .setRedelivered(12)
                        .setWorstSequence(17)
                        .setWorstRedeliveries(5));

        assertThat(ConsumerDiagnosis.progressOf(consumer)).isEqualTo(Progress.BEHIND);
        assertThat(explain(consumer))
                .contains("lower its max in flight", "Message 17 was", "\"stanchion peek orders --from 17 --count 1\"")
                .doesNotContain("probably fails");
    }

    @Test
    void shouldSayThatAClientHasStoppedAcknowledging() {
        assertThat(explain(behind(84).addMembers(stuck("w").setAcknowledged(90))))
                .contains("has acknowledged none for 41 s, so it gets nothing new");
    }

    @Test
    void shouldLeaveOutAnAgeThatIsUnknown() {
        assertThat(explain(behind(84)
                        .setLagMillis(0)
                        .addMembers(MemberInfo.newBuilder().setClientId("w"))))
                .contains("84 messages wait for it.");
    }

    @Test
    void shouldNameTheMessageOnWhichAClientFails() {
        MemberInfo.Builder member = worker("p1")
                .setUnacknowledged(1)
                .setUnacknowledgedMillis(4_000)
                .setAcknowledged(99)
                .setRedelivered(1)
                .setWorstSequence(5)
                .setWorstRedeliveries(7);
        assertThat(explain(behind(1).addMembers(member)))
                .contains("Message 5 was redelivered 7 times, so the client probably fails on it.")
                .contains("\"stanchion peek orders --from 5 --count 1\"");
    }

    @Test
    void shouldSayHowAnOfflineDurableContinues() {
        assertThat(explain(behind(84).addMembers(MemberInfo.newBuilder().setClientId("worker-3"))))
                .contains("Durable archive of client worker-3 is offline: no client uses it, so it gets nothing.")
                .contains("84 messages wait for it")
                .contains("It continues when client worker-3 subscribes to orders with durable name archive again.");
    }

    @Test
    void shouldTellAConsumerThatIsUpToDateFromOneThatAskedForNewMessagesOnly() {
        MemberInfo.Builder member = worker("w").setKnownFromStart(true);
        assertThat(explain(behind(0).addMembers(member.setAcknowledged(100))))
                .contains("has acknowledged everything. The last message is number 100, 3 min old.");
        assertThat(explain(behind(0).addMembers(member.setAcknowledged(0))))
                .contains("None was published since it subscribed")
                .contains("gets older messages only if it asks for them");
    }

    @Test
    void shouldSayThatNothingWasEverPublished() {
        ChannelInfo empty = ChannelInfo.newBuilder().setName("orders").build();
        assertThat(ConsumerDiagnosis.of(empty, behind(0).addMembers(worker("w")).build()))
                .isEqualTo("Nothing was ever published to orders.");
    }

    @Test
    void shouldTellALostClientFromALostSubscription() {
        assertThat(explain(behind(5).addMembers(worker("w").setNode("").setClientNode(""))))
                .contains("w is not connected to any node.");
        assertThat(explain(behind(5).addMembers(worker("w").setNode(""))))
                .contains("w is connected to node b, but no longer listens to this subscription.")
                .contains("\"stanchion disconnect w\"");
    }

    @Test
    void shouldSayThatASubscriptionHasNotBegunYet() {
        assertThat(explain(behind(5).addMembers(worker("w").setStarted(false)))).contains("w has just subscribed.");
    }

    @Test
    void shouldSayThatAClientHangsOrReadsSlowly() {
        assertThat(explain(behind(5).addMembers(worker("w").setMissesHeartbeats(true))))
                .contains("does not answer heartbeats");
        assertThat(explain(behind(5).addMembers(worker("w").setReadsSlowly(true))))
                .contains("does not read its connection fast enough")
                .doesNotContain("has capacity");
    }

    @Test
    void shouldSayWhoInAQueueGroupHoldsWhatTheOthersWaitFor() {
        ConsumerInfo.Builder group = behind(16)
                .setQueueGroup("workers")
                .setUnacknowledged(16)
                .addMembers(stuck("one"))
                .addMembers(worker("two"));
        assertThat(explain(group))
                .startsWith("Queue group archive:workers is 16 messages behind")
                .contains("one holds 16 of 16 messages")
                .contains("Nothing else waits to be delivered. two has capacity and gets the next message.");
    }

    @Test
    void shouldSayWhereAMessageWentThatWasDeliveredTooOften() {
        DeadLetterInfo.Builder last = DeadLetterInfo.newBuilder().setSequence(5).setMillis(60_000);
        ConsumerInfo.Builder consumer = behind(0).addMembers(worker("p1").setAcknowledged(1));

        assertThat(explain(consumer.setExhausted(1).setLastExhausted(last)))
                .endsWith("1 message was withdrawn after the maximum number of deliveries; it was number 5, 60 s ago."
                        + " It did not become a dead letter, because the configuration says so.");
        assertThat(explain(consumer.setExhausted(3)
                        .setLastExhausted(
                                last.setDeadLetterChannel("dead.orders").setDeadLetterSequence(9))))
                .endsWith(
                        "3 messages were withdrawn after the maximum number of deliveries; the last was number 5, 60 s"
                                + " ago. It is in dead.orders: \"stanchion peek dead.orders --from 9 --count 1\"."
                                + " \"stanchion resend\" sends dead letters back.");
    }

    @Test
    void shouldNameTheMemoryThatStopsAConsumerWithRoomInItsWindow() {
        ConsumerInfo.Builder consumer = behind(84).setPendingMemoryFull(true).addMembers(worker("w"));

        assertThat(ConsumerDiagnosis.progressOf(consumer)).isEqualTo(Progress.STUCK);
        assertThat(explain(consumer)).contains("pending_memory", "max_memory").doesNotContain("getting messages now");
    }
}
