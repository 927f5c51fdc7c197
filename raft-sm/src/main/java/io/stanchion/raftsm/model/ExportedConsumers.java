package io.stanchion.raftsm.model;

import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Converts between the replicated state of a consumer and the form in which it moves between servers. Owned by the apply thread. */
public final class ExportedConsumers {
    /** An archive lists each pending message. A consumer with more continues at its ack floor. */
    private static final int LISTED_MESSAGES_MAX = 16_384;

    /** The memory of a consumer covers this many. Older ranges are joined, as by the leader. */
    private static final int EXHAUSTED_RANGES_MAX = 32;

    private static final int PAGE_BYTES = 64 << 10;

    private ExportedConsumers() {}

    /** The consumers whose names sort after this one, as many as fit into a page. */
    public static List<ExportedConsumer> page(Stream stream, String after) {
        List<ExportedConsumer> page = new ArrayList<>();
        if (stream.consumers() instanceof JetStreamMembers members) {
            Iterator<JetStreamMember> left = members.after(after).iterator();
            for (int bytes = 0; bytes < PAGE_BYTES && left.hasNext(); ) {
                JetStreamMember member = left.next();
                if (StreamSources.isForCopy(member.config())) {
                    continue; // its mirror or source creates it again
                }
                ExportedConsumer consumer = of(member);
                page.add(consumer);
                bytes += consumer.getSerializedSize() + member.pending().rangeCount();
            }
        }
        return page;
    }

    private static ExportedConsumer of(JetStreamMember member) {
        JetStreamProgress progress = member.record().getProgress();
        long lastSent = member.consumer().lastSent();
        ExportedConsumer.Builder exported = ExportedConsumer.newBuilder()
                .setName(member.name())
                .setConfig(member.config())
                .setCreatedNanos(member.record().getCreatedNanos())
                .setDelivered(lastSent)
                .setConsumerSeq(progress.getConsumerSeq())
                .setFloorConsumerSeq(progress.getFloorConsumerSeq())
                .setMaybeDelivered(Math.max(
                        progress.getMaybeDelivered(), progress.getReservedConsumerSeq() - progress.getConsumerSeq()));
        if (member.isShared() || !tryListPending(member.pending(), exported)) {
            long floor = ackFloorOf(member);
            exported.clearPending()
                    .setDelivered(floor)
                    .setMaybeDelivered(exported.getMaybeDelivered() + lastSent - floor);
        }
        SequenceRanges exhausted =
                SequenceRanges.fromPairs(progress.getExhaustedList()).upTo(exported.getDelivered());
        for (int i = 0; i < exhausted.ranges() && exhausted.size() <= LISTED_MESSAGES_MAX; i++) {
            exported.addExhaustedBuilder().setFirst(exhausted.first(i)).setLast(exhausted.last(i));
        }
        return exported.build();
    }

    /** An inferred range may contain messages that the filter skips, so it cannot be listed. */
    private static boolean tryListPending(PendingMessages pending, ExportedConsumer.Builder exported) {
        if (pending.size() > LISTED_MESSAGES_MAX) {
            return false;
        }
        for (Range range : pending.ranges()) {
            if (ScanRequest.isInferred(range)) {
                return false;
            }
            int redeliveries = Math.max(0, range.redeliveries() - (range.isQueued() ? 1 : 0));
            for (long first = range.first(); first <= range.last(); ) {
                long last = range.span().lastOfRun(first);
                exported.addPendingBuilder().setFirst(first).setLast(last).setRedeliveries(redeliveries);
                first = range.after(last);
            }
        }
        return exported.getPendingCount() <= LoadLimits.RANGES_MAX;
    }

    private static long ackFloorOf(JetStreamMember member) {
        List<PendingMessages> holders = new ArrayList<>(List.of(member.pending()));
        member.consumer().members().forEach(subscription -> holders.add(subscription.pending()));
        return holders.stream()
                .filter(pending -> !pending.isEmpty())
                .mapToLong(pending -> pending.first() - 1)
                .reduce(member.consumer().deliveredUntil(), Math::min);
    }

    /** A work queue keeps its messages below the ack floor: the other server would have deleted them if they were acknowledged. */
    static JetStreamMemberRecord.Builder recordOf(ExportedConsumer consumer, long nowNanos) {
        // An archive does not say whether an earlier filter has selected the pending messages, so assume that one has.
        boolean isFiltered =
                !JetStreamMemberState.filtersOf(consumer.getConfig()).isEmpty();
        int filterChanges = isFiltered && consumer.getPendingCount() > 0 ? 1 : 0;
        JetStreamProgress.Builder progress = JetStreamProgress.newBuilder()
                .setFilterChanges(filterChanges)
                .setConsumerSeq(consumer.getConsumerSeq())
                .setFloorConsumerSeq(consumer.getFloorConsumerSeq())
                .setMaybeDelivered(consumer.getMaybeDelivered());
        int oldest = Math.max(0, consumer.getExhaustedCount() - EXHAUSTED_RANGES_MAX);
        for (int i = oldest; i < consumer.getExhaustedCount(); i++) {
            long first = consumer.getExhausted(i == oldest ? 0 : i).getFirst();
            progress.addExhausted(first).addExhausted(consumer.getExhausted(i).getLast() - first);
        }
        return JetStreamMemberRecord.newBuilder()
                .setName(consumer.getName())
                .setCreatedNanos(consumer.getCreatedNanos() == 0 ? nowNanos : consumer.getCreatedNanos())
                .setLastSent(consumer.getDelivered())
                .setFilteredSince(LoadLimits.ackFloorOf(consumer))
                .setFilterChanges(filterChanges)
                .setProgress(progress);
    }

    /** The messages are due at once, or wait for their keys. As after an election, their last delivery does not count against {@code max_deliver}. */
    static List<Range> pendingOf(ExportedConsumer consumer, long term) {
        return consumer.getPendingList().stream()
                .map(range -> new Range(
                        range.getFirst(),
                        range.getLast(),
                        0,
                        0,
                        range.getRedeliveries(),
                        range.getRedeliveries(),
                        term,
                        false))
                .map(range -> consumer.getConfig().getOrderKeyCount() == 0 ? range : range.held())
                .toList();
    }
}
