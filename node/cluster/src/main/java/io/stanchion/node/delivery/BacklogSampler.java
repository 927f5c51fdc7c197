package io.stanchion.node.delivery;

import io.stanchion.raftsm.delivery.DelayedMessages;
import io.stanchion.raftsm.delivery.Dispatchers;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tells the dispatchers about messages that stay in a {@link SubscriptionBacklog}, see {@link DelayedMessages}, and drops those that are no
 * longer pending. A subscription whose messages are sent in one turn needs no timer. Owned by the thread {@code leader-term}.
 */
final class BacklogSampler implements MemberTimers.Listener {
    private final Dispatchers dispatchers;
    private final LeaderClocks clocks;
    private final LongFunction<@Nullable SubscriptionBacklog> backlogs;
    private final MemberTimers timers;

    /** @param backlogs returns a subscription's backlog, or null if nothing is queued */
    BacklogSampler(
            Dispatchers dispatchers,
            LeaderClocks clocks,
            TimeSlicedQueue<Runnable> tasks,
            LongFunction<@Nullable SubscriptionBacklog> backlogs) {
        this.dispatchers = dispatchers;
        this.clocks = clocks;
        this.backlogs = backlogs;
        this.timers = new MemberTimers(tasks, this);
    }

    /** Schedules the next sample of a subscription, unless it has one. */
    void watch(long subscription) {
        if (!timers.isArmed(subscription) && dispatchers.has(subscription)) {
            timers.arm(subscription, clocks.logNanos() + DelayedMessages.SAMPLE_NANOS);
        }
    }

    void queueDue(long logNanos) {
        timers.queueDue(logNanos);
    }

    /** On the log's clock, or {@link DeadlineQueue#NONE}. */
    long next() {
        return timers.next();
    }

    @Override
    public @Nullable String accountOf(long subscription) {
        return dispatchers.turns().accountOfSubscription(subscription);
    }

    @Override
    public void onTimer(long subscription) {
        dispatchers.isolation().run(subscription, () -> sample(subscription));
    }

    private void sample(long subscription) {
        SubscriptionBacklog backlog = backlogs.apply(subscription);
        if (backlog != null) {
            backlog.pruneTail(dispatchers::isPending);
        }
        if (DelayedMessages.sample(dispatchers, subscription, backlog == null ? List.of() : backlog.deliveries())) {
            watch(subscription);
        }
    }
}
