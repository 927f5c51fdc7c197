package io.stanchion.node.cli.backup;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.BackupSource;
import io.stanchion.platform.Platform;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.CheckpointEnd;
import io.stanchion.proto.peer.CheckpointFile;
import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.raftsm.model.version.DataFormat;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Stores the files of a backup as they arrive. A stream that ends before the last file is an error. */
final class BackupWriter implements AdminCalls.ChunkReader, AutoCloseable {
    /** A killed backup loses the work of this time. */
    private static final long SAVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int COPY_BYTES = 256 << 10;

    private final BackupStore store;
    private final String heldDirectoryId;
    private final Map<CheckpointFile, BackupFileEntry> held;
    private final LongConsumer onProgress;
    private final List<BackupFileEntry> files = new ArrayList<>();
    private @Nullable CheckpointOrigin origin;
    private @Nullable CheckpointEnd end;
    private @Nullable Incoming incoming;
    private long copiedBytes;
    private int savedFiles;
    private long savedNanos = System.nanoTime();

    /** @param onProgress receives the number of bytes that were copied so far */
    BackupWriter(BackupDirectory dir, BackedUpFiles backedUpFiles, LongConsumer onProgress) {
        this.store = dir.store();
        this.heldDirectoryId = backedUpFiles.directoryId();
        this.held = backedUpFiles.byDescription();
        this.onProgress = onProgress;
    }

    /** A partially received file. */
    private final class Incoming implements AutoCloseable {
        private final CheckpointFile announced;
        private final Path path = store.incoming();
        private final MessageDigest digest = Platform.sha256();
        private final FileChannel out;
        private long missing;

        Incoming(CheckpointFile announced) throws IOException {
            this.announced = announced;
            this.missing = announced.getSize();
            this.out = FileChannel.open(
                    path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
        }

        void write(ByteBuffer data) throws IOException {
            if (data.remaining() > missing) {
                throw new IOException("more data than announced for file \"" + announced.getName() + "\"");
            }
            missing -= data.remaining();
            digest.update(data.duplicate());
            while (data.hasRemaining()) {
                out.write(data);
            }
        }

        BackupFileEntry finish() throws IOException {
            if (missing > 0) {
                throw new IOException("file \"" + announced.getName() + "\" is " + missing + " bytes short");
            }
            out.force(true);
            out.close();
            BackupFileEntry stored = stored(announced, HexFormat.of().formatHex(digest.digest()));
            store.addIncoming(BackupDirectory.fileName(stored.sha256()));
            return stored;
        }

        @Override
        public void close() throws IOException {
            out.close();
            Files.deleteIfExists(path);
        }
    }

    /** @throws IOException if the name is not that of a database file */
    private static BackupFileEntry stored(CheckpointFile file, String sha256) throws IOException {
        BackupFileEntry stored = new BackupFileEntry(file.getName(), file.getSize(), file.getModifiedNanos(), sha256);
        return BackupFileEntry.parse(stored.line())
                .orElseThrow(() -> new IOException("a backup has no file called \"" + file.getName() + "\""));
    }

    @Override
    public void read(CheckpointChunk chunk) throws IOException {
        switch (chunk.getChunkCase()) {
            case ORIGIN -> origin = checkFormat(chunk.getOrigin());
            case FILE -> begin(chunk.getFile());
            case DATA -> write(chunk.getData().asReadOnlyByteBuffer());
            case END -> {
                finishFile();
                saveList();
                end = chunk.getEnd();
            }
            default -> throw new IOException("a part of a backup that this version does not know");
        }
    }

    /** The manifest names the format of this build. */
    private static CheckpointOrigin checkFormat(CheckpointOrigin origin) throws IOException {
        if (origin.getDataFormat() != DataFormat.VERSION) {
            throw new IOException("node " + origin.getNodeId()
                    + " runs a build with another data format; take the backup with that build");
        }
        return origin;
    }

    private void begin(CheckpointFile file) throws IOException {
        finishFile();
        if (file.getHeld()) {
            BackupFileEntry known = held.get(file.toBuilder().clearHeld().build());
            if (known == null) {
                throw new IOException("the node did not send file \"" + file.getName() + "\"");
            }
            note(known);
        } else {
            incoming = new Incoming(file);
        }
    }

    /** Stores a file of this machine, unless an earlier backup has it. */
    void copy(Path file) throws IOException {
        CheckpointFile described = BackupSource.describe(file);
        boolean isHeld = Checkpoint.isImmutable(described.getName())
                && origin().getDirectoryId().equals(heldDirectoryId)
                && held.containsKey(described);
        begin(described.toBuilder().setHeld(isHeld).build());
        if (!isHeld) {
            try (FileChannel in = FileChannel.open(file)) {
                ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
                while (in.read(buffer.clear()) >= 0) {
                    write(buffer.flip());
                }
            }
        }
    }

    private void write(ByteBuffer data) throws IOException {
        if (incoming == null) {
            throw new IOException("data without a file");
        }
        copiedBytes += data.remaining();
        incoming.write(data);
        onProgress.accept(copiedBytes);
    }

    private void finishFile() throws IOException {
        if (incoming != null) {
            BackupFileEntry stored = incoming.finish();
            incoming = null;
            note(stored);
        }
    }

    private void note(BackupFileEntry file) throws IOException {
        if (origin == null) {
            throw new IOException("a file of unknown origin");
        }
        files.add(file);
        if (System.nanoTime() - savedNanos > SAVE_INTERVAL_NANOS) {
            saveList();
        }
    }

    private void saveList() throws IOException {
        if (files.size() > savedFiles) {
            new BackedUpFiles(origin().getNodeId(), origin().getDirectoryId(), files).save(store);
            savedFiles = files.size();
            savedNanos = System.nanoTime();
        }
    }

    /** Whether anything has arrived. */
    boolean hasBegun() {
        return origin != null;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    CheckpointOrigin origin() throws IOException {
        if (origin == null) {
            throw new IOException("the node sent no backup");
        }
        return origin;
    }

    /** @throws IOException if not all files have arrived */
    CheckpointEnd end() throws IOException {
        if (end == null || end.getFiles() != files.size()) {
            throw new IOException("the backup ended early, after " + count(files.size(), "file"));
        }
        return end;
    }

    List<BackupFileEntry> files() {
        return List.copyOf(files);
    }

    @Override
    public void close() throws IOException {
        if (incoming != null) {
            incoming.close();
        }
        saveList();
    }
}
