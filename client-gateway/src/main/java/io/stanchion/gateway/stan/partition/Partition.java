package io.stanchion.gateway.stan.partition;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.stan.ChannelNames;
import io.stanchion.gateway.stan.ChannelOwnershipFilter;
import io.stanchion.gateway.stan.RecentSessions;
import io.stanchion.gateway.stan.StanContext;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.gateway.stan.StanService;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.memory.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The channels that this server owns on a NATS network which it shares with other partitions. Publishes and acks have their channel in the
 * subject, so they reach only the owner, and a busy partition does not load the others. Thread-safe; at most one of its services may run at a
 * time.
 */
public final class Partition {
    private final SessionDirectory sessions;
    private final boolean isPersistent;
    private final Lock lock = new ReentrantLock();

    // Changed under the lock
    private volatile PartitionPatterns channels = PartitionPatterns.EMPTY;
    private @Nullable ChannelRequests requests;

    /** @param isPersistent whether sessions survive a restart. If not, a client with an unknown session may have lost subscriptions here */
    public Partition(SessionDirectory sessions, boolean isPersistent) {
        this.sessions = sessions;
        this.isPersistent = isPersistent;
    }

    /** Empty at first. */
    public PartitionPatterns channels() {
        return channels;
    }

    /** Takes effect at once. Requests for the channels that stay are neither lost nor repeated. */
    public void own(PartitionPatterns changed) {
        withLock(() -> {
            channels = changed;
            if (requests != null) {
                requests.subscribe();
            }
        });
    }

    /** Creates a streaming service for the channels of this partition, which are all in the home account. */
    public StanService newService(StanSubjects subjects, StanContext context, StanCounters counters) {
        PartitionSessionSync lookup =
                new PartitionSessionSync(subjects, context.bus(), context.requests(), sessions, isPersistent);
        HeldRequests held = new HeldRequests(context.timers(), context.memory().bytes(MemoryPool.HELD_REQUESTS));
        RecentSessions view = new RecentSessions(subjects.account(), context.sessions());
        SessionAwaitingLog gate = new SessionAwaitingLog(context, view, sessions, lookup, held);
        return new StanService(
                subjects, context.with(gate), counters, new Owner(subjects, context, lookup, held), view);
    }

    private void withLock(Runnable task) {
        lock.lock();
        try {
            task.run();
        } finally {
            lock.unlock();
        }
    }

    private final class Owner implements ChannelOwnershipFilter {
        private final StanSubjects subjects;
        private final StanContext context;
        private final PartitionSessionSync lookup;
        private final HeldRequests held;

        Owner(StanSubjects subjects, StanContext context, PartitionSessionSync lookup, HeldRequests held) {
            this.subjects = subjects;
            this.context = context;
            this.lookup = lookup;
            this.held = held;
        }

        @Override
        public List<SubscriptionHandle> subscribe(Subscriber publishes, Subscriber acks, Subscriber connects) {
            ChannelRequests started = new ChannelRequests(
                    subjects,
                    new PatternSubscriptions(context.bus(), publishes),
                    new PatternSubscriptions(context.bus(), acks));
            withLock(() -> {
                requests = started;
                started.subscribe();
            });
            return List.of(started, lookup.start(connects), held::close);
        }

        /** An invalid name has no owner. All partitions refuse it alike. */
        @Override
        public boolean isForeign(String channel) {
            return ChannelNames.isValid(channel) && !channels.covers(Subject.of(channel));
        }

        @Override
        public void refuseAfterOthers(int keptBytes, Runnable refusal) {
            held.delay(SessionWaiters.WAIT_MILLIS, 2L * keptBytes, refusal);
        }

        @Override
        public String ackInbox(String plainInbox, String channel) {
            return subjects.ackInbox(channel + plainInbox.substring(plainInbox.lastIndexOf('.')));
        }
    }

    /** The subscriptions of the running service to publishes and acks. */
    private final class ChannelRequests implements SubscriptionHandle {
        private final StanSubjects subjects;
        private final PatternSubscriptions publishes;
        private final PatternSubscriptions acks;

        ChannelRequests(StanSubjects subjects, PatternSubscriptions publishes, PatternSubscriptions acks) {
            this.subjects = subjects;
            this.publishes = publishes;
            this.acks = acks;
        }

        /** Ack inboxes without a channel belong to subscriptions from before this server became a partition. */
        void subscribe() {
            List<String> ackInboxes = mapChannels(each -> subjects.ackInbox(withOneMoreToken(each)));
            ackInboxes.add(subjects.ackInbox("*"));
            acks.change(PartitionPatterns.of(ackInboxes));
            publishes.change(PartitionPatterns.of(mapChannels(each -> subjects.publishes() + "." + each)));
        }

        private List<String> mapChannels(UnaryOperator<String> toSubject) {
            List<String> mapped = new ArrayList<>();
            channels.patterns().forEach(each -> mapped.add(toSubject.apply(each.toString())));
            return mapped;
        }

        private static String withOneMoreToken(String pattern) {
            return pattern.endsWith(">") ? pattern.replace(">", "*.>") : pattern + ".*";
        }

        @Override
        public void close() {
            withLock(() -> {
                requests = null;
                publishes.close();
                acks.close();
            });
        }
    }
}
