package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link MatchWindow} of a consumer up to date. New and removed messages come from the changes of the stream. Everything else comes
 * from scans, which run on another thread. Owned by the leader's thread.
 *
 * <p>A scan sees another version of the stream than this thread. Suppose that a scan begins while this thread is at version 7, and counts 500
 * matches in version 9. If the result arrives at version 8, it waits for version 9; otherwise that change would count twice. If it arrives at
 * version 11, the changes 10 and 11 are applied to it. With three new matches and one removed, the count is 502.
 *
 * <p>Invariants: there is at most one scan. A running scan has recorded every change since it began; a waiting one holds none.
 */
final class MatchCursor {
    /** A literal pattern takes one. */
    private static final int WILDCARD_NANOS_PER_BYTE = 4;

    private final PullMember member;
    private final StreamChangeFanOut followers;
    private final JetStreamSink sink;
    private final MatchListCache lists;
    private final MatchWindow window;
    private final ScanRequest.Selection selection;
    private final Listener listener;
    private SubjectFilter filter;
    private int nanosPerByte;

    /** Whether the next scan must also check the pending messages. */
    private boolean needsVerification = true;

    /** Whether pending messages may not match the filter, because they are inferred or an earlier filter has selected them. */
    private boolean mayHaveUnmatchedPending;

    /** The version of the stream whose bounds this cursor knows. */
    private long version;

    private @Nullable Scan scan;

    interface Listener {
        void onScanned(ScanResult.Verification verification);

        void onStreamChanged(StreamChange change);

        /** The stream has had changes that do not match the filter. */
        void onSkippedChanges(long firstStored);
    }

    /** A scan whose result is not installed yet. */
    private static final class Scan {
        @Nullable
        ChangesDuringScan changes;

        /** Null while the scan waits for a thread, at first or after it was suspended. Nothing can outdate it then. */
        @Nullable
        ScanRequest request;

        @Nullable
        ScanResult result;

        void begin(ScanRequest begun, long changesBytesMax) {
            assert request == null && changes == null;
            changes = new ChangesDuringScan(changesBytesMax, begun.selectionEnd());
            request = begun;
        }

        /** Returns false if the scan must be repeated. */
        boolean tryRecord(StreamChange change, SubjectFilter filter) {
            FilteredStreamChange matched = FilteredStreamChange.of(
                    change, filter, Objects.requireNonNull(request).first() - 1);
            return Objects.requireNonNull(changes).tryAdd(matched);
        }

        void stop() {
            request = null;
            changes = null;
        }
    }

    MatchCursor(
            PullMember member,
            JetStreamMemberState state,
            StreamChangeFanOut followers,
            MatchListCache lists,
            JetStreamSink sink,
            Listener listener) {
        this.member = member;
        this.followers = followers;
        this.lists = lists;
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
        long selectionEnd =
                selection == ScanRequest.Selection.ALL ? 0 : state.record().getLastAtCreation();
        window = new MatchWindow(member.position(), selectionEnd, member.rangeLimits(), lists);
        version = followers.version();
        mayHaveUnmatchedPending = !member.pending().isEmpty()
                && (state.record().getFilterChanges() > 0 || member.pending().next(Kind.INFERRED, 0) != null);
    }

    private static int nanosPerByte(SubjectFilter filter) {
        return filter.comparisons() * (filter.isAll() || filter.isLiteral() ? 1 : WILDCARD_NANOS_PER_BYTE);
    }

    /** An estimate of the time that a change takes, for each of its {@link MessageSet#matchingBytes}. */
    int nanosPerByte() {
        return nanosPerByte;
    }

    PullMember member() {
        return member;
    }

    /** Only the cursor changes it. */
    MatchWindow window() {
        return window;
    }

    SubjectFilter filter() {
        return filter;
    }

    /** Whether a change concerns this cursor even if none of its messages matches the filter. */
    boolean needsAllChanges() {
        return isScanning()
                || member.isShared()
                || (mayHaveUnmatchedPending && !member.pending().isEmpty());
    }

    void setFilter(SubjectFilter changed) {
        followers.remove(this);
        filter = changed;
        nanosPerByte = nanosPerByte(changed);
        followUnmatchedPending();
        forget();
    }

    /** Some pending messages are {@link ScanRequest#isInferred inferred}. */
    void verifyPending() {
        needsVerification = true;
        followUnmatchedPending();
        forget();
    }

    private void followUnmatchedPending() {
        mayHaveUnmatchedPending = true;
        followers.add(this);
    }

