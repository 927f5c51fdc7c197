package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.OfflineCorruption.Part;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.FileCorruption;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Flips a bit in a finished file of a running follower. The node's periodic scrub must detect and log the corruption,
 * and the node must recover its data from its peers.
 */
record LatentCorruption(Part part) implements Nemesis {
    static final ClusterRequirements FREQUENT_SCRUBS =
            ClusterRequirements.PLAIN.andSettings("scrub_interval: \"2s\"", "scrub_rate: 64MB");

    private static final int ATTEMPTS_MAX = 3;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    static List<Nemesis> variants() {
        return List.of(new LatentCorruption(Part.RAFT_SEGMENT), new LatentCorruption(Part.TABLE));
    }

    @Override
    public String name() {
        return "latent-corruption-" + part.label();
    }

    @Override
    public ClusterRequirements requirements() {
        return FREQUENT_SCRUBS;
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.SHORT;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess node = Targets.FOLLOWER.choose(cluster, random).get(0);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            if (tryCorrupt(node, cluster, random, faults)) {
                return;
            }
        }
        throw new ClusterException(node.id() + " has not kept a file of " + part + " until its scrub");
    }

    /** Returns false if the node has no such file, or deletes it before the scrub. */
    private boolean tryCorrupt(NodeProcess node, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        FaultDuration.between(500, 2_000, random);
        finishFiles(node, cluster, faults);
        List<Path> files = part.filesOf(node).stream()
                .filter(file -> part == Part.TABLE || OfflineCorruption.isClosedSegment(file))
                .toList();
        if (files.isEmpty()) {
            return false;
        }
        Path file = files.get(random.nextInt(files.size()));
        Restarts.clearQuarantineHistory(node);
        LogMark before = LogMark.of(node);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            if (open.length() == 0) { // the node has just deleted the file, and opening has created it again
                Files.deleteIfExists(file);
                return false;
            }
            long half = open.length() / 2; // the rest of a table includes the parts that are read on opening
            FileCorruption.flipBit(open, random.nextLong(half), random);
        }
        faults.record(node.id() + ": a bit of " + file + " is flipped");
        Await.tryUntil(LIMIT, () -> before.hasOneOf(LogMark.CORRUPTION_LINES) || !Files.exists(file));
        if (before.hasOneOf(LogMark.CORRUPTION_LINES)) {
            faults.record(node.id() + " has noticed");
            return true;
        }
        if (Files.exists(file)) {
            throw new NodeException(
                    "node " + node.id() + " has not noticed that a bit of " + file + " is flipped: " + node.logTail());
        }
        faults.record(node.id() + " does not need that file any more"); // compacted in that moment, or purged
        return false;
    }

    /** A segment of the log is finished by an election, and a table by a stop. */
    private void finishFiles(NodeProcess node, ProcessCluster cluster, FaultLog faults) throws IOException {
        if (part == Part.RAFT_SEGMENT) {
            Elections.forceElectionWithout(node, cluster, faults);
        } else {
            node.terminate(LIMIT);
            Restarts.startCorrupted(node, faults);
        }
        node.awaitReady(LIMIT);
    }
}
