package io.stanchion.raftsm.delivery.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive pending ranges in encoded form, with a summary by which a search skips them. A message with a deadline of its own takes about
 * four bytes. {@code PendingBlockRecord} describes the encoding. Immutable, so the model, the leader and a scan can share a page.
 */
public final class RangePage {
    private static final int NUMBERS = 8;
    private static final int RANGE_BYTES_MAX = 1 + 10 * NUMBERS;
    private static final Range ORIGIN = new Range(0, 0, 0, 0, 0);

    /** The page has the ranges that begin here or later, and before the start of the next page. */
    final long start;

    final long first;
    final long last;
    final int count;
    final int weight;
    final long messages;
    final long redeliveredMessages;

    private final long leastDeadline;
    private final long leastTimer;
    private final long leastGrant;
    private final int mostRedeliveries;
    private final int kinds;
    private final byte[] encoded;

    /** The orders in which the first range can be found without decoding the pages. A range with the key {@link #NONE} takes no part. */
    enum Order {
        DEADLINE,
        /** By deadline, without the messages that JetStream has marked as due. */
        TIMER,
        /** By deadline, only the granted and held messages. */
        GRANT,
        MOST_REDELIVERED;

        static final long NONE = Long.MAX_VALUE;

        long keyOf(Range range) {
            long deadline = range.deadlineNanos();
            return switch (this) {
                case DEADLINE -> deadline;
                case TIMER -> deadline > 0 ? deadline : NONE;
                case GRANT -> deadline >= PendingMessages.GRANTED ? deadline : NONE;
                case MOST_REDELIVERED -> range.redeliveries() > 0 ? -range.redeliveries() : NONE;
            };
        }

        long leastKeyOf(RangePage page) {
            return switch (this) {
                case DEADLINE -> page.leastDeadline;
                case TIMER -> page.leastTimer;
                case GRANT -> page.leastGrant;
                case MOST_REDELIVERED -> page.mostRedeliveries > 0 ? -page.mostRedeliveries : NONE;
            };
        }
    }

    /** The kinds of ranges of which a page knows whether it has any. */
    public enum Kind {
        ANY,
        /** Sent, and waiting for an ack until a deadline. */
        OUTSTANDING,
        /** Outstanding, and its timeout will not count as a failure. */
        IN_DOUBT,
        /** Marked as due by JetStream. */
        DUE,
        EXHAUSTED,
        /** Known only from the ack of a later message. */
        INFERRED;

        @SuppressWarnings("EnumOrdinal") // as in an EnumSet; the bit is never stored
        private final int bit = 1 << ordinal();

        public boolean includes(Range range) {
            return (bitsOf(range) & bit) != 0;
        }

        private static int bitsOf(Range range) {
            long deadline = range.deadlineNanos();
            boolean isOutstanding = range.term() != 0 && deadline != 0 && deadline < PendingMessages.GRANTED;
            return ANY.bit
                    | (isOutstanding ? OUTSTANDING.bit : 0)
                    | (isOutstanding && range.hasIgnoredAck() ? IN_DOUBT.bit : 0)
                    | (deadline == 0 ? DUE.bit : 0)
                    | (range.isExhausted() ? EXHAUSTED.bit : 0)
                    | (range.term() == 0 && range.redeliveries() == 0 && range.failures() == 0 ? INFERRED.bit : 0);
        }
    }

    /** @param ranges at least one, in sequence order */
    RangePage(long start, List<Range> ranges) {
        int allWeight = 0;
        long all = 0;
        long redelivered = 0;
        long deadline = Order.NONE;
        long timer = Order.NONE;
        long grant = Order.NONE;
        int redeliveries = 0;
        int bits = 0;
        for (int i = 0; i < ranges.size(); i++) {
            Range range = ranges.get(i);
            allWeight += range.weight();
            long size = range.size();
            long nanos = range.deadlineNanos();
            all += size;
            redelivered += range.redeliveries() > 0 ? size : 0;
            deadline = Math.min(deadline, nanos);
            timer = nanos < timer && nanos > 0 ? nanos : timer;
            grant = nanos >= PendingMessages.GRANTED && nanos < grant ? nanos : grant;
            redeliveries = Math.max(redeliveries, range.redeliveries());
            bits |= Kind.bitsOf(range);
        }
        this.start = start;
        count = ranges.size();
        first = ranges.get(0).first();
        last = ranges.get(count - 1).last();
        weight = allWeight;
        messages = all;
        redeliveredMessages = redelivered;
        leastDeadline = deadline;
        leastTimer = timer;
        leastGrant = grant;
        mostRedeliveries = redeliveries;
        kinds = bits;
        encoded = encode(ranges);
    }

