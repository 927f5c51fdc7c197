package io.stanchion.node.delivery;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import java.util.function.Consumer;

/**
 * Proposes commands to the log. A timer of the leader never changes state: it proposes, and {@code apply} decides. Owned by the thread {@code
 * leader-term}, on which the replies arrive as well.
 *
 * <p>A proposal may stay without a reply for as long as there is no majority, so each proposer decides when to repeat its command.
 */
final class Proposer {
    /** A command without a reply is proposed again after this time. */
    static final long REPEAT_NANOS = 5_000_000_000L;

    /** A command that was refused is proposed again after this time. */
    static final long RETRY_NANOS = 1_000_000_000L;

    private final ReplicatedLog log;
    private final Mailbox mailbox;

    Proposer(ReplicatedLog log, Mailbox mailbox) {
        this.log = log;
        this.mailbox = mailbox;
    }

    /** Returns at once. The reply comes later, if at all; a refusal is a reply, too. */
    void propose(CommandProto command, Consumer<ReplyProto> onReply) {
        log.append(ReplicatedLog.NO_CHANNEL, command, reply -> mailbox.post(() -> onReply.accept(reply)));
    }

    /**
     * The same for a command whose reply matters after the end of the term, too.
     *
     * @param witness receives the reply first, on any thread, whether this node still leads or not
     */
    void propose(CommandProto command, Consumer<ReplyProto> witness, Consumer<ReplyProto> onReply) {
        log.append(ReplicatedLog.NO_CHANNEL, command, reply -> {
            witness.accept(reply);
            mailbox.post(() -> onReply.accept(reply));
        });
    }

    /** The same for a command that may wait some milliseconds for other work, so that it need not cause a log entry. */
    void proposeWithNextBatch(CommandProto command, Consumer<ReplyProto> onReply) {
        log.appendWithNextBatch(ReplicatedLog.NO_CHANNEL, command, reply -> mailbox.post(() -> onReply.accept(reply)));
    }

    /** See {@link ReplicatedLog#flush}. */
    void flush() {
        log.flush();
    }
}
