package io.stanchion.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.jetstream.ForwardedRun;
import io.stanchion.proto.jetstream.ForwardedRuns;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The latest JetStream deliveries that this node has passed on to its clients and links. A leader reports its deliveries to the log late, so its
 * successor learns the last ones from here. Only ack subjects are kept, and the oldest make room for new ones. Thread-safe.
 */
public final class ForwardedDeliveries {
    private static final int BYTES_MAX = MemoryPool.FORWARDED_DELIVERIES.fixedBytes();
    private static final int ENTRY_BYTES = 64;

    // The tokens of $JS.ACK.<stream>.<consumer>.<deliveries>.<stream sequence>.<consumer sequence>.<time>.<pending>
    private static final int STREAM = 2;
    private static final int CONSUMER = 3;
    private static final int DELIVERIES = 4;
    private static final int STREAM_SEQUENCE = 5;
    private static final int CONSUMER_SEQUENCE = 6;
    private static final int TIME = 7;

    private final LongSupplier nanoTime;

    // Guarded by this.
    private final Deque<Entry> entries = new ArrayDeque<>();
    private int bytes;
    private long latestTerm;

    /** Deliveries with consecutive stream sequences and consumer sequences. */
    private static final class Entry {
        final String account;

        /** Of the first delivery, up to the time. */
        final byte[] ackSubject;

        final int count;
        final long nanos;

        Entry(String account, byte[] ackSubject, int count, long nanos) {
            this.account = account;
            this.ackSubject = ackSubject;
            this.count = count;
            this.nanos = nanos;
        }
    }

    public ForwardedDeliveries(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Called after a receiver has taken a message of any kind. */
    public void add(String account, Message message) {
        Term term = message.term();
        Subject reply = message.reply();
        if (term != null && reply != null && JetStreamDelivery.isAckSubject(reply)) {
            add(term, new Entry(account, ackSubjectAt(reply.array(), 0), 1, nanoTime.getAsLong()));
        }
    }

    /** Called after a receiver has taken a page. Redeliveries come first in a page, so its ends show whether it is one run of new messages. */
    public void add(String account, MessagePage page) {
        if (!page.isOfJetStream()) {
            return;
        }
        long now = nanoTime.getAsLong();
        int last = page.count() - 1;
        byte[] first = ackSubjectOf(page, 0);
        boolean isRun = last == 0
                || (number(first, DELIVERIES) == 1
                        && number(ackSubjectOf(page, last), STREAM_SEQUENCE) == number(first, STREAM_SEQUENCE) + last);
        add(page.term(), new Entry(account, first, isRun ? page.count() : 1, now));
        for (int i = 1; i <= last && !isRun; i++) {
            add(page.term(), new Entry(account, ackSubjectOf(page, i), 1, now));
        }
    }

    private synchronized void add(Term term, Entry entry) {
        if (term.number() < latestTerm) {
            return; // the router may have dropped it
        }
        latestTerm = term.number();
        entries.add(entry);
        bytes += ENTRY_BYTES + entry.ackSubject.length;
        while (bytes > BYTES_MAX) {
            bytes -= ENTRY_BYTES + entries.remove().ackSubject.length;
        }
    }

    /** Ignores the deliveries of earlier terms from now on. Must be called before the routers drop them. */
    public synchronized void onNewTerm(long term) {
        latestTerm = Math.max(latestTerm, term);
    }

    private synchronized List<Entry> snapshot() {
        return List.copyOf(entries);
    }

    /** The deliveries by consumer. */
    public List<ForwardedRuns> toProto() {
        Map<List<String>, ForwardedRuns.Builder> byConsumer = new LinkedHashMap<>();
        List<Entry> all = snapshot();
        long now = nanoTime.getAsLong();
        for (Entry entry : all) {
            String stream = name(entry.ackSubject, STREAM);
            String consumer = name(entry.ackSubject, CONSUMER);
            long first = number(entry.ackSubject, STREAM_SEQUENCE);
            byConsumer
                    .computeIfAbsent(
                            List.of(entry.account, stream, consumer),
                            key -> ForwardedRuns.newBuilder()
                                    .setAccount(entry.account)
                                    .setStream(stream)
                                    .setConsumer(consumer))
                    .addRuns(ForwardedRun.newBuilder()
                            .setFirst(first)
                            .setLast(first + entry.count - 1)
                            .setLastConsumerSeq(number(entry.ackSubject, CONSUMER_SEQUENCE) + entry.count - 1)
                            .setDeliveries((int) Math.min(Integer.MAX_VALUE, number(entry.ackSubject, DELIVERIES)))
                            .setAgeNanos(now - entry.nanos));
        }
        return byConsumer.values().stream().map(ForwardedRuns.Builder::build).toList();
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

    private static String name(byte[] ackSubject, int token) {
        int start = skipTokens(ackSubject, 0, token);
        return new String(ackSubject, start, Math.max(0, skipTokens(ackSubject, start, 1) - start - 1), UTF_8);
    }

    private static long number(byte[] ackSubject, int token) {
        long value = 0;
        for (int at = skipTokens(ackSubject, 0, token); at < ackSubject.length && ackSubject[at] != '.'; at++) {
            value = 10 * value + ackSubject[at] - '0';
        }
        return value;
    }
}
