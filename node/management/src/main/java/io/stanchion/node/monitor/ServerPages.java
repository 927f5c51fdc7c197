package io.stanchion.node.monitor;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.net.MqttConfig;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.admin.ImportClientGate;
import io.stanchion.node.monitor.JetStreamPages.Missing;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import io.stanchion.node.monitor.ServerJson.ByKind;
import io.stanchion.node.monitor.ServerJson.Cluster;
import io.stanchion.node.monitor.ServerJson.Counters;
import io.stanchion.node.monitor.ServerJson.Features;
import io.stanchion.node.monitor.ServerJson.Identity;
import io.stanchion.node.monitor.ServerJson.Jsz;
import io.stanchion.node.monitor.ServerJson.Limits;
import io.stanchion.node.monitor.ServerJson.LinkSecurity;
import io.stanchion.node.monitor.ServerJson.Links;
import io.stanchion.node.monitor.ServerJson.Off;
import io.stanchion.node.monitor.ServerJson.Remote;
import io.stanchion.node.monitor.ServerJson.Resources;
import io.stanchion.node.monitor.ServerJson.Section;
import io.stanchion.node.monitor.ServerJson.Tls;
import io.stanchion.node.monitor.ServerJson.Varz;
import io.stanchion.node.monitor.ServerJson.WebSocket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The pages of nats-server about the server itself. */
final class ServerPages {
    private final NodeInfo nodeInfo;
    private final NodeInfo.Monitor monitor;
    private final NodeView node;
    private final InstantSource clock;
    private final Supplier<Map<String, Long>> requests;

    /** @param requests number of requests by path */
    ServerPages(
            NodeInfo nodeInfo,
            NodeInfo.Monitor monitor,
            NodeView node,
            InstantSource clock,
            Supplier<Map<String, Long>> requests) {
        this.nodeInfo = nodeInfo;
        this.monitor = monitor;
        this.node = node;
        this.clock = clock;
        this.requests = requests;
    }

    /**
     * For liveness probes, which restart a process that does not answer. The state of the cluster has no influence, because a restart cannot
     * bring back a majority or free disk space.
     */
    MonitorResponse liveness() {
        return MonitorResponse.json(MonitorResponse.OK, "{\"status\":\"ok\"}");
    }

    /**
     * For readiness probes. While nothing can be published, consumers still need the node. Kubernetes continues a rolling update only when a pod
     * is ready, so its probe accepts the wait for an import.
     */
    MonitorResponse readiness(QueryParameters query) throws BadQueryException {
        String reason = node.closedReason();
        if (query.flag("allow-import-wait") && reason.equals(ImportClientGate.REASON)) {
            return warning(reason);
        }
        return reason.isEmpty() ? liveness() : unwell(MonitorResponse.UNAVAILABLE, "unavailable", reason);
    }

    /** For people, alerts and scripts. The Helm chart of NATS uses {@code js-enabled-only} for liveness, and {@code js-server-only} for readiness. */
    MonitorResponse health(QueryParameters query) throws BadQueryException {
        for (String flag : List.of("js-enabled-only", "js-enabled", "js-server-only", "js-meta-only", "details")) {
            query.flag(flag);
        }
        boolean hasJetStream = node.jetStream().isPresent();
        if (query.flag("js-enabled-only") || query.flag("js-enabled")) {
            return hasJetStream
                    ? liveness()
                    : unwell(MonitorResponse.UNAVAILABLE, "unavailable", "JetStream not enabled");
        } else if (hasJetStream && query.flag("js-server-only")) {
            return readiness(query);
        } else if (query.text("account").isEmpty() && !query.text("stream").isEmpty()) {
            return unwell(
                    MonitorResponse.BAD_REQUEST, "error", "\"account\" must not be empty when checking stream health");
        } else if (query.text("stream").isEmpty() && !query.text("consumer").isEmpty()) {
            return unwell(
                    MonitorResponse.BAD_REQUEST, "error", "\"stream\" must not be empty when checking consumer health");
        }
        String reason = node.notReadyReason();
        if (!reason.isEmpty()) {
            return unwell(MonitorResponse.UNAVAILABLE, "unavailable", reason);
        }
        Optional<Missing> missing = JetStreamPages.of(nodeInfo, node)
                .flatMap(pages ->
                        pages.findMissing(query.text("account"), query.text("stream"), query.text("consumer")));
        if (missing.isPresent()) {
            return query.flag("details")
                    ? detailed(missing.get(), query)
                    : unwell(
                            MonitorResponse.NOT_FOUND,
                            "unavailable",
                            missing.get().error());
        }
        String alarm = node.alarm();
        if (!alarm.isEmpty()) {
            return warning(alarm);
        }
        String disagreement = node.comparison().disagreement();
        // It is unknown which replica is wrong, so clients may use this one.
        String problem = disagreement.isEmpty() ? node.secondCluster() : disagreement;
        problem = problem.isEmpty() ? node.clock().warning() : problem;
        problem = problem.isEmpty() ? nodeInfo.memory().limitCounters().faults().warning() : problem;
        return problem.isEmpty() ? liveness() : warning(problem);
    }

