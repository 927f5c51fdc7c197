package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.Publishes.Publish;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.BridgePlan;
import java.util.ArrayList;
import java.util.List;

/** Messages have crossed the bridge in both directions, on the exposed channel and on the view. The shared group has served both protocols. */
final class BridgeProgress implements Checker {
    private enum Protocol {
        STREAMING("NATS Streaming", Action.PUBLISH, Action.DELIVER),
        JETSTREAM("JetStream", Action.STREAM_PUBLISH, Action.STREAM_DELIVER);

        final String label;
        final Action publish;
        final Action deliver;

        Protocol(String label, Action publish, Action deliver) {
            this.label = label;
            this.publish = publish;
            this.deliver = deliver;
        }

        Protocol other() {
            return this == STREAMING ? JETSTREAM : STREAMING;
        }
    }

    @Override
    public String name() {
        return "bridge-progress";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        if (!Drain.isOver(input)) {
            return List.of();
        }
        List<String> omissions = new ArrayList<>();
        List<Event> shared = SharedGroup.trafficOf(input);
        for (Protocol to : Protocol.values()) {
            for (String channel : List.of(BridgePlan.CHANNEL, BridgePlan.VIEW)) {
                if (!hasCrossed(channel, to, input)) {
                    omissions.add("no message of " + channel + " went from " + to.other().label + " to " + to.label);
                }
            }
            if (shared.stream().noneMatch(event -> event.action() == to.deliver)) {
                omissions.add("the shared group has delivered nothing to " + to.label);
            }
        }
        return omissions.stream()
                .map(what -> new Finding(name(), what, List.of()))
                .toList();
    }

    private static boolean hasCrossed(String channel, Protocol to, CheckerInput input) {
        return input.history()
                .select(event -> event.action() == to.deliver && event.channel().equals(channel))
                .anyMatch(delivery -> {
                    Publish publish = input.publishes().of(Operation.stampOf(delivery));
                    return publish != null && publish.invoked().action() == to.other().publish;
                });
    }
}
