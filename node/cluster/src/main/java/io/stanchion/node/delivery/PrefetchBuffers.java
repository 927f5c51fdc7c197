package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.node.peer.ForwardedDeliveries;
import io.stanchion.node.peer.MessageContents;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.peer.PrefetchedMessage;
import io.stanchion.raftsm.delivery.PrefetchBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PrefetchBuffer prefetch buffers} of this node's subscribers. Thread-safe.
 *
 * <p>A buffer delivers messages without asking the leader, but only for 200 ms after the leader's last frame for that buffer. Then the
 * buffer waits for the next frame, because the leader may have lost contact with the other nodes, and they may have deleted these messages.
 */
final class PrefetchBuffers implements PrefetchedDeliveries {
    /** A new leader waits longer than this for gateways that do not answer it. */
    static final long LEADER_HEARD_NANOS = 200_000_000L;

    /**
     * A buffer is cleared if the leader has sent nothing to it for this time. The leader sends the messages again after half of this time.
     */
    static final long IDLE_TIMEOUT_NANOS = 10_000_000_000L;

    /**
     * An empty buffer remembers what it has delivered for this time. By then the leader has learned of the deliveries, or has lost this
     * node.
     */
    static final long RETENTION_NANOS = 300_000_000_000L;

    /** The leader refills a buffer that has 32 messages left. Below this number, the leader is notified at once. */
    private static final int MESSAGES_LOW = 16;

    private final Function<String, MessageBus> clients;
    private final ForwardedDeliveries forwarded;
    private final LongSupplier nanoTime;

    /** By ack inbox, or by {@link PrefetchedDeliveries#keyOf}. */
    private final ConcurrentMap<String, Entry> all = new ConcurrentHashMap<>();

    private final AtomicLong latestTerm = new AtomicLong();

    private static final class Entry {
        final long number;
        final long term;

        /** Held while a message is sent, so that the subscriber gets messages in order. */
        final Lock lock = new ReentrantLock();

        /** Guarded by the lock. */
        final PrefetchBuffer<ByteString> buffer;

        volatile long heardNanos;

        Entry(PrefetchFrame frame, MessageBus bus, ForwardedDeliveries forwarded) {
            this.number = frame.getNumber();
            this.term = frame.getTerm();
            Subject inbox = Subject.of(frame.getInbox());
            Term leader = Term.of(term);
            AuthorizedRecipient recipient =
                    frame.hasRecipient() ? AuthorizedRecipient.from(frame.getRecipient()) : null;
            this.buffer = new PrefetchBuffer<>(frame.getWindow(), message -> {
                Object destination = recipient != null && !recipient.isOfStreaming() && bus instanceof Router ofConsumer
                        ? ofConsumer.boundDestination(inbox, null, recipient)
                        : bus.destination(inbox, recipient);
                if (destination == null) {
                    return false; // another user may listen to the inbox, and that must not count as a delivery
                }
                if (destination instanceof NextHop.Path) {
                    return false; // the subscriber has moved, and a forwarded message could arrive after its redelivery
                }
                Message delivery = recipient == null || recipient.isOfStreaming()
                        ? new Message(inbox, null, 0, MessageContents.copyOf(message), leader, null, recipient)
                        : new MessagePage(inbox, message.toByteArray(), new int[] {message.size()}, leader, recipient)
                                .message(0);
                try {
                    // The subscriber may also have moved if its connection here is half-open.
                    return forwarded.forward(
                            delivery,
                            () -> (bus instanceof Router router && router.isOnSeveralNodes(inbox, recipient))
                                    ? router.publishOnNode(delivery)
                                    : bus.publish(delivery));
                } finally {
                    delivery.content().release(); // a receiver that keeps the buffer has retained it
                }
            });
        }
    }

    /**
     * Delivery progress of a prefetch buffer.
     *
     * @param bufferNumber identifies the buffer
     * @param until the last sequence delivered
     * @param isLow whether to notify the leader at once, because the buffer is nearly empty
     * @param isLast whether the buffer is closed
     */
    record Delivered(long bufferNumber, long until, boolean isLow, boolean isLast) {}

