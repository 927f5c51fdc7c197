package io.stanchion.chaos.checker;

import static io.stanchion.chaos.checker.CheckerInputFixture.CHANNEL;
import static io.stanchion.chaos.checker.CheckerInputFixture.ack;
import static io.stanchion.chaos.checker.CheckerInputFixture.delivery;
import static io.stanchion.chaos.checker.CheckerInputFixture.event;
import static io.stanchion.chaos.checker.CheckerInputFixture.publish;
import static io.stanchion.chaos.checker.CheckerInputFixture.stored;
import static io.stanchion.chaos.history.History.CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.checker.input.StopTimes;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.history.Stall;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.Limits;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.SubscriberPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each rule in both directions: a history has a finding, which stays with stalls that cannot explain it, and goes with a stall that can. */
class StallCheckersTest {
    private static final String CLIENT = "client";

    private final CheckerInputFixture round = new CheckerInputFixture();

    @Test
    void shouldSubtractOnlyTheStallsOfTheWaitingClientFromAPause() {
        add(publish(12, Phase.INVOKE, 11), publish(27, Phase.OK, 11));

        assertFound(new AckPause());
        assertFound(new AckPause(), standstill(CONTROLLER, 12, 27), standstill("other", 12, 27));
        assertFound(new AckPause(), standstill(CLIENT, 1, 16));
        assertExcused(new AckPause(), standstill(CLIENT, 13, 19));
    }

    @Test
    void shouldNotExcuseAPauseByCpuStarvation() {
        add(publish(12, Phase.INVOKE, 11), publish(27, Phase.OK, 11));

        assertFound(new AckPause(), new Stall(nanos(12), nanos(27), nanos(10)).toEvent(CLIENT));
    }

    @Test
    void shouldFindAPauseThatAnotherClientHasSeenInFull() {
        add(publish(12, Phase.INVOKE, 11), publish(27, Phase.OK, 11));
        add(Event.now(ClientPlan.MISBEHAVING, Phase.INVOKE, Action.PUBLISH, 1).at(nanos(13)));

        assertFound(new AckPause(), standstill(CLIENT, 12, 27));
        assertExcused(new AckPause(), standstill(CLIENT, 12, 27), standstill("client-0", 13, 27));
    }

    @Test
    void shouldExcuseATimeoutIfAStallLeftTheServerTooLittleTime() {
        add(publish(12, Phase.INVOKE, 11), publish(27, Phase.INFO, 11).withNote("timeout"));

        assertFound(new ClientErrors());
        assertFound(new ClientErrors(), standstill(CLIENT, 13, 15));
        assertFound(new ClientErrors(), standstill("other", 13, 26));
        assertExcused(new ClientErrors(), standstill(CLIENT, 13, 26));
    }

    @Test
    void shouldExcuseTheRefusalOfARequestThatHasWaitedInAStalledNode() {
        add(publish(12, Phase.INVOKE, 11), publish(42, Phase.FAIL, 11).withNote("node is not the leader"));

        assertFound(new ClientErrors(), machine(13, 23));
        assertExcused(new ClientErrors(), machine(13, 41));
    }

    @Test
    void shouldExcuseNoErrorThatComesBeforeATimeout() {
        add(publish(12, Phase.INVOKE, 11), publish(27, Phase.FAIL, 11).withNote("stan: invalid publish request"));
        add(publish(12, Phase.INVOKE, 12), publish(15, Phase.INFO, 12));

        assertThat(check(new ClientErrors(), standstill(CLIENT, 12, 15), standstill(CLIENT, 16, 27)))
                .hasSize(2);
    }

    @Test
    void shouldExcuseALostSessionAfterAStall() {
        add(event(40, Phase.INFO, Action.SESSION_LOST, 0, CLIENT));

        assertFound(new ClientErrors(), standstill(CLIENT, 10, 25), standstill(CLIENT, 38, 39));
        assertExcused(new ClientErrors(), standstill(CLIENT, 30, 39));
    }

