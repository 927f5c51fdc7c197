package io.stanchion.node.cli.process;

import io.stanchion.node.config.NodeContact;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.store.Directories;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells commands on this machine how to reach the node of this process. The configuration file cannot tell them: it may have been edited since
 * the node read it. The file contains the secret of the cluster, so it is in an owner-only {@link RuntimeDirectory}. Thread-safe.
 */
public final class EndpointFile implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EndpointFile.class);

    /** systemd deletes the runtime files of a user at logout, also those of a process that continues. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final Duration checkInterval;
    private @Nullable NodeEndpoint published;
    private @Nullable RuntimeDirectory directory;
    private @Nullable FileChannel lock;

    public EndpointFile() {
        this(CHECK_INTERVAL);
    }

    EndpointFile(Duration checkInterval) {
        this.checkInterval = checkInterval;
    }

    /**
     * Writes the file, or replaces it atomically. A failure is only logged, because the node can serve without the file.
     *
     * @param configFiles the files that the node was started with
     */
    public synchronized void publish(NodeContact contact, List<String> configFiles) {
        List<Path> absolute = configFiles.stream()
                .map(file -> Path.of(file).toAbsolutePath().normalize())
                .toList();
        write(new NodeEndpoint(contact, absolute));
    }

    private void write(NodeEndpoint endpoint) {
        try {
            RuntimeDirectory target = lockedDirectory();
            Path next = Files.createTempFile(target.path(), "endpoint", ".new");
            try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(next))) {
                endpoint.writeTo(out);
            }
            FileOperations.rename(next, target.endpointFile());
            published = endpoint;
            scheduleCheck(endpoint);
        } catch (IOException e) {
            close();
            log.warn("cannot write the endpoint file, so commands on this machine need --peer: {}", e.toString());
        }
    }

    private void scheduleCheck(NodeEndpoint endpoint) {
        CompletableFuture.delayedExecutor(checkInterval.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> rewriteIfDeleted(endpoint));
    }

    @SuppressWarnings("ReferenceEquality") // each publication has its own series of checks
    private synchronized void rewriteIfDeleted(NodeEndpoint endpoint) {
        if (endpoint != published || directory == null) {
            return;
        }
        if (Files.exists(directory.endpointFile()) && Files.exists(directory.lockFile())) {
            scheduleCheck(endpoint);
        } else {
            write(endpoint);
        }
    }

    /** Creates the directory at the first call, and again if a cleaner of temporary files has deleted it. */
    private RuntimeDirectory lockedDirectory() throws IOException {
        if (directory != null && Files.exists(directory.lockFile())) {
            return directory;
        }
        close();
        deleteStaleDirectories();
        RuntimeDirectory created = RuntimeDirectory.create();
        directory = created;
        lock = FileChannel.open(created.lockFile(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        lock.lock();
        return created;
    }

    private static void deleteStaleDirectories() {
        TrustedFileOwners trusted = TrustedFileOwners.ofNode();
        for (RuntimeDirectory other : RuntimeDirectory.ofOtherProcesses()) {
            try {
                if (other.isTrusted(trusted) && other.isStale()) {
                    Directories.delete(other.path());
                }
            } catch (IOException e) {
                log.debug("cannot delete the stale directory {}", other.path(), e);
            }
        }
    }

    /** Creates the directory before there is an endpoint, for {@link SignalFiles}. A failure is only logged. */
    synchronized void createDirectory() {
        try {
            lockedDirectory();
        } catch (IOException e) {
            close();
            log.warn("cannot create a runtime directory, so -sl does not reach this node: {}", e.toString());
        }
    }

    /** Empty before it is created, and after {@link #close}. */
    synchronized Optional<RuntimeDirectory> directory() {
        return Optional.ofNullable(directory);
    }

    /** Deletes the file and its directory. */
    @Override
    public synchronized void close() {
        try {
            if (lock != null) {
                lock.close(); // first, because Windows cannot delete a directory with an open file
            }
            if (directory != null) {
                Directories.delete(directory.path());
            }
        } catch (IOException e) {
            log.warn("cannot delete the endpoint file: {}", e.toString());
        } finally {
            directory = null;
            lock = null;
        }
    }
}
