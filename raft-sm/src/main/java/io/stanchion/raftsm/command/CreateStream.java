package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.model.ChannelBackedStream;
import io.stanchion.raftsm.model.ChannelStreamBridge;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamConfigMapper;
import io.stanchion.raftsm.model.Streams;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import java.util.Objects;

/** Creates a stream. Creating it again with the same configuration succeeds, and changes nothing. */
record CreateStream(String account, StreamConfig config, BudgetOwner creator, StreamCommand command)
        implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        Stream known = state.streams().get(account, config.getName());
        if (known != null) {
            return ChannelStreamBridge.hasConfig(known, config)
                            || known.config().equals(state.streams().withInherited(account, config))
                    ? StreamReplies.of(
                            StreamReplies.describe(known).setExisted(true).build(), out)
                    : repeatWithFormerDefaults(known, state, out);
        }
        ApiError error = state.streams().staged().checkName(account, config.getName());
        PatternOverlapIndex added = state.streams().addedSubjects(null, config);
        error = error != null
                ? error
                : state.streams()
                        .check(account, null, config, added, state.settings().jetStream());
        ChannelStreamBridge bridge = state.bridge();
        error = error != null ? error : bridge.check(account, null, config, added);
        String channel = bridge.channelFor(account, config);
        if (error != null) {
            return StreamReplies.error(error);
        } else if (channel != null) {
            return createChannel(channel, context, state);
        }
        long cost = MemoryCost.ofChannel(Streams.channelName(account, config.getName()), creator.user())
                + MemoryCost.ofStream(config);
        Refusal refusal = state.budget().refusal(creator, cost);
        if (refusal != null) {
            return CommandResult.refused(refusal);
        }
        Stream created = state.streams()
                .create(account, state.streams().withInherited(account, config), creator, context.index(), out);
        created.origins().authorize(command);
        return StreamReplies.of(StreamReplies.describe(created).build(), out);
    }

    /** An application repeats its request at each start, also after an import from an older nats-server. */
    private CommandResult repeatWithFormerDefaults(Stream known, MachineState state, EffectCollector out) {
        StreamConfig former = StreamSources.withFormerDefaults(
                config, state.settings().jetStream().settings());
        if (!known.config().equals(former)) {
            return StreamReplies.error(JetStreamError.STREAM_NAME_IN_USE.toProto());
        }
        StreamConfig.Builder window =
                StreamConfig.newBuilder().setDuplicateWindowNanos(former.getDuplicateWindowNanos());
        return StreamReplies.of(
                StreamReplies.describe(known).setExisted(true).setLimits(window).build(), out);
    }

    /** A program of JetStream may start before the first client of NATS Streaming has used the channel. */
    private CommandResult createChannel(String name, EntryMetadata context, MachineState state) {
        ChannelLimits limits = state.limitsOf(name);
        ApiError error = StreamConfigMapper.check(StreamConfigMapper.withLimits(config, limits), config, limits);
        BudgetOwner owner = BudgetOwner.of(name, creator.user(), creator.source());
        Refusal refusal = state.channelRefusal(name, owner);
        refusal = refusal != null ? refusal : state.budget().refusal(owner, MemoryCost.ofStream(config));
        if (error != null || refusal != null) {
            return StreamReplies.error(
                    error != null
                            ? error
                            : JetStreamError.CHANNEL_REFUSED.with(StanErrors.of(Objects.requireNonNull(refusal))));
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (!(state.openChannel(name, owner, context.index(), out).stream() instanceof ChannelBackedStream created)) {
            return StreamReplies.error(JetStreamError.CHANNEL_OVERLAPS.toProto()); // it exists, and is no stream
        }
        state.bridge().update(created, config, out);
        return StreamReplies.of(StreamReplies.describe(created).build(), out);
    }
}
