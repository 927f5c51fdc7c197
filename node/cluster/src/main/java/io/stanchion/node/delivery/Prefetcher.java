package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.MemoryLedger;
import io.stanchion.memory.FairShare;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.peer.PrefetchedMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of the {@link PrefetchBuffers}. It sends them encoded messages, limits their memory, and passes on the reports of their
 * gateways. It knows no protocol: the caller decides what a buffer holds. Owned by the thread {@code leader-term}.
 *
 * <p>The buffers of a user may grow while they hold less than is still free. So one user gets half of the memory at most,
 * and the next one half of the rest. A subscriber without room receives each message from the leader.
 */
final class Prefetcher {
    static final int FRAME_BYTES_MAX = 64 << 10;

    /** The heap that a buffered message needs beside its content. */
    static final int MESSAGE_OVERHEAD_BYTES = 96;

    /** With more unanswered closes, the oldest is forgotten. Its gateway is probably gone. */
    private static final int CLOSED_MAX = 1_000;

    private static final FairShare USER_SHARE = new FairShare(1);

    private final long term;
    private final long bytesMax;
    private final DeliveryGateways gateways;
    private final MemoryLedger taken = new MemoryLedger();
    private long lastNumber;

    /** The members whose gateway has a buffer. */
    private final Set<Long> members = new HashSet<>();

    /** Their buffers, by number. */
    private final Map<Long, Buffer> open = new HashMap<>();

    /** The closed buffers whose gateway has not answered yet, by number, oldest first. */
    private final Map<Long, Buffer> closed = new LinkedHashMap<>();

    /** The subscriber of a buffer. */
    record Target(
            long member,
            String account,
            String inbox,
            @Nullable AuthorizedRecipient recipient,
            String ackInbox,
            int window) {}

    /** Receives the reports about one buffer. */
    interface Listener {
        /** @param isEnded whether the report answers {@link Buffer#close} */
        void onReport(Buffer buffer, long deliveredUntil, boolean isEnded);
    }

    /** Some messages of a buffer. */
    record Held(long first, int messages, int bytes) {}

    /**
     * @param term of this leader
     * @param bytesMax the limit for all buffers of the cluster together, and so for each node
     */
    Prefetcher(long term, DeliveryGateways gateways, long bytesMax) {
        this.bytesMax = bytesMax;
        this.term = term;
        this.gateways = gateways;
    }

    /** Returns a new buffer; null if its user has no room, or its gateway keeps no buffers. A buffer that has sent nothing need not be closed. */
    @Nullable
    Buffer tryOpen(Target target, Listener listener) {
        AuthorizedRecipient recipient = target.recipient;
        Owner user = Owner.of(
                target.account, recipient == null ? "" : recipient.login().user(), 0);
        String gateway = hasRoom(user) ? gateways.prefetchNode(target) : null;
        if (gateway == null) {
            return null;
        }
        PrefetchFrame.Builder header = PrefetchFrame.newBuilder()
                .setNumber(term << Integer.SIZE | ++lastNumber)
                .setTerm(term)
                .setAckInbox(target.ackInbox)
                .setWindow(target.window)
                .setInbox(target.inbox)
                .setAccount(target.account);
        if (recipient != null) {
            header.setRecipient(recipient.toProto());
        }
        return new Buffer(target.member, gateway, user, header, listener);
    }

    boolean isOpen(long member) {
        return members.contains(member);
    }

    private boolean hasRoom(Owner user) {
        return USER_SHARE.availableBytes(taken.ofUser(user), bytesMax - taken.total()) > 0;
    }

    /** Passes on the report that came with these acks, if there is one. */
    void onAck(AckProto ack) {
        long number = ack.getPrefetch();
        Buffer buffer = ack.getPrefetchEnded() ? closed.remove(number) : open.getOrDefault(number, closed.get(number));
        if (buffer != null) {
            buffer.listener.onReport(buffer, ack.getDeliveredUntil(), ack.getPrefetchEnded());
        }
    }

    /** Ignores further reports about the closed buffers of a member. */
    void forgetClosed(long member) {
        closed.values().removeIf(buffer -> buffer.member == member);
    }

    /** One buffer. Its gateway creates it with the first frame that has messages. */
    final class Buffer {
        private final long member;
        private final String gateway;
        private final Owner user;
        private final Listener listener;

        /** The next frame. */
        private final PrefetchFrame.Builder frame;

        /** One entry for each message that is not known to be delivered, ascending. */
        private final Deque<Held> held = new ArrayDeque<>();

        private long size;

        /** What the next frame adds to the size. */
        private long addedBytes;

        private Buffer(long member, String gateway, Owner user, PrefetchFrame.Builder frame, Listener listener) {
            this.member = member;
            this.gateway = gateway;
            this.user = user;
            this.frame = frame;
            this.listener = listener;
        }

        long number() {
            return frame.getNumber();
        }

        /** The gateway ignores the messages of later frames unless it has received this message. */
        void requireReceived(long sequence) {
            frame.setPrevious(sequence);
        }

        /** Whether the buffer may take another frame. */
        boolean mayGrow() {
            return hasRoom(user);
        }

        /** Whether the next frame may take another message. */
        boolean mayAdd() {
            return addedBytes < FRAME_BYTES_MAX && mayGrow();
        }

        /** In bytes. */
        long size() {
            return size;
        }

        /** Adds a message to the next frame. A message that is sent again is charged once. */
        void add(long sequence, ByteString content) {
            frame.addMessages(
                    PrefetchedMessage.newBuilder().setSequence(sequence).setContent(content));
            if (held.isEmpty() || sequence > held.getLast().first) {
                held.add(new Held(sequence, 1, content.size()));
                addedBytes += content.size() + MESSAGE_OVERHEAD_BYTES;
            }
        }

        /** Sends the frame. The gateway drops the messages before {@code first}, and delivers those up to {@code deliverUntil}. */
        void send(long first, long deliverUntil) {
            charge(addedBytes);
            addedBytes = 0;
            members.add(member);
            open.put(frame.getNumber(), this);
            gateways.sendPrefetch(
                    gateway, frame.setFirst(first).setDeliverUntil(deliverUntil).build());
            frame.clearMessages();
        }

        /** Frees and returns the messages up to this sequence, which the gateway has delivered or dropped. */
        Held removeUpTo(long last) {
            long first = held.isEmpty() ? 0 : held.element().first;
            int messages = 0;
            int contentBytes = 0;
            for (; !held.isEmpty() && held.element().first <= last; messages++) {
                contentBytes += held.remove().bytes;
            }
            if (!frame.getEnd()) {
                charge(-contentBytes - (long) messages * MESSAGE_OVERHEAD_BYTES);
            }
            return new Held(first, messages, contentBytes);
        }

        /** The gateway frees the messages, and reports the last delivered sequence with its next acks. */
        void close() {
            frame.setEnd(true);
            send(0, 0);
            charge(-size);
            members.remove(member);
            open.remove(frame.getNumber());
            closed.put(frame.getNumber(), this);
            if (closed.size() > CLOSED_MAX) {
                closed.remove(closed.keySet().iterator().next());
            }
        }

        private void charge(long change) {
            size += change;
            taken.add(user, change);
        }
    }
}
