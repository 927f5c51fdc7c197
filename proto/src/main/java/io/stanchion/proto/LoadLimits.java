package io.stanchion.proto;

import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.UnacknowledgedRange;
import java.util.List;

/** The bounds of one step of a restore or an import. Proposers keep them, and the leader checks them before a step enters the log. */
public final class LoadLimits {
    /** Each message may be a run of its own, because it has its own timestamp. */
    public static final int MESSAGES_MAX = 1_024;

    /** Of one removal, and of the pending or exhausted messages of one consumer. */
    public static final int RANGES_MAX = 4_096;

    /** Leaves room to add to a sequence or a timestamp. */
    private static final long NUMBER_MAX = (1L << 62) + (1L << 60);

    private LoadLimits() {}

    /** Whether these can be sequences, counts or timestamps. */
    public static boolean areInRange(long... numbers) {
        for (long number : numbers) {
            if (number < 0 || number > NUMBER_MAX) {
                return false;
            }
        }
        return true;
    }

    /** Why a message cannot follow the sequence {@code previous}; empty if it can. */
    public static String checkMessage(long previous, long sequence, long timeNanos) {
        if (timeNanos == 0 || !areInRange(sequence, timeNanos)) {
            return "has an invalid sequence or timestamp";
        }
        return sequence > previous ? "" : "is out of order";
    }

    public static boolean hasValidPosition(ExportedConsumer consumer) {
        return areInRange(
                        consumer.getDelivered(),
                        consumer.getConsumerSeq(),
                        consumer.getFloorConsumerSeq(),
                        consumer.getMaybeDelivered())
                && consumer.getFloorConsumerSeq() <= consumer.getConsumerSeq()
                && ascend(consumer.getPendingList(), consumer.getDelivered())
                && ascend(consumer.getExhaustedList(), consumer.getDelivered());
    }

    private static boolean ascend(List<UnacknowledgedRange> ranges, long lastMax) {
        long last = 0;
        for (UnacknowledgedRange range : ranges) {
            if (range.getFirst() <= last || range.getLast() < range.getFirst() || range.getRedeliveries() < 0) {
                return false;
            }
            last = range.getLast();
        }
        return last <= lastMax && ranges.size() <= RANGES_MAX;
    }

    /** All messages up to this sequence are settled. */
    public static long ackFloorOf(ExportedConsumer consumer) {
        return consumer.getPendingCount() == 0
                ? consumer.getDelivered()
                : consumer.getPending(0).getFirst() - 1;
    }
}
