package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

/** Reads the state and the local runs for the leader's work on tiered storage. Thread-safe. */
public final class TierReader {
    private static final long PAGE_BYTES = 1 << 20;

    private final MachineState machine;
    private final Lock changing;
    private final Database database;
    private final RunStore runs;

    TierReader(MachineState machine, Lock changing, Database database, RunStore runs) {
        this.machine = machine;
        this.changing = changing;
        this.database = database;
        this.runs = runs;
    }

    /** Runs a short query, and blocks apply meanwhile. */
    public <T> T query(Function<Tiers, T> query) {
        changing.lock();
        try {
            return query.apply(new Tiers(machine));
        } finally {
            machine.changeLog().index().commit(); // shrinks the cache
            changing.unlock();
        }
    }

    /** The time of a stored message. Reads no payload. */
    public OptionalLong timestampNanos(long channelId, long sequence) {
        Run run = runs.runAt(channelId, sequence);
        return run == null ? OptionalLong.empty() : OptionalLong.of(run.timestampNanos());
    }

    /**
     * The next local runs, with no stored message left out. May be empty if the store has changed meanwhile. Bypasses the cache of readers.
     *
     * @throws CorruptMessageException if this node has lost a run; the other nodes must not drop their copies then
     */
    public List<PutRun> localRuns(long channelId, long from) {
        PutRun recent = runs.recentAt(channelId, from);
        if (recent != null) {
            return List.of(recent);
        }
        List<PutRun> page = writtenRuns(channelId, from);
        long next = from;
        for (PutRun run : page) {
            long expected = next;
            if (run.first() > expected && query(tiers -> tiers.hasMessages(channelId, expected, run.first() - 1))) {
                throw new CorruptMessageException(
                        "messages before " + RunValue.describeLocation(channelId, run.first()) + " are missing");
            }
            next = run.first() + run.count();
        }
        return page;
    }

    private List<PutRun> writtenRuns(long channelId, long from) {
        List<PutRun> page = new ArrayList<>();
        long bytes = 0;
        Lock open = database.use();
        try (RunCursor cursor = database.consistentCursor(channelId, 0)) {
            for (boolean more = cursor.seek(from);
                    more && bytes < PAGE_BYTES && cursor.offloaded() == null;
                    more = cursor.next()) {
                PutRun run = cursor.read();
                if (run == null) {
                    throw new CorruptMessageException(
                            RunValue.describeLocation(channelId, cursor.run().first()) + " has no blob");
                }
                page.add(run);
                bytes += StoredChannel.bytesOf(run);
            }
            return page;
        } finally {
            open.unlock();
        }
    }

    /** @param blockRunsMax a block ends with this many runs */
    public ObjectPacker newPacker(int blockRunsMax) {
        return new ObjectPacker(database.codec(), blockRunsMax);
    }
}