    private static MonitorResponse detailed(Missing missing, QueryParameters query) {
        return MonitorResponse.json(MonitorResponse.NOT_FOUND, Json.compact(json -> {
            json.writeStringField("status", "error");
            json.writeArrayFieldStart("errors");
            json.writeStartObject();
            json.writeStringField("type", missing.type());
            for (String name : List.of("account", "stream", "consumer")) {
                Json.writeIfSet(json, name, query.text(name));
            }
            json.writeStringField("error", missing.error());
            json.writeEndObject();
            json.writeEndArray();
        }));
    }

    private static MonitorResponse warning(String text) {
        return MonitorResponse.json(MonitorResponse.OK, Json.compact(json -> {
            json.writeStringField("status", "ok");
            json.writeStringField("warning", text);
        }));
    }

    private static MonitorResponse unwell(int status, String word, String reason) {
        return MonitorResponse.json(status, Json.compact(json -> {
            json.writeStringField("status", word);
            json.writeStringField("error", reason);
        }));
    }

    MonitorResponse server() {
        Instant now = clock.instant();
        GatewayMetrics gateway = node.gateway();
        ServerLinksStatus network = node.network();
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Varz(
                        identity(),
                        limits(),
                        features(network),
                        nodeInfo.start(),
                        now,
                        UptimeFormat.print(Duration.between(nodeInfo.start(), now)),
                        Resources.ofThisProcess(),
                        Counters.of(gateway, node.connectedPeers(), network),
                        requests.get(),
                        node.configLoadTime(),
                        node.accounts().system().name(),
                        ServerJson.OcspCache.of(node.ocsp()),
                        ByKind.slowConsumers(gateway, network),
                        ByKind.staleConnections(gateway, network)));
    }

    private Identity identity() {
        ServerTls tls = node.tls();
        ClientAddresses clients = node.clientAddresses();
        return new Identity(
                nodeInfo.names().serverId(),
                nodeInfo.names().serverName(),
                nodeInfo.natsVersion(),
                1,
                ProcessStats.runtime(),
                nodeInfo.clients().host(),
                nodeInfo.clients().port(),
                node.authenticator().isRequired(),
                tls == null ? null : Tls.of(tls),
                clients.nats(),
                clients.webSocket());
    }

    private Limits limits() {
        ConnectionLimits limits = node.limits();
        return new Limits(
                node.connectionsMax(),
                limits.subscriptionsMax(),
                TimeUnit.MILLISECONDS.toNanos(limits.pingIntervalMillis()),
                limits.pingsOutMax(),
                monitor.address().host(),
                monitor.secure() ? 0 : monitor.address().port(),
                monitor.basePath(),
                monitor.secure() ? monitor.address().port() : 0,
                node.authenticator().timeoutMillis() / 1000.0,
                limits.controlLineMaxBytes(),
                limits.payloadMaxBytes(),
                limits.pendingMaxBytes());
    }

    private Features features(ServerLinksStatus network) {
        WebSocketConfig webSocket = node.webSocket();
        MqttConfig mqtt = node.mqtt().config();
        ServerTls tls = node.tls();
        TlsSettings settings = tls == null ? TlsSettings.OFF : tls.settings();
        Off off = new Off();
        return new Features(
                cluster(network),
                links(network, LinkProtocol.SUPER_CLUSTER),
                links(network, LinkProtocol.LEAF),
                mqtt.isOn() ? ServerJson.Mqtt.of(mqtt) : off,
                JetStreamPages.of(nodeInfo, node)
                        .<Section>map(JetStreamPages::section)
                        .orElse(off),
                webSocket.isOn() ? WebSocket.of(webSocket) : off,
                settings.timeoutMillis() / 1000.0,
                TimeUnit.MILLISECONDS.toNanos(node.limits().writeDeadlineMillis()));
    }

    private Section links(ServerLinksStatus network, LinkProtocol protocol) {
        return network.service(protocol)
                .map(service -> Links.of(service, node.linkCertificates()))
                .orElseGet(Off::new);
    }

    private Section cluster(ServerLinksStatus network) {
        String name = network.clusterName().orElse(nodeInfo.names().clusterId());
        LinkServiceStatus routes = network.service(LinkProtocol.ROUTE).orElse(null);
        List<String> urls = new ArrayList<>();
        node.peers().forEach(peer -> urls.add(new NodeInfo.Address(peer.host(), peer.port()).toString()));
        if (routes == null) {
            return nodeInfo.isClustered() || network.clusterName().isPresent()
                    ? new Cluster(name, null, null, null, urls, List.of())
                    : new Off();
        }
        routes.remotes().forEach(remote -> urls.addAll(remote.urls()));
        return new Cluster(
                name,
                routes.host(),
                routes.port(),
                LinkSecurity.of(routes, node.linkCertificates()),
                urls,
                Remote.of(routes));
    }

    MonitorResponse jetStream(QueryParameters query) throws BadQueryException {
        Optional<JetStreamPages> pages = JetStreamPages.of(nodeInfo, node);
        if (pages.isPresent()) {
            return pages.get().server(query, clock);
        } else if (query.flag("leader-only")) {
            throw new BadQueryException(JetStreamPages.NOT_LEADER);
        }
        return RecordJsonWriter.page(
                nodeInfo.memory(), Jsz.disabled(nodeInfo.names().serverId(), clock.instant()));
    }

    /** What {@code /jsz} reports about the account {@code acc}. */
    MonitorResponse jetStreamAccount(QueryParameters query) throws BadQueryException {
        return JetStreamPages.of(nodeInfo, node)
                .orElseThrow(() -> new BadQueryException("jetstream not enabled"))
                .account(query);
    }
}
