package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.FileCorruption;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One file of a follower is corrupted while the follower is down. It must recover by itself, from its remaining data or
 * from its peers. Only without a readable identity file may it refuse to start, because it can't know whose data that
 * is; then its disk is emptied, as an operator would do.
 */
record OfflineCorruption(Part part, FileCorruption corruption) implements Nemesis {
    private static final int ATTEMPTS_MAX = 1_000;
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    /** Several scrubs. Damage to bytes that nobody reads is never noticed, so the wait may end without a result. */
    private static final Duration SCRUB_LIMIT = Duration.ofSeconds(20);

    /** Which file, by the beginning of its name or by its ending. */
    enum Part {
        RAFT_SEGMENT("raft", "log_", ""),
        RAFT_METADATA("raft", "raft-meta", ""),
        TABLE("db", "", ".sst"),
        BLOB_FILE("db", "", ".blob"),
        MANIFEST("db", "MANIFEST", ""),
        IDENTITY("", "identity", "");

        private final String directory;
        private final String beginning;
        private final String ending;

        Part(String directory, String beginning, String ending) {
            this.directory = directory;
            this.beginning = beginning;
            this.ending = ending;
        }

        /** The label in the name of a nemesis. */
        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Whether a start reads only a part of such a file, and leaves the rest to a scrub. */
        boolean isReadOnDemand() {
            return this == TABLE || this == BLOB_FILE;
        }

        /** Its files, in an order that does not depend on the file system: only the seed may affect the choice. */
        List<Path> filesOf(NodeProcess node) throws IOException {
            return Directories.find(node.dataDirectory().resolve(directory), beginning).stream()
                    .filter(file -> file.toFile().isFile())
                    .filter(file -> file.getFileName().toString().endsWith(ending))
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }
    }

    static List<Nemesis> variants() {
        return Stream.of(Part.values())
                .flatMap(part -> Stream.of(FileCorruption.values())
                        .<Nemesis>map(fileCorruption -> new OfflineCorruption(part, fileCorruption)))
                .toList();
    }

    @Override
    public String name() {
        return corruption.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + part.label();
    }

    @Override
    public ClusterRequirements requirements() {
        return part.isReadOnDemand() ? LatentCorruption.FREQUENT_SCRUBS : ClusterRequirements.PLAIN;
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.SHORT;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws IOException {
        NodeProcess node = Targets.FOLLOWER.choose(cluster, random).get(0);
        LogMark before = LogMark.of(node);
        boolean mustBeSeen = false;
        Path file;
        try {
            node.terminate(STOP_LIMIT); // a graceful stop also writes tables, so there is a file to corrupt
            List<Path> files = part.filesOf(node).stream()
                    .filter(candidate -> candidate.toFile().length() > 0)
                    .toList();
            if (files.isEmpty()) {
                throw new ClusterException(node.id() + " has no file of " + part);
            }
            file = files.get(random.nextInt(files.size()));
            corrupt(file, random);
            mustBeSeen = part == Part.RAFT_SEGMENT && isClosedSegment(file);
            faults.record(node.id() + ": " + corruption.name().toLowerCase(Locale.ROOT) + " " + file);
        } finally {
            node.kill();
            if (part == Part.IDENTITY) {
                Restarts.startOrWipe(node, faults);
            } else {
                Restarts.startCorrupted(node, faults);
            }
        }
        if (mustBeSeen) {
            before.awaitOneOf(LogMark.CORRUPTION_LINES);
        } else if (part.isReadOnDemand()) { // the checks after the round read all of the database
            Await.tryUntil(SCRUB_LIMIT, () -> before.hasOneOf(LogMark.CORRUPTION_LINES) || !Files.exists(file));
        }
    }

    /** A zeroed chunk changes nothing if it hits padding. */
    private void corrupt(Path file, RandomGenerator random) throws IOException {
        byte[] sound = Files.readAllBytes(file);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            if (corruption.tryApply(file, random) && !Arrays.equals(sound, Files.readAllBytes(file))) {
                return;
            }
        }
        throw new ClusterException(file + " has stayed as it was");
    }

    /**
     * Whether the file is a log segment with its index range in its name, which each start reads. Corruption in other
     * files may only be found by the next scrub.
     */
    static boolean isClosedSegment(Path file) {
        return file.getFileName().toString().matches("log_\\d+-\\d+");
    }
}
