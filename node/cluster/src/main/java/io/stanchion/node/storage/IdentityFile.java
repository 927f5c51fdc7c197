package io.stanchion.node.storage;

import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** The identity of a data directory in use. Every value that can be read is on disk already. Thread-safe. */
final class IdentityFile {
    private final Path root;
    private final Object changing = new Object();
    private volatile NodeIdentityFile present;
    private boolean isClosed;

    /** @param present as it is on disk */
    IdentityFile(Path root, NodeIdentityFile present) {
        this.root = root;
        this.present = present;
    }

    NodeIdentityFile present() {
        return present;
    }

    /**
     * Applies a change and writes it to disk. If that fails, {@link #present} stays as it was, and the file has either version.
     *
     * @return the identity before the change
     * @throws DataDirectoryException if the file cannot be written, or is closed
     */
    NodeIdentityFile change(UnaryOperator<NodeIdentityFile> change) throws DataDirectoryException {
        synchronized (changing) {
            NodeIdentityFile before = present;
            NodeIdentityFile next = change.apply(before);
            if (!next.text().equals(before.text())) {
                if (isClosed) {
                    throw new DataDirectoryException("data directory " + root + " is closed; this node is stopping");
                }
                next.write(root);
                present = next;
            }
            return before;
        }
    }

    /** Waits for a change in progress, and refuses later ones: the file may belong to another process then. */
    void close() {
        synchronized (changing) {
            isClosed = true;
        }
    }
}
