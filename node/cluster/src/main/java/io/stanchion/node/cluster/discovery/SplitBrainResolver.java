package io.stanchion.node.cluster.discovery;

import io.stanchion.node.storage.AtomicFileWriter;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides between two clusters with the same cluster ID, one of which was founded while the other could not be reached. Their logs cannot
 * be merged. The nodes of one cluster stop, and a file in their data directories keeps them from starting again.
 */
final class SplitBrainResolver {
    private static final String MARK = "second-cluster";
    private static final Duration NEW_CLUSTER_AGE_MAX = Duration.ofHours(1);
    private static final Comparator<NodeReport> OLDEST_FIRST = Comparator.comparing(NodeReport::getGroupId);

    /** The first cluster continues. A single node never stops several: it may be forgotten, or seem older because its clock is behind. */
    private static final Comparator<NodeReport> PRECEDENCE =
            Comparator.comparing(SplitBrainResolver::isAlone).thenComparing(OLDEST_FIRST);

    private SplitBrainResolver() {}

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
     * Whether this node must stop. It does so at the first meeting with a member of an older cluster, although that cluster has no leader yet:
     * each message that it acknowledged from then on would be lost to the clients when the older cluster is back.
     *
     * <p>A cluster of several members that was restored, or is no longer new, has replaced the older one. A forgotten node of that one does
     * not stop it.
     */
    static boolean givesWay(NodeReport own, NodeReport other, Instant now) {
        if (!areApart(own, other) || PRECEDENCE.compare(own, other) < 0) {
            return false;
        }
        boolean isReplacement = !isAlone(own) && (KnownCluster.isRestored(own.getGroupId()) || !isNew(own, now));
        return !other.getLeader().isEmpty()
                || (other.getEstablished() && OLDEST_FIRST.compare(other, own) < 0 && !isReplacement);
    }

    private static boolean isNew(NodeReport report, Instant now) {
        return KnownCluster.foundedAt(report.getGroupId()).isAfter(now.minus(NEW_CLUSTER_AGE_MAX));
    }

    private static boolean isAlone(NodeReport report) {
        return report.getMembersCount() == 1;
    }

    /** Records that this node has given way to the cluster of another one. */
    static void mark(Path directory, NodeReport other) throws IOException {
        AtomicFileWriter.replace(directory.resolve(MARK), DiscoveredNodes.nameOf(other) + "\n");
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
