package io.stanchion.node.server;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.external.ExternalNatsConnection;
import io.stanchion.gateway.net.ClientPortWarmUp;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.DrainBarrier;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.delivery.AccountBuses;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.raft.ProposalMemoryQuota;
import io.stanchion.proto.QualifiedName;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Carries NATS messages between this node and its clients: through the node's own NATS server, or through an external one. With an external
 * server, the own server has no client port. Thread-safe.
 */
final class ClientTransport {
    private static final int REQUESTS_MAX = 100_000;

    private final NodeContext node;
    private final MessageBus bus;
    private final AccountBuses paths;
    private final @Nullable PartitionClaim claim;
    private final NatsServer gateway;

    private volatile CompletableFuture<Void> warmUp = CompletableFuture.completedFuture(null);

    ClientTransport(NodeContext node, StanCounters counters) throws IOException, InterruptedException {
        this.node = node;
        NodeConfig config = node.config();
        Accounts accounts = node.accounts();
        CloseStack closeStack = node.closeStack();
        accounts.setClusterName(config.gateway().clusterName());
        config.accounts().rules().forEach(accounts::change);
        PartitionMemberIdentity partition =
                new PartitionMemberIdentity(config, node.peers(), node.replica(), node.member(), counters);
        if (config.streaming().external().isOn()) {
            this.bus = closeStack.add(
                    "connection to NATS",
                    ExternalStanFrontend.connect(config, node.member().reports()::onFault));
            partition.announceUnlessPartitioned(config, bus);
            this.paths = closeStack.add("requests", newPaths(accounts));
            this.claim = partition.claim(config, bus, closeStack);
            this.gateway = NatsServer.withoutClients(config.gateway(), accounts);
        } else {
            Router home = accounts.named(config.accounts().streaming()).router();
            this.bus = home;
            this.claim = partition.claimOverLinks(config, home, closeStack);
            this.paths = closeStack.add("requests", newPaths(accounts));
            this.gateway = NatsServer.prepare(
                    config.gateway(), accounts, node.replica().log()::isSaturated, node.peers()::isComplete);
        }
        exemptLightAccounts(node.replica().log().memory(), config.accounts().streaming());
        if (!config.cluster().advertisesPeers()) {
            gateway.hidePeers();
        }
        node.peers().onClientAddresses(gateway::advertise);
        keepPublishOrder(node.peers());
    }

    private AccountBuses newPaths(Accounts accounts) {
        return new AccountBuses(
                newPath(bus), account -> newPath(accounts.named(account).router()));
    }

    private AccountBuses.Path newPath(MessageBus clients) {
        return new AccountBuses.Path(clients, new RequestClient(clients, node.timers(), REQUESTS_MAX));
    }

    /** In the log, the channels of the home account have no account name, and its streams have one. */
    private void exemptLightAccounts(ProposalMemoryQuota memory, String home) {
        gateway.exemptFromSaturation(
                account -> memory.isExempt(account) && (!account.equals(home) || memory.isExempt(QualifiedName.HOME)));
        memory.onResumed(gateway::resumePublishers);
    }

    private void keepPublishOrder(ClusterPeers peers) {
        DrainBarrier barrier = new DrainBarrier(
                peers,
                nodeId -> peers.stats(nodeId).stopping(),
                gateway.drainingPublishers()::drained,
                () -> peers.clocks().estimate(),
                node.replica().machine()::appliedClockNanos,
                node.timers(),
                node.firstFrameNumber());
        peers.onDrain(barrier::onFrame);
        gateway.orderBy(barrier);
    }

    void start() {
        node.closeStack().add("gateway", gateway);
        FailureLoggingTask.daily(
                node.scheduler(),
                "watching the certificates for clients",
                () -> gateway.warnOfCertificates(Instant.now()));
    }

    /** Loads the classes behind the client port in the background. */
    void warmUp() {
        if (!(bus instanceof ExternalNatsConnection)) {
            warmUp = ClientPortWarmUp.begin(node.config().gateway().tls());
        }
    }

    /** Whether the classes that serve the first client are already loaded. */
    boolean isWarm() {
        return warmUp.isDone();
    }

    /** The bus of the home account: its {@link Router}, or the {@link ExternalNatsConnection}. */
    MessageBus bus() {
        return bus;
    }

    AccountBuses paths() {
        return paths;
    }

    /** Null unless this node shares the bus with other partitions. */
    @Nullable
    PartitionClaim claim() {
        return claim;
    }

    NatsServer gateway() {
        return gateway;
    }

    /** The memory for the large messages that clients send. */
    LargeMessageMemory.Usage largeMessages() {
        return bus instanceof ExternalNatsConnection nats
                ? nats.largeMessages()
                : gateway.metrics().largeMessages();
    }
}
