package io.stanchion.raftsm.model;

import static java.util.Objects.requireNonNull;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the runs that have messages of a filter, in either direction. It is the planner for all searches by subject. The stream must not change meanwhile.
 *
 * <p>There are two plans. A scan reads the runs in order, and skips the {@link Zone zones} without matches; that suits {@code orders.*.paid}. Postings
 * lead straight to the runs, but first all subjects of the filter must be read; that suits {@code orders.17.>}. Their number is unknown, so the search
 * begins with a scan. At the first run without a match, it tries to read the subjects with the work for 256 rows. Each time the scan has wasted four times
 * as much, it tries again with that amount. So the search costs a small multiple of the better plan, and is the same on all replicas.
 */
final class RunSearch {
    private static final int PLANNING_GROWTH = 4;

    /** Bounds the memory for the postings: 16 000 subjects, or 8 MB of long ones. */
    private static final long PLANNING_MAX = 64 * SubjectScan.PROBE;

    /** A zone that is known to have this many subjects of the filter is scanned: its matches are worth it, and postings would be too many. */
    private static final int DENSE_SUBJECTS_MIN = 128;

    private static final int READ_AHEAD_RUNS_MAX = 256;

    private final StreamContent content;
    private final SubjectFilter filter;
    private final Order order;
    private final WorkBudget work;
    private final long first;
    private final long last;

    /** The sequences that are not examined yet. */
    private long from;

    private long to;

    /** Null while the search scans. */
    private @Nullable PostingUnion postings;

    private final Queue<RunManifest> readAhead = new ArrayDeque<>();
    private int scannedSinceSkip;

    /** The work for the runs and zones without matches, and the limit of the next attempt to read the subjects. */
    private long wasted;

    private long planning;

    /** The run that was examined last. */
    private @Nullable RunManifest run;

    private SequenceRanges matches = SequenceRanges.EMPTY;

    /** See {@link #offerZones}. */
    private @Nullable Predicate<MatchCount> takesZone;

    private @Nullable Zone zone;
    private MatchCount inZone = MatchCount.ZERO;

    /** Searches {@code first..last}. */
    RunSearch(StreamContent content, SubjectFilter filter, long first, long last, Order order, WorkBudget work) {
        this.content = content;
        this.filter = content.simplify(filter);
        this.order = order;
        this.work = work;
        this.first = Math.max(first, content.first);
        this.last = Math.min(last, content.last);
        from = this.first;
        to = this.last;
        planning = SubjectScan.probeFor(this.filter);
    }

    /** For a caller that only counts. It gets the count of each whole zone that knows it exactly, and returns whether to skip the runs of that zone. */
    void offerZones(Predicate<MatchCount> taker) {
        takesZone = taker;
    }

    /** Moves to the next run with matches. Returns false at the end, or if the work has run out. A search examines at least one run. */
    boolean next() {
        while (!isFinished() && (run == null || work.isLeft())) {
            work.checkInterrupted();
            long workBefore = work.left();
            RunManifest next = nextCandidate();
            if (next == null) {
                skip(first, last);
            } else if (isTakenWithZone(next)) {
                skipZone();
            } else if (examine(next)) {
                return true;
            } else if (postings == null && !isFinished() && work.isLeft()) {
                if (inZone().messages() == 0) {
                    skipZone();
                }
                wasted += workBefore - work.left();
                plan();
            }
        }
        return false;
    }

    /** The present run. It must not be changed. */
    RunManifest run() {
        return requireNonNull(run);
    }

    /** The matches in the present run. */
    SequenceRanges matches() {
        return matches;
    }

    boolean isFinished() {
        return from > to;
    }

    /** The next sequence to examine. Another search can continue there. */
    long position() {
        return order == Order.ASCENDING ? from : to;
    }

    /** The matches in the whole zone of the present run. */
    MatchCount inZone() {
        if (zone == null || !zone.hasRun(run().first())) {
            zone = content.zone(run().first());
            inZone = zone.matching(filter);
            work.spend(zone.readingCost());
        }
        return inZone;
    }

    private boolean isTakenWithZone(RunManifest next) {
        if (takesZone == null || (zone != null && zone.hasRun(next.first()))) {
            return false;
        }
        run = next;
        MatchCount count = inZone();
        Zone entered = requireNonNull(zone);
        boolean isInside = Math.max(entered.first, content.first) >= first && entered.last <= last;
        // A zone without matches counts as waste, which may lead to postings.
        return isInside && count.isExact() && count.messages() > 0 && takesZone.test(count);
    }

    /** Passes the rest of the zone that {@link #inZone} has counted. */
    void skipZone() {
        Zone present = requireNonNull(zone);
        skip(present.first, present.last);
        readAhead.clear();
        scannedSinceSkip = 0;
    }

    private void skip(long start, long end) {
        if (order == Order.ASCENDING) {
            from = Math.min(end, last) + 1;
        } else {
            to = Math.max(start, first) - 1;
        }
    }

    private boolean examine(RunManifest next) {
        work.spendOnRun(next, order);
        run = next;
        matches = next.messages().ranges(filter, from, to);
        skip(next.first(), next.last());
        return matches.ranges() > 0;
    }

    private @Nullable RunManifest nextCandidate() {
        if (run == null) {
            return order == Order.ASCENDING ? content.runFrom(from) : content.runUpTo(to);
        } else if (postings != null) {
            long next = postings.next(position(), work);
            return next < content.firstRun || next > to ? null : content.run(next);
        }
        if (readAhead.isEmpty()) {
            // A run of 4 096 messages takes 24 KB, so long runs are read ahead less.
            int runs = Math.min(1 + scannedSinceSkip, Math.min(READ_AHEAD_RUNS_MAX, 1 + Zone.SEQUENCES / run.length()));
            readAhead.addAll(content.runs(order == Order.ASCENDING ? from : content.firstRun, to, order, runs));
        }
        scannedSinceSkip = Math.min(READ_AHEAD_RUNS_MAX, scannedSinceSkip + 1);
        return readAhead.poll();
    }

    private void plan() {
        boolean isDue = planning == SubjectScan.probeFor(filter) || wasted >= planning;
        boolean isRestLong = to - from > planning / WorkBudget.ROW;
        boolean isDense = inZone.isExact() && inZone.latest() >= DENSE_SUBJECTS_MIN;
        if (!isDue || !isRestLong || isDense || filter.isAll() || planning > Math.min(PLANNING_MAX, work.left())) {
            return;
        }
        PostingUnion union = new PostingUnion(content.postings, order);
        boolean hasAllSubjects = work.attempt(
                planning,
                part -> new SubjectScan(content, filter).visit(part, subject -> {
                    part.spend(
                            (subject.subject.size() + 2L * subject.runs.size()) / WorkBudget.STORED_BYTES_PER_MESSAGE);
                    union.add(subject, position(), part);
                }));
        postings = hasAllSubjects ? union : null;
        planning *= PLANNING_GROWTH;
    }
}
