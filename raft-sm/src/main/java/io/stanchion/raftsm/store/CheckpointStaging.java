package io.stanchion.raftsm.store;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a downloaded checkpoint until it replaces the database.
 *
 * <p>{@code install/accepted} holds the index of the last accepted checkpoint. It distinguishes a database that is
 * legitimately ahead of its log from a database whose log has lost its tail.
 *
 * <p>{@code install/incoming} is an incomplete copy. The rename to {@code install/ready} is the commit point: the
 * checkpoint then becomes the database, now or at the next start, unless the database has overtaken it. Every later
 * step is idempotent. So {@code ready} is always complete. An obsolete checkpoint is renamed before it is deleted,
 * because a crash during the deletion would leave a directory that no start can open.
 */
public final class CheckpointStaging {
    private static final Logger log = LoggerFactory.getLogger(CheckpointStaging.class);

    private final Path database;
    private final Path directory;
    private final Path incoming;
    private final Path ready;
    private final Path replaced;
    private final Path dropped;
    private final Path accepted;
    private final Encryption encryption;
    private final Deletion deletion;

    /** Removes a directory file by file, so a crash may leave any part of it. */
    @FunctionalInterface
    interface Deletion {
        void delete(Path directory) throws IOException;
    }

    CheckpointStaging(Path database, Path directory, Encryption encryption) {
        this(database, directory, encryption, Directories::delete);
    }

    CheckpointStaging(Path database, Path directory, Encryption encryption, Deletion deletion) {
        this.encryption = encryption;
        this.database = database;
        this.deletion = deletion;
        this.directory = directory;
        incoming = directory.resolve("incoming");
        ready = directory.resolve("ready");
        replaced = directory.resolve("replaced");
        dropped = directory.resolve("dropped");
        accepted = directory.resolve("accepted");
    }

    /** An empty directory to pull into. */
    public Path newIncoming() throws IOException {
        deletion.delete(incoming);
        return Files.createDirectories(incoming);
    }

    /**
     * Makes the pulled checkpoint durable, validates it, and commits to installing it.
     *
     * @throws DecryptionException if it is encrypted with another key than this node has, or is not encrypted and
     *     should be
     */
    public LogPosition accept(LogPosition announced, long atLeastIndex) throws IOException {
        LogPosition found = CheckpointCreator.positionOf(incoming, encryption);
        if (!found.equals(announced) || found.index() < atLeastIndex) {
            throw new IOException("the checkpoint ends at " + found + "; announced was " + announced
                    + ", needed at least " + atLeastIndex);
        }
        Directories.sync(incoming);
        recordAccepted(found.index());
        drop();
        FileOperations.rename(incoming, ready);
        FileOperations.syncDirectory(directory);
        deletion.delete(dropped);
        return found;
    }

    /** Records that a database with this last index may be ahead of the log. */
    public void recordAccepted(long index) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(accepted, Long.toString(index));
        FileOperations.syncFile(accepted);
    }

    /** Returns the index of the last accepted checkpoint; -1 if there was none, or the index cannot be read. */
    public long lastAccepted() {
        try {
            return Long.parseLong(Files.readString(accepted));
        } catch (IOException | NumberFormatException e) {
            return -1;
        }
    }

    /**
     * Replaces the database, which must be closed, with an accepted checkpoint. Resumes a swap that a crash has
     * interrupted.
     */
    void swap() throws IOException {
        if (Files.exists(ready)) {
            if (isOvertaken()) {
                drop();
                FileOperations.syncDirectory(directory);
            } else {
                install();
            }
        }
        deletion.delete(replaced);
        deletion.delete(dropped);
    }

    private boolean isOvertaken() throws IOException {
        if (!Files.exists(database)) {
            return false;
        }
        LogPosition current = CheckpointCreator.positionOf(database, encryption);
        LogPosition offered = CheckpointCreator.positionOf(ready, encryption);
        if (current.index() < offered.index()) {
            return false;
        }
        log.info("dropped a checkpoint at index {}: the database is at {}", offered.index(), current.index());
        return true;
    }

    /**
     * Renames the ready checkpoint. Delete its files only after the directory is synced: the new name must be on disk
     * first.
     */
    private void drop() throws IOException {
        if (Files.exists(ready)) {
            deletion.delete(dropped);
            FileOperations.rename(ready, dropped);
        }
    }

    private void install() throws IOException {
        if (Files.exists(database)) {
            deletion.delete(replaced);
            FileOperations.rename(database, replaced);
        }
        FileOperations.rename(ready, database);
        FileOperations.syncDirectory(directory.resolve(".."));
        FileOperations.syncDirectory(directory);
    }
}
