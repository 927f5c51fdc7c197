package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A publish of JetStream to an exposed channel that its gateway does not know. It creates the channel, as a publish of NATS Streaming does.
 *
 * @param publish the same command without {@code create_channel}
 */
record PublishToNewChannel(CommandProto proto, Command publish) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        CommandResult refused = open(context, state, out);
        if (refused != null) {
            if (proto.hasUpload()) {
                state.largeMessages().endUpload(proto.getUpload().getNumber());
            }
            return refused;
        }
        CommandResult stored = publish.apply(context, state);
        stored.effects().forEach(out::add);
        return CommandResult.of(stored.reply(), out);
    }

    @Override
    public boolean mayChange() {
        return publish.mayChange();
    }

    /** Returns null if the stream exists now. */
    private @Nullable CommandResult open(EntryMetadata context, MachineState state, EffectCollector out) {
        StreamCommand command = proto.getStream();
        Stream known = state.streams().get(command.getAccount(), command.getName());
        if (known != null) {
            return known.defaultSubject().equals(command.getCreateChannel()) ? null : StreamReplies.NOT_FOUND;
        }
        String name =
                state.bridge().missingChannel(command.getAccount(), command.getName(), command.getCreateChannel());
        if (name == null) {
            return StreamReplies.NOT_FOUND;
        }
        BudgetOwner owner = BudgetOwner.of(name, command.getUser(), command.getSource());
        Refusal refusal = state.channelRefusal(name, owner);
        if (refusal != null) {
            return StreamReplies.error(JetStreamError.CHANNEL_REFUSED.with(StanErrors.of(refusal)));
        }
        state.openChannel(name, owner, context.index(), out);
        return null;
    }
}
