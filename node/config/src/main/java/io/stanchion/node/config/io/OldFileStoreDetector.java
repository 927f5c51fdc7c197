package io.stanchion.node.config.io;

import java.io.File;
import java.util.Optional;

/** Recognizes the FILE store of a nats-streaming-server. The configuration file of that server names it with {@code dir}. */
public final class OldFileStoreDetector {
    /** The file that marks a data directory as one of Stanchion. */
    public static final String IDENTITY_FILE = "identity";

    private OldFileStoreDetector() {}

    /** Returns the error message if the directory is such a store. */
    public static Optional<String> refusal(File directory) {
        if (!new File(directory, "server.dat").exists() || new File(directory, IDENTITY_FILE).exists()) {
            return Optional.empty();
        }
        return Optional.of("data directory " + directory
                + " is the store of a nats-streaming-server; choose an empty one with dir, start with"
                + " -wait_for_import, and move the data in with \"stanchion import\" (see docs/moving.md)");
    }
}
