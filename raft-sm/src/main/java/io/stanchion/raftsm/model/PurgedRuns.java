package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The runs that a purge has dropped with their {@link Zone zones}, and whose other rows are still in the index. They lie before the first message of the
 * stream. Until ticks have removed their messages one by one, these still have timers, and count in {@link SubjectRow#messages}.
 */
final class PurgedRuns {
    private final StreamContent content;

    /** No such run begins before this sequence; 0 if there are none. */
    long from;

    PurgedRuns(StreamContent content, long from) {
        this.content = content;
        this.from = from;
    }

    boolean isEmpty() {
        return from == 0;
    }

    /** Moves {@link #from} to the oldest run, and returns that run; null if none is left. */
    @Nullable
    RunManifest advance() {
        RunManifest oldest = isEmpty() ? null : findOldest();
        if (oldest == null || oldest.last() >= content.first) {
            from = 0;
            return null;
        }
        from = oldest.first();
        return oldest;
    }

    private @Nullable RunManifest findOldest() {
        return content.index.first(
                content.space,
                RunManifest.key(content.space, from),
                RunManifest.key(content.space, content.first),
                Order.ASCENDING,
                RunManifest::new);
    }

    /** Whether the row of a subject that has stored messages also counts purged ones. */
    boolean isAnyOf(SubjectRow subject) {
        return !isEmpty() && content.postings.first(subject) < content.firstRun;
    }

    /** The stored messages of a subject, but at most {@code max}; {@link WorkBudget#UNFINISHED} if the work runs out. Reads no purged run. */
    long countStored(SubjectRow subject, long max, WorkBudget work) {
        long zonesCost = (1 + (content.last - content.first) / Zone.SEQUENCES) * WorkBudget.ROW;
        if (max > work.left() / WorkBudget.ROW && zonesCost < work.left()) {
            work.spend(zonesCost);
            MatchCount inZones = new MatchCounter(content, SubjectFilter.literal(subject.subject), work).sumOfZones();
            if (inZones.isExact()) {
                return Math.min(max, inZones.messages());
            }
        }
        PostingUnion runs = new PostingUnion(content.postings, Order.ASCENDING);
        runs.add(subject, content.firstRun, work);
        long count = 0;
        for (long next = runs.next(content.firstRun, work);
                next != 0 && count < max;
                next = runs.next(next + 1, work)) {
            if (!work.isLeft()) {
                return WorkBudget.UNFINISHED;
            }
            work.spend(WorkBudget.ROW);
            count += content.run(next).countOf(subject.subject);
        }
        return Math.min(max, count);
    }

    /** The numbers of the stored messages of these subjects, in their order. Reads each purged run once at most. */
    Map<ByteString, Long> subtractFrom(List<SubjectRow> subjects, WorkBudget work) {
        Map<ByteString, Long> counts = new LinkedHashMap<>();
        PostingUnion runs = new PostingUnion(content.postings, Order.ASCENDING);
        for (SubjectRow subject : subjects) {
            counts.put(subject.subject, subject.messages);
            runs.add(subject, from, work);
        }
        for (long next = runs.next(from, work);
                next != 0 && next < content.firstRun;
                next = runs.next(next + 1, work)) {
            work.checkInterrupted();
            content.run(next)
                    .forEachSubject(
                            (subject, purged) -> counts.computeIfPresent(subject, (same, count) -> count - purged));
        }
        return counts;
    }
}
