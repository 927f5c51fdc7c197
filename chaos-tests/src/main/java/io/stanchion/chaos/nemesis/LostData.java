package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.FileCorruption;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.workload.LogFiller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Restarts a node with lost data: with an empty directory, an outdated copy, or a corrupt checkpoint from its peers.
 */
final class LostData {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int ATTEMPTS_MAX = 3;
    private static final long SEEN_MOST_SECONDS = 20;

    /** So that filler messages cause the beginning of the log to be purged. */
    private static final ClusterRequirements SHORT_LOG = ClusterRequirements.PLAIN.andSettings("raft_log_budget: 64MB");

    private LostData() {}

    static List<Nemesis> variants() {
        return List.of(
                new Fault(
                        "emptied-voter",
                        Targets.FOLLOWER,
                        ClusterRequirements.PLAIN,
                        Guarantee.LONG,
                        LostData::emptyVoter),
                new Fault(
                        "rolled-back-voter",
                        Targets.FOLLOWER,
                        ClusterRequirements.PLAIN,
                        Guarantee.LONG,
                        LostData::rollBackVoter),
                new Fault(
                        "emptied-leader", Targets.LEADER, ClusterRequirements.PLAIN, Guarantee.SHORT, LostData::empty),
                new Fault(
                        "roll-back", Targets.FOLLOWER, ClusterRequirements.PLAIN, Guarantee.SHORT, LostData::rollBack),
                new Fault("corrupt-snapshot", Targets.FOLLOWER, SHORT_LOG, Guarantee.SHORT, LostData::corruptSnapshot),
                new Fault(
                        "rolled-back-snapshot",
                        Targets.FOLLOWER,
                        SHORT_LOG,
                        Guarantee.SHORT,
                        LostData::rollBackSnapshot));
    }

    /**
     * The chosen node and the leader commit entries that the third node misses, and the chosen node loses its data.
     * While the leader is down, the other two are a majority without those entries: if the empty node votes, they are
     * lost.
     */
    private static void emptyVoter(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess emptied = chosen.get(0);
        LogMark before = LogMark.of(emptied);
        NodeProcess leader = cluster.awaitLeader(LIMIT);
        List<NodeProcess> behind = cluster.nodes().stream()
                .filter(node -> node != emptied && node != leader)
                .toList();
        try {
            faults.record("SIGKILL " + Targets.names(behind));
            behind.forEach(NodeProcess::kill);
            FaultDuration.between(1_000, 3_000, random);
            cluster.nodes().forEach(NodeProcess::kill);
            Directories.delete(emptied.dataDirectory());
            faults.record("SIGKILL " + leader.id() + ", " + emptied.id() + "; deleted the data of " + emptied.id());
            runWithoutTheOthers(
                    Stream.concat(Stream.of(emptied), behind.stream()).toList(), random);
        } finally {
            cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
            faults.record("started " + leader.id());
        }
        before.awaitOneOf(LogMark.DATA_LOSS_LINES);
    }

    /**
     * As {@link #emptyVoter}, but the chosen node has a copy from before those entries, so it looks like a valid voter.
     * The node that starts with it has seen one later incarnation of it, but none of the later entries.
     */
    private static void rollBackVoter(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess rolledBack = chosen.get(0);
        Path copy = rolledBack.dataDirectory().resolveSibling("copy");
        rolledBack.terminate(LIMIT);
        Directories.copy(rolledBack.dataDirectory(), copy);
        faults.record("copied the data of " + rolledBack.id());
        rolledBack.start();
        rolledBack.awaitReady(LIMIT);
        NodeProcess leader = cluster.awaitLeader(LIMIT);
        List<NodeProcess> behind = cluster.nodes().stream()
                .filter(node -> node != rolledBack && node != leader)
                .toList();
        FaultDuration.between(2_000, 3_000, random); // nodes exchange watermarks once a second
        try {
            faults.record("SIGKILL " + Targets.names(behind));
            behind.forEach(NodeProcess::kill);
            FaultDuration.between(2_000, 4_000, random);
            cluster.nodes().forEach(NodeProcess::kill);
            Directories.delete(rolledBack.dataDirectory());
            Directories.move(copy, rolledBack.dataDirectory());
            faults.record("SIGKILL " + leader.id() + ", " + rolledBack.id() + "; " + rolledBack.id()
                    + " has the data of before");
            runWithoutTheOthers(
                    Stream.concat(Stream.of(rolledBack), behind.stream()).toList(), random);
        } finally {
            cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
            faults.record("started " + leader.id());
        }
    }

