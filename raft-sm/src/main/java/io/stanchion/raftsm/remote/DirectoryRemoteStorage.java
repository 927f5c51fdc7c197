package io.stanchion.raftsm.remote;

import io.stanchion.platform.FileOperations;
import io.stanchion.platform.PrivateFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Keeps each object in a file, in a directory that all nodes share. There are no timeouts: a call blocks as long as the file system does.
 *
 * <p>The root directory is never created here. If it is missing, its volume is probably not mounted, and the objects would fill the local disk.
 */
public final class DirectoryRemoteStorage implements RemoteStorage {
    private static final Pattern SEGMENT = Pattern.compile("[\\w-][\\w.-]*");
    private static final String PARTIAL = ".partial-";

    /** A partial file of this age was left by a killed process. A listing deletes it. */
    private static final Duration PARTIAL_AGE_MAX = Duration.ofDays(1);

    /** The JDK copies each read through a direct buffer of the same size, which the thread keeps. */
    private static final int READ_BYTES_MAX = 128 << 10;

    private final Path root;

    public DirectoryRemoteStorage(Path root) {
        this.root = root.toAbsolutePath();
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        Path file = file(key);
        Path directory = Objects.requireNonNull(file.getParent());
        checkRoot();
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createPrivateDirectory(directory);
        }
        Path partial = PrivateFiles.createPrivateTempFile(directory, PARTIAL, "");
        try {
            Files.write(partial, content);
            FileOperations.syncFile(partial);
            FileOperations.rename(partial, file);
        } finally {
            Files.deleteIfExists(partial);
        }
        FileOperations.syncName(file);
        // Also if the directories existed: their creator may not have synced them yet.
        while (!directory.equals(root)) {
            directory = Objects.requireNonNull(directory.getParent());
            FileOperations.syncDirectory(directory);
        }
    }

    @Override
    public byte[] get(String key, long offset, int length) throws IOException {
        Path file = file(key);
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            InputStream in = Channels.newInputStream(channel.position(offset));
            byte[] bytes = new byte[length];
            int filled = 0;
            while (filled < length) {
                int read = in.read(bytes, filled, Math.min(READ_BYTES_MAX, length - filled));
                if (read < 0) {
                    throw new EOFException(file + " ends before byte " + (offset + length));
                }
                filled += read;
            }
            return bytes;
        } catch (NoSuchFileException e) {
            checkRoot();
            throw e;
        }
    }

    @Override
    public boolean startsWith(String key, byte[] content) throws IOException {
        for (int offset = 0; offset < content.length; offset += COMPARED_BYTES) {
            int length = Math.min(COMPARED_BYTES, content.length - offset);
            if (!Arrays.equals(get(key, offset, length), 0, length, content, offset, offset + length)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void list(String prefix, Visitor visitor) throws IOException {
        checkRoot();
        list("", prefix, visitor);
    }

    /** @param parent empty, or the start of a key up to a slash */
    private void list(String parent, String prefix, Visitor visitor) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(parent))) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                String key = parent + name;
                BasicFileAttributes attributes;
                try {
                    attributes = Files.readAttributes(file, BasicFileAttributes.class);
                } catch (NoSuchFileException e) {
                    continue; // deleted or renamed meanwhile
                }
                Instant modified = attributes.lastModifiedTime().toInstant();
                if (!SEGMENT.matcher(name).matches()) {
                    if (name.startsWith(PARTIAL)
                            && modified.plus(PARTIAL_AGE_MAX).isBefore(Instant.now())) {
                        Files.deleteIfExists(file);
                    }
                } else if (attributes.isDirectory() && (key.startsWith(prefix) || prefix.startsWith(key + "/"))) {
                    list(key + "/", prefix, visitor);
                } else if (key.startsWith(prefix)) {
                    visitor.visit(new Entry(key, attributes.size(), modified));
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException("cannot list " + root.resolve(parent) + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Path file = file(key);
        checkRoot();
        if (Files.deleteIfExists(file)) {
            FileOperations.syncDirectory(file.resolveSibling("."));
        }
    }

    private void checkRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("the directory " + root + " does not exist; mount its volume, or create it");
        }
    }

    private Path file(String key) throws IOException {
        for (String segment : key.split("/", -1)) {
            if (!SEGMENT.matcher(segment).matches()) {
                throw new IOException("\"" + key + "\" is not the key of an object in " + root);
            }
        }
        return root.resolve(key);
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
