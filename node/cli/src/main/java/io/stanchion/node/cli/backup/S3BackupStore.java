package io.stanchion.node.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.node.remote.S3RemoteStorage;
import io.stanchion.platform.PrivateFiles;
import io.stanchion.raftsm.store.Directories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Backups below a prefix in a bucket, with the same names as in a directory. The objects are listed once. A reader takes no lease, so it needs
 * no permission to write; it fails if a writer deletes its backup meanwhile.
 */
final class S3BackupStore implements BackupStore {
    private static final int RANGE_BYTES = 8 << 20;
    private static final Pattern OWN_KEY =
            Pattern.compile(BACKUPS + "/" + MANIFEST_NAME + "|" + FILES + "/" + FILE_NAME + "|" + UNFINISHED);

    private final S3RemoteStorage storage;
    private final Path tempDirectory;
    private final Map<String, Long> sizes = new HashMap<>();
    private final Map<String, String> texts = new HashMap<>();
    private boolean hasOtherObjects;
    private @Nullable BackupLease lease;
    private @Nullable Path staging;

    private S3BackupStore(RemoteStorageConfig location, Path tempDirectory) {
        this.storage = new S3RemoteStorage(location);
        this.tempDirectory = tempDirectory;
    }

    static S3BackupStore openToWrite(RemoteStorageConfig location, Path tempDirectory) throws IOException {
        S3BackupStore store = new S3BackupStore(location, tempDirectory);
        try {
            store.lease = BackupLease.take(store.storage, InstantSource.system());
            store.listObjects();
            if (store.hasOtherObjects && store.list(BACKUPS).isEmpty()) {
                throw new IOException(store + " holds other objects; choose an unused prefix for the backups");
            }
            return store;
        } catch (IOException e) {
            store.close();
            throw e;
        }
    }

    static S3BackupStore openToRead(RemoteStorageConfig location, Path tempDirectory) throws IOException {
        S3BackupStore store = new S3BackupStore(location, tempDirectory);
        try {
            store.listObjects();
            if (store.list(BACKUPS).isEmpty()) {
                throw new IOException(store + " holds no backups");
            }
            return store;
        } catch (IOException e) {
            store.close();
            throw e;
        }
    }

    private void listObjects() throws IOException {
        storage.list("", object -> {
            if (OWN_KEY.matcher(object.key()).matches()) {
                sizes.put(object.key(), object.size());
            } else if (!object.key().startsWith(BackupLease.LOCKS)) {
                hasOtherObjects = true;
            }
        });
    }

    @Override
    public List<String> list(String directory) {
        return sizes.keySet().stream()
                .filter(key -> key.startsWith(directory + "/"))
                .map(key -> key.substring(directory.length() + 1))
                .toList();
    }

    @Override
    public long size(String name) {
        return sizes.getOrDefault(name, -1L);
    }

    @Override
    public void read(String name, Sink sink) throws IOException {
        long size = size(name);
        if (size < 0) {
            throw new NoSuchFileException(locate(name));
        }
        for (long offset = 0; offset < size; offset += RANGE_BYTES) {
            int length = (int) Math.min(RANGE_BYTES, size - offset);
            sink.accept(storage.get(name, offset, length), length);
        }
    }

    @Override
    public String readText(String name) throws IOException {
        String text = texts.get(name);
        if (text == null) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            read(name, (bytes, length) -> content.write(bytes, 0, length));
            text = content.toString(UTF_8);
            texts.put(name, text);
        }
        return text;
    }

    @Override
    public void writeText(String name, String text) throws IOException {
        checkLease();
        byte[] content = text.getBytes(UTF_8);
        storage.put(name, content);
        sizes.put(name, (long) content.length);
        texts.remove(name);
    }

    @Override
    public Path incoming() throws IOException {
        if (staging == null) {
            staging = newTempDirectory();
        }
        return staging.resolve("incoming");
    }

    @Override
    public void addIncoming(String name) throws IOException {
        checkLease();
        Path file = incoming();
        storage.upload(name, file);
        sizes.put(name, Files.size(file));
        Files.delete(file);
    }

    @Override
    public void delete(String name) throws IOException {
        checkLease();
        storage.delete(name);
        sizes.remove(name);
        texts.remove(name);
    }

    private void checkLease() throws IOException {
        Objects.requireNonNull(lease, "opened to read").check();
    }

    @Override
    public String locate(String name) {
        return storage + "/" + name;
    }

    @Override
    public boolean isLocal() {
        return false;
    }

    @Override
    public Path newTempDirectory() throws IOException {
        return PrivateFiles.createPrivateTempDirectory(tempDirectory, "stanchion-backup-");
    }

    @Override
    public String toString() {
        return storage.toString();
    }

    @Override
    public void close() throws IOException {
        if (lease != null) {
            lease.close();
        }
        storage.close();
        if (staging != null) {
            Directories.delete(staging);
        }
    }
}
