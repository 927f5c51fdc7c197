package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.OfflineCorruption.Part;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Rolls one part of a follower's data back by some seconds, as a file system repair or a partial restore would. Each
 * file is valid in itself. The node must recover all its data by itself.
 */
record PartialRollback(Part part) implements Nemesis {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    static List<Nemesis> variants() {
        return Stream.of(Part.values()).<Nemesis>map(PartialRollback::new).toList();
    }

    @Override
    public String name() {
        return "rolled-back-" + part.label();
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.SHORT;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess node = Targets.FOLLOWER.choose(cluster, random).get(0);
        Map<Path, byte[]> old = read(node);
        advance(node, cluster, random, faults);
        LogMark before = LogMark.of(node);
        boolean mustBeSeen = false;
        try {
            node.terminate(LIMIT);
            Map<Path, byte[]> present = read(node);
            if (isEqual(old, present)) {
                throw new ClusterException("the files of " + part + " have not changed at " + node.id());
            }
            for (Path file : present.keySet()) {
                Files.delete(file);
            }
            for (Map.Entry<Path, byte[]> file : old.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
            faults.record(node.id() + " has its " + old.size() + " old files of " + part + " instead of "
                    + present.size() + " new ones");
            // an old identity file is harmless: the incarnation also follows the clock
            mustBeSeen = part == Part.RAFT_SEGMENT || part == Part.RAFT_METADATA;
        } finally {
            node.kill();
            Restarts.startCorrupted(node, faults);
        }
        if (mustBeSeen) {
            before.awaitOneOf(LogMark.CORRUPTION_LINES);
        }
    }

    /** Clients write, which changes most parts. A vote changes when there is an election, and the identity file at a start. */
    private void advance(NodeProcess node, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        FaultDuration.between(500, 2_000, random);
        if (part == Part.IDENTITY) {
            node.terminate(LIMIT);
            node.start();
            node.awaitReady(LIMIT);
            faults.record("restarted " + node.id());
        } else if (part == Part.RAFT_METADATA) {
            Elections.forceElectionWithout(node, cluster, faults);
        }
        FaultDuration.between(2_000, 4_000, random);
    }

    private Map<Path, byte[]> read(NodeProcess node) throws IOException {
        Map<Path, byte[]> contents = new LinkedHashMap<>();
        for (Path file : part.filesOf(node)) {
            try {
                contents.put(file, Files.readAllBytes(file));
            } catch (NoSuchFileException e) {
                return read(node); // the running node has renamed or compacted it
            }
        }
        return contents;
    }

    private static boolean isEqual(Map<Path, byte[]> some, Map<Path, byte[]> others) {
        return some.keySet().equals(others.keySet())
                && some.keySet().stream().allMatch(file -> Arrays.equals(some.get(file), others.get(file)));
    }
}
