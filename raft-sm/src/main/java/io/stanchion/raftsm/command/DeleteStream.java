package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import io.stanchion.raftsm.model.ChannelBackedStream;
import io.stanchion.raftsm.model.ChannelStreamBridge;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;

/** Deletes a stream with its messages and consumers. */
record DeleteStream(String account, String name) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        } else if (ChannelStreamBridge.hasSubscribers(stream)) {
            return StreamReplies.error(JetStreamError.CHANNEL_IN_USE.toProto());
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (stream instanceof ChannelBackedStream) {
            state.deleteChannel(stream.channel(), out);
        } else {
            state.deleteStream(stream, out);
            if (!StreamSources.of(stream.config()).isEmpty()) {
                out.add(new TrimUnfinished()); // its origins may have kept messages for it
            }
        }
        return StreamReplies.of(StreamReply.getDefaultInstance(), out);
    }
}
