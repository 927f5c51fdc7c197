package io.stanchion.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a run that was killed could not clean up: processes, mounts, network namespaces, links and directories. All of them
 * carry the process id of their run in their names, and only those of dead runs are touched.
 */
final class Leftovers {
    private static final String DIRECTORY = "stanchion-chaos-";
    private static final Pattern IN_PATH = Pattern.compile(DIRECTORY + "(\\d+)-");
    private static final Pattern IN_NETWORK = Pattern.compile("\\b" + NodeNetworks.PREFIX + "(\\d+)-\\d+[a-z]?\\b");

    private Leftovers() {}

    /** The name prefix of this run's directories. */
    static String directoryPrefix() {
        return DIRECTORY + ProcessHandle.current().pid() + "-";
    }

    /** Order matters: processes keep mounts and networks busy, and mounts keep directories. */
    static void sweep() {
        ProcessHandle.allProcesses().filter(Leftovers::isServerOfDeadRun).forEach(ProcessHandle::destroyForcibly);
        deadMounts().forEach(mountPoint -> HostCommand.failureOf("umount", "-l", mountPoint));
        sweepNetworks();
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try (Stream<Path> directories = Files.list(temporary)) {
            directories.filter(directory -> isDead(directory.toString())).forEach(Directories::tryDelete);
        } catch (IOException e) {
            throw new ClusterException("cannot list " + temporary + ": " + e.getMessage(), e);
        }
    }

    private static void sweepNetworks() {
        if (HostCommand.failureOf("ip", "-V").isPresent()) {
            return; // then no run has created any
        }
        namesIn(HostCommand.run("ip", "netns", "list"))
                .forEach(space -> HostCommand.failureOf("ip", "netns", "del", space));
        namesIn(HostCommand.run("ip", "-o", "link", "show"))
                .forEach(link -> HostCommand.failureOf("ip", "link", "del", link));
    }

    /** The names in a text that belong to dead runs. */
    static List<String> namesIn(String text) {
        return IN_NETWORK
                .matcher(text)
                .results()
                .filter(found -> !isAlive(found.group(1)))
                .map(found -> found.group())
                .distinct()
                .toList();
    }

    /** A process that only reads the files of a dead run is not a server. */
    private static boolean isServerOfDeadRun(ProcessHandle process) {
        List<String> arguments = List.of(process.info().arguments().orElse(new String[0]));
        boolean isNatsServer = process.info().command().orElse("").endsWith("/nats-server");
        return (isNatsServer || arguments.contains("-cluster_node_id"))
                && arguments.stream().anyMatch(Leftovers::isDead);
    }

    private static List<String> deadMounts() {
        Path mounts = Path.of("/proc/self/mounts");
        if (!Files.exists(mounts)) {
            return List.of(); // not Linux, so no run has mounted anything
        }
        try (Stream<String> lines = Files.lines(mounts)) {
            return lines.map(line -> line.split(" ", -1)[1])
                    .filter(Leftovers::isDead)
                    .toList();
        } catch (IOException e) {
            throw new ClusterException("cannot read the list of mounts: " + e.getMessage(), e);
        }
    }

    /** Whether a path leads into a directory of a run that has ended. */
    static boolean isDead(String path) {
        Matcher matcher = IN_PATH.matcher(path);
        return matcher.find() && !isAlive(matcher.group(1));
    }

    private static boolean isAlive(String pid) {
        Optional<ProcessHandle> process = ProcessHandle.of(Long.parseLong(pid));
        return process.isPresent() && process.get().isAlive();
    }
}
