package io.stanchion.node.delivery;

import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.raftsm.delivery.Delivery;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongBinaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fills the {@link io.stanchion.raftsm.delivery.PrefetchBuffer prefetch buffers} of plain subscriptions. A subscriber
 * gets a buffer when it has more messages than its window allows, and keeps the buffer until it leaves or has acknowledged everything.
 * Owned by the thread {@code leader-term}.
 */
final class Prefetcher {
    /** A buffer is refilled when it holds at most this many messages. */
    private static final int MESSAGES_LOW = 32;

    /** A gateway clears a buffer that has been idle for twice this time, so the messages of an older buffer are sent again. */
    static final long TTL_NANOS = 5_000_000_000L;

    private static final int PAGE_MESSAGES_FIRST = 4;
    private static final int ENDED_MAX = 1_000;

    private final RemotePrefetchBuffers buffers;
    private final BooleanSupplier mayDeliver;
    private final LongSupplier nanoTime;
    private final Map<Long, PrefetchState> bySubscription = new HashMap<>();
    private final Map<String, PrefetchState> byAckInbox = new HashMap<>();

    /** Closed buffers and their subscriptions. The gateways have not yet reported how far each buffer was delivered. */
    private final Map<Long, Long> ended = new LinkedHashMap<>();

    private static final class PrefetchState {
        private final RemotePrefetchBuffers.Buffer buffer;
        private final Delivery first;
        private final Delivery.Prefetch prefetch;

        /** Messages up to here were sent to the gateway. */
        private long sentUntil;

        /** The gateway still has the messages up to here, or has delivered them. */
        private long keptUntil;

        private long sentNanos;

        /** The subscriber has received messages up to here. */
        private long deliveredUntil;

        /** How many messages to read at a time, so that they fit into a frame. */
        private int pageMessages = PAGE_MESSAGES_FIRST;

        PrefetchState(RemotePrefetchBuffers.Buffer buffer, Delivery first, Delivery.Prefetch prefetch) {
            this.buffer = buffer;
            this.first = first;
            this.prefetch = prefetch;
            this.sentUntil = first.first() - 1;
            this.keptUntil = sentUntil;
        }
    }

    /**
     * The result of a delivery.
     *
     * @param last the last message that needs no further sending
     * @param messages how many were sent to the gateway
     * @param bytes their size
     */
    record Sent(long last, int messages, int bytes) {}

    /**
     * Delivery progress reported by a gateway.
     *
     * @param subscription the subscription that received messages
     * @param until the last sequence delivered
     */
    record Delivered(long subscription, long until) {}

    /**
     * @param mayDeliver asked after messages were read, because another node may have been elected meanwhile
     * @param nanoTime a monotonic clock
     */
    Prefetcher(RemotePrefetchBuffers buffers, BooleanSupplier mayDeliver, LongSupplier nanoTime) {
        this.buffers = buffers;
        this.mayDeliver = mayDeliver;
        this.nanoTime = nanoTime;
    }

    /**
     * Delivers messages through the subscriber's prefetch buffer, and refills the buffer.
     *
     * @param first the first message of the delivery that is not done
     * @param readable given the first and last sequence of a page, returns the last one to read now; less than the first to send nothing yet
     * @return null if this delivery cannot use the buffer
     */
    @Nullable
    Sent send(Delivery delivery, long first, DeliveryPage page, LongBinaryOperator readable) {
        Delivery.Prefetch prefetch = delivery.prefetch();
        PrefetchState prefetchState = bySubscription.get(delivery.subscription());
        if (prefetch == null) {
            if (prefetchState != null) {
                discardUpTo(prefetchState, delivery.last());
            }
            return null;
        }
        if (prefetchState == null) {
            prefetchState = begin(delivery, prefetch);
        } else if (nanoTime.getAsLong() - prefetchState.sentNanos > TTL_NANOS) {
            // The buffer stays open, because only its gateway knows for certain what was delivered.
            prefetchState.keptUntil = Math.min(prefetchState.keptUntil, prefetchState.deliveredUntil);
        }
        return prefetchState == null ? null : send(prefetchState, delivery, prefetch.until(), first, page, readable);
    }

    /** A redelivery may have replaced a first delivery that was still waiting. The buffer must not deliver that message afterwards. */
    private void discardUpTo(PrefetchState prefetchState, long redelivered) {
        long last = Math.min(redelivered, prefetchState.sentUntil);
        if (last > prefetchState.deliveredUntil) {
            advance(prefetchState, last);
            prefetchState.buffer.send(prefetchState.buffer.newFrame().setFirst(last + 1));
        }
    }

    private @Nullable PrefetchState begin(Delivery delivery, Delivery.Prefetch prefetch) {
        RemotePrefetchBuffers.Buffer buffer =
                prefetch.until() > delivery.last() ? buffers.tryOpen(delivery, prefetch) : null;
        if (buffer == null) {
            return null;
        }
        PrefetchState begun = new PrefetchState(buffer, delivery, prefetch);
        bySubscription.put(delivery.subscription(), begun);
        byAckInbox.put(prefetch.ackInbox(), begun);
        return begun;
    }

