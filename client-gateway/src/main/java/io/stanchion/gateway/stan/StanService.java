package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.List;

/**
 * The streaming service of one node for the clients of one account. Their requests go through the replicated log. Must be started and closed by
 * one thread at a time.
 */
public final class StanService implements AutoCloseable {
    /** A request keeps its reply subject while it waits for the log. This is enough for the longest heartbeat inbox and further tokens. */
    static final int REPLY_LENGTH_MAX = 320;

    public static final long DUPLICATE_CHECK_MILLIS = 500;

    private final StanSubjects subjects;
    private final ChannelOwnershipFilter owner;
    private final MessageBus bus;
    private final SubscriptionClientLookup names;
    private final LivenessProbe livenessProbe;
    private final ReplySender replies;
    private final RefusalLogger refusals;
    private final StanConnectHandler connects;
    private final StanPingHandler pings;
    private final StanPublishHandler publishes;
    private final StanSubscribeHandler subscribes;
    private final StanCloseHandler closes;
    private final StanAckHandler acks;
    private final List<SubscriptionHandle> interests = new ArrayList<>();

    /** Creates a service, for all channels or for a partition. */
    @FunctionalInterface
    public interface Factory {
        StanService create(StanSubjects subjects, StanContext all, StanCounters counters);
    }

    /** The only service with its cluster ID. */
    public StanService(StanSubjects subjects, StanContext all, StanCounters counters) {
        this(
                subjects,
                all,
                counters,
                new AllChannelsFilter(subjects, all.bus()),
                new RecentSessions(subjects.account(), all.sessions()));
    }

    public StanService(
            StanSubjects subjects,
            StanContext all,
            StanCounters counters,
            ChannelOwnershipFilter owner,
            RecentSessions sessions) {
        StanContext context = all.in(subjects.account(), sessions);
        this.subjects = subjects;
        this.owner = owner;
        this.bus = context.bus();
        this.names = context.names();
        this.livenessProbe = new LivenessProbe(
                context.requests(), context.timers(), context.allNodesConnected(), DUPLICATE_CHECK_MILLIS);
        this.replies = new ReplySender(bus, context.timers(), System::nanoTime, context.memory());
        this.refusals = new RefusalLogger(subjects.account());
        LinkFencingAppender requests = new LinkFencingAppender(context.log(), context.memory());
        this.connects = new StanConnectHandler(
                subjects, owner, replies, context.log(), requests, livenessProbe, sessions, refusals);
        this.pings = new StanPingHandler(replies, requests, context.sessions());
        StanAuthorizer authorizer = new StanAuthorizer(subjects, context.deadLetters(), context.exposed());
        this.publishes = new StanPublishHandler(context, requests, replies, counters, authorizer, refusals, subjects);
        this.acks = new StanAckHandler(context.acks(), refusals);
        this.subscribes = new StanSubscribeHandler(subjects, owner, replies, requests, authorizer, refusals, context);
        this.closes = new StanCloseHandler(
                owner, replies, context.log(), requests, context.acks(), context.sessions(), refusals);
        bus.guardWith(new DeliveryAuthorizer(subjects, owner, authorizer, closes, context.sessions()));
    }

    public void start() {
        interests.addAll(owner.subscribe(
                checked(RequestTrace.publishes(publishes, refusals)),
                checked(RequestTrace.acks(acks, names)),
                connects));
        serve(subjects.subscribes(), RequestTrace.subscribes(subscribes, refusals));
        serve(subjects.subscriptionCloses(), RequestTrace.ends("Closing", closes::onSubscriptionClose, refusals));
        serve(subjects.unsubscribes(), RequestTrace.ends("Unsubscribing", closes::onUnsubscribe, refusals));
        serve(subjects.closes(), closes::onClose);
        serve(subjects.pings(), pings);
        serve(
                subjects.connects(),
                RequestTrace.connects(
                        connects, refusals)); // last, so that a client that has connected finds everything else
    }

    /** Whether no response is waiting for a reconnecting client. */
    public boolean hasAnsweredAll() {
        return replies.areSent();
    }

    /** Stops accepting requests. Requests that are already in the log are still answered. */
    @Override
    public void close() {
        livenessProbe.close();
        interests.forEach(SubscriptionHandle::close);
        interests.clear();
    }

    private void serve(String pattern, Subscriber subscriber) {
        interests.add(bus.subscribe(Subject.of(pattern), null, SubscriptionScope.SERVICE, checked(subscriber)));
    }

    private Subscriber checked(Subscriber subscriber) {
        return request -> !isForeign(request) && hasShortReply(request) && subscriber.deliver(request);
    }

    /** A request imported from another account has no user in this account that could own a session. */
    private static boolean isForeign(Message request) {
        return Caller.loginOf(request).equals(Login.FOREIGN);
    }

    private boolean hasShortReply(Message request) {
        Subject reply = request.reply();
        if (reply != null && reply.length() > REPLY_LENGTH_MAX) {
            refusals.longReply(request.subject(), reply.length(), REPLY_LENGTH_MAX);
            return false;
        }
        return true;
    }
}
