package io.stanchion.node.system;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.status.AccountStatus;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.node.monitor.AccountStatsPage.AccountStats;
import io.stanchion.node.monitor.NodeView;
import io.stanchion.node.monitor.RecordJsonWriter;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Events about the number of clients in each account on this node. They are published within a second after a change, and every half a
 * minute while there are clients. Thread-safe.
 */
final class ConnectionCountEvents {
    static final long PERIOD_SECONDS = 1;

    private static final long REPEAT_PERIODS = 30;

    private final ServerEnvelopeWriter envelope;
    private final EventPublisher events;
    private final Accounts accounts;
    private final ConnectionDirectory connections;
    private final NodeView node;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();

    /** Owned by the thread that calls {@link #report}. */
    private long periods;

    ConnectionCountEvents(ServerEnvelopeWriter envelope, EventPublisher events, NodeView node) {
        this.envelope = envelope;
        this.events = events;
        this.accounts = node.accounts();
        this.connections = node.connections();
        this.node = node;
    }

    void onChanged(String account) {
        changed.add(account);
    }

    /** Called once per period. Computes statistics only for accounts whose events have a subscriber. */
    void report() {
        boolean isRepeated = ++periods % REPEAT_PERIODS == 0;
        Set<String> news = new HashSet<>(changed);
        changed.removeAll(news);
        boolean isHeard = (isRepeated || !news.isEmpty())
                && accounts.all().stream().map(Account::name).anyMatch(name -> events.hasSubscribers(subject(name)));
        if (!isHeard) {
            return;
        }
        ServerLinksStatus network = node.network();
        for (AccountStatus account : connections.accounts()) {
            if (news.contains(account.name())
                    || (isRepeated && (account.connections() > 0 || network.leafNodes(account.name()) > 0))) {
                events.publish(subject(account.name()), () -> write(account, network));
            }
        }
    }

    private static String subject(String account) {
        return "$SYS.ACCOUNT." + account + ".SERVER.CONNS";
    }

    String write(AccountStatus account) {
        return write(account, node.network());
    }

    private String write(AccountStatus account, ServerLinksStatus network) {
        return envelope.event("account_connections", RecordJsonWriter.fields(AccountStats.of(account, network)));
    }
}
