package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The messages of one key are sent in stream order, and each only after the ack of its predecessor. The key is the writer. A delivery has its
 * consumer sequence as its note, because a slow client can see a message long after it was sent.
 */
final class OrderPerKey implements Checker {
    @Override
    public String name() {
        return "consumer-key-order";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        String consumer = ConsumerPlan.KEYED.name();
        Map<Long, Long> firstAckNanos = new HashMap<>();
        input.history()
                .select(event ->
                        event.action() == Action.STREAM_ACK && event.party().equals(consumer))
                .forEach(ack -> firstAckNanos.merge(ack.sequence(), ack.nanos(), Math::min));
        List<Event> deliveries = input.history()
                .select(Action.STREAM_DELIVER, Phase.INFO)
                .filter(event -> event.party().equals(consumer) && event.note().matches("\\d+"))
                .sorted(Comparator.comparingLong(event -> Long.parseLong(event.note())))
                .toList();
        List<Finding> findings = new ArrayList<>();
        Map<Integer, Event> lastByKey = new HashMap<>();
        for (Event next : deliveries) {
            Event last = lastByKey.put(next.writer(), next);
            if (last == null || last.sequence() == next.sequence()) {
                continue;
            }
            if (next.sequence() < last.sequence()) {
                findings.add(finding(next, "after", last));
            } else if (next.nanos() < firstAckNanos.getOrDefault(last.sequence(), Long.MAX_VALUE)) {
                findings.add(finding(next, "before the ack of", last));
            }
        }
        return findings;
    }

    private Finding finding(Event next, String when, Event last) {
        String what = "%s delivered %d %s %d, which has the same key"
                .formatted(next.party(), next.sequence(), when, last.sequence());
        return new Finding(name(), what, List.of(last, next));
    }
}
