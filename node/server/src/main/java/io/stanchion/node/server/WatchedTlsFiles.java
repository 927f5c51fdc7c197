package io.stanchion.node.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The PEM files of one TLS block. Compares their content, because names, sizes and times may all stay the same, as when Kubernetes swaps a
 * symbolic link. Used by one thread at a time.
 */
final class WatchedTlsFiles {
    private static final Logger log = LoggerFactory.getLogger(WatchedTlsFiles.class);
    private static final int COMPARED_BYTES_MAX = 4 << 20;
    private static final long UNREADABLE = -1;

    /** Each attempt may ask an OCSP responder. */
    private static final int QUICK_ATTEMPTS = 10;

    private static final int POLLS_PER_LATE_ATTEMPT = 30;

    private final String block;
    private List<Long> loaded;
    private List<Long> seen;
    private List<Long> refused = List.of();
    private long pollsSinceChange;

    /** While it is set, the other fields belong to the thread that loads. */
    private volatile boolean isLoading;

    /** Puts the files in force, or throws and changes nothing. */
    interface Loader {
        void load() throws IOException;
    }

    /** Create it before the files are first loaded, so that no change is missed. */
    WatchedTlsFiles(String block, List<String> files) {
        this.block = block;
        this.loaded = checksums(files);
        this.seen = loaded;
    }

    /**
     * Loads changed files once two calls in a row have seen the same content. A half-written chain can be valid PEM, so validation alone is not
     * enough. Unusable files are logged once and tried again, because a certificate may just not be valid yet.
     */
    void poll(List<String> files, Loader loader) {
        poll(files, loader, Runnable::run);
    }

    /** For a loader that may wait for an OCSP responder. Does nothing while it runs. */
    void poll(List<String> files, Loader loader, Executor executor) {
        if (isLoading) {
            return;
        }
        List<Long> previous = seen;
        seen = checksums(files);
        if (seen.isEmpty() || !seen.equals(previous) || seen.equals(loaded)) {
            pollsSinceChange = 0;
            return;
        }
        pollsSinceChange++;
        if (pollsSinceChange <= QUICK_ATTEMPTS || pollsSinceChange % POLLS_PER_LATE_ATTEMPT == 0) {
            isLoading = true;
            executor.execute(() -> load(loader));
        }
    }

    private void load(Loader loader) {
        try {
            loader.load();
            loaded = seen;
            refused = List.of();
            log.info("Reloaded: the files of {}", block);
        } catch (IOException e) {
            if (!seen.equals(refused)) {
                refused = seen;
                log.warn(
                        "changed certificate files are not used, and the previous ones stay in force: {}",
                        e.getMessage());
            }
        } catch (RuntimeException e) {
            log.error("cannot reload the files of {}", block, e);
        } finally {
            isLoading = false;
        }
    }

    private static List<Long> checksums(List<String> files) {
        return files.stream().map(WatchedTlsFiles::checksum).toList();
    }

    private static long checksum(String name) {
        try {
            Path file = Path.of(name);
            if (!Files.isRegularFile(file)) {
                return UNREADABLE; // reading a pipe would block, or take its content away
            }
            try (InputStream in = Files.newInputStream(file)) {
                CRC32C checksum = new CRC32C();
                checksum.update(in.readNBytes(COMPARED_BYTES_MAX));
                return checksum.getValue();
            }
        } catch (IOException | InvalidPathException e) {
            return UNREADABLE;
        }
    }
}
