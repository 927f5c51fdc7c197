package io.stanchion.node.sql;

import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.oldstore.StoredConsumer;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.oldstore.UnacknowledgedMessages;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ChannelImport;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.SubscriptionOptions;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recreates sessions and subscriptions in a state that has their channels. */
final class ConsumerLoader {
    private final MachineState state;
    private final EffectCollector out;

    ConsumerLoader(MachineState state, EffectCollector out) {
        this.state = state;
        this.out = out;
    }

    /**
     * Opens the sessions that can continue. Those with a subscription from nats-streaming-server cannot, because nobody would hear their acks.
     * Their clients notice at the next ping, as after an expired session, and their durables wait for them.
     *
     * @param subscriptions of all channels
     */
    void openSessions(List<ClientInfo> clients, Stream<SubscriptionRow> subscriptions, StanSubjects subjects) {
        Set<String> foreign = subscriptions
                .map(SubscriptionRow::state)
                .filter(subscription -> !subscription.getIsClosed() && !subjects.isAckInbox(subscription.getAckInbox()))
                .map(SubState::getClientId)
                .collect(Collectors.toSet());
        for (ClientInfo client : clients) {
            if (!foreign.contains(client.getId())) {
                state.openSession(toSession(client), out);
            }
        }
    }

    private static SessionRecord toSession(ClientInfo client) {
        return SessionRecord.newBuilder()
                .setClientId(client.getId())
                .setHeartbeatInbox(client.getHeartbeatInbox())
                .setConnId(client.getConnId())
                .setProtocol(client.getProtocol())
                .setPingInterval(client.getPingInterval())
                .setPingMaxOut(client.getPingMaxOut())
                .setUser(client.getUser())
                .setRestricted(client.getRestricted())
                .setSource(client.getSource())
                .addAllInboxPrefixes(client.getInboxPrefixesList())
                .build();
    }

    /** A consumer is online if one of its members has a session. Otherwise it is kept only if it is durable. */
    void load(Channel channel, StoredConsumer stored) {
        if (stored.members().stream().anyMatch(member -> sessionOf(member.state()) != null)) {
            loadOnline(channel, stored);
        } else if (stored.isDurable()) {
            StoredDurable durable = stored.toDurable();
            SubscriptionRecord last = SubscriptionRecord.newBuilder()
                    .setClientId(durable.clientId())
                    .setUser(stored.first().getUser())
                    .setMaxInFlight(durable.maxInFlight())
                    .setAckWaitSecs(durable.ackWaitSecs())
                    .build();
            new ChannelImport(state, channel, out)
                    .putDurable(stored.name(), last, durable.lastSent(), durable.pending());
        }
    }

    private @Nullable ClientSession sessionOf(SubState subscription) {
        return subscription.getIsClosed() ? null : state.session(subscription.getClientId());
    }

    private void loadOnline(Channel channel, StoredConsumer stored) {
        BudgetOwner owner = BudgetOwner.of(channel.name(), stored.first().getUser(), 0);
        StartPosition start = StartPosition.after(stored.lastSent());
        Consumer consumer = state.subscriptions().newConsumer(channel, stored.name(), owner, start, 0, out);
        UnacknowledgedMessages orphaned = new UnacknowledgedMessages();
        for (StoredConsumer.Member member : stored.members()) {
            SubState row = member.state();
            ClientSession session = sessionOf(row);
            if (session == null) {
                orphaned.addAll(member.pending());
            } else {
                SubscriptionOptions options = new SubscriptionOptions(
                        row.getInbox(), row.getAckInbox(), row.getMaxInFlight(), row.getAckWaitSecs());
                Subscription joined = state.subscriptions().join(consumer, session, options, out);
                joined.start(out);
                addPending(joined, member.pending());
            }
        }
        addPending(consumer.members().get(0), orphaned);
    }

    /** The first leader sends these messages again at once. A message is pending at one member only. */
    private void addPending(Subscription holder, UnacknowledgedMessages messages) {
        SequenceRanges pending = messages.upTo(holder.consumer().lastSent());
        holder.consumer().members().forEach(member -> member.pending().removeAll(pending));
        for (int i = 0; i < pending.ranges(); i++) {
            long first = Math.max(pending.first(i), holder.channel().first());
            if (first <= pending.last(i)) {
                holder.pending().add(new PendingMessages.Range(first, pending.last(i), out.timeNanos(), 0, 0));
            }
        }
    }
}
