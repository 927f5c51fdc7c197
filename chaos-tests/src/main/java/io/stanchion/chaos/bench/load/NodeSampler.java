package io.stanchion.chaos.bench.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Samples the resources of one node, across its restarts. Thread-safe. */
public final class NodeSampler {
    private final NodeProcess node;
    private final Path logs;
    private long pid;
    private GcLog gc;
    private FileWrites writes;
    private double cpuSeconds;
    private long storedBytes;
    private long earlierWrittenBytes;
    private double earlierCpuSeconds;

    NodeSampler(NodeProcess node, Path logs) {
        this.node = node;
        this.logs = logs;
        this.pid = node.pid();
        this.gc = new GcLog(logs, pid);
        this.writes = new FileWrites(pid);
    }

    /** Since the cluster was started. */
    synchronized double readCpuSeconds() {
        if (node.pid() != pid) {
            onRestart();
        }
        ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .ifPresent(time -> cpuSeconds = time.toMillis() / 1000.0);
        return earlierCpuSeconds + cpuSeconds;
    }

    synchronized NodeUsage sample() {
        double totalCpuSeconds = readCpuSeconds(); // also notices a restart
        double longestGcMillis = gc.readLongestPauseMillis();
        JsonNode server = node.monitor().tryServer();
        if (server != null) {
            storedBytes = server.path("total_bytes").asLong();
        }
        return new NodeUsage(
                node.id(),
                state(server),
                storedBytes,
                Math.max(0, ResidentMemory.residentMebibytes(pid)) << 20,
                gc.heapAfterGcBytes(),
                longestGcMillis,
                diskBytes(node.dataDirectory()),
                earlierWrittenBytes + writes.bytes(),
                totalCpuSeconds);
    }

    private void onRestart() {
        earlierWrittenBytes += writes.bytes();
        earlierCpuSeconds += cpuSeconds;
        cpuSeconds = 0;
        storedBytes = 0;
        pid = node.pid();
        gc = new GcLog(logs, pid);
        writes = new FileWrites(pid);
    }

    private String state(@Nullable JsonNode server) {
        if (!node.isAlive()) {
            return "down";
        }
        if (server == null || !node.monitor().isReady()) {
            return "not ready";
        }
        return server.path("role").asText().equals("Leader") ? "leader" : "follower";
    }

    /** Checkpoints are hard links to the files of the database, so each file counts once. */
    public static long diskBytes(Path directory) {
        Map<Object, Long> sizes = new HashMap<>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) {
                    return FileVisitResult.CONTINUE; // the node has just deleted it
                }
            });
        } catch (IOException e) {
            return 0; // the directory is being replaced
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
