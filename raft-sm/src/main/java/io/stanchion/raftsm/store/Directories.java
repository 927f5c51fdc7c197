package io.stanchion.raftsm.store;

import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on directory trees. */
public final class Directories {
    private Directories() {}

    /** Deletes a directory with its contents. Does not follow symbolic links. Missing files are no error, so deletions may overlap. */
    public static void delete(Path directory) throws IOException {
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                Files.deleteIfExists(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Files and the entries of all directories are on disk when this returns. */
    public static void sync(Path directory) throws IOException {
        for (Path path : walk(directory).toList()) {
            if (Files.isDirectory(path)) {
                FileOperations.syncDirectory(path);
            } else {
                FileOperations.syncFile(path);
            }
        }
    }

    private static Stream<Path> walk(Path directory) throws IOException {
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(directory)) {
            paths = walk.toList();
        }
        return paths.stream();
    }
}
