package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.stream.PurgeProgress;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** One step of a purge. It does what the work of its entry allows, and the reply says where the next step continues. */
final class StreamPurge {
    /** Each step makes progress, whatever else its entry has done. */
    private static final int WORK_MIN = 4 * WorkBudget.ROW;

    private final StreamContentEditor editor;
    private final SubjectFilter filter;

    // As in PurgeProgress
    private long first;
    private long last;
    private long keep;

    StreamPurge(StreamContentEditor editor, PurgeProto request) {
        this.editor = editor;
        SubjectFilter requested = SubjectFilter.of(request.getFilter());
        // The two ways to keep messages record different progress, so the choice must be the same in each step.
        filter = requested.isLiteral() && request.getKeep() != 0
                ? requested
                : editor.content().simplify(requested);
        long end = editor.content().last;
        if (request.hasResume()) {
            first = Math.max(1, request.getResume().getFirst());
            last = Math.min(end, request.getResume().getLast());
            keep = request.getResume().getKeep();
        } else {
            first = editor.content().first;
            last = request.getSequence() > 0 ? Math.min(end, request.getSequence() - 1) : end;
            keep = request.getKeep();
        }
        keep = keep < 0 ? Long.MAX_VALUE : keep; // the field is unsigned
    }

    StreamReply apply(long channelId) {
        long before = editor.content().messages;
        editor.work().grant(WORK_MIN);
        if (filter.isAll() && keep == 0 && last == editor.content().last) {
            editor.clear();
            first = last + 1;
        } else if (filter.isLiteral()) {
            purgeSubject(editor.subject(filter.patterns().get(0).text()));
        } else {
            skipKept();
            if (keep == 0 && filter.isAll()) {
                editor.truncate(last);
                first = editor.removeIf(first, last, subject -> sequence -> true);
            } else if (keep == 0) {
                removeMatches();
            }
        }
        StreamReply.Builder reply = StreamReply.newBuilder().setPurged(before - editor.content().messages);
        if (first <= last) {
            reply.setResume(PurgeProgress.newBuilder()
                    .setChannelId(channelId)
                    .setFirst(first)
                    .setLast(last)
                    .setKeep(keep));
        }
        return reply.build();
    }

    /** A search cannot go on while the stream changes. So it first collects as many matches as the work can remove. */
    private void removeMatches() {
        WorkBudget work = editor.work();
        Map<Long, SequenceRanges> byRun = new LinkedHashMap<>();
        Set<ByteString> subjects = new LinkedHashSet<>();
        RunSearch search = new RunSearch(editor.content(), filter, first, last, Order.ASCENDING, work);
        while (search.next()) {
            SequenceRanges matches = search.matches();
            byRun.put(search.run().first(), matches);
            work.reserve(WorkBudget.ROW);
            sequencesOf(matches)
                    .forEach(sequence -> work.reserve(WorkBudget.MESSAGE
                            + (subjects.add(search.run().subjectAt(sequence)) ? WorkBudget.ROW : 0)));
        }
        work.releaseReserve();
        work.grant(work.isLeft() ? 0 : WORK_MIN);
        for (Map.Entry<Long, SequenceRanges> found : byRun.entrySet()) {
            RunManifest run = editor.content().run(found.getKey());
            for (long sequence : sequencesOf(found.getValue()).toArray()) {
                if (!work.isLeft()) {
                    first = sequence;
                    return;
                }
                editor.remove(run, sequence);
            }
        }
        first = search.isFinished() ? last + 1 : search.position();
    }

    private static LongStream sequencesOf(SequenceRanges ranges) {
        return LongStream.iterate(
                ranges.first(0),
                sequence -> sequence <= ranges.last(ranges.ranges() - 1),
                sequence -> ranges.nextPresent(sequence + 1));
    }

    /** A subject knows the number of its messages. So keeping a million of them takes no search for the oldest one that stays. */
    private void purgeSubject(@Nullable SubjectRow row) {
        if (row == null || keep == 0) {
            first = row == null || editor.tryRemoveThrough(row, last) ? last + 1 : first;
            return;
        }
        while (editor.work().isLeft()) {
            if (row.messages <= keep || !editor.tryRemoveOldest(row, last)) {
                first = last + 1;
                return;
            }
        }
    }

    /** Moves {@code last} back over the messages that stay. */
    private void skipKept() {
        RunSearch search = new RunSearch(editor.content(), filter, first, last, Order.DESCENDING, editor.work());
        search.offerZones(inZone -> {
            boolean isKeptWhole = inZone.messages() < keep;
            keep -= isKeptWhole ? inZone.messages() : 0;
            return isKeptWhole;
        });
        while (keep > 0 && search.next()) {
            SequenceRanges ranges = search.matches();
            for (int i = ranges.ranges() - 1; i >= 0 && keep > 0; i--) {
                long kept = Math.min(keep, ranges.last(i) - ranges.first(i) + 1);
                keep -= kept;
                last = ranges.last(i) - kept;
            }
        }
        if (keep > 0) {
            last = search.isFinished() ? 0 : search.position();
        }
    }
}
