package io.stanchion.node.monitor;

import io.stanchion.gateway.connection.status.AccountStatus;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** The {@code /accstatz} page of nats-server, which shows the traffic of each account on this node. */
public final class AccountStatsPage {
    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final InstantSource clock;

    public AccountStatsPage(NodeInfo nodeInfo, NodeView node, InstantSource clock) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.clock = clock;
    }

    /** Accounts without clients are left out, unless the query has {@code unused=1}. */
    public MonitorResponse accounts(QueryParameters query) throws BadQueryException {
        boolean withUnused = query.flag("unused");
        String name = query.text("acc");
        ServerLinksStatus network = node.network();
        List<AccountStats> found = node.connections().accounts().stream()
                .filter(account -> withUnused || account.connections() > 0)
                .filter(account -> name.isEmpty() || account.name().equals(name))
                .map(account -> AccountStats.of(account, network))
                .toList();
        return RecordJsonWriter.page(
                nodeInfo.memory(), new Accstatz(nodeInfo.names().serverId(), clock.instant(), found));
    }

    private record Accstatz(String serverId, Instant now, List<AccountStats> accountStatz) {}

    /** One account, on the page and in events. */
    public record AccountStats(
            String acc,
            String name,
            long conns,
            long leafnodes,
            long totalConns,
            long numSubscriptions,
            Traffic sent,
            Traffic received,
            long slowConsumers) {
        public static AccountStats of(AccountStatus account, ServerLinksStatus network) {
            int leafNodes = network.leafNodes(account.name());
            return new AccountStats(
                    account.name(),
                    account.name(),
                    account.connections(),
                    leafNodes,
                    account.connections() + leafNodes,
                    account.subscriptions(),
                    new Traffic(account.outMessages(), account.outBytes()),
                    new Traffic(account.inMessages(), account.inBytes()),
                    account.slowConsumers());
        }
    }
}
