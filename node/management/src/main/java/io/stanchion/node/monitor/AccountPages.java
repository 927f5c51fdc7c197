package io.stanchion.node.monitor;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.LatencySampling;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@code /accountz} page of nats-server, which describes the accounts. */
final class AccountPages {
    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final InstantSource clock;

    AccountPages(NodeInfo nodeInfo, NodeView node, InstantSource clock) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.clock = clock;
    }

    /** The names of all accounts, or one account with its statistics. */
    public MonitorResponse accounts(QueryParameters query) throws BadQueryException {
        String name = query.text("acc");
        Accounts accounts = node.accounts();
        if (!name.isEmpty() && !accounts.contains(name)) {
            throw new BadQueryException("Account " + name + " does not exist");
        }
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Accountz(
                        nodeInfo.names().serverId(),
                        clock.instant(),
                        accounts.system().name(),
                        name.isEmpty()
                                ? accounts.all().stream().map(Account::name).toList()
                                : null,
                        name.isEmpty() ? null : detail(accounts.named(name))));
    }

    private Detail detail(Account account) {
        List<ConnectionStatus> clients = node.connections().open().stream()
                .filter(connection -> connection.account().equals(account.name()))
                .toList();
        return new Detail(
                account.name(),
                nodeInfo.start(),
                account.equals(node.accounts().system()),
                false,
                true,
                node.jetStream()
                        .filter(streams -> streams.view().accounts().containsKey(account.name()))
                        .isPresent(),
                node.network().leafNodes(account.name()),
                clients.size(),
                clients.stream().mapToLong(ConnectionStatus::subscriptions).sum(),
                mappingsOf(account),
                account.imports().stream().map(ImportDetail::of).iterator());
    }

    private static Map<String, List<DestinationDetail>> mappingsOf(Account account) {
        Map<String, List<DestinationDetail>> bySource = new TreeMap<>();
        for (WeightedMapping mapping : account.mappings()) {
            bySource.put(
                    mapping.source().toString(),
                    mapping.destinations().stream()
                            .map(each -> new DestinationDetail(each.subject(), each.weight(), each.cluster()))
                            .toList());
        }
        return bySource;
    }

    private record DestinationDetail(
            String subject,
            long weight,
            @JsonInclude(NON_EMPTY) String cluster) {}

    private record Accountz(
            String serverId,
            Instant now,
            String systemAccount,
            @Nullable List<String> accounts,
            @Nullable Detail accountDetail) {}

    private record Detail(
            String accountName,
            Instant updateTime,
            @JsonInclude(NON_DEFAULT) boolean isSystem,
            boolean expired,
            boolean complete,
            boolean jetstreamEnabled,
            int leafnodeConnections,
            int clientConnections,
            long subscriptions,
            @JsonInclude(NON_EMPTY) Map<String, List<DestinationDetail>> mappings,
            @JsonInclude(NON_EMPTY) Iterator<ImportDetail> imports) {}

    /** @param sampling a percentage, or {@code headers} */
    private record LatencyDetail(Object sampling, String results) {
        static LatencyDetail of(LatencySampling value) {
            return new LatencyDetail(
                    value.percent() == LatencySampling.HEADERS_ONLY ? "headers" : value.percent(),
                    value.results().toString());
        }
    }

    private record ImportDetail(
            String subject,
            String account,
            @JsonInclude(NON_EMPTY) String to,
            String localSubject,
            String type,
            boolean invalid,
            boolean share,
            boolean tracking,
            @Nullable LatencyDetail latency) {
        static ImportDetail of(Import value) {
            boolean isService = value.kind() == Import.Kind.SERVICE;
            String local = value.mapping().target().toString();
            LatencySampling latency = value.responses().latency();
            return new ImportDetail(
                    value.mapping().source().toString(),
                    value.exporter(),
                    isService ? local : "",
                    local,
                    isService ? "service" : "stream",
                    false,
                    value.responses().sharesClientInfo(),
                    false,
                    latency == null ? null : LatencyDetail.of(latency));
        }
    }
}
