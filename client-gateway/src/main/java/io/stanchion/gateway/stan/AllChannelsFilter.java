package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import java.util.List;

/** The only streaming service with its cluster ID. It answers every request. */
record AllChannelsFilter(StanSubjects subjects, MessageBus bus) implements ChannelOwnershipFilter {
    @Override
    public List<SubscriptionHandle> subscribe(Subscriber publishes, Subscriber acks, Subscriber connects) {
        // Behind an external NATS server, subscriptions may be left from a time as a partition. Their ack inboxes have
        // more tokens.
        // On the own router, more tokens would name another account.
        String ackInboxes = bus.isInterestKnown() ? subjects.ackInboxes() : subjects.ackInbox(">");
        return List.of(
                bus.subscribe(Subject.of(subjects.publishes() + ".>"), null, SubscriptionScope.SERVICE, publishes),
                bus.subscribe(Subject.of(ackInboxes), null, SubscriptionScope.SERVICE, acks));
    }

    @Override
    public boolean isForeign(String channel) {
        return false;
    }

    @Override
    public void refuseAfterOthers(int keptBytes, Runnable refusal) {
        refusal.run();
    }

    @Override
    public String ackInbox(String plainInbox, String channel) {
        return plainInbox;
    }
}
