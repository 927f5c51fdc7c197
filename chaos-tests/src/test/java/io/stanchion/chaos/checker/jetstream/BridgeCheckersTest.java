package io.stanchion.chaos.checker.jetstream;

import static io.stanchion.chaos.workload.BridgePlan.BESIDE_VIEW;
import static io.stanchion.chaos.workload.BridgePlan.CHANNEL;
import static io.stanchion.chaos.workload.BridgePlan.SHARED_CONSUMER;
import static io.stanchion.chaos.workload.BridgePlan.VIEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.checker.Checkers;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.NodeStore.StoredChannel;
import io.stanchion.chaos.checker.input.StopTimes;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.Limits;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.SubscriberPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Each test inserts a violation into a valid round. Both streams have the messages 1 to 6: odd ones from NATS Streaming, even ones from JetStream.
 * Message 4 of the viewed stream is beside the view. The shared group delivers 1 to 3 to a subscriber, and 4 to 6 to pulls.
 */
class BridgeCheckersTest {
    private static final int MESSAGES = 6;

    private final List<Event> events = new ArrayList<>();
    private final List<StoredMessage> exposed = new ArrayList<>();
    private final List<StoredMessage> viewed = new ArrayList<>();
    private long nanos;
    private long operations;

    @BeforeEach
    void buildValidRound() {
        subscribe(BridgePlan.member("member"));
        subscribe(new SubscriberPlan("viewer", VIEW, "d", "", SubscriberPlan.Start.ALL, 4, 2, 0));
        for (int n = 1; n <= MESSAGES; n++) {
            String subject = n == 4 ? BESIDE_VIEW : VIEW;
            exposed.add(publish(CHANNEL, n));
            viewed.add(publish(subject, n));
            deliver(Action.STREAM_DELIVER, "ordered-channel", CHANNEL, n);
            deliver(Action.STREAM_DELIVER, "ordered-viewed", subject, n);
            if (subject.equals(VIEW)) {
                deliver(Action.DELIVER, "viewer", VIEW, n);
                deliver(Action.ACK, "viewer", VIEW, n);
            }
            deliver(n <= 3 ? Action.DELIVER : Action.STREAM_DELIVER, n <= 3 ? "member" : SHARED_CONSUMER, CHANNEL, n);
            deliver(n <= 3 ? Action.ACK : Action.STREAM_ACK, n <= 3 ? "member" : SHARED_CONSUMER, CHANNEL, n);
        }
    }

    @Test
    void shouldFindNothingInAValidRound() {
        assertThat(findings()).isEmpty();
    }

    @Test
    void shouldFindALostPublishOfEitherProtocol() {
        exposed.remove(MESSAGES - 1);
        viewed.remove(2);

        assertThat(findings())
                .anyMatch(what -> what.matches("lost-messages: .*0/6 of channel bridge.channel.*"))
                .anyMatch(what -> what.matches("lost-messages: .*1/3 of channel bridge.viewed.own.*"));
    }

    @Test
    void shouldFindAMessageWithAnotherSequenceInTheOtherProtocol() {
        change("ordered-channel", 1, event -> event.message(1, 3));

        assertFound("bridge-sequences");
    }

    @Test
    void shouldFindACorruptPayloadInTheOtherProtocol() {
        change(SHARED_CONSUMER, 5, event -> event.message((int) Event.NONE, Event.NONE));

        assertFound("bridge-sequences");
    }

    @Test
    void shouldFindAnotherTimestampInTheOtherProtocol() {
        change("ordered-viewed", 3, event -> event.stored(3, 99, false));

        assertFound("replicas-agree");
    }

    @Test
    void shouldFindAMessageOfJetStreamBeforeAnEarlierOneOfNatsStreaming() {
        events.replaceAll(event ->
                event.action() == Action.PUBLISH && event.counter() == 5 ? event.at(event.nanos() - nanos) : event);

        assertFound("bridge-sequences");
    }

    @Test
    void shouldFindAMessageThatJetStreamSkips() {
        forget("ordered-viewed", 3);

        assertFound("bridge-order");
    }

