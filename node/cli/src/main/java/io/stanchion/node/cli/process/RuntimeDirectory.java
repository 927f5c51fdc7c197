package io.stanchion.node.cli.process;

import io.stanchion.platform.FileOperations;
import io.stanchion.platform.Platform;
import io.stanchion.platform.PrivateFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The owner-only directory in which a node process keeps its {@link EndpointFile}. The name has a random part, so no other user can take it
 * first. The process holds a file lock inside. The operating system releases the lock even after {@code kill -9}, which marks the directory
 * as stale.
 */
public record RuntimeDirectory(Path path, long pid) {
    private static final String PREFIX = "stanchion-run-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})-.+");

    /** The process ID alone is not unique: a restarted container gets the same one again. */
    private static final String OWN_PREFIX =
            PREFIX + ProcessHandle.current().pid() + "-" + Long.toHexString(System.nanoTime()) + "-";

    /** Creates a directory for this process in the first usable base directory. */
    static RuntimeDirectory create() throws IOException {
        TrustedFileOwners trusted = TrustedFileOwners.ofNode();
        IOException failure = new IOException("no runtime directory is writable; set XDG_RUNTIME_DIR");
        for (Path base : bases().filter(trusted::owns).toList()) {
            try {
                return new RuntimeDirectory(
                        PrivateFiles.createPrivateTempDirectory(base, OWN_PREFIX),
                        ProcessHandle.current().pid());
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /**
     * The directories of all other processes, including stale and untrusted ones. Those of this process are left out, because closing any
     * descriptor of a file releases the POSIX locks that the process holds on that file.
     */
    public static List<RuntimeDirectory> ofOtherProcesses() {
        Stream<Path> ofAllUsers = Platform.userRuntimeRoot().stream()
                .flatMap(RuntimeDirectory::list)
                .flatMap(RuntimeDirectory::realPath);
        return Stream.concat(bases(), ofAllUsers)
                .distinct()
                .flatMap(RuntimeDirectory::list)
                .sorted()
                .flatMap(RuntimeDirectory::parse)
                .toList();
    }

    /** In order of preference. File systems in memory come first, because the endpoint file contains the secret of the cluster. */
    private static Stream<Path> bases() {
        return Platform.runtimeDirectories().stream().flatMap(RuntimeDirectory::realPath);
    }

    private static Stream<Path> realPath(Path base) {
        try {
            return Stream.of(base.toRealPath());
        } catch (IOException e) {
            return Stream.empty(); // it does not exist on this system
        }
    }

    private static Stream<Path> list(Path directory) {
        try {
            return FileOperations.list(directory).stream();
        } catch (IOException | UncheckedIOException e) {
            return Stream.empty(); // it does not exist, or belongs to another user
        }
    }

    private static Stream<RuntimeDirectory> parse(Path path) {
        String name = String.valueOf(path.getFileName());
        Matcher matcher = NAME.matcher(name);
        return matcher.matches() && !name.startsWith(OWN_PREFIX)
                ? Stream.of(new RuntimeDirectory(path, Long.parseLong(matcher.group(1))))
                : Stream.empty();
    }

    /** Whether only trusted users can have written the content. The owner of the parent counts too, because it can replace the directory. */
    public boolean isTrusted(TrustedFileOwners trusted) {
        if (!trusted.owns(Objects.requireNonNull(path.getParent())) || !trusted.owns(path)) {
            return false;
        }
        try {
            return PrivateFiles.isPrivateDirectory(path);
        } catch (IOException e) {
            return false; // deleted meanwhile
        }
    }

    /**
     * Reads the endpoint file. Empty if the process has ended, or has not written the file yet. Check {@link #isTrusted} first.
     *
     * @throws IOException if this user may not read the file, or if it is malformed
     */
    public Optional<NodeEndpoint> read() throws IOException {
        try {
            if (!Files.readAttributes(endpointFile(), BasicFileAttributes.class).isRegularFile() || !isLocked()) {
                return Optional.empty();
            }
            try (DataInputStream in = new DataInputStream(Files.newInputStream(endpointFile()))) {
                return Optional.of(NodeEndpoint.readFrom(in));
            }
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** A process takes the lock before it writes the endpoint file, so the directory of a starting process is not stale. */
    boolean isStale() throws IOException {
        return Files.exists(endpointFile()) && !isLocked();
    }

    /** Whether its process is running. */
    boolean isLocked() throws IOException {
        // Two threads of one JVM must not hold overlapping locks, not even shared ones.
        synchronized (RuntimeDirectory.class) {
            try (FileChannel channel = FileChannel.open(lockFile(), StandardOpenOption.READ)) {
                return channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true) == null;
            } catch (NoSuchFileException e) {
                return false;
            }
        }
    }

    Path endpointFile() {
        return path.resolve("endpoint");
    }

    /** See {@link SignalFiles}. */
    Path signalFile(String signal) {
        return path.resolve("signal-" + signal);
    }

    Path lockFile() {
        return path.resolve("lock");
    }
}
