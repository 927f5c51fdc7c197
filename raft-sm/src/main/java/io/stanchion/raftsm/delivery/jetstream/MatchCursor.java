package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.OnDemandMember;
import io.stanchion.raftsm.delivery.pending.PendingMessages;
import io.stanchion.raftsm.delivery.pending.PendingMessages.Range;
import io.stanchion.raftsm.delivery.pending.SequenceRanges;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Knows which messages after a consumer's position match its filter: the next ones by sequence, and how many there are in all. New and removed
 * messages come from the changes of the stream. Everything else comes from scans, which run on another thread. Owned by the leader's thread.
 *
 * <p>A scan sees another version of the stream than this thread. So its result waits until this thread has that version too, and later
 * changes are applied to it again. That keeps the count exact.
 */
final class MatchCursor {
    /** The ranges that each consumer has paid for. */
    private static final int RANGES_PREPAID = 64;

    /** A range of matches has no indexes and no row, so this many cost as much as one pending range. */
    private static final int RANGES_PER_CHARGE = 6;

    private final OnDemandMember member;
    private final JetStreamSink sink;
    private final long selectionEnd;
    private final ScanRequest.Selection selection;
    private final Listener listener;
    private SubjectFilter filter;
    private long version;

    /** All matches after {@link #position} up to {@link #scannedUntil}. */
    private PendingMessages matches = new PendingMessages();

    private long position;
    private long scannedUntil;
    private long lastStored;
    private int chargedRanges;

    /** All matches after {@link #position}, if {@link #isCounted}. */
    private long count;

    private boolean isCounted;
    private boolean needsVerification = true;
    private @Nullable Scan scan;

    interface Listener {
        /** @param gone see {@link ScanResult} */
        void onScanned(SequenceRanges gone);
    }

    /** A scan whose result is not installed yet. */
    private static final class Scan {
        final long first;
        final boolean isCounting;
        final List<StreamChange> changes = new ArrayList<>();
        boolean isRunning;
        boolean isObsolete;

        @Nullable
        ScanResult result;

        Scan(long first, boolean isCounting) {
            this.first = first;
            this.isCounting = isCounting;
        }
    }

    MatchCursor(OnDemandMember member, JetStreamMemberState state, JetStreamSink sink, Listener listener) {
        this.member = member;
        this.sink = sink;
        this.listener = listener;
        filter = SubjectFilter.of(JetStreamMemberState.filtersOf(state.config()));
        version = state.streamVersion();
        selection = switch (state.config().getDeliverPolicy()) {
            case DELIVER_LAST -> filter.isAll() ? ScanRequest.Selection.ALL : ScanRequest.Selection.LAST;
            case DELIVER_LAST_PER_SUBJECT -> ScanRequest.Selection.LAST_PER_SUBJECT;
            default -> ScanRequest.Selection.ALL;
        };
        selectionEnd =
                selection == ScanRequest.Selection.ALL ? 0 : state.record().getLastAtCreation();
        position = member.position();
        scannedUntil = position;
    }

    SubjectFilter filter() {
        return filter;
    }

    /** Whether {@link #count} is known. */
    boolean isCounted() {
        return isCounted;
    }

    long count() {
        return count;
    }

    /** The next matches. Only a part of them may be known. */
    PendingMessages matches() {
        return matches;
    }

    /** The sequence before the first message that the start policy selects; 0 if it selects all. */
    long beforeSelection() {
        return position < selectionEnd ? Math.min(selectionEnd, matches.first() - 1) : 0;
    }

    void setFilter(SubjectFilter changed) {
        filter = changed;
        forget();
    }

    /** The pending messages have grown by {@link ScanRequest#isInferred inferred} ones. */
    void verifyPending() {
        needsVerification = true;
        forget();
    }

    private void forget() {
        isCounted = false;
        matches = new PendingMessages();
        position = member.position();
        scannedUntil = position;
        if (scan != null) {
            scan.isObsolete = true;
        }
    }

    /** Catches up with the consumer's position. */
    void follow() {
        if (scan != null && !isCounted && member.isShared()) {
            return; // otherwise busy subscribers would make each scan obsolete
        }
        long moved = member.position();
        if (moved > Math.max(position, scannedUntil) && moved >= member.firstStored()) {
            forget(); // messages were passed that this cursor has not seen
        } else if (moved > position) {
            count -= matches.remove(0, moved);
            position = moved;
            scannedUntil = Math.max(scannedUntil, moved);
        }
    }

    // Scans

    /** Starts a scan if the count is unknown. */
    void requireCount() {
        if (!isCounted) {
            startScan();
        }
    }

    /** Starts a scan if there are matches, but none is known. */
    void requireMatches() {
        if (!isCounted || (count > 0 && matches.isEmpty())) {
            startScan();
        }
    }

