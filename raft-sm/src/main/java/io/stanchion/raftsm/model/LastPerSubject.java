package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Selects the last message of each subject of a filter. The rows of the subjects name these messages, but not in order, so all must be read before the
 * first message is known. A large bucket is therefore read by its runs, and counted by its zones.
 *
 * @param filter is {@link StreamContent#simplify simplified}
 * @param work must not run out
 */
record LastPerSubject(StreamContent content, SubjectFilter filter, WorkBudget work) {
    /** A list from the runs ends with this many messages, or with the work for 16 384 rows. */
    private static final int STEP_MESSAGES = 1 << 16;

    private static final long STEP_WORK = 16_384L * WorkBudget.ROW;

    void select(Selection selection) {
        MatchCounter counter = new MatchCounter(content, filter, work);
        if (trySubjects(counter.probe(), selection)) {
            return;
        }
        MatchCount all = counter.sumOfZones();
        // With a history of 10, the runs take 10 lookups for each result. Then the subjects are better up to 10 steps.
        boolean hasHistory = all.messages() > all.latest()
                && all.latest() / STEP_MESSAGES < all.messages() / Math.max(1, all.latest());
        // Each step counts the undecided zones again.
        long workOfRuns = (all.undecided() + (hasHistory ? all.messages() : 0)) * WorkBudget.ROW;
        if (!trySubjects(workOfRuns, selection)) {
            long until = list(selection);
            selection.endList(until, count(Math.max(until + 1, selection.countedFrom), selection.last));
        }
    }

    private boolean trySubjects(long workMax, Selection selection) {
        boolean isComplete = work.attempt(
                workMax, part -> new SubjectScan(content, filter).visit(part, subject -> selection.add(subject.last)));
        if (!isComplete) {
            selection.clear();
        }
        return isComplete;
    }

    /** Returns the last sequence that was examined. */
    private long list(Selection selection) {
        RunSearch search = new RunSearch(content, filter, selection.first, selection.last, Order.ASCENDING, work);
        long workEnd = work.left() - STEP_WORK;
        int listed = 0;
        while ((listed == 0 || (listed < STEP_MESSAGES && work.left() > workEnd)) && search.next()) {
            listed += visitLatest(search, selection::add);
        }
        return search.isFinished() ? selection.last : search.position() - 1;
    }

    private long count(long first, long last) {
        if (filter.isAll() && content.holes() == 0 && content.messages == content.subjects) {
            return Math.max(0, Math.min(last, content.last) - Math.max(first, content.first) + 1);
        }
        long[] count = {0};
        RunSearch search = new RunSearch(content, filter, first, last, Order.ASCENDING, work);
        search.offerZones(inZone -> {
            count[0] += inZone.latest();
            return true;
        });
        while (search.next()) {
            count[0] += visitLatest(search, sequence -> {});
        }
        return count[0];
    }

    /** Passes on those matches of the present run that are the last messages of their subjects, and returns their number. */
    private int visitLatest(RunSearch search, LongConsumer visitor) {
        MatchCount inZone = search.inZone();
        if (inZone.latest() == 0) {
            search.skipZone();
            return 0;
        }
        int found = 0;
        SequenceRanges matches = search.matches();
        for (int i = 0; i < matches.ranges(); i++) {
            for (long sequence = matches.first(i); sequence <= matches.last(i); sequence++) {
                if (inZone.latest() == inZone.messages() || isLatest(search.run(), sequence)) {
                    visitor.accept(sequence);
                    found++;
                }
            }
        }
        return found;
    }

    private boolean isLatest(RunManifest run, long sequence) {
        if (!run.isLastOfItsSubject(sequence)) {
            return false;
        }
        work.spend(WorkBudget.ROW);
        ByteString subject = run.subjectAt(sequence);
        return Objects.requireNonNull(content.subject(subject)).last == sequence;
    }
}
