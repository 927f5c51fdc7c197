package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.Prefetcher.FRAME_BYTES_MAX;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.delivery.Prefetcher.Buffer;
import io.stanchion.proto.command.AckProto;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.MemberPrefetch;
import io.stanchion.raftsm.delivery.MemberPrefetchHandle;
import io.stanchion.raftsm.delivery.PrefetchProgressHandler;
import io.stanchion.raftsm.store.NotFetchedException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Fills the buffers of the {@link Prefetcher} for NATS Streaming. The buffer of a plain subscription reads ahead of its deliveries. The members of
 * a queue group compete for messages, so their dispatcher decides what each buffer holds. Owned by the thread {@code leader-term}.
 */
final class StanPrefetch {
    /** A gateway clears a buffer that has been idle for twice this time, so the messages of an older buffer are sent again. */
    static final long TTL_NANOS = 5_000_000_000L;

    /** The buffer of a plain subscription is refilled when it holds at most this many messages. */
    private static final int MESSAGES_LOW = 32;

    private static final int PAGE_MESSAGES_FIRST = 4;

    private final StanDeliveries deliveries;
    private final Prefetcher prefetcher;
    private final PrefetchProgressHandler reports;
    private final SendLoop loop;
    private final LeaderClocks clocks;
    private final DeliveryPage page;
    private final Map<Long, ReadAhead> bySubscription = new HashMap<>();
    private final Map<String, ReadAhead> byAckInbox = new HashMap<>();
    private boolean isEnabledForGroups;

    /**
     * What a delivery has sent to the gateway.
     *
     * @param last the last message that needs no further sending
     */
    record Sent(long last, int messages, int bytes) {}

    StanPrefetch(
            StanDeliveries deliveries,
            Prefetcher prefetcher,
            PrefetchProgressHandler reports,
            SendLoop loop,
            LeaderClocks clocks,
            DeliveryPage page) {
        this.deliveries = deliveries;
        this.prefetcher = prefetcher;
        this.reports = reports;
        this.loop = loop;
        this.clocks = clocks;
        this.page = page;
    }

    /** Called before these acks are settled. An ack of a buffered message proves its delivery, even if the gateway's report is lost or late. */
    void onAck(AckProto ack) {
        ReadAhead ahead = byAckInbox.get(ack.getAckInbox());
        int numbers = ack.getRangesCount();
        if (ahead != null && numbers > 0) {
            ahead.onDelivered(ack.getRanges(numbers - 2) + ack.getRanges(numbers - 1));
        }
    }

    private @Nullable Buffer tryOpen(Delivery to, Prefetcher.Listener listener) {
        Delivery.Prefetch limits = Objects.requireNonNull(to.prefetch());
        var target = new Prefetcher.Target(
                to.subscription(), to.account(), to.inbox(), to.recipient(), limits.ackInbox(), limits.window());
        return StanSubjects.isInbox(Subject.of(to.inbox())) ? prefetcher.tryOpen(target, listener) : null;
    }

    /** Adds the first messages of the page to the next frame, and returns how many fit. The first message always fits, however large. */
    private int fill(Buffer buffer) {
        boolean isWhole = page.bytes(page.count()) <= FRAME_BYTES_MAX || page.count() == 1;
        int messages = 0;
        while (messages < page.count() && (messages == 0 || page.bytes(messages + 1) <= FRAME_BYTES_MAX)) {
            ByteBuffer bytes = page.message(messages).nioBuffer();
            // A buffer on this node would retain the whole page.
            ByteString content = isWhole ? UnsafeByteOperations.unsafeWrap(bytes) : ByteString.copyFrom(bytes);
            buffer.add(page.sequence(messages++), content);
        }
        return messages;
    }

    /** How many messages fit into a frame, if they are like the first ones of the page. */
    private int messagesPerFrame(int samples) {
        return Math.max(1, FRAME_BYTES_MAX / (page.bytes(samples) / samples));
    }

    // Plain subscriptions

