package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.Guarantee;
import java.util.List;

/**
 * A node that accepts clients listens on the subjects of all streams, also right after its start. "No responders" would tell a publisher that there
 * is no stream. It is allowed behind a link, which may be down, and before the first fault, when a slow node may not have applied the creation yet.
 */
final class NoResponders implements Checker {
    @Override
    public String name() {
        return "no-responders";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        if (input.guarantee() == Guarantee.BEHIND_LINK) {
            return List.of();
        }
        long firstFaultNanos = input.history()
                .select(Action.FAULT, Phase.INFO)
                .mapToLong(Event::nanos)
                .min()
                .orElse(Long.MAX_VALUE);
        return Operation.allOf(input.history(), Action.STREAM_PUBLISH, Action.KV_PUT, Action.KV_UPDATE).stream()
                .filter(write -> write.beginNanos() > firstFaultNanos
                        && write.last().note().contains("No Responders"))
                .map(write -> new Finding(
                        name(), "a node did not listen on the subject of a stream", Operation.evidence(write)))
                .toList();
    }
}