    /** @param encoded from {@link #toByteString} */
    public static RangePage parse(long start, ByteString encoded) {
        List<Range> ranges = new ArrayList<>();
        decode(new Input(encoded.toByteArray()), ranges);
        return new RangePage(start, ranges);
    }

    public ByteString toByteString() {
        return ByteString.copyFrom(encoded);
    }

    public int rangeCount() {
        return count;
    }

    boolean has(Kind kind) {
        return (kinds & kind.bit) != 0;
    }

    void decodeTo(List<Range> ranges) {
        decode(new Input(encoded), ranges);
    }

    private static byte[] encode(List<Range> ranges) {
        byte[] out = new byte[RANGE_BYTES_MAX + Long.BYTES * ranges.size()];
        int end = 0;
        Range previous = ORIGIN;
        for (int i = 0; i < ranges.size(); i++) {
            Range range = ranges.get(i);
            out = end + RANGE_BYTES_MAX <= out.length ? out : Arrays.copyOf(out, 2 * out.length);
            long later = range.deadlineNanos() - previous.deadlineNanos();
            long steps = later / PendingMessages.DEADLINE_STEP_NANOS;
            int mask = end++;
            end = write(out, end, mask, 0, range.first() - previous.last() - 1);
            end = write(out, end, mask, 1, range.last() - range.first());
            end = write(out, end, mask, 2, range.gaps() - previous.gaps());
            end = write(out, end, mask, 3, steps);
            end = write(out, end, mask, 4, later - steps * PendingMessages.DEADLINE_STEP_NANOS);
            end = write(out, end, mask, 5, deliveriesOf(range) - deliveriesOf(previous));
            end = write(out, end, mask, 6, (long) range.failures() - previous.failures());
            end = write(out, end, mask, 7, range.term() - previous.term());
            previous = range;
        }
        return Arrays.copyOf(out, end);
    }

    private static long deliveriesOf(Range range) {
        return 2L * range.redeliveries() + (range.hasIgnoredAck() ? 1 : 0);
    }

    /** Appends a number unless it is 0, and returns the new end. */
    private static int write(byte[] out, int end, int maskAt, int bit, long number) {
        return number == 0 ? end : writeVarint(out, end, maskAt, bit, number);
    }

    private static int writeVarint(byte[] out, int end, int maskAt, int bit, long number) {
        out[maskAt] |= (byte) (1 << bit);
        int next = end;
        long rest = CodedOutputStream.encodeZigZag64(number);
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out[next++] = (byte) (rest | 0x80);
        }
        out[next] = (byte) rest;
        return next + 1;
    }

    private static void decode(Input in, List<Range> ranges) {
        Range range = ORIGIN;
        while (in.next < in.bytes.length) {
            int mask = in.bytes[in.next++];
            long first = range.last() + 1 + in.read(mask, 0);
            long last = first + in.read(mask, 1);
            long gaps = range.gaps() + in.read(mask, 2);
            long deadline =
                    range.deadlineNanos() + in.read(mask, 3) * PendingMessages.DEADLINE_STEP_NANOS + in.read(mask, 4);
            long deliveries = deliveriesOf(range) + in.read(mask, 5);
            int failures = (int) (range.failures() + in.read(mask, 6));
            long term = range.term() + in.read(mask, 7);
            range = new Range(
                    first, last, gaps, deadline, (int) (deliveries >> 1), failures, term, (deliveries & 1) != 0);
            ranges.add(range);
        }
    }

    private static final class Input {
        final byte[] bytes;
        int next;

        Input(byte[] bytes) {
            this.bytes = bytes;
        }

        long read(int mask, int bit) {
            return (mask & (1 << bit)) == 0 ? 0 : readVarint();
        }

        private long readVarint() {
            long number = 0;
            byte part = -1;
            for (int shift = 0; part < 0; shift += 7) {
                part = bytes[next++];
                number |= (part & 0x7FL) << shift;
            }
            return CodedInputStream.decodeZigZag64(number);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RangePage that && start == that.start && Arrays.equals(encoded, that.encoded);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encoded);
    }

    @Override
    public String toString() {
        return count + " ranges in " + first + ".." + last;
    }
}