    /**
     * Delivers messages through the subscriber's buffer, and refills the buffer. A subscriber gets a buffer when it has more messages than its
     * window allows, and keeps the buffer until it leaves or has acknowledged everything.
     *
     * @param readable given the first and last sequence of a page, returns the last one to read now; less than the first to send nothing yet
     * @return null if this delivery cannot use the buffer
     */
    @Nullable
    Sent send(Delivery delivery, LongBinaryOperator readable) {
        long subscription = delivery.subscription();
        Delivery.Prefetch limits = delivery.prefetch();
        ReadAhead ahead = bySubscription.get(subscription);
        if (limits == null) {
            // A redelivery may have replaced a waiting first delivery, which the buffer must not send afterwards.
            if (ahead != null && ahead.tryAdvance(delivery.last())) {
                ahead.buffer.send(ahead.deliveredUntil + 1, 0);
            }
            return null;
        }
        if (ahead == null && limits.until() > delivery.last()) {
            Buffer buffer = tryOpen(delivery, (from, until, isEnded) -> onReport(subscription, from, until, isEnded));
            if (buffer != null) {
                ahead = new ReadAhead(buffer, delivery, limits.ackInbox());
                bySubscription.put(subscription, ahead);
                byAckInbox.put(ahead.ackInbox, ahead);
            }
        }
        return ahead == null ? null : ahead.send(delivery, limits.until(), readable);
    }

    private void onReport(long subscription, Buffer from, long deliveredUntil, boolean isEnded) {
        ReadAhead ahead = bySubscription.get(subscription);
        if (isEnded) {
            reports.onEnded(subscription, deliveredUntil);
        } else if (ahead != null && ahead.buffer == from) {
            ahead.onDelivered(deliveredUntil);
        }
    }

    /** Closes the buffer of a plain subscription. Returns the last message that was sent to the buffer; 0 if there is none. */
    long close(long subscription) {
        ReadAhead ahead = bySubscription.remove(subscription);
        if (ahead == null) {
            return 0;
        }
        byAckInbox.remove(ahead.ackInbox);
        prefetcher.forgetClosed(subscription); // only the last buffer knows how far the subscriber has come
        ahead.buffer.close();
        return ahead.sentUntil;
    }

    private final class ReadAhead {
        private final Buffer buffer;
        private final long subscription;
        private final String ackInbox;

        /** Messages up to here were sent to the gateway. */
        private long sentUntil;

        /** The gateway still has the messages up to here, or has delivered them. */
        private long keptUntil;

        /** The subscriber has received messages up to here. */
        private long deliveredUntil;

        private long sentNanos = clocks.monotonicNanos();
        private int pageMessages = PAGE_MESSAGES_FIRST;

        ReadAhead(Buffer buffer, Delivery first, String ackInbox) {
            this.buffer = buffer;
            this.subscription = first.subscription();
            this.ackInbox = ackInbox;
            this.sentUntil = first.first() - 1;
            this.keptUntil = sentUntil;
        }

        @Nullable
        Sent send(Delivery delivery, long prefetchUntil, LongBinaryOperator readable) {
            if (clocks.monotonicNanos() - sentNanos > TTL_NANOS) {
                // The buffer stays open, because only its gateway knows for certain what was delivered.
                keptUntil = Math.min(keptUntil, deliveredUntil);
            }
            long first = delivery.first();
            boolean isLow = keptUntil - delivery.last() <= MESSAGES_LOW && buffer.mayGrow();
            long wanted = isLow ? Math.max(delivery.last(), prefetchUntil) : delivery.last();
            long from = Math.max(first, keptUntil + 1);
            int messages = 0;
            if (from <= wanted) {
                long until = readable.applyAsLong(from, Math.min(wanted, from + pageMessages - 1));
                if (until < from) {
                    return new Sent(first - 1, 0, 0);
                }
                page.load(delivery, from, until);
                if (page.largeAt(first) != null) {
                    return null; // the buffer has delivered all earlier messages, and gets later ones only afterwards
                } else if (!loop.mayDeliver()) {
                    return new Sent(first - 1, 0, 0);
                }
                messages = fill(buffer);
                keptUntil = messages == page.count() ? page.end(until) : page.sequence(messages) - 1;
                sentUntil = Math.max(sentUntil, keptUntil);
                pageMessages = messages == 0 ? pageMessages : Math.min(MESSAGES_LOW, messagesPerFrame(messages));
            } else if (deliveredUntil >= delivery.last()) {
                return new Sent(delivery.last(), 0, 0); // the gateway has delivered these, and its buffer is full
            }
            long last = Math.min(delivery.last(), keptUntil);
            sentNanos = clocks.monotonicNanos();
            buffer.send(first, last);
            tryAdvance(last);
            return new Sent(last, messages, page.bytes(messages));
        }

