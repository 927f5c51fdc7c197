package io.stanchion.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A library between the nodes and libc that injects clock and fsync faults, and replaces the boot ID. It is compiled on demand, and each node's
 * instance is controlled through a small file. The kernel has no namespace for the wall clock, and not every kernel can
 * delay or fail a disk, whereas libc is the same everywhere.
 */
public final class LibcInterposer {
    private static final int CLOCK_OFFSET = 0;
    private static final int CLOCK_DRIFT = 8;
    private static final int CLOCK_DRIFT_START = 16;
    private static final int SYNC_DELAY = 24;
    private static final int SYNC_TO_FAIL = 32;
    private static final int SYNC_FAILED = 40;

    /** What an fsync makes durable. */
    public enum SyncTarget {
        /** Every file and directory that is not one of the other targets. */
        LOG_OR_STORE(1),
        /** The next version of a small file that is replaced atomically, such as {@code identity.new}. */
        REPLACEMENT_FILE(2),
        /** The data directory itself, after a rename in it. */
        DATA_DIRECTORY(4);

        private final int bit;

        SyncTarget(int bit) {
            this.bit = bit;
        }
    }

    private final ClusterPlan plan;
    private final Path library;

    private LibcInterposer(ClusterPlan plan, Path library) {
        this.plan = plan;
        this.library = library;
    }

    /** Why this machine cannot have it; found by compiling it and running something with it. */
    public static Optional<String> skipReason() {
        Path directory = ProcessCluster.newDirectory(Leftovers.directoryPrefix());
        try {
            Path library = compile(directory);
            return HostCommand.failureOf("env", "LD_PRELOAD=" + library, "true")
                    .map(words -> "no libc interposer: " + words);
        } catch (ClusterException e) {
            return Optional.of("no libc interposer: " + e.getMessage());
        } finally {
            Directories.tryDelete(directory);
        }
    }

    static LibcInterposer create(ClusterPlan plan) {
        LibcInterposer libc = new LibcInterposer(plan, compile(plan.directory()));
        plan.nodes().forEach(node -> control(node).clear());
        return libc;
    }

    private static Path compile(Path directory) {
        return Gcc.compile(directory, "libc-interposer.c", "libc-interposer.so", "-shared", "-fPIC");
    }

    Map<String, String> environmentOf(NodePlan node) {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "LYING_LIBC",
                control(node).path().toString(),
                "LYING_BOOT_ID",
                bootIdFile(node).toString());
    }

    /** Offsets the node's wall clock from now on. */
    public void setClock(NodeProcess node, long offsetMillis) {
        set(node, CLOCK_OFFSET, offsetMillis * 1_000_000);
    }

    /** From now on the node's wall clock runs faster by that many parts per million, or slower if negative. */
    public void setDrift(NodeProcess node, long partsPerMillion) {
        set(node, CLOCK_DRIFT_START, System.currentTimeMillis() * 1_000_000);
        set(node, CLOCK_DRIFT, partsPerMillion);
    }

    /** From its next start on, the node reads another boot ID from the kernel, as after a reboot. */
    public void changeBootId(NodeProcess node) {
        Path file = bootIdFile(planOf(node));
        try {
            Files.writeString(file, UUID.randomUUID() + "\n");
        } catch (IOException e) {
            throw new ClusterException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private static Path bootIdFile(NodePlan node) {
        return node.directory().resolve("boot_id");
    }

    /** Each fsync takes that much longer. */
    public void setSyncDelay(NodeProcess node, long millis) {
        set(node, SYNC_DELAY, millis * 1_000);
    }

    /** The next fsync of one of these targets fails with EIO. Later ones succeed. */
    public void failNextSync(NodeProcess node, SyncTarget... targets) {
        set(node, SYNC_FAILED, 0);
        set(
                node,
                SYNC_TO_FAIL,
                Stream.of(targets).mapToInt(target -> target.bit).sum());
    }

    /** The target of the fsync that has failed since {@link #failNextSync}, if any. */
    public Optional<SyncTarget> failedSync(NodeProcess node) {
        long bit = control(planOf(node)).get(SYNC_FAILED);
        return Stream.of(SyncTarget.values())
                .filter(target -> target.bit == bit)
                .findFirst();
    }

    /** Removes all injected faults of this node. */
    public void heal(NodeProcess node) {
        control(planOf(node)).clear();
    }

    private void set(NodeProcess node, int position, long value) {
        control(planOf(node)).set(position, value);
    }

    private NodePlan planOf(NodeProcess node) {
        return plan.nodes().stream()
                .filter(candidate -> candidate.id().equals(node.id()))
                .findFirst()
                .orElseThrow();
    }

    private static ControlFile control(NodePlan node) {
        return new ControlFile(node.directory().resolve("lies"));
    }
}
