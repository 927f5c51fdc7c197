package io.stanchion.node.cluster.discovery;

import io.stanchion.node.storage.DurableFile;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides between two clusters with the same cluster ID, one of which was founded while the other could not be reached. Their logs cannot
 * be merged. The nodes of one cluster stop, and a file in their data directories keeps them from starting again.
 */
final class SecondCluster {
    private static final String MARK = "second-cluster";

    private SecondCluster() {}

    /** Whether the senders of two reports are members of different clusters. */
    static boolean areApart(NodeReport own, NodeReport other) {
        Set<String> raftIds =
                own.getMembersList().stream().map(Member::getRaftId).collect(Collectors.toSet());
        return own.getMembersCount() > 0
                && other.getMembersCount() > 0
                && !own.getGroupId().equals(other.getGroupId())
                && other.getMembersList().stream().map(Member::getRaftId).noneMatch(raftIds::contains);
    }

    /**
     * The smaller cluster gives way, or the younger of two equal ones. A cluster without a leader stops no other: it may be a single forgotten
     * node.
     */
    static boolean givesWay(NodeReport own, NodeReport other) {
        int larger = Integer.compare(other.getMembersCount(), own.getMembersCount());
        return areApart(own, other)
                && !other.getLeader().isEmpty()
                && (larger > 0 || (larger == 0 && other.getGroupId().compareTo(own.getGroupId()) < 0));
    }

    /** Records that this node has given way to the cluster of another one. */
    static void mark(Path directory, NodeReport other) throws IOException {
        DurableFile.replace(directory.resolve(MARK), Sightings.nameOf(other) + "\n");
    }

    /** @throws IOException if this node has given way */
    static void refuseIfMarked(Path directory) throws IOException {
        Path mark = directory.resolve(MARK);
        if (Files.exists(mark)) {
            throw new IOException("data directory " + directory + " is of a second cluster beside that of "
                    + Files.readString(mark).strip()
                    + ", which has the same ID; its data is unchanged. To join the other cluster, move this directory"
                    + " away and start with an empty one. To use this data, stop or disconnect the other cluster, and"
                    + " delete the file \"" + MARK + "\" in it");
        }
    }
}
