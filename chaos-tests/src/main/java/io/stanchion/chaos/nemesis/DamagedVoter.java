package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A follower and the leader commit entries that another follower misses. Then all are killed, and the first follower loses these entries.
 * It starts together with the lagging node, and of three nodes they are a majority: if it votes, acknowledged messages are lost.
 */
record DamagedVoter(Damage damage) implements Nemesis {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A varint for 2 MB. */
    private static final byte[] LONG_LENGTH = {(byte) 0xff, (byte) 0xff, 0x7f};

    enum Damage {
        /** The length of an entry reaches beyond the last entry, as after an interrupted write. */
        WRONG_LENGTH,
        /** The log ends exactly between two entries. */
        SHORT_LOG,
        /** The directory is a copy from after the lagging node was killed, so that node remembers nothing later. */
        LATE_COPY
    }

    static List<Nemesis> variants() {
        return Stream.of(Damage.values()).<Nemesis>map(DamagedVoter::new).toList();
    }

    @Override
    public String name() {
        return "lagging-and-" + damage.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.LONG;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        List<NodeProcess> followers = Targets.some(cluster.followersOf(cluster.awaitLeader(LIMIT)), 2, random);
        NodeProcess lagging = followers.get(0);
        NodeProcess damaged = followers.get(1);
        Path copy = damaged.dataDirectory().resolveSibling("copy");
        try {
            faults.record("SIGKILL " + lagging.id());
            lagging.kill();
            damaged.pause();
            try {
                Directories.copy(damaged.dataDirectory(), copy);
            } finally {
                damaged.resume();
            }
            FaultDuration.between(3_000, 5_000, random);
            cluster.nodes().forEach(NodeProcess::kill);
            loseEntriesSince(copy, damaged.dataDirectory());
            faults.record("SIGKILL all; " + damaged.id() + " has lost its last entries");
            Restarts.clearQuarantineHistory(damaged);
            LostData.runWithoutTheOthers(followers, random);
        } finally {
            Directories.delete(copy);
            cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
            faults.record("started all");
        }
    }

    private void loseEntriesSince(Path copy, Path data) throws IOException {
        if (damage == Damage.LATE_COPY) {
            Directories.delete(data);
            Directories.copy(copy, data);
            return;
        }
        for (Path segment : Directories.find(data.resolve("raft"), "log_inprogress_")) {
            Path earlier = copy.resolve(data.relativize(segment));
            long offset = Files.exists(earlier) ? TornWrite.endOfEntries(earlier) : TornWrite.HEADER_BYTES;
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                if (damage == Damage.SHORT_LOG) {
                    file.setLength(offset);
                } else {
                    file.seek(offset);
                    file.write(LONG_LENGTH);
                }
            }
        }
    }
}
