package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.StopTimes;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.Limits;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.jetstream.Streams;
import io.stanchion.chaos.workload.jetstream.TimedStreams;
import io.stanchion.raftsm.model.row.Digest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Builds a history of the JetStream workload, and the stores of two nodes. Times are in seconds. */
final class HistoryFixture {
    static final String KEY = "x";
    static final NodeStore.StoredDigest DIGEST =
            new NodeStore.StoredDigest(1, new Digest(Digest.VERSION, 1, List.of()));

    final List<Event> events = new ArrayList<>();
    final List<StoredMessage> logOfA = new ArrayList<>();
    final List<StoredMessage> logOfB = new ArrayList<>();
    final List<StoredMessage> jobsOfB = new ArrayList<>();
    final List<StoredMessage> scheduled = new ArrayList<>();
    final List<StoredMessage> expiring = new ArrayList<>();
    Guarantee guarantee = Guarantee.SHORT;
    private long operations;

    /** Message n of a stream is from writer n % 3. */
    static MessageStamp stamp(String stream, long number) {
        return new MessageStamp((int) (number % ClientPlan.PROCESSES), number, stream);
    }

    static StoredMessage stored(String stream, long sequence, long number) {
        return new StoredMessage(sequence, sequence, 100, stamp(stream, number));
    }

    void store(long sequence, long number) {
        logOfA.add(stored(Streams.LOG, sequence, number));
        logOfB.add(stored(Streams.LOG, sequence, number));
    }

    void publish(double from, double to, String stream, long number, Phase outcome, long sequence, String note) {
        request(
                from,
                to,
                Action.STREAM_PUBLISH,
                message(stream, "writer", number),
                outcome,
                event -> event.atSequence(sequence).withNote(note));
    }

    void publish(double from, double to, String stream, long number, long sequence) {
        publish(from, to, stream, number, Phase.OK, sequence, "");
    }

    /** Delivers the message whose number is its sequence. A pull has begun half a second earlier. */
    void deliver(double at, String consumer, String stream, long sequence, int count) {
        events.add(message(stream, consumer, sequence)
                .apply(event(at, Phase.INFO, Action.STREAM_DELIVER, 0))
                .stored(sequence, nanos(at - 0.5), count > 1));
    }

    void ack(double from, double to, String consumer, String stream, long sequence, Phase outcome) {
        request(
                from,
                to,
                Action.STREAM_ACK,
                event -> event.on(stream, consumer).atSequence(sequence),
                outcome,
                UnaryOperator.identity());
    }

    /** @param revision {@link Event#NONE} for an unknown outcome */
    void put(double from, double to, long value, long revision) {
        write(from, to, value, Event.NONE, revision == Event.NONE ? Phase.INFO : Phase.OK, revision);
    }

    /** @param expected {@link Event#NONE} for a put */
    void write(double from, double to, long value, long expected, Phase outcome, long revision) {
        request(
                from,
                to,
                expected == Event.NONE ? Action.KV_PUT : Action.KV_UPDATE,
                event -> message(KEY, "writer", value).apply(event).stored(Event.NONE, expected, false),
                outcome,
                event -> event.atSequence(revision));
    }

    void get(double from, double to, long value, long revision) {
        request(
                from,
                to,
                Action.KV_GET,
                event -> event.on(KEY, "reader"),
                Phase.OK,
                event -> (revision == 0 ? event : message(KEY, "reader", value).apply(event)).atSequence(revision));
    }

    void watch(double at, String watch, long value, long revision) {
        events.add(message(KEY, watch, value)
                .apply(event(at, Phase.INFO, Action.KV_WATCH, 0))
                .atSequence(revision));
    }

    void fault(double at) {
        events.add(event(at, Phase.INFO, Action.FAULT, 0));
    }

    void drain(double at) {
        request(at, at + 0.1, Action.DRAIN, UnaryOperator.identity(), Phase.OK, UnaryOperator.identity());
    }

    void forget(String party, long sequence) {
        events.removeIf(event -> event.party().equals(party) && event.sequence() == sequence);
    }

    /** The sentences of a checker's findings. */
    List<String> checkedBy(Checker checker) {
        return checker.check(input()).stream().map(Finding::what).toList();
    }

    CheckerInput input() {
        return CheckerInput.of(
                History.of(events),
                List.of(node("a", logOfA, List.of()), node("b", logOfB, jobsOfB)),
                List.of(),
                new StopTimes(0, 0, true),
                guarantee,
                Limits.OF_WORKLOAD,
                Duration.ofSeconds(10));
    }

    private NodeStore node(String id, List<StoredMessage> log, List<StoredMessage> jobs) {
        return new NodeStore(
                id,
                Map.of(),
                Map.of(
                        Streams.LOG,
                        stream(log),
                        Streams.JOBS,
                        stream(jobs),
                        TimedStreams.SCHEDULED,
                        stream(scheduled),
                        TimedStreams.EXPIRING,
                        stream(expiring)),
                List.of(),
                DIGEST);
    }

    private static NodeStore.StoredChannel stream(List<StoredMessage> messages) {
        return new NodeStore.StoredChannel(
                1, messages.stream().mapToLong(StoredMessage::sequence).max().orElse(0), messages);
    }

    void request(
            double from,
            double to,
            Action action,
            UnaryOperator<Event> details,
            Phase outcome,
            UnaryOperator<Event> result) {
        long operation = ++operations;
        events.add(details.apply(event(from, Phase.INVOKE, action, operation)));
        events.add(result.apply(details.apply(event(to, outcome, action, operation))));
    }

    private static UnaryOperator<Event> message(String channel, String party, long number) {
        return event -> event.on(channel, party).message(stamp(channel, number).writer(), number);
    }

    private static Event event(double seconds, Phase phase, Action action, long operation) {
        return Event.now("client", phase, action, operation).at(nanos(seconds));
    }

    private static long nanos(double seconds) {
        return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
    }
}
