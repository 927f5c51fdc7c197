package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.jetstream.TimedStreams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
            checkSchedules(store, schedules, findings);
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

    private void checkSchedules(NodeStore store, List<Operation> schedules, List<Finding> findings) {
        Map<MessageStamp, Integer> copies = new HashMap<>();
        for (StoredMessage message : store.stream(TimedStreams.SCHEDULED).messages()) {
            if (message.stamp() != null) {
                copies.merge(message.stamp(), 1, Integer::sum);
            }
        }
        for (Operation schedule : schedules) {
            int count = copies.getOrDefault(schedule.stamp(), 0);
            if (count > (schedule.isRefused() ? 0 : 1) || (count == 0 && schedule.isOk())) {
                findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has " + count + " copies of " + schedule.stamp(),
                        Operation.evidence(schedule)));
            }
        }
    }
}
