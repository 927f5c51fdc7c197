package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.jetstream.Streams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** On the disk of every node, {@link Streams#LOG} has no gap and has each acknowledged message at its sequence. The work queue is empty. */
final class StreamContents implements Checker {
    @Override
    public String name() {
        return "stream-contents";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        List<Operation> publishes = Operation.allOf(input.history(), Action.STREAM_PUBLISH);
        for (NodeStore store : input.stores()) {
            checkLog(store, publishes, findings);
            checkCopy(store, findings);
            Streams.RESTORED.forEach(restored -> checkRestored(store, restored, findings));
            List<StoredMessage> jobs = store.stream(Streams.JOBS).messages();
            if (!jobs.isEmpty()) {
                findings.add(new Finding(
                        name(),
                        "node " + store.node() + " still has " + jobs.size()
                                + " messages in the work queue, the first at "
                                + jobs.get(0).sequence(),
                        List.of()));
            }
        }
        return findings;
    }

    /** The clients have waited for the copy, so it lacks only the last messages of the drain. */
    private void checkCopy(NodeStore store, List<Finding> findings) {
        List<StoredMessage> log = store.stream(Streams.LOG).messages();
        List<StoredMessage> copy = store.stream(Streams.COPY).messages();
        IntStream.range(0, copy.size())
                .filter(i -> i >= log.size()
                        || !Objects.equals(copy.get(i).stamp(), log.get(i).stamp()))
                .findFirst()
                .ifPresent(i -> findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has skipped or repeated a message at " + Streams.COPY + " "
                                + (i + 1),
                        List.of())));
    }

    /** A restored stream exists completely or not at all. */
    private void checkRestored(NodeStore store, String name, List<Finding> findings) {
        NodeStore.StoredChannel restored = store.stream(name);
        List<StoredMessage> expected = store.stream(Streams.LOG).messages().stream()
                .filter(message -> message.sequence() <= restored.last())
                .toList();
        if (!restored.messages().equals(expected)) {
            String what = "on node " + store.node() + ", " + name + " differs from the beginning of " + Streams.LOG;
            findings.add(new Finding(name(), what, List.of()));
        }
    }

    private void checkLog(NodeStore store, List<Operation> publishes, List<Finding> findings) {
        NodeStore.StoredChannel log = store.stream(Streams.LOG);
        Map<Long, MessageStamp> stamps = new HashMap<>();
        for (StoredMessage message : log.messages()) {
            if (message.stamp() != null) {
                stamps.put(message.sequence(), message.stamp());
            }
        }
        LongStream.rangeClosed(1, log.last())
                .filter(sequence -> !stamps.containsKey(sequence))
                .findFirst()
                .ifPresent(gap -> findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has no intact message at " + Streams.LOG + " " + gap,
                        List.of())));
        for (Operation publish : publishes) {
            if (publish.isOk()
                    && publish.stamp().channel().equals(Streams.LOG)
                    && !publish.stamp().equals(stamps.get(publish.sequence()))) {
                findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has lost " + publish.stamp() + ", which was acknowledged as "
                                + publish.sequence(),
                        Operation.evidence(publish)));
            }
        }
    }
}