    /** Starts these nodes, and gives them more time than an election takes. */
    static void runWithoutTheOthers(List<NodeProcess> nodes, RandomGenerator random) throws InterruptedException {
        nodes.forEach(NodeProcess::start);
        Await.tryUntil(
                LIMIT, () -> nodes.stream().allMatch(node -> node.monitor().isUp()));
        FaultDuration.between(4_000, 6_000, random);
    }

    static void empty(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess node = chosen.get(0);
        LogMark before = LogMark.of(node);
        try {
            node.kill();
            Directories.delete(node.dataDirectory());
            faults.record("SIGKILL " + node.id() + "; deleted its data");
            FaultDuration.between(200, 3_000, random);
        } finally {
            node.start();
            faults.record("started " + node.id());
        }
        before.awaitOneOf(LogMark.DATA_LOSS_LINES);
    }

    /** Restores an old copy of a node's directory, so that the node loses its later votes and confirmed entries. */
    private static void rollBack(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess node = chosen.get(0);
        Path copy = node.dataDirectory().resolveSibling("copy");
        LogMark before = LogMark.of(node);
        try {
            node.kill();
            Directories.copy(node.dataDirectory(), copy);
            node.start();
            node.awaitReady(LIMIT);
            FaultDuration.between(1_000, 4_000, random);
        } finally {
            node.kill();
            Directories.delete(node.dataDirectory());
            Directories.move(copy, node.dataDirectory());
            faults.record(node.id() + " has the data that it had some seconds ago");
            Restarts.startCorrupted(node, faults);
        }
        before.awaitOneOf(LogMark.CORRUPTION_LINES);
    }

    /** Empties a node whose log entries are purged, and corrupts the checkpoint that it then receives. */
    private static void corruptSnapshot(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess node = chosen.get(0);
        LogMark before = LogMark.of(node);
        try {
            LogFiller.publish(cluster.clusterId(), cluster.urlsFrom(cluster.awaitLeader(LIMIT)), LogFiller.PURGE_BYTES);
            List<Path> files = List.of();
            for (int attempt = 0; attempt < ATTEMPTS_MAX && files.isEmpty(); attempt++) {
                files = interruptInstall(node, faults);
            }
            if (files.isEmpty()) {
                throw new ClusterException(node.id() + " was never stopped while it received a checkpoint");
            }
            Path file = files.get(random.nextInt(files.size()));
            FileCorruption fileCorruption =
                    List.of(FileCorruption.values()).get(random.nextInt(FileCorruption.values().length));
            if (!fileCorruption.tryApply(file, random)) {
                throw new ClusterException(file + " is empty");
            }
            faults.record(node.id() + ": " + fileCorruption + " " + file);
        } finally {
            node.kill();
            Restarts.startCorrupted(node, faults);
        }
        before.awaitOneOf(LogMark.DATA_LOSS_LINES);
    }

    /** Starts the node without data, and kills it as soon as a checkpoint arrives. Returns the files; none if the node was faster. */
    private static List<Path> interruptInstall(NodeProcess node, FaultLog faults) throws IOException {
        node.kill();
        Directories.delete(node.dataDirectory());
        faults.record("deleted the data of " + node.id());
        node.start();
        Await.tryUntil(
                Duration.ofSeconds(SEEN_MOST_SECONDS),
                () -> !arrivingFiles(node).isEmpty());
        node.kill();
        return arrivingFiles(node);
    }

    private static List<Path> arrivingFiles(NodeProcess node) {
        return Directories.files(node.dataDirectory().resolve("install")).stream()
                .filter(file -> !file.endsWith("accepted")) // this marker stays after the installation
                .filter(file -> file.toFile().length() > 0)
                .toList();
    }

    /**
     * Rolls the database back to before the start of the remaining log, so that the node lacks the entries in between.
     */
    private static void rollBackSnapshot(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess node = chosen.get(0);
        Path database = node.dataDirectory().resolve("db");
        Path copy = node.dataDirectory().resolveSibling("copy");
        try {
            node.terminate(LIMIT);
            Directories.copy(database, copy);
            node.start();
            node.awaitReady(LIMIT);
            LogFiller.publish(cluster.clusterId(), cluster.urlsFrom(cluster.awaitLeader(LIMIT)), LogFiller.PURGE_BYTES);
            FaultDuration.between(2_000, 4_000, random);
        } finally {
            node.terminate(LIMIT);
            Directories.delete(database);
            Directories.move(copy, database);
            faults.record(node.id() + " has the database that it had some seconds ago");
            Restarts.startCorrupted(node, faults);
        }
    }
}
