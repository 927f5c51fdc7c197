package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the operations on one key are linearizable. The general problem is NP-complete. Here it needs no search, because every value is
 * written once and every answer names a revision.
 *
 * <p>The revisions fix the only possible order: the write of a revision, its reads in any order, the write of the next revision. A refused
 * compare-and-set is a read of the revision in its error. The history is linearizable if and only if:
 *
 * <ol>
 *   <li>each revision has one write, and each write has at most one revision;
 *   <li>a compare-and-set that took effect directly follows the revision that it expected, and a refused one expected another revision;
 *   <li>no operation ended before an operation began that is earlier in this order.
 * </ol>
 *
 * <p>A write with an unknown outcome never ends. If a read returned its value, it has that revision. Otherwise it can be left out, unless it is
 * needed for a revision that only a refused compare-and-set has named. A compare-and-set must expect 0 or a revision from an answer.
 */
final class Register {
    private final String key;
    private final List<Finding> findings = new ArrayList<>();

    /** The writes that were not refused, by their values. */
    private final Map<MessageStamp, Operation> writes = new LinkedHashMap<>();

    private final Map<Operation, Long> revisionOfWrite = new HashMap<>();
    private final Map<Long, Operation> writeOfRevision = new HashMap<>();

    /** Has all revisions that an answer has named, and 0. */
    private final NavigableMap<Long, List<Operation>> reads = new TreeMap<>(Map.of(0L, new ArrayList<>()));

    /** During the backward scan: of the operations that are later in the order, the one that ended first. */
    private @Nullable Operation firstEnded;

    private Register(String key) {
        this.key = key;
    }

    static List<Finding> check(String key, List<Operation> operations) {
        Register register = new Register(key);
        for (Operation operation : operations) {
            if (isWrite(operation) && !operation.isRefused()) {
                register.writes.put(operation.stamp(), operation);
            }
        }
        operations.stream()
                .filter(operation -> operation.sequence() != Event.NONE)
                .forEach(register::addAnswer);
        register.checkOrder();
        return register.findings;
    }

    private void addAnswer(Operation operation) {
        long revision = operation.sequence();
        List<Operation> ofRevision = reads.computeIfAbsent(revision, any -> new ArrayList<>());
        if (!isWrite(operation) || operation.isRefused()) {
            ofRevision.add(operation);
        }
        if (operation.isRefused()) {
            if (expectedBy(operation) == revision) {
                report(
                        "a compare-and-set was refused although it expected the current revision " + revision,
                        operation);
            }
        } else if (revision > 0) {
            assign(revision, operation);
        } else if (operation.last().counter() != Event.NONE) {
            report("a value has no revision", operation);
        }
    }

    private void assign(long revision, Operation witness) {
        Operation write = writes.get(Operation.stampOf(witness.last()));
        if (write == null) {
            report("revision " + revision + " has a value that was refused or never written", witness);
            return;
        }
        Long otherRevision = revisionOfWrite.putIfAbsent(write, revision);
        if (otherRevision != null && otherRevision != revision) {
            report("one write has the revisions " + otherRevision + " and " + revision, write, witness);
        }
        Operation otherWrite = writeOfRevision.putIfAbsent(revision, write);
        if (otherWrite != null && !otherWrite.equals(write)) {
            report("revision " + revision + " has two values", otherWrite, write, witness);
        }
    }

    private void checkOrder() {
        reads.descendingMap().forEach((revision, ofRevision) -> {
            ofRevision.forEach(read -> requireNotAfterLater(read, "a read of revision " + revision));
            ofRevision.forEach(this::addEnd);
            if (revision > 0) {
                checkWrite(revision, Objects.requireNonNull(reads.lowerKey(revision)), ofRevision);
            }
        });
    }

    private void checkWrite(long revision, long previous, List<Operation> ofRevision) {
        Operation write = writeOfRevision.get(revision);
        if (write == null) {
            assignUnknownWrite(revision, previous, ofRevision);
            return;
        }
        if (!mayFollow(write, previous)) {
            report(
                    "a compare-and-set expected revision " + expectedBy(write) + ", but replaced " + previous + " with "
                            + revision,
                    write);
        }
        requireNotAfterLater(write, "the write of revision " + revision);
        addEnd(write);
    }

    /**
     * The greedy choice is exact. A compare-and-set fits only this revision, so it comes first. Among the puts, the latest is the least useful for
     * lower revisions, whose deadlines are earlier.
     */
    private void assignUnknownWrite(long revision, long previous, List<Operation> ofRevision) {
        long deadline = firstEnded == null ? Long.MAX_VALUE : firstEnded.endNanos();
        writes.values().stream()
                .filter(write -> !revisionOfWrite.containsKey(write))
                .filter(write -> write.beginNanos() <= deadline && mayFollow(write, previous))
                .max(Comparator.comparingLong(Register::expectedBy).thenComparingLong(Operation::beginNanos))
                .ifPresentOrElse(
                        write -> revisionOfWrite.put(write, revision),
                        () -> report(
                                "no write can have made revision " + revision,
                                ofRevision.stream().limit(1).toArray(Operation[]::new)));
    }

    private void requireNotAfterLater(Operation operation, String what) {
        if (firstEnded != null && firstEnded.endNanos() < operation.beginNanos()) {
            report(what + " began after a client had seen revision " + firstEnded.sequence(), firstEnded, operation);
        }
    }

    private void addEnd(Operation operation) {
        if (firstEnded == null || operation.endNanos() < firstEnded.endNanos()) {
            firstEnded = operation;
        }
    }

    private static boolean isWrite(Operation operation) {
        Action action = operation.invoked().action();
        return action == Action.KV_PUT || action == Action.KV_UPDATE;
    }

    private static boolean mayFollow(Operation write, long previous) {
        return expectedBy(write) == Event.NONE || expectedBy(write) == previous;
    }

    /** {@link Event#NONE}, which is negative, for a put. */
    private static long expectedBy(Operation write) {
        return write.invoked().value();
    }

    private void report(String what, Operation... operations) {
        findings.add(new Finding(Linearizability.NAME, "key " + key + ": " + what, Operation.evidence(operations)));
    }
}
