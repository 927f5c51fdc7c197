package io.stanchion.gateway.stan.partition;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Delivers each message of a changing set of subjects exactly once. NATS sends a copy for each matching subscription, so only the copy of the
 * oldest one counts. A subscription stays as long as one of its subjects is wanted, because replacing it would lose the messages in flight.
 *
 * <p>{@link #change} and {@link #close} must be called by one thread at a time.
 */
final class PatternSubscriptions implements SubscriptionHandle {
    private final MessageBus bus;
    private final Subscriber subscriber;
    private final Map<Subscription, SubscriptionHandle> interests = new LinkedHashMap<>();
    private volatile PartitionPatterns wanted = PartitionPatterns.EMPTY;

    PatternSubscriptions(MessageBus bus, Subscriber subscriber) {
        this.bus = bus;
        this.subscriber = subscriber;
    }

    void change(PartitionPatterns subjects) {
        wanted = subjects;
        for (Subscription subscription : List.copyOf(interests.keySet())) {
            if (!subjects.overlaps(subscription.pattern)) {
                subscription.isOpen = false;
                interests.remove(subscription).close();
            }
        }
        PartitionPatterns subscribed =
                PartitionPatterns.of(interests.keySet().stream().map(each -> each.pattern));
        subjects.patterns().stream().filter(each -> !subscribed.covers(each)).forEach(this::subscribe);
    }

    private void subscribe(Subject pattern) {
        List<Subscription> older = pattern.isLiteral()
                ? List.of()
                : interests.keySet().stream()
                        .filter(each -> each.pattern.intersect(pattern) != null)
                        .toList();
        Subscription subscription = new Subscription(pattern, older);
        interests.put(subscription, bus.subscribe(pattern, null, SubscriptionScope.SERVICE, subscription::onMessage));
    }

    @Override
    public void close() {
        change(PartitionPatterns.EMPTY);
    }

    private final class Subscription {
        private final Subject pattern;

        /** The older subscriptions that match some of the same subjects. */
        private final List<Subscription> older;

        private volatile boolean isOpen = true;

        Subscription(Subject pattern, List<Subscription> older) {
            this.pattern = pattern;
            this.older = older;
        }

        boolean onMessage(Message message) {
            for (Subscription other : older) {
                if (other.isOpen && other.pattern.matches(message.subject())) {
                    return false;
                }
            }
            return wanted.covers(message.subject()) && subscriber.deliver(message);
        }
    }
}
