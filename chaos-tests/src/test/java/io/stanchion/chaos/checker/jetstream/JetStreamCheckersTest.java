package io.stanchion.chaos.checker.jetstream;

import static io.stanchion.chaos.workload.jetstream.Streams.JOBS;
import static io.stanchion.chaos.workload.jetstream.Streams.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test inserts a violation into a valid round: six messages in each stream and six revisions, one a second, which all consumers get. */
class JetStreamCheckersTest {
    private static final int MESSAGES = 6;

    private final HistoryFixture round = new HistoryFixture();

    @BeforeEach
    void buildValidRound() {
        for (int n = 1; n <= MESSAGES; n++) {
            round.publish(n, n + 0.1, LOG, n, n);
            round.store(n, n);
            round.publish(n, n + 0.1, JOBS, n, n);
            round.write(n, n + 0.1, n, n % 2 == 0 ? n - 1 : Event.NONE, Phase.OK, n);
            round.get(n + 0.2, n + 0.3, n, n);
            for (ConsumerPlan consumer : ConsumerPlan.all()) {
                if (consumer.matches(HistoryFixture.stamp(consumer.stream(), n))) {
                    round.deliver(n + 0.2, consumer.name(), consumer.stream(), n, 1);
                    round.ack(n + 0.3, n + 0.4, consumer.name(), consumer.stream(), n, Phase.OK);
                }
            }
            for (int process = 0; process < ClientPlan.PROCESSES; process++) {
                round.deliver(n + 0.2, ConsumerPlan.orderedOf(process), LOG, n, 1);
                round.watch(n + 0.2, ConsumerPlan.watchOf(process), n, n);
            }
        }
        round.publish(7, 7.1, LOG, 2, Phase.OK, 2, Event.DUPLICATE);
        for (int process = 0; process < ClientPlan.PROCESSES; process++) {
            round.drain(30);
        }
    }

    @Test
    void shouldFindNothingInAValidRound() {
        assertThat(JetStreamCheckers.check(round.input())).isEmpty();
    }

    @Test
    void shouldAllowRepeatsAfterAResetButNoSkips() {
        round.deliver(9, ConsumerPlan.PINNED.name(), LOG, 3, 1);
        assertThat(JetStreamCheckers.check(round.input())).isEmpty();

        round.forget(ConsumerPlan.PINNED.name(), 6);
        assertThat(round.checkedBy(new SkippedMessages())).hasSize(1);
    }

    @Test
    void shouldFindAPinThatTwoClientsHave() {
        deliverWithPin("a", "1");
        deliverWithPin("b", "2");
        deliverWithPin("a", "1");
        assertThat(round.checkedBy(new Pins())).isEmpty();

        deliverWithPin("a", "2");
        assertThat(round.checkedBy(new Pins())).containsExactly("two clients got the pin 2");
    }

    @Test
    void shouldFindAKeyThatOverlapsOrGoesBack() {
        deliverWithKey(1.2, 1, 1);
        deliverWithKey(4.2, 4, 3);
        deliverWithKey(9, 1, 2); // to a slow client
        assertThat(round.checkedBy(new OrderPerKey())).isEmpty();

        deliverWithKey(4.25, 7, 4);
        deliverWithKey(10, 4, 5);
        assertThat(round.checkedBy(new OrderPerKey()))
                .containsExactly(
                        "keyed delivered 7 before the ack of 4, which has the same key",
                        "keyed delivered 4 after 7, which has the same key");
    }

    private void deliverWithKey(double at, long sequence, long consumerSequence) {
        round.deliver(at, ConsumerPlan.KEYED.name(), LOG, sequence, 2);
        round.events.add(round.events.remove(round.events.size() - 1).withNote(Long.toString(consumerSequence)));
    }

    private void deliverWithPin(String process, String pin) {
        round.events.add(Event.now(process, Phase.INFO, Action.STREAM_DELIVER, 0)
                .on(LOG, ConsumerPlan.PINNED.name())
                .withNote(pin));
    }

    @Test
    void shouldLetEveryCompareAndSetLoseButOnlyToAnotherRevision() {
        HistoryFixture losing = new HistoryFixture();
        losing.put(1, 2, 1, 1);
        losing.write(3, 4, 2, 0, Phase.FAIL, 1);
        assertThat(losing.checkedBy(new Progress())).noneMatch(finding -> finding.contains("KV_UPDATE"));
        assertThat(losing.checkedBy(new Linearizability())).isEmpty();

        losing.write(5, 6, 3, 1, Phase.FAIL, 1);
        assertThat(losing.checkedBy(new Linearizability()))
                .singleElement()
                .asString()
                .contains("although it expected the current revision");
    }

