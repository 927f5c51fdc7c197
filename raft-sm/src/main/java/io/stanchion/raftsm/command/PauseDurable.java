package io.stanchion.raftsm.command;

import io.stanchion.proto.command.PauseDurableProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/**
 * An administrator pauses or resumes the deliveries to the subscribers of a durable or a queue group.
 *
 * @param consumerId as in {@link DeleteDurable}
 */
record PauseDurable(String channel, ConsumerName name, long consumerId, boolean isPaused) implements Command {
    static PauseDurable from(PauseDurableProto proto) {
        return new PauseDurable(
                proto.getChannel(),
                new ConsumerName(proto.getClientId(), proto.getDurableName(), proto.getQueueGroup()),
                proto.getConsumer(),
                proto.getPaused());
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel known = state.channel(channel);
        if (known == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CHANNEL);
        }
        Consumer consumer = DeleteDurable.find(known, name, consumerId);
        if (consumer == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_SUBSCRIPTION);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        consumer.setPaused(isPaused, out);
        return CommandResult.of(out);
    }
}
