package io.stanchion.systemtests.matrix;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.fixture.JetStreamServer.Kind;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.matrix.Hop.Site;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A main server and its neighbour, joined by gateways, by routes, or by a leaf link for each case. Any thread may connect. */
final class Network implements AutoCloseable {
    /** Links end at another node than the one that has the receivers. */
    static final int LINKED_NODE = 2;

    /** No case has a client at this node. */
    private static final int KILLED_NODE = 1;

    enum Layout {
        REFERENCE(Kind.REFERENCE, Kind.REFERENCE),
        SINGLE(Kind.SINGLE, Kind.SINGLE),
        CLUSTER(Kind.FOLLOWER, Kind.SINGLE),
        MIXED(Kind.FOLLOWER, Kind.REFERENCE),
        /** Without JetStream, which the two servers cannot share over routes or gateways. */
        PLAIN_MIXED(Kind.FOLLOWER, Kind.REFERENCE),
        PLAIN_REFERENCE(Kind.REFERENCE, Kind.REFERENCE);

        private final Kind main;
        private final Kind neighbour;

        Layout(Kind main, Kind neighbour) {
            this.main = main;
            this.neighbour = neighbour;
        }

        Kind at(Site site) {
            return site == Site.MAIN ? main : neighbour;
        }

        boolean isPlain() {
            return this == PLAIN_MIXED || this == PLAIN_REFERENCE;
        }

        boolean runs(Case candidate) {
            return this != MIXED || candidate.hop().isLeaf();
        }
    }

    final Layout layout;
    private final List<Case> cases;
    private final boolean hasGateways;
    private final int firstLinkPort = LoopbackPorts.free(4);
    private final int firstMqttPort = LoopbackPorts.free(4);
    private final List<ComparedServer> servers = new ArrayList<>();
    private final List<Client> probes = new ArrayList<>();

    /** Either all cases cross a gateway, or none. The same holds for routes. */
    Network(Layout layout, List<Case> cases) {
        this.layout = layout;
        this.cases = cases;
        this.hasGateways = cases.get(0).hop().isGateway();
    }

    void start() throws IOException, InterruptedException {
        for (Site site : Site.values()) {
            AccountSettings accounts = new AccountSettings();
            cases.forEach(each -> accounts.add(each, site, api(site, each.hop().from)));
            servers.add(ComparedServer.start(
                    layout.at(site),
                    site.name(),
                    jetStream(site),
                    node -> clientSettings(accounts, site, node) + linkSettings(site, node)));
        }
        for (Site site : Site.values()) {
            for (int node = 0; node < nodeCount(site); node++) {
                Client probe = connect(site, node, AccountSettings.PROBE_ACCOUNT);
                probes.add(probe);
                if (!layout.isPlain()) {
                    probe.awaitSuccess(Client.API + ".STREAM.CREATE." + site, "{'name':'" + site + "'}");
                }
            }
        }
    }

    private String jetStream(Site site) {
        if (layout.isPlain()) {
            return "enabled: false";
        }
        return hasDomains() ? "domain: " + site : "";
    }

    private String clientSettings(AccountSettings accounts, Site site, int node) {
        return layout.isPlain()
                ? accounts.text().replace("jetstream: enabled,", "")
                : accounts.text()
                        + "mqtt { %s, stream_replicas: 1, ack_wait: '1h', js_api_timeout: '1m' }\n"
                                .formatted(LinkKind.listen(mqttPort(site, node)));
    }

    private String linkSettings(Site site, int node) {
        if (cases.get(0).hop().isRoute()) {
            return routes(site, node);
        }
        return hasGateways ? gateway(site, node) : leafNodes(site, node);
    }

    private String routes(Site site, int node) {
        return "cluster { name: ROUTED, %s, authorization { user: link, password: pw, timeout: 60 }\n%s\n%s\n}\n"
                .formatted(
                        listen(site, node),
                        layout.at(site) == Kind.REFERENCE ? "" : "nats_routes: true",
                        site == Site.MAIN ? "routes: ['" + url("link", site.other()) + "']" : "");
    }

    /** A super-cluster of nats-servers has one JetStream. */
    private boolean hasDomains() {
        return !hasGateways || layout != Layout.REFERENCE;
    }

