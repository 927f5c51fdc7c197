package io.stanchion.raftsm.model;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.jetstream.KeyScan;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the next messages of a consumer in one version of its stream. It may read the disk, so the leader runs it on another thread. */
public final class ConsumerScan {
    /** How many messages one query of the index returns at most. */
    private static final int STEP_MESSAGES = 1_024;

    /** A scan ends with this many matches, unless it selects the last messages of subjects. */
    private static final int MESSAGES_MAX = 16_384;

    /** More deleted ranges than this stay pending until they are due. More inferred ones need another scan. */
    private static final int VERIFIED_RANGES_MAX = 65_536;

    /** A client may wait for the count only, so a counting scan spends little on its list. */
    private static final long FIRST_LIST_WORK = 512L * WorkBudget.ROW;

    /** Pending messages within this distance are verified together. */
    private static final int NEAR_SEQUENCES = 32;

    private final ScanRequest request;
    private final StreamContent content;
    private final WorkBudget work;
    private final PendingMessages matches = new PendingMessages();
    private final PendingMessages unverified = new PendingMessages();
    private long scannedUntil;
    private boolean isFull;

    /** What the start policy selects up to {@link #selectedUntil}, from the first inferred or undelivered message on. Ascending. */
    private long[] selected = {};

    private long selectedUntil;

    /** The selected messages that are not delivered yet, also those beyond {@link #selectedUntil}. */
    private long selectedCount;

    private ConsumerScan(ScanRequest request, StreamContent content, WorkBudget work) {
        this.request = request;
        this.content = content;
        this.work = work;
        scannedUntil = request.first() - 1;
    }

    /** @param work may {@link WorkBudget#until interrupt} the scan, but must not run out */
    public static ScanResult run(ScanRequest request, StreamContent content, WorkBudget work) {
        return new ConsumerScan(request, content, work).run();
    }

    /** The keys of the messages that are still stored, by sequence. It reads no payload. */
    public static Map<Long, String> keysOf(KeyScan request, StreamContent content, WorkBudget work) {
        Map<Long, String> keys = new TreeMap<>();
        RunManifest run = null;
        for (long sequence : request.sequences()) {
            work.checkInterrupted();
            if (run == null || sequence > run.last()) {
                run = run != null && sequence == run.last() + 1
                        ? content.runAfter(run.last())
                        : content.runFrom(sequence);
            }
            if (run != null && run.next(sequence) == sequence) {
                keys.put(sequence, KeyScan.keyOf(request.tokens(), run.subjectAt(sequence)));
            }
        }
        return keys;
    }

    private ScanResult run() {
        unverified.restoreAll(request.unverified());
        List<Range> inferred = unverified.within(Kind.INFERRED, 0, Long.MAX_VALUE);
        long lowest = inferred.isEmpty() ? request.first() : inferred.get(0).first();
        if (lowest <= request.selectionEnd()) {
            select(lowest);
        }
        long count = selectedCount;
        if (request.isCounting()) {
            long from = Math.max(request.first(), request.selectionEnd() + 1);
            count += from > content.last() ? 0 : content.count(request.filter(), from, work);
            long total = count;
            work.attempt(FIRST_LIST_WORK, part -> list(total, part));
        } else {
            list(Long.MAX_VALUE, work);
        }
        PendingMessages delivered = new PendingMessages();
        long verifiedUntil = findDelivered(inferred, delivered);
        return new ScanResult(
                content.version(),
                content.last(),
                matches,
                scannedUntil,
                count,
                new ScanResult.Verification(gone(), SequenceRanges.covering(delivered.ranges()), verifiedUntil));
    }

    /** @param total the number of all matches, after which nothing is left to find */
    private void list(long total, WorkBudget allowed) {
        long sizeMax = Math.min(total, matches.size() + MESSAGES_MAX);
        while (!isFull && scannedUntil < content.last() && matches.size() < sizeMax && allowed.isLeft()) {
            long step = Math.max(request.rangesMax(), matches.size()); // scattered matches fill the ranges at once
            FilterMatches found = content.matches(
                    request.filter(),
                    scannedUntil + 1,
                    content.last(),
                    (int) Math.min(step, sizeMax - matches.size()),
                    allowed);
            for (int i = 0; i < found.ranges().ranges(); i++) {
                add(found.ranges().first(i), found.ranges().last(i));
            }
            scannedUntil = isFull ? scannedUntil : found.scannedUntil();
            isFull |= matches.rangeCount() >= request.rangesMax();
        }
        if (matches.size() == total) {
            scannedUntil = Math.max(scannedUntil, content.last());
        }
    }

