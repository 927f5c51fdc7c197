package io.stanchion.node.system;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.LinkTraffic;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.node.monitor.JetStreamPages;
import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.monitor.NodeView;
import io.stanchion.node.monitor.ProcessStats;
import io.stanchion.node.monitor.RecordJsonWriter;
import io.stanchion.node.monitor.ServerLinkPages;
import io.stanchion.node.monitor.Traffic;
import io.stanchion.node.peer.PeerStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statistics that the node publishes every ten seconds, and in reply to the {@code PING} request that discovers servers. */
final class ServerStatistics implements SystemService {
    private final ServerEnvelopeWriter envelope;
    private final NodeInfo nodeInfo;
    private final NodeView node;

    ServerStatistics(ServerEnvelopeWriter envelope, NodeInfo nodeInfo, NodeView node) {
        this.envelope = envelope;
        this.nodeInfo = nodeInfo;
        this.node = node;
    }

    @Override
    public String answer(SystemRequest request) {
        return write();
    }

    String write() {
        return envelope.with(RecordJsonWriter.fields(new Report(statistics())));
    }

    private Statsz statistics() {
        GatewayMetrics gateway = node.gateway();
        int cores = Runtime.getRuntime().availableProcessors();
        long activeAccounts = node.connections().accounts().stream()
                .filter(account -> account.connections() > 0)
                .count();
        Traffic sent = new Traffic(gateway.outMessages(), gateway.outBytes());
        Traffic received = new Traffic(gateway.inMessages(), gateway.inBytes());
        ServerLinksStatus network = node.network();
        LinkTraffic links = network.traffic();
        List<Route> routes = routes(network.links(LinkProtocol.ROUTE));
        List<Gateway> gateways = gateways(network.links(LinkProtocol.SUPER_CLUSTER));
        return new Statsz(
                nodeInfo.start(),
                ProcessStats.residentBytes(),
                cores,
                ProcessStats.cpuPercent(),
                cores,
                gateway.connections(),
                gateway.connectionsTotal(),
                activeAccounts,
                gateway.subscriptions(),
                new Traffic(sent.msgs() + links.outMessages(), sent.bytes() + links.outBytes()),
                sent,
                new Traffic(received.msgs() + links.inMessages(), received.bytes() + links.inBytes()),
                received,
                gateway.slowConsumers(),
                gateway.staleConnections(),
                routes,
                gateways,
                1
                        + routes.size()
                        + gateways.stream()
                                .mapToInt(Gateway::inboundConnections)
                                .sum(),
                JetStreamPages.of(nodeInfo, node).map(JetStreamPages::summary).orElse(null));
    }

    /** Shows the connections to the other nodes as routes. Tools wait for an answer of each active server. */
    private List<Route> routes(List<LinkStatus> links) {
        Iterator<Long> freeIds = ServerLinkPages.freeRouteIds(links);
        List<Route> routes = new ArrayList<>();
        for (PeerStatus peer : node.peers()) {
            if (peer.isConnected()) {
                Traffic sent = new Traffic(peer.sent().messages(), peer.sent().bytes());
                Traffic received =
                        new Traffic(peer.received().messages(), peer.received().bytes());
                routes.add(new Route(freeIds.next(), peer.nodeId(), sent, received, peer.pendingBytes()));
            }
        }
        for (LinkStatus link : links) {
            LinkTraffic traffic = link.traffic();
            routes.add(new Route(
                    link.id(), link.identity().serverName(), sent(traffic), received(traffic), link.pendingBytes()));
        }
        return routes;
    }

    /** One entry for each outbound link, with the inbound links of the same cluster. Each server of that cluster dials one of our nodes. */
    private static List<Gateway> gateways(List<LinkStatus> links) {
        List<Gateway> gateways = new ArrayList<>();
        for (LinkStatus outbound : links.stream().filter(LinkStatus::isDialled).toList()) {
            String cluster = outbound.identity().cluster();
            List<LinkTraffic> inbound = links.stream()
                    .filter(link ->
                            !link.isDialled() && link.identity().cluster().equals(cluster))
                    .map(LinkStatus::traffic)
                    .toList();
            Traffic received = received(inbound.stream().reduce(LinkTraffic.NONE, LinkTraffic::plus));
            gateways.add(new Gateway(outbound.id(), cluster, sent(outbound.traffic()), received, inbound.size()));
        }
        return gateways;
    }

    private static Traffic sent(LinkTraffic traffic) {
        return new Traffic(traffic.outMessages(), traffic.outBytes());
    }

    private static Traffic received(LinkTraffic traffic) {
        return new Traffic(traffic.inMessages(), traffic.inBytes());
    }

    private record Report(Statsz statsz) {}

    private record Statsz(
            Instant start,
            long mem,
            int cores,
            double cpu,
            int gomaxprocs,
            long connections,
            long totalConnections,
            long activeAccounts,
            long subscriptions,
            Traffic sent,
            Traffic sentToClients,
            Traffic received,
            Traffic receivedFromClients,
            long slowConsumers,
            @JsonInclude(NON_DEFAULT) long staleConnections,
            @JsonInclude(NON_EMPTY) List<Route> routes,
            @JsonInclude(NON_EMPTY) List<Gateway> gateways,
            int activeServers,
            @Nullable Record jetstream) {}

    private record Gateway(long gwid, String name, Traffic sent, Traffic received, int inboundConnections) {}

    private record Route(long rid, String name, Traffic sent, Traffic received, long pending) {}
}
