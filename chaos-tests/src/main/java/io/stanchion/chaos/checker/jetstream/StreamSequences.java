package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.jetstream.Streams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stream has one order. In all PubAcks, deliveries and stores, a message has one sequence and a sequence has one message. Each such message was
 * published and not refused. A message that was acknowledged before another was first sent has the lower sequence. In the streams of the
 * bridge, this holds across both protocols.
 */
final class StreamSequences implements Checker {
    /** Somebody has seen this message at this sequence. */
    private record Sighting(MessageStamp stamp, long sequence, String source, List<Event> evidence) {
        @Override
        public String toString() {
            return source + " has " + stamp + " at " + sequence;
        }
    }

    private final String name;
    private final List<String> streams;

    StreamSequences() {
        this("stream-sequences", List.of(Streams.LOG, Streams.JOBS));
    }

    StreamSequences(String name, List<String> streams) {
        this.name = name;
        this.streams = streams;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        for (String stream : streams) {
            List<Operation> publishes = Operation.allOf(input.history(), Action.STREAM_PUBLISH, Action.PUBLISH).stream()
                    .filter(publish ->
                            BridgePlan.streamOf(publish.stamp().channel()).equals(stream))
                    .toList();
            NavigableMap<Long, Sighting> bySequence = new TreeMap<>();
            Map<MessageStamp, Sighting> byStamp = new HashMap<>();
            for (Sighting sighting : sightings(input, stream, publishes)) {
                compare(bySequence.putIfAbsent(sighting.sequence, sighting), sighting, findings);
                compare(byStamp.putIfAbsent(sighting.stamp, sighting), sighting, findings);
            }
            checkPublishes(bySequence, publishes, findings);
        }
        return findings;
    }

    private static List<Sighting> sightings(CheckerInput input, String stream, List<Operation> publishes) {
        List<Sighting> sightings = new ArrayList<>();
        for (Operation publish : publishes) {
            if (publish.isOk()
                    && publish.invoked().action() == Action.STREAM_PUBLISH) { // only its PubAck has a sequence
                sightings.add(
                        new Sighting(publish.stamp(), publish.sequence(), "a PubAck", Operation.evidence(publish)));
            }
        }
        input.history()
                .select(event -> (event.action() == Action.STREAM_DELIVER || event.action() == Action.DELIVER)
                        && BridgePlan.streamOf(event.channel()).equals(stream))
                .forEach(delivery -> sightings.add(new Sighting(
                        Operation.stampOf(delivery), delivery.sequence(), delivery.party(), List.of(delivery))));
        for (NodeStore store : input.stores()) {
            for (StoredMessage message : store.stream(stream).messages()) {
                if (message.stamp() != null) {
                    sightings.add(new Sighting(message.stamp(), message.sequence(), "node " + store.node(), List.of()));
                }
            }
        }
        return sightings;
    }

    private void compare(@Nullable Sighting first, Sighting later, List<Finding> findings) {
        if (first != null && (first.sequence != later.sequence || !first.stamp.equals(later.stamp))) {
            findings.add(new Finding(
                    name(),
                    first + ", but " + later,
                    Stream.concat(first.evidence.stream(), later.evidence.stream())
                            .toList()));
        }
    }

    /** Scans backwards: no message may have been first sent after the earliest PubAck of a later message. */
    private void checkPublishes(
            NavigableMap<Long, Sighting> bySequence, List<Operation> publishes, List<Finding> findings) {
        Map<MessageStamp, List<Operation>> attemptsByStamp = publishes.stream()
                .filter(publish -> !publish.isRefused())
                .collect(Collectors.groupingBy(Operation::stamp));
        Operation earliest = null;
        for (Sighting sighting : bySequence.descendingMap().values()) {
            List<Operation> attempts = attemptsByStamp.get(sighting.stamp);
            if (attempts == null) {
                findings.add(new Finding(name(), sighting + ", which was refused or never sent", sighting.evidence));
                continue;
            }
            if (earliest != null && earliest.endNanos() < attempts.get(0).beginNanos()) {
                findings.add(new Finding(
                        name(),
                        sighting + ", before " + earliest.stamp()
                                + ", which was acknowledged before the other was sent",
                        Operation.evidence(earliest, attempts.get(0))));
            }
            for (Operation attempt : attempts) {
                if (earliest == null || attempt.endNanos() < earliest.endNanos()) {
                    earliest = attempt;
                }
            }
        }
    }
}
