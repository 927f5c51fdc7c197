package io.stanchion.raftsm.delivery;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves consumers in the turns of their account, when one event concerns many of them. For example, 1 000 entries for a channel with 1 000
 * consumers would be a million calls before the next entry of another account. Here they merge while they wait. Owned by the leader's thread.
 */
public final class FairDispatchQueue {
    private final Dispatchers dispatchers;
    private final DeliverySink sink;
    private final Map<Long, PushMember> members;
    private final AckInboxes ackInboxes;

    private record ServeChannel(FairDispatchQueue turns, ChannelRange channel) implements Runnable {
        @Override
        public void run() {
            channel.consumers.values().forEach(turns::serve);
        }
    }

    private record ServeConsumer(Dispatchers dispatchers, long id) implements Runnable {
        @Override
        public void run() {
            Dispatcher consumer = dispatchers.consumersOf(0).get(id);
            if (consumer != null) {
                dispatchers.isolation().run(id, () -> dispatchers.deliverNew(consumer));
            }
        }
    }

    FairDispatchQueue(
            Dispatchers dispatchers, DeliverySink sink, Map<Long, PushMember> members, AckInboxes ackInboxes) {
        this.dispatchers = dispatchers;
        this.sink = sink;
        this.members = members;
        this.ackInboxes = ackInboxes;
    }

    void serve(ChannelRange channel) {
        sink.inTurn(channel.consumers.firstEntry().getValue().account(), new ServeChannel(this, channel));
    }

    void serve(Dispatcher consumer) {
        sink.inTurn(consumer.account(), new ServeConsumer(dispatchers, consumer.id()));
    }

    /** Null if the subscription is gone. */
    public @Nullable String accountOfSubscription(long subscription) {
        PushMember member = members.get(subscription);
        return member == null ? null : member.consumer.account();
    }

    /** Null if no present or recent member has this inbox. */
    public @Nullable String accountOfAckInbox(String ackInbox) {
        PushMember member = ackInboxes.member(ackInbox);
        if (member != null) {
            return member.consumer.account();
        }
        AckInboxes.FormerEntry former = ackInboxes.formerMember(ackInbox);
        return former == null ? null : former.owner().account();
    }
}
