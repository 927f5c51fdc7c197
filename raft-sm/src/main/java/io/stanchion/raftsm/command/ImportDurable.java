package io.stanchion.raftsm.command;

import io.stanchion.proto.command.ImportDurableProto;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryBudget;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ChannelImport;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import org.jspecify.annotations.Nullable;

/**
 * Creates a durable of another store with its position. The durable is offline until its client resumes it. If a client
 * has done so already, nothing is changed.
 *
 * @param member client ID and options of its last subscriber; without inboxes, because clients create new inboxes
 */
record ImportDurable(
        String channel, ConsumerName name, SubscriptionRecord member, long lastSent, SequenceRanges pending)
        implements Command {
    static ImportDurable from(ImportDurableProto proto) {
        SubscriptionRecord member = SubscriptionRecord.newBuilder()
                .setClientId(proto.getClientId())
                .setMaxInFlight(proto.getMaxInFlight())
                .setAckWaitSecs(proto.getAckWaitSecs())
                .build();
        return new ImportDurable(
                proto.getChannel(),
                ConsumerName.of(proto.getClientId(), proto.getDurableName(), proto.getQueueGroup()),
                member,
                proto.getLastSent(),
                SequenceRanges.fromPairs(proto.getPendingList()));
    }

    static String check(ImportDurableProto proto) {
        if (proto.getDurableName().isEmpty() || proto.getLastSent() < 0) {
            return "an imported durable without a name or with an impossible position";
        }
        return SequenceRanges.checkPairs(proto.getPendingList());
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel target = state.channel(channel);
        if (target == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CHANNEL);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        ChannelImport channelImport = new ChannelImport(state, target, out);
        if (channelImport.inUse(name) != null) {
            return CommandResult.of(ImportMessages.reply(target, ImportReply.Outcome.IN_USE), out);
        }
        if (target.consumer(name) == null && state.subscriptions().isFull(target)) {
            return CommandResult.refused(Refusal.Code.TOO_MANY_SUBSCRIPTIONS);
        }
        Refusal noMemory = memoryRefusal(target.consumer(name), state.budget());
        if (noMemory != null) {
            return CommandResult.refused(noMemory);
        }
        channelImport.putDurable(name, member, lastSent, pending);
        return CommandResult.of(ImportMessages.reply(target, ImportReply.Outcome.DONE), out);
    }

    /** @param earlier the copy that this one replaces; null if there is none */
    private @Nullable Refusal memoryRefusal(@Nullable Consumer earlier, MemoryBudget budget) {
        BudgetOwner owner = BudgetOwner.adminOf(channel);
        long bytes = name.cost() + MemoryCost.ofSubscription(member.getClientId(), "", "", owner.user());
        int ranges = pending.ranges()
                - (earlier == null ? 0 : earlier.members().get(0).pending().rangeCount());
        Refusal refusal = earlier == null ? budget.refusal(owner, bytes) : null;
        return refusal != null ? refusal : budget.pendingRefusal(owner, MemoryCost.ofRanges(ranges));
    }
}
