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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * On every node, an atomic batch is stored in one piece or not at all. Of a fast batch, the first messages are stored in order, as many as its
 * PubAck counts. All increments are 1, so the value of the counter is the sequence of its message.
 */
final class Batches implements Checker {
    /** Of this many requests of a kind, one must succeed. */
    private static final int ATTEMPTS_MIN = 20;

    @Override
    public String name() {
        return "stream-batches";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        for (NodeStore store : input.stores()) {
            checkBatches(store, Operation.allOf(input.history(), Action.ATOMIC_BATCH, Action.FAST_BATCH), findings);
            checkCounter(store, Operation.allOf(input.history(), Action.INCREMENT), findings);
        }
        for (Action action : List.of(Action.ATOMIC_BATCH, Action.FAST_BATCH, Action.INCREMENT)) {
            List<Operation> requests = Operation.allOf(input.history(), action);
            if (requests.size() >= ATTEMPTS_MIN && requests.stream().noneMatch(Operation::isOk)) {
                findings.add(new Finding(name(), "no " + action + " was carried out", List.of()));
            }
        }
        return findings;
    }

    private void checkBatches(NodeStore store, List<Operation> batches, List<Finding> findings) {
        Map<MessageStamp, Long> stored = new HashMap<>();
        for (StoredMessage message : store.stream(Streams.BATCHES).messages()) {
            if (message.stamp() == null || stored.put(message.stamp(), message.sequence()) != null) {
                findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has a damaged or repeated message at " + message.sequence(),
                        List.of()));
            }
        }
        for (Operation batch : batches) {
            List<Long> sequences = IntStream.rangeClosed(1, Streams.BATCH_MESSAGES)
                    .mapToObj(i -> stored.getOrDefault(
                            Streams.stampInBatch(
                                    batch.stamp().writer(), batch.stamp().counter(), i),
                            0L))
                    .toList();
            if (!isValid(batch, sequences)) {
                findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has the messages of a batch at " + sequences,
                        Operation.evidence(batch)));
            }
        }
    }

    /** @param sequences 0 for a message that is not stored */
    static boolean isValid(Operation batch, List<Long> sequences) {
        List<Long> stored =
                sequences.stream().filter(sequence -> sequence != 0).sorted().toList();
        int count = stored.size();
        long last = count == 0 ? 0 : stored.get(count - 1);
        if (!stored.equals(sequences.subList(0, count))
                || (batch.isOk()
                        && (batch.sequence() != last || !batch.last().note().equals(Integer.toString(count))))) {
            return false;
        }
        return batch.invoked().action() == Action.FAST_BATCH
                || count == 0
                || (!batch.isRefused() && count == sequences.size() && last - stored.get(0) + 1 == count);
    }

    private void checkCounter(NodeStore store, List<Operation> increments, List<Finding> findings) {
        long last = store.stream(Streams.COUNTER).last();
        if (last
                > increments.stream()
                        .filter(increment -> !increment.isRefused())
                        .count()) {
            findings.add(
                    new Finding(name(), "node " + store.node() + " has more increments than were sent", List.of()));
        }
        Set<Long> seen = new HashSet<>();
        for (Operation increment : increments) {
            long sequence = increment.sequence();
            if (increment.isOk()
                    && (sequence > last
                            || !seen.add(sequence)
                            || !increment.last().note().equals(Long.toString(sequence)))) {
                findings.add(new Finding(
                        name(),
                        "node " + store.node() + " has lost or miscounted the increment " + sequence,
                        Operation.evidence(increment)));
            }
        }
    }
}
