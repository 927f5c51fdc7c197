package io.stanchion.chaos.checker.input;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.history.Stall;
import io.stanchion.chaos.workload.ClientPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * When the clients and the controller stood still. The nodes have no meter, so a pause of a node alone excuses nothing. The machine has stalled if
 * the controller and a client have stalled together.
 *
 * <p>CPU starvation does not count. On two slow cores, the nodes and clients of a round starve each other for most of its time, and that would
 * excuse nearly every pause.
 */
public final class Stalls {
    /** The shortest election timeout of the nodes. */
    private static final long ELECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** How long after a standstill of the machine the nodes may still replace their leader or their serving node. */
    public static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Map<String, List<Stall>> byProcess = new TreeMap<>();

    private Stalls() {}

    public static Stalls of(History history) {
        Stalls stalls = new Stalls();
        history.select(Action.STALL, Phase.INFO)
                .filter(event -> Stall.of(event).isStandstill())
                .forEach(event -> stalls.byProcess
                        .computeIfAbsent(event.process(), process -> new ArrayList<>())
                        .add(Stall.of(event)));
        return stalls;
    }

    private List<Stall> ofProcess(String process) {
        return byProcess.getOrDefault(ClientPlan.hostOf(process), List.of());
    }

    /** How much of an interval a process has lost. */
    public long lostNanos(String process, long from, long to) {
        return ofProcess(process).stream()
                .mapToLong(stall -> stall.lostNanosBetween(from, to))
                .sum();
    }

    /** How much of an interval a process could run. */
    public long runningNanos(String process, long from, long to) {
        return to - from - lostNanos(process, from, to);
    }

    /** The most that one client has lost of an interval. */
    public long lostByAnyClientNanos(long from, long to) {
        return byProcess.keySet().stream()
                .filter(process -> !process.equals(History.CONTROLLER))
                .mapToLong(process -> lostNanos(process, from, to))
                .max()
                .orElse(0);
    }

    /** How much of an interval the machine has lost. */
    public long lostByMachineNanos(long from, long to) {
        return Math.min(lostNanos(History.CONTROLLER, from, to), lostByAnyClientNanos(from, to));
    }

    /** The first moment from this one on at which a process did not stand still. */
    public long resumedNanos(String process, long nanos) {
        return ofProcess(process).stream()
                .filter(stall -> stall.fromNanos() <= nanos)
                .mapToLong(Stall::toNanos)
                .reduce(nanos, Math::max);
    }

    /** The standstills of the machine that were long enough for the nodes to suspect each other. */
    public List<Stall> machineStandstills() {
        return ofProcess(History.CONTROLLER).stream()
                .filter(stall -> lostByMachineNanos(stall.fromNanos(), stall.toNanos()) >= ELECTION_NANOS)
                .toList();
    }

    /** Whether a stall of the machine may have caused an election in this interval. */
    public boolean mayHaveCausedElection(long from, long to) {
        return lostByMachineNanos(from, to) >= ELECTION_NANOS
                || machineStandstills().stream()
                        .anyMatch(stall -> stall.fromNanos() <= to && from <= stall.toNanos() + RECOVERY_NANOS);
    }

    /** The most that one process has lost in the whole history. */
    public long lostNanosMax() {
        return byProcess.values().stream()
                .mapToLong(stalls -> stalls.stream().mapToLong(Stall::lostNanos).sum())
                .max()
                .orElse(0);
    }
}