    private void startScan() {
        if (scan != null) {
            return;
        }
        charge(0);
        long first = scannedUntil + 1;
        boolean isSelecting = first <= selectionEnd;
        // Each scan for a selection reads all subjects, so it may keep more.
        int extra = isSelecting ? member.rangeLimits().available() / 2 * RANGES_PER_CHARGE : 0;
        charge(extra);
        Scan started = new Scan(first, !isCounted || isSelecting);
        scan = started;
        ScanRequest request = new ScanRequest(
                member.channelId(),
                filter,
                first,
                isSelecting ? selection : ScanRequest.Selection.ALL,
                selectionEnd,
                started.isCounting,
                RANGES_PREPAID + extra,
                needsVerification ? member.pending().ranges() : List.of());
        sink.scan(member.id(), request, () -> started.isRunning = true, result -> {
            started.result = result;
            installScan();
        });
    }

    private void charge(int extraRanges) {
        int wanted = Math.max(0, extraRanges) / RANGES_PER_CHARGE;
        member.rangeLimits().charge.addRanges(wanted - chargedRanges);
        chargedRanges = wanted;
    }

    private void installScan() {
        Scan finished = scan;
        ScanResult result = finished == null ? null : finished.result;
        if (finished == null || result == null || result.version() > version) {
            return;
        }
        scan = null;
        if (!finished.isObsolete) {
            install(finished, result);
        }
        charge(matches.rangeCount() - RANGES_PREPAID);
        listener.onScanned(finished.isObsolete ? SequenceRanges.EMPTY : result.gone());
    }

    private void install(Scan finished, ScanResult result) {
        long countBefore = count;
        long positionBefore = position;
        position = finished.first - 1;
        matches = result.matches();
        scannedUntil = result.scannedUntil();
        lastStored = result.lastStored();
        count = result.count();
        finished.changes.stream()
                .filter(change -> change.version() > result.version())
                .forEach(this::apply);
        count = finished.isCounting ? count : countBefore;
        position = positionBefore;
        scannedUntil = Math.max(scannedUntil, position);
        correctCount();
        isCounted = true;
        needsVerification = false;
    }

    /** Ignores a running scan from now on. */
    void close() {
        scan = null;
        charge(0);
    }

    // Changes of the stream

    /** Called before the dispatcher learns of the change. */
    void onChange(StreamChange change) {
        version = change.version();
        if (scan != null && scan.isRunning) {
            scan.changes.add(change);
        }
        if (isCounted) {
            apply(change);
        }
        installScan();
    }

    private void apply(StreamChange change) {
        if (change.isCleared()) {
            matches = new PendingMessages();
            count = 0;
            scannedUntil = Math.max(scannedUntil, change.last());
        }
        for (MessageSet stored : change.stored()) {
            add(stored);
        }
        if (scannedUntil >= lastStored) {
            scannedUntil = Math.max(scannedUntil, change.last());
        }
        lastStored = change.last();
        for (MessageSet removed : change.removed()) {
            remove(removed);
        }
        // The position follows the first stored message.
        scannedUntil = Math.max(scannedUntil, change.first() - 1);
        correctCount();
        limitMatches();
    }

    /** Removals split ranges. Those that are not paid for are given up, and scanned again when they are needed. */
    private void limitMatches() {
        int paid = RANGES_PREPAID + chargedRanges * RANGES_PER_CHARGE;
        if (matches.rangeCount() > paid + RANGES_PREPAID) {
            scannedUntil = matches.ranges().get(paid).first() - 1;
            matches.remove(scannedUntil + 1, Long.MAX_VALUE);
        }
    }

    /** The count of a selection may be too high until all of it is scanned. */
    private void correctCount() {
        count = scannedUntil >= lastStored ? matches.size() : count;
    }

    private void add(MessageSet stored) {
        if (stored.last() <= position) {
            return; // the consumer starts in the future
        }
        long first = Math.max(stored.first(), position + 1);
        count += stored.count(filter, first, stored.last());
        if (scan != null || scannedUntil < lastStored || matches.rangeCount() >= RANGES_PREPAID) {
            lastStored = stored.last();
            return;
        }
        SequenceRanges added = stored.ranges(filter, first, stored.last());
        for (int i = 0; i < added.ranges(); i++) {
            matches.addAfterSettled(new Range(added.first(i), added.last(i), 0, 0, 0));
        }
        scannedUntil = stored.last();
        lastStored = stored.last();
    }

    private void remove(MessageSet removed) {
        if (removed.last() <= position) {
            return;
        }
        if (matches.hasAny(removed.first(), removed.last())) {
            count -= matches.settle(removed.ranges(filter, removed.first(), removed.last()), () -> true);
        }
        // Whether an unscanned message was selected is unknown. The next scan counts again.
        long unscanned = Math.max(Math.max(scannedUntil, selectionEnd) + 1, removed.first());
        if (unscanned <= removed.last()) {
            count -= removed.count(filter, unscanned, removed.last());
        }
    }
}