    private String gateway(Site site, int node) {
        String gateway = """
                gateway { name: %s, %s, authorization { user: link, password: pw, timeout: 60 }
                  gateways: [{ name: %s, url: '%s' }]
                }
                """.formatted(site, listen(site, node), site.other(), url("link", site.other()));
        if (hasDomains()) {
            return gateway;
        }
        // With gateways, nats-server runs JetStream only in a cluster. A route to itself is enough.
        int port = LoopbackPorts.free(1);
        return gateway
                + "cluster { name: %s, %s, routes: %s }\n"
                        .formatted(site, LinkKind.listen(port), LinkKind.urls(List.of(port)));
    }

    private String leafNodes(Site site, int node) {
        String remotes = cases.stream()
                .filter(each -> each.hop().hasSpoke(site))
                .map(Case::linkedAccount)
                .map(account -> "{ account: %s, url: '%s', first_info_timeout: '1m' }\n"
                        .formatted(account, url(account, site.other())))
                .collect(Collectors.joining());
        return "leafnodes { %s, no_advertise: true, authorization { timeout: 60 }, remotes: [\n%s] }\n"
                .formatted(listen(site, node), remotes);
    }

    private String listen(Site site, int node) {
        return LinkKind.listen(firstLinkPort + portOffset(site, node));
    }

    private String url(String user, Site site) {
        return "nats://%s:%s@127.0.0.1:%d"
                .formatted(user, ComparedServer.PASSWORD, firstLinkPort + portOffset(site, LINKED_NODE));
    }

    private int portOffset(Site site, int node) {
        return site == Site.NEIGHBOUR ? 3 : node % nodeCount(site);
    }

    private int nodeCount(Site site) {
        return ComparedServer.nodeCount(layout.at(site));
    }

    int mqttPort(Site site, int node) {
        return firstMqttPort + portOffset(site, node);
    }

    int port(Site site, int node) {
        return servers.get(site == Site.MAIN ? 0 : 1).port(node);
    }

    Client connect(Site site, int node, String account) throws IOException {
        return new Client(RawNatsClient.logIn(port(site, node), account, ComparedServer.PASSWORD));
    }

    /** The prefix with which a client of one site reaches the JetStream of a site. */
    String api(Site client, Site jetStream) {
        return client == jetStream || !hasDomains() ? Client.API : domainApi(jetStream);
    }

    static String domainApi(Site site) {
        return "$JS." + site + ".API";
    }

    /** Returns when each node reaches the other site in this account. */
    void awaitLinks(String account) throws IOException {
        if (layout.isPlain()) {
            return; // the markers of the probes cross the same links
        }
        for (Site site : Site.values()) {
            for (int node = 0; node < nodeCount(site); node++) {
                try (Client client = connect(site, node, account)) {
                    client.awaitSuccess(api(site, site.other()) + ".INFO", "");
                }
            }
        }
    }

    /** Returns when a marker has passed between all nodes that share the account of the probes. */
    void awaitMarkers() throws IOException {
        List<Client> joined =
                cases.get(0).hop().carriesAllAccounts() ? probes : probes.subList(0, nodeCount(Site.MAIN));
        List<Marker> markers = Marker.between(joined);
        await("markers between the nodes of " + layout)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    Marker.poll(markers);
                    return markers.isEmpty();
                });
    }

    /** Passes through each node and its log, so it takes longer while the servers are busy. */
    void roundTrip() throws IOException {
        for (int i = 0; i < probes.size(); i++) {
            if (layout.isPlain()) {
                probes.get(i).nats().roundTrip();
            } else {
                probes.get(i).awaitSuccess((i < nodeCount(Site.MAIN) ? Site.MAIN : Site.NEIGHBOUR).name(), "");
            }
        }
    }

    void reload(String before, String after) throws Exception {
        for (ComparedServer server : servers) {
            server.reload(before, after);
        }
    }

    void changeLeader() {
        servers.forEach(ComparedServer::changeLeader);
    }

    void killLeader() {
        servers.get(0).killLeader();
    }

    void recover() throws IOException {
        if (nodeCount(Site.MAIN) > 1) {
            servers.get(0).recover();
            probes.set(KILLED_NODE, connect(Site.MAIN, KILLED_NODE, AccountSettings.PROBE_ACCOUNT))
                    .close();
        }
    }

    @Override
    public void close() throws IOException {
        assertAll(
                Stream.<AutoCloseable>concat(probes.stream(), servers.stream()).map(each -> each::close));
    }
}
