package io.stanchion.node.monitor;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.link.status.LinkCertificates;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.status.LinkTotals;
import io.stanchion.gateway.link.status.LinkTraffic;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.MqttConfig;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.ocsp.OcspStatistics;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.HandshakeSettings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The JSON of the pages of {@link ServerPages}, for {@link RecordJsonWriter}. Timeouts and intervals are in nanoseconds, or in seconds as a double. */
final class ServerJson {
    private ServerJson() {}

    record Varz(
            @JsonUnwrapped Identity identity,
            @JsonUnwrapped Limits limits,
            @JsonUnwrapped Features features,
            Instant start,
            Instant now,
            String uptime,
            @JsonUnwrapped Resources resources,
            @JsonUnwrapped Counters counters,
            Map<String, Long> httpReqStats,
            Instant configLoadTime,
            String systemAccount,
            @Nullable OcspCache ocspPeerCache,
            ByKind slowConsumerStats,
            ByKind staleConnectionStats) {}

    record OcspCache(
            String cacheType,
            @JsonInclude(NON_DEFAULT) long cacheHits,
            @JsonInclude(NON_DEFAULT) long cacheMisses,
            @JsonInclude(NON_DEFAULT) long cachedResponses,
            @JsonInclude(NON_DEFAULT) long cachedRevokedResponses,
            @JsonInclude(NON_DEFAULT) long cachedGoodResponses,
            @JsonInclude(NON_DEFAULT) long cachedUnknownResponses) {
        static @Nullable OcspCache of(OcspStatistics ocsp) {
            OcspStatistics.Cache cache = ocsp.cache();
            return cache == null
                    ? null
                    : new OcspCache(
                            "local",
                            cache.hits(),
                            cache.misses(),
                            cache.revoked() + cache.good() + cache.unknown(),
                            cache.revoked(),
                            cache.good(),
                            cache.unknown());
        }
    }

    record Identity(
            String serverId,
            String serverName,
            String version,
            int proto,
            String go,
            String host,
            int port,
            @JsonInclude(NON_DEFAULT) boolean authRequired,
            @JsonUnwrapped @Nullable Tls tls,
            List<String> connectUrls,
            @JsonInclude(NON_EMPTY) List<String> wsConnectUrls) {}

    record Tls(
            @JsonInclude(NON_DEFAULT) boolean tlsRequired,
            @JsonInclude(NON_DEFAULT) boolean tlsVerify,
            @JsonInclude(NON_DEFAULT) boolean tlsOcspPeerVerify,
            Instant tlsCertNotAfter) {
        static Tls of(ServerTls tls) {
            return new Tls(
                    !tls.settings().allowsPlaintext(),
                    tls.settings().requiresCertificate(),
                    tls.settings().ocspPeer().isOn(),
                    tls.certificate().getNotAfter().toInstant());
        }
    }

    record Limits(
            long maxConnections,
            @JsonInclude(NON_DEFAULT) long maxSubscriptions,
            long pingInterval,
            long pingMax,
            String httpHost,
            int httpPort,
            String httpBasePath,
            int httpsPort,
            double authTimeout,
            long maxControlLine,
            long maxPayload,
            long maxPending) {}

    record Features(
            Section cluster,
            Section gateway,
            Section leaf,
            Section mqtt,
            Section jetstream,
            Section websocket,
            double tlsTimeout,
            long writeDeadline) {}

    /** The settings of a feature. */
    sealed interface Section permits Off, Cluster, Links, Mqtt, WebSocket, JetStreamJson.Summary {}

    /** A feature that is off or not supported, as an empty object. */
    record Off() implements Section {}

    /**
     * @param urls the other nodes of this cluster, and the configured routes
     * @param remotes the configured routes with their state; not in nats-server
     */
    record Cluster(
            String name,
            @Nullable String addr,
            @Nullable Integer clusterPort,
            @JsonUnwrapped @Nullable LinkSecurity security,
            List<String> urls,
            @JsonInclude(NON_EMPTY) List<Remote> remotes)
            implements Section {}

    /** The settings of leaf nodes or gateways. */
    @JsonInclude(NON_EMPTY)
    record Links(
            String name,
            String host,
            @JsonInclude(NON_DEFAULT) int port,
            @JsonUnwrapped @Nullable LinkSecurity security,
            String advertise,
            List<Remote> remotes,
            List<Remote> gateways,
            @JsonInclude(NON_DEFAULT) boolean rejectUnknown)
            implements Section {
        static Section of(LinkServiceStatus service, LinkCertificates certificates) {
            boolean isLeaf = service.protocol() == LinkProtocol.LEAF;
            boolean listens = service.port() > 0;
            return new Links(
                    service.name(),
                    listens ? service.host() : "",
                    service.port(),
                    listens ? LinkSecurity.of(service, certificates) : null,
                    service.advertise(),
                    isLeaf ? Remote.of(service) : List.of(),
                    isLeaf ? List.of() : Remote.of(service),
                    service.rejectsUnknown());
        }
    }

    record LinkSecurity(
            double authTimeout,
            double tlsTimeout,
            @JsonInclude(NON_DEFAULT) boolean tlsRequired,
            @JsonInclude(NON_DEFAULT) boolean tlsVerify,
            @JsonInclude(NON_DEFAULT) boolean tlsOcspPeerVerify,
            @Nullable Instant tlsCertNotAfter) {
        static LinkSecurity of(LinkServiceStatus service, LinkCertificates certificates) {
            TlsSettings tls = Objects.requireNonNullElse(service.tls(), TlsSettings.OFF);
            return new LinkSecurity(
                    (service.authTimeoutMillis() > 0 ? service.authTimeoutMillis() : Authenticator.TIMEOUT_MILLIS)
                            / 1000.0,
                    tls.timeoutMillis() / 1000.0,
                    tls.isOn(),
                    tls.isOn() && tls.requiresCertificate(),
                    tls.ocspPeer().isOn(),
                    certificates.ports().stream()
                            .filter(port -> port.protocol() == service.protocol())
                            .map(port -> port.tls().certificate().getNotAfter().toInstant())
                            .findAny()
                            .orElse(null));
        }
    }

