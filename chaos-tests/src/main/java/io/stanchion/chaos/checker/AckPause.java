package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** While a majority is available, some request of a kind succeeds every few seconds. The time that a waiting client has lost in stalls does not count. */
public final class AckPause implements Checker {
    private final String name;
    private final Action action;
    private final String success;

    /** For the publishes of NATS Streaming. */
    public AckPause() {
        this("ack-pause", Action.PUBLISH, "publish was acknowledged");
    }

    /** @param success completes the sentence "no ... for 12 s" */
    public AckPause(String name, Action action, String success) {
        this.name = name;
        this.action = action;
        this.success = success;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        if (!input.guarantee().keepsMajority()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        List<Event> publishes = input.history()
                .select(event -> event.action() == action && event.phase() != Phase.INFO)
                .toList();
        // The first request of each process after the last success: an idle client is not waiting.
        Map<String, Event> waiting = new LinkedHashMap<>();
        for (Event event : publishes) {
            if (event.phase() == Phase.INVOKE) {
                waiting.putIfAbsent(event.process(), event);
            } else if (event.phase() == Phase.OK) {
                checkPause(waiting.values(), event, input, findings);
                waiting.clear();
            }
        }
        input.history()
                .select(event -> event.action() != Action.STALL)
                .reduce((earlier, later) -> later)
                .ifPresent(last -> checkPause(waiting.values(), last, input, findings));
        return findings;
    }

    private void checkPause(Collection<Event> waiting, Event until, CheckerInput input, List<Finding> findings) {
        for (Event since : waiting) {
            long pause = input.stalls().runningNanos(since.process(), since.nanos(), until.nanos());
            if (pause >= input.pauseMax().toNanos()) {
                findings.add(new Finding(
                        name(),
                        String.format(Locale.ROOT, "no %s for %.1f s", success, pause / 1e9),
                        List.of(since, until)));
                return;
            }
        }
    }
}
