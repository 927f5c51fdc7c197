package io.stanchion.node.system;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.status.ConnectionListener;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.security.ocsp.OcspRejection;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.monitor.MonitorEndpoints;
import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.monitor.NodeView;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves operators who use the {@code nats} command, with the {@code $SYS} subjects of nats-server. They are clients of the system account.
 * Clients of other accounts can ask who they are. While there are users for operators, they can also ask for statistics of their own
 * account.
 */
public final class SystemServices implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SystemServices.class);
    private static final long STATISTICS_SECONDS = 10;
    private static final String SERVERS = "$SYS.REQ.SERVER.";
    private static final String ALL_SERVERS = SERVERS + "PING";

    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final Account system;
    private final ServerEnvelopeWriter envelope;
    private final EventPublisher events;
    private final ServerStatistics statistics;
    private final MonitoringPageService pages;
    private final ConnectionCountEvents accountEvents;
    private final AccountRequestHandler accountRequests;
    private final UserInfoService userInfoService;

    /** Two threads, because an answer may have to wait a second for the event loops of the clients. */
    private final RequestDispatcher operators;

    /** Clients of other accounts can't keep operators waiting, because their requests have threads of their own, one for an account at a time. */
    private final RequestDispatcher others;

    private @Nullable AutoCloseable newAccounts;

    public SystemServices(NodeInfo nodeInfo, NodeView node, MonitorEndpoints pages, InstantSource clock) {
        ConnectionDirectory connections = node.connections();
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.system = node.accounts().system();
        this.envelope = new ServerEnvelopeWriter(nodeInfo, clock);
        this.events = new EventPublisher(system.router());
        this.statistics = new ServerStatistics(envelope, nodeInfo, node);
        this.pages = new MonitoringPageService(envelope, pages);
        this.accountEvents = new ConnectionCountEvents(envelope, events, node);
        this.accountRequests = new AccountRequestHandler(this.pages, accountEvents, connections);
        this.userInfoService = new UserInfoService(envelope);
        this.operators = new RequestDispatcher(envelope, "system-request", ConcurrencyLimits.of(2), () -> true);
        this.others = new RequestDispatcher(
                envelope,
                "account-request",
                new ConcurrencyLimits(2, 1, 1),
                () -> node.authenticator().hasUsersOf(system.name()));
    }

    /** @param reload reads the configuration again; returns why nothing has changed, or an empty text */
    public void start(Supplier<String> reload, ScheduledExecutorService timers) {
        node.jetStream()
                .ifPresent(streams -> envelope.announceJetStream(streams.view().domain()));
        Map<String, SystemService> forAll = new HashMap<>();
        MonitoringPageService.KINDS.forEach(kind -> forAll.put(kind, pages));
        for (String none : List.of("RAFTZ", "IPQUEUESZ")) { // Raft groups of JetStream, and queues inside nats-server
            forAll.put(none, request -> envelope.data(json -> {}));
        }
        forAll.put("STATSZ", statistics);
        forAll.put("IDZ", new IdzService(nodeInfo));
        Map<String, SystemService> forOne = new HashMap<>(forAll);
        forOne.put("KICK", new KickService(envelope, node));
        forOne.put("LDM", new LameDuckService(envelope, node.connections()));
        forOne.put("RELOAD", new ReloadService(envelope, reload));

        operators.serve(system, ALL_SERVERS, statistics);
        operators.serve(system, ALL_SERVERS + ".*", new ServerRequestHandler(forAll));
        operators.serve(system, SERVERS + nodeInfo.names().serverId() + ".*", new ServerRequestHandler(forOne));
        operators.serve(system, "$SYS.REQ.ACCOUNT.*.*", accountRequests);
        newAccounts = node.accounts().listen(this::serve);
        repeat(timers, "account events", accountEvents::report, ConnectionCountEvents.PERIOD_SECONDS);
        repeat(timers, "statistics for operators", this::reportStatistics, STATISTICS_SECONDS);
        if (node.network().clusterName().isPresent()) {
            ServerAnnouncer members = new ServerAnnouncer(envelope, this::reportStatistics);
            repeat(timers, "new members", () -> members.check(node.network()), ServerAnnouncer.PERIOD_SECONDS);
        }
    }

    private static void repeat(ScheduledExecutorService timers, String name, Runnable task, long seconds) {
        FailureLoggingTask.schedule(timers, name, task, seconds * 1_000, seconds * 1_000);
    }

    /** Serves the clients of an account. */
    private void serve(Account account) {
        userInfoService.serve(account);
        if (!account.equals(system)) {
            String name = account.name();
            SystemService connections = request -> pages.answer(request, name);
            others.serve(account, ALL_SERVERS + ".CONNZ", connections);
            others.serve(account, "$SYS.REQ.ACCOUNT.PING.CONNZ", connections);
            others.serve(
                    account,
                    "$SYS.REQ.ACCOUNT.PING.STATZ",
                    request -> accountRequests.statistics(name, request.options()));
        }
    }

    private void reportStatistics() {
        events.publish("$SYS.SERVER." + nodeInfo.names().serverId() + ".STATSZ", statistics::write);
    }

    /** The listener to notify about this node's clients. */
    public ConnectionListener clientEvents() {
        return new ClientEvents(envelope, events, nodeInfo.names().serverId(), accountEvents, node.accounts());
    }

    /** Any thread. */
    public void onOcspRejection(OcspRejection rejection) {
        new OcspEvents(envelope, events, nodeInfo.names().serverId()).publish(rejection);
    }

    /** The node is about to stop, and sends its clients to other nodes. */
    public void onLameDuck() {
        events.publish("$SYS.SERVER." + nodeInfo.names().serverId() + ".LAMEDUCK", envelope::server);
    }

    @Override
    public void close() {
        events.publish("$SYS.SERVER." + nodeInfo.names().serverId() + ".SHUTDOWN", envelope::server);
        operators.close();
        others.close();
        if (newAccounts != null) {
            try {
                newAccounts.close();
            } catch (Exception e) {
                log.warn("could not unregister the account listener", e);
            }
        }
    }
}
