package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.jetstream.FailingQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** On the disk of every node, each acknowledged message of the {@link FailingQueue} is exactly one dead letter. The clients have waited for that. */
final class MovedMessages implements Checker {
    @Override
    public String name() {
        return "stream-dead-letters";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        List<Operation> publishes = Operation.allOf(input.history(), Action.STREAM_PUBLISH).stream()
                .filter(publish -> publish.stamp().channel().equals(FailingQueue.QUEUE))
                .toList();
        for (NodeStore store : input.stores()) {
            findings.addAll(findMiscounted(name(), store, FailingQueue.LETTERS, publishes));
        }
        return findings;
    }

    /** The stream must have each acknowledged publish once, none that was refused, and any other at most once. */
    static List<Finding> findMiscounted(String checker, NodeStore store, String stream, List<Operation> publishes) {
        Map<MessageStamp, Integer> copies = new HashMap<>();
        for (StoredMessage message : store.stream(stream).messages()) {
            if (message.stamp() != null) {
                copies.merge(message.stamp(), 1, Integer::sum);
            }
        }
        List<Finding> findings = new ArrayList<>();
        for (Operation publish : publishes) {
            int count = copies.getOrDefault(publish.stamp(), 0);
            if (count > (publish.isRefused() ? 0 : 1) || (count == 0 && publish.isOk())) {
                findings.add(new Finding(
                        checker,
                        "node " + store.node() + " has " + count + " copies of " + publish.stamp(),
                        Operation.evidence(publish)));
            }
        }
        return findings;
    }
}
