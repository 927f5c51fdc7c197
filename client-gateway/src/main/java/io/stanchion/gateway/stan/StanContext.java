package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.service.AckSink;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.memory.MemoryPlan;
import java.util.function.BooleanSupplier;

/**
 * The dependencies of the streaming service.
 *
 * @param bus the bus of the account that is served
 * @param names resolves subscriptions for log lines
 * @param allNodesConnected true while the interest of every other node is known here
 */
public record StanContext(
        MessageBus bus,
        RequestClient requests,
        Timers timers,
        ReplicatedLog log,
        AckSink acks,
        SessionView sessions,
        SubscriptionClientLookup names,
        DeadLetterOrigins deadLetters,
        JetStreamChannelView exposed,
        BooleanSupplier allNodesConnected,
        MemoryPlan memory) {
    /** A copy with another log. */
    public StanContext with(ReplicatedLog other) {
        return new StanContext(
                bus, requests, timers, other, acks, sessions, names, deadLetters, exposed, allNodesConnected, memory);
    }

    /**
     * A copy for the service of one account, which sees only that account's state.
     *
     * @param account empty for the home account
     */
    StanContext in(String account, SessionView sessionsOfAccount) {
        return new StanContext(
                bus,
                requests,
                timers,
                new AccountScopedLog(account, log),
                acks,
                sessionsOfAccount,
                names,
                deadLetters,
                exposed,
                allNodesConnected,
                memory);
    }
}
