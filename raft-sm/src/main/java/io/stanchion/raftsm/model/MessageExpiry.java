package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.MessageTimers.Deadline;
import io.stanchion.raftsm.model.MessageTimers.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Removes the expired messages of a stream that allows TTLs, in the order of their deadlines, as far as the work of one entry allows. The same
 * entry stores their subject delete markers, so each marker is stored exactly once.
 */
final class MessageExpiry {
    // A publish usually finds one message expired, and a tick may find thousands.
    private static final int PAGE_ROWS_MIN = 2;
    private static final int PAGE_ROWS_MAX = 128;

    private final StreamConfig config;
    private final StreamContentEditor editor;
    private final StreamContent content;
    private final MessageTimers timers;
    private final long nowNanos;

    /** Empty if the stream gets no markers. */
    private final ByteString markerHeaders;

    private final List<ByteString> markers = new ArrayList<>();
    private final Queue<Deadline> page = new ArrayDeque<>();
    private int pageRows = PAGE_ROWS_MIN;

    /** The run of the last step by age. Behind a message that never expires, finding a run takes a seek. */
    private @Nullable RunManifest aging;

    MessageExpiry(Stream stream, StreamContentEditor editor, long nowNanos) {
        this.editor = editor;
        this.nowNanos = nowNanos;
        config = stream.config();
        content = editor.content();
        timers = content.timers;
        long seconds = TimeUnit.NANOSECONDS.toSeconds(config.getSubjectDeleteMarkerTtlNanos());
        markerHeaders = seconds > 0 && stream.mayGenerateMessages() ? TimerHeaders.ofMarker(seconds) : ByteString.EMPTY;
    }

    /** No message reaches {@code max_age} before this time. */
    static long ageDeadlineNanos(StreamConfig config, StreamContent content) {
        long maxAge = config.getMaxAgeNanos();
        MessageTimers timers = content.timers;
        if (maxAge <= 0 || content.messages == 0 || timers.agingFrom > content.last) {
            return MessageTimers.NONE;
        }
        long timestamp = timers.agingFrom > content.first ? timers.agingSinceNanos : content.firstTimeNanos;
        long oldest = content.agingSinceNanos(Math.max(timers.agingFrom, content.first), timestamp);
        return maxAge > Long.MAX_VALUE - oldest ? MessageTimers.NONE : oldest + maxAge;
    }

    /** Returns the run of markers that the caller must store. */
    ByteString apply(long messagesMax) {
        long messagesBefore = content.messages;
        while (messagesBefore - content.messages < messagesMax && editor.work().isLeft()) {
            long ageNanos = ageDeadlineNanos(config, content);
            if (Math.min(ageNanos, timers.expiryNanos) > nowNanos) {
                break;
            } else if (ageNanos <= timers.expiryNanos) {
                stepByAge();
            } else {
                stepByTtl();
            }
        }
        return UnsafeByteOperations.unsafeWrap(ByteString.copyFrom(markers).toByteArray());
    }

    /** Removes or skips one message, or finds that the deadline is later than its lower bound. */
    private void stepByAge() {
        long from = Math.max(timers.agingFrom, content.first);
        editor.work().spend(timers.isEmpty() ? 0 : 2L * WorkBudget.ROW);
        RunManifest run =
                aging != null && aging.first() <= from && aging.next(from) != 0 ? aging : content.runFrom(from);
        aging = run;
        if (run == null) {
            timers.agingFrom = content.last + 1;
            timers.agingSinceNanos = 0;
            return;
        }
        long sequence = run.next(from);
        Timer timer = timers.of(sequence);
        if (from > content.first) {
            timers.agingFrom = sequence;
        }
        if (from > content.first && (sequence > from || run.timestampNanos() != timers.agingSinceNanos)) {
            timers.agingSinceNanos = run.timestampNanos();
        } else if (timer != null && timer.expiryNanos == MessageTimers.NONE) {
            timers.agingFrom = sequence + 1;
            // The next run is older if the clock was set back.
            timers.agingSinceNanos = sequence == run.last() ? 0 : run.timestampNanos();
        } else {
            remove(run, sequence, timer);
        }
    }

    /** As {@link #stepByAge}. */
    private void stepByTtl() {
        if (page.isEmpty()) {
            page.addAll(timers.firstExpiries(pageRows));
            pageRows = Math.min(PAGE_ROWS_MAX, 4 * pageRows);
            editor.work().spend(WorkBudget.ROW + (long) WorkBudget.SCANNED_ROW * page.size());
        }
        Deadline next = page.peek();
        if (next == null || next.nanos > timers.expiryNanos) {
            timers.expiryNanos = next == null ? MessageTimers.NONE : next.nanos;
            return;
        }
        Timer timer = timers.expiringAt(next);
        if (timer == null) {
            page.remove();
        } else {
            editor.work().spend(timer.sequence < content.first ? WorkBudget.ROW : 0); // a removal pays for other runs
            RunManifest run = content.run(timer.run);
            long endNanos = timer.endOfTtl(content, run);
            if (endNanos <= nowNanos || timer.sequence < content.first) {
                remove(run, timer.sequence, timer);
            } else { // the clock was set back, and then forward
                editor.work().spend(4L * WorkBudget.ROW);
                timers.setExpiry(timer, endNanos);
                page.clear();
                pageRows = PAGE_ROWS_MIN;
            }
        }
    }

    private void remove(RunManifest run, long sequence, @Nullable Timer timer) {
        ByteString subject = run.subjectAt(sequence);
        long subjectsBefore = content.subjects;
        editor.remove(run, sequence);
        if (content.subjects < subjectsBefore && !markerHeaders.isEmpty() && (timer == null || !timer.isMarker)) {
            editor.work().spend(2L * WorkBudget.ROW);
            editor.work().spendOnStored(subject.size());
            markers.add(RunRecordCursor.of(StreamRecordCursor.of(subject, markerHeaders, ByteString.EMPTY)));
        }
    }
}
