package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.SubjectFilter.Pattern;
import io.stanchion.proto.Wildcards;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the subjects of a stream that match a filter. The rows of {@code orders.17.>} are adjacent. For {@code events.*.17}, a skip scan finds the
 * distinct tokens after {@code events}, if there are few, and then looks up one subject for each.
 *
 * <p>With encryption, the order of the rows differs between stores. The work of a complete scan does not, so apply may run it in an
 * {@link WorkBudget#attempt attempt}.
 */
record SubjectScan(StreamContent content, SubjectFilter filter) {
    /** Enough work for the subjects of one entity, and so little that any query can try it. */
    static final long PROBE = 256L * WorkBudget.SCANNED_ROW;

    private static final int PAGE_ROWS = 256;

    /** A skip scan gives up after this many tokens, or when it has cost an eighth of reading all subjects. */
    private static final int SEEKS_MAX = 4_096;

    private static final int SUBJECTS_PER_SEEK = 8 * WorkBudget.ROW / WorkBudget.SCANNED_ROW;

    private record Start(IndexKey key, boolean isLiteral) {}

    /** {@link #PROBE}, and the rows of a few more patterns. */
    static long probeFor(SubjectFilter filter) {
        return PROBE + Math.min(PROBE, (filter.patterns().size() - 1L) * WorkBudget.ROW);
    }

    /** Passes on each subject once, in a stable order. The rows must not be changed. Stops when the work runs out. */
    void visit(WorkBudget work, Consumer<SubjectRow> visitor) {
        visitWhile(IndexKey.startOf(content.space.id()), work, row -> {
            visitor.accept(row);
            return true;
        });
    }

    /** As {@link #visit}, from this key on, and as long as the visitor returns true. */
    void visitWhile(IndexKey from, WorkBudget work, Predicate<SubjectRow> visitor) {
        List<Start> starts = new ArrayList<>();
        for (Pattern pattern : narrow(filter.patterns(), work)) {
            starts.add(
                    pattern.isLiteral()
                            ? new Start(keyOf(pattern.text()), true)
                            : new Start(prefixKeyOf(pattern.prefix()), false));
        }
        starts.sort(Comparator.comparing(Start::key).thenComparing(Start::isLiteral));
        IndexKey unread = from;
        for (Start start : starts) {
            work.checkInterrupted();
            IndexKey end = start.isLiteral ? start.key.successor() : start.key.prefixEnd();
            if (end.compareTo(unread) <= 0 || !work.isLeft()) {
                continue;
            }
            work.spend(WorkBudget.ROW);
            if (start.isLiteral) {
                SubjectRow row = content.index.get(content.space, start.key, SubjectRow::new);
                if (row != null && content.hasMessages(row) && !visitor.test(row)) {
                    return;
                }
            } else if (!visitRange(start.key.compareTo(unread) < 0 ? unread : start.key, end, work, visitor)) {
                return;
            }
            unread = end;
        }
    }

    /** Returns whether it has reached the end. */
    private boolean visitRange(IndexKey start, IndexKey end, WorkBudget work, Predicate<SubjectRow> visitor) {
        IndexKey from = start;
        while (work.isLeft()) {
            int pageRows = (int) Math.min(PAGE_ROWS, 1 + work.left() / WorkBudget.SCANNED_ROW);
            List<SubjectRow> page = rows(from, end, pageRows);
            for (SubjectRow row : page) {
                work.checkInterrupted();
                work.spend(WorkBudget.SCANNED_ROW);
                work.spendOnStored(row.subject.size());
                if (content.hasMessages(row) && filter.matches(row.subject) && !visitor.test(row)) {
                    return false;
                }
            }
            if (page.size() < pageRows) {
                return true;
            }
            from = keyOf(page.get(pageRows - 1).subject).successor();
        }
        return false;
    }

    /** Replaces wildcards with the tokens that exist there, one level at a time. */
    private List<Pattern> narrow(List<Pattern> patterns, WorkBudget work) {
        if (patterns.stream().noneMatch(SubjectScan::canNarrow)) {
            return patterns;
        }
        List<Pattern> narrower = new ArrayList<>();
        long seeks = Math.min(SEEKS_MAX, content.subjects / SUBJECTS_PER_SEEK);
        boolean isComplete = work.attempt(
                Math.min(work.left() / 2, seeks * WorkBudget.ROW),
                part -> patterns.forEach(pattern -> expand(pattern, part, narrower)));
        return isComplete ? narrow(narrower, work) : patterns;
    }

    private static boolean canNarrow(Pattern pattern) {
        return pattern.hasLiteralAfterWildcard() && SubjectRow.ordersTokenAfter(pattern.prefix());
    }

    private void expand(Pattern pattern, WorkBudget work, List<Pattern> narrower) {
        if (!canNarrow(pattern)) {
            narrower.add(pattern);
            return;
        }
        IndexKey from = prefixKeyOf(pattern.prefix());
        IndexKey end = from.prefixEnd();
        while (work.isLeft()) {
            work.checkInterrupted();
            work.spend(WorkBudget.ROW);
            List<SubjectRow> next = rows(from, end, 1);
            if (next.isEmpty()) {
                return;
            }
            ByteString subject = next.get(0).subject;
            int tokenEnd = Wildcards.tokenEnd(subject, pattern.literalBytes());
            work.spend((tokenEnd + pattern.text().size()) / WorkBudget.STORED_BYTES_PER_MESSAGE);
            if (tokenEnd == subject.size()) {
                from = keyOf(subject).successor();
            } else {
                ByteString prefix = subject.substring(0, tokenEnd + 1);
                narrower.add(pattern.narrowedTo(prefix));
                from = prefixKeyOf(prefix).prefixEnd();
            }
        }
    }

    private List<SubjectRow> rows(IndexKey from, IndexKey end, int max) {
        return content.index.scan(content.space, from, end, Order.ASCENDING, max, SubjectRow::new);
    }

    private IndexKey keyOf(ByteString subject) {
        return SubjectRow.key(content.index, content.space, subject);
    }

    private IndexKey prefixKeyOf(ByteString prefix) {
        return SubjectRow.prefixKey(content.index, content.space, prefix);
    }
}
