package io.stanchion.node.cli.logging;

import io.stanchion.node.config.NodeConfig.LogFile;
import io.stanchion.platform.FileOperations;
import io.stanchion.platform.PrivateFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log to a file, as nats-server does. The file is opened again on request, for tools that rotate logs by moving the file, and it
 * is renamed when it reaches its size limit. The appenders of the library cannot reopen their file.
 */
final class LogFileAppender extends AbstractAppender {
    private final LogFile wanted;
    private final Path path;
    private final NodeLogLayout layout;
    private final Lock lock = new ReentrantLock();
    private @Nullable FileOutputStream
            out; // not a FileChannel, which closes permanently when an interrupted thread uses it
    private long size;

    LogFileAppender(LogFile wanted, NodeLogLayout layout) {
        super("log", null, layout, true, Property.EMPTY_ARRAY);
        this.wanted = wanted;
        this.path = Path.of(wanted.name());
        this.layout = layout;
    }

    @Override
    public void append(LogEvent event) {
        lock.lock();
        try {
            write(layout.toByteArray(event));
            if (wanted.bytesMax() > 0 && size > wanted.bytesMax()) {
                rotate();
            }
        } catch (IOException e) {
            error("cannot write to " + path, event, e);
        } finally {
            lock.unlock();
        }
    }

    /** Opens the file again, because it may have been moved. */
    void reopen() throws IOException {
        lock.lock();
        try {
            close();
            open();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void stop() {
        lock.lock();
        try {
            close();
        } catch (IOException e) {
            error("cannot close " + path, e);
        } finally {
            lock.unlock();
        }
        super.stop();
    }

    private void write(byte[] line) throws IOException {
        FileOutputStream file = out == null ? open() : out;
        file.write(line);
        size += line.length;
    }

    private FileOutputStream open() throws IOException {
        if (!Files.exists(path)) {
            touch(path);
        }
        FileOutputStream opened = new FileOutputStream(path.toFile(), true);
        out = opened;
        size = Files.size(path);
        return opened;
    }

    /**
     * Creates the file if it does not exist, and fails if it cannot be written. Only the owner and the group may read a new file, because
     * the log may show messages of clients.
     */
    static void touch(Path file) throws IOException {
        Set<StandardOpenOption> forLines = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        FileChannel.open(file, forLines, PrivateFiles.mode(file, "rw-r-----")).close();
    }

    private void close() throws IOException {
        FileOutputStream file = out;
        out = null;
        if (file != null) {
            file.close();
        }
    }

    private void rotate() throws IOException {
        String time = DateTimeFormatter.ofPattern("yyyy.MM.dd.HH.mm.ss.nnnnnnnnn")
                .format(LocalDateTime.now(ZoneId.systemDefault()));
        Path backup = path.resolveSibling(path.getFileName() + "." + time);
        close();
        FileOperations.rename(path, backup);
        open();
        write(layout.toByteArray(NodeLogLayout.notice(Level.INFO, "Rotated log, backup saved as \"" + backup + "\"")));
        deleteOldest();
    }

    private void deleteOldest() throws IOException {
        if (wanted.filesMax() == 0) {
            return;
        }
        String prefix = path.getFileName() + ".";
        List<Path> backups = FileOperations.list(
                        Objects.requireNonNull(path.toAbsolutePath().getParent()))
                .stream()
                .filter(file -> String.valueOf(file.getFileName()).startsWith(prefix) && isBackup(file, prefix))
                .sorted()
                .toList();
        for (Path old : backups.subList(0, Math.max(0, backups.size() - (wanted.filesMax() - 1)))) {
            Files.delete(old);
        }
    }

    private static boolean isBackup(Path file, String prefix) {
        return String.valueOf(file.getFileName()).substring(prefix.length()).matches("\\d{4}(\\.\\d{2}){5}\\.\\d{9}");
    }
}
