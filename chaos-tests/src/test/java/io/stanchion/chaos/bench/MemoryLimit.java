package io.stanchion.chaos.bench;

import io.stanchion.chaos.cluster.Installation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives each node a memory limit, from which the launcher derives all sizes. With cgroup v1 and root, the kernel enforces it, in a cgroup below
 * that of the test. Cgroup v2 allows no such limit below a cgroup that has processes, so there the peak must be checked instead.
 */
final class MemoryLimit implements AutoCloseable {
    private static final Pattern OWN_CGROUP = Pattern.compile(":memory:(.*)");
    private static final Pattern PEAK = Pattern.compile("VmHWM:\\s+(\\d+) kB");

    private final Optional<Path> cgroup = tryCreateCgroup();
    private final Path launcher;
    private final AtomicLong peakKilobytes = new AtomicLong();
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();

    MemoryLimit(int megabytes, Path directory) throws IOException {
        long bytes = (long) megabytes << 20;
        // The fourth argument is the name of the node.
        String limit = cgroup.isPresent() ? """
                mkdir -p '%1$s'/$4
                echo %2$d > '%1$s'/$4/memory.limit_in_bytes
                echo $$ > '%1$s'/$4/cgroup.procs
                """.formatted(cgroup.get(), bytes) : """
                export STANCHION_CGROUP='%1$s'/$4
                mkdir -p '%1$s'/$4/memory
                echo %2$d | tee '%1$s'/$4/memory.max > '%1$s'/$4/memory/memory.max
                """.formatted(directory, bytes);
        launcher = Files.writeString(
                directory.resolve("launcher"),
                "#!/bin/sh -e\nunset STANCHION_HEAP\n" + limit + "exec '" + Installation.launcher() + "' \"$@\"\n");
        if (!launcher.toFile().setExecutable(true)) {
            throw new IOException("cannot make " + launcher + " executable");
        }
        var unused = sampler.scheduleWithFixedDelay(this::sample, 0, 250, TimeUnit.MILLISECONDS);
    }

    private static Optional<Path> tryCreateCgroup() {
        try {
            Matcher own = OWN_CGROUP.matcher(Files.readString(Path.of("/proc/self/cgroup")));
            String name = "stanchion-" + ProcessHandle.current().pid();
            return own.find()
                    ? Optional.of(Files.createDirectories(Path.of("/sys/fs/cgroup/memory", own.group(1), name)))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // not root
        }
    }

    Path launcher() {
        return launcher;
    }

    boolean isEnforced() {
        return cgroup.isPresent();
    }

    /** The most resident memory of any node so far, including the files that it has mapped. */
    long peakMegabytes() {
        sample();
        return peakKilobytes.get() >> 10;
    }

    private void sample() {
        ProcessHandle.current().children().forEach(child -> {
            Path process = Path.of("/proc", Long.toString(child.pid()));
            try {
                Matcher peak = PEAK.matcher(Files.readString(process.resolve("status")));
                if (Files.readString(process.resolve("cmdline")).contains("-cluster_node_id") && peak.find()) {
                    peakKilobytes.accumulateAndGet(Long.parseLong(peak.group(1)), Math::max);
                }
            } catch (IOException e) {
                return; // the process has ended
            }
        });
    }

    /** The nodes must have ended. */
    @Override
    public void close() throws IOException {
        sampler.shutdownNow();
        if (cgroup.isPresent()) {
            for (File ofNode : List.of(cgroup.get().toFile().listFiles(File::isDirectory))) {
                Files.delete(ofNode.toPath());
            }
            Files.delete(cgroup.get());
        }
    }
}
