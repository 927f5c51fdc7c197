package io.stanchion.node.cluster;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.proto.peer.PeerStateReply;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the encryption key of this node with that of others. Nodes read data that other nodes have written, so all need the same key.
 * Owned by the thread that asks the other nodes.
 */
final class EncryptionKeyCheck {
    private static final Logger log = LoggerFactory.getLogger(EncryptionKeyCheck.class);

    private final DataDirectory data;
    private final Set<String> disagreeing = new TreeSet<>();

    EncryptionKeyCheck(DataDirectory data) {
        this.data = data;
    }

    /** Returns whether another node has the same key. If not, this method logs it, and the caller must ignore the node's answer. */
    boolean includes(String other, PeerStateReply reply) {
        String theirs = reply.getKeyCheck();
        String ours = data.keyCheck();
        if (theirs.equals(ours)) {
            disagreeing.remove(other);
            return true;
        }
        if (disagreeing.add(other)) {
            String difference = "encrypts its data with another key than this node";
            if (theirs.isEmpty() || ours.isEmpty()) {
                difference = theirs.isEmpty()
                        ? "does not encrypt its data, and this node does"
                        : "encrypts its data, and this node does not";
            }
            log.error("node {} {}; start all nodes with the same encrypt and encryption key", other, difference);
        }
        return false;
    }

    /**
     * If most nodes have another key, the key of this node is wrong.
     *
     * @param nodes how many nodes the configuration names, this one included
     */
    void requireMajorityKey(int nodes) throws DataDirectoryException {
        if (disagreeing.size() > nodes / 2) {
            throw new DataDirectoryException("the nodes " + String.join(", ", disagreeing)
                    + " do not encrypt as this node does; configure the same encrypt and encryption key, and an empty"
                    + " directory in place of data directory " + data.root() + ", which has no log");
        }
    }
}
