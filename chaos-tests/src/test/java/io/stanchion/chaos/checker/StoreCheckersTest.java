package io.stanchion.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.checker.input.NodeStore.StoredDigest;
import io.stanchion.chaos.checker.input.ReplicaStatus;
import io.stanchion.chaos.checker.input.StopTimes;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.Limits;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.SubscriberPlan;
import io.stanchion.raftsm.model.PublishFence;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checkers of stored data, on inputs with planted violations. */
class StoreCheckersTest {
    private final CheckerInputFixture checkerInputFixture = new CheckerInputFixture();

    @Test
    void shouldFindNothingInAValidRound() {
        assertThat(Checkers.check(checkerInputFixture.input())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 9})
    void shouldFindALossAtTheBeginningTheMiddleAndTheEndOfOneNode(int which) {
        checkerInputFixture.store("b").remove(which);

        assertThat(checkerInputFixture.checkedBy(new LostMessages()))
                .singleElement()
                .satisfies(
                        finding -> assertThat(finding.what()).contains("node b").contains("1/" + (which + 1)))
                .satisfies(finding -> assertThat(finding.evidence()).hasSize(2));
    }

    @Test
    void shouldNotAskForAPublishOfUnknownEnd() {
        checkerInputFixture.forget(Action.PUBLISH, Phase.OK, 10);
        checkerInputFixture.stores.values().forEach(messages -> messages.remove(9));

        assertThat(checkerInputFixture.checkedBy(new LostMessages())).isEmpty();
    }

    @Test
    void shouldTellATrimmedMessageFromALostOne() {
        checkerInputFixture.limits = new Limits(4, Map.of(), Map.of());
        checkerInputFixture
                .stores
                .values()
                .forEach(messages -> messages.subList(0, 6).clear());
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).isEmpty();

