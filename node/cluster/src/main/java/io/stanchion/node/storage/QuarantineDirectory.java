package io.stanchion.node.storage;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a data directory that deal with corrupt or outdated data. Not thread-safe.
 *
 * <pre>
 * quarantine              exists while the data must not be used; holds the time and the reason
 * quarantined-&lt;time&gt;/     data that was quarantined at that time; nothing reads it
 * lost-commits            the alarm that the cluster has lost committed entries; an operator deletes it
 * </pre>
 *
 * The two latest of these directories are kept, so that a bad disk does not fill up with corrupt copies. None is deleted during the alarm,
 * because it may hold the last copy of acknowledged messages.
 */
public final class QuarantineDirectory {
    /** While this file exists, the data is not used. An operator may delete it to use the data nevertheless. */
    public static final String MARK = "quarantine";

    public static final String DIRECTORY_PREFIX = "quarantined-";

    private static final Logger log = LoggerFactory.getLogger(QuarantineDirectory.class);
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String ALARM = "lost-commits";
    private static final String REASON = "reason";
    private static final String NO_REASON = "no reason is noted";
    private static final int KEPT_MAX = 2;
    private static final Duration TOO_OFTEN = Duration.ofHours(1);

    private final Path root;

    /** Whether the file of the alarm may exist, so that health checks need not read the disk otherwise. */
    private volatile boolean wasAlarmed;

    QuarantineDirectory(Path root) {
        this.root = root;
        this.wasAlarmed = mayExist(ALARM);
    }

    static boolean isOwn(String fileName) {
        return fileName.equals(MARK)
                || fileName.equals(MARK + AtomicFileWriter.NEXT)
                || fileName.startsWith(ALARM)
                || fileName.startsWith(DIRECTORY_PREFIX);
    }

    /** Why the data must not be used; empty if it may be. */
    public Optional<String> quarantineReason() throws IOException {
        return lines(root.resolve(MARK)).map(QuarantineDirectory::reason);
    }

    /** Everything after the first line, which is the time. The file counts even if it is corrupt itself. */
    private static String reason(List<String> mark) {
        String reason = String.join(" ", mark.subList(Math.min(1, mark.size()), mark.size()));
        return reason.isBlank() ? NO_REASON : reason;
    }

    private static Optional<List<String>> lines(Path file) throws IOException {
        try {
            return Optional.of(Files.readAllLines(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (CharacterCodingException e) {
            return Optional.of(List.of());
        }
    }

    void mark(String reason, Instant now) throws IOException {
        writeFirstReason(root.resolve(MARK), reason, now);
    }

    /** Keeps an earlier reason, but writes it again: the file may exist although its fsync has failed. */
    private static void writeFirstReason(Path file, String reason, Instant now) throws IOException {
        List<String> lines = lines(file).orElse(List.of(TIME.format(now), reason.replaceAll("\\R", " ")));
        AtomicFileWriter.replace(file, String.join("\n", lines) + "\n");
    }

    /** Unlike {@link Files#exists}, this does not take an I/O error for a missing file. */
    private boolean mayExist(String name) {
        return !Files.notExists(root.resolve(name));
    }

    void raiseAlarm(String reason, Instant now) throws IOException {
        wasAlarmed = true;
        writeFirstReason(root.resolve(ALARM), reason, now);
    }

    /** The alarm with its remedy; empty if there is none. Any thread. */
    String alarm() {
        if (!wasAlarmed) {
            return "";
        }
        Path file = root.resolve(ALARM);
        try {
            return lines(file)
                    .map(text -> reason(text) + "; \"stanchion recover messages\" reads the logs in " + DIRECTORY_PREFIX
                            + "*; delete " + file + " to end this alarm")
                    .orElse("");
        } catch (IOException e) {
            return file + " cannot be read: " + IoErrors.of(e);
        }
    }

    void clearMark() throws IOException {
        Files.deleteIfExists(root.resolve(MARK));
        FileOperations.syncDirectory(root);
    }

    /** Whether data was quarantined so often within an hour that the disk itself must be bad. */
    boolean isTooOften(Instant now) throws IOException {
        String since = DIRECTORY_PREFIX + TIME.format(now.minus(TOO_OFTEN));
        return directories().stream()
                        .filter(directory -> directory.getFileName().toString().compareTo(since) > 0)
                        .count()
                >= KEPT_MAX;
    }

    /** Why data was last quarantined; empty if that never happened. */
    public Optional<String> lastReason() throws IOException {
        List<Path> directories = directories();
        return directories.isEmpty()
                ? Optional.empty()
                : lines(directories.get(directories.size() - 1).resolve(REASON)).map(QuarantineDirectory::reason);
    }

    /**
     * Moves these parts of the data directory into a new directory. The file {@link #MARK} is moved last, so that after a crash the next
     * start continues with the same directory.
     */
    public Path move(List<String> parts) throws IOException {
        List<String> mark = lines(root.resolve(MARK)).orElse(List.of());
        String time =
                mark.isEmpty() || !mark.get(0).matches("\\d{8}T\\d{6}Z") ? TIME.format(Instant.now()) : mark.get(0);
        Path directory = root.resolve(DIRECTORY_PREFIX + time);
        Files.createDirectories(directory);
        for (String part : parts) {
            if (mayExist(part)) {
                FileOperations.rename(root.resolve(part), directory.resolve(part));
            }
        }
        FileOperations.syncDirectory(directory);
        FileOperations.syncDirectory(root);
        FileOperations.rename(root.resolve(MARK), directory.resolve(REASON));
        FileOperations.syncDirectory(root);
        if (mayExist(ALARM)) {
            log.error("keep {}: it may hold the last copy of acknowledged messages", directory);
        } else {
            log.warn("the data that can't be trusted is in {} now; nothing reads it, and it may be deleted", directory);
            deleteOldest();
        }
        return directory;
    }

    /**
     * Renames a whole data directory to {@code <name>-quarantined-<time>}, and returns its new path. Only an operator deletes it, because it may
     * be the last copy of acknowledged messages.
     */
    public static Path setAside(Path data, String reason, Instant now) throws IOException {
        Path directory = data.resolveSibling(data.getFileName() + "-" + DIRECTORY_PREFIX + TIME.format(now));
        if (Files.exists(directory)) {
            return setAside(data, reason, now.plusSeconds(1));
        }
        AtomicFileWriter.replace(data.resolve(REASON), TIME.format(now) + "\n" + reason + "\n");
        FileOperations.rename(data, directory);
        FileOperations.syncDirectory(directory.resolveSibling("."));
        return directory;
    }

    private void deleteOldest() throws IOException {
        List<Path> all = directories();
        for (Path oldest : all.subList(0, Math.max(0, all.size() - KEPT_MAX))) {
            Directories.delete(oldest);
            log.info("deleted {}: the last {} are kept", oldest, KEPT_MAX);
        }
    }

    /** Oldest first. */
    private List<Path> directories() throws IOException {
        return FileOperations.list(root).stream()
                .filter(file -> file.getFileName().toString().startsWith(DIRECTORY_PREFIX))
                .sorted()
                .toList();
    }
}
