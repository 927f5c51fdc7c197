package io.stanchion.node.cli.backup;

import io.stanchion.node.cli.backup.ClusterBackupClient.OpenTest;
import io.stanchion.node.cli.backup.ClusterBackupClient.Result;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.RefusedCommands;
import io.stanchion.node.storage.StoppedNode;
import io.stanchion.platform.FileOperations;
import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.CheckpointEnd;
import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.ApplyException;
import io.stanchion.raftsm.model.version.DataFormat;
import io.stanchion.raftsm.model.version.NewerVersionException;
import io.stanchion.raftsm.ratis.OfflineReplay;
import io.stanchion.raftsm.store.Checkpoint;
import io.stanchion.raftsm.store.Directories;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a backup from the data directory of a stopped node, without changing it. After a crash, the database lacks acknowledged entries. So the
 * log is applied to a temporary database, which shares the immutable files of the real one. For one use by one thread.
 */
public final class StoppedNodeBackup {
    private final StoppedNode node;
    private final Encryption encryption;
    private final BackupDirectory directory;
    private final Consumer<String> onNote;
    private final List<RefusalMark> marks;
    private final long appliedIndex;
    private final List<String> warnings = new ArrayList<>();
    private long lastIndex = Long.MAX_VALUE;

    /** After a failed write to the temporary database, apply throws through no fault of a command. */
    private volatile @Nullable Throwable writeFailure;

    /** @param onNote is told what the backup leaves out */
    public StoppedNodeBackup(
            StoppedNode node, Encryption encryption, BackupDirectory directory, Consumer<String> onNote)
            throws IOException {
        this.node = node;
        this.encryption = encryption;
        this.directory = directory;
        this.onNote = onNote;
        RefusedCommands refused = node.readRefusedCommands();
        this.marks = new ArrayList<>(refused.all());
        this.appliedIndex = refused.appliedIndex();
    }

    /** @param onProgress receives the number of bytes that were copied so far */
    public Result take(OpenTest test, LongConsumer onProgress) throws IOException {
        node.distrust().ifPresent(reason -> warnings.add("node " + node.nodeId() + " has a problem: " + reason));
        marks.stream()
                .filter(mark -> mark.getIndex() > appliedIndex)
                .forEach(mark -> onNote.accept("left out, as marked: " + RefusedCommands.describe(mark)));
        while (true) { // each failure adds a mark, or ends the log earlier
            Path work = directory.store().newTempDirectory();
            try (Store store = openCopy(work)) {
                node.replay(new OfflineReplay(store, encryption, marks), lastIndex);
                store.flush(store.machine());
                return write(store, test, onProgress);
            } catch (DecryptionException e) {
                throw new IOException(
                        "the data in " + node.root()
                                + " does not fit the encryption key; name the configuration file of the node with -c",
                        e);
            } catch (NewerVersionException e) {
                throw new IOException(e.getMessage(), e);
            } catch (CorruptDataException e) {
                throw new IOException(
                        e.getMessage() + "; back up another node, or run \"stanchion recover salvage\" first", e);
            } catch (IOException e) {
                if (!(e.getCause() instanceof ApplyException failure) || writeFailure != null) {
                    throw e;
                }
                leaveOut(failure);
            } finally {
                Directories.delete(work);
            }
        }
    }

    private Store openCopy(Path work) throws IOException {
        Path copy = Files.createDirectory(DataDirectory.databaseIn(work));
        for (Path file :
                FileOperations.list(DataDirectory.databaseIn(node.root()).toRealPath())) {
            String name = String.valueOf(file.getFileName());
            if (Checkpoint.isImmutable(name)) {
                FileOperations.link(copy.resolve(name), file);
            } else if (!TempDatabase.isOfProcess(file)) {
                Files.copy(file, copy.resolve(name));
            }
        }
        return Store.open(work, StoreSettings.defaults(), encryption, failure -> writeFailure = failure);
    }

    /** The copy has partial changes of the command, so the next attempt begins with a new one. */
    private void leaveOut(ApplyException failure) {
        RefusalMark mark = failure.mark();
        if (marks.contains(mark)) {
            lastIndex = mark.getIndex() - 1;
            onNote.accept("left out entry " + mark.getIndex()
                    + " and all later entries, because it fails even without its commands");
            return;
        }
        marks.add(mark);
        onNote.accept("left out " + failure.getMessage() + ", which cannot be applied: " + failure.getCause());
        if (mark.getIndex() <= appliedIndex) {
            warnings.add("it lacks " + ApplyException.describe(mark) + ", which may be acknowledged");
        }
    }

    private Result write(Store store, OpenTest test, LongConsumer onProgress) throws IOException {
        LogPosition end = store.position();
        if (end.index() < Math.min(lastIndex, node.confirmedIndex())) {
            warnings.add("the log ends at entry " + end.index() + ", but the node has confirmed entry "
                    + node.confirmedIndex());
        }
        long foundedNanos = store.machine().origin().foundedNanos();
        ClusterBackupClient.refuseOtherCluster(directory, node.clusterId(), foundedNanos);
        refuseOutdated(foundedNanos, end);
        CheckpointOrigin origin = CheckpointOrigin.newBuilder()
                .setDataFormat(DataFormat.VERSION)
                .setNodeId(node.nodeId())
                .setDirectoryId(node.directoryId())
                .setVersion(ProgramName.VERSION)
                .setFoundedNanos(foundedNanos)
                .setEncrypted(encryption.isOn())
                .setTimeMillis(System.currentTimeMillis())
                .build();
        try (Checkpoint checkpoint = store.newBackupCheckpoint();
                BackupWriter writer = new BackupWriter(directory, BackedUpFiles.find(directory), onProgress)) {
            writer.read(CheckpointChunk.newBuilder().setOrigin(origin).build());
            List<Path> files = checkpoint.files();
            for (Path file : files) {
                writer.copy(file);
            }
            writer.read(CheckpointChunk.newBuilder()
                    .setEnd(CheckpointEnd.newBuilder()
                            .setTerm(end.term())
                            .setIndex(end.index())
                            .setFiles(files.size()))
                    .build());
            Manifest backup = ClusterBackupClient.finish(directory, node.clusterId(), writer, test);
            return new Result(backup, writer.copiedBytes(), String.join("; ", warnings));
        }
    }

    /** A restore takes the latest backup, which must not be that of a node that was down for long. */
    private void refuseOutdated(long foundedNanos, LogPosition end) throws IOException {
        for (Manifest backup : directory.backups()) {
            if (backup.source().foundedNanos() == foundedNanos && end.isBefore(backup.position())) {
                throw new IOException("node " + node.nodeId() + " ends at " + end.describe() + ", and the backup of "
                        + backup.time() + " has " + backup.position().describe()
                        + " already; use that backup, or choose another directory");
            }
        }
    }
}
