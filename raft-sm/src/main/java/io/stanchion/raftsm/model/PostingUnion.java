package io.stanchion.raftsm.model;

import io.stanchion.raftsm.model.row.IndexStore.Order;
import io.stanchion.raftsm.model.row.SequenceList;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** Merges the {@link PostingLists} of some subjects into one series of runs. The stream must not change meanwhile. */
final class PostingUnion {
    private final PostingLists postings;
    private final boolean isAscending;
    private final Queue<Head> heads;

    /** The next run of a subject, and the part of its postings that has this run. */
    private record Head(SubjectRow subject, SequenceList page, long run) {}

    PostingUnion(PostingLists postings, Order order) {
        this.postings = postings;
        isAscending = order == Order.ASCENDING;
        Comparator<Head> byRun = Comparator.comparingLong(Head::run);
        heads = new PriorityQueue<>(isAscending ? byRun : byRun.reversed());
    }

    /** Adds the runs of a subject that begin at this sequence or beyond it. */
    void add(SubjectRow subject, long from, WorkBudget work) {
        work.spend(subject.firstPage == 0 ? 0 : WorkBudget.ROW);
        tryAdd(
                subject,
                isAscending ? postings.pageWithCeiling(subject, from) : postings.pageWithFloor(subject, from),
                from);
    }

    private boolean tryAdd(SubjectRow subject, SequenceList page, long from) {
        long run = isAscending ? page.ceiling(from) : page.floor(from);
        return run != 0 && heads.add(new Head(subject, page, run));
    }

    /** The nearest run that begins at this sequence or beyond it; 0 if there is none. The sequence must not move back. */
    long next(long from, WorkBudget work) {
        for (Head head = heads.peek(); head != null; head = heads.peek()) {
            if (isAscending ? head.run >= from : head.run <= from) {
                return head.run;
            }
            heads.remove();
            if (!tryAdd(head.subject, head.page, from)) {
                add(head.subject, from, work);
            }
        }
        return 0;
    }
}