    @ParameterizedTest
    @CsvSource({"KV_GET", "FAST_BATCH"})
    void shouldAllowUnknownOutcomesButNotForAllRequestsOfAKind(Action kind) {
        round.events.removeIf(event -> event.action() == kind);
        for (int i = 0; i < 20; i++) {
            round.request(8, 9, kind, UnaryOperator.identity(), Phase.INFO, UnaryOperator.identity());
        }
        Checker checker = kind == Action.KV_GET ? new Progress() : new Batches();
        assertThat(round.checkedBy(checker)).containsExactly("no " + kind + " was carried out");

        round.request(
                9,
                10,
                kind,
                UnaryOperator.identity(),
                Phase.OK,
                event -> event.atSequence(0).withNote("0"));
        assertThat(round.checkedBy(checker)).isEmpty();
    }

    @Test
    void shouldNotPassAWorkloadThatDidNothing() {
        assertThat(JetStreamCheckers.check(new HistoryFixture().input()))
                .map(Finding::what)
                .contains(
                        "no STREAM_PUBLISH was carried out",
                        "no STREAM_ACK was carried out",
                        "no KV_GET was carried out",
                        "no KV_PUT was carried out",
                        "no KV_UPDATE was carried out",
                        "no publish was answered as a duplicate",
                        "push-1 has delivered nothing",
                        "only 0 of 3 clients have caught up after the load");
    }

    @Test
    void shouldAllowRefusalsAndPausesOnlyWithoutAMajority() {
        round.publish(8, 8.1, LOG, 7, Phase.FAIL, Event.NONE, "stream not found");
        round.publish(19, 19.1, LOG, 2, Phase.OK, 2, Event.DUPLICATE);
        round.get(8, 20, MESSAGES, MESSAGES);

        assertThat(JetStreamCheckers.check(round.input()))
                .map(Finding::what)
                .containsExactly(
                        "a request was refused: stream not found",
                        "no JetStream publish was acknowledged for 11.1 s",
                        "no get was answered for 12.0 s");
        round.guarantee = Guarantee.LONG;
        assertThat(JetStreamCheckers.check(round.input())).isEmpty();
    }

    @Test
    void shouldFindNoRespondersAfterTheFirstFaultUnlessALinkMayBeDown() {
        round.publish(0, 0.1, LOG, 7, Phase.INFO, Event.NONE, "503 No Responders");
        round.fault(7.5);
        round.publish(8, 8.1, LOG, 8, Phase.INFO, Event.NONE, "503 No Responders");

        assertFound(new NoResponders(), "did not listen");
        round.guarantee = Guarantee.BEHIND_LINK;
        assertThat(round.checkedBy(new NoResponders())).isEmpty();
    }

    @Test
    void shouldFindTheLossOfTheLastMessageOnOneNode() {
        round.logOfB.remove(MESSAGES - 1);

        assertFound(new StreamContents(), "node b has lost", "acknowledged as 6");
    }

    @Test
    void shouldFindAGapThatNobodyWasToldAbout() {
        round.store(8, 8);
        round.logOfA.add(MESSAGES, HistoryFixture.stored(LOG, 7, 7));

        assertFound(new StreamContents(), "node b has no intact message at LOG 7");
    }

    @Test
    void shouldFindAWorkQueueThatIsNotEmpty() {
        round.jobsOfB.add(HistoryFixture.stored(JOBS, 4, 4));

        assertFound(new StreamContents(), "node b still has 1 messages in the work queue");
    }

    @Test
    void shouldFindAMessageThatIsStoredTwice() {
        round.logOfA.add(HistoryFixture.stored(LOG, 7, 6));

        assertFound(new StreamSequences(), "at 6, but node a has", "at 7");
    }

    @Test
    void shouldFindTwoMessagesWithOneSequence() {
        round.publish(8, 8.1, JOBS, 7, 6);

        assertFound(new StreamSequences(), "counter=6", "counter=7");
    }

    @Test
    void shouldAllowOnlyAPublishWithUnknownOutcomeToBeStoredWithoutPubAck() {
        round.publish(0, 0.1, LOG, 7, Phase.INFO, Event.NONE, "timeout");
        round.store(7, 7);
        round.publish(8, 8.1, LOG, 8, Phase.FAIL, Event.NONE, "refused");
        round.store(8, 8);

        assertFound(new StreamSequences(), "at 8, which was refused or never sent");
    }

    @Test
    void shouldFindAMessageThatIsStoredBeforeAnEarlierOne() {
        round.publish(8, 8.1, LOG, 7, 8);
        round.publish(9, 9.1, LOG, 8, 7);

        assertFound(new StreamSequences(), "which was acknowledged before the other was sent");
    }

    @Test
    void shouldFindAForgottenMessageId() {
        round.publish(8, 8.1, LOG, 3, 7);

        assertFound(new Deduplication(), "acknowledged as new twice");
    }

