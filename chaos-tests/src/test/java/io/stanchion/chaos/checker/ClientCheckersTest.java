package io.stanchion.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.SubscriberPlan;
import io.stanchion.proto.StanErrors;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checkers of client histories, on inputs with planted violations. */
class ClientCheckersTest {
    private final CheckerInputFixture checkerInputFixture = new CheckerInputFixture();

    @Test
    void shouldFindWhatADurableNeverGot() {
        checkerInputFixture.forget(Action.DELIVER, Phase.INFO, 6);

        assertThat(checkerInputFixture.checkedBy(new SkippedDeliveries()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("orders 6"))
                .satisfies(finding -> assertThat(finding.evidence()).hasSize(2));
    }

    @Test
    void shouldFindThatADurableNeverGotTheLastOne() {
        checkerInputFixture.forget(Action.DELIVER, Phase.INFO, 10);

        assertThat(checkerInputFixture.checkedBy(new SkippedDeliveries())).hasSize(1);
    }

    @Test
    void shouldNotAskForWhatOneMissesWhoHasLeft() {
        checkerInputFixture.forget(Action.DELIVER, Phase.INFO, 10);
        checkerInputFixture.events.add(CheckerInputFixture.event(11, Phase.INVOKE, Action.CLOSE, 7, "reader#1"));

        assertThat(checkerInputFixture.checkedBy(new SkippedDeliveries())).isEmpty();
    }

    @Test
    void shouldFindASecondDeliveryWithoutTheFlag() {
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12, "reader#1", 10, 10, false));

        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).hasSize(1);
    }

    @Test
    void shouldFindASecondDeliveryWithoutTheFlagAfterTheDurableCameBack() {
        checkerInputFixture.events.add(CheckerInputFixture.event(11, Phase.INVOKE, Action.CLOSE, 7, "reader#1"));
        checkerInputFixture.events.add(CheckerInputFixture.event(12, Phase.INVOKE, Action.SUBSCRIBE, 8, "reader#2")
                .withNote(CheckerInputFixture.DURABLE.write()));
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12.5, "reader#2", 3, 3, false));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).hasSize(1);
    }

    @Test
    void shouldFindOldMessagesThatComeAsNew() {
        checkerInputFixture.forget(Action.DELIVER, Phase.INFO, 2);
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12, "reader#1", 2, 2, false));

        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).hasSize(1);
    }

    @Test
    void shouldFindALateOrRepeatedMessageWithoutTheFlagInAnyQueueGroup() {
        assertThat(checkMemberThatGets(16, 2, 1, false)).hasSize(1);
        assertThat(checkMemberThatGets(17, 2, 1, false)).hasSize(1);
        assertThat(checkMemberThatGets(16, 2, 2, false)).hasSize(1);
    }

    @Test
    void shouldAllowAFlaggedFirstDeliveryOnlyAfterALaterMessageInAQueueGroupWithPrefetch() {
        assertThat(checkMemberThatGets(16, 2, 1, true)).isEmpty();
        assertThat(checkMemberThatGets(17, 2, 1, true)).hasSize(1);
        assertThat(checkMemberThatGets(16, 1, 2, true)).hasSize(1);
    }

    @Test
    void shouldLetARedeliveryOvertakeTheFirstDeliveryToAnotherMemberOnlyAfterTheAckWait() {
        assertThat(checkRedeliveryThatOvertakesAt(3.5)).isEmpty();
        assertThat(checkRedeliveryThatOvertakesAt(2.5)).hasSize(1);
    }

    @Test
    void shouldAllowAFlaggedFirstDeliveryOnlyIfItMayHaveBeenQueuedForTheAckWait() {
        assertThat(checkFlaggedFirstDelivery(0, 3.5, "member#1", 3.6))
                .as("replaced by the redelivery")
                .isEmpty();
        assertThat(checkFlaggedFirstDelivery(0, 3.5, "member#2", 3.4))
                .as("moved from a lagging member")
                .isEmpty();
        assertThat(checkFlaggedFirstDelivery(0, 2.9, "member#1", 3.6))
                .as("within the ack wait")
                .hasSize(1);
        assertThat(checkFlaggedFirstDelivery(2, 3.5, "member#1", 4.1))
                .as("subscribed too recently")
                .hasSize(1);
        assertThat(checkFlaggedFirstDelivery(0, 3.5, "member#1", 2.2))
                .as("lost, because the next message came in time")
                .hasSize(1);
    }

    /** Message 1 is published at 1 s, has an ack wait of 2 s, and arrives only with the flag. */
    private static List<Finding> checkFlaggedFirstDelivery(
            double subscribedSeconds, double flaggedSeconds, String nextReceiver, double nextSeconds) {
        CheckerInputFixture round = roundWithTwoMembers(subscribedSeconds);
        round.events.add(CheckerInputFixture.delivery(flaggedSeconds, "member#1", 1, 1, true));
        round.events.add(CheckerInputFixture.delivery(nextSeconds, nextReceiver, 2, 2, false));
        round.events.add(CheckerInputFixture.delivery(5, nextReceiver, 3, 3, false));
        return round.checkedBy(new RedeliveredFlag());
    }

    /** The message is published at 1 s, and has an ack wait of 2 s. */
    private static List<Finding> checkRedeliveryThatOvertakesAt(double seconds) {
        CheckerInputFixture round = roundWithTwoMembers(0);
        round.events.add(CheckerInputFixture.delivery(seconds, "member#1", 1, 1, true));
        round.events.add(CheckerInputFixture.delivery(4, "member#2", 1, 1, false));
        return round.checkedBy(new RedeliveredFlag());
    }

    private static CheckerInputFixture roundWithTwoMembers(double subscribedSeconds) {
        CheckerInputFixture round = new CheckerInputFixture();
        SubscriberPlan plan = new SubscriberPlan(
                "member", CheckerInputFixture.CHANNEL, "", "pool", SubscriberPlan.Start.ALL, 32, 2, 0);
        for (int i = 1; i <= 2; i++) {
            round.events.add(CheckerInputFixture.event(
                            subscribedSeconds, Phase.INVOKE, Action.SUBSCRIBE, 2000L + i, "member#" + i)
                    .withNote(plan.write()));
        }
        return round;
    }

    private static List<Finding> checkMemberThatGets(int window, long first, long second, boolean isSecondFlagged) {
        CheckerInputFixture round = new CheckerInputFixture();
        SubscriberPlan plan = new SubscriberPlan(
                "member", CheckerInputFixture.CHANNEL, "", "pool", SubscriberPlan.Start.ALL, window, 2, 0);
        round.events.add(CheckerInputFixture.event(11, Phase.INVOKE, Action.SUBSCRIBE, 8, "member#1")
                .withNote(plan.write()));
        round.events.add(CheckerInputFixture.delivery(12, "member#1", first, first, false));
        round.events.add(CheckerInputFixture.delivery(13, "member#1", second, second, isSecondFlagged));
        return round.checkedBy(new RedeliveredFlag());
    }

    @Test
    void shouldNotMindARedeliveryThatSaysSo() {
        checkerInputFixture.events.add(CheckerInputFixture.delivery(12, "reader#1", 10, 10, true));

        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).isEmpty();
    }

    @Test
    void shouldFindAFlagOnWhatComesForTheFirstTimeBeforeAnyFault() {
        checkerInputFixture.forget(Action.DELIVER, Phase.INFO, 4);
        checkerInputFixture.events.add(CheckerInputFixture.delivery(4.2, "reader#1", 4, 4, true));
        checkerInputFixture.events.add(
                CheckerInputFixture.event(5, Phase.INFO, Action.FAULT, 0, "").withNote("kill a"));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("orders 4", "for the first time"));

        checkerInputFixture.events.add(
                CheckerInputFixture.event(3, Phase.INFO, Action.FAULT, 0, "").withNote("kill b"));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).isEmpty();
    }

    @Test
    void shouldFindThatWhatWasAcknowledgedComesAgain() {
        checkerInputFixture.events.add(
                CheckerInputFixture.event(2, Phase.INFO, Action.FAULT, 0, "").withNote("kill a"));
        checkerInputFixture.events.add(CheckerInputFixture.delivery(40, "reader#1", 10, 10, true));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("orders 10", "acknowledged"));

        checkerInputFixture.events.add(CheckerInputFixture.event(12, Phase.INFO, Action.DISCONNECT, 0, "client-churn"));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag()))
                .as("a short-lived session has closed")
                .hasSize(1);

        checkerInputFixture.events.add(CheckerInputFixture.event(12, Phase.INFO, Action.DISCONNECT, 0, "client"));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).isEmpty();
    }

    @Test
    void shouldFindACountThatDoesNotRise() {
        checkerInputFixture.events.add(
                CheckerInputFixture.delivery(12, "reader#1", 10, 10, true).withNote("count 1"));
        checkerInputFixture.events.add(
                CheckerInputFixture.delivery(14, "reader#1", 10, 10, true).withNote("count 2"));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).isEmpty();

        checkerInputFixture.events.add(
                CheckerInputFixture.delivery(16, "reader#1", 10, 10, true).withNote("count 2"));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("count 2, after 2"));

        checkerInputFixture.events.add(CheckerInputFixture.event(15, Phase.INFO, Action.FAULT, 0, ""));
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag()))
                .as("the fault may have changed the leader")
                .isEmpty();
    }

    @Test
    void shouldFindACountWithoutTheFlag() {
        checkerInputFixture.forget(Action.DELIVER, Phase.INFO, 4);
        checkerInputFixture.events.add(
                CheckerInputFixture.delivery(4.2, "reader#1", 4, 4, false).withNote("count 1"));

        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).hasSize(1);
    }

    @Test
    void shouldFindMoreThanWasAskedFor() {
        for (int i = 3; i <= 5; i++) {
            checkerInputFixture.forget(Action.ACK, Phase.INFO, 3);
        }

        assertThat(checkerInputFixture.checkedBy(new InFlightBound()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.evidence()).hasSize(3));
    }

    @Test
    void shouldNotCountRedeliveriesAgainstTheBound() {
        checkerInputFixture.forget(Action.ACK, Phase.INFO, 1);
        for (int i = 0; i < 5; i++) {
            checkerInputFixture.events.add(CheckerInputFixture.delivery(12 + i, "reader#1", 1, 1, true));
        }

        assertThat(checkerInputFixture.checkedBy(new InFlightBound())).isEmpty();
    }

    @Test
    void shouldFindALongTimeWithoutAnAcknowledgementWhenAMajorityStays() {
        checkerInputFixture.events.add(CheckerInputFixture.publish(12, Phase.INVOKE, 11));
        checkerInputFixture.events.add(CheckerInputFixture.publish(22, Phase.OK, 11));

        assertThat(checkerInputFixture.checkedBy(new AckPause())).hasSize(1);

        checkerInputFixture.guarantee = Guarantee.LONG;
        assertThat(checkerInputFixture.checkedBy(new AckPause())).isEmpty();
    }

    @Test
    void shouldFindThatNothingIsEverAcknowledgedAgain() {
        checkerInputFixture.events.add(CheckerInputFixture.publish(30, Phase.INVOKE, 11));
        checkerInputFixture.events.add(
                CheckerInputFixture.event(41, Phase.INFO, Action.FAULT, 0, "").withNote("the end"));

        assertThat(checkerInputFixture.checkedBy(new AckPause())).hasSize(1);
    }

    @Test
    void shouldFindErrorsThatAClientSees() {
        checkerInputFixture.events.add(CheckerInputFixture.publish(12, Phase.INVOKE, 11));
        checkerInputFixture.events.add(
                CheckerInputFixture.publish(17, Phase.INFO, 11).withNote("timeout"));
        checkerInputFixture.events.add(CheckerInputFixture.event(18, Phase.INFO, Action.SESSION_LOST, 0, "client"));

        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(2);
        checkerInputFixture.guarantee = Guarantee.LONG;
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();
    }

    @Test
    void shouldForgiveATimeoutWhenTheConnectionBrokeMeanwhile() {
        checkerInputFixture.events.add(CheckerInputFixture.publish(12, Phase.INVOKE, 11));
        checkerInputFixture.events.add(CheckerInputFixture.event(12.1, Phase.INFO, Action.DISCONNECT, 0, "client"));
        checkerInputFixture.events.add(
                CheckerInputFixture.publish(17, Phase.INFO, 11).withNote("timeout"));

        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();
    }

    @Test
    void shouldForgiveATakenClientIdOnlyRightAfterAnAbandonedConnect() {
        List<Event> events = checkerInputFixture.events;
        addConnect(13, 12, Phase.FAIL, StanErrors.DUPLICATE_CLIENT);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);

        addConnect(12, 11, Phase.INFO, "the server closed the connection");
        events.add(CheckerInputFixture.event(12.1, Phase.INFO, Action.DISCONNECT, 0, "client"));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();

        addConnect(60, 20, Phase.INFO, StanErrors.DUPLICATE_CLIENT);
        addConnect(61, 21, Phase.INFO, StanErrors.DUPLICATE_CLIENT);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors()))
                .as("much later")
                .hasSize(2);

        addConnect(14, 13, Phase.OK, "");
        addConnect(15, 14, Phase.FAIL, StanErrors.DUPLICATE_CLIENT);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors()))
                .as("after a success")
                .hasSize(3);
    }

    private void addConnect(double second, long operation, Phase outcome, String note) {
        List<Event> events = checkerInputFixture.events;
        events.add(CheckerInputFixture.event(second, Phase.INVOKE, Action.CONNECT, operation, "client"));
        events.add(CheckerInputFixture.event(second + 0.5, outcome, Action.CONNECT, operation, "client")
                .withNote(note));
    }

    @Test
    void shouldForgiveAnOvertakenPublishOnlyAfterAnUnplannedBreak() {
        checkerInputFixture.events.add(CheckerInputFixture.publish(12, Phase.INVOKE, 11));
        checkerInputFixture.events.add(
                CheckerInputFixture.publish(14, Phase.FAIL, 11).withNote(StanErrors.OVERTAKEN));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);

        checkerInputFixture.events.add(CheckerInputFixture.event(12.1, Phase.INFO, Action.DISCONNECT, 0, "client"));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();

        checkerInputFixture.guarantee = Guarantee.SILENT;
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);
    }

    @Test
    void shouldForgiveAnOvertakenPublishThatWasSentWhileItsConnectionWasClosing() {
        List<Event> events = checkerInputFixture.events;
        events.add(CheckerInputFixture.event(12, Phase.INFO, Action.DISCONNECT, 0, "client"));
        events.add(CheckerInputFixture.publish(12.003, Phase.INVOKE, 11));
        events.add(CheckerInputFixture.publish(13, Phase.FAIL, 11).withNote(StanErrors.OVERTAKEN));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();

        events.add(CheckerInputFixture.publish(12.5, Phase.INVOKE, 12));
        events.add(CheckerInputFixture.publish(14, Phase.FAIL, 12).withNote(StanErrors.OVERTAKEN));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);
    }

    @Test
    void shouldForgiveALostPublishThatWasSentWhileItsConnectionWasClosing() {
        checkerInputFixture.events.add(CheckerInputFixture.event(11.997, Phase.INFO, Action.DISCONNECT, 0, "client"));
        addTimeout(12, 11);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();

        addTimeout(13, 12);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);
    }

    @Test
    void shouldForgiveATimeoutBehindALinkOnlyIfTheRequestWasSentDuringAnOutage() {
        List<Event> events = checkerInputFixture.events;
        addFault(12, FaultLog.OUTAGE + "cut the link of a");
        addTimeout(13, 11);
        addFault(14, FaultLog.LINKS_SERVED);
        addFault(15, FaultLog.HEALED);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);

        checkerInputFixture.guarantee = Guarantee.BEHIND_LINK;
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();

        events.add(CheckerInputFixture.event(13.5, Phase.INFO, Action.SESSION_LOST, 0, "client"));
        addTimeout(16, 12);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(2);
    }

    @Test
    void shouldForgiveNoTimeoutBehindALinkForAnElectionOrForTheReturnOfANode() {
        checkerInputFixture.guarantee = Guarantee.BEHIND_LINK;
        addFault(11, FaultLog.OUTAGE + "SIGSTOP a");
        addFault(12, FaultLog.LINKS_SERVED);
        addFault(13, "SIGCONT a");
        addTimeout(13.5, 11);
        addFault(14, FaultLog.LINKS_SERVED);
        addFault(15, "SIGSTOP b");
        addTimeout(15.5, 12);
        addFault(16, FaultLog.LINKS_SERVED);

        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(2);
    }

    @Test
    void shouldForgiveARequestBeforeAnOutageOnlyIfNoLaterOneWasAnswered() {
        checkerInputFixture.guarantee = Guarantee.BEHIND_LINK;
        addTimeout(11, 11);
        addFault(15, FaultLog.OUTAGE + "SIGKILL a");
        addFault(16, FaultLog.LINKS_SERVED);
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();

        checkerInputFixture.events.add(CheckerInputFixture.publish(13, Phase.INVOKE, 12));
        checkerInputFixture.events.add(CheckerInputFixture.publish(14, Phase.OK, 12));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"CONNECT, 8.5, 0", "CONNECT, 6.5, 1", "CLOSE, 8.5, 1"})
    void shouldCountAConnectBeforeAnOutageAsInFlightForTwoPassesThroughTheLog(Action action, double sent, int errors) {
        checkerInputFixture.guarantee = Guarantee.BEHIND_LINK;
        checkerInputFixture.events.add(CheckerInputFixture.event(sent, Phase.INVOKE, action, 50, "churn"));
        addFault(10.5, FaultLog.OUTAGE + "SIGKILL a");
        addFault(11, FaultLog.LINKS_SERVED);
        checkerInputFixture.events.add(CheckerInputFixture.event(25, Phase.INFO, action, 50, "churn"));

        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(errors);
    }

    private void addFault(double seconds, String note) {
        checkerInputFixture.events.add(CheckerInputFixture.event(seconds, Phase.INFO, Action.FAULT, 0, "")
                .withNote(note));
    }

    private void addTimeout(double sentSeconds, long counter) {
        checkerInputFixture.events.add(CheckerInputFixture.publish(sentSeconds, Phase.INVOKE, counter));
        checkerInputFixture.events.add(CheckerInputFixture.publish(sentSeconds + 15, Phase.INFO, counter)
                .withNote("timeout"));
    }

    @Test
    void shouldNotForgiveATimeoutBecauseTheConnectionIsBack() {
        checkerInputFixture.events.add(CheckerInputFixture.event(11.9, Phase.INFO, Action.DISCONNECT, 0, "client"));
        checkerInputFixture.events.add(CheckerInputFixture.publish(12, Phase.INVOKE, 11));
        checkerInputFixture.events.add(
                CheckerInputFixture.event(12.1, Phase.INFO, Action.CONNECTION_EVENT, 0, "client"));
        checkerInputFixture.events.add(
                CheckerInputFixture.publish(17, Phase.INFO, 11).withNote("timeout"));

        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);
    }

    @Test
    void shouldNotForgiveASessionForTheConnectionOfAnother() {
        checkerInputFixture.events.add(CheckerInputFixture.event(12, Phase.INVOKE, Action.CONNECT, 11, "")
                .on("", "churn"));
        checkerInputFixture.events.add(CheckerInputFixture.event(12.1, Phase.INFO, Action.DISCONNECT, 0, "")
                .on("", "client"));
        checkerInputFixture.events.add(CheckerInputFixture.event(17, Phase.INFO, Action.CONNECT, 11, "")
                .on("", "churn")
                .withNote("timeout"));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).hasSize(1);

        checkerInputFixture.events.add(CheckerInputFixture.event(12.2, Phase.INFO, Action.DISCONNECT, 0, "")
                .on("", "churn"));
        assertThat(checkerInputFixture.checkedBy(new ClientErrors())).isEmpty();
    }

    @Test
    void shouldFindWhatIsNeverAnswered() {
        checkerInputFixture.events.add(CheckerInputFixture.publish(12, Phase.INVOKE, 11));

        assertThat(checkerInputFixture.checkedBy(new ClientErrors()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("PUBLISH never ended"));
    }

    @Test
    void shouldFindFilesThatAreLeftOpenByAFaultAlthoughALaterOneRestartsTheNode() {
        checkerInputFixture.events.add(
                CheckerInputFixture.event(1, Phase.INFO, Action.SAMPLE, 0, "a").message(-1, 200));
        checkerInputFixture.events.add(
                CheckerInputFixture.event(12, Phase.INFO, Action.SAMPLE, 0, "a").message(-1, 400));
        checkerInputFixture.events.add(
                CheckerInputFixture.event(13, Phase.INFO, Action.SAMPLE, 0, "a").message(-1, 200));

        assertThat(checkerInputFixture.checkedBy(new ResourceLeaks())).hasSize(1);
    }

    @Test
    void shouldFindANodeThatOpensEverMoreFiles() {
        checkerInputFixture.events.add(
                CheckerInputFixture.event(12, Phase.INFO, Action.SAMPLE, 0, "a").message(-1, 5000));

        assertThat(checkerInputFixture.checkedBy(new ResourceLeaks())).hasSize(1);
    }

    @Test
    void shouldFindANodeWhoseHeapGrows() {
        checkerInputFixture.events.add(heap(0.5, 30));
        checkerInputFixture.events.add(heap(12, 126));
        assertThat(checkerInputFixture.checkedBy(new ResourceLeaks())).isEmpty();

        checkerInputFixture.events.add(heap(13, 127));
        assertThat(checkerInputFixture.checkedBy(new ResourceLeaks()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("bytes of heap"));
    }

    private static Event heap(double seconds, long mebibytes) {
        return CheckerInputFixture.event(seconds, Phase.INFO, Action.HEAP, 0, "a")
                .stored(Event.NONE, mebibytes << 20, false);
    }

    @Test
    void shouldExpectEachMessageOfAGroupWithoutADurableNameOnceAsLongAsSomebodyIsInIt() {
        SubscriberPlan crew =
                new SubscriberPlan("crew", CheckerInputFixture.CHANNEL, "", "crew", SubscriberPlan.Start.NEW, 16, 2, 0);
        subscribe(20, "crew#1", crew);
        checkerInputFixture.events.add(CheckerInputFixture.delivery(21, "crew#1", 9, 9, false));
        subscribe(22, "crew#2", crew);
        checkerInputFixture.events.add(CheckerInputFixture.event(23, Phase.INVOKE, Action.CLOSE, 2000, "crew#1"));
        assertThat(checkerInputFixture.checkedBy(new SkippedDeliveries()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.what()).contains("never got orders 10"));

        checkerInputFixture.events.add(CheckerInputFixture.delivery(24, "crew#2", 10, 10, false));
        checkerInputFixture.events.add(CheckerInputFixture.event(25, Phase.INVOKE, Action.CLOSE, 2001, "crew#2"));
        subscribe(
                26,
                "crew#3",
                new SubscriberPlan(
                        "crew", CheckerInputFixture.CHANNEL, "", "crew", SubscriberPlan.Start.LAST, 16, 2, 0));
        checkerInputFixture.events.add(CheckerInputFixture.delivery(27, "crew#3", 10, 10, false));
        assertThat(checkerInputFixture.checkedBy(new SkippedDeliveries())).isEmpty();
        assertThat(checkerInputFixture.checkedBy(new RedeliveredFlag())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"25, 9, 0", "25, 7, 1", "23, 9, 1"})
    void shouldCreditAGroupWithEarlierDeliveriesOnlyIfAnOldMemberMayHaveKeptItAlive(
            int leftAt, long got, int findings) {
        SubscriberPlan crew =
                new SubscriberPlan("crew", CheckerInputFixture.CHANNEL, "", "crew", SubscriberPlan.Start.NEW, 16, 2, 0);
        subscribe(20, "crew#1", crew);
        checkerInputFixture.events.add(CheckerInputFixture.delivery(21, "crew#1", got, got, false));
        checkerInputFixture.events.add(CheckerInputFixture.event(22, Phase.INVOKE, Action.CLOSE, 2000, "crew#1"));
        checkerInputFixture.events.add(CheckerInputFixture.event(leftAt, Phase.OK, Action.CLOSE, 2000, "crew#1"));
        subscribe(24, "crew#2", crew);
        checkerInputFixture.events.add(CheckerInputFixture.delivery(26, "crew#2", 8, 8, true));
        checkerInputFixture.events.add(CheckerInputFixture.delivery(27, "crew#2", 10, 10, false));

        assertThat(checkerInputFixture.checkedBy(new SkippedDeliveries())).hasSize(findings);
    }

    private void subscribe(double seconds, String party, SubscriberPlan plan) {
        long operation = (long) (seconds * 1000);
        checkerInputFixture.events.add(
                CheckerInputFixture.event(seconds, Phase.INVOKE, Action.SUBSCRIBE, operation, party)
                        .withNote(plan.write()));
        checkerInputFixture.events.add(
                CheckerInputFixture.event(seconds + 0.1, Phase.OK, Action.SUBSCRIBE, operation, party));
    }
}
