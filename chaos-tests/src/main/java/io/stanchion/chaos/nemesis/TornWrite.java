package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Simulates a power cut during the write of a log entry, of which only the beginning is on disk. No fsync had returned
 * for the entry, so it was never confirmed, and the node must recover by itself.
 */
final class TornWrite {
    static final int HEADER_BYTES = 8; // the name and version of the format
    private static final int CHECKSUM_BYTES = 4;

    private TornWrite() {}

    static List<Nemesis> variants() {
        return Fault.forOneNode("torn-write", ClusterRequirements.PLAIN, TornWrite::tear);
    }

    private static void tear(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess node = chosen.get(0);
        try {
            faults.record("SIGKILL " + node.id());
            node.kill();
            int tornBytes = 0;
            for (Path segment : Directories.find(node.dataDirectory().resolve("raft"), "log_inprogress_")) {
                tornBytes += appendHalfAnEntry(segment, random);
            }
            if (tornBytes == 0) {
                throw new ClusterException(node.id() + " has no open log segment with an entry");
            }
            faults.record(node.id() + ": " + tornBytes + " bytes of an entry at the end of its log");
            FaultDuration.between(200, 2_000, random);
        } finally {
            node.start();
            faults.record("started " + node.id());
        }
    }

    /**
     * Appends the beginning of an entry after the last complete entry. Returns the number of bytes written; 0 if the
     * log has no entry.
     */
    static int appendHalfAnEntry(Path segment, RandomGenerator random) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            long first = HEADER_BYTES;
            long length = lengthAt(file, first);
            if (length == 0) {
                return 0;
            }

            byte[] half = new byte[random.nextInt(1, (int) length)];
            file.seek(first);
            file.readFully(half);
            file.seek(endOfEntries(segment));
            file.write(half);
            return half.length;
        }
    }

    /** The offset behind the last entry of a segment. */
    static long endOfEntries(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
            long end = HEADER_BYTES;
            for (long length = lengthAt(file, end); length > 0; length = lengthAt(file, end)) {
                end = file.getFilePointer() + length + CHECKSUM_BYTES;
            }
            return end;
        }
    }

    /**
     * Reads the varint length of the entry at this position, and leaves the file pointer after it. Returns 0 if there
     * is no entry.
     */
    private static long lengthAt(RandomAccessFile file, long position) throws IOException {
        file.seek(position);
        long length = 0;
        for (int shift = 0; file.getFilePointer() < file.length(); shift += 7) {
            int octet = file.read();
            length |= (octet & 0x7fL) << shift;
            if (octet < 0x80) {
                return length;
            }
        }
        return 0;
    }
}
