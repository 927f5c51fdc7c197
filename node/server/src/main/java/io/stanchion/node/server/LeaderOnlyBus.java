package io.stanchion.node.server;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.StreamingAccessRules;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a message to its subscriber only if this node may serve requests now. All other calls go straight to the wrapped bus.
 *
 * @param admission checked before each delivery. It may block the delivery for a while; if it returns false, the message is dropped.
 */
record LeaderOnlyBus(MessageBus bus, BooleanSupplier admission) implements MessageBus {
    @Override
    public SubscriptionHandle subscribe(
            Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
        return bus.subscribe(pattern, queueGroup, scope, new Admitted(subscriber, admission));
    }

    private record Admitted(Subscriber subscriber, BooleanSupplier admission) implements Subscriber {
        @Override
        public boolean deliver(Message message) {
            return admission.getAsBoolean() && subscriber.deliver(message);
        }

        @Override
        public boolean deliver(MessagePage page) {
            return admission.getAsBoolean() && subscriber.deliver(page);
        }

        @Override
        public void onFault() {
            subscriber.onFault();
        }

        /** Requests are admitted one by one. */
        @Override
        public boolean takesPlainPages() {
            return false;
        }

        @Override
        public Login login() {
            return subscriber.login();
        }

        @Override
        public boolean storesDeliveriesTo(Subject subject) {
            return subscriber.storesDeliveriesTo(subject);
        }

        @Override
        public boolean isWritable() {
            return subscriber.isWritable();
        }

        @Override
        public @Nullable SubscriptionOwner receiver() {
            return subscriber.receiver();
        }
    }

    @Override
    public boolean publish(Message message) {
        return bus.publish(message);
    }

    @Override
    public void publish(MessagePage page) {
        bus.publish(page);
    }

    @Override
    public @Nullable Object destination(Subject subject, @Nullable AuthorizedRecipient recipient) {
        return bus.destination(subject, recipient);
    }

    @Override
    public void guardWith(StreamingAccessRules guard) {
        bus.guardWith(guard);
    }

    @Override
    public boolean isInterestKnown() {
        return bus.isInterestKnown();
    }

    @Override
    public boolean isWritable(Object destination) {
        return bus.isWritable(destination);
    }

    @Override
    public boolean isWritable(Subject subject, Object destination) {
        return bus.isWritable(subject, destination);
    }

    @Override
    public boolean isConnected() {
        return bus.isConnected();
    }

    @Override
    public LimitCounters limitCounters() {
        return bus.limitCounters();
    }

    @Override
    public int payloadMaxBytes() {
        return bus.payloadMaxBytes();
    }
}
