package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.budget.Owner;
import io.stanchion.raftsm.command.apply.ApplyContext;
import io.stanchion.raftsm.command.apply.Outcome;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.stream.Stream;
import io.stanchion.raftsm.model.stream.Streams;

/** Creates a stream. Creating it again with the same configuration succeeds, and changes nothing. */
public record CreateStream(String account, StreamConfig config, Owner creator) implements Command {
    @Override
    public Outcome apply(ApplyContext context, MachineState state) {
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        Stream known = state.streams().get(account, config.getName());
        if (known != null) {
            return known.config().equals(config)
                    ? StreamReplies.of(
                            StreamReplies.describe(known).setExisted(true).build(), out)
                    : StreamReplies.error(JetStreamError.STREAM_NAME_IN_USE.toProto());
        }
        ApiError error =
                state.streams().check(account, null, config, state.settings().jetStream());
        if (error != null) {
            return StreamReplies.error(error);
        }
        long cost = MemoryCost.ofChannel(Streams.channelName(account, config.getName()), creator.user())
                + MemoryCost.ofStream(config);
        Refusal refusal = state.budget().refusal(creator, cost);
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        Stream created = state.streams().create(account, config, creator, context.index(), out);
        return StreamReplies.of(StreamReplies.describe(created).build(), out);
    }
}
