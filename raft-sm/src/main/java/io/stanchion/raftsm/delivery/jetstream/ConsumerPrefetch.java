package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.raftsm.delivery.PrefetchBuffer;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the {@link PrefetchBuffer} of a fast push consumer with {@code max_ack_pending} 1 holds. Owned by the leader's thread.
 *
 * <p>Invariants: the buffered messages are the next matches, and carry the next consumer sequences, which are reserved. So nothing else is
 * delivered while a buffer {@link #isActive is active}. A buffered message becomes pending when the leader learns of its delivery.
 * Only a report of the buffer's node proves a delivery. An ack does not: it may be meant for a deleted consumer with the same name.
 */
final class ConsumerPrefetch {
    /** A buffer opens after this many deliveries without a pause, and is recalled at the next pause. */
    private static final int QUICK_DELIVERIES_MIN = 16;

    private static final long PAUSE_NANOS = 50_000_000L;
    private static final long RECALL_TIMEOUT_NANOS = 1_000_000_000L;

    private final PullMember member;
    private final JetStreamSink sink;
    private final MessageSender sender;
    private final MessageSender.Parts parts;
    private @Nullable OpenBuffer open;
    private int quickDeliveries;

    /** When a pause begins, or the recall times out. */
    private long deadlineNanos;

    /** The number of the latest buffer; 0 before the first one. */
    private long latestNumber;

    /** The last delivery that the node of that buffer has reported. */
    private long reportedUntil;

    private static final class OpenBuffer {
        final JetStreamSink.BufferHandle handle;
        final PushBinding push;

        /** The stream sequences that are not known to be delivered, ascending. */
        final Deque<Long> held = new ArrayDeque<>();

        /** The last message that the leader has released. Each later one is released by the ack of its predecessor. */
        long released;

        boolean isRecalled;

        OpenBuffer(JetStreamSink.BufferHandle handle, PushBinding push) {
            this.handle = handle;
            this.push = push;
        }
    }

    ConsumerPrefetch(PullMember member, JetStreamSink sink, MessageSender sender, MessageSender.Parts parts) {
        this.member = member;
        this.sink = sink;
        this.sender = sender;
        this.parts = parts;
    }

    /** Whether the subscriber's node may know of deliveries or acks that the leader lacks. */
    boolean isActive() {
        return open != null;
    }

    /** Whether this leader has ever opened a buffer. From then on, {@link #onAck} trusts only reported deliveries. */
    boolean hasOpened() {
        return latestNumber != 0;
    }

    boolean isRecalled() {
        return open != null && open.isRecalled;
    }

    /** When {@link #check} is due. */
    long nextTimer() {
        return isActive() ? deadlineNanos : Long.MAX_VALUE;
    }

    /** How many consumer sequences a report must keep reserved. */
    int reservedMin() {
        return isActive() ? PrefetchBuffer.MESSAGES_MAX : 0;
    }

    /** Refills the buffer, and releases the next message from it. Returns false if the turn must deliver directly. */
    boolean tryTakeTurn(JetStreamMemberState state, long nowNanos) {
        check(nowNanos);
        if (isRecalled() || !sender.hasNew() || parts.sequences().available() <= 0) {
            return isActive();
        }
        OpenBuffer buffer = open != null ? open : tryOpen(state, nowNanos);
        open = buffer;
        deadlineNanos = nowNanos + PAUSE_NANOS;
        if (buffer == null) {
            return false;
        }
        boolean isReady = buffer.push.begin(1, nowNanos);
        if (isReady && buffer.held.size() <= PrefetchBuffer.MESSAGES_MAX / 2) {
            sender.readAhead(buffer.held, buffer.handle);
        }
        if (isReady && !buffer.held.isEmpty() && buffer.handle.tryRelease(buffer.held.element())) {
            buffer.released = buffer.held.element();
            onDelivered(buffer, buffer.released, nowNanos);
        } else {
            recall(nowNanos);
        }
        return true;
    }

    private @Nullable OpenBuffer tryOpen(JetStreamMemberState state, long nowNanos) {
        quickDeliveries = nowNanos < deadlineNanos && allowsPrefetch(state.config()) ? quickDeliveries + 1 : 0;
        if (quickDeliveries < QUICK_DELIVERIES_MIN) {
            return null;
        }
        quickDeliveries = 0;
        if (parts.receivers() instanceof PushBinding push && sender.mayReadAhead()) {
            JetStreamSink.BufferHandle handle = sink.tryOpenBuffer(state, push.destination());
            if (handle != null) {
                latestNumber = handle.number();
                reportedUntil = 0;
                return new OpenBuffer(handle, push);
            }
        }
        return null;
    }

    /** Other settings need a decision of the leader for each message, or the exact time of its delivery. */
    private boolean allowsPrefetch(ConsumerConfig config) {
        return config.getMaxAckPending() == 1
                && config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_EXPLICIT
                && config.getReplayPolicy() != ConsumerConfig.ReplayPolicy.REPLAY_ORIGINAL
                && config.getRateLimitBps() == 0
                && !config.getFlowControl()
                && config.getDeliverGroup().isEmpty()
                && config.getSampleFreq().isEmpty()
                && parts.redeliveries().waitNanos(0) > PAUSE_NANOS;
    }

    /**
     * A node has delivered a message from its buffer. So the messages before it are acknowledged, even if those acks were lost. The message itself
     * stays held, so that the next turn refills the buffer.
     *
     * @return whether this has settled messages
     */
    boolean onReport(long number, long deliveredUntil, long nowNanos) {
        if (number != latestNumber || deliveredUntil <= reportedUntil) {
            return false;
        }
        reportedUntil = deliveredUntil;
        OpenBuffer buffer = open;
        // A buffer does not check who owns a durable of NATS Streaming.
        if (buffer == null || deliveredUntil <= buffer.released || member.isShared()) {
            return false;
        }
        onDelivered(buffer, deliveredUntil - 1, nowNanos);
        parts.acks().apply(SequenceRanges.of(buffer.released, deliveredUntil - 1), List.of(), nowNanos);
        return true;
    }

    /** Whether only the node of the open buffer knows if the messages up to this sequence were delivered. */
    boolean isInDoubt(long sequence) {
        return open != null && !open.held.isEmpty() && sequence > Math.max(reportedUntil, member.position());
    }

    /**
     * Called before acks of any kind are applied, with their greatest sequence. Returns the sequence up to which they may prove deliveries.
     * The first buffer opens only after all messages that an earlier leader may have delivered.
     */
    long onAck(long sequence, long nowNanos) {
        long proven = latestNumber == 0 ? sequence : Math.min(sequence, reportedUntil);
        if (open != null) {
            onDelivered(open, proven, nowNanos);
        }
        return proven;
    }

    /** The node has answered a recall. Called after {@link #onReport}. */
    void onEnded(JetStreamSink.BufferHandle handle, long deliveredUntil, long nowNanos) {
        OpenBuffer buffer = open;
        if (buffer != null && buffer.handle.equals(handle)) {
            onDelivered(buffer, deliveredUntil, nowNanos);
            buffer.held.clear();
        }
    }

    private void onDelivered(OpenBuffer buffer, long last, long nowNanos) {
        while (!buffer.held.isEmpty() && buffer.held.element() <= last) {
            sender.onDeliveredFromBuffer(buffer.held.remove(), buffer.handle.route(), nowNanos);
        }
        parts.cursor().follow();
    }

    /** Recalls a buffer that is idle, outdated or in the way of a redelivery. Ends a recall that is answered or has timed out. */
    void check(long nowNanos) {
        OpenBuffer buffer = open;
        if (buffer == null) {
            return;
        }
        buffer.push.postponeHeartbeat(nowNanos); // it would name an outdated sequence
        if (nowNanos >= deadlineNanos || parts.redeliveries().firstDue() != null || !areAllMatches(buffer.held)) {
            recall(nowNanos);
        }
        if (buffer.isRecalled && (buffer.held.isEmpty() || nowNanos >= deadlineNanos)) {
            abandon(nowNanos);
        }
    }

    private boolean areAllMatches(Deque<Long> held) {
        long matches = 0;
        for (Range range : parts.cursor().window().matches().within(0, held.isEmpty() ? 0 : held.getLast())) {
            matches += range.size();
        }
        return matches == held.size();
    }

    /** Closes the buffer. Deliveries wait until the node has said how far it has come. */
    void recall(long nowNanos) {
        if (open != null && !open.isRecalled) {
            open.isRecalled = true;
            deadlineNanos = nowNanos + RECALL_TIMEOUT_NANOS;
            open.handle.close();
        }
    }

    /** Closes the buffer without waiting. As after an election, its consumer sequences are skipped, and its messages count as repeats. */
    void abandon(long nowNanos) {
        recall(nowNanos);
        OpenBuffer buffer = open;
        open = null;
        if (buffer != null) {
            onDelivered(buffer, reportedUntil, nowNanos);
            buffer.held.forEach(sender::onMaybeDeliveredFromBuffer);
            member.markChanged();
        }
    }
}
