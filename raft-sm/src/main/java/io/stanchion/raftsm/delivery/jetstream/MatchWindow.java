package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.raftsm.delivery.PendingRangeLimiter;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;

/**
 * The messages after a consumer's position that match its filter. All are counted, but only the next ones are listed, because the list takes
 * memory. Owned by the leader's thread.
 *
 * <pre>
 *   position = 10        scannedUntil = 40           lastStored = 90
 *   ... passed | listed: 12, 20, 21, 35 | only counted: 6 matches |      count = 10
 * </pre>
 *
 * If 20 is deleted, it leaves the list, and the count is 9. A new match 91 only raises the count, because 41 to 90 are not listed. When the
 * position reaches 35, the list is empty, and a scan must continue at 41.
 *
 * <p>Invariants: {@code position <= scannedUntil}, and all listed messages lie between the two. While the window {@link #isCounted is counted},
 * no match between them is missing. Otherwise the list is empty.
 */
final class MatchWindow {
    /** The ranges that each consumer has paid for. */
    private static final int RANGES_PREPAID = 2;

    /** The usual length of a full list. Most of it is in the {@link MatchListCache}. */
    private static final int RANGES_LISTED = 64;

    /** Each scan plans its search again. So a consumer with a backlog gets a longer list, from a small part of the room in the cache. */
    private static final int RANGES_LISTED_MAX = 2_048;

    private static final int CACHE_PARTS = 16;

    /** A range of matches has no indexes and no row, so this many cost as much as one pending range. */
    private static final int RANGES_PER_CHARGE = 6;

    private final PendingRangeLimiter limits;
    private final MatchListCache cache;

    /** Up to this sequence, the start policy selects only some of the matches. */
    private final long selectionEnd;

    private PendingMessages matches = new PendingMessages();
    private long position;
    private long scannedUntil;
    private long lastStored;
    private long count;
    private boolean isCounted;
    private int chargedRanges;

    /** How many ranges the last scan could list without a charge. */
    private int freeRanges = RANGES_LISTED;

    MatchWindow(long position, long selectionEnd, PendingRangeLimiter limits, MatchListCache cache) {
        this.position = position;
        this.selectionEnd = selectionEnd;
        this.limits = limits;
        this.cache = cache;
        scannedUntil = position;
    }

    long position() {
        return position;
    }

    long scannedUntil() {
        return scannedUntil;
    }

    long selectionEnd() {
        return selectionEnd;
    }

    /** Whether {@link #count} is known. */
    boolean isCounted() {
        return isCounted;
    }

    long count() {
        return count;
    }

    /** The listed matches. */
    PendingMessages matches() {
        return matches;
    }

    /** The sequence before the first message that the start policy selects; 0 if it selects all. */
    long beforeSelection() {
        return position < selectionEnd ? Math.min(Math.min(selectionEnd, scannedUntil), matches.first() - 1) : 0;
    }

    /** Whether the next scan begins among the messages from which the start policy selects. */
    boolean isSelecting() {
        return scannedUntil < selectionEnd;
    }

    /** The consumer must not have passed a stored match that is not listed. */
    void advanceTo(long moved) {
        count -= matches.remove(0, moved);
        position = moved;
        scannedUntil = Math.max(scannedUntil, moved);
        updateCache();
        assert isConsistent();
    }

    /** Forgets everything. */
    void restartAt(long moved) {
        invalidate();
        position = moved;
        scannedUntil = moved;
    }

    /** Forgets the list and the count. The messages before the first listed match need no second scan. */
    void invalidate() {
        scannedUntil = Math.min(scannedUntil, matches.first() - 1);
        matches = new PendingMessages();
        isCounted = false;
        cache.remove(this);
    }

    /** Takes the result of a scan, and repeats those changes that the scan has not seen. */
    void install(ScanRequest request, ScanResult result, ChangesDuringScan changes) {
        long countBefore = count;
        matches = result.matches();
        scannedUntil = result.scannedUntil();
        lastStored = result.lastStored();
        count = result.count();
        for (FilteredStreamChange change : changes.early()) {
            if (change.version() > result.version()) {
                apply(change, true);
            }
        }
        ChangesDuringScan.Summary later = changes.summary();
        if (later != null) {
            scannedUntil = Math.min(scannedUntil, later.completeUntil());
            matches.remove(scannedUntil + 1, Long.MAX_VALUE);
            count += later.stored() - later.forgotten();
            apply(later.removals(), later.stored() == 0);
        }
        count = request.isCounting() ? count : countBefore;
        scannedUntil = Math.max(scannedUntil, position);
        correctCount();
        isCounted = true;
        assert isConsistent();
    }

