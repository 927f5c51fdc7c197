package io.stanchion.node.monitor;

import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.LinkStatus.AccountInterest;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import io.stanchion.node.monitor.ServerLinkJson.Announced;
import io.stanchion.node.monitor.ServerLinkJson.ForeignRoute;
import io.stanchion.node.monitor.ServerLinkJson.Gateway;
import io.stanchion.node.monitor.ServerLinkJson.GatewayAccount;
import io.stanchion.node.monitor.ServerLinkJson.GatewayConnection;
import io.stanchion.node.monitor.ServerLinkJson.Gatewayz;
import io.stanchion.node.monitor.ServerLinkJson.Leaf;
import io.stanchion.node.monitor.ServerLinkJson.Leafz;
import io.stanchion.node.monitor.ServerLinkJson.Messages;
import io.stanchion.node.monitor.ServerLinkJson.Route;
import io.stanchion.node.monitor.ServerLinkJson.Routez;
import io.stanchion.node.monitor.ServerLinkJson.Rules;
import io.stanchion.node.monitor.ServerLinkJson.Times;
import io.stanchion.node.peer.PeerStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** The pages of nats-server about links to other servers: {@code /leafz}, {@code /gatewayz} and {@code /routez}. */
public final class ServerLinkPages {
    private static final String NO_COMPRESSION = "off";

    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final InstantSource clock;

