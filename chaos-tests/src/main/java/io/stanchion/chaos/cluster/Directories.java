package io.stanchion.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Operations on the directories of nodes, which may be running. */
public final class Directories {
    private Directories() {}

    /** Deletes a directory recursively. */
    public static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** Copies a directory recursively. */
    public static void copy(Path directory, Path target) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted().toList()) {
                Files.copy(path, target.resolve(directory.relativize(path)));
            }
        }
    }

    public static void move(Path directory, Path target) throws IOException {
        Files.move(directory, target);
    }

    /** The files below a directory, in an order that does not depend on the file system; none if there is no such directory. */
    public static List<Path> files(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of(); // its owner changes it at this moment
        }
    }

    /**
     * Deletes a directory, ignoring errors: a leftover temporary directory is harmless, and errors cannot be reported
     * at exit.
     */
    public static void tryDelete(Path directory) {
        try {
            delete(directory);
        } catch (IOException | UncheckedIOException e) { // another run may delete the same leftovers
            return;
        }
    }

    /** The files below a directory whose names start with the prefix. Files may be deleted meanwhile. */
    public static List<Path> find(Path directory, String prefix) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (entry.getFileName().toString().startsWith(prefix)) {
                    found.add(entry);
                }
                if (Files.isDirectory(entry)) {
                    found.addAll(find(entry, prefix));
                }
            }
            return found;
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
