package io.stanchion.chaos.checker;

import static io.stanchion.chaos.checker.CheckerInputFixture.CHANNEL;
import static io.stanchion.chaos.checker.CheckerInputFixture.delivery;
import static io.stanchion.chaos.checker.CheckerInputFixture.event;
import static io.stanchion.chaos.checker.CheckerInputFixture.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.Limits;
import io.stanchion.chaos.workload.SubscriberPlan;
import io.stanchion.chaos.workload.SubscriberPlan.Start;
import io.stanchion.proto.StanErrors;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An exemption must not blind its checker. Each test has an excused history, and a fault that differs from it as little as possible. Message n is
 * published at second n, and the ack wait is 2 s.
 */
class ExemptionsTest {
    private final CheckerInputFixture round = new CheckerInputFixture();

    @ParameterizedTest
    @CsvSource({"INFO, 12.019, 0", "INFO, 12.021, 1", "FAIL, 12.099, 0", "FAIL, 12.101, 1"})
    void shouldFindALostOrOvertakenPublishThatWasSentJustAfterItsConnectionHadClosed(
            Phase outcome, double sent, int findings) {
        add(event(12, Phase.INFO, Action.DISCONNECT, 0, "client"), publish(sent, Phase.INVOKE, 11));
        add(publish(27, outcome, 11).withNote(outcome == Phase.FAIL ? StanErrors.OVERTAKEN : "timeout"));

        assertThat(round.checkedBy(new ClientErrors())).hasSize(findings);
    }

    @ParameterizedTest
    @CsvSource({"client, 22.9, 0", "client, 23.1, 1", "other, 22.9, 1"})
    void shouldFindATakenClientIdThatTheAbandonedConnectCannotHold(String clientId, double refused, int findings) {
        add(event(12, Phase.INVOKE, Action.CONNECT, 11, "client"), event(13, Phase.INFO, Action.CONNECT, 11, "client"));
        add(event(12.5, Phase.INFO, Action.DISCONNECT, 0, "client"));
        add(event(22, Phase.INVOKE, Action.CONNECT, 12, clientId));
        add(event(refused, Phase.FAIL, Action.CONNECT, 12, clientId).withNote(StanErrors.DUPLICATE_CLIENT));

        assertThat(round.checkedBy(new ClientErrors())).hasSize(findings);
    }