    private void forget() {
        window.restartAt(member.position());
        abandonScan();
    }

    /** The consumer starts the next scan. Not at once: the caller may be in the middle of a change. */
    private void abandonScan() {
        if (isScanning()) {
            dropScan();
            sink.armTimer(member.id(), 0);
        }
    }

    /** Catches up with the stream and with the consumer's position. */
    void follow() {
        catchUp();
        mayHaveUnmatchedPending &= !member.pending().isEmpty();
        if (isScanning() && !window.isCounted() && member.isShared()) {
            return; // otherwise busy subscribers would make each scan obsolete
        }
        long moved = member.position();
        if (moved > Math.max(window.position(), window.scannedUntil()) && moved >= member.firstStored()) {
            forget(); // messages were passed that this cursor has not seen
        } else if (moved > window.position()) {
            window.advanceTo(moved);
        }
    }

    // Scans

    /** Starts a scan if the count is unknown. */
    void requireCount() {
        if (!window.isCounted()) {
            startScan();
        }
    }

    /** Starts a scan if there are matches, but none is known. */
    void requireMatches() {
        if (!window.isCounted() || (window.count() > 0 && window.matches().isEmpty())) {
            startScan();
        }
    }

    /** Whether a scan reads the stream, or has a result that waits for its version. */
    boolean isScanning() {
        return scan != null && scan.request != null;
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
        catchUp();
        followers.add(this);
        int rangesMax = window.chargeForScan();
        ScanRequest request = new ScanRequest(
                member.channelId(),
                filter,
                window.scannedUntil() + 1,
                selection,
                window.selectionEnd(),
                !window.isCounted() || window.isSelecting(),
                rangesMax,
                needsVerification ? member.pending().snapshot() : List.of());
        started.begin(request, lists.memory().changesBytesOfScan());
        return request;
    }

    /** A scan that waits holds no memory. */
    private void suspend(Scan interrupted) {
        interrupted.stop();
        window.releaseCharge();
        follow();
    }

    private void installScan() {
        Scan finished = scan;
        ScanResult result = finished == null ? null : finished.result;
        if (finished == null || result == null) {
            return;
        }
        boolean isUsable = Objects.requireNonNull(finished.changes).canUpdate(result.version());
        if (isUsable && result.version() > followers.version()) {
            return;
        }
        scan = null;
        if (isUsable) {
            window.install(Objects.requireNonNull(finished.request), result, Objects.requireNonNull(finished.changes));
            needsVerification = false;
        }
        window.chargeForList();
        listener.onScanned(isUsable ? result.verification() : ScanResult.Verification.NONE);
    }

    /** Stops counting, until the count is required again. */
    void cancelScan() {
        if (scan != null && !window.isCounted()) {
            dropScan();
        }
    }

    private void dropScan() {
        sink.cancelScan(member.id());
        scan = null;
        window.releaseCharge();
    }

    /** Ignores a running scan from now on. */
    void close() {
        scan = null;
        followers.remove(this);
        window.close();
    }

    // Changes of the stream

    /** Passes the changes that did not concern this cursor, so that no scan needs to read their messages. */
    void catchUp() {
        StreamChangeFanOut.Bounds bounds = followers.bounds();
        if (version < bounds.version()) {
            version = bounds.version();
            if (window.isCounted()) {
                apply(new FilteredStreamChange(version, bounds.first(), bounds.last(), false, List.of(), List.of()));
            }
            listener.onSkippedChanges(bounds.first());
        }
    }

    private void apply(FilteredStreamChange change) {
        if (scan == null) {
            window.apply(change);
        } else {
            window.applyDuringScan(change);
        }
    }

    /** Called before the dispatcher learns of the change. */
    void onChange(StreamChange change) {
        version = change.version();
        if (change.isTruncated() && !change.isCleared() && window.position() < change.first() - 1) {
            window.invalidate(); // the number of the removed matches is unknown
            abandonScan();
        }
        if (scan != null && scan.request != null && !scan.tryRecord(change, filter)) {
            onMissedChange();
        }
        if (window.isCounted()) {
            apply(FilteredStreamChange.of(change, filter, window.position()));
        }
        installScan();
        listener.onStreamChanged(change);
    }

    /** The stream may have stored matches, and deleted matches or pending messages, of which this cursor knows nothing. */
    void onMissedChange() {
        needsVerification = true;
        window.invalidate();
        abandonScan();
    }
}
