package io.stanchion.node.server;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.calls.LeaderCallContext;
import io.stanchion.node.calls.LeaderCallEndpoint;
import io.stanchion.node.delivery.AccountBuses;
import io.stanchion.node.delivery.AckForwarder;
import io.stanchion.node.delivery.DeadLetterRules;
import io.stanchion.node.delivery.LeaderClocks;
import io.stanchion.node.delivery.LeaderContext;
import io.stanchion.node.delivery.LeaderSettings;
import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.node.delivery.UncommittedAcks;
import io.stanchion.node.raft.QuorumCounter;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.jetstream.StanAcks;

/**
 * Both ends of delivery on one node: the {@link LeaderTermLifecycle}, which delivers while this node leads, and the {@link AckForwarder}, which takes
 * acks to the leader. Each calls the other, so they are built together. Thread-safe.
 */
final class DeliveryServices {

    private final NodeContext node;
    private final ReplicaSubscriptionNames names;
    private final LeaderCallEndpoint calls;
    private final AckForwarder acks;
    private final LeaderTermLifecycle leadership;

    private volatile DeadLetterRules deadLetters;

    DeliveryServices(NodeContext node, AccountBuses paths, StanCounters counters) {
        LocalReplica replica = node.replica();
        LeaderSettings settings = ComponentConfigs.leader(node.config());
        this.node = node;
        this.deadLetters = settings.deadLetters();
        this.names = new ReplicaSubscriptionNames(replica.machine()::view);
        this.calls = new LeaderCallEndpoint(
                newCallContext(node),
                this::onAcks,
                node.config().memory().bytes(MemoryPool.LEADER_CALLS),
                node.firstFrameNumber());
        this.acks = new AckForwarder(
                calls,
                node.peers(),
                node.peers().forwarded(),
                this::leadership,
                term -> node.accounts().onNewTerm(Term.of(term)),
                account -> busOf(node, paths, account));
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
        replica.raft().beforeHandover(leadership::handOver);
        node.peers().onAcks(acks::onFrame);
        node.peers().onLeaderFrames(calls::onFrame);
    }

    private static LeaderCallContext newCallContext(NodeContext node) {
        LocalReplica replica = node.replica();
        return new LeaderCallContext(
                node.config().cluster().nodeId(),
                node.peers(),
                replica.raft()::leader,
                replica.raft()::term,
                new QuorumCounter(replica.raft())::areQuorum,
                replica.machine()::appliedIndex,
                replica.raft()::announceCommit,
                node.timers(),
                System::nanoTime,
                node.config().memory());
    }

    private boolean onAcks(String gateway, StanAcks received, Runnable onCommitted) {
        return leadership.onAcks(gateway, received, onCommitted);
    }

    void start() {
        node.closeStack().add("last acks", acks());
    }

    /** Applies new leader settings. Every node needs the dead-letter rules, because permissions depend on them. Any thread. */
    void reconfigure(LeaderSettings changed) {
        deadLetters = changed.deadLetters();
        leadership.reconfigure(changed);
    }

    LeaderTermLifecycle leadership() {
        return leadership;
    }

    LeaderCallEndpoint calls() {
        return calls;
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
