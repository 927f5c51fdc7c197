package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.limit.Limit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerConfig.AckPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.DeliverPolicy;
import io.stanchion.proto.jetstream.ConsumerLimits;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.store.CorruptMessageException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The exact times, counters and statuses of one consumer. */
final class JetStreamConsumerTest extends JetStreamConsumerFixture {
    @Test
    void shouldStartWithTheLastMessageOfEachSubject() {
        create(explicit()
                .setDeliverPolicy(DeliverPolicy.DELIVER_LAST_PER_SUBJECT)
                .setFilterSubject("s.*"));
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 0/3 floor 0/3 unacknowledged 0 pending 2");

        publish("s.c");
        pull("i", batch(9).setNoWait(true));

        assertThat(after(0)).containsExactly("i 4 x1 #1 +2", "i 5 x1 #2 +1", "i 6 x1 #3 +0", "i 404 No Messages");
    }

    @Test
    void shouldEndAStalledNoWaitRequestWithMessagesInsteadOfSendingAHeartbeat() {
        create(explicit().setMaxAckPending(1));
        pull("a", batch(9).setNoWait(true).setExpiresNanos(500 * MILLIS).setIdleHeartbeatNanos(200 * MILLIS));

        assertThat(after(100)).containsExactly("a 1 x1 #1 +4");
        assertThat(after(100)).containsExactly("a 404 No Messages");
    }

    @Test
    void shouldStartWithTheLastMatchAtItsCreation() {
        create(explicit().setDeliverPolicy(DeliverPolicy.DELIVER_LAST).setFilterSubject("s.b"));
        publish("s.b");
        pull("i", batch(9));

        assertThat(after(0)).containsExactly("i 4 x1 #1 +1", "i 6 x1 #2 +0");
    }

    @Test
    void shouldMoveTheFloorsBelowTheOldestPendingMessage() {
        create(explicit().setFilterSubject("s.a"));
        pull("i", batch(3));
        after(0);

        ack(3);
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 3/5 floor 0/0 unacknowledged 2 pending 0");
        ack(1);
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 3/5 floor 2/4 unacknowledged 1 pending 0");
    }

