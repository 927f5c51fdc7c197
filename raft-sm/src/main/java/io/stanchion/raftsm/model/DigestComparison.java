package io.stanchion.raftsm.model;

import io.stanchion.raftsm.model.ReplicaEvent.DigestReported;
import io.stanchion.raftsm.model.ReplicaEvent.DigestTaken;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.model.row.DirtyRows;
import java.util.ArrayList;
import java.util.List;

/**
 * This replica's part in comparing the replicas. A log entry asks all replicas for a digest of their state at that entry, and each reports
 * its digest in another entry. The nodes draw the conclusions. Owned by the apply thread.
 */
public final class DigestComparison {
    private final DirtyRows changeLog;
    private final MachineHeader header;
    private final Channels channels;
    private final Streams streams;
    private List<ReplicaEvent> observations = List.of();
    private long lastRound;
    private long changes;

    DigestComparison(DirtyRows changeLog, MachineHeader header, Channels channels, Streams streams) {
        this.changeLog = changeLog;
        this.header = header;
        this.channels = channels;
        this.streams = streams;
    }

    /**
     * Takes the digest for a comparison at this entry. A replica whose code computes another version of the digest does not take part until
     * an entry starts new chains, because its chains differ from those of the others.
     */
    public void takeDigest(long index, int version, List<String> members, boolean begin) {
        if (version != Digest.VERSION) {
            beginChains(0);
            return;
        }
        if (begin) {
            beginChains(index);
        }
        // Only the first comparison of an entry counts: a second digest may differ, and reports name only the entry.
        if (index != lastRound) {
            lastRound = index;
            observe(new DigestTaken(index, members, digest(), changes));
        }
    }

    private void beginChains(long index) {
        if (header.digestsSince != index) {
            header.digestsSince = index;
            header.changed();
            channels.all().forEach(channel -> channel.messages().beginChain());
            streams.stored().forEach(stream -> stream.channel().messages().beginChain());
        }
    }

    public void report(long round, String nodeId, Digest digest) {
        observe(new DigestReported(round, nodeId, digest));
    }

    private void observe(ReplicaEvent replicaEvent) {
        if (observations.isEmpty()) {
            observations = new ArrayList<>(2);
        }
        observations.add(replicaEvent);
    }

    /** Removes and returns the observations since the last call, in order. */
    public List<ReplicaEvent> drain() {
        List<ReplicaEvent> drained = observations;
        observations = List.of();
        return drained;
    }

    /** A command that may change the state was applied. */
    public void changed() {
        changes++;
    }

    /** Number of changes since this replica was opened. While it does not grow, there is nothing new to compare. */
    public long changes() {
        return changes;
    }

    /** The digest of the present state. */
    public Digest digest() {
        changeLog.count();
        return new Digest(
                Digest.VERSION, header.digestsSince, changeLog.digest().tables());
    }
}
