package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.stream.PurgeProgress;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.function.LongPredicate;

/** One step of a purge. It does what the work of its entry allows, and the reply says where the next step continues. */
final class StreamPurge {
    private final StreamContentEditor editor;
    private final SubjectFilter filter;

    // As in PurgeProgress
    private long first;
    private long last;
    private long keep;

    StreamPurge(StreamContentEditor editor, PurgeProto request) {
        this.editor = editor;
        filter = SubjectFilter.of(request.getFilter());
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
        editor.work().grant(4 * WorkBudget.ROW); // each step makes progress, whatever else its entry has done
        if (filter.isAll() && keep == 0 && last == editor.content().last) {
            editor.clear();
            first = last + 1;
        } else if (filter.isLiteral()) {
            purgeSubject(filter.patterns().get(0).text());
        } else {
            skipKept();
            if (keep == 0) {
                first = editor.removeIf(first, last, this::select);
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

    private LongPredicate select(ByteString subject) {
        boolean matches = filter.matches(subject);
        return sequence -> matches;
    }

    private void purgeSubject(ByteString subject) {
        SubjectRow row = editor.subject(subject);
        while (editor.work().isLeft()) {
            if (row == null || row.messages <= keep || !editor.tryRemoveOldest(row, last)) {
                first = last + 1;
                return;
            }
        }
    }

    /** Moves {@code last} back over the messages that stay. */
    private void skipKept() {
        while (keep > 0 && first <= last && editor.work().isLeft()) {
            RunManifest run = editor.content().runUpTo(last);
            if (run == null) {
                last = 0;
                return;
            }
            editor.work().spend(WorkBudget.ROW + (long) WorkBudget.MESSAGE * run.length());
            editor.work().spendOnWalk(run, Order.DESCENDING);
            MessageSet messages = run.messages();
            SequenceRanges ranges = messages.ranges(filter, first, last);
            last = run.first() - 1;
            for (int i = ranges.ranges() - 1; i >= 0 && keep > 0; i--) {
                long kept = Math.min(keep, ranges.last(i) - ranges.first(i) + 1);
                keep -= kept;
                last = keep == 0 ? ranges.last(i) - kept : last;
            }
        }
    }
}