    @Test
    void shouldNotCountAMessageThatIsDeletedJustBeforeItsDelivery() {
        create(explicit());
        pull("i", batch(1));
        after(0);
        StreamLog.Applied deletion =
                log.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(3)));
        log.published.remove(3L);
        pull("i", batch(4));
        assertThat(after(0)).containsExactly("i 2 x1 #2 +3", "i 4 x1 #3 +1", "i 5 x1 #4 +0");
        leader.follow(deletion);

        ack(1);
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 4/5 floor 1/1 unacknowledged 3 pending 0");
        ack(2);
        ack(4);
        assertThat(counters(leader.info("C"))).isEqualTo("delivered 4/5 floor 3/4 unacknowledged 1 pending 0");
    }

    @Test
    void shouldLetWaitingPullsTakeTurnsAndTimeOut() {
        create(explicit().setDeliverPolicy(DeliverPolicy.DELIVER_NEW));
        pull("a", batch(2));
        pull("b", batch(3).setExpiresNanos(500 * MILLIS).setIdleHeartbeatNanos(200 * MILLIS));
        publish("s.a", "s.a", "s.a", "s.a");

        assertThat(after(0)).containsExactly("a 6 x1 #1 +3", "b 7 x1 #2 +2", "a 8 x1 #3 +1", "b 9 x1 #4 +0");
        assertThat(after(200)).containsExactly("b 100 Idle Heartbeat Nats-Last-Consumer: 4 Nats-Last-Stream: 9");
        assertThat(after(300)).containsExactly("b 408 Request Timeout Nats-Pending-Messages: 1 Nats-Pending-Bytes: 0");
    }

    @Test
    void shouldGiveAMessageThatIsTooLargeForOnePullToTheNext() {
        create(explicit());
        pull("a", batch(9).setMaxBytes(10));
        pull("b", batch(1));

        assertThat(after(0))
                .containsExactly(
                        "a 409 Message Size Exceeds MaxBytes Nats-Pending-Messages: 9 Nats-Pending-Bytes: 10",
                        "b 1 x1 #1 +4");
    }

    @Test
    void shouldWaitForTheSubscriptionOfAPullButNotForOneThatHasEnded() {
        create(explicit());
        leader.absent.add("late");
        pull("late", batch(1));
        pull("gone", batch(1));
        leader.absent.add("gone");
        assertThat(after(10)).isEmpty();

        leader.absent.clear();

        assertThat(after(10)).containsExactly("late 1 x1 #1 +4");
    }

    @Test
    void shouldEndAnImportedPullWhoseSubscriptionArrivesLateAndLeavesButServeOneThatIsNeverSeen() {
        create(explicit().setFilterSubject("s.new"));
        for (String worker : List.of("late", "unseen")) {
            leader.absent.add(worker);
            pull(
                    "to-" + worker,
                    batch(1).setImporter("B")
                            .setImporterInbox(ByteString.copyFromUtf8(worker))
                            .setImporterInboxUnconfirmed(true));
        }
        assertThat(after(20)).isEmpty();
        leader.absent.remove("late");
        assertThat(after(20)).isEmpty();
        leader.absent.add("late");

        publish("s.new");

        assertThat(after(10)).singleElement().asString().startsWith("to-unseen 6 x1");
    }

    @Test
    void shouldFollowTheBackoffUntilTheLastDelivery() {
        create(explicit()
                .setFilterSubject("s.b")
                .setMaxAckPending(1)
                .setMaxDeliver(3)
                .addBackoffNanos(200 * MILLIS)
                .addBackoffNanos(600 * MILLIS));
        pull("i", batch(4));

        assertThat(after(199)).containsExactly("i 2 x1 #1 +1");
        assertThat(after(1)).containsExactly("i 2 x2 #2 +1");
        assertThat(after(599)).isEmpty();
        assertThat(after(1)).containsExactly("i 2 x3 #3 +1");
        assertThat(after(600)).containsExactly("i 4 x1 #4 +0");
        assertThat(leader.advisories)
                .filteredOn(advisory -> advisory.getKind() == Advisory.Kind.MAX_DELIVERIES)
                .map(advisory -> advisory.getStreamSeq() + " x" + advisory.getDeliveries())
                .containsExactly("2 x3");
    }

    @Test
    void shouldKeepTheDelayOfANakAcrossAFailover() {
        create(explicit().setMaxAckPending(1));
        pull("i", batch(1));
        after(0);
        ack(ConsumerAck.Kind.NAK, 1, 5_000);
        commit();

        failOver();
        pull("i", batch(1));

        assertThat(after(4_990)).isEmpty();
        assertThat(after(10)).singleElement().asString().startsWith("i 1 x2 ");
    }

    @Test
    void shouldNotFlagMessagesAfterAFailoverIfNobodyHasPulled() {
        create(explicit());
        failOver();
        pull("i", batch(1));

        assertThat(after(0)).containsExactly("i 1 x1 #1 +4");
    }

    /** A worker fetches the first messages of a new stream one by one. Each delivery and each ack gets a report of its own. */
    private void work(int jobs, long millisPerJob) {
        create(explicit().setAckWaitNanos(30_000 * MILLIS));
        publish(Collections.nCopies(jobs, "s.a").toArray(String[]::new));
        for (int job = 1; job <= jobs; job++) {
            pull("i", batch(1));
            assertThat(after(millisPerJob)).hasSize(1);
            commit();
            ack(job);
            commit();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 100, 400})
    void shouldLetOnlyTheFirstTwoFetchesOfAWorkerWaitForTheLog(long millisPerJob) {
        work(30, millisPerJob);

        assertThat(leader.urgentReports).isEqualTo(2);
    }

    @Test
    void shouldNotReserveAheadForASlowWorker() {
        work(3, 600);
        failOver();
        pull("i", batch(1));

        assertThat(after(0)).containsExactly("i 4 x1 #4 +4");
    }

    @ParameterizedTest
    @CsvSource({"0, i 4 x2 #9 +4", "2, i 4 x1 #4 +4"})
    void shouldFlagMessagesAfterAFailoverUntilAWorkerHasBeenIdle(int idleSeconds, String next) {
        work(3, 1);
        for (int i = 0; i < idleSeconds; i++) {
            after(1_000);
            leader.shrinkReservations();
            commit();
        }
        failOver();
        pull("i", batch(1));

        assertThat(after(0)).containsExactly(next);
    }

    @Test
    void shouldDoubleTheReservationOfAConsumerWithAWindowOfOneAtEachWait() {
        // A deliver group gets no prefetch buffer, which would reserve more.
        create(explicit().setDeliverSubject("d").setDeliverGroup("g").setMaxAckPending(1));
        publish(Collections.nCopies(200, "s.a").toArray(String[]::new));
        for (int sequence = 1; sequence <= 200; sequence++) {
            assertThat(after(1)).hasSize(1);
            ack(sequence);
        }

        assertThat(leader.urgentReports).as("for 1, 4, 8, 16, 32, 64 and 128").isEqualTo(7);
    }

    @Test
    void shouldServeANewWatcherWithoutAReportOrATimer() {
        create(ConsumerConfig.newBuilder()
                .setDeliverSubject("d")
                .setDeliverPolicy(DeliverPolicy.DELIVER_LAST_PER_SUBJECT)
                .setFilterSubject("s.b"));

        assertThat(after(0)).containsExactly("d 4 x1 #1 +0");
        assertThat(leader.urgentReports).isZero();
    }

    @Test
    void shouldKeepAConsumerUnlimitedUnderALimitOfPendingMessages() {
        leader.apply(StreamLog.command(StreamCommand.newBuilder()
                .setCreate(StreamLog.streamConfig()
                        .setConsumerLimits(ConsumerLimits.newBuilder().setMaxAckPending(1)))));
        publish("s.a", "s.a");
        put(explicit().setMaxAckPending(-1));

        pull("i", batch(2));

        assertThat(after(0)).containsExactly("i 1 x1 #1 +1", "i 2 x1 #2 +0");
        assertThat(leader.info("C").getConfig().getMaxAckPending()).isEqualTo(-1);
    }

    @Test
    void shouldScanInsteadOfMatchingWhenTheLeaderHasNoTime() {
        create(explicit().setFilterSubject("*.b"));
        pull("i", batch(3));
        after(0);
        for (int i = 0; i < 8; i++) {
            leader.apply(StreamLog.put(
                    "newer" + i, explicit().setDurableName("newer" + i).setFilterSubject("*.c")));
        }
        after(0);
        int scans = leader.scans;
        leader.hasTimeToMatch = false;

        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(2)));
        publish("s.b", "s.b");

        assertThat(after(0)).containsExactly("i 6 x1 #3 +1");
        assertThat(counters(leader.info("C"))).endsWith("unacknowledged 2 pending 1");
        assertThat(leader.scans).isEqualTo(scans + 1);
    }

    @Test
    void shouldLeaveHeartbeatsToTheTimerWhenAFurtherPullLooksForRoom() {
        createStream(StreamConfig.Retention.LIMITS);
        put(explicit().setMaxWaiting(1));
        pull("i", batch(1).setExpiresNanos(1_000 * MILLIS).setIdleHeartbeatNanos(MILLIS));
        after(0);
        log.nowNanos += 10 * MILLIS;

        pull("further", batch(1));

        assertThat(received).containsExactly("further 409 Exceeded MaxWaiting");
        assertThat(after(0)).last().asString().startsWith("i 100 Idle Heartbeat");
    }

    @Test
    void shouldNotCheckAllWaitingPullsForEachFurtherPull() {
        createStream(StreamConfig.Retention.LIMITS);
        put(explicit().setMaxWaiting(500));
        IntStream.range(0, 500).forEach(i -> pull("i", batch(1)));
        after(0);
        leader.reaches = 0;

        for (int i = 0; i < 10; i++) {
            log.nowNanos += 10 * MILLIS;
            pull("further", batch(1));
        }

        assertThat(leader.reaches).isLessThanOrEqualTo(1_000);
    }

    @Test
    void shouldNotPassAllUnreadyPullsForEachMessageOfATurn() {
        createStream(StreamConfig.Retention.LIMITS);
        publish(Collections.nCopies(500, "s.a").toArray(String[]::new));
        put(ConsumerConfig.newBuilder().setDurableName("C"));
        after(0);
        leader.absent.add("absent");
        IntStream.range(0, 500).forEach(i -> pull("absent", batch(1)));
        pull("i", batch(500));
        leader.reaches = 0;

        leader.takeTurn();

        assertThat(leader.reaches).isBetween(500, 3_000);
        assertThat(after(0)).hasSize(500);
    }

    @Test
    void shouldKeepAnExhaustedMessageInAWorkQueueUntilALateAck() {
        createStream(StreamConfig.Retention.WORKQUEUE);
        publish("s.a", "s.a");
        put(explicit().setMaxDeliver(1));
        pull("i", batch(2));
        after(0);
        ack(ConsumerAck.Kind.TERM, 2, 0);
        after(1_000);
        commit();
        assertThat(log.content().messages()).isEqualTo(1);

        failOver();
        ack(1);
        commit();

        assertThat(log.content().messages()).isZero();
    }

    @Test
    void shouldStopAPushConsumerUntilItsFlowControlRequestIsAnswered() {
        createStream(StreamConfig.Retention.LIMITS);
        publish(Collections.nCopies(600, "s." + "x".repeat(4_000)).toArray(String[]::new));
        put(ConsumerConfig.newBuilder()
                .setDeliverSubject("d")
                .setFlowControl(true)
                .setIdleHeartbeatNanos(100 * MILLIS));

        List<String> first = after(100);
        assertThat(first).containsOnlyOnce("d 100 FlowControl Request").hasSizeLessThan(600);
        assertThat(first.get(first.size() - 1)).endsWith("Nats-Consumer-Stalled: " + flowSubject);

        leader.request(
                "C",
                ConsumerRequest.newBuilder().setFlowControl(flowSubject.substring("$JS.FC.S.C.".length())),
                reply -> {});
        assertThat(after(0)).contains("d 600 x1 #600 +0");
    }

    @Test
    void shouldReplayWithTheOriginalIntervals() {
        createStream(StreamConfig.Retention.LIMITS);
        publish("s.a");
        log.nowNanos += 300 * MILLIS;
        publish("s.a");
        put(explicit()
                .setReplayPolicy(ConsumerConfig.ReplayPolicy.REPLAY_ORIGINAL)
                .setDeliverSubject("d"));

        assertThat(after(299)).containsExactly("d 1 x1 #1 +1");
        assertThat(after(1)).containsExactly("d 2 x1 #2 +0");
    }

    @Test
    void shouldLimitTheRateAfterABurst() {
        createStream(StreamConfig.Retention.LIMITS);
        publish(Collections.nCopies(400, "s." + "x".repeat(4_000)).toArray(String[]::new));
        put(ConsumerConfig.newBuilder().setDeliverSubject("d").setRateLimitBps(8 * 40_500));

        assertThat(after(0)).hasSizeBetween(255, 262);
        assertThat(after(1_000)).hasSizeBetween(9, 11);
    }

    @Test
    void shouldDeleteAConsumerWhenItsWaitsAndItsThresholdAreOver() {
        create(explicit().setInactiveThresholdNanos(500 * MILLIS));
        pull("i", batch(1));
        after(1_000);
        after(499);
        assertThat(leader.advisories).map(Advisory::getKind).containsExactly(Advisory.Kind.CONSUMER_CREATED);

        after(1);

        assertThat(leader.advisories).map(Advisory::getKind).endsWith(Advisory.Kind.CONSUMER_DELETED);
    }

    @Test
    void shouldEndWaitingPullsWithTheirRestWhenTheNodeStops() {
        create(explicit());
        pull("i", batch(7));
        after(0);

        leader.onShutdown();

        assertThat(after(0)).containsExactly("i 409 Server Shutdown Nats-Pending-Messages: 2 Nats-Pending-Bytes: 0");
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 5_000})
    void shouldApplyAnotherAckWaitToOutstandingMessages(long millis) {
        create(explicit().setMaxAckPending(1));
        pull("i", batch(2));
        after(100);

        put(explicit().setMaxAckPending(1).setAckWaitNanos(millis * MILLIS));

        assertThat(after(millis - 101)).isEmpty();
        assertThat(after(1)).containsExactly("i 1 x2 #2 +4");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, false", "5, false", "3, true", "5, true"})
    void shouldNotPassAMessageThatTheStoreHasLost(long sequence, boolean isRedelivery) {
        create(explicit());
        if (isRedelivery) {
            pull("i", batch(5));
            after(1_000);
        }
        log.published.remove(sequence);

        pull("i", batch(5));

        assertThatThrownBy(() -> after(0)).isInstanceOf(CorruptMessageException.class);
        assertThat(received).hasSize((int) sequence - 1);
    }

    @Test
    void shouldRefuseAReportWithAcksThatIsAppliedInALaterTerm() {
        create(explicit());
        ConsumerProgress.Builder progress =
                ConsumerProgress.newBuilder().setConsumer(1).setJetStream(JetStreamProgress.getDefaultInstance());
        CommandProto report = CommandProto.newBuilder()
                .setProgress(ReportProgressProto.newBuilder().setTerm(log.term).addConsumers(progress))
                .build();
        assertThat(leader.apply(report).hasRefusal()).isFalse();

        failOver();

        assertThat(leader.apply(report).hasRefusal()).isTrue();
    }

    @Test
    void shouldScanAgainInsteadOfKeepingAllRangesThatRemovalsLeave() {
        createStream(StreamConfig.Retention.LIMITS);
        put(ConsumerConfig.newBuilder().setDurableName("C").setAckPolicy(AckPolicy.ACK_NONE));
        leader.runUntilIdle();
        publish(IntStream.range(0, 14_000)
                .mapToObj(i -> i % 70 == 69 ? "s.b" : "s.a")
                .toArray(String[]::new));
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setPurge(PurgeProto.newBuilder().setFilter("s.b"))));
        assertThat(leader.info("C").getNumPending()).isEqualTo(13_800);
        int scans = leader.scans;

        pull("i", batch(14_000));

        assertThat(after(0)).hasSize(13_800).endsWith("i 13999 x1 #13800 +0");
        assertThat(leader.scans).isGreaterThan(scans);
    }

    @Test
    void shouldCountTheDeletedMessagesThatGetNoAdvisory() {
        createStream(StreamConfig.Retention.LIMITS);
        publish(Collections.nCopies(301, "s.a").toArray(String[]::new));
        put(explicit().setMaxAckPending(-1));
        pull("i", batch(300));
        after(0);

        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setUpdate(StreamLog.streamConfig().setMaxMsgs(1))));
        after(0);

        assertThat(leader.advisories)
                .filteredOn(each -> each.getKind() == Advisory.Kind.MESSAGE_TERMINATED)
                .hasSize(256)
                .extracting(Advisory::getReason)
                .containsOnly("Unacknowledged message was deleted");
        assertThat(leader.limitCounters.count(Limit.TERMINATED_ADVISORIES)).isEqualTo(44);
    }

    @Test
    void shouldCountNoRedeliveriesWithOneAttemptAndReportALateTermination() {
        create(explicit().setMaxDeliver(1));
        pull("i", batch(1));
        after(2_000);
        assertThat(leader.info("C").getNumRedelivered()).isZero();

        ack(ConsumerAck.Kind.TERM, 1, 0);
        ack(ConsumerAck.Kind.TERM, 1, 0);
        assertThat(leader.advisories)
                .extracting(Advisory::getKind)
                .endsWith(Advisory.Kind.MAX_DELIVERIES, Advisory.Kind.MESSAGE_TERMINATED);
    }

    @Test
    void shouldSampleAnAckButNoTermination() {
        create(explicit().setSampleFreq("100"));
        pull("i", batch(2));
        after(0);
        ack(ConsumerAck.Kind.TERM, 1, 0);
        ack(2);
        assertThat(leader.advisories)
                .filteredOn(each -> each.getKind() == Advisory.Kind.ACK_SAMPLED)
                .extracting(Advisory::getStreamSeq)
                .containsExactly(2L);
    }

    @Test
    void shouldRefuseANoWaitRequestOnlyIfOthersWaitForMoreThanIsLeft() {
        create(explicit().setMaxAckPending(1));
        pull("a", batch(5));
        after(0);
        pull("b", batch(1).setNoWait(true));
        pull("c", batch(1).setNoWait(true));
        assertThat(after(0)).containsExactly("c 408 Requests Pending");
    }

    @Test
    void shouldNameTheWrongPolicyOfAConsumerOfAWorkQueue() {
        createStream(StreamConfig.Retention.WORKQUEUE);
        put(explicit());
        assertThat(errorOf("C", explicit().setAckPolicy(AckPolicy.ACK_ALL)))
                .isEqualTo(JetStreamError.CONSUMER_FIELD_NOT_UPDATABLE);
        assertThat(errorOf("D", explicit().setDeliverPolicy(DeliverPolicy.DELIVER_NEW)))
                .isEqualTo(JetStreamError.WORKQUEUE_REQUIRES_DELIVER_ALL);
    }

    private JetStreamError errorOf(String name, ConsumerConfig.Builder config) {
        return JetStreamError.of(leader.apply(StreamLog.put(name, config.setDurableName(name)))
                .getConsumer()
                .getError());
    }
}
