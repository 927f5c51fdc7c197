package io.stanchion.gateway.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.EvictionPolicy;
import io.stanchion.gateway.core.memory.EvictionPolicy.Held;
import io.stanchion.limit.Limit;
import io.stanchion.proto.AuthorizedRecipient;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps responses for clients that are reconnecting. A client library uses the same inbox after it has reconnected, to this node or
 * another, and still waits for the responses to its earlier requests. So a response without a subscriber is kept until the inbox has one
 * again.
 *
 * <p>Responses are dropped after {@link #TIMEOUT_MILLIS}. Beyond {@link #bytesMax}, the user with the most loses responses at once, which is
 * logged once. Each account has its own instance. Thread-safe.
 */
final class UndeliveredReplyBuffer {
    static final long TIMEOUT_MILLIS = 10_000;

    /** An upper estimate of the memory that a response needs besides its bytes. */
    private static final int OVERHEAD_BYTES = 100;

    /** More than an inbox needs besides its subject, because this also limits the number of inboxes that are polled. */
    private static final int INBOX_BYTES = 600;

    private static final long POLL_MILLIS = 20;

    /** Each PubAck of JetStream has an inbox of its own, so a publisher that leaves may leave thousands. Those are polled less often. */
    private static final int INBOXES_PER_MILLI = 50;

    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final long bytesMax;
    private final MessageBus bus;
    private final Timers timers;
    private final LongSupplier nanoTime;
    private final Lock lock = new ReentrantLock();

    // Under the lock
    private final Map<Address, Inbox> inboxes = new LinkedHashMap<>();
    private long bytes;
    private boolean pollScheduled;

    private volatile boolean empty = true;

    private record Address(Subject inbox, @Nullable AuthorizedRecipient recipient) {
        String user() {
            return recipient == null ? "" : recipient.login().user();
        }
    }

    /** The responses that wait for one inbox. */
    private static final class Inbox {
        final Deque<byte[]> payloads = new ArrayDeque<>();
        final Address address;
        final long sinceNanos;
        long bytes;

        Inbox(Address address, long sinceNanos) {
            this.address = address;
            this.sinceNanos = sinceNanos;
        }

        Held<Inbox> sample() {
            return new Held<>(ClientMemoryQuota.Owner.of("", address.user(), 0), this, bytes);
        }
    }

    UndeliveredReplyBuffer(MessageBus bus, Timers timers, LongSupplier nanoTime, long bytesMax) {
        this.bytesMax = bytesMax;
        this.bus = bus;
        this.timers = timers;
        this.nanoTime = nanoTime;
    }

    void hold(Subject subject, @Nullable AuthorizedRecipient recipient, byte[] payload) {
        Address to = new Address(subject, recipient);
        lock.lock();
        try {
            Inbox inbox = inboxes.get(to);
            if (inbox == null) {
                inbox = new Inbox(to, nanoTime.getAsLong());
                inboxes.put(to, inbox);
                charge(inbox, INBOX_BYTES + subject.heapBytes());
            }
            inbox.payloads.add(payload);
            charge(inbox, OVERHEAD_BYTES + payload.length);
            if (bytes > bytesMax) {
                bus.limitCounters()
                        .record(
                                Limit.PENDING_REPLIES,
                                "responses are dropped: too many are waiting for reconnecting clients inboxes={} bytes={}",
                                inboxes.size(),
                                bytes);
                evict();
            }
            empty = false;
            schedulePoll();
        } finally {
            lock.unlock();
        }
    }

    private void charge(Inbox inbox, long addedBytes) {
        inbox.bytes += addedBytes;
        bytes += addedBytes;
    }

    /** Frees an eighth, so that the inboxes are not sorted for each response. The newest responses of an inbox are dropped first. */
    private void evict() {
        long targetBytes = bytesMax / 8 * 7;
        EvictionPolicy<Inbox> holders = new EvictionPolicy<>(
                inboxes.values().stream().map(Inbox::sample).toList());
        while (bytes > targetBytes) {
            Inbox inbox = holders.removeLargest().item();
            while (bytes > targetBytes && !inbox.payloads.isEmpty()) {
                charge(inbox, -(OVERHEAD_BYTES + inbox.payloads.removeLast().length));
            }
            if (inbox.payloads.isEmpty()) {
                bytes -= inbox.bytes;
                inboxes.remove(inbox.address);
            }
        }
    }

    boolean isEmpty() {
        return empty;
    }

    private void schedulePoll() {
        if (!pollScheduled) {
            pollScheduled = true;
            timers.schedule(Math.max(POLL_MILLIS, inboxes.size() / INBOXES_PER_MILLI), this::poll);
        }
    }

    private void poll() {
        lock.lock();
        try {
            pollScheduled = false;
            long now = nanoTime.getAsLong();
            Iterator<Map.Entry<Address, Inbox>> entries = inboxes.entrySet().iterator();
            while (entries.hasNext()) {
                Map.Entry<Address, Inbox> entry = entries.next();
                Address to = entry.getKey();
                boolean isThere = bus.destination(to.inbox, to.recipient) != null;
                if (isThere) {
                    entry.getValue().payloads.forEach(payload -> send(to, payload));
                }
                if (isThere || now - entry.getValue().sinceNanos >= TIMEOUT_MILLIS * NANOS_PER_MILLI) {
                    bytes -= entry.getValue().bytes;
                    entries.remove();
                }
            }
            if (inboxes.isEmpty()) {
                empty = true;
            } else {
                schedulePoll();
            }
        } finally {
            lock.unlock();
        }
    }

    private void send(Address to, byte[] payload) {
        ByteBuf content = Unpooled.wrappedBuffer(payload);
        bus.publish(new Message(to.inbox, null, 0, content, null, null, to.recipient));
        content.release();
    }
}
