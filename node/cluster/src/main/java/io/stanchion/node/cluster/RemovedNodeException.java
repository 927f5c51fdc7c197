package io.stanchion.node.cluster;

import io.stanchion.node.storage.DataDirectoryException;
import java.nio.file.Path;

/** The cluster has removed this node. It cannot start with the data that it has. */
public final class RemovedNodeException extends DataDirectoryException {
    private static final long serialVersionUID = 1L;

    RemovedNodeException(Path directory) {
        super("data directory " + directory
                + " is of a node that was removed from the cluster; move it away, and add the node again with"
                + " \"stanchion cluster add\"");
    }
}
