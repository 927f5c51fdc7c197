package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Of the PubAcks for one message ID, at most one says that the message is new. A duplicate has an earlier attempt that may have been stored. */
final class Deduplication implements Checker {
    @Override
    public String name() {
        return "stream-deduplication";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        Operation.allOf(input.history(), Action.STREAM_PUBLISH).stream()
                .collect(Collectors.groupingBy(Operation::stamp, LinkedHashMap::new, Collectors.toList()))
                .forEach((stamp, attempts) -> check(stamp, attempts, findings));
        return findings;
    }

    private void check(MessageStamp stamp, List<Operation> attempts, List<Finding> findings) {
        List<Operation> originals = attempts.stream()
                .filter(attempt -> !attempt.isRefused() && !isDuplicate(attempt))
                .toList();
        Operation[] stored = originals.stream().filter(Operation::isOk).toArray(Operation[]::new);
        if (stored.length > 1) {
            findings.add(new Finding(name(), stamp + " was acknowledged as new twice", Operation.evidence(stored)));
        }
        for (Operation attempt : attempts) {
            if (isDuplicate(attempt)
                    && originals.stream().noneMatch(original -> original.beginNanos() <= attempt.endNanos())) {
                findings.add(new Finding(
                        name(), stamp + " was called a duplicate, but it was new", Operation.evidence(attempt)));
            }
        }
    }

    static boolean isDuplicate(Operation publish) {
        return publish.isOk() && publish.last().note().equals(Event.DUPLICATE);
    }
}
