package io.stanchion.raftsm.model;

import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import io.stanchion.raftsm.model.row.SequenceList;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * For each subject, the runs that hold its messages, by their first sequences. The newest are in the {@link SubjectRow}, so a key of a bucket
 * needs no other row. Older ones are in pages, whose keys have an upper bound of their runs.
 */
final class PostingLists {
    private static final char KIND = 'p';
    private static final int PAGE_RUNS = 64;

    private final StreamRowCache index;
    private final IndexSpace space;

    /** Never empty. */
    private static final class Page extends IndexRow {
        private final long bound;
        private final SequenceList runs;

        private Page(IndexSpace space, IndexKey key, long bound, SequenceList runs) {
            super(space, key);
            this.bound = bound;
            this.runs = runs;
        }

        private Page(IndexSpace space, IndexKey key, IndexRowReader value) {
            this(space, key, value.number(), new SequenceList(value));
        }

        @Override
        protected void encode(IndexRowWriter value) {
            value.number(bound);
            runs.encode(value);
        }

        @Override
        protected int heapBytes() {
            return 16 + runs.heapBytes();
        }
    }

    PostingLists(StreamRowCache index, IndexSpace space) {
        this.index = index;
        this.space = space;
    }

    /** The oldest run of a subject. */
    long first(SubjectRow subject) {
        return pageWithCeiling(subject, 0).first();
    }

    /** The postings that have the first run from this sequence on, if there is such a run. */
    SequenceList pageWithCeiling(SubjectRow subject, long from) {
        Page page = from < subject.runs.first() ? pageFrom(subject, from) : null;
        if (page != null && page.runs.last() < from) {
            page = pageFrom(subject, page.bound + 1);
        }
        return page == null ? subject.runs : page.runs;
    }

    /** The postings that have the last run up to this sequence, if there is such a run. */
    SequenceList pageWithFloor(SubjectRow subject, long to) {
        if (subject.firstPage == 0 || to >= subject.runs.first()) {
            return subject.runs;
        }
        Page page = pageFrom(subject, to);
        if (page == null || page.runs.first() > to) {
            page = index.first(space, key(subject, subject.firstPage), key(subject, to), Order.DESCENDING, Page::new);
        }
        return page == null ? subject.runs : page.runs;
    }

    /** Adds a run after all others. The caller reports the change of the subject's row. */
    void add(SubjectRow subject, long run) {
        if (subject.runs.size() == 2 * PAGE_RUNS) {
            SequenceList oldest = subject.runs.removeFirst(PAGE_RUNS);
            long bound = oldest.last();
            index.add(new Page(space, key(subject, bound), bound, oldest));
            subject.firstPage = subject.firstPage == 0 ? bound : subject.firstPage;
        }
        subject.runs.add(run);
    }

    /** Removes a run of a subject that has others. The caller reports the change of the subject's row. */
    void remove(SubjectRow subject, long run) {
        if (run >= subject.runs.first()) {
            subject.runs.remove(run);
            if (subject.runs.size() == 0) {
                Page newest = Objects.requireNonNull(
                        index.first(space, key(subject, subject.firstPage), end(subject), Order.DESCENDING, Page::new));
                subject.runs = newest.runs;
                removePage(subject, newest);
            }
            return;
        }
        Page page = Objects.requireNonNull(pageFrom(subject, run));
        page.runs.remove(run);
        index.changed(page);
        if (page.runs.size() == 0) {
            removePage(subject, page);
        }
    }

    private void removePage(SubjectRow subject, Page page) {
        index.remove(page);
        if (page.bound == subject.firstPage) {
            Page next = pageFrom(subject, page.bound + 1);
            subject.firstPage = next == null ? 0 : next.bound;
        }
    }

    /** The first page with this bound or a higher one. */
    private @Nullable Page pageFrom(SubjectRow subject, long bound) {
        if (subject.firstPage == 0) {
            return null;
        }
        return bound <= subject.firstPage
                ? index.get(space, key(subject, subject.firstPage), Page::new)
                : index.first(space, key(subject, bound), end(subject), Order.ASCENDING, Page::new);
    }

    private IndexKey key(SubjectRow subject, long bound) {
        return IndexKey.of(space, KIND, subject.id, bound);
    }

    private IndexKey end(SubjectRow subject) {
        return key(subject, Long.MAX_VALUE);
    }
}
