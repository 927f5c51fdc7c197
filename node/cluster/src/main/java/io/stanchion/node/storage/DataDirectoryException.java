package io.stanchion.node.storage;

import io.stanchion.node.config.io.IoErrors;
import java.io.IOException;
import java.nio.file.Path;

/** The data directory cannot be used. The message is one line that says what to do. */
public class DataDirectoryException extends IOException {
    private static final long serialVersionUID = 1L;

    public DataDirectoryException(String message) {
        super(message);
    }

    public DataDirectoryException(String message, Exception cause) {
        super(message, cause);
    }

    /**
     * @param what the problem with the directory
     * @param remedy the suggested action, which ends the message
     */
    public DataDirectoryException(Path root, String what, IOException cause, String remedy) {
        super("data directory " + root + " " + what + ": " + IoErrors.ofDirectory(cause, root) + "; " + remedy, cause);
    }

    /** With the remedy that fits the cause. */
    DataDirectoryException(Path root, String what, IOException cause) {
        this(
                root,
                what,
                cause,
                isDiskError(cause)
                        ? "check the disk for errors and free space"
                        : "see that this user may write there, or choose another with dir");
    }

    /** Java has no exception types for EIO, ENOSPC and EDQUOT. */
    private static boolean isDiskError(IOException cause) {
        return IoErrors.of(cause)
                .matches("(?i).*(input/output error|I/O error|no space left|not enough space|quota exceeded).*");
    }
}
