package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import io.stanchion.chaos.workload.jetstream.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A watch sees each revision once and in order. It may miss a revision only if the bucket may have removed it by then, because enough later writes
 * of its key had begun. {@link Linearizability} checks the values.
 */
final class Watches implements Checker {
    @Override
    public String name() {
        return "kv-watch";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Operation> writes = Operation.allOf(input.history(), Action.KV_PUT, Action.KV_UPDATE);
        List<Operation> expected =
                Drain.acknowledgedBefore(input, Action.KV_PUT, Action.KV_UPDATE).toList();
        List<Finding> findings = new ArrayList<>();
        for (int process = 0; process < ClientPlan.PROCESSES; process++) {
            String watch = ConsumerPlan.watchOf(process);
            NavigableMap<Long, Event> seen = revisionsOf(watch, input.history(), findings);
            expected.stream()
                    .filter(write -> isSkipped(write, seen, writes, input))
                    .findFirst()
                    .ifPresent(write -> findings.add(new Finding(
                            name(), watch + " never got revision " + write.sequence(), Operation.evidence(write))));
        }
        return findings;
    }

    private NavigableMap<Long, Event> revisionsOf(String watch, History history, List<Finding> findings) {
        NavigableMap<Long, Event> seen = new TreeMap<>();
        for (Event event : history.select(one -> one.party().equals(watch)).toList()) {
            if (!seen.isEmpty() && event.sequence() <= seen.lastKey()) {
                findings.add(new Finding(
                        name(),
                        watch + " got revision " + event.sequence() + " after " + seen.lastKey(),
                        List.of(seen.lastEntry().getValue(), event)));
            }
            seen.putIfAbsent(event.sequence(), event);
        }
        return seen;
    }

    private static boolean isSkipped(
            Operation write, NavigableMap<Long, Event> seen, List<Operation> writes, CheckerInput input) {
        Map.Entry<Long, Event> next = seen.ceilingEntry(write.sequence());
        if (next == null) {
            return Drain.isOver(input);
        }
        return next.getKey() != write.sequence()
                && countLater(write, writes, next.getValue().nanos()) < Streams.REVISIONS_MAX;
    }

    /** How many writes of the same key may have followed this one by that time. */
    private static long countLater(Operation write, List<Operation> writes, long nanos) {
        return writes.stream()
                .filter(other -> other.stamp().channel().equals(write.stamp().channel()))
                .filter(other -> other.beginNanos() < nanos)
                .filter(other -> other.isOk() ? other.sequence() > write.sequence() : !other.isRefused())
                .count();
    }
}
