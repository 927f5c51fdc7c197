package io.stanchion.node.migration;

import java.io.IOException;
import java.nio.file.Path;

/** A file of the old store is not as it was written. The message names the file and the place. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedFileException(Path file, long offset, String damage) {
        super(file + ", offset " + offset + ": " + damage);
    }

    DamagedFileException(Path file, String damage) {
        super(file + ": " + damage);
    }
}
