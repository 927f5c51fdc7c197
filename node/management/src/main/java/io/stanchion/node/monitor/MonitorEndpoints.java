package io.stanchion.node.monitor;

import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** All pages of the monitoring port, by their paths. The system account has some of them too. Thread-safe. */
public final class MonitorEndpoints {
    static final String METRICS = "/metrics";
    /** The name of a JavaScript function. Anything else could be a script, which the page of this port would trust. */
    private static final Pattern CALLBACK = Pattern.compile("[A-Za-z_$][\\w$.]{0,99}");

    private static final String INDEX = """
            <html lang="en"><head><title>Stanchion</title></head><body>
            <a href="/ui">Overview and operations</a><br>
            <a href="/varz">General</a><br>
            <a href="/connz">Connections</a><br>
            <a href="/routez">Routes</a><br>
            <a href="/gatewayz">Gateways</a><br>
            <a href="/leafz">Leaf nodes</a><br>
            <a href="/subsz">Subscriptions</a><br>
            <a href="/accountz">Accounts</a><br>
            <a href="/jsz">JetStream</a><br>
            <a href="/healthz">Health</a><br>
            <a href="/streaming">Streaming</a><br>
            <a href="/metrics">Metrics</a><br>
            </body></html>
            """;

    private final ServerPages server;
    private final ConnectionPages clients;
    private final ServerLinkPages network;
    private final AccountPages accounts;
    private final AccountStatsPage traffic;
    private final StreamingPages streaming;
    private final Map<String, LongAdder> requests = new ConcurrentSkipListMap<>();
    private final NodeInfo nodeInfo;
    private final NodeInfo.Monitor here;
    private final NodeView node;
    private volatile @Nullable MetricsPage metrics;

    /** @param here the monitoring port */
    public MonitorEndpoints(NodeInfo nodeInfo, NodeInfo.Monitor here, NodeView node, InstantSource clock) {
        this.nodeInfo = nodeInfo;
        this.here = here;
        this.node = node;
        this.server = new ServerPages(nodeInfo, here, node, clock, this::requests);
        this.clients = new ConnectionPages(nodeInfo, node, clock);
        this.network = new ServerLinkPages(nodeInfo, node, clock);
        this.accounts = new AccountPages(nodeInfo, node, clock);
        this.traffic = new AccountStatsPage(nodeInfo, node, clock);
        this.streaming = new StreamingPages(nodeInfo, node, clock);
    }

    /** The monitoring port; 0 if there is none. */
    public int port() {
        return here.address().port();
    }

    /**
     * Returns a page to a caller that does not use HTTP. An invalid request is answered with a text.
     *
     * @param parameters as in the query of a URL
     */
    public MonitorResponse find(String path, Map<String, String> parameters) {
        return orReason(path, new QueryParameters(parameters));
    }

    /** As {@link #find}, for the JetStream details of one account. HTTP has no such page. */
    public MonitorResponse jetStreamAccount(Map<String, String> parameters) {
        return orReason(() -> onceApplied(() -> server.jetStreamAccount(new QueryParameters(parameters))));
    }

    MonitorResponse get(RequestTarget target) {
        MonitorResponse page = orReason(target.path(), target.query());
        if (page.status() != MonitorResponse.NOT_FOUND) {
            requests.computeIfAbsent(target.path(), unused -> new LongAdder()).increment();
        }
        if (node.admin().needsLogin()) {
            return page.forSameOrigin();
        }
        String callback = target.query().text("callback");
        return page.isJson() && CALLBACK.matcher(callback).matches() ? page.calling(callback) : page;
    }

    private interface Source {
        MonitorResponse get() throws BadQueryException;
    }

    private MonitorResponse orReason(String path, QueryParameters query) {
        return orReason(() -> find(path, query));
    }

    private static MonitorResponse orReason(Source page) {
        try {
            return page.get();
        } catch (BadQueryException e) {
            return MonitorResponse.text(MonitorResponse.BAD_REQUEST, "text/plain", e.reason());
        }
    }

    private MonitorResponse find(String path, QueryParameters query) throws BadQueryException {
        return switch (path) {
            case "/" -> withBasePath(MonitorResponse.text(MonitorResponse.OK, "text/html", INDEX));
            case "/livez" -> server.liveness();
            case "/readyz" -> server.readiness(query);
            case "/healthz" -> server.health(query);
            case "/varz" -> server.server();
            case "/connz" -> clients.connections(query);
            case "/routez" -> network.routes(query);
            case "/subsz", "/subscriptionsz" -> clients.subscriptions(query);
            case "/gatewayz" -> network.gateways(query);
            case "/leafz" -> network.leafs(query);
            case "/accountz" -> accounts.accounts(query);
            case "/accstatz" -> traffic.accounts(query);
            case "/jsz" ->
                node.jetStream().isEmpty() ? server.jetStream(query) : onceApplied(() -> server.jetStream(query));
            case "/streaming", "/streaming/" -> withBasePath(streaming.index());
            case "/streaming/serverz" -> streaming.server(); // old readiness probes ask it, before there is a leader
            case "/streaming/storez" -> onceApplied(streaming::store);
            case "/streaming/clientsz" -> onceApplied(() -> streaming.clients(query));
            case "/streaming/channelsz" -> onceApplied(() -> streaming.channels(query));
            case "/streaming/memoryz" -> onceApplied(() -> streaming.memory(query));
            case "/streaming/isFTActive" -> streaming.faultTolerance();
            case METRICS -> metrics().render();
            default -> UiFiles.isAt(path) ? UiFiles.get(path) : MonitorResponse.notFound();
        };
    }

    /** Puts the base path before the links of an index page. */
    private MonitorResponse withBasePath(MonitorResponse index) {
        return new MonitorResponse(
                index.status(), index.contentType(), index.body().replace("href=\"/", "href=\"" + basePath() + "/"));
    }

    /** The prefix of all paths on the monitoring port; empty for none. The paths of this class do not include it. */
    String basePath() {
        return here.basePath();
    }

    /**
     * Before a node has applied its log, messages would seem to be lost. The reason is not JSON: prometheus-nats-exporter ignores the
     * status of a response, and would take any JSON for a server without messages.
     */
    private MonitorResponse onceApplied(Source page) throws BadQueryException {
        String reason = node.outdatedReason();
        return reason.isEmpty()
                ? page.get()
                : MonitorResponse.text(
                        MonitorResponse.UNAVAILABLE,
                        "text/plain",
                        "this node does not know yet everything that is stored: " + reason + "\n");
    }

    private Map<String, Long> requests() {
        Map<String, Long> counts = new TreeMap<>();
        requests.forEach((path, count) -> counts.put(path, count.sum()));
        return counts;
    }

    /** Two concurrent requests may both build it, which does no harm. */
    private MetricsPage metrics() {
        MetricsPage present = metrics;
        if (present == null) {
            present = new MetricsPage(nodeInfo, node);
            metrics = present;
        }
        return present;
    }
}
