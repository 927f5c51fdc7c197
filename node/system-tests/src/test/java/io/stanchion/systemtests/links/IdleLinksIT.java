package io.stanchion.systemtests.links;

import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Links of all kinds to both real servers, with the default PING settings of each side. The longest of them ends a link after six minutes
 * without a PONG.
 */
@InSuite(Suite.LINKS)
class IdleLinksIT {
    private static final Duration IDLE = Duration.ofMinutes(10);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<ReferenceServer> ofHub = new ArrayList<>();
    private final List<ReferenceServer> ofSpoke = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldKeepEveryLinkForTenIdleMinutes() throws Exception {
        TestNode hub = startHubInSuperCluster();
        TestNode spoke = startSpokeWithRoutes();
        assertReaches(hub, ofHub, "before");
        assertReaches(spoke, ofSpoke, "before");
        List<String> ended = endedLinks(hub, spoke);

        await().during(IDLE)
                .atMost(IDLE.plus(TIMEOUT))
                .pollInterval(Duration.ofSeconds(10))
                .failFast(() -> assertThat(endedLinks(hub, spoke)).isEqualTo(ended))
                .until(() -> true);

        assertReaches(hub, ofHub, "after");
        assertReaches(spoke, ofSpoke, "after");

        ofHub.get(0).kill(); // shows that the metric counts
        await().until(() -> !endedLinks(hub, spoke).equals(ended));
    }

    private TestNode startHubInSuperCluster() throws Exception {
        int leafPort = LoopbackPorts.free(1);
        int gatewayPort = LoopbackPorts.free(1);
        for (Version version : Version.values()) {
            ofHub.add(start(version, "spoke", LinkKind.HUB.ofServer(0, List.of(leafPort))));
            String gateway = LinkKind.SUPER_CLUSTER.ofServer(LoopbackPorts.free(1), List.of(gatewayPort));
            ofHub.add(start(version, "far", gateway.replace("name: far", "name: " + version)));
        }
        return startNode(
                "leafnodes { %s }%ngateway { name: near, %s }%n".formatted(listen(leafPort), listen(gatewayPort)));
    }

    private TestNode startSpokeWithRoutes() throws Exception {
        List<String> remotes = new ArrayList<>();
        List<Integer> routePorts = new ArrayList<>();
        for (Version version : Version.values()) {
            int leafPort = LoopbackPorts.free(1);
            remotes.add("{ urls: " + urls(List.of(leafPort)) + " }");
            ofSpoke.add(start(version, "hub", LinkKind.SPOKE.ofServer(leafPort, List.of())));
            int routePort = LoopbackPorts.free(1);
            routePorts.add(routePort);
            ofSpoke.add(start(version, "member", LinkKind.ROUTE.ofServer(routePort, List.of())));
        }
        return startNode("leafnodes { remotes: %s }%ncluster { name: near, nats_routes: true, %s, routes: %s }%n"
                .formatted(remotes, listen(LoopbackPorts.free(1)), urls(routePorts)));
    }

    private ReferenceServer start(Version version, String role, String configuration) throws Exception {
        return add(ReferenceServer.start(version, role + "-" + version, configuration));
    }

    private TestNode startNode(String configuration) throws Exception {
        return add(TestCluster.startWith(configuration, 1)).nodes().get(0);
    }

    /** The metrics that count the links that have ended. */
    private static List<String> endedLinks(TestNode... nodes) {
        return Stream.of(nodes)
                .flatMap(node -> node.metrics().stream())
                .filter(line -> line.startsWith("stanchion_link_closed_total{"))
                .toList();
    }

    private void assertReaches(TestNode node, List<ReferenceServer> servers, String subject) throws Exception {
        Connection responder = connect(node.clientPort());
        responder
                .createDispatcher(request -> responder.publish(request.getReplyTo(), null))
                .subscribe(subject);
        for (ReferenceServer server : servers) {
            Connection requester = connect(server.port());
            await(server.name()).until(() -> requester.request(subject, null, Duration.ofSeconds(1)) != null);
        }
    }

    private Connection connect(int port) throws Exception {
        return add(Nats.connect(new Options.Builder()
                .server("nats://127.0.0.1:" + port)
                .ignoreDiscoveredServers()
                .connectionTimeout(TIMEOUT)
                .build()));
    }
}
