package io.stanchion.raftsm.command;

import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RemovalReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An administrator deletes a durable or a queue group, with its position and its pending messages.
 *
 * @param consumerId protects a newer consumer of the same name; 0 for the current consumer
 * @param force whether to delete the consumer even if clients use it
 */
record DeleteDurable(String channel, ConsumerName name, long consumerId, boolean force) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel known = state.channel(channel);
        Consumer consumer = known == null ? null : find(known, name, consumerId);
        if (consumer == null) {
            return CommandResult.refused(
                    known == null ? Refusal.Code.UNKNOWN_CHANNEL : Refusal.Code.UNKNOWN_SUBSCRIPTION);
        }
        List<String> users = DeleteChannel.onlineClients(consumer.members());
        if (!force && (!users.isEmpty() || consumer.isUsedByJetStream())) {
            return DeleteChannel.refusal(users);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        state.subscriptions().delete(consumer, out);
        RemovalReply removed = RemovalReply.newBuilder().addAllClientIds(users).build();
        return CommandResult.of(ReplyProto.newBuilder().setRemoval(removed).build(), out);
    }

    static @Nullable Consumer find(Channel channel, ConsumerName name, long id) {
        Consumer present = channel.consumer(name);
        return present == null || id == 0 || id == present.id() ? present : null;
    }
}
