package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.ChannelBackedStream;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;

/** Removes one message from a stream, which leaves a hole. */
record DeleteMessage(String account, String name, long sequence) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        } else if (stream.config().getSealed()) {
            return StreamReplies.SEALED;
        } else if (stream.config().getDenyDelete()) {
            return StreamReplies.error(JetStreamError.DELETE_NOT_PERMITTED.toProto());
        } else if (sequence == 0) {
            return StreamReplies.error(JetStreamError.DELETE_NO_MESSAGE.toProto());
        } else if (Long.compareUnsigned(sequence, stream.content().last()) > 0) {
            return StreamReplies.error(JetStreamError.DELETE_PAST_END.toProto());
        } else if (stream instanceof ChannelBackedStream channel && channel.hasNoGapFor(sequence)) {
            return StreamReplies.error(JetStreamError.CHANNEL_TOO_MANY_GAPS.with(ChannelBackedStream.GAPS_MAX));
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        return stream.tryDelete(sequence, out)
                ? StreamReplies.of(StreamReply.getDefaultInstance(), out)
                : StreamReplies.error(JetStreamError.SEQUENCE_NOT_FOUND.with(sequence));
    }
}
