package io.stanchion.chaos.nemesis.model;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ProcessCluster;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** One kind of fault. Stateless: each injection keeps its own state, and heals its fault even if it fails. */
public interface Nemesis {
    /** As on the command line: "kill-leader". */
    String name();

    /** Why this machine cannot do it, found by trying; empty if it can. */
    default Optional<String> skipReason() {
        return requirements().skipReason();
    }

    /** The cluster setup that this fault requires before the nodes start. */
    default ClusterRequirements requirements() {
        return ClusterRequirements.PLAIN;
    }

    /** The guarantee to clients during the fault. */
    Guarantee guarantee();

    /** Whether the nodes' wall clocks may disagree, so that the age of a message is undefined. */
    default boolean movesClocks() {
        return false;
    }

    /**
     * Whether the cluster stays different after healing, so that the fault needs a round of its own. For example, the log's clock may still
     * be slewing when the next fault begins.
     */
    default boolean changesCluster() {
        return movesClocks();
    }

    /** Whether client connections stall while they stay open. A node cannot tell that from a client that does not acknowledge. */
    default boolean stallsClients() {
        return requirements().parts().contains(ClusterRequirements.Part.LOSSY_LINKS);
    }

    /**
     * Injects the fault, holds it, and heals it. Returns when all nodes run again and should be able to become ready.
     */
    void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws Exception;
}
