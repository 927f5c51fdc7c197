package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.workload.jetstream.TimedStreams;
import java.util.ArrayList;
import java.util.List;

/**
 * On the disk of every node, each acknowledged schedule exists exactly once, as itself or as its message. Each expired message has left exactly
 * one marker. The clients wait until all schedules have fired.
 */
final class TimedMessages implements Checker {
    @Override
    public String name() {
        return "timed-messages";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        List<Operation> schedules = Operation.allOf(input.history(), Action.STREAM_PUBLISH).stream()
                .filter(publish -> publish.stamp().channel().equals(TimedStreams.SCHEDULED))
                .toList();
        for (NodeStore store : input.stores()) {
            findings.addAll(MovedMessages.findMiscounted(name(), store, TimedStreams.SCHEDULED, schedules));
            NodeStore.StoredChannel expiring = store.stream(TimedStreams.EXPIRING);
            long removed = expiring.last() - expiring.messages().size();
            long markers = expiring.messages().stream()
                    .filter(message -> message.stamp() == null)
                    .count();
            if (markers != removed) {
                findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has " + markers + " markers for " + removed + " expired messages",
                        List.of()));
            }
        }
        return findings;
    }
}
