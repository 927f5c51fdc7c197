package io.stanchion.raftsm.effect;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.List;

/**
 * An action for the leader after an entry was applied. It contains everything that is needed to perform it, so the model is not read for
 * it.
 */
public sealed interface Effect {

    /**
     * The leader may deliver from now on.
     *
     * @param deliveredUntilNanos when an earlier leader was last known to be active (log clock, Unix nanoseconds)
     * @param consumers all of them, offline durables too
     */
    record TermBegun(long deliveredUntilNanos, List<ConsumerSnapshot> consumers) implements Effect {}

    /** A member of a consumer has joined, resumed, gone offline or otherwise changed. */
    record MemberChanged(ConsumerState consumer, MemberState member) implements Effect {}

    /**
     * A member has left its consumer permanently.
     *
     * @param withItsSession whether all subscriptions of its client session end
     */
    record MemberLeft(long subscription, boolean withItsSession) implements Effect {}

    /** A subscriber has acknowledged these messages, before it leaves. */
    record Acknowledged(String ackInbox, SequenceRanges done) implements Effect {}

    /** An offline durable has come from another store, with messages that are pending. */
    record ConsumerRestored(ConsumerSnapshot consumer) implements Effect {}

    /**
     * A consumer continues at another message. Another consumer has replaced it, with the same clients.
     *
     * @param formerMembers subscriptions that exist no longer; their consumer is gone with them
     */
    record ConsumerMoved(List<Long> formerMembers, ConsumerSnapshot consumer) implements Effect {}

    /**
     * Messages that had become dead letters are pending again.
     *
     * @param index of the log entry
     * @param letters all pending messages of the consumer that are read from their dead letters
     * @param copies how many letters were appended to the stream instead
     */
    record MessagesResent(long consumer, long index, List<Long> sequences, LetterReferences letters, int copies)
            implements Effect {}

    /** A channel with online subscribers has new messages, or has lost its oldest. */
    record MessagesChanged(long channelId, long firstStored, long lastStored) implements Effect {}

    /**
     * The JetStream member of a consumer is new to this leader, or has another configuration. It replaces a member of the same name.
     *
     * @param isCreated whether this entry has created it
     */
    record JetStreamMemberChanged(ConsumerState consumer, JetStreamMemberState member, boolean isCreated)
            implements Effect {}

    /**
     * A JetStream consumer was deleted, alone or with its stream.
     *
     * @param isMoved whether a member with the same name and another position replaces it
     */
    record JetStreamMemberLeft(long member, boolean isMoved) implements Effect {}

    /** A stream with JetStream consumers has stored or removed messages. */
    record StreamMessagesChanged(StreamChange change) implements Effect {}

    /** A channel of NATS Streaming has deleted a single message. These are all such messages. */
    record MessagesDeleted(long channelId, SequenceRanges deleted) implements Effect {}

    /** Send heartbeats to this session from now on. */
    record SessionOpened(String clientId, long session, ByteString connId, String heartbeatInbox, Login owner)
            implements Effect {}

    /** @param timedOut it missed too many heartbeats; otherwise it was closed, or replaced */
    record SessionClosed(String clientId, long session, boolean timedOut) implements Effect {}

    /** The session was pinged while its heartbeats are missing: ask for one at once. */
    record HeartbeatNow(String clientId, long session) implements Effect {}

    record ChannelCreated(String channel) implements Effect {}

    record ChannelDeleted(String channel, long channelId) implements Effect {}

    /** This channel has no subscribers: propose to delete it at that time (log clock, Unix nanoseconds). */
    record ArmIdleTimer(String channel, long channelId, long deadlineNanos) implements Effect {}

    /**
     * The oldest messages of this channel are dropped for the first time, to stay within its limits.
     *
     * @param maxMessages 0 is unlimited
     * @param maxBytes 0 is unlimited
     */
    record LimitsReached(String channel, long messages, long maxMessages, long bytes, long maxBytes)
            implements Effect {}

    /** There is more to be trimmed than one entry may take time for: propose a tick at once. */
    record TrimUnfinished() implements Effect {}

    /** A stream or an administrator has set an age limit: propose ticks, even if the settings have no age limit. */
    record MessagesExpire() implements Effect {}

    /** A message of a stream expires, or a schedule is due, at this time (log clock, Unix nanoseconds): do not wait for the regular tick after it. */
    record MessageExpiresAt(long deadlineNanos) implements Effect {}
}
