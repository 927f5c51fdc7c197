package io.stanchion.node.cli.backup;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A database for inspection, made of links or downloads in a temporary directory. RocksDB needs the files of a backup under their own names, and it writes
 * into the directory of a database even if it only reads.
 */
final class TempDatabase implements AutoCloseable {
    private final Path directory;

    TempDatabase(BackupDirectory dir, List<BackupFileEntry> files) throws IOException {
        directory = dir.store().newTempDirectory();
        try {
            for (BackupFileEntry file : files) {
                if (dir.store().isLocal()) {
                    FileOperations.link(
                            directory.resolve(file.name()),
                            Path.of(dir.file(file.sha256())).toRealPath());
                } else {
                    dir.extract(file, directory, bytes -> {});
                }
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** @param database of a node that is stopped */
    TempDatabase(Path database) throws IOException {
        directory = Files.createTempDirectory("stanchion-database-");
        try (Stream<Path> files = Files.list(database.toRealPath())) {
            for (Path file : files.filter(each -> !isOfProcess(each)).toList()) {
                FileOperations.link(directory.resolve(file.getFileName()), file);
            }
        }
    }

    /** RocksDB's own log and lock, which are not data. */
    static boolean isOfProcess(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.equals("LOCK") || name.startsWith("LOG");
    }

    Path directory() {
        return directory;
    }

    @Override
    public void close() throws IOException {
        Directories.delete(directory);
    }
}
