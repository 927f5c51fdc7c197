package io.stanchion.raftsm.model.consumer;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import io.stanchion.raftsm.delivery.pending.PendingMessages;
import io.stanchion.raftsm.delivery.pending.PendingMessages.Range;
import io.stanchion.raftsm.delivery.pending.SequenceRanges;
import io.stanchion.raftsm.model.stream.Matches;
import io.stanchion.raftsm.model.stream.StreamContent;
import io.stanchion.raftsm.model.stream.Work;
import java.util.ArrayList;
import java.util.List;

/** Finds the next messages of a consumer in one version of its stream. It may read the disk, so the leader runs it on another thread. */
public final class ConsumerScan {
    /** How many messages one query of the index returns at most. */
    private static final int STEP_MESSAGES = 1_024;

    /** A scan ends with this many matches, unless it selects the last messages of subjects. */
    private static final int MESSAGES_MAX = 16_384;

    /** More deleted ranges than this stay pending until they are due. */
    private static final int GONE_RANGES_MAX = 65_536;

    private final ScanRequest request;
    private final StreamContent content;
    private final PendingMessages matches = new PendingMessages();
    private long scannedUntil;
    private boolean isFull;

    private ConsumerScan(ScanRequest request, StreamContent content) {
        this.request = request;
        this.content = content;
        scannedUntil = request.first() - 1;
    }

    public static ScanResult run(ScanRequest request, StreamContent content) {
        return new ConsumerScan(request, content).run();
    }

    private ScanResult run() {
        long count = 0;
        if (request.selection() != ScanRequest.Selection.ALL) {
            count = select();
        }
        if (request.isCounting()) {
            long from = request.selection() == ScanRequest.Selection.ALL ? request.first() : request.selectionEnd() + 1;
            count += from > content.last() ? 0 : content.count(request.filter(), from, Work.unlimited());
        }
        long sizeMax = matches.size() + MESSAGES_MAX;
        while (!isFull && scannedUntil < content.last() && matches.size() < sizeMax) {
            int step = (int) Math.max(request.rangesMax(), matches.size()); // scattered matches fill the ranges at once
            Matches found = content.matches(
                    request.filter(), scannedUntil + 1, content.last(), Math.min(step, MESSAGES_MAX), Work.unlimited());
            for (int i = 0; i < found.ranges().ranges(); i++) {
                add(found.ranges().first(i), found.ranges().last(i));
            }
            scannedUntil = isFull ? scannedUntil : found.scannedUntil();
        }
        return new ScanResult(content.version(), content.last(), matches, scannedUntil, count, gone());
    }

    private void add(long first, long last) {
        isFull |= matches.rangeCount() >= request.rangesMax();
        if (!isFull) {
            matches.addAfterSettled(new Range(first, last, 0, 0, 0));
            scannedUntil = last;
        }
    }

    /** Adds the selected messages, and returns how many there are. A subject with a newer message than the selection gets that one. */
    private long select() {
        long[] selected = request.selection() == ScanRequest.Selection.LAST
                ? new long[] {lastOfSelection()}
                : content.lastPerSubject(request.filter());
        long count = 0;
        for (long sequence : selected) {
            if (sequence >= request.first() && sequence <= request.selectionEnd()) {
                add(sequence, sequence);
                count++;
            }
        }
        scannedUntil = isFull ? scannedUntil : request.selectionEnd();
        return count;
    }

    /** The last match up to the end of the selection; 0 if there is none. */
    private long lastOfSelection() {
        long last = content.lastOf(request.filter(), Work.unlimited());
        if (last <= request.selectionEnd()) {
            return last;
        }
        long lowest = Math.max(request.first(), content.first());
        long end = request.selectionEnd();
        long found = 0;
        // The steps grow, because a mirror can have a hole of any length.
        for (long step = STEP_MESSAGES; found == 0 && end >= lowest; step += Math.min(step, end)) {
            long start = Math.max(lowest, end - step + 1);
            found = lastBetween(start, end);
            end = start - 1;
        }
        return found;
    }

    private long lastBetween(long start, long end) {
        long last = 0;
        for (long next = start; next <= end; ) {
            Matches found = content.matches(request.filter(), next, end, STEP_MESSAGES, Work.unlimited());
            SequenceRanges ranges = found.ranges();
            last = ranges.ranges() == 0 ? last : ranges.last(ranges.ranges() - 1);
            next = found.scannedUntil() + 1;
        }
        return last;
    }

    private SequenceRanges gone() {
        List<Range> gone = new ArrayList<>();
        for (Range range : request.unverified()) {
            SubjectFilter filter = ScanRequest.isInferred(range) ? request.filter() : SubjectFilter.ALL;
            long next = range.first();
            while (next <= Math.min(range.last(), content.last()) && gone.size() < GONE_RANGES_MAX) {
                Matches found = content.matches(filter, next, range.last(), STEP_MESSAGES, Work.unlimited());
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

    private static void addGone(List<Range> gone, long first, long last) {
        if (first <= last) {
            gone.add(new Range(first, last, 0, 0, 0));
        }
    }
}