    @Test
    void shouldAllowADuplicateOnlyAfterAnAttemptThatMayHaveBeenStored() {
        round.publish(8, 8.1, LOG, 7, Phase.INFO, Event.NONE, "timeout");
        round.publish(9, 9.1, LOG, 7, Phase.OK, 7, Event.DUPLICATE);
        round.publish(10, 10.1, LOG, 8, Phase.OK, 7, Event.DUPLICATE);

        assertFound(new Deduplication(), "counter=8", "was called a duplicate");
    }

    @ParameterizedTest
    @CsvSource({"pull,1", "pull,6", "push-0,4", "workers,3"})
    void shouldFindASkippedMessage(String consumer, long sequence) {
        round.forget(consumer, sequence);

        assertFound(new SkippedMessages(), consumer + " did not deliver", " " + sequence + " until");
    }

    @Test
    void shouldFindAnIgnoredMessageThatDidNotComeAgain() {
        round.forget("pull", 3);
        round.deliver(3.2, "pull", LOG, 3, 1);

        assertFound(new SkippedMessages(), "pull did not deliver LOG 3");
    }

    @Test
    void shouldFindADeliveryThatTheFilterExcludes() {
        round.deliver(8, "push-0", LOG, 2, 1);

        assertFound(new SkippedMessages(), "its filter excludes");
    }

    @Test
    void shouldNotExpectConsumersToGetTheWritesAfterTheLoad() {
        round.publish(31, 31.1, LOG, 7, 7);
        round.store(7, 7);
        round.put(31, 31.1, 7, 7);

        assertThat(JetStreamCheckers.check(round.input())).isEmpty();
    }

    @Test
    void shouldFindAnAcknowledgedMessageOnlyInAPullThatBeganAfterTheAnswer() {
        round.deliver(2.8, "pull", LOG, 2, 2);
        round.deliver(4.0, "pull", LOG, 3, 2);

        assertFound(new Redeliveries(), "pull delivered LOG 3 again after its ack was answered");
    }

    @Test
    void shouldFindAnAcknowledgedMessageOnlyBehindAPushedMessageThatWasPublishedAfterTheAnswer() {
        round.deliver(4.1, "push-0", LOG, 1, 2);
        round.deliver(5.3, "push-1", LOG, 2, 2);

        assertFound(new Redeliveries(), "push-1 delivered LOG 2 again after its ack was answered");
        round.guarantee = Guarantee.BEHIND_LINK;
        assertThat(round.checkedBy(new Redeliveries())).isEmpty();
    }

    @Test
    void shouldAllowAMessageAgainAfterAnUnansweredAckButOnlyAsARedelivery() {
        round.deliver(8, "pull", LOG, 7, 1);
        round.ack(8.1, 8.2, "pull", LOG, 7, Phase.INFO);
        round.deliver(10, "pull", LOG, 7, 2);
        round.deliver(12, "pull", LOG, 7, 1);

        assertFound(new Redeliveries(), "twice with the count 1");
    }

    @ParameterizedTest
    @CsvSource({"1,got 2 after 0", "3,got 4 after 2", "6,got only 5 of 6"})
    void shouldFindAMessageThatAnOrderedConsumerMisses(long sequence, String finding) {
        round.forget("ordered-1", sequence);

        assertFound(new OrderedConsumers(), "ordered-1 " + finding);
    }

    @Test
    void shouldFindARepetitionInAnOrderedConsumerAndInAWatch() {
        round.deliver(3.5, "ordered-2", LOG, 3, 1);
        round.watch(3.5, "watch-2", 3, 3);

        assertFound(new OrderedConsumers(), "ordered-2 got 3 after 3");
        assertFound(new Watches(), "watch-2 got revision 3 after 3");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3, 6})
    void shouldFindARevisionThatAWatchMisses(long revision) {
        round.forget("watch-0", revision);

        assertFound(new Watches(), "watch-0 never got revision " + revision);
    }

    @ParameterizedTest
    @CsvSource({"2,0", "3,1"})
    void shouldLetASlowWatchMissOnlyWhatTheBucketHasRemoved(long firstSeen, int findings) {
        round.events.removeIf(event -> event.party().equals("watch-0"));
        LongStream.rangeClosed(firstSeen, MESSAGES).forEach(n -> round.watch(10.0 + n, "watch-0", n, n));

        assertThat(round.checkedBy(new Watches())).hasSize(findings);
    }

    @Test
    void shouldFindAStaleRead() {
        round.get(8, 8.1, 5, 5);

        assertThat(JetStreamCheckers.check(round.input())).map(Finding::checker).containsExactly("kv-linearizability");
    }

    private void assertFound(Checker checker, String... parts) {
        assertThat(round.checkedBy(checker)).singleElement().asString().contains(parts);
    }
}
