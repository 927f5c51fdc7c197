package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.limit.IsolatedFaults;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.proto.Login;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A subscription of this node, as the trie holds it. */
final class LocalInterest implements SubscriptionHandle {
    /** Replaces the subscriber of a closed subscription, so that a cached match does not keep the subscriber in memory. */
    private static final Subscriber GONE = message -> false;

    private final Subject pattern;
    private final @Nullable Subject queueGroup;
    private final SubscriptionScope scope;
    private final Login login;
    private final long sinceNanos;
    private final AtomicReference<Subscriber> subscriber;
    private final Consumer<LocalInterest> onClose;
    private final IsolatedFaults faults;

    LocalInterest(
            Subject pattern,
            @Nullable Subject queueGroup,
            SubscriptionScope scope,
            Subscriber subscriber,
            long sinceNanos,
            Consumer<LocalInterest> onClose,
            IsolatedFaults faults) {
        this.pattern = pattern;
        this.queueGroup = queueGroup;
        this.scope = scope;
        this.login = subscriber.login();
        this.subscriber = new AtomicReference<>(subscriber);
        this.sinceNanos = sinceNanos;
        this.onClose = onClose;
        this.faults = faults;
    }

    Subject pattern() {
        return pattern;
    }

    @Nullable
    Subject queueGroup() {
        return queueGroup;
    }

    SubscriptionScope scope() {
        return scope;
    }

    /** The login at the time of the subscribe, as other nodes know it. */
    Login login() {
        return login;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    /** See {@link Router#deliverFromPeer(MessagePage, long, IngressOrigin)}. Subscriptions with wildcards are not announced one by one, so they count as known. */
    boolean isKnownAt(long interestNanos) {
        return interestNanos == Router.ALL_INTEREST || sinceNanos - interestNanos <= 0 || !pattern.isLiteral();
    }

    Subscriber subscriber() {
        return Objects.requireNonNull(subscriber.get());
    }

    boolean deliver(Message message) {
        try {
            Message admitted = scope == SubscriptionScope.CLUSTER ? message : admit(message);
            return admitted != null && subscriber().deliver(admitted);
        } catch (RuntimeException e) {
            return onFault(e);
        }
    }

    boolean trace(Message message, MessageTrace trace) {
        try {
            Message admitted = scope == SubscriptionScope.CLUSTER ? message : admit(message);
            return admitted != null && trace.deliver(subscriber(), admitted);
        } catch (RuntimeException e) {
            return onFault(e);
        }
    }

    /**
     * The thread belongs to the publisher, a link or the leader, and has further subscribers to serve.
     *
     * @return whether the message counts as taken. A service may have acted on it, so its client must not get the no-responders status
     */
    private boolean onFault(RuntimeException cause) {
        faults.record(Unit.SUBSCRIBER, "a subscriber to " + pattern + " has failed on a message", cause);
        subscriber().onFault();
        return scope != SubscriptionScope.CLUSTER;
    }

    /**
     * Returns the message with a sender, or null if this stream, import or service must not get it. A service receives only messages of clients.
     * Otherwise a client could name the subject of a second request as the reply inbox of a first one, and the reply would then do what the
     * client itself may not.
     */
    private @Nullable Message admit(Message message) {
        if (message.sender() != null) {
            boolean isWithheld = scope.isService()
                    ? ServerSender.isOriginOf(message)
                    : scope == SubscriptionScope.STREAM
                            && ServerSender.is(message.originalSender(), ServerSender.Kind.CALLOUT);
            return isWithheld || message.isPrivate() ? null : message;
        }
        ServerSender server = scope.isService() ? null : ServerSender.of(message);
        return server == null ? null : message.withSender(server);
    }

    /** Streams and imports get a page only on the node that has made it, like any other message. */
    boolean deliver(MessagePage page, IngressOrigin origin) {
        if (scope == SubscriptionScope.CLUSTER) {
            try {
                return subscriber().deliver(page);
            } catch (RuntimeException e) {
                return onFault(e);
            }
        }
        return page.isOfJetStream() && ForwardingTable.allows(origin.hop(), scope) && page.offerEach(this::deliver);
    }

    @Override
    public void close() {
        if (subscriber.getAndSet(GONE) != GONE) {
            onClose.accept(this);
        }
    }
}
