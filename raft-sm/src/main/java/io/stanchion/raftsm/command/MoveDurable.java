package io.stanchion.raftsm.command;

import io.stanchion.proto.command.MoveDurableProto;
import io.stanchion.proto.command.MoveReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;

/**
 * An administrator moves a durable or a queue group to another position. Messages from there on are delivered, even if
 * they were delivered before, and all earlier messages count as acknowledged. Its clients stay subscribed.
 *
 * @param consumerId as in {@link DeleteDurable}
 * @param position a start position as for a new subscription
 * @param timeNanos Unix nanoseconds, if that position is a time
 */
record MoveDurable(String channel, ConsumerName name, long consumerId, int position, long sequence, long timeNanos)
        implements Command {
    static MoveDurable from(MoveDurableProto proto) {
        return new MoveDurable(
                proto.getChannel(),
                new ConsumerName(proto.getClientId(), proto.getDurableName(), proto.getQueueGroup()),
                proto.getConsumer(),
                proto.getPosition(),
                proto.getSequence(),
                proto.getTimeNanos());
    }

    static String check(MoveDurableProto proto) {
        return StartPosition.isPosition(proto.getPosition()) && proto.getTimeNanos() >= 0
                ? ""
                : "a durable that is moved to an impossible position";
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
        known.enforce(out); // so that the position skips expired messages
        long formerSequence =
                Math.max(consumer.deliveredUntil() + 1, known.source().first());
        StartPosition start = new StartPosition(position, sequence, context.timeNanos() - timeNanos);
        Consumer moved = state.subscriptions().seek(consumer, start, out);
        MoveReply reply = MoveReply.newBuilder()
                .setNextSequence(moved.lastSent() + 1)
                .setFormerSequence(formerSequence)
                .setMessages(known.source().last() - moved.lastSent())
                .addAllClientIds(DeleteChannel.onlineClients(moved.members()))
                .build();
        return CommandResult.of(ReplyProto.newBuilder().setMove(reply).build(), out);
    }
}
