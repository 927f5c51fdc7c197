package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * The workload has done its work, so that the other checkers had something to check. Each kind of request was carried out, and all clients have caught
 * up after the last fault. With a majority, no request was refused, except for a compare-and-set with another revision.
 */
final class Progress implements Checker {
    private static final List<Action> REQUESTS =
            List.of(Action.STREAM_PUBLISH, Action.STREAM_ACK, Action.KV_GET, Action.KV_PUT, Action.KV_UPDATE);

    @Override
    public String name() {
        return "jetstream-progress";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        if (input.guarantee().keepsMajority()) {
            for (Operation request : Operation.allOf(input.history(), REQUESTS.toArray(Action[]::new))) {
                if (request.isRefused() && !isConflict(request)) {
                    findings.add(new Finding(
                            name(), "a request was refused: " + request.last().note(), Operation.evidence(request)));
                }
            }
        }
        if (Drain.isOver(input)) {
            omissions(input.history()).forEach(what -> findings.add(new Finding(name(), what, List.of())));
        }
        return findings;
    }

    private static boolean isConflict(Operation request) {
        return request.isRefused() && request.sequence() != Event.NONE;
    }

    private static List<String> omissions(History history) {
        List<String> omissions = new ArrayList<>();
        for (Action action : REQUESTS) {
            // On a slow machine, every compare-and-set may lose its race.
            if (Operation.allOf(history, action).stream().noneMatch(request -> request.isOk() || isConflict(request))) {
                omissions.add("no " + action + " was carried out");
            }
        }
        if (Operation.allOf(history, Action.STREAM_PUBLISH).stream().noneMatch(Deduplication::isDuplicate)) {
            omissions.add("no publish was answered as a duplicate");
        }
        for (ConsumerPlan consumer : ConsumerPlan.all()) {
            if (history.select(event -> event.party().equals(consumer.name()))
                    .findAny()
                    .isEmpty()) {
                omissions.add(consumer.name() + " has delivered nothing");
            }
        }
        long drained = history.select(Action.DRAIN, Phase.OK).count();
        if (drained < ClientPlan.PROCESSES) {
            omissions.add("only " + drained + " of " + ClientPlan.PROCESSES + " clients have caught up after the load");
        }
        return omissions;
    }
}