    /** Counts the stored matches without listing them, because a scan is about to replace the list. */
    void applyDuringScan(FilteredStreamChange change) {
        apply(change, false);
        assert isConsistent();
    }

    void apply(FilteredStreamChange change) {
        int rangesBefore = matches.rangeCount();
        apply(change, true);
        if (matches.rangeCount() != rangesBefore) {
            updateCache();
        }
        assert isConsistent();
    }

    private void apply(FilteredStreamChange change, boolean mayGrow) {
        if (change.isCleared()) {
            matches = new PendingMessages();
            count = 0;
            scannedUntil = Math.max(scannedUntil, change.last());
        }
        boolean isComplete = scannedUntil >= lastStored && mayGrow;
        for (SequenceRanges stored : change.stored()) {
            count += stored.size();
            isComplete = isComplete && tryAdd(stored);
        }
        if (isComplete) {
            scannedUntil = Math.max(scannedUntil, change.last());
        }
        lastStored = change.last();
        change.removed().forEach(this::remove);
        // The position follows the first stored message.
        scannedUntil = Math.max(scannedUntil, change.first() - 1);
        correctCount();
        limitMatches();
    }

    /** Removals split ranges, so the list may outgrow its limit. */
    private void limitMatches() {
        int allowed = freeRanges + chargedRanges * RANGES_PER_CHARGE;
        if (matches.rangeCount() > allowed + RANGES_LISTED) {
            truncate(allowed);
        }
    }

    /** The further ranges are scanned again when they are needed. */
    private void truncate(int ranges) {
        if (matches.rangeCount() > ranges) {
            scannedUntil = matches.ranges().get(ranges).first() - 1;
            matches.remove(scannedUntil + 1, Long.MAX_VALUE);
        }
    }

    /** The count of a selection may be too high until all of it is scanned. */
    private void correctCount() {
        count = scannedUntil >= lastStored ? matches.size() : count;
    }

    /** Returns false if there is no room for all of them. */
    private boolean tryAdd(SequenceRanges stored) {
        for (int i = 0; i < stored.ranges(); i++) {
            if (matches.rangeCount() >= RANGES_LISTED) {
                return false;
            }
            matches.addAfterSettled(new Range(stored.first(i), stored.last(i), 0, 0, 0));
            scannedUntil = stored.last(i);
        }
        return true;
    }

    private void remove(SequenceRanges removed) {
        count -= matches.settle(removed, () -> true);
        // Whether an unscanned message was selected is unknown. The next scan counts again.
        count -= removed.from(Math.max(scannedUntil, selectionEnd) + 1).size();
    }

    private boolean isConsistent() {
        return position <= scannedUntil
                && matches.first() > position
                && matches.atOrAfter(scannedUntil + 1) == null
                && (isCounted || matches.isEmpty());
    }

    // Memory

    /** Returns how many ranges the scan may list. Each scan for a selection reads all subjects, so it may keep more. */
    int chargeForScan() {
        releaseCharge();
        int extra = isSelecting() ? limits.available() / 2 * RANGES_PER_CHARGE : 0;
        charge(extra);
        long wanted = isCounted ? Math.min(RANGES_LISTED_MAX, 4 * freeRanges) : 0;
        freeRanges = (int) Math.max(RANGES_LISTED, Math.min(wanted, cache.room() / CACHE_PARTS));
        return freeRanges + extra;
    }

    void chargeForList() {
        charge(matches.rangeCount() - freeRanges);
        updateCache();
    }

    private int paidRanges() {
        return RANGES_PREPAID + chargedRanges * RANGES_PER_CHARGE;
    }

    private void updateCache() {
        cache.put(this, matches.rangeCount() - paidRanges());
    }

    /** Cannot affect a scan, because the list is empty while one runs. */
    void dropUnpaid() {
        truncate(paidRanges());
    }

    void close() {
        releaseCharge();
        cache.remove(this);
    }

    void releaseCharge() {
        charge(0);
    }

    private void charge(int extraRanges) {
        int wanted = Math.max(0, extraRanges) / RANGES_PER_CHARGE;
        limits.charge.addRanges(wanted - chargedRanges);
        chargedRanges = wanted;
    }
}