    private void add(long first, long last) {
        isFull |= matches.rangeCount() >= request.rangesMax();
        if (!isFull) {
            matches.addAfterSettled(new Range(first, last, 0, 0, 0));
            scannedUntil = last;
        }
    }

    /** Finds the selected messages from this sequence on. A subject with a newer message than the selection gets that one. */
    private void select(long lowest) {
        Selection found = new Selection(lowest, request.first(), request.selectionEnd());
        if (request.selection() == ScanRequest.Selection.LAST) {
            found.add(content.lastUpTo(request.filter(), request.selectionEnd(), work));
        } else {
            content.selectLastPerSubject(request.filter(), found, work);
        }
        selected = found.toSortedArray();
        selectedUntil = found.listedUntil();
        selectedCount = found.count();
        for (int i = indexOfSelected(request.first()); i < selected.length && !isFull; i++) {
            add(selected[i], selected[i]);
        }
        scannedUntil = isFull ? scannedUntil : Math.max(scannedUntil, selectedUntil);
        isFull |= scannedUntil < request.selectionEnd();
    }

    private int indexOfSelected(long from) {
        int found = Arrays.binarySearch(selected, from);
        return found >= 0 ? found : -found - 1;
    }

    /** Collects the inferred messages that the consumer delivers. Returns how far it has examined them. */
    private long findDelivered(List<Range> inferred, PendingMessages delivered) {
        for (Range range : inferred) {
            for (int i = indexOfSelected(range.first()); i < selected.length && selected[i] <= range.last(); i++) {
                delivered.add(new Range(selected[i], selected[i], 0, 0, 0));
                if (delivered.rangeCount() >= VERIFIED_RANGES_MAX) {
                    return selected[i];
                }
            }
            if (range.first() <= request.selectionEnd()
                    && selectedUntil < Math.min(range.last(), request.selectionEnd())) {
                return selectedUntil;
            }
            long next = Math.max(range.first(), request.selectionEnd() + 1);
            while (next <= Math.min(range.last(), content.last())) {
                FilterMatches found = content.matches(request.filter(), next, range.last(), STEP_MESSAGES, work);
                for (int i = 0; i < found.ranges().ranges(); i++) {
                    delivered.add(
                            new Range(found.ranges().first(i), found.ranges().last(i), 0, 0, 0));
                }
                if (delivered.rangeCount() >= VERIFIED_RANGES_MAX) {
                    return found.scannedUntil();
                }
                next = found.scannedUntil() + 1;
            }
        }
        return inferred.isEmpty() ? 0 : inferred.get(inferred.size() - 1).last();
    }

    private SequenceRanges gone() {
        List<Range> gone = new ArrayList<>();
        boolean hasHoles = content.messages() <= content.last() - content.first();
        for (Range range = unverifiedFrom(0);
                range != null && (hasHoles || range.first() < content.first());
                range = unverifiedFrom(range.last() + 1)) {
            long next = range.first();
            while (next <= Math.min(range.last(), content.last()) && gone.size() < VERIFIED_RANGES_MAX) {
                FilterMatches found = content.matches(SubjectFilter.ALL, next, range.last(), STEP_MESSAGES, work);
                for (int i = 0; i < found.ranges().ranges(); i++) {
                    addGone(gone, next, found.ranges().first(i) - 1);
                    next = found.ranges().last(i) + 1;
                }
                addGone(gone, next, Math.min(range.last(), found.scannedUntil()));
                next = found.scannedUntil() + 1;
            }
        }
        return SequenceRanges.covering(gone);
    }

    /** Joins ranges that are near each other, so that one query checks them. */
    private @Nullable Range unverifiedFrom(long sequence) {
        Range first = unverified.atOrAfter(sequence);
        if (first == null) {
            return null;
        }
        Range last = Objects.requireNonNull(unverified.atOrBefore(first.first() + NEAR_SEQUENCES));
        return new Range(first.first(), last.last(), 0, 0, 0);
    }

    private void addGone(List<Range> gone, long first, long last) {
        if (first <= last && unverified.hasAny(first, last)) {
            gone.add(new Range(first, last, 0, 0, 0));
        }
    }
}
