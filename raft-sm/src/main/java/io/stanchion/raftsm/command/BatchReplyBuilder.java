package io.stanchion.raftsm.command;

import io.stanchion.proto.FieldBounds;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;

/**
 * Collects the replies of one batch, which every replica records. A refusal may quote stored names, such as the inbox of a durable that is in use,
 * and a client can repeat its small request any number of times. So such refusals have a budget. Apply decides by these numbers.
 */
final class BatchReplyBuilder {
    /** A refusal with ordinary names is shorter, and is never replaced. */
    private static final int SHORT_BYTES_MAX = 512;

    private static final int LONG_REFUSALS_BYTES_MAX = 64 << 10;

    private final BatchReply.Builder replies = BatchReply.newBuilder();
    private long longRefusalsBytes;

    void add(ReplyProto reply) {
        assert FieldBounds.REPLY.check(reply.toByteString()).isEmpty() : FieldBounds.REPLY.check(reply.toByteString());
        boolean isLongRefusal = isRefusal(reply) && reply.getSerializedSize() > SHORT_BYTES_MAX;
        longRefusalsBytes += isLongRefusal ? reply.getSerializedSize() : 0;
        replies.addReplies(
                isLongRefusal && longRefusalsBytes > LONG_REFUSALS_BYTES_MAX
                        ? CommandResult.refused(Refusal.Code.OVERLOADED).reply()
                        : reply);
    }

    private static boolean isRefusal(ReplyProto reply) {
        return reply.hasRefusal()
                || reply.getOpenSession().getRegisteredSession() != 0
                || reply.getConsumer().hasError()
                || reply.getStream().hasError();
    }

    BatchReply build() {
        return replies.build();
    }
}
