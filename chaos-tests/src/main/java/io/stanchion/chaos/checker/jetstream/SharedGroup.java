package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.BridgePlan;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The queue group with members of both protocols delivers each message until a member acknowledges it. */
final class SharedGroup implements Checker {
    static final String NAME = "bridge-group";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        if (!Drain.isOver(input)) {
            return List.of();
        }
        List<Event> traffic = trafficOf(input);
        Set<Long> acknowledged = traffic.stream()
                .filter(event -> event.action() == Action.ACK || event.action() == Action.STREAM_ACK)
                .map(Event::sequence)
                .collect(Collectors.toSet());
        return input.stores().get(0).channel(BridgePlan.CHANNEL).messages().stream()
                .map(StoredMessage::sequence)
                .filter(sequence -> !acknowledged.contains(sequence))
                .limit(1)
                .map(sequence -> new Finding(
                        name(),
                        "the shared group did not deliver " + BridgePlan.CHANNEL + " " + sequence
                                + " until it was acknowledged",
                        traffic.stream()
                                .filter(event -> Math.abs(event.sequence() - sequence) <= 1)
                                .toList()))
                .toList();
    }

    /** The events of all members. */
    static List<Event> trafficOf(CheckerInput input) {
        Set<String> members = input.subscriptions().all().stream()
                .filter(subscription -> subscription.plan().isShared())
                .map(subscription -> subscription.asked().party())
                .collect(Collectors.toSet());
        return input.history().select(event -> members.contains(event.party())).toList();
    }
}
