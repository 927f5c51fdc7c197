package io.stanchion.raftsm.command;

import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.ChannelBackedStream;
import io.stanchion.raftsm.model.ChannelConversion;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;

/** One step of a {@link ChannelConversion}, which an administrator repeats. It does nothing to a stream that is ordinary already. */
record ConvertChannel(String account, String name) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        return StreamReplies.of(
                stream instanceof ChannelBackedStream channel
                        ? new ChannelConversion(state, channel, out).step()
                        : StreamReply.getDefaultInstance(),
                out);
    }
}
