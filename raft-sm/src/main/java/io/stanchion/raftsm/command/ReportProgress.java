package io.stanchion.raftsm.command;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.MemberProgress;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;
import io.stanchion.raftsm.model.ChannelFaultException;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Resending;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The leader reports its deliveries and the acks of subscribers. It has delivered already, without waiting for this
 * entry.
 *
 * @param term of the reporting leader. The command has no effect if it is appended in a later term, whose leader has
 *     newer state
 * @param consumers the consumers that have changed. A consumer that was deleted meanwhile is ignored
 * @param arrivedUntilNanos the next leader need not repeat the deliveries before this time; 0 unless a handover follows
 */
record ReportProgress(long term, List<ConsumerProgress> consumers, long arrivedUntilNanos) implements Command {
    static String check(ReportProgressProto proto) {
        for (ConsumerProgress consumer : proto.getConsumersList()) {
            String problem = check(consumer);
            if (!problem.isEmpty()) {
                return problem;
            }
        }
        return "";
    }

    /** The invariants of a dispatcher. A report that breaks them would stop every replica, and again at each restart. */
    private static String check(ConsumerProgress consumer) {
        List<PendingMessages.Range> ranges = new ArrayList<>();
        for (MemberProgress member : consumer.getMembersList()) {
            String problem = RangeCodec.check(member.getPendingList());
            if (!problem.isEmpty()) {
                return problem;
            }
            ranges.addAll(RangeCodec.decode(member.getPendingList()));
        }
        JetStreamProgress jetStream = consumer.getJetStream();
        String invalid = SequenceRanges.checkPairs(consumer.getUndeliveredList())
                + SequenceRanges.checkPairs(jetStream.getExhaustedList())
                + SequenceRanges.checkPairs(jetStream.getAcknowledgedList());
        if (!invalid.isEmpty()) {
            return invalid;
        }
        SequenceRanges undelivered = SequenceRanges.fromPairs(consumer.getUndeliveredList());
        List<PendingMessages.Range> unsettled = new ArrayList<>(ranges);
        for (int i = 0; i < undelivered.ranges(); i++) {
            unsettled.add(new PendingMessages.Range(undelivered.first(i), undelivered.last(i), 0, 0, 0));
        }
        unsettled.sort(Comparator.comparingLong(PendingMessages.Range::first));
        long last = 0;
        for (PendingMessages.Range range : unsettled) {
            if (range.first() <= last) {
                return "a message that is pending at two members";
            }
            last = range.last();
        }
        return last > consumer.getLastSent()
                ? "a pending message that was never sent"
                : checkCoverage(consumer, ranges);
    }

    private static String checkCoverage(ConsumerProgress consumer, List<PendingMessages.Range> ranges) {
        String problem = SequenceRanges.checkPairs(consumer.getChangedList());
        if (!problem.isEmpty()) {
            return problem;
        }
        long base = consumer.getBaseSequence();
        SequenceRanges changed = SequenceRanges.fromPairs(consumer.getChangedList());
        if (base < 0
                || base > consumer.getLastSent()
                || (changed.ranges() > 0 && changed.last(changed.ranges() - 1) > base)) {
            return "changed messages, base sequence and last sent sequence are out of order";
        }
        SequenceRanges covered = UnreportedChanges.coveredBy(consumer);
        return ranges.stream().allMatch(range -> covered.encloses(range.first(), range.last()))
                ? ""
                : "a pending message that the report does not cover";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        if (context.term() != term) {
            // A former leader that has not noticed its end yet must not confirm the acks of JetStream clients.
            return consumers.stream().anyMatch(ConsumerProgress::hasJetStream)
                    ? CommandResult.refused(Refusal.Code.NO_LEADER)
                    : CommandResult.NOTHING;
        }
        if (arrivedUntilNanos > 0) {
            state.onDeliveriesArrived(Math.min(arrivedUntilNanos, context.timeNanos()));
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        for (ConsumerProgress report : consumers) {
            Consumer consumer = state.consumer(report.getConsumer());
            if (consumer == null) {
                continue;
            }
            try {
                consumer.update(report);
                Resending.onReport(consumer, term, report.getResendIndex());
                JetStreamMember member = consumer.jetStreamMember();
                if (member != null && report.hasJetStream()) {
                    member.update(report.getJetStream(), out);
                }
            } catch (RuntimeException e) {
                throw new ChannelFaultException(consumer.channel(), e);
            }
        }
        return CommandResult.of(out);
    }
}
