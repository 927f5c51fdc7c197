package io.stanchion.raftsm.tier;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.command.Offload;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.limits.TierPolicy;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ClockSteps;
import io.stanchion.raftsm.store.ObjectPacker;
import io.stanchion.raftsm.store.TierReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Moves old messages to object storage, for one term. Each pass begins at the applied state. Accounts are served round-robin, and so are the
 * channels of an account, even across a failed upload. Owned by one thread.
 */
public final class Offloader {
    /** How many objects are uploaded at once. */
    static final int UPLOADS_MAX = 6;

    /**
     * The most that a channel moves at a time. The turn of an account ends with the channel that brings its sum to this many full objects. A pass
     * may be one turn, and ends by waiting for all its uploads, so this must be much more than {@link #UPLOADS_MAX} to keep them busy.
     */
    private static final int TURN_OBJECTS = 64;

    /** A turn also ends after this many channels, because small objects take time too. */
    private static final int TURN_CHANNELS = 1_024;

    private static final int CHANNELS_PER_QUERY = 256;

    /** Messages may stay this much longer than their age limit, so that a slow channel does not write an object for each. */
    private static final long GATHER_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    private final TierContext context;
    private final TierReader store;
    private final long term;
    private final ObjectUploads uploads;

    /** By account, the ID of the channel that was served last. */
    private final Map<String, Long> lastChannels = new HashMap<>();

    private String lastAccount = QualifiedName.HOME;

    /** By channel ID, the time before which the age of its messages needs no check. */
    private Map<Long, Long> nextAgeChecks = Map.of();

    /** The oldest runs move until they have {@code bytesMin} and the next is newer than {@code untilNanos}, or until they have {@code bytesMax}. */
    private record Goal(long bytesMin, long untilNanos, long bytesMax, int messageOverheadBytes) {
        static final Goal ALL = new Goal(0, Long.MAX_VALUE, Long.MAX_VALUE, 0);

        boolean includes(PutRun run, long movedBytes) {
            return movedBytes < bytesMax && (movedBytes < bytesMin || run.timestampNanos() <= untilNanos);
        }
    }

    private record Candidate(Tiers.LocalPart part, TierPolicy.Local limits) {
        String account() {
            return QualifiedName.accountOf(part.name());
        }
    }

    /** @param uploaders starts each blocking upload at once */
    public Offloader(TierContext context, TierReader store, long term, Executor uploaders) {
        this.context = context;
        this.store = store;
        this.term = term;
        uploads = new ObjectUploads(context, store, term, uploaders);
    }

    public long term() {
        return term;
    }

    /**
     * Gives each account a turn, and blocks meanwhile. Returns whether there is a backlog, so that the next pass should follow at
     * once. Otherwise the caller pauses: a channel at its limit would write an object for every few messages.
     */
    public boolean runPass() throws IOException, InterruptedException {
        try {
            List<Candidate> candidates = candidates();
            long shareBytes = shareBytes(candidates);
            Map<Long, Long> ageChecks = ageChecksOf(candidates);
            Map<String, List<Candidate>> byAccount =
                    candidates.stream().collect(groupingBy(Candidate::account, TreeMap::new, toList()));
            lastChannels.keySet().retainAll(byAccount.keySet());
            boolean hasBacklog = false;
            for (String account : rotated(byAccount.keySet(), each -> each.compareTo(lastAccount) <= 0)) {
                hasBacklog |= takeTurn(account, byAccount.getOrDefault(account, List.of()), shareBytes, ageChecks);
            }
            boolean hasMoved = uploads.finish();
            nextAgeChecks = ageChecks;
            return hasMoved && hasBacklog;
        } finally {
            uploads.cancel();
        }
    }

    /** A copy, so that a failed pass postpones no check. */
    private Map<Long, Long> ageChecksOf(List<Candidate> candidates) {
        Map<Long, Long> copy = new HashMap<>();
        candidates.forEach(each -> copy.computeIfAbsent(each.part.channelId(), nextAgeChecks::get));
        return copy;
    }

    /** Moves those that were served to the end, and otherwise keeps the order. */
    private static <T> List<T> rotated(Collection<T> all, Predicate<T> wasServed) {
        return all.stream().sorted(comparing(wasServed::test)).toList();
    }

    private List<Candidate> candidates() {
        TierPolicy policy = context.policy();
        List<Candidate> found = new ArrayList<>();
        List<Tiers.LocalPart> page = partsAfter(0);
        while (!page.isEmpty()) {
            for (Tiers.LocalPart part : page) {
                StreamConfig stream = part.stream();
                found.add(new Candidate(
                        part, stream == null ? policy.ofChannel(part.name()) : policy.ofStream(part.name(), stream)));
            }
            page = partsAfter(page.get(page.size() - 1).channelId());
        }
        return found;
    }

    private boolean sharesTotal(Candidate candidate) {
        return candidate.limits.bytes() > 0
                && candidate.limits.bytes() <= context.policy().defaults().bytes();
    }

    /** The most that each channel may keep within the total (max-min fairness). For 1, 6 and 9 GB and a total of 7 GB, that is 3 GB. */
    private long shareBytes(List<Candidate> candidates) {
        long[] sizes = candidates.stream()
                .filter(this::sharesTotal)
                .mapToLong(each -> Math.min(each.part.bytes(), each.limits.bytes()))
                .sorted()
                .toArray();
        long leftBytes = context.policy().defaults().bytes();
        for (int i = 0; i < sizes.length; i++) {
            long share = leftBytes / (sizes.length - i);
            if (sizes[i] > share) {
                return Math.max(1, share);
            }
            leftBytes -= sizes[i];
        }
        return Long.MAX_VALUE;
    }