    /** @param connected not in nats-server */
    @JsonInclude(NON_EMPTY)
    record Remote(
            String name,
            String localAccount,
            List<String> urls,
            @JsonInclude(NON_DEFAULT) boolean tlsOcspPeerVerify,
            boolean connected) {
        static List<Remote> of(LinkServiceStatus service) {
            boolean isLeaf = service.protocol() == LinkProtocol.LEAF;
            return service.remotes().stream()
                    .map(remote -> new Remote(
                            isLeaf ? "" : remote.name(),
                            isLeaf ? remote.name() : "",
                            remote.urls(),
                            remote.hasOcspPeer(),
                            remote.isConnected()))
                    .toList();
        }
    }

    record Mqtt(
            String host,
            int port,
            long ackWait,
            int maxAckPending,
            @JsonInclude(NON_DEFAULT) boolean tlsOcspPeerVerify) implements Section {
        static Mqtt of(MqttConfig config) {
            return new Mqtt(
                    config.host(),
                    config.port(),
                    config.options().ackWait().toNanos(),
                    config.options().ackPendingMax(),
                    config.tls().ocspPeer().isOn());
        }
    }

    record WebSocket(
            String host,
            int port,
            @JsonInclude(NON_EMPTY) String advertise,
            long handshakeTimeout,
            boolean noTls,
            boolean sameOrigin,
            List<String> allowedOrigins,
            boolean compression,
            @JsonInclude(NON_DEFAULT) boolean tlsOcspPeerVerify)
            implements Section {
        static WebSocket of(WebSocketConfig config) {
            HandshakeSettings rules = config.handshake();
            return new WebSocket(
                    config.host(),
                    config.port(),
                    config.advertise(),
                    TimeUnit.MILLISECONDS.toNanos(rules.timeoutMillis()),
                    !config.tls().isOn(),
                    rules.sameOrigin(),
                    rules.origins().stream().map(Object::toString).toList(),
                    rules.compression(),
                    config.tls().ocspPeer().isOn());
        }
    }

    record Resources(long mem, int cores, int gomaxprocs, double cpu) {
        static Resources ofThisProcess() {
            int cores = Runtime.getRuntime().availableProcessors();
            return new Resources(ProcessStats.residentBytes(), cores, cores, ProcessStats.cpuPercent());
        }
    }

    record Counters(
            long connections,
            long totalConnections,
            long routes,
            long remotes,
            long leafnodes,
            long inMsgs,
            long inBytes,
            long inClientMsgs,
            long inClientBytes,
            long outMsgs,
            long outBytes,
            long outClientMsgs,
            long outClientBytes,
            long slowConsumers,
            long staleConnections,
            long stalledClients,
            long subscriptions) {
        static Counters of(GatewayMetrics gateway, long peers, ServerLinksStatus network) {
            long routes = peers + network.totals(LinkProtocol.ROUTE).open();
            LinkTraffic links = network.traffic();
            return new Counters(
                    gateway.connections(),
                    gateway.connectionsTotal(),
                    routes,
                    routes,
                    network.totals(LinkProtocol.LEAF).open(),
                    gateway.inMessages() + links.inMessages(),
                    gateway.inBytes() + links.inBytes(),
                    gateway.inMessages(),
                    gateway.inBytes(),
                    gateway.outMessages() + links.outMessages(),
                    gateway.outBytes() + links.outBytes(),
                    gateway.outMessages(),
                    gateway.outBytes(),
                    ByKind.slowConsumers(gateway, network).sum(),
                    ByKind.staleConnections(gateway, network).sum(),
                    0,
                    gateway.subscriptions());
        }
    }

    record ByKind(long clients, long routes, long gateways, long leafs) {
        static ByKind slowConsumers(GatewayMetrics gateway, ServerLinksStatus network) {
            return of(gateway.slowConsumers(), network, LinkTotals::slowConsumers);
        }

        static ByKind staleConnections(GatewayMetrics gateway, ServerLinksStatus network) {
            return of(gateway.staleConnections(), network, LinkTotals::staleConnections);
        }

        private static ByKind of(long clients, ServerLinksStatus network, ToLongFunction<LinkTotals> count) {
            return new ByKind(
                    clients,
                    count.applyAsLong(network.totals(LinkProtocol.ROUTE)),
                    count.applyAsLong(network.totals(LinkProtocol.SUPER_CLUSTER)),
                    count.applyAsLong(network.totals(LinkProtocol.LEAF)));
        }

        long sum() {
            return clients + routes + gateways + leafs;
        }
    }

    record Jsz(
            int memory,
            int storage,
            int reservedMemory,
            int reservedStorage,
            int accounts,
            int haAssets,
            JetStreamApi api,
            String serverId,
            Instant now,
            boolean disabled,
            Off config,
            int streams,
            int consumers,
            int messages,
            int bytes,
            int total) {
        static Jsz disabled(String serverId, Instant now) {
            return new Jsz(0, 0, 0, 0, 0, 0, new JetStreamApi(0, 0, 0), serverId, now, true, new Off(), 0, 0, 0, 0, 0);
        }
    }

    record JetStreamApi(int level, int total, int errors) {}
}