    @Test
    void shouldFindAMessageThatAViewSkips() {
        forget("viewer", 2);

        assertFound("skipped-deliveries");
    }

    @Test
    void shouldFindAMessageOfAnotherSubjectInAView() {
        deliver(Action.DELIVER, "viewer", VIEW, 4);

        assertFound("invented-messages");
    }

    @Test
    void shouldFindAMessageThatTheSharedGroupGivesUp() {
        events.removeIf(event -> event.action() == Action.STREAM_ACK && event.sequence() == 5);

        assertFound("bridge-group");
    }

    @Test
    void shouldFindAMessageThatIsNewForBothProtocols() {
        deliver(Action.STREAM_DELIVER, SHARED_CONSUMER, CHANNEL, 2);

        assertFound("redelivered-flag");
    }

    @Test
    void shouldNotPassARoundInWhichNothingCrossed() {
        events.removeIf(event -> event.action() == Action.DELIVER);

        assertThat(findings())
                .filteredOn(what -> what.startsWith("bridge-progress"))
                .containsExactly(
                        "bridge-progress: no message of bridge.channel went from JetStream to NATS Streaming",
                        "bridge-progress: no message of bridge.viewed.own went from JetStream to NATS Streaming",
                        "bridge-progress: the shared group has delivered nothing to NATS Streaming");
    }

    private void subscribe(SubscriberPlan plan) {
        operations++;
        for (Phase phase : List.of(Phase.INVOKE, Phase.OK)) {
            events.add(event(phase, Action.SUBSCRIBE, operations)
                    .on(plan.channel(), plan.name())
                    .withNote(plan.write()));
        }
    }

    private StoredMessage publish(String channel, int n) {
        Action action = n % 2 == 0 ? Action.STREAM_PUBLISH : Action.PUBLISH;
        operations++;
        for (Phase phase : List.of(Phase.INVOKE, Phase.OK)) {
            events.add(event(phase, action, operations)
                    .on(channel, "writer")
                    .message(n % 2, n)
                    .atSequence(phase == Phase.OK && action.isJetStream() ? n : Event.NONE));
        }
        return new StoredMessage(n, n, 100, new MessageStamp(n % 2, n, channel));
    }

    private void deliver(Action action, String party, String channel, int n) {
        events.add(event(Phase.INFO, action, 0)
                .on(channel, party)
                .message(n % 2, n)
                .stored(n, n, false));
    }

    private Event event(Phase phase, Action action, long operation) {
        return Event.now("client", phase, action, operation).at(++nanos);
    }

    private void change(String party, long sequence, UnaryOperator<Event> how) {
        events.replaceAll(
                event -> event.party().equals(party) && event.sequence() == sequence ? how.apply(event) : event);
    }

    private void forget(String party, long sequence) {
        events.removeIf(event -> event.party().equals(party) && event.sequence() == sequence);
    }

    private void assertFound(String checker) {
        assertThat(findings()).anyMatch(what -> what.startsWith(checker + ": "));
    }

    private List<String> findings() {
        NodeStore store = new NodeStore(
                "a",
                Map.of(CHANNEL, stored(exposed), VIEW, viewOf(VIEW), BESIDE_VIEW, viewOf(BESIDE_VIEW)),
                Map.of(BridgePlan.CHANNEL_STREAM, stored(exposed), BridgePlan.VIEWED_STREAM, stored(viewed)),
                List.of(),
                HistoryFixture.DIGEST);
        CheckerInput input = CheckerInput.of(
                History.of(events),
                List.of(store),
                List.of(),
                new StopTimes(0, 0, true),
                Guarantee.SHORT,
                Limits.OF_WORKLOAD,
                Duration.ofSeconds(10));
        return Stream.concat(Checkers.check(input).stream(), BridgeCheckers.check(input).stream())
                .map(finding -> finding.checker() + ": " + finding.what())
                .toList();
    }

    private StoredChannel viewOf(String subject) {
        return stored(viewed.stream()
                .filter(message ->
                        message.stamp() != null && message.stamp().channel().equals(subject))
                .toList());
    }

    private static StoredChannel stored(List<StoredMessage> messages) {
        return new StoredChannel(1, MESSAGES, messages);
    }
}
