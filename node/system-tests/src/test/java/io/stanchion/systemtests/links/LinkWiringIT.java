package io.stanchion.systemtests.links;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stanchion.embedded.Stanchion;
import io.stanchion.embedded.StanchionBuilder;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a node opens and closes its ports for other servers, and what it tells them about its cluster. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class LinkWiringIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final int firstPort = LoopbackPorts.free(4);

    @TempDir
    private Path directory;

    @Test
    void shouldOpenTheRoutePortOfAStreamingServerOnlyWithNatsRoutes() throws Exception {
        String block = "streaming {}\ncluster { name: old, listen: \"127.0.0.1:" + firstPort + "\"%s }";
        try (Stanchion old = Stanchion.builder().config(block.formatted("")).start()) {
            assertThatThrownBy(() -> infoAt(firstPort)).isInstanceOf(ConnectException.class);
        }
        try (Stanchion member = Stanchion.builder()
                .config(block.formatted(", nats_routes: true"))
                .start()) {
            assertThat(infoAt(firstPort).path("cluster").asText()).isEqualTo("old");
        }
        assertThatThrownBy(() -> infoAt(firstPort)).isInstanceOf(ConnectException.class);
    }

    @Test
    void shouldGiveAllNodesOneGeneratedClusterNameThatSurvivesARestart() throws Exception {
        IntFunction<String> routes =
                i -> "cluster { nats_routes: true, listen: \"127.0.0.1:%d\" }\n".formatted(firstPort + i);
        String name;
        try (TestCluster cluster = TestCluster.startWith(routes, 3, List.of())) {
            name = clusterAt(firstPort);
            assertThat(List.of(clusterAt(firstPort + 1), clusterAt(firstPort + 2)))
                    .containsOnly(name);

            cluster.nodes().forEach(TestNode::stopAbruptly);
            cluster.startAll();
            cluster.awaitReady();
            assertThat(clusterAt(firstPort + 1)).isEqualTo(name);
        }
        try (TestCluster another = TestCluster.startWith(routes, 1, List.of())) {
            assertThat(clusterAt(firstPort)).startsWith("0-stanchion-").isNotEqualTo(name);
        }
    }

    @Test
    void shouldAdvertiseTheLeafPortsOfTheLiveNodes() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(i -> leafPort(firstPort + i), 3, List.of())) {
            await().untilAsserted(() -> assertThat(leafUrlsAt(firstPort)).hasSize(3));

            cluster.nodes().get(2).stopAbruptly();

            await().untilAsserted(() -> assertThat(leafUrlsAt(firstPort))
                    .containsExactlyInAnyOrder("127.0.0.1:" + firstPort, "127.0.0.1:" + (firstPort + 1)));
        }
    }

    @Test
    void shouldOpenThePortOfAStandbyWhenItBecomesActive() throws Exception {
        try (Stanchion active = member(firstPort).start();
                Stanchion standby =
                        member(firstPort + 1).monitorPort(firstPort + 2).startAsync()) {
            await().ignoreExceptions().until(() -> isListening(firstPort + 2));
            assertThat(isListening(firstPort)).isTrue();
            assertThat(isListening(firstPort + 1)).isFalse();

            active.kill();
            standby.awaitReady(TIMEOUT);

            assertThat(leafUrlsAt(firstPort + 1)).containsExactly("127.0.0.1:" + (firstPort + 1));
        }
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldDialARemoteThatAReloadAddsAndDropOneThatItRemoves(Version version) throws Exception {
        String remote = "leafnodes { remotes: [{ url: \"nats://127.0.0.1:%d\" }] }\n".formatted(firstPort);
        try (ReferenceServer hub = ReferenceServer.start(version, "hub", leafPort(firstPort));
                TestCluster cluster = TestCluster.start(1)) {
            TestNode node = cluster.nodes().get(0);

            // A new cluster gets its identity from its first entry, a moment after its start.
            await().ignoreException(IOException.class)
                    .untilAsserted(() -> node.reload(text -> remote + text.replace(remote, "")));
            await().until(() -> leafNodesOf(hub) == 1);

            node.reload(text -> text.replace(remote, ""));
            await().until(() -> leafNodesOf(hub) == 0);
        }
    }

    private static int leafNodesOf(ReferenceServer hub) throws IOException {
        return JSON.readTree(hub.page("/leafz")).path("leafnodes").asInt();
    }

    private StanchionBuilder member(int leafPort) {
        return Stanchion.builder()
                .config(leafPort(leafPort) + "streaming { ft_group: g }")
                .dataDirectory(directory);
    }

    private static String leafPort(int port) {
        return "leafnodes { listen: \"127.0.0.1:%d\" }\n".formatted(port);
    }

    private static boolean isListening(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (ConnectException e) {
            return false;
        }
    }

    private static String clusterAt(int port) throws IOException {
        return infoAt(port).path("cluster").asText();
    }

    private static List<String> leafUrlsAt(int port) throws IOException {
        List<String> urls = new ArrayList<>();
        infoAt(port).path("leafnode_urls").forEach(url -> urls.add(url.asText()));
        return urls;
    }

    private static JsonNode infoAt(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            return JSON.readTree(line.substring("INFO ".length()));
        }
    }
}
