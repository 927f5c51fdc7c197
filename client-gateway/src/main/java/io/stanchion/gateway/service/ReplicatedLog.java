package io.stanchion.gateway.service;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.util.function.Consumer;

/**
 * The interface to the replicated log, used by this node's gateway and by the leader. Thread-safe; no call blocks.
 *
 * <p>Everything is applied exactly once, even across a leader change. The messages of a client and the start and end of its session stay in
 * order. The other commands of one account and protocol stay in order among themselves, but may overtake messages. The end of a session never
 * overtakes such a command, and nothing overtakes a command of the server itself.
 * Without a leader, work is queued instead of refused; see {@link #isSaturated()}.
 */
public interface ReplicatedLog {
    /** For commands about sessions, settings or time. */
    String NO_CHANNEL = "";

    /**
     * Appends a command.
     *
     * @param channel the channel that the command is about, or {@link #NO_CHANNEL}. Either is qualified with the account of the client,
     *     because accounts take turns
     * @param onReply called once, on any thread, must not block. A command that waited too long for a leader, and was never sent to one, is
     *     answered with a refusal. A command whose outcome is unknown is never refused
     */
    void append(String channel, CommandProto command, Consumer<ReplyProto> onReply);

    /** As {@link #append}, for a command that is not urgent. It may wait some milliseconds, so that it need not cause a log entry. */
    void appendWithNextBatch(String channel, CommandProto command, Consumer<ReplyProto> onReply);

    /** Ends the delay of the earlier commands of {@link #appendWithNextBatch}, because a client now waits for one. Returns at once. */
    void flush();

    /** Appends one message to a channel, as part of a run. */
    void publish(ChannelPublication publication);

    /** Why publishes are refused at present; NONE if they are accepted. */
    Refusal.Code publishRefusal();

    /** Whether the queue is full. Heavy publishers must then be paused until the listener is called. */
    boolean isSaturated();
}
