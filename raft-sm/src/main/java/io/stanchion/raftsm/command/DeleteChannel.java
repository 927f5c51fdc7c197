package io.stanchion.raftsm.command;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RemovalReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * An administrator deletes a channel, with its messages, subscriptions and durables. The next message or subscription
 * creates another channel of the same name.
 *
 * @param channelId as in {@link PurgeChannel}
 * @param force whether to delete the channel even if clients subscribe to it, or JetStream has a position in it
 */
record DeleteChannel(String channel, long channelId, boolean force) implements Command {
    private static final int NAMED_CLIENTS_MAX = 20;

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel known = state.channel(channel, channelId);
        if (known == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CHANNEL);
        }
        List<String> users = onlineClients(known.subscriptions());
        if (!force && (!users.isEmpty() || JetStreamMembers.areUsing(known))) {
            return refusal(users);
        }
        RemovalReply.Builder removed =
                RemovalReply.newBuilder().setMessages(known.messages().count()).addAllClientIds(users);
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        state.deleteChannel(known, out);
        return CommandResult.of(ReplyProto.newBuilder().setRemoval(removed).build(), out);
    }

    /** @param users empty if only JetStream uses it */
    static CommandResult refusal(List<String> users) {
        return CommandResult.refused(Refusals.of(Refusal.Code.IN_USE, users.toArray(String[]::new)));
    }

    /** Returns the distinct IDs of the online clients, in the order of their subscriptions. A long list is cut, because replies are recorded. */
    static List<String> onlineClients(Collection<Subscription> subscriptions) {
        List<String> all = subscriptions.stream()
                .filter(Subscription::isOnline)
                .map(Subscription::clientId)
                .distinct()
                .toList();
        int others = all.size() - NAMED_CLIENTS_MAX;
        return others <= 1
                ? all
                : Stream.concat(all.stream().limit(NAMED_CLIENTS_MAX), Stream.of(others + " other clients"))
                        .toList();
    }
}
