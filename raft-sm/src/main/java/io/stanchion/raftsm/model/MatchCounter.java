package io.stanchion.raftsm.model;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.List;

/**
 * Counts the messages of a filter exactly, from the cheapest source: the totals of the stream, a few subjects, the zones, many subjects, or the runs.
 *
 * @param filter is {@link StreamContent#simplify simplified}
 * @param work must not run out
 */
record MatchCounter(StreamContent content, SubjectFilter filter, WorkBudget work) {
    private static final int PAGE_ZONES = 64;

    /** The matches from this sequence on. For a consumer that has just begun, it is cheaper to subtract those before it. */
    long from(long sequence) {
        long start = Math.max(sequence, content.first);
        if (start > content.last) {
            return 0;
        } else if (filter.isAll() && content.holes() == 0) {
            return content.last - start + 1;
        }
        long total = start - content.first <= content.last - start ? total() : WorkBudget.UNFINISHED;
        return total == WorkBudget.UNFINISHED
                ? between(start, content.last)
                : total - between(content.first, start - 1);
    }

    /** {@link WorkBudget#UNFINISHED} if reading the runs is cheaper. */
    private long total() {
        long total = filter.isAll() ? content.messages : sumOfSubjects(probe());
        if (total != WorkBudget.UNFINISHED) {
            return total;
        }
        MatchCount inZones = sumOfZones();
        return inZones.isExact() ? inZones.messages() : sumOfSubjects(inZones.undecided() * 2 * WorkBudget.SCANNED_ROW);
    }

    /** The work that is worth spending on the subjects before {@link #sumOfZones}. */
    long probe() {
        return SubjectScan.probeFor(filter) + content.messages / Zone.SEQUENCES * WorkBudget.SCANNED_ROW;
    }

    private long sumOfSubjects(long workMax) {
        long[] sum = {0};
        boolean isComplete = work.attempt(
                workMax,
                part -> new SubjectScan(content, filter).visit(part, subject -> {
                    sum[0] += subject.messages;
                    if (content.purged.isAnyOf(subject)) {
                        part.giveUp();
                    }
                }));
        return isComplete ? sum[0] : WorkBudget.UNFINISHED;
    }

    MatchCount sumOfZones() {
        if (filter.isAll()) {
            return new MatchCount(content.messages, content.subjects, 0);
        }
        MatchCount sum = MatchCount.ZERO;
        IndexKey from = Zone.key(content.space, content.firstRun);
        while (true) {
            work.checkInterrupted();
            List<Zone> page = content.index.scan(
                    content.space, from, Zone.endKey(content.space), Order.ASCENDING, PAGE_ZONES, Zone::new);
            for (Zone zone : page) {
                sum = sum.plus(zone.matching(filter));
            }
            if (page.size() < PAGE_ZONES) {
                return sum;
            }
            from = Zone.key(content.space, page.get(PAGE_ZONES - 1).first).successor();
        }
    }

    private long between(long first, long last) {
        long[] count = {0};
        RunSearch search = new RunSearch(content, filter, first, last, Order.ASCENDING, work);
        search.offerZones(inZone -> {
            count[0] += inZone.messages();
            return true;
        });
        while (search.next()) {
            count[0] += search.matches().size();
        }
        return count[0];
    }
}
