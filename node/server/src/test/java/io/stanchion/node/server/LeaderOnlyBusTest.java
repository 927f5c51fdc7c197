package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StreamingAccessRules;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.AuthorizedRecipient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaderOnlyBusTest {
    private static final Subject SUBJECT = Subject.of("requests");

    private final NatsElsewhere nats = new NatsElsewhere(new Router());
    private final AtomicBoolean admits = new AtomicBoolean(true);
    private final LeaderOnlyBus bus = new LeaderOnlyBus(nats, admits::get);

    /** Otherwise a living subscriber could lose its durable to a second subscribe. */
    @Test
    void shouldNotClaimToKnowTheListenersOfABusThatDoesNot() {
        assertThat(bus.isInterestKnown()).isFalse();
    }

    @Test
    void shouldTellWhatTheBusTells() {
        assertThat(bus.isConnected()).isFalse();
        assertThat(bus.payloadMaxBytes()).isEqualTo(77);
        assertThat(bus.destination(SUBJECT, null)).isSameAs(nats);
        assertThat(bus.isWritable(nats)).isFalse();
    }

    @Test
    void shouldDropRequestsThatAreNotAdmitted() {
        List<Message> served = new ArrayList<>();
        bus.subscribe(SUBJECT, null, SubscriptionScope.SERVICE, served::add);
        Message request = new Message(SUBJECT, null, 0, Unpooled.EMPTY_BUFFER, null, PublishingClient.remote("ann"));

        assertThat(bus.publish(request)).isTrue();
        admits.set(false);
        assertThat(bus.publish(request)).isFalse();

        assertThat(served).hasSize(1);
    }

    /** Differs from the router of a node in every answer. */
    private record NatsElsewhere(Router router) implements MessageBus {
        @Override
        public SubscriptionHandle subscribe(
                Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
            return router.subscribe(pattern, queueGroup, scope, subscriber);
        }

        @Override
        public boolean publish(Message message) {
            return router.publish(message);
        }

        @Override
        public void publish(MessagePage page) {
            router.publish(page);
        }

        @Override
        public Object destination(Subject subject, @Nullable AuthorizedRecipient recipient) {
            return this;
        }

        @Override
        public void guardWith(StreamingAccessRules guard) {}

        @Override
        public boolean isInterestKnown() {
            return false;
        }

        @Override
        public boolean isWritable(Object destination) {
            return false;
        }

        @Override
        public boolean isConnected() {
            return false;
        }

        @Override
        public LimitCounters limitCounters() {
            return router.limitCounters();
        }

        @Override
        public int payloadMaxBytes() {
            return 77;
        }
    }
}