    private List<Tiers.LocalPart> partsAfter(long channelId) {
        return store.query(tiers -> tiers.localPartsAfter(channelId, CHANNELS_PER_QUERY));
    }

    /** Returns whether the turn was used up, so that more may be due. */
    private boolean takeTurn(String account, List<Candidate> channels, long shareBytes, Map<Long, Long> ageChecks)
            throws IOException, InterruptedException {
        long lastId = lastChannels.getOrDefault(account, 0L);
        long leftBytes = turnBytes();
        for (Candidate each : rotated(channels, channel -> channel.part.channelId() <= lastId)) {
            Goal goal = goalOf(each, shareBytes, ageChecks);
            if (goal == null) {
                continue;
            }
            long id = each.part.channelId();
            lastAccount = account;
            lastChannels.put(account, id);
            long movedBytes = move(id, goal);
            if (movedBytes >= goal.bytesMax) {
                ageChecks.remove(id);
            }
            leftBytes -= Math.max(movedBytes, turnBytes() / TURN_CHANNELS);
            if (leftBytes <= 0) {
                return true;
            }
        }
        return false;
    }

    private long turnBytes() {
        return (long) TURN_OBJECTS * context.policy().objectBytes();
    }

    /** Null if nothing is due. */
    private @Nullable Goal goalOf(Candidate candidate, long shareBytes, Map<Long, Long> ageChecks) {
        Tiers.LocalPart part = candidate.part;
        if (part.bytes() == 0) {
            return null;
        }
        TierPolicy.Local limits = candidate.limits;
        long id = part.channelId();
        long untilNanos = limits.ageNanos() == 0 ? Long.MIN_VALUE : checkAge(id, limits.ageNanos(), ageChecks);
        long limitBytes = sharesTotal(candidate) ? Math.min(limits.bytes(), shareBytes) : limits.bytes();
        long bytesMin = limitBytes > 0 && part.bytes() > limitBytes ? excessBytes(id, limitBytes) : 0;
        return bytesMin > 0 || untilNanos != Long.MIN_VALUE
                ? new Goal(bytesMin, untilNanos, turnBytes(), part.messageOverheadBytes())
                : null;
    }

    /** Rounded up to whole objects, as long as half of the limit stays. Reads the size again: the channel may have been purged during the pass. */
    private long excessBytes(long channelId, long limitBytes) {
        long bytes = store.query(tiers -> tiers.localPartsAfter(channelId - 1, 1)).stream()
                .filter(part -> part.channelId() == channelId)
                .mapToLong(Tiers.LocalPart::bytes)
                .sum();
        if (bytes <= limitBytes) {
            return 0;
        }
        long objectBytes = context.policy().objectBytes();
        return Math.min(((bytes - limitBytes) / objectBytes + 1) * objectBytes, bytes - limitBytes / 2);
    }

    /** Returns the time up to which messages move now; {@code Long.MIN_VALUE} if none is due. Notes the time of the next check. */
    private long checkAge(long channelId, long ageNanos, Map<Long, Long> ageChecks) {
        long now = context.clockNanos().getAsLong();
        if (ageChecks.getOrDefault(channelId, now) > now) {
            return Long.MIN_VALUE;
        }
        long gatherNanos = Math.min(ageNanos, GATHER_NANOS_MAX);
        long untilNanos = now - ageNanos;
        long oldest = store.timestampNanos(channelId, firstLocal(channelId)).orElse(now);
        if (oldest > now + ClockSteps.SKEW_NANOS_MAX) {
            return Long.MAX_VALUE; // a wrong timestamp must not keep all later messages on the disk
        }
        boolean isDue = oldest <= untilNanos - gatherNanos;
        ageChecks.put(channelId, now + gatherNanos - (isDue || oldest > untilNanos ? 0 : untilNanos - oldest));
        return isDue ? untilNanos : Long.MIN_VALUE;
    }

    private long firstLocal(long channelId) {
        return store.query(tiers -> tiers.firstLocal(channelId));
    }

    /** Starts the uploads, and returns about the size of their messages. */
    private long move(long channelId, Goal goal) throws IOException, InterruptedException {
        ObjectPacker packer = store.newPacker(Offload.RUNS_MAX);
        long first = firstLocal(channelId);
        Deque<PutRun> page = new ArrayDeque<>(first == 0 ? List.of() : store.localRuns(channelId, first));
        long movedBytes = 0;
        while (!page.isEmpty() && goal.includes(page.element(), movedBytes)) {
            PutRun run = page.remove();
            LargeMessageReference large = run.count() == 1 && channelId < LargeMessageReference.DATA_ID_MIN
                    ? LargeMessageReference.tryParseRun(run.records())
                    : null;
            if (large != null) {
                move(large.dataId(), Goal.ALL);
                movedBytes += large.dataBytes();
            }
            movedBytes += packer.add(run) + (long) goal.messageOverheadBytes * run.count();
            if (packer.bytes() >= context.policy().objectBytes()) {
                uploads.start(packer);
            }
            if (page.isEmpty()) {
                page.addAll(store.localRuns(channelId, run.first() + run.count()));
            }
        }
        if (packer.bytes() > 0) {
            uploads.start(packer);
        }
        return movedBytes;
    }
}