    @Test
    void shouldExcuseAConnectionThatAStalledClientHasDropped() {
        round.guarantee = Guarantee.SILENT;
        add(publish(15, Phase.INVOKE, 11), publish(30, Phase.INFO, 11));
        assertFound(new ClientErrors(), standstill(CLIENT, 11, 15));

        add(event(15.1, Phase.INFO, Action.DISCONNECT, 0, CLIENT));
        assertFound(new ClientErrors());
        assertExcused(new ClientErrors(), standstill(CLIENT, 11, 15));
    }

    @Test
    void shouldTakeAStandstillOfTheMachineForAnOutageOfTheLink() {
        round.guarantee = Guarantee.BEHIND_LINK;
        add(publish(20, Phase.INVOKE, 11), publish(35, Phase.INFO, 11));

        assertFound(new ClientErrors(), standstill(CLIENT, 18, 19.5));
        assertFound(new ClientErrors(), standstill(CONTROLLER, 18, 19.5));
        assertFound(new ClientErrors(), machine(12, 13.5));
        assertExcused(new ClientErrors(), machine(18, 19.5));
    }

    @Test
    void shouldExcuseADeadLetterOnlyIfItsSubscriberStalledBeforeItsAck() {
        subscribe(new SubscriberPlan("picky", CHANNEL, "picky", "", SubscriberPlan.Start.NEW, 2, 2, 0));
        add(delivery(18, "picky", 10, 10, false), ack(18, "picky", 10));
        round.deadLetters.add(stored(1, 10));

        assertFound(new DeadLetters());
        assertFound(new DeadLetters(), standstill(CLIENT, 12, 13));
        assertFound(new DeadLetters(), standstill("other", 12, 18));
        assertFound(new DeadLetters(), standstill(CLIENT, 1, 9), standstill(CLIENT, 20, 30));
        assertExcused(new DeadLetters(), standstill(CLIENT, 12, 18));
        assertExcused(new DeadLetters(), standstill(CLIENT, 18.1, 25));

        round.deadLetters.add(stored(2, 10));
        assertFound(new DeadLetters(), standstill(CLIENT, 12, 18));
    }

    @Test
    void shouldExcuseAnUnreadDeliveryOnlyIfItIsADeadLetterAndItsConnectionBroke() {
        subscribe(new SubscriberPlan("picky", CHANNEL, "picky", "", SubscriberPlan.Start.ALL, 2, 2, 0));
        for (int i = 1; i < CheckerInputFixture.MESSAGES; i++) {
            add(delivery(11.5, "picky", i, i, false));
        }
        Event stall = standstill(CLIENT, 12, 18);
        round.deadLetters.add(stored(1, 10));
        assertFound(new SkippedDeliveries(), stall);
        assertFound(new DeadLetters(), stall);

        add(event(18.1, Phase.INFO, Action.DISCONNECT, 0, CLIENT));
        assertFound(new SkippedDeliveries());
        assertExcused(new SkippedDeliveries(), stall);
        assertExcused(new DeadLetters(), stall);

        round.deadLetters.clear();
        assertFound(new SkippedDeliveries(), stall);
    }

    @Test
    void shouldExcuseAFlagOnAFirstDeliveryAfterAnElectionOrAnAckWait() {
        round.forget(Action.DELIVER, Phase.INFO, 10);
        add(delivery(13, "reader#1", 10, 10, true));

        assertFound(new RedeliveredFlag());
        assertFound(new RedeliveredFlag(), standstill(CLIENT, 11, 11.5));
        assertFound(new RedeliveredFlag(), standstill(CONTROLLER, 10, 13));
        assertFound(new RedeliveredFlag(), machine(1, 6));
        assertExcused(new RedeliveredFlag(), standstill(CLIENT, 10.1, 13));
        assertExcused(new RedeliveredFlag(), machine(11, 11.5));
        assertExcused(new RedeliveredFlag(), machine(9, 9.5));
    }

    @Test
    void shouldExcuseARepeatedCountAfterAStandstillOfTheMachine() {
        add(delivery(12, "reader#1", 10, 10, true).withNote("count 1"));
        add(delivery(16, "reader#1", 10, 10, true).withNote("count 1"));

        assertFound(new RedeliveredFlag(), standstill(CLIENT, 13, 15));
        assertExcused(new RedeliveredFlag(), machine(13, 15));
    }

