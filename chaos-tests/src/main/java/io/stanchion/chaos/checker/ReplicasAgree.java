package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.jetstream.OrderedPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A sequence means one message, with one timestamp: on all nodes, and in all deliveries, from the beginning to the end. */
public final class ReplicasAgree implements Checker {
    @Override
    public String name() {
        return "replicas-agree";
    }

    private record Position(String channel, long sequence) {}

    private record ObservedMessage(String witness, MessageStamp stamp, long timestamp) {
        boolean contradicts(ObservedMessage other) {
            return !stamp.equals(other.stamp) || timestamp != other.timestamp;
        }
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        checkBounds(input, findings);
        Map<Position, ObservedMessage> meanings = new HashMap<>();
        for (NodeStore store : input.stores()) {
            store.channels()
                    .forEach((channel, stored) -> stored.messages().forEach(message -> {
                        if (message.stamp() != null) {
                            ObservedMessage here =
                                    new ObservedMessage("node " + store.node(), message.stamp(), message.timestamp());
                            checkAgreement(
                                    new Position(channel, message.sequence()), here, meanings, List.of(), findings);
                        }
                    }));
        }
        input.history().select(ReplicasAgree::hasTimestamp).forEach(event -> {
            MessageStamp stamp = new MessageStamp(event.writer(), event.counter(), event.channel());
            ObservedMessage here = new ObservedMessage("a delivery to " + event.party(), stamp, event.value());
            checkAgreement(new Position(event.channel(), event.sequence()), here, meanings, List.of(event), findings);
        });
        return findings;
    }

    /** The ordered consumers of the bridge show what JetStream makes of a channel. */
    private static boolean hasTimestamp(Event event) {
        return event.action() == Action.DELIVER
                || OrderedPlan.OF_BRIDGE.stream()
                        .anyMatch(consumer -> consumer.name().equals(event.party()));
    }

    private void checkAgreement(
            Position position,
            ObservedMessage here,
            Map<Position, ObservedMessage> meanings,
            List<Event> evidence,
            List<Finding> findings) {
        ObservedMessage known = meanings.putIfAbsent(position, here);
        if (known != null && known.contradicts(here)) {
            findings.add(new Finding(
                    name(),
                    position.channel() + " " + position.sequence() + " is " + known.stamp() + " at " + known.timestamp()
                            + " for " + known.witness() + ", and " + here.stamp() + " at " + here.timestamp() + " for "
                            + here.witness(),
                    evidence));
        }
    }

    private void checkBounds(CheckerInput input, List<Finding> findings) {
        Set<String> names = new TreeSet<>();
        input.stores().forEach(store -> names.addAll(store.channels().keySet()));
        for (String name : names) {
            Set<String> bounds = new TreeSet<>();
            input.stores()
                    .forEach(store -> bounds.add(
                            (input.limits().ageMaxOf(name).isPresent() // nodes that stop later keep expiring messages
                                            ? ""
                                            : store.channel(name).first())
                                    + ".." + store.channel(name).last()));
            if (bounds.size() > 1) {
                findings.add(new Finding(
                        name(), "the nodes disagree on what channel " + name + " holds: " + bounds, List.of()));
            }
        }
    }
}
