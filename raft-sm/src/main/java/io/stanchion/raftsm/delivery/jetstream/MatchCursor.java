package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.OnDemandMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Knows which messages after a consumer's position match its filter: the next ones by sequence, and how many there are in all. New and removed
 * messages come from the changes of the stream. Everything else comes from scans, which run on another thread. Owned by the leader's thread.
 *
 * <p>A scan sees another version of the stream than this thread. So its result waits until this thread has that version too, and later
 * changes are applied to it again. That keeps the count exact. A cursor that has {@link #onMissedChange missed a change} scans again.
 */
final class MatchCursor {
    /** The ranges that each consumer has paid for. */
    private static final int RANGES_PREPAID = 64;

    /** A range of matches has no indexes and no row, so this many cost as much as one pending range. */
    private static final int RANGES_PER_CHARGE = 6;

    /** A scan during which the stream changes more than this is repeated. At most ten scans run at a time. */
    private static final int CHANGES_BYTES_MAX = MemoryPool.CHANGES_DURING_SCANS.fixedBytes() / 10;

    /** A literal pattern takes one. */
    private static final int WILDCARD_NANOS_PER_BYTE = 4;

    private final OnDemandMember member;
    private final StreamFollowers followers;
    private final JetStreamSink sink;
    private final long selectionEnd;
    private final ScanRequest.Selection selection;
    private final Listener listener;
    private SubjectFilter filter;
    private int nanosPerByte;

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
        void onScanned(ScanResult.Verification verification);

        void onStreamChanged(StreamChange change);
    }

    /** A scan whose result is not installed yet. */
    private static final class Scan {
        final List<MatchedChange> changes = new ArrayList<>();
        long changesBytes;
        boolean isObsolete;

        /** Null while the scan waits for a thread. */
        @Nullable
        ScanRequest request;

        @Nullable
        ScanResult result;
    }

    MatchCursor(
            OnDemandMember member,
            JetStreamMemberState state,
            StreamFollowers followers,
            JetStreamSink sink,
            Listener listener) {
        this.member = member;
        this.followers = followers;
        this.sink = sink;
        this.listener = listener;
        filter = SubjectFilter.of(JetStreamMemberState.filtersOf(state.config()));
        nanosPerByte = nanosPerByte(filter);
        boolean isAlwaysAll = filter.isAll() && state.record().getFilterChanges() == 0;
        selection = switch (state.config().getDeliverPolicy()) {
            case DELIVER_LAST -> isAlwaysAll ? ScanRequest.Selection.ALL : ScanRequest.Selection.LAST;
            case DELIVER_LAST_PER_SUBJECT -> ScanRequest.Selection.LAST_PER_SUBJECT;
            default -> ScanRequest.Selection.ALL;
        };
        selectionEnd =
                selection == ScanRequest.Selection.ALL ? 0 : state.record().getLastAtCreation();
        position = member.position();
        scannedUntil = position;
    }

    private static int nanosPerByte(SubjectFilter filter) {
        return filter.comparisons() * (filter.isAll() || filter.isLiteral() ? 1 : WILDCARD_NANOS_PER_BYTE);
    }

    /** An estimate of the time that a change takes, for each of its {@link MessageSet#matchingBytes}. */
    int nanosPerByte() {
        return nanosPerByte;
    }

    OnDemandMember member() {
        return member;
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
        nanosPerByte = nanosPerByte(changed);
        forget();
    }

    /** Some pending messages are {@link ScanRequest#isInferred inferred}. */
    void verifyPending() {
        needsVerification = true;
        forget();
    }

    private void forget() {
        position = member.position();
        forgetAfter(position);
    }

    /** @param last no match is between the position and this sequence, inclusive */
    private void forgetAfter(long last) {
        isCounted = false;
        matches = new PendingMessages();
        scannedUntil = last;
        if (scan != null && scan.request != null) {
            scan.isObsolete = true;
            scan.changes.clear();
        }
    }

    /** Catches up with the consumer's position. */
    void follow() {
        if (isScanning() && !isCounted && member.isShared()) {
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

    /** Whether a scan has begun, and its result will be used. */
    boolean isScanning() {
        return scan != null && scan.request != null && !scan.isObsolete;
    }

    private void startScan() {
        if (scan != null) {
            return;
        }
        Scan started = new Scan();
        scan = started;
        sink.scan(member.id(), () -> begin(started), () -> suspend(started), result -> {
            started.result = result;
            installScan();
        });
    }

    private ScanRequest begin(Scan started) {
        followers.add(this);
        charge(0);
        long first = scannedUntil + 1;
        boolean isSelecting = first <= selectionEnd;
        // Each scan for a selection reads all subjects, so it may keep more.
        int extra = isSelecting ? member.rangeLimits().available() / 2 * RANGES_PER_CHARGE : 0;
        charge(extra);
        ScanRequest request = new ScanRequest(
                member.channelId(),
                filter,
                first,
                selection,
                selectionEnd,
                !isCounted || isSelecting,
                RANGES_PREPAID + extra,
                needsVerification ? member.pending().ranges() : List.of());
        started.request = request;
        return request;
    }

    /** A scan that waits holds no memory. */
    private void suspend(Scan interrupted) {
        interrupted.request = null;
        interrupted.isObsolete = false;
        interrupted.changes.clear();
        interrupted.changesBytes = 0;
        charge(0);
        follow();
    }

    private void charge(int extraRanges) {
        int wanted = Math.max(0, extraRanges) / RANGES_PER_CHARGE;
        member.rangeLimits().charge.addRanges(wanted - chargedRanges);
        chargedRanges = wanted;
    }

    private void installScan() {
        Scan finished = scan;
        ScanResult result = finished == null ? null : finished.result;
        if (finished == null || result == null || (!finished.isObsolete && result.version() > followers.version())) {
            return;
        }
        scan = null;
        if (!finished.isObsolete) {
            install(finished, result);
        }
        charge(matches.rangeCount() - RANGES_PREPAID);
        listener.onScanned(finished.isObsolete ? ScanResult.Verification.NONE : result.verification());
    }

    private void install(Scan finished, ScanResult result) {
        long countBefore = count;
        ScanRequest request = Objects.requireNonNull(finished.request);
        matches = result.matches();
        scannedUntil = result.scannedUntil();
        lastStored = result.lastStored();
        count = result.count();
        finished.changes.stream()
                .filter(change -> change.version() > result.version())
                .forEach(this::apply);
        count = request.isCounting() ? count : countBefore;
        scannedUntil = Math.max(scannedUntil, position);
        correctCount();
        isCounted = true;
        needsVerification = false;
    }

    /** Ignores a running scan from now on. */
    void close() {
        scan = null;
        followers.remove(this);
        charge(0);
    }

    // Changes of the stream

    /** Called before the dispatcher learns of the change. */
    void onChange(StreamChange change) {
        Scan running = isScanning() ? scan : null;
        if (running != null) {
            long before = Objects.requireNonNull(running.request).first() - 1;
            keep(running, MatchedChange.of(change, filter, before));
        }
        if (isCounted) {
            apply(MatchedChange.of(change, filter, position));
        }
        installScan();
        listener.onStreamChanged(change);
    }

    private void keep(Scan running, MatchedChange change) {
        running.changes.add(change);
        running.changesBytes += change.heapBytes();
        if (running.changesBytes > CHANGES_BYTES_MAX) {
            onMissedChange();
        }
    }

    /** The stream may have stored matches, and deleted matches or pending messages, of which this cursor knows nothing. */
    void onMissedChange() {
        needsVerification = true;
        forgetAfter(Math.min(scannedUntil, matches.first() - 1));
        installScan();
    }

    private void apply(MatchedChange change) {
        if (change.isCleared()) {
            matches = new PendingMessages();
            count = 0;
            scannedUntil = Math.max(scannedUntil, change.last());
        }
        boolean isComplete = scannedUntil >= lastStored && scan == null;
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

    /** Returns false if there is no room for all of them. */
    private boolean tryAdd(SequenceRanges stored) {
        for (int i = 0; i < stored.ranges(); i++) {
            if (matches.rangeCount() >= RANGES_PREPAID) {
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
}