    public ServerLinkPages(NodeInfo nodeInfo, NodeView node, InstantSource clock) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.clock = clock;
    }

    MonitorResponse leafs(QueryParameters query) throws BadQueryException {
        boolean listsSubjects = listsSubjects(query);
        Predicate<String> account = nameFilter(query, "acc");
        List<LinkStatus> links = node.network().links(LinkProtocol.LEAF).stream()
                .filter(link -> account.test(link.identity().account()))
                .toList();
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Leafz(
                        nodeInfo.names().serverId(),
                        clock.instant(),
                        links.size(),
                        links.stream().map(link -> leaf(link, listsSubjects)).iterator()));
    }

    private Leaf leaf(LinkStatus link, boolean listsSubjects) {
        return new Leaf(
                link.id(),
                link.identity().serverName(),
                link.identity().role().isSpoke(),
                link.identity().role().isIsolated(),
                link.identity().account(),
                link.ip(),
                link.port(),
                ServerLinkJson.rttOf(link),
                Messages.of(link),
                announced(link, listsSubjects),
                NO_COMPRESSION,
                link.isWebSocket(),
                link.streaming());
    }

    /** Shows the connections to the other nodes of this cluster as routes, too. */
    public MonitorResponse routes(QueryParameters query) throws BadQueryException {
        boolean listsSubjects = listsSubjects(query);
        Instant now = clock.instant();
        List<LinkStatus> links = node.network().links(LinkProtocol.ROUTE);
        Iterator<Long> freeIds = freeRouteIds(links);
        List<Route> routes = new ArrayList<>();
        for (PeerStatus peer : node.peers()) {
            if (peer.isConnected()) {
                routes.add(route(freeIds.next(), peer, now));
            }
        }
        links.forEach(link -> routes.add(route(link, now, listsSubjects)));
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Routez(nodeInfo.names().serverId(), nodeInfo.names().serverName(), now, routes.size(), routes));
    }

    /** The numbers under which the other nodes of this cluster are listed beside these routes. */
    public static Iterator<Long> freeRouteIds(List<LinkStatus> routes) {
        return LongStream.iterate(1, id -> id + 1)
                .filter(id -> routes.stream().noneMatch(link -> link.id() == id))
                .iterator();
    }

    private static Route route(long id, PeerStatus peer, Instant now) {
        return new Route(
                id,
                peer.nodeId(),
                peer.nodeId(),
                true,
                true,
                peer.host(),
                peer.port(),
                Times.of(peer, now),
                peer.pendingBytes(),
                Messages.of(peer),
                null);
    }

    private Route route(LinkStatus link, Instant now, boolean listsSubjects) {
        LinkIdentity other = link.identity();
        return new Route(
                link.id(),
                other.serverId(),
                other.serverName(),
                link.isDialled(),
                other.isConfigured(),
                link.ip(),
                link.port(),
                Times.of(link, now),
                link.pendingBytes(),
                Messages.of(link),
                new ForeignRoute(
                        Rules.of(other.imports()),
                        Rules.of(other.exports()),
                        announced(link, listsSubjects),
                        NO_COMPRESSION,
                        link.streaming()));
    }

    public MonitorResponse gateways(QueryParameters query) throws BadQueryException {
        boolean listsSubjects = listsSubjects(query);
        boolean listsAccounts = query.flag("accs") || !query.text("acc_name").isEmpty();
        Predicate<String> account = nameFilter(query, "acc_name").and(name -> listsAccounts);
        Predicate<String> cluster = nameFilter(query, "gw_name");
        Instant now = clock.instant();
        ServerLinksStatus network = node.network();
        Map<String, Gateway> outbound = new TreeMap<>();
        Map<String, List<Gateway>> inbound = new TreeMap<>();
        for (LinkStatus link : network.links(LinkProtocol.SUPER_CLUSTER)) {
            String name = link.identity().cluster();
            if (cluster.test(name) && link.isDialled()) {
                outbound.put(name, gateway(link, now, account, listsSubjects));
            } else if (cluster.test(name)) {
                inbound.computeIfAbsent(name, first -> new ArrayList<>())
                        .add(gateway(link, now, account, listsSubjects));
            }
        }
        Optional<LinkServiceStatus> own = network.service(LinkProtocol.SUPER_CLUSTER);
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Gatewayz(
                        nodeInfo.names().serverId(),
                        now,
                        own.map(LinkServiceStatus::name).orElse(null),
                        own.map(LinkServiceStatus::host).orElse(null),
                        own.map(LinkServiceStatus::port).orElse(null),
                        outbound,
                        inbound));
    }

    private Gateway gateway(LinkStatus link, Instant now, Predicate<String> account, boolean listsSubjects) {
        return new Gateway(
                link.identity().isConfigured(),
                new GatewayConnection(
                        link.id(),
                        "Gateway",
                        link.ip(),
                        link.port(),
                        Times.of(link, now),
                        link.pendingBytes(),
                        Messages.of(link),
                        link.subscriptions(),
                        link.identity().serverId(),
                        link.tlsVersion(),
                        link.tlsCipherSuite()),
                link.accounts().stream()
                        .filter(interest -> account.test(interest.account()))
                        .map(interest -> gatewayAccount(interest, listsSubjects))
                        .iterator(),
                link.streaming());
    }

    private GatewayAccount gatewayAccount(AccountInterest interest, boolean listsSubjects) {
        return new GatewayAccount(
                interest.account(),
                "Interest-Only",
                interest.count(),
                interest.patterns().get().stream()
                        .filter(each -> each.indexOf(' ') >= 0)
                        .count(),
                subjects(List.of(interest), listsSubjects));
    }

    private Announced announced(LinkStatus link, boolean listsSubjects) {
        return new Announced(link.subscriptions(), subjects(link.accounts(), listsSubjects));
    }

    /** As in nats-server, without the names of queue groups. */
    private Iterator<String> subjects(List<AccountInterest> accounts, boolean isWanted) {
        if (!isWanted) {
            return Collections.emptyIterator();
        }
        return accounts.stream()
                .flatMap(interest -> interest.patterns().get().stream())
                .map(pattern -> ConnectionPages.shown(pattern.split(" ", 2)[0], node))
                .iterator();
    }

    /** Interest has no details such as an ID, so {@code subs=detail} lists the subjects too. */
    private static boolean listsSubjects(QueryParameters query) throws BadQueryException {
        return query.text("subs").equals("detail") || query.flag("subs");
    }

    private static Predicate<String> nameFilter(QueryParameters query, String parameter) {
        String wanted = query.text(parameter);
        return name -> wanted.isEmpty() || name.equals(wanted);
    }
}
