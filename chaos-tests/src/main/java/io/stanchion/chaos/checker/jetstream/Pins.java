package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All deliveries with one pin ID go to one client, also across resets and elections. A delivery has its pin ID as its note. */
final class Pins implements Checker {
    @Override
    public String name() {
        return "consumer-pins";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        Map<String, Event> firstByPin = new HashMap<>();
        input.history()
                .select(Action.STREAM_DELIVER, Phase.INFO)
                .filter(delivery -> delivery.party().equals(ConsumerPlan.PINNED.name())
                        && !delivery.note().isEmpty())
                .forEach(delivery -> {
                    Event first = firstByPin.putIfAbsent(delivery.note(), delivery);
                    if (first != null && !first.process().equals(delivery.process())) {
                        findings.add(new Finding(
                                name(), "two clients got the pin " + delivery.note(), List.of(first, delivery)));
                    }
                });
        return findings;
    }
}