        void onDelivered(long last) {
            if (tryAdvance(last)) {
                reports.onDelivered(subscription, deliveredUntil);
            }
        }

        /** Counts the buffered messages up to this sequence as delivered. Returns whether there were any. */
        boolean tryAdvance(long sequence) {
            long last = Math.min(sequence, sentUntil);
            if (last <= deliveredUntil) {
                return false;
            }
            buffer.removeUpTo(last);
            deliveredUntil = last;
            keptUntil = Math.max(keptUntil, last);
            return true;
        }
    }

    // Queue groups

    /** While disabled, the buffers of their members accept no more messages. What they hold is delivered or recalled as usual. */
    void setEnabledForGroups(boolean isEnabled) {
        isEnabledForGroups = isEnabled;
    }

    /** See {@link io.stanchion.raftsm.delivery.DeliverySink#openBuffer}. */
    MemberPrefetchHandle open(Delivery first, MemberPrefetch owner) {
        return new GroupMember(first, owner);
    }

    private final class GroupMember implements MemberPrefetchHandle, Prefetcher.Listener {
        private final Delivery member;
        private final MemberPrefetch owner;

        /** Null before the first message is added, and after the buffer is closed. */
        private @Nullable Buffer buffer;

        private int pageMessages = 1;

        GroupMember(Delivery member, MemberPrefetch owner) {
            this.member = member;
            this.owner = owner;
        }

        @Override
        public long add(long first, long last) {
            if (!isEnabledForGroups) {
                return first - 1;
            }
            Buffer to = buffer != null ? buffer : tryOpen(member, this);
            if (to == null || !to.mayGrow() || to.size() >= FRAME_BYTES_MAX || !maySend()) {
                return first - 1;
            }
            long inMemory = deliveries.loadAhead(member, first, last);
            if (inMemory < first) {
                return first - 1;
            }
            try {
                page.load(member, first, Math.min(inMemory, first + pageMessages - 1));
            } catch (NotFetchedException miss) {
                return first - 1; // evicted just now
            }
            // Another node may have been elected while the page was read.
            if (page.count() == 0 || page.sequence(0) != first || page.bytes(1) > FRAME_BYTES_MAX || !maySend()) {
                pageMessages = 1;
                return first - 1;
            }
            buffer = to;
            int messages = fill(to);
            pageMessages = messagesPerFrame(messages);
            to.send(0, 0);
            return page.sequence(messages - 1);
        }

        private boolean maySend() {
            return deliveries.maySendAtOnce(member.subscription());
        }

        @Override
        public boolean tryRelease(long last) {
            if (buffer == null || !maySend()) {
                return false;
            }
            buffer.send(0, last);
            onDelivered(buffer, last);
            return true;
        }

        @Override
        public void onReport(Buffer from, long deliveredUntil, boolean isEnded) {
            onDelivered(from, deliveredUntil);
            reports.onMemberProgress(owner, deliveredUntil, isEnded);
        }

        private void onDelivered(Buffer from, long last) {
            Prefetcher.Held delivered = from.removeUpTo(last);
            if (delivered.messages() > 0) {
                deliveries.onSent(member, delivered.first(), last, delivered.messages(), delivered.bytes());
            }
        }

        @Override
        public void close() {
            if (buffer != null) {
                buffer.close();
                buffer = null;
            }
        }
    }
}
