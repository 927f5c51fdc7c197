package io.stanchion.node.delivery;

import static java.util.Objects.requireNonNull;

import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.MemberPrefetch;
import io.stanchion.raftsm.delivery.MemberPrefetchHandle;
import io.stanchion.raftsm.delivery.PrefetchProgressHandler;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to the prefetch buffers of queue group members, and passes the reports of their gateways to the
 * {@link Dispatchers}, which decide what each buffer holds. Owned by the thread {@code leader-term}.
 */
final class QueueGroupPrefetcher {
    /** The answer is ignored if this many other buffers were closed before it arrives. */
    private static final int CLOSED_MAX = 1_000;

    private final RemotePrefetchBuffers remote;
    private final DeliveryPage page;
    private final DeliveryRunner runner;
    private final StanCounters counters;
    private final DeliveryTrace trace;

    /** Open buffers, and closed ones whose gateway has not answered yet. */
    private final Map<Long, Buffer> byNumber = new HashMap<>();

    /** The numbers of the buffers that were closed last. */
    private final Queue<Long> closed = new ArrayDeque<>();

    private boolean isEnabled;

    private record Held(long sequence, int bytes) {}

    QueueGroupPrefetcher(
            RemotePrefetchBuffers remote,
            DeliveryPage page,
            DeliveryRunner runner,
            StanCounters counters,
            DeliveryTrace trace) {
        this.remote = remote;
        this.page = page;
        this.runner = runner;
        this.counters = counters;
        this.trace = trace;
    }

    /** While disabled, buffers accept no more messages. What they hold is delivered or recalled as usual. */
    void setEnabled(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    /** See {@link io.stanchion.raftsm.delivery.DeliverySink#openBuffer}. */
    MemberPrefetchHandle open(Delivery first, MemberPrefetch owner) {
        return new Buffer(first, owner);
    }

    /** Passes on the report that came with these acks, if it is about the buffer of a queue group member. */
    void onAck(AckProto ack, PrefetchProgressHandler reports) {
        Buffer buffer = ack.getPrefetchEnded() ? byNumber.remove(ack.getPrefetch()) : byNumber.get(ack.getPrefetch());
        if (buffer != null) {
            buffer.onDelivered(ack.getDeliveredUntil());
            reports.onMemberProgress(buffer.owner, ack.getDeliveredUntil(), ack.getPrefetchEnded());
        }
    }

    private final class Buffer implements MemberPrefetchHandle {
        private final Delivery member;
        private final MemberPrefetch owner;
        private final Queue<Held> held = new ArrayDeque<>();

        /** Null before the first message is added, and after the buffer is closed. */
        private RemotePrefetchBuffers.@Nullable Buffer target;

        /** How many messages to read at a time, so that they fit into a frame. */
        private int pageMessages = 1;

        Buffer(Delivery member, MemberPrefetch owner) {
            this.member = member;
            this.owner = owner;
        }

        @Override
        public long add(long first, long last) {
            if (!isEnabled) {
                return first - 1;
            }
            RemotePrefetchBuffers.Buffer to =
                    target != null ? target : remote.tryOpen(member, requireNonNull(member.prefetch()));
            if (to == null
                    || !to.mayGrow()
                    || to.size() >= RemotePrefetchBuffers.FRAME_BYTES_MAX
                    || !runner.maySendAtOnce(member.subscription())) {
                return first - 1;
            }
            long inMemory = runner.loadAhead(member, first, last);
            if (inMemory < first) {
                return first - 1;
            }
            page.load(member, first, Math.min(inMemory, first + pageMessages - 1));
            boolean isUsable = page.count() > 0
                    && page.sequence(0) == first
                    && page.bytes(1) <= RemotePrefetchBuffers.FRAME_BYTES_MAX;
            // Another node may have been elected while the page was read.
            if (!isUsable || !runner.maySendAtOnce(member.subscription())) {
                pageMessages = 1;
                return first - 1;
            }
            target = to;
            byNumber.put(to.number(), this);
            return send(to);
        }

        /** Returns the last message of the page that was sent. */
        private long send(RemotePrefetchBuffers.Buffer to) {
            PrefetchFrame.Builder frame = to.newFrame();
            int messages = RemotePrefetchBuffers.fill(frame, page);
            for (int i = 0; i < messages; i++) {
                held.add(new Held(page.sequence(i), page.bytes(i + 1) - page.bytes(i)));
            }
            pageMessages = Math.max(1, RemotePrefetchBuffers.FRAME_BYTES_MAX / (page.bytes(messages) / messages));
            to.resize(
                    to.size() + page.bytes(messages) + (long) messages * RemotePrefetchBuffers.MESSAGE_OVERHEAD_BYTES);
            to.send(frame);
            return page.sequence(messages - 1);
        }

        @Override
        public boolean tryRelease(long last) {
            if (target == null || !runner.maySendAtOnce(member.subscription())) {
                return false;
            }
            target.send(target.newFrame().setDeliverUntil(last));
            onDelivered(last);
            return true;
        }

        private void onDelivered(long last) {
            if (held.isEmpty() || held.element().sequence > last) {
                return;
            }
            long first = held.element().sequence;
            int messages = 0;
            int bytes = 0;
            while (!held.isEmpty() && held.element().sequence <= last) {
                bytes += held.remove().bytes;
                messages++;
            }
            counters.onDelivered(messages, bytes);
            trace.sent(member, first, last, messages);
            if (target != null) {
                target.resize(target.size() - bytes - (long) messages * RemotePrefetchBuffers.MESSAGE_OVERHEAD_BYTES);
            }
        }

        @Override
        public void close() {
            if (target != null) {
                closed.add(target.number());
                if (closed.size() > CLOSED_MAX) {
                    byNumber.remove(closed.remove());
                }
                target.close();
                target = null;
            }
        }
    }
}