    @Test
    void shouldNotCountAStallAsTimeInWhichAnAckMustHaveSettled() {
        add(delivery(45, "reader#1", 10, 10, true));

        assertFound(new RedeliveredFlag(), standstill(CLIENT, 11, 15));
        assertExcused(new RedeliveredFlag(), standstill(CLIENT, 11, 44));
    }

    @Test
    void shouldNotCountAMessageThatMayHaveLeftAStalledMember() {
        subscribe(new SubscriberPlan("member", CHANNEL, "", "pool", SubscriberPlan.Start.ALL, 1, 4, 0));
        add(delivery(18, "member", 9, 9, false), delivery(18.1, "member", 10, 10, false));

        assertFound(new InFlightBound());
        assertFound(new InFlightBound(), standstill("other", 12, 18));
        assertExcused(new InFlightBound(), standstill(CLIENT, 12, 18));
    }

    @Test
    void shouldKeepTheBoundOfASubscriberWithoutAGroup() {
        subscribe(new SubscriberPlan("plain", CHANNEL, "", "", SubscriberPlan.Start.ALL, 1, 4, 0));
        add(delivery(18, "plain", 9, 9, false), delivery(18.1, "plain", 10, 10, false));

        assertFound(new InFlightBound(), machine(12, 18));
    }

    @Test
    void shouldAllowALateExpiryAfterAStall() {
        long beginMillis = round.events.get(0).wallMillis();
        round.limits = new Limits(100, Map.of(), Map.of(CHANNEL, Duration.ofSeconds(20)));
        round.stopTimes = new StopTimes(beginMillis + 60_000, beginMillis + 61_000, true);
        round.stores.values().forEach(messages -> {
            messages.clear();
            messages.add(new StoredMessage(1, beginMillis * 1_000_000, 1, new MessageStamp(1, 1, CHANNEL)));
        });

        assertFound(new ChannelIntegrity(), machine(1, 30));
        assertExcused(new ChannelIntegrity(), machine(30, 59));
    }

    @Test
    void shouldExcuseNoLostInventedDuplicatedOrReorderedMessage() {
        Event[] always = machine(0, 100);
        List<StoredMessage> store = round.store("a");
        store.set(0, stored(1, 2));
        store.set(1, stored(2, 1));
        store.set(4, stored(5, 4));
        store.set(6, stored(7, 99));
        round.forget(Action.DELIVER, Phase.INFO, 9);
        add(delivery(12, "reader#1", 10, 10, false));

        for (Checker checker : Checkers.all()) {
            assertThat(check(checker, always)).as(checker.name()).isEqualTo(check(checker));
        }
        assertThat(Checkers.check(round.input()))
                .map(Finding::checker)
                .contains(
                        "lost-messages",
                        "invented-messages",
                        "duplicate-messages",
                        "real-time-order",
                        "publisher-order",
                        "skipped-deliveries",
                        "redelivered-flag");
    }

    private void subscribe(SubscriberPlan plan) {
        add(event(11, Phase.INVOKE, Action.SUBSCRIBE, 1001, plan.name()).withNote(plan.write()));
        add(event(11.1, Phase.OK, Action.SUBSCRIBE, 1001, plan.name()));
    }

    private void add(Event... events) {
        round.events.addAll(List.of(events));
    }

    private void assertFound(Checker checker, Event... stalls) {
        assertThat(check(checker, stalls)).isNotEmpty();
    }

    private void assertExcused(Checker checker, Event... stalls) {
        assertThat(check(checker)).as("without the stalls").isNotEmpty();
        assertThat(check(checker, stalls)).isEmpty();
    }

    private List<Finding> check(Checker checker, Event... stalls) {
        add(stalls);
        List<Finding> findings = round.checkedBy(checker);
        round.events.removeAll(List.of(stalls));
        return findings;
    }

    private static Event[] machine(double from, double to) {
        return Stream.of(CONTROLLER, CLIENT)
                .map(process -> standstill(process, from, to))
                .toArray(Event[]::new);
    }

    private static Event standstill(String process, double from, double to) {
        return new Stall(nanos(from), nanos(to), nanos(to) - nanos(from)).toEvent(process);
    }

    private static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }
}
