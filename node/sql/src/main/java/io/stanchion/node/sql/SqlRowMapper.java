package io.stanchion.node.sql;

import io.stanchion.node.oldstore.UnacknowledgedMessages;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import java.util.List;

/** Maps replicated state to rows. Names lose their account. Called by the thread that owns the state; the rows are immutable. */
public final class SqlRowMapper {
    private SqlRowMapper() {}

    /** @param id of the channel in the database */
    public static ChannelRow channel(Channel channel, int id) {
        ChannelLimits limits = channel.limits();
        return new ChannelRow(
                id,
                local(channel.name()),
                channel.last(),
                limits.maxMessages(),
                limits.maxBytes(),
                limits.maxAgeNanos());
    }

    public static ClientInfo client(ClientSession session) {
        SessionRecord stored = session.toRecord();
        return ClientInfo.newBuilder()
                .setId(local(stored.getClientId()))
                .setHeartbeatInbox(stored.getHeartbeatInbox())
                .setConnId(stored.getConnId())
                .setProtocol(stored.getProtocol())
                .setPingInterval(stored.getPingInterval())
                .setPingMaxOut(stored.getPingMaxOut())
                .setUser(stored.getUser())
                .setRestricted(stored.getRestricted())
                .setSource(stored.getSource())
                .addAllInboxPrefixes(stored.getInboxPrefixesList())
                .build();
    }

    /**
     * The rows of a consumer, with the IDs of its subscriptions.
     *
     * @param channelId in the database
     * @param withSessions whether the database has the open sessions. If not, a durable is written as closed, and other consumers have no row
     */
    public static List<SubscriptionRow> subscriptions(Consumer consumer, int channelId, boolean withSessions) {
        List<Subscription> members = consumer.members();
        if (members.isEmpty() || !(withSessions || consumer.isDurable())) {
            return List.of();
        } else if (!withSessions || !members.get(0).isOnline()) {
            return List.of(new SubscriptionRow(channelId, state(members.get(0), false), pending(consumer, members)));
        }
        return members.stream()
                .map(member -> new SubscriptionRow(channelId, state(member, true), pending(consumer, List.of(member))))
                .toList();
    }

    private static SubState state(Subscription member, boolean isOnline) {
        Consumer consumer = member.consumer();
        ConsumerName name = consumer.name();
        String unused = "_INBOX.closed." + member.id(); // the old server finds subscriptions by their inboxes
        SubState.Builder state = SubState.newBuilder()
                .setId(member.id())
                .setInbox(isOnline ? member.inbox() : unused)
                .setAckInbox(isOnline ? member.ackInbox() : unused + ".ack")
                .setMaxInFlight(member.maxInFlight())
                .setAckWaitSecs(member.ackWaitSecs())
                .setLastSent(Math.min(consumer.lastSent(), consumer.channel().last()))
                .setIsDurable(consumer.isDurable())
                .setIsClosed(!isOnline)
                .setUser(consumer.user());
        if (!consumer.isQueueGroup()) {
            return state.setClientId(local(member.clientId()))
                    .setDurableName(name.durableName())
                    .build();
        }
        return state.setClientId(isOnline ? local(member.clientId()) : "")
                .setQueueGroup(consumer.isDurable() ? name.durableName() + ":" + name.queueGroup() : name.queueGroup())
                .build();
    }

    /** The first member also gets what the leader has prefetched for the group, and what JetStream holds, because the old server knows no such state. */
    private static SequenceRanges pending(Consumer consumer, List<Subscription> holders) {
        UnacknowledgedMessages pending = new UnacknowledgedMessages();
        for (Subscription holder : holders) {
            for (PendingMessages.Range range : holder.pending().ranges()) {
                pending.addAll(range.span());
            }
        }
        if (holders.get(0).id() == consumer.members().get(0).id()) {
            pending.addAll(consumer.undelivered());
            JetStreamMember shared = consumer.jetStreamMember();
            if (shared != null) {
                shared.pending().ranges().forEach(range -> pending.addAll(range.span()));
            }
        }
        return pending.upTo(consumer.lastSent());
    }

    private static String local(String qualifiedName) {
        return QualifiedName.of(qualifiedName).name();
    }
}
