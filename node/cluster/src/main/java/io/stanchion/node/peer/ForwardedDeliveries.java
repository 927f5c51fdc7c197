package io.stanchion.node.peer;

import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.jetstream.ForwardedRun;
import io.stanchion.proto.jetstream.ForwardedRuns;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The latest JetStream deliveries that this node has passed on to its clients and links. A leader reports its deliveries to the log late, so its
 * successor learns from here which have arrived, and which have not. Only ack subjects are kept, and the oldest make room for new ones. Thread-safe.
 */
public final class ForwardedDeliveries {
    private static final int BYTES_MAX = MemoryPool.FORWARDED_DELIVERIES.fixedBytes();
    private static final int ENTRY_BYTES = 64;

    /** The new leader compares the age of the forgotten deliveries with times of its predecessor, whose clock may differ by this much. */
    private static final long CLOCK_SKEW_NANOS = 1_000_000_000L;

    // The tokens of $JS.ACK.<stream>.<consumer>.<deliveries>.<stream sequence>.<consumer sequence>.<time>.<pending>
    private static final int DELIVERIES = 4;
    private static final int STREAM_SEQUENCE = 5;
    private static final int CONSUMER_SEQUENCE = 6;
    private static final int TIME = 7;

    private final String nodeId;
    private final LongSupplier nanoTime;
    private final AtomicInteger inProgress = new AtomicInteger();

    // Guarded by this.
    private final Deque<Entry> entries = new ArrayDeque<>();
    private int bytes;
    private long completeSinceNanos;

    /** Deliveries with consecutive stream sequences and consumer sequences. */
    private static final class Entry {
        final long member;

        /** Of the first delivery, up to the time. */
        final byte[] ackSubject;

        final int count;
        final long nanos;

        Entry(long member, byte[] ackSubject, int count, long nanos) {
            this.member = member;
            this.ackSubject = ackSubject;
            this.count = count;
            this.nanos = nanos;
        }
    }

    public ForwardedDeliveries(String nodeId, LongSupplier nanoTime) {
        this.nodeId = nodeId;
        this.nanoTime = nanoTime;
        completeSinceNanos = nanoTime.getAsLong();
    }

    /**
     * Delivers a message of any kind.
     *
     * @param delivery returns whether a receiver has taken the message, which is also the result
     */
    public boolean forward(Message message, BooleanSupplier delivery) {
        AuthorizedRecipient to = message.recipient();
        Subject reply = message.reply();
        return (to == null || !to.isTrackedBy(nodeId) || reply == null)
                ? delivery.getAsBoolean()
                : track(
                        delivery,
                        () -> add(new Entry(to.member(), ackSubjectAt(reply.array(), 0), 1, nanoTime.getAsLong())));
    }

    /** The same for a page. */
    public boolean forward(MessagePage page, BooleanSupplier delivery) {
        AuthorizedRecipient to = page.recipient();
        return (to == null || !to.isTrackedBy(nodeId))
                ? delivery.getAsBoolean()
                : track(delivery, () -> add(to.member(), page));
    }

    private boolean track(BooleanSupplier delivery, Runnable onTaken) {
        inProgress.incrementAndGet();
        try {
            boolean isTaken = delivery.getAsBoolean();
            if (isTaken) {
                onTaken.run();
            }
            return isTaken;
        } finally {
            inProgress.decrementAndGet();
        }
    }

    /** Whether a client may have a delivery that {@link #toProto} lacks yet. */
    public boolean isBusy() {
        return inProgress.get() > 0;
    }

    /** Redeliveries come first in a page, so its ends show whether it is one run of new messages. */
    private void add(long member, MessagePage page) {
        long now = nanoTime.getAsLong();
        int last = page.count() - 1;
        byte[] first = ackSubjectOf(page, 0);
        boolean isRun = last == 0
                || (number(first, DELIVERIES) == 1
                        && number(ackSubjectOf(page, last), STREAM_SEQUENCE) == number(first, STREAM_SEQUENCE) + last);
        add(new Entry(member, first, isRun ? page.count() : 1, now));
        for (int i = 1; i <= last && !isRun; i++) {
            add(new Entry(member, ackSubjectOf(page, i), 1, now));
        }
    }

    private synchronized void add(Entry entry) {
        entries.add(entry);
        bytes += ENTRY_BYTES + entry.ackSubject.length;
        while (bytes > BYTES_MAX) {
            Entry oldest = entries.remove();
            bytes -= ENTRY_BYTES + oldest.ackSubject.length;
            completeSinceNanos = oldest.nanos + CLOCK_SKEW_NANOS;
        }
    }

    /** The answer to the leader of this term. */
    public synchronized ForwardedReport toProto(long term) {
        Map<Long, ForwardedRuns.Builder> byMember = new LinkedHashMap<>();
        long now = nanoTime.getAsLong();
        for (Entry entry : entries) {
            long first = number(entry.ackSubject, STREAM_SEQUENCE);
            byMember.computeIfAbsent(entry.member, key -> ForwardedRuns.newBuilder())
                    .addRuns(ForwardedRun.newBuilder()
                            .setFirst(first)
                            .setLast(first + entry.count - 1)
                            .setLastConsumerSeq(number(entry.ackSubject, CONSUMER_SEQUENCE) + entry.count - 1)
                            .setDeliveries((int) Math.min(Integer.MAX_VALUE, number(entry.ackSubject, DELIVERIES)))
                            .setAgeNanos(now - entry.nanos));
        }
        ForwardedReport.Builder report =
                ForwardedReport.newBuilder().setTerm(term).setCompleteNanos(now - completeSinceNanos);
        byMember.forEach((member, runs) -> report.putMembers(member, runs.build()));
        return report.build();
    }

    private static byte[] ackSubjectOf(MessagePage page, int index) {
        int start = page.start(index);
        return ackSubjectAt(
                page.array(),
                start + JetStreamPageFormat.LENGTHS_BYTES + JetStreamPageFormat.subjectBytes(page.array(), start));
    }

    private static byte[] ackSubjectAt(byte[] array, int start) {
        return Arrays.copyOfRange(array, start, skipTokens(array, start, TIME));
    }

    private static int skipTokens(byte[] array, int start, int tokens) {
        int at = start;
        for (int dots = 0; dots < tokens && at < array.length; at++) {
            dots += array[at] == '.' ? 1 : 0;
        }
        return at;
    }

    private static long number(byte[] ackSubject, int token) {
        long value = 0;
        for (int at = skipTokens(ackSubject, 0, token); at < ackSubject.length && ackSubject[at] != '.'; at++) {
            value = 10 * value + ackSubject[at] - '0';
        }
        return value;
    }
}
