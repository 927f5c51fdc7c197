package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.jetstream.OrderedPlan;
import java.util.List;
import java.util.Optional;

/** An ordered consumer sees each message of its stream once and in order. */
final class OrderedConsumers implements Checker {
    private final String name;
    private final List<OrderedPlan> consumers;

    OrderedConsumers() {
        this("ordered-consumer", OrderedPlan.OF_LOG);
    }

    OrderedConsumers(String name, List<OrderedPlan> consumers) {
        this.name = name;
        this.consumers = consumers;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        return consumers.stream()
                .map(consumer -> check(consumer.name(), consumer.stream(), input))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Finding> check(String consumer, String stream, CheckerInput input) {
        List<Event> deliveries =
                input.history().select(event -> event.party().equals(consumer)).toList();
        for (int i = 0; i < deliveries.size(); i++) {
            if (deliveries.get(i).sequence() != i + 1) {
                return Optional.of(new Finding(
                        name(),
                        consumer + " got " + deliveries.get(i).sequence() + " after " + i,
                        deliveries.subList(Math.max(0, i - 1), i + 1)));
            }
        }
        int count = deliveries.size();
        long last = Drain.lastSequenceBefore(input, stream);
        if (Drain.isOver(input) && count < last) {
            return Optional.of(new Finding(
                    name(),
                    consumer + " got only " + count + " of " + last + " messages",
                    deliveries.subList(Math.max(0, count - 1), count)));
        }
        return Optional.empty();
    }
}
