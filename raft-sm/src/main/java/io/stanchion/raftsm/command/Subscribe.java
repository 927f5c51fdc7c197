package io.stanchion.raftsm.command;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.SubscribeValidator;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SubscribeReply;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.SharedDurables;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.Subscriptions;
import org.jspecify.annotations.Nullable;

/**
 * Creates a subscription, resumes a durable, or joins a queue group. The subscription gets nothing before
 * {@link StartDelivery}, so that no message overtakes the response to the client.
 *
 * @param queueGroup empty for a plain subscription
 * @param durableName empty if the subscription ends with its session
 * @param replaces the ack inbox of an online durable whose client is known to be gone: that durable is resumed; empty
 *     at first
 */
record Subscribe(
        String clientId,
        String channel,
        String queueGroup,
        String durableName,
        SubscriptionOptions options,
        StartPosition start,
        String replaces)
        implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        ClientSession session = state.session(clientId);
        Refusal.Code fault = fault(state.settings().ackWaitMillis());
        if (fault != Refusal.Code.NONE) {
            return CommandResult.refused(fault);
        }
        if (session == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CLIENT);
        }
        BudgetOwner owner = session.ownerIn(channel);
        Refusal noChannel = state.channelRefusal(channel, owner);
        if (noChannel != null) {
            return CommandResult.refused(noChannel);
        }
        if (!queueGroup.isEmpty() && durableName.indexOf(':') >= 0) {
            return CommandResult.refused(Refusal.Code.INVALID_DURABLE_NAME);
        }
        Subscription durable = registered(state);
        if (durable != null && isConflicting(durable, state)) {
            return duplicate(durable);
        }
        if (state.subscriptionByAckInbox(options.ackInbox()) != null) {
            // Gateways draw random inboxes from a very large space. Even so, an ack must never reach two subscriptions.
            return CommandResult.refused(Refusal.Code.ACK_INBOX_IN_USE);
        }
        Refusal noMemory = state.budget().refusal(owner, addedBytes(owner, state));
        return noMemory != null ? CommandResult.refused(noMemory) : subscribe(context, session, state);
    }

    /** The memory that this request needs. Resuming a durable needs none, unless it brings unusually long names. */
    private long addedBytes(BudgetOwner owner, MachineState state) {
        long member = MemoryCost.ofSubscription(clientId, options.inbox(), options.ackInbox(), owner.user());
        Channel known = state.channel(channel);
        Consumer consumer = known == null ? null : known.consumer(name());
        if (consumer == null) {
            return member + name().cost() + (known == null ? MemoryCost.ofChannel(channel, owner.user()) : 0);
        }
        Subscription resumed = consumer.isQueueGroup()
                ? consumer.offlineMember()
                : consumer.members().get(0);
        return resumed == null ? member : member - resumed.cost();
    }

    private Refusal.Code fault(boolean ackWaitMillis) {
        Refusal.Code fault = SubscribeValidator.firstError(
                clientId, options.ackWaitSecs(), ackWaitMillis, options.maxInFlight(), start.position());
        return fault == Refusal.Code.NONE && channel.isEmpty() ? Refusal.Code.INVALID_CHANNEL : fault;
    }

    /** The only member of the plain durable that this client asks for; null if there is no such durable. */
    private @Nullable Subscription registered(MachineState state) {
        Channel known = state.channel(channel);
        Consumer durable = known == null || !queueGroup.isEmpty() ? null : known.consumer(name());
        return durable == null ? null : durable.members().get(0);
    }

    private ConsumerName name() {
        return ConsumerName.of(clientId, durableName, queueGroup);
    }

    private boolean isConflicting(Subscription durable, MachineState state) {
        return durable.isOnline()
                && !durable.ackInbox().equals(replaces)
                && !state.settings().replaceDurable();
    }

    /**
     * The reply identifies the conflicting subscription. If its inbox has no listener any more, the gateway proposes to
     * replace it.
     */
    private CommandResult duplicate(Subscription durable) {
        ReplyProto.Builder reply = ReplyProto.newBuilder().setRefusal(Refusals.of(Refusal.Code.DUPLICATE_DURABLE));
        if (replaces.isEmpty()) {
            reply.setSubscribe(SubscribeReply.newBuilder()
                    .setRegisteredInbox(durable.inbox())
                    .setRegisteredAckInbox(durable.ackInbox()));
        }
        return CommandResult.refused(reply.build());
    }

    private CommandResult subscribe(EntryMetadata context, ClientSession session, MachineState state) {
        Subscriptions subscriptions = state.subscriptions();
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        BudgetOwner owner = session.ownerIn(channel);
        Channel opened = state.openChannel(channel, owner, context.index(), out);
        opened.enforce(out); // so that the start position skips expired messages
        Subscription replaced = registered(state);
        if (replaced != null && replaced.isOnline()) {
            subscriptions.end(replaced, EndReason.CLOSE, out); // the client's earlier handle ends with this
        }
        Consumer consumer = opened.consumer(name());
        Subscription offline = consumer == null ? null : consumer.offlineMember();
        if (offline != null) {
            subscriptions.resume(offline, session, options, out);
            return subscribed(offline, SubscribeReply.How.RESUMED, state, out);
        }
        if (subscriptions.isFull(opened)) {
            // With the effects: the channel may be new.
            return CommandResult.of(
                    ReplyProto.newBuilder()
                            .setRefusal(Refusals.of(Refusal.Code.TOO_MANY_SUBSCRIPTIONS))
                            .build(),
                    out);
        }
        if (consumer != null) {
            return subscribed(
                    subscriptions.join(consumer, session, options, out), SubscribeReply.How.JOINED, state, out);
        }
        Consumer created = subscriptions.newConsumer(opened, name(), owner, start, options.maxInFlight(), out);
        return subscribed(subscriptions.join(created, session, options, out), SubscribeReply.How.NEW, state, out);
    }

    private static CommandResult subscribed(
            Subscription subscription, SubscribeReply.How how, MachineState state, EffectCollector out) {
        SharedDurables.share(state, subscription.consumer(), out);
        SubscribeReply reply = SubscribeReply.newBuilder()
                .setSubscription(subscription.id())
                .setHow(how)
                .build();
        return CommandResult.of(ReplyProto.newBuilder().setSubscribe(reply).build(), out);
    }
}
