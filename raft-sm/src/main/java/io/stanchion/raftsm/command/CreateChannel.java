package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CreateReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/** An administrator creates an empty channel. Has no effect if the channel exists. */
record CreateChannel(String channel) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        BudgetOwner creator = BudgetOwner.adminOf(channel);
        Refusal refusal = state.channelRefusal(channel, creator);
        if (refusal != null) {
            return CommandResult.refused(refusal);
        }
        boolean existed = state.channel(channel) != null;
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        state.openChannel(channel, creator, context.index(), out);
        CreateReply reply = CreateReply.newBuilder().setExisted(existed).build();
        return CommandResult.of(ReplyProto.newBuilder().setCreate(reply).build(), out);
    }
}
