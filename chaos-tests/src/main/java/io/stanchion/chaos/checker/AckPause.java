package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** While a majority is available, some request of a kind succeeds every few seconds. */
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
        Event since = null; // the first publish after the last acknowledgement: an idle publisher is not waiting
        for (Event event : publishes) {
            if (event.phase() == Phase.INVOKE) {
                since = since == null ? event : since;
            } else if (event.phase() == Phase.OK && since != null) {
                checkPause(since, event, input, findings);
                since = null;
            }
        }
        if (since != null) {
            checkPause(
                    since, input.history().events().get(input.history().events().size() - 1), input, findings);
        }
        return findings;
    }

    private void checkPause(Event since, Event until, CheckerInput input, List<Finding> findings) {
        long pause = until.nanos() - since.nanos();
        if (pause >= input.pauseMax().toNanos()) {
            findings.add(new Finding(
                    name(),
                    String.format(Locale.ROOT, "no %s for %.1f s", success, pause / 1e9),
                    List.of(since, until)));
        }
    }
}
