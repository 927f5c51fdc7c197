package io.stanchion.node.server;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.external.ExternalNatsConnection;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.gateway.stan.StanContext;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.gateway.stan.StanService;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.config.AccountsConfig;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.delivery.AccountBuses;
import io.stanchion.node.server.jetstream.JetStreamNode;
import io.stanchion.proto.QualifiedName;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** NATS Streaming on one node: creates a service for each account that has streaming, and the {@link StanFrontend} that runs them. Thread-safe. */
final class StanNode {
    private final NodeContext node;
    private final AccountBuses paths;
    private final DeliveryServices delivery;
    private final @Nullable JetStreamNode jetStream;
    private final StanCounters counters;
    private final StanFrontend access;

    /** Null if the clients use an external NATS server. */
    private final @Nullable LocalStanFrontend local;

    private volatile Set<String> moreAccounts;

    StanNode(
            NodeContext node,
            ClientTransport transport,
            DeliveryServices delivery,
            @Nullable JetStreamNode jetStream,
            StanCounters counters) {
        this.node = node;
        this.paths = transport.paths();
        this.delivery = delivery;
        this.jetStream = jetStream;
        this.counters = counters;
        this.moreAccounts = node.config().accounts().moreStreaming();
        if (!node.config().streaming().servesLinks()) {
            var unused = node.accounts().listen(account -> account.router().hideStreamingFromLinks());
        }
        PartitionClaim claim = transport.claim();
        if (transport.bus() instanceof ExternalNatsConnection nats) {
            this.local = null;
            this.access = new ExternalStanFrontend(
                    node,
                    nats,
                    claim,
                    (admitting, factory) -> newService(QualifiedName.HOME, admitting, () -> true, factory));
        } else {
            StanService.Factory factory = claim == null ? StanService::new : claim.partition()::newService;
            this.local = new LocalStanFrontend(
                    account -> newService(account, paths.in(account).bus(), node.peers()::isComplete, factory),
                    moreAccounts);
            this.access = claim == null
                    ? local
                    : new LinkedPartitionFrontend(
                            local, claim, node.accounts().named(homeAccount()).router());
        }
    }

    /** @param account empty for the home account */
    private StanService newService(
            String account, MessageBus clients, BooleanSupplier allNodesInTouch, StanService.Factory factory) {
        StreamingConfig config = node.config().streaming();
        StanContext context = new StanContext(
                clients,
                paths.in(account).requests(),
                node.timers(),
                node.replica().log(),
                delivery.acks(),
                new ReplicaSessions(node.replica().machine()),
                delivery.names(),
                channel -> delivery.deadLetters().originsOf(channel),
                jetStream == null
                        ? JetStreamChannelView.NONE
                        : jetStream.exposedIn(account.isEmpty() ? homeAccount() : account),
                allNodesInTouch,
                node.config().memory());
        return factory.create(
                new StanSubjects(config.clusterId(), config.discoverPrefix(), account), context, counters);
    }

    private String homeAccount() {
        return node.config().accounts().streaming();
    }

    /** Serves the accounts that a reload has added. */
    void reconfigure(AccountsConfig changed) {
        if (local == null || !changed.streaming().equals(homeAccount())) {
            return; // changing the home account needs a restart, and the current home account must not be served twice
        }
        Set<String> all = new TreeSet<>(moreAccounts);
        all.addAll(changed.moreStreaming());
        moreAccounts = Set.copyOf(all);
        local.addAccounts(all);
    }

    /** The accounts with streaming, excluding the home account. The set only grows. */
    Set<String> moreAccounts() {
        return moreAccounts;
    }

    StanFrontend access() {
        return access;
    }
}
