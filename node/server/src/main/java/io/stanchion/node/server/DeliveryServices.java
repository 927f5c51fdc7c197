package io.stanchion.node.server;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.delivery.AccountBuses;
import io.stanchion.node.delivery.AckForwarder;
import io.stanchion.node.delivery.DeadLetterRules;
import io.stanchion.node.delivery.LeaderClocks;
import io.stanchion.node.delivery.LeaderContext;
import io.stanchion.node.delivery.LeaderSettings;
import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.node.delivery.UncommittedAcks;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.proto.QualifiedName;
import java.util.function.LongConsumer;

/**
 * Both ends of delivery on one node: the {@link LeaderTermLifecycle}, which delivers while this node leads, and the {@link AckForwarder}, which takes
 * acks to the leader. Each calls the other, so they are built together. Thread-safe.
 */
final class DeliveryServices {
    private static final long ACKS_POLL_MILLIS = 250;

    private final NodeContext node;
    private final ReplicaSubscriptionNames names;
    private final AckForwarder acks;
    private final LeaderTermLifecycle leadership;

    private volatile DeadLetterRules deadLetters;

    /** @param onNewTerm called before this node answers the request of a new leader for its acks */
    DeliveryServices(NodeContext node, AccountBuses paths, StanCounters counters, LongConsumer onNewTerm) {
        LocalReplica replica = node.replica();
        LeaderSettings settings = ComponentConfigs.leader(node.config());
        this.node = node;
        this.deadLetters = settings.deadLetters();
        this.names = new ReplicaSubscriptionNames(replica.machine()::view);
        this.acks = new AckForwarder(
                node.config().cluster().nodeId(),
                replica.raft()::leader,
                node.peers(),
                this::leadership,
                onNewTerm,
                account -> busOf(node, paths, account),
                node.timers(),
                node.firstFrameNumber());
        LeaderContext context = new LeaderContext(
                paths,
                replica.log(),
                acks,
                replica.raft()::isHeardByMajority,
                replica.machine().messages(),
                counters,
                new LeaderClocks(replica.machine()::logClockNanos, System::nanoTime, System::currentTimeMillis),
                names::clientOf,
                node.member().reports()::onLeaderFault,
                node.config().memory());
        this.leadership = node.closeStack().add("leadership", new LeaderTermLifecycle(settings, context));
        node.peers().onAcks(acks::onFrame);
    }

    void start() {
        node.closeStack().add("last acks", acks());
        FailureLoggingTask.schedule(
                node.scheduler(), "sending acks again", acks()::resendOverdue, ACKS_POLL_MILLIS, ACKS_POLL_MILLIS);
    }

    /** Applies new leader settings. Every node needs the dead-letter rules, because permissions depend on them. Any thread. */
    void reconfigure(LeaderSettings changed) {
        deadLetters = changed.deadLetters();
        leadership.reconfigure(changed);
    }

    LeaderTermLifecycle leadership() {
        return leadership;
    }

    UncommittedAcks acks() {
        return acks.uncommitted();
    }

    PrefetchedDeliveries prefetched() {
        return acks.prefetched();
    }

    /** Opens no new path, which would leave a subscription for heartbeats in an account that uses only JetStream. */
    private static MessageBus busOf(NodeContext node, AccountBuses paths, String account) {
        return account.equals(QualifiedName.HOME)
                ? paths.in(account).bus()
                : node.accounts().named(account).router();
    }

    ReplicaSubscriptionNames names() {
        return names;
    }

    DeadLetterRules deadLetters() {
        return deadLetters;
    }
}
