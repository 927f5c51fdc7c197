package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.ImportedProto;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect.ConsumerRestored;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts messages and durables of another store into a channel. They keep their sequences, timestamps and positions. */
public final class ChannelImport {
    private final MachineState state;
    private final Channel channel;
    private final EffectCollector out;

    public ChannelImport(MachineState state, Channel channel, EffectCollector out) {
        this.state = state;
        this.channel = channel;
        this.out = out;
    }

    // Messages

    /**
     * Whether a message is the next one to be imported.
     *
     * @param followsNanos timestamp of the message before it; 0 if it is the first
     */
    public boolean isNext(long sequence, long followsNanos) {
        ImportedProto restored = channel.restored();
        return restored.getUntil() == 0
                ? sequence > 0 && followsNanos == 0
                : sequence == restored.getUntil() + 1 && followsNanos == restored.getNanos();
    }

    /** Whether the channel holds nothing but imported messages. */
    public boolean hasOnlyImported() {
        return channel.last() == channel.restored().getUntil();
    }

    /**
     * Appends messages that are {@link #isNext}. Consecutive messages with the same timestamp become one run. The limits of the channel
     * apply, also to the age.
     *
     * @param timestamps nanoseconds since the message before, for each message; since 1970 for the first
     */
    public void append(long firstSequence, List<Long> timestamps, ByteString records) {
        if (channel.restored().getUntil() == 0) {
            channel.beginAt(firstSequence);
        }
        RunRecordCursor walk = new RunRecordCursor(records);
        long nanos = 0;
        int begin = 0;
        int count = 0;
        for (int i = 0; i < timestamps.size(); i++) {
            if (!walk.next()) {
                throw new IllegalStateException("fewer records than timestamps, for channel " + channel.name());
            }
            nanos += timestamps.get(i);
            count++;
            boolean isEndOfRun = i + 1 == timestamps.size() || timestamps.get(i + 1) != 0;
            if (isEndOfRun) {
                channel.store(count, storable(nanos), records.substring(begin, walk.end()), out);
                begin = walk.end();
                count = 0;
            }
        }
        channel.restoredUntil(nanos);
        channel.enforce(out);
        out.onMemberChanged(channel);
    }

    /**
     * Lets a channel without messages continue at this sequence, so that the sequences of deleted messages are not used
     * again. Returns false if it was imported up to another sequence.
     */
    public boolean tryContinueAt(long sequence) {
        if (channel.restored().getUntil() == 0) {
            skipTo(sequence);
        }
        return channel.restored().getUntil() == sequence - 1;
    }

    /**
     * Deletes the messages that the other store has deleted, or as many of them as one entry may. If that includes
     * messages which were never imported, the channel skips their sequences.
     */
    public void deleteBefore(long sequence) {
        channel.purge(sequence - 1, out);
        if (channel.first() > channel.last() && channel.first() < sequence) {
            skipTo(sequence);
        }
    }

    /**
     * Lets the import continue in a channel without consumers, whose messages up to this one the other store has too. Deletes each run with a
     * later message. Not for apply: after such a deletion, the store must be flushed and reopened.
     */
    public void resumeAfter(long sequence) {
        channel.truncateAfter(sequence);
        if (!hasOnlyImported()) {
            channel.restoredUntil(channel.lastTimestampNanos());
        }
    }

    /** The timestamp of the message before is unknown, and counts as 0. */
    private void skipTo(long sequence) {
        channel.beginAt(sequence);
        channel.restoredUntil(0);
        out.onMemberChanged(channel);
    }

    /** A timestamp is not in the future, because the next message that is published has the time of the log. */
    private long storable(long nanos) {
        return channel.messages().nextTimestamp(Math.max(0, Math.min(nanos, out.timeNanos())));
    }

    // Durables

    /**
     * Returns the consumer of this name if a client of this cluster has used it. Otherwise null: it may be imported,
     * even repeatedly.
     */
    public @Nullable Consumer inUse(ConsumerName name) {
        Consumer known = channel.consumer(name);
        return known == null || isUntouched(known) ? null : known;
    }

    /** Each client of this cluster gets an ack inbox, and the record of a durable keeps it. */
    private static boolean isUntouched(Consumer consumer) {
        Subscription offline = consumer.offlineMember();
        return offline != null && offline.ackInbox().isEmpty() && !consumer.isUsedByJetStream();
    }

    /**
     * Creates an offline durable, in place of an earlier copy of it. Its pending messages are delivered to the client
     * that resumes it.
     *
     * @param member client ID and options of its last subscriber, and its user if that is known
     * @param lastSent by the other store. Its crash may have lost the newest messages, so this can exceed the last
     *     message
     */
    public void putDurable(ConsumerName name, SubscriptionRecord member, long lastSent, SequenceRanges pending) {
        Consumer earlier = channel.consumer(name);
        if (earlier != null) {
            state.subscriptions().end(earlier.members().get(0), EndReason.UNSUBSCRIBE, out);
        }
        long sent = Math.min(lastSent, channel.last());
        Consumer restored = new Consumer(
                state.changeLog(),
                state.subscriptions().nextId(),
                channel,
                name,
                BudgetOwner.of(channel.name(), member.getUser(), member.getSource()),
                sent,
                sent);
        long memberId = restored.isQueueGroup() ? state.subscriptions().nextId() : restored.id();
        Subscription offline = new Subscription(state.changeLog(), memberId, restored);
        offline.restore(member, List.of(), null);
        channel.add(restored);
        channel.add(offline);
        state.subscriptions().put(restored);
        state.subscriptions().put(offline);
        restored.join(offline);
        addPending(offline, pending, sent);
        offline.changed();
        if (out.isDelivering()) {
            out.add(new ConsumerRestored(restored.snapshot()));
        }
        SharedDurables.share(state, restored, out);
    }

    private void addPending(Subscription offline, SequenceRanges pending, long sent) {
        for (int i = 0; i < pending.ranges(); i++) {
            long first = Math.max(pending.first(i), channel.first());
            long last = Math.min(pending.last(i), sent);
            if (first <= last) {
                offline.addUnsent(new PendingMessages.Range(first, last, out.timeNanos(), 0, 0));
            }
        }
    }
}
