package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CloseSubscriptionReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * Subscription close, or unsubscribe.
 *
 * @param inbox the ack inbox; a client whose subscribe timed out knows only its delivery inbox
 * @param reason close or unsubscribe
 */
record CloseSubscription(String clientId, String channel, String inbox, EndReason reason) implements Command {
    private static final int REPLY_NAME_LENGTH_MAX = 128;

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel known = state.channel(channel);
        if (known == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CHANNEL);
        }
        Subscription subscription = find(known, state);
        if (subscription == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_SUBSCRIPTION);
        }
        ClientSession session = state.session(clientId);
        if (session == null || subscription.session() != session) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CLIENT);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        CloseSubscriptionReply reply = reply(subscription);
        state.subscriptions().end(subscription, reason, out);
        return CommandResult.of(
                ReplyProto.newBuilder().setCloseSubscription(reply).build(), out);
    }

    private CloseSubscriptionReply reply(Subscription ending) {
        Consumer consumer = ending.consumer();
        CloseSubscriptionReply.How how = CloseSubscriptionReply.How.REMOVED;
        if (consumer.members().size() > 1) {
            how = CloseSubscriptionReply.How.LEFT;
        } else if (consumer.outlives(reason)) {
            how = CloseSubscriptionReply.How.SUSPENDED;
        }
        return CloseSubscriptionReply.newBuilder()
                .setSubscription(ending.id())
                .setInbox(shortened(ending.inbox()))
                .setDurableName(shortened(consumer.name().durableName()))
                .setQueueGroup(shortened(consumer.name().queueGroup()))
                .setHow(how)
                .build();
    }

    /** The names are only logged. Replies are kept with the state of their gateway, where no user is charged for them. */
    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), REPLY_NAME_LENGTH_MAX));
    }

    private @Nullable Subscription find(Channel known, MachineState state) {
        Subscription byAckInbox = state.subscriptionByAckInbox(inbox);
        return byAckInbox != null && byAckInbox.channel() == known ? byAckInbox : findByDeliveryInbox(known);
    }

    /** The online subscription that receives on the inbox, this client's first; null if there is none. */
    private @Nullable Subscription findByDeliveryInbox(Channel known) {
        Subscription found = null;
        for (Subscription subscription : known.subscriptions()) {
            if (subscription.isOnline() && subscription.inbox().equals(inbox)) {
                if (subscription.clientId().equals(clientId)) {
                    return subscription;
                }
                found = found == null ? subscription : found;
            }
        }
        return found;
    }
}
