package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.HostCommand;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * SIGSTOP to the clients, alone or together with all nodes. The guarantee stays that of a healthy cluster, so these faults also test that the checkers
 * take stalls into account. The controller keeps running, because a shell would move it to the background.
 */
record Standstill(String name, boolean includesNodes) implements Nemesis {
    /** Longer than the allowed pause of acks, and mostly longer than the timeout of a request. */
    private static final long LEAST_MILLIS = 13_000;

    private static final long MOST_MILLIS = 18_000;

    /** Between the returns of two clients, so that some members of a queue group run while others stand still. */
    private static final long STAGGER_MILLIS_MAX = 2_000;

    /**
     * A client that resumes drops its connection, and with it a streaming ping. The next fault waits for the following ping, 5 s later. Otherwise
     * a frozen node could swallow two more, and the library gives up a session after three.
     */
    private static final long NEXT_PING_MILLIS = 5_500;

    static List<Nemesis> variants() {
        return List.of(new Standstill("stall-clients", false), new Standstill("stall-all", true));
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.SHORT;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws InterruptedException {
        List<Long> pids = new ArrayList<>(cluster.clientPids());
        if (includesNodes) {
            cluster.nodes().forEach(node -> pids.add(node.pid()));
        }
        String targets = includesNodes ? "all clients and nodes" : "all clients";
        try {
            faults.record("SIGSTOP " + targets);
            HostCommand.signal("STOP", pids);
            FaultDuration.between(LEAST_MILLIS, MOST_MILLIS, random);
            while (!includesNodes && pids.size() > 1) {
                HostCommand.signal("CONT", List.of(pids.remove(random.nextInt(pids.size()))));
                FaultDuration.between(0, STAGGER_MILLIS_MAX, random);
            }
        } finally {
            HostCommand.signal("CONT", pids);
            faults.record("SIGCONT " + targets);
        }
        FaultDuration.millis(NEXT_PING_MILLIS);
    }
}