    private @Nullable Sent send(
            PrefetchState prefetchState,
            Delivery delivery,
            long prefetchUntil,
            long first,
            DeliveryPage page,
            LongBinaryOperator readable) {
        boolean isLow = prefetchState.keptUntil - delivery.last() <= MESSAGES_LOW && prefetchState.buffer.mayGrow();
        long wanted = isLow ? Math.max(delivery.last(), prefetchUntil) : delivery.last();
        long from = Math.max(first, prefetchState.keptUntil + 1);
        if (wanted < from && prefetchState.deliveredUntil >= delivery.last()) {
            return new Sent(delivery.last(), 0, 0); // the gateway has delivered these already, and its buffer is full
        }
        PrefetchFrame.Builder frame = prefetchState.buffer.newFrame().setFirst(first);
        int messages = 0;
        if (from <= wanted) {
            long until = readable.applyAsLong(from, Math.min(wanted, from + prefetchState.pageMessages - 1));
            if (until < from) {
                return new Sent(first - 1, 0, 0);
            }
            page.load(delivery, from, until);
            if (page.largeAt(first) != null) {
                return null; // the buffer has delivered all earlier messages, and gets later ones only afterwards
            }
            if (!mayDeliver.getAsBoolean()) {
                return new Sent(first - 1, 0, 0);
            }
            messages = RemotePrefetchBuffers.fill(frame, page);
            prefetchState.keptUntil = messages == page.count() ? page.end(until) : page.sequence(messages) - 1;
            prefetchState.sentUntil = Math.max(prefetchState.sentUntil, prefetchState.keptUntil);
        }
        int size = page.bytes(messages);
        long last = Math.min(delivery.last(), prefetchState.keptUntil);
        prefetchState.deliveredUntil = Math.max(prefetchState.deliveredUntil, last);
        if (messages > 0) {
            prefetchState.pageMessages =
                    Math.max(1, Math.min(MESSAGES_LOW, RemotePrefetchBuffers.FRAME_BYTES_MAX / (size / messages)));
            prefetchState.buffer.resize((prefetchState.sentUntil - last)
                    * (size / messages + RemotePrefetchBuffers.MESSAGE_OVERHEAD_BYTES));
        }
        prefetchState.sentNanos = nanoTime.getAsLong();
        prefetchState.buffer.send(frame.setDeliverUntil(last));
        return new Sent(last, messages, size);
    }

    /**
     * Infers from an ack how far the prefetch buffer has delivered. An ack of a buffered message proves its delivery, even if the gateway's
     * own report is lost or late.
     *
     * @return null if the ack shows no progress
     */
    @Nullable
    Delivered delivered(AckProto ack) {
        PrefetchState prefetchState = byAckInbox.get(ack.getAckInbox());
        if (prefetchState == null) {
            return null;
        }
        int ranges = ack.getRangesCount();
        long acknowledged = ranges == 0 ? 0 : ack.getRanges(ranges - 2) + ack.getRanges(ranges - 1);
        long reported = ack.getPrefetch() == prefetchState.buffer.number() ? ack.getDeliveredUntil() : 0;
        long until = Math.min(prefetchState.sentUntil, Math.max(acknowledged, reported));
        if (until <= prefetchState.deliveredUntil) {
            return null;
        }
        advance(prefetchState, until);
        return new Delivered(prefetchState.first.subscription(), until);
    }

    /** Removes the messages up to this sequence from the buffer's accounting. */
    private void advance(PrefetchState prefetchState, long until) {
        prefetchState.buffer.resize(prefetchState.buffer.size()
                * (prefetchState.sentUntil - until)
                / (prefetchState.sentUntil - prefetchState.deliveredUntil));
        prefetchState.deliveredUntil = until;
        prefetchState.keptUntil = Math.max(prefetchState.keptUntil, until);
    }

    /** How far a closed buffer has delivered. Returns null if this ack does not show that, or if another buffer was closed since. */
    @Nullable
    Delivered deliveredAtClose(AckProto ack) {
        Long subscription = ack.getPrefetchEnded() ? ended.remove(ack.getPrefetch()) : null;
        return subscription == null ? null : new Delivered(subscription, ack.getDeliveredUntil());
    }

    /**
     * Closes the prefetch buffer of a subscription, because the subscriber has left or its connection has broken.
     *
     * @return the last message that was sent to the buffer; 0 if there is none
     */
    long close(long subscription) {
        PrefetchState prefetchState = bySubscription.get(subscription);
        if (prefetchState == null) {
            return 0;
        }
        ended.values().remove(subscription);
        ended.put(prefetchState.buffer.number(), subscription);
        if (ended.size() > ENDED_MAX) {
            Iterator<Long> oldest = ended.keySet().iterator(); // its gateway is gone
            oldest.next();
            oldest.remove();
        }
        prefetchState.buffer.close();
        forget(prefetchState);
        return prefetchState.sentUntil;
    }

    private void forget(PrefetchState prefetchState) {
        bySubscription.remove(prefetchState.first.subscription());
        byAckInbox.remove(prefetchState.prefetch.ackInbox());
    }
}
