package io.stanchion.node.cluster;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.proto.peer.Watermark;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Remembers what the other nodes have reported: term, committed index, and whether their disk is short of space. Most of it is kept in
 * memory and lost when this process ends. The incarnation, a number that grows with each start of a node, is kept on disk. Thread-safe.
 */
public final class PeerWatermarks {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final DataDirectory data;
    private final Map<Owner, Watermark> kept = new ConcurrentHashMap<>();
    private final Map<String, Space> spaces = new ConcurrentHashMap<>();

    private record Space(boolean isShort, long nanos) {}

    private record Owner(String nodeId, String directoryId) {}

    public PeerWatermarks(DataDirectory data) {
        this.data = data;
    }

    /**
     * Stores the report of a node. An empty report is only a query.
     *
     * @return the former report; an empty one if there was none
     */
    public Watermark exchange(String nodeId, String directoryId, Watermark reported) throws DataDirectoryException {
        long heardOf = data.recordPeerIncarnation(nodeId, reported.getIncarnation());
        Owner owner = new Owner(nodeId, directoryId);
        Watermark before = kept.getOrDefault(owner, Watermark.getDefaultInstance());
        if (reported.getIncarnation() > 0) {
            kept.merge(owner, reported, PeerWatermarks::later);
            spaces.put(nodeId, new Space(reported.getDiskLow(), System.nanoTime()));
        }
        return heardOf <= before.getIncarnation()
                ? before
                : before.toBuilder().setIncarnation(heardOf).build();
    }

    /** Whether the node has reported within ten seconds that its disk is nearly full. */
    public boolean isShort(String nodeId) {
        Space space = spaces.get(nodeId);
        return space != null && space.isShort && isFresh(space);
    }

    /** Whether the node has reported within ten seconds that its disk has free space. */
    public boolean hasFreeSpace(String nodeId) {
        Space space = spaces.get(nodeId);
        return space != null && !space.isShort && isFresh(space);
    }

    private static boolean isFresh(Space space) {
        return System.nanoTime() - space.nanos < FRESH_NANOS;
    }

    /** The later of two reports. A node whose log was deleted starts again with low values, so the age of the log counts first. */
    private static Watermark later(Watermark kept, Watermark reported) {
        if (reported.getLogSince() > kept.getLogSince()) {
            return reported;
        } else if (reported.getLogSince() < kept.getLogSince()) {
            return kept;
        }
        return Watermark.newBuilder()
                .setLogSince(reported.getLogSince())
                .setIncarnation(Math.max(kept.getIncarnation(), reported.getIncarnation()))
                .setTerm(Math.max(kept.getTerm(), reported.getTerm()))
                .setIndex(Math.max(kept.getIndex(), reported.getIndex()))
                .build();
    }
}
