package io.stanchion.raftsm.command;

import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.model.ChannelBackedStream;
import io.stanchion.raftsm.model.ChannelStreamBridge;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;

/** Replaces the configuration of a stream. The new limits also apply to the stored messages. */
record UpdateStream(String account, StreamConfig config, StreamCommand command) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, config.getName());
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        }
        ChannelStreamBridge bridge = state.bridge();
        PatternOverlapIndex added = state.streams().addedSubjects(stream, config);
        ApiError error = bridge.check(account, stream, config, added);
        error = error != null
                ? error
                : state.streams()
                        .check(account, stream, config, added, state.settings().jetStream());
        if (error != null) {
            return StreamReplies.error(error);
        }
        long moreBytes = MemoryCost.ofStream(config)
                - MemoryCost.ofStream(stream.config())
                + stream.origins().moreRemovedBytes(config);
        Refusal refusal = state.budget().refusal(stream.channel().owner(), moreBytes);
        if (refusal != null) {
            return CommandResult.refused(refusal);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (stream instanceof ChannelBackedStream channel) {
            bridge.update(channel, config, out);
        } else {
            state.streams().update(stream, state.streams().withInherited(account, config), out);
            stream.origins().authorize(command);
        }
        return StreamReplies.of(StreamReplies.describe(stream).build(), out);
    }
}
