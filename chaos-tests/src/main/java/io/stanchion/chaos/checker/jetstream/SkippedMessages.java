package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import io.stanchion.chaos.workload.jetstream.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A pull or push consumer delivers each message that passes its filter until a client acknowledges it, and no other message. So the history has an
 * ack for each of these messages, also for those that a client has ignored at first.
 */
final class SkippedMessages implements Checker {
    @Override
    public String name() {
        return "consumer-skips";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        for (ConsumerPlan consumer : ConsumerPlan.all()) {
            List<Event> traffic = input.history()
                    .select(event -> event.party().equals(consumer.name()))
                    .toList();
            for (Event event : traffic) {
                if (event.action() == Action.STREAM_DELIVER && !consumer.matches(Operation.stampOf(event))) {
                    findings.add(new Finding(
                            name(), consumer.name() + " got a message that its filter excludes", List.of(event)));
                }
            }
            if (Drain.isOver(input)) {
                checkAcks(consumer, traffic, input, findings);
            }
        }
        return findings;
    }

    private void checkAcks(ConsumerPlan consumer, List<Event> traffic, CheckerInput input, List<Finding> findings) {
        NodeStore.StoredChannel stream = input.stores().get(0).stream(consumer.stream());
        long last = consumer.stream().equals(Streams.JOBS) // the work queue gets no messages after the load
                ? Math.max(stream.last(), Drain.lastSequenceBefore(input, Streams.JOBS))
                : Drain.lastSequenceBefore(input, consumer.stream());
        NavigableSet<Long> missing =
                LongStream.rangeClosed(1, last).boxed().collect(Collectors.toCollection(TreeSet::new));
        for (StoredMessage message : stream.messages()) {
            if (message.stamp() != null && !consumer.matches(message.stamp())) {
                missing.remove(message.sequence());
            }
        }
        traffic.stream()
                .filter(event -> event.action() == Action.STREAM_ACK)
                .forEach(ack -> missing.remove(ack.sequence()));
        if (!missing.isEmpty()) {
            long first = missing.first();
            findings.add(new Finding(
                    name(),
                    consumer.name() + " did not deliver " + consumer.stream() + " " + first
                            + " until it was acknowledged (" + missing.size() + " such messages up to " + last + ")",
                    traffic.stream()
                            .filter(event -> Math.abs(event.sequence() - first) <= 1)
                            .toList()));
        }
    }
}