    /**
     * @param clients returns the bus of an account
     * @param nanoTime a monotonic clock
     */
    PrefetchBuffers(Function<String, MessageBus> clients, ForwardedDeliveries forwarded, LongSupplier nanoTime) {
        this.forwarded = forwarded;
        this.clients = clients;
        this.nanoTime = nanoTime;
    }

    /** Delivers and buffers the messages of a frame from the leader. Returns the final progress if the frame closes the buffer. */
    @Nullable
    Delivered onFrame(PrefetchFrame frame) {
        if (latestTerm.accumulateAndGet(frame.getTerm(), Math::max) > frame.getTerm()) {
            return null; // a delayed frame from a former leader
        }
        long now = nanoTime.getAsLong();
        Entry entry = all.compute(frame.getAckInbox(), (inbox, known) -> touch(frame, known, now));
        if (entry == null || entry.number != frame.getNumber()) {
            return null;
        }
        entry.lock.lock();
        try {
            if (frame.getPrevious() <= entry.buffer.lastAdded()) {
                for (PrefetchedMessage message : frame.getMessagesList()) {
                    entry.buffer.add(message.getSequence(), message.getContent());
                }
            }
            entry.buffer.dropBelow(frame.getEnd() ? Long.MAX_VALUE : frame.getFirst());
            entry.buffer.deliverUntil(frame.getDeliverUntil());
            if (!frame.getEnd()) {
                return null;
            }
            all.remove(frame.getAckInbox(), entry);
            return new Delivered(entry.number, entry.buffer.lastDelivered(), true, true);
        } finally {
            entry.lock.unlock();
        }
    }

    /** Runs inside the map's update, so that {@link #expireIdle} never drops a buffer that is taking a frame. */
    private @Nullable Entry touch(PrefetchFrame frame, @Nullable Entry known, long nowNanos) {
        // A frame without messages may close a buffer that does not exist here.
        boolean isNew = (known == null || known.number < frame.getNumber()) && frame.getMessagesCount() > 0;
        Entry entry = isNew ? new Entry(frame, clients.apply(frame.getAccount()), forwarded) : known;
        if (entry != null && entry.number == frame.getNumber()) {
            entry.heardNanos = nowNanos;
        }
        return entry;
    }

    /** Handles a subscriber's ack. Returns null if the ack has released no further message. */
    @Nullable
    Delivered acknowledge(String ackInbox, long sequence) {
        Entry entry = all.get(ackInbox);
        if (entry == null || nanoTime.getAsLong() - entry.heardNanos > LEADER_HEARD_NANOS) {
            return null;
        }
        entry.lock.lock();
        try {
            boolean isGiven = all.get(ackInbox) == entry && entry.buffer.acknowledge(sequence);
            return isGiven
                    ? new Delivered(
                            entry.number, entry.buffer.lastDelivered(), entry.buffer.size() < MESSAGES_LOW, false)
                    : null;
        } finally {
            entry.lock.unlock();
        }
    }

    @Override
    public @Nullable Release releaseNext(String bufferKey, long acknowledged) {
        Delivered delivered = acknowledge(bufferKey, acknowledged);
        return delivered == null ? null : new Release(delivered.bufferNumber(), delivered.until(), delivered.isLow());
    }

    /** Drops the buffers that earlier leaders have filled. */
    void onNewTerm(long term) {
        latestTerm.accumulateAndGet(term, Math::max);
        all.values().removeIf(entry -> entry.term < term);
    }

    /** Clears, and later drops, buffers that the leader no longer uses. To be called periodically, until it returns false: no buffer is left. */
    boolean expireIdle() {
        long now = nanoTime.getAsLong();
        for (String key : all.keySet()) {
            all.computeIfPresent(key, (same, entry) -> now - entry.heardNanos > RETENTION_NANOS ? null : entry);
        }
        for (Entry entry : all.values()) {
            entry.lock.lock();
            try {
                if (now - entry.heardNanos > IDLE_TIMEOUT_NANOS) {
                    entry.buffer.clear();
                }
            } finally {
                entry.lock.unlock();
            }
        }
        return !all.isEmpty();
    }
}