        checkerInputFixture.events.add(CheckerInputFixture.publish(20, Phase.INVOKE, 11));
        checkerInputFixture.events.add(CheckerInputFixture.publish(20.1, Phase.OK, 11));
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).hasSize(3);
    }

    @Test
    void shouldFindWhatNobodyPublished() {
        checkerInputFixture.store("a").add(CheckerInputFixture.stored(11, 99));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages())).hasSize(1);
    }

    @Test
    void shouldFindACorruptMessageOnADisk() {
        checkerInputFixture.store("a").set(3, new StoredMessage(4, 4, CheckerInputFixture.BYTES, null));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages())).hasSize(1);
    }

    @Test
    void shouldFindWhatWasRefusedAndStoredNevertheless() {
        checkerInputFixture.forget(Action.PUBLISH, Phase.OK, 5);
        checkerInputFixture.events.add(CheckerInputFixture.publish(5.1, Phase.FAIL, 5));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages()))
                .as("three stores and a delivery")
                .hasSize(4);
    }

    @Test
    void shouldFindAMessageOfAnotherChannel() {
        checkerInputFixture
                .store("c")
                .set(2, new StoredMessage(3, 3, CheckerInputFixture.BYTES, new MessageStamp(1, 3, "events")));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages())).hasSize(1);
    }

    @Test
    void shouldFindADeliveryThatNobodyPublished() {
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12, "reader#1", 11, 77, false));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages())).hasSize(1);
    }

    @Test
    void shouldFindADeliveryOfWhatIsNotStored() {
        checkerInputFixture.events.add(CheckerInputFixture.publish(12, Phase.INVOKE, 11));
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12.2, "reader#1", 11, 11, false));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("not stored"));
    }

    @Test
    void shouldFindADeliveryUnderTheNumberOfAnother() {
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12, "reader#1", 9, 10, true));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("under the number of another"));
    }

    @Test
    void shouldNotAskForWhatWasTrimmedAfterItsDelivery() {
        checkerInputFixture.stores.values().forEach(messages -> messages.remove(0));

        assertThat(checkerInputFixture.checkedBy(new UnexpectedMessages())).isEmpty();
    }

    @Test
    void shouldFindAPublishThatIsStoredTwice() {
        checkerInputFixture.store("c").add(CheckerInputFixture.stored(11, 4));

        assertThat(checkerInputFixture.checkedBy(new DuplicateMessages()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("as 4 and 11"));
    }

    @Test
    void shouldFindALostAndARepeatedMessageAmongTrimmedOnesByTheirDeliveries() {
        checkerInputFixture.limits = new Limits(5, Map.of(), Map.of());
        checkerInputFixture
                .stores
                .values()
                .forEach(messages -> messages.subList(0, 5).clear());
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).isEmpty();
        assertThat(checkerInputFixture.checkedBy(new DuplicateMessages())).isEmpty();

        checkerInputFixture.forget(Action.DELIVER, Phase.INFO, 3);
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).isEmpty();

        checkerInputFixture.events.add(CheckerInputFixture.delivery(3.2, "reader#1", 3, 2, false));
        assertThat(checkerInputFixture.checkedBy(new LostMessages()))
                .hasSize(3)
                .allMatch(finding -> finding.what().contains("lost message 1/3"));
        assertThat(checkerInputFixture.checkedBy(new DuplicateMessages()))
                .hasSize(3)
                .allMatch(finding -> finding.what().contains("as 2 and 3"));
    }

    /** Its plan refuses every 25th message. */
    @Test
    void shouldFindALostARepeatedAndAnInventedDeadLetter() {
        checkerInputFixture.events.add(CheckerInputFixture.event(11, Phase.INVOKE, Action.SUBSCRIBE, 1001, "picky#1")
                .withNote(new SubscriberPlan(
                                "picky", CheckerInputFixture.CHANNEL, "picky", "", SubscriberPlan.Start.ALL, 2, 2, 0)
                        .write()));
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12, "picky#1", 50, 7, false));
        assertThat(checkerInputFixture.checkedBy(new DeadLetters()))
                .as("one for each node")
                .hasSize(3);

        checkerInputFixture.deadLetters.add(CheckerInputFixture.stored(1, 7));
        assertThat(checkerInputFixture.checkedBy(new DeadLetters())).isEmpty();
        checkerInputFixture.deadLetters.add(CheckerInputFixture.stored(2, 7));
        assertThat(checkerInputFixture.checkedBy(new DeadLetters())).hasSize(3);
        checkerInputFixture.deadLetters.set(1, CheckerInputFixture.stored(2, 8));
        assertThat(checkerInputFixture.checkedBy(new DeadLetters())).hasSize(3);
    }

    @Test
    void shouldFindAGap() {
        checkerInputFixture.store("a").remove(5);

        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity())).hasSize(1);
    }

    @Test
    void shouldFindATimestampThatGoesBack() {
        checkerInputFixture
                .store("a")
                .set(
                        5,
                        new StoredMessage(
                                6, 1, CheckerInputFixture.BYTES, new MessageStamp(1, 6, CheckerInputFixture.CHANNEL)));

        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity())).hasSize(1);
    }

    @Test
    void shouldFindAChannelAboveAndBelowItsLimit() {
        checkerInputFixture.limits = new Limits(9, Map.of(), Map.of());
        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity())).hasSize(3);

        checkerInputFixture
                .stores
                .values()
                .forEach(messages -> messages.subList(0, 3).clear());
        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity())).hasSize(3);
    }

    /** Ten messages of 2 KiB each. */
    @Test
    void shouldFindAChannelAboveAndBelowItsLimitOfBytes() {
        checkerInputFixture.limits = new Limits(100, Map.of(CheckerInputFixture.CHANNEL, 10L << 10), Map.of());
        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity()))
                .hasSize(3)
                .allSatisfy(finding -> assertThat(finding.what()).contains("20480 bytes"));

        checkerInputFixture
                .stores
                .values()
                .forEach(messages -> messages.subList(0, 5).clear());
        assertThat(Checkers.check(checkerInputFixture.input())).isEmpty();

        checkerInputFixture
                .stores
                .values()
                .forEach(messages -> messages.subList(0, 4).clear());
        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity())).hasSize(3);
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).hasSize(27);
    }

    @Test
    void shouldFindWhatIsKeptTooLongAndWhatIsGoneTooEarly() {
        long now = System.currentTimeMillis();
        checkerInputFixture.limits =
                new Limits(100, Map.of(), Map.of(CheckerInputFixture.CHANNEL, Duration.ofSeconds(60)));
        checkerInputFixture.stopTimes = new StopTimes(now, now + 1_000, true);
        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity()))
                .as("timestamps of 1970")
                .hasSize(3);

        checkerInputFixture.stores.values().forEach(messages -> messages.remove(0));
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).hasSize(3);
        checkerInputFixture.stopTimes = new StopTimes(now, now + 1_000, false);
        assertThat(checkerInputFixture.checkedBy(new ChannelIntegrity())).isEmpty();
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).isEmpty();
        checkerInputFixture.stopTimes = new StopTimes(now + 70_000, now + 70_000, true);
        assertThat(checkerInputFixture.checkedBy(new LostMessages())).isEmpty();
    }

    /** They are stopped one after the other, and messages grow old in between. */
    @Test
    void shouldForgiveANodeThatHasDroppedMoreOldMessages() {
        checkerInputFixture.store("c").remove(0);
        assertThat(checkerInputFixture.checkedBy(new ReplicasAgree())).hasSize(1);

        checkerInputFixture.limits =
                new Limits(100, Map.of(), Map.of(CheckerInputFixture.CHANNEL, Duration.ofSeconds(60)));
        assertThat(checkerInputFixture.checkedBy(new ReplicasAgree())).isEmpty();
    }

    @Test
    void shouldFindTwoNodesThatTradeMessages() {
        checkerInputFixture.store("b").set(3, CheckerInputFixture.stored(4, 5));
        checkerInputFixture.store("b").set(4, CheckerInputFixture.stored(5, 4));

        assertThat(checkerInputFixture.checkedBy(new ReplicasAgree())).hasSize(2);
    }

    @Test
    void shouldFindANodeThatEndsEarlier() {
        checkerInputFixture.store("c").remove(9);

        assertThat(checkerInputFixture.checkedBy(new ReplicasAgree())).hasSize(1);
    }

    @Test
    void shouldFindASequenceThatWasDeliveredWithAnotherMessage() {
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12, "reader#1", 4, 5, true));

        assertThat(checkerInputFixture.checkedBy(new ReplicasAgree())).hasSize(1);
    }

    @Test
    void shouldFindWhatIsStoredBeforeSomethingThatWasAcknowledgedEarlier() {
        checkerInputFixture.stores.values().forEach(messages -> {
            messages.set(6, CheckerInputFixture.stored(7, 8));
            messages.set(7, CheckerInputFixture.stored(8, 7));
        });

        assertThat(checkerInputFixture.checkedBy(new RealTimeOrder())).hasSize(1);
        assertThat(checkerInputFixture.checkedBy(new PublisherOrder())).hasSize(1);
    }

    @Test
    void shouldNotAllowReorderingBecauseTheConnectionBrokeBetween() {
        checkerInputFixture.stores.values().forEach(messages -> {
            messages.set(6, CheckerInputFixture.stored(7, 8));
            messages.set(7, CheckerInputFixture.stored(8, 7));
        });
        checkerInputFixture.events.add(CheckerInputFixture.event(7.5, Phase.INFO, Action.DISCONNECT, 0, "client"));

        assertThat(checkerInputFixture.checkedBy(new PublisherOrder())).hasSize(1);
        checkerInputFixture.forget(Action.PUBLISH, Phase.OK, 7);
        assertThat(checkerInputFixture.checkedBy(new PublisherOrder()))
                .as("without an answer")
                .hasSize(1);
    }

    @Test
    void shouldAllowReorderingOnlyWhenANewSessionBeganExactlyBetween() {
        checkerInputFixture.stores.values().forEach(messages -> {
            messages.set(6, CheckerInputFixture.stored(7, 8));
            messages.set(7, CheckerInputFixture.stored(8, 7));
        });
        checkerInputFixture.events.add(CheckerInputFixture.event(8.5, Phase.INVOKE, Action.CONNECT, 20, "client"));
        assertThat(checkerInputFixture.checkedBy(new PublisherOrder())).hasSize(1);

        checkerInputFixture.events.add(CheckerInputFixture.event(7.5, Phase.INVOKE, Action.CONNECT, 21, "client"));

        assertThat(checkerInputFixture.checkedBy(new PublisherOrder())).isEmpty();
    }

    @Test
    void shouldNotAllowReorderingBecauseTheRoundWasLong() {
        checkerInputFixture.stores.values().forEach(messages -> {
            messages.set(6, CheckerInputFixture.stored(7, 8));
            messages.set(7, CheckerInputFixture.stored(8, 7));
        });
        checkerInputFixture.forget(Action.PUBLISH, Phase.OK, 7);
        checkerInputFixture.events.add(CheckerInputFixture.event(7.5, Phase.INFO, Action.DISCONNECT, 0, "client"));
        checkerInputFixture.events.add(CheckerInputFixture.ack(600, "reader#1", 10));

        assertThat(checkerInputFixture.checkedBy(new PublisherOrder())).hasSize(1);
    }

    @Test
    void shouldAllowReorderingWhenAMessageFromABrokenConnectionHasOutlivedTheFence() {
        long late = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) + PublishFence.TTL_NANOS;
        checkerInputFixture.stores.values().forEach(messages -> {
            messages.set(6, CheckerInputFixture.stored(7, 8));
            messages.set(
                    7,
                    new StoredMessage(
                            8, late, CheckerInputFixture.BYTES, new MessageStamp(1, 7, CheckerInputFixture.CHANNEL)));
        });
        assertThat(checkerInputFixture.checkedBy(new PublisherOrder()))
                .as("the connection has held")
                .hasSize(1);

        checkerInputFixture.events.add(CheckerInputFixture.event(7.5, Phase.INFO, Action.DISCONNECT, 0, "client"));

        assertThat(checkerInputFixture.checkedBy(new PublisherOrder())).isEmpty();
    }

    @Test
    void shouldFindReplicasThatDiffer() {
        checkerInputFixture.digests.put("c", new StoredDigest(70, CheckerInputFixture.digest(8)));

        assertThat(checkerInputFixture.checkedBy(new DigestsEqual()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("index 70", "node a", "node c", "stored"));
    }

    @Test
    void shouldNotCompareReplicasThatHaveAppliedOtherEntries() {
        checkerInputFixture.digests.put("c", new StoredDigest(71, CheckerInputFixture.digest(8)));

        assertThat(checkerInputFixture.checkedBy(new DigestsEqual())).isEmpty();
    }

    @Test
    void shouldFindReplicasThatSayTheyDiffer() {
        checkerInputFixture.replicas.put("b", new ReplicaStatus("b", 60, "1.5.abd", 0));

        assertThat(checkerInputFixture.checkedBy(new DigestsEqual())).hasSize(1);
    }

    @Test
    void shouldFindReplicasThatWereNeverCompared() {
        checkerInputFixture.replicas.put("b", new ReplicaStatus("b", 0, "", 0));

        assertThat(checkerInputFixture.checkedBy(new DigestsEqual())).hasSize(1);
    }

    @Test
    void shouldFindThatReplicasHaveDifferedAndWereRepaired() {
        checkerInputFixture.replicas.put("b", new ReplicaStatus("b", 60, "1.5.abc", 1));

        assertThat(checkerInputFixture.checkedBy(new DigestsEqual())).hasSize(1);
    }
}