    @Test
    void shouldFindARedeliveryCountThatIsStuckAfterAFault() {
        add(firstRedelivery(12), event(13, Phase.INFO, Action.FAULT, 0, ""), firstRedelivery(14));
        assertThat(round.checkedBy(new RedeliveredFlag())).isEmpty();

        add(firstRedelivery(16), firstRedelivery(18));
        assertThat(round.checkedBy(new RedeliveredFlag())).hasSize(1);

        add(event(17, Phase.INFO, Action.FAULT, 0, ""));
        assertThat(round.checkedBy(new RedeliveredFlag())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3.5, 0", "1.1, 1"})
    void shouldFindALostFirstDeliveryUnlessTheLastOneWithoutTheFlagLagged(double firstArrives, int findings) {
        join(0, "only", Start.ALL, 32);
        add(
                delivery(firstArrives, "only", 1, 1, false),
                delivery(6.5, "only", 4, 4, true),
                delivery(8.1, "only", 8, 8, false));

        assertThat(round.checkedBy(new RedeliveredFlag())).hasSize(findings);
    }

    @ParameterizedTest
    @CsvSource({"1.2, 6.4, 0", "1.2, 4.9, 1", "6.3, 6.4, 1"})
    void shouldFindALostFirstDeliveryUnlessAnotherSubscriberWithRoomWaitedToo(
            double acknowledged, double nextArrives, int findings) {
        join(0, "only", Start.ALL, 32);
        add(delivery(1.1, "only", 1, 1, false), delivery(6.5, "only", 4, 4, true));
        add(
                event(7, Phase.INVOKE, Action.UNSUBSCRIBE, 1002, "only"),
                event(7.1, Phase.OK, Action.UNSUBSCRIBE, 1002, "only"));
        subscribe(0, new SubscriberPlan("other", CHANNEL, "", "", Start.ALL, 1, 30, 0));
        add(
                delivery(1.1, "other", 1, 1, false),
                CheckerInputFixture.ack(acknowledged, "other", 1),
                delivery(nextArrives, "other", 2, 2, false));

        assertThat(round.checkedBy(new RedeliveredFlag())).hasSize(findings);
    }

    @ParameterizedTest
    @CsvSource({"3.4, 0", "2.1, 1"})
    void shouldFindALostFirstDeliveryIfAMemberWasIdleButNoDeliveryLagged(double secondArrives, int findings) {
        join(0, "busy", Start.ALL, 32);
        join(0, "idle", Start.ALL, 32);
        add(
                delivery(secondArrives, "busy", 2, 2, false),
                delivery(3.5, "busy", 1, 1, true),
                delivery(4.1, "idle", 4, 4, false));

        assertThat(round.checkedBy(new RedeliveredFlag())).hasSize(findings);
    }

    @ParameterizedTest
    @CsvSource({"25, 8, 0", "25, 9, 1", "23, 8, 1"})
    void shouldFindAFlaggedFirstDeliveryUnlessAnOldMemberHadTheMessageAndMayHaveKeptTheGroupAlive(
            int left, long flagged, int findings) {
        replaceTheOnlyMember(Start.NEW, left);
        add(delivery(26, "new", flagged, flagged, true));

        assertThat(round.checkedBy(new RedeliveredFlag())).hasSize(findings);
    }

    @ParameterizedTest
    @CsvSource({"ALL, 0", "NEW, 1"})
    void shouldFindARepeatWithoutTheFlagAtTheEndOfAGroupUnlessTheNextGroupAsksForOldMessages(
            Start start, int findings) {
        replaceTheOnlyMember(start, 25);
        add(delivery(26, "new", 8, 8, false));

        assertThat(round.checkedBy(new RedeliveredFlag())).hasSize(findings);
    }

    @ParameterizedTest
    @CsvSource({"25, 8, 0", "25, 7, 1", "23, 8, 1"})
    void shouldFindAnExceededWindowOfALeavingMemberUnlessItsMessageHasMovedToANewMember(
            int left, long moved, int findings) {
        replaceTheOnlyMember(Start.NEW, left);
        add(delivery(24.5, "new", moved, moved, true), delivery(left - 0.1, "old", 9, 9, false));

        assertThat(round.checkedBy(new InFlightBound())).hasSize(findings);
    }

    @Test
    void shouldFindAnExceededWindowBesideAMessageThatBecomesADeadLetter() {
        subscribe(11, new SubscriberPlan("picky", CHANNEL, "picky", "", Start.NEW, 1, 2, 0));
        add(delivery(12, "picky", 25, 25, false), delivery(13, "picky", 26, 26, false));
        assertThat(round.checkedBy(new InFlightBound())).isEmpty();

        add(delivery(14, "picky", 27, 27, false));
        assertThat(round.checkedBy(new InFlightBound())).hasSize(1);
    }

    /** The channel keeps four messages, so message 5 displaces message 1. */
    @ParameterizedTest
    @CsvSource({"5.1, 0", "4.9, 1"})
    void shouldFindAnExceededWindowWhoseMessagesWereTrimmedOnlyLater(double secondArrives, int findings) {
        round.limits = new Limits(4, Map.of(), Map.of());
        round.stores.values().forEach(messages -> messages.subList(0, 6).clear());
        subscribe(0, new SubscriberPlan("plain", CHANNEL, "", "", Start.ALL, 1, 2, 0));
        add(delivery(1.2, "plain", 1, 1, false), delivery(secondArrives, "plain", 2, 2, false));

        assertThat(round.checkedBy(new InFlightBound())).hasSize(findings);
    }

    /** The old member has message 8, and asks to leave at 22 s. The new member joins at 24 s. */
    private void replaceTheOnlyMember(Start start, double leftSeconds) {
        join(0, "old", start, 1);
        add(delivery(21, "old", 8, 8, false));
        add(
                event(22, Phase.INVOKE, Action.CLOSE, 2000, "old"),
                event(leftSeconds, Phase.OK, Action.CLOSE, 2000, "old"));
        join(24, "new", start, 1);
    }

    private static Event firstRedelivery(double seconds) {
        return delivery(seconds, "reader#1", 10, 10, true).withNote(Event.COUNT + 1);
    }

    private void join(double seconds, String member, Start start, int window) {
        subscribe(seconds, new SubscriberPlan(member, CHANNEL, "", "pool", start, window, 2, 0));
    }

    private void subscribe(double seconds, SubscriberPlan plan) {
        add(event(seconds, Phase.INVOKE, Action.SUBSCRIBE, 1001, plan.name()).withNote(plan.write()));
    }

    private void add(Event... events) {
        round.events.addAll(List.of(events));
    }
}
