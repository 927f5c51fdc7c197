package io.stanchion.node.cli.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The files of a {@link BackupDirectory}, on a disk or in a bucket. A name is a relative path with slashes. {@code toString} names the location.
 * Not thread-safe.
 */
interface BackupStore extends Closeable {
    String BACKUPS = "backups";
    String FILES = "files";
    String UNFINISHED = "unfinished";
    Pattern MANIFEST_NAME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d{6}(\\.\\d+)?Z");
    Pattern FILE_NAME = Pattern.compile("[0-9a-f]{64}");

    /** Receives the parts of a file in their order. */
    @FunctionalInterface
    interface Sink {
        void accept(byte[] bytes, int length) throws IOException;
    }

    /** The names in a subdirectory, without the name of that directory. */
    List<String> list(String directory) throws IOException;

    /** -1 if there is no such file. */
    long size(String name);

    void read(String name, Sink sink) throws IOException;

    String readText(String name) throws IOException;

    /** Replaces a file atomically. Afterwards this file and all that were added before are durable. */
    void writeText(String name, String text) throws IOException;

    /** A local path for the file that is being received. */
    Path incoming() throws IOException;

    /** Moves the synced file {@link #incoming} into the store. */
    void addIncoming(String name) throws IOException;

    /** Deletes a file if it exists. The deletion of a manifest is durable. */
    void delete(String name) throws IOException;

    /** The path or the URL of a file. */
    String locate(String name);

    /** Whether {@link #locate} returns paths. */
    boolean isLocal();

    /** For a database that is made of these files. The caller deletes the directory. */
    Path newTempDirectory() throws IOException;
}
