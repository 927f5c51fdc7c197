package io.stanchion.node.cli.importer;

import java.io.IOException;
import java.nio.file.Path;

/** A file or a row of the old store is corrupt. The message names it. */
final class CorruptFileException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptFileException(Path file, long offset, String corruption) {
        super(file + ", offset " + offset + ": " + corruption);
    }

    CorruptFileException(Path file, String corruption) {
        this(file.toString(), corruption);
    }

    /** @param place a file, a directory or a database */
    CorruptFileException(String place, String corruption) {
        super(place + ": " + corruption);
    }
}
