package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.proto.SourceNames;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mirrors and sources across accounts, domains and gateways. Each side of a link copies the streams of the other side. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class JetStreamRemoteCopiesIT {
    /** Enough to need flow control, and to exceed the ack window of a durable. */
    private static final int ROUND = 1_500;

    /** In place of a number of nodes. */
    private static final int NATS_SERVER = 0;

    /** Several busy clusters in one JVM would starve each other, and lose their leaders. */
    private static final String THREE_NODES = "three nodes";

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private int published;

    /** A nats-server takes the reset of a consumer only in the consumer's account, where a gateway does not carry it. */
    private boolean namesConsumers = true;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.add(0, resource);
        return resource;
    }

    private JetStreamServer start(int nodes, String domain, IntFunction<String> links) throws Exception {
        String common = "max_payload: 4MB\njetstream { domain: " + domain;
        if (nodes != NATS_SERVER) {
            return closing(new JetStreamServer.Nodes(TestCluster.startWith(
                    index -> "server_name: " + domain + index + "\n" + common + " }\n" + links.apply(index) + "\n",
                    nodes,
                    List.of("id: " + domain))));
        }
        Path store = Files.createTempDirectory("stanchion-it-");
        return closing(new JetStreamServer.Reference(
                ReferenceServer.start(
                        ReferenceServer.Version.LATEST,
                        domain,
                        common + ", store_dir: '" + store + "' }\n" + links.apply(0)),
                store));
    }

    private String urls(int firstPort, int count) throws IOException {
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            TcpProxy proxy = closing(TcpProxy.to(firstPort + i));
            proxies.add(proxy);
            urls.add("'nats://127.0.0.1:" + proxy.port() + "'");
        }
        return urls.toString();
    }

    private static String hub(int port) {
        return "leafnodes { listen: '127.0.0.1:" + port + "', no_advertise: true }\n";
    }

    private static String spoke(String urls) {
        return "leafnodes { remotes: [{ urls: " + urls + " }] }\n";
    }

    private static String gateway(String name, int port, String other, int otherPort) {
        return "gateway { name: %s, listen: '127.0.0.1:%d', authorization { user: link, password: pw }, gateways: [{ name: %s, url: 'nats://link:pw@127.0.0.1:%d' }] }\n"
                .formatted(name, port, other, otherPort);
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "0, 3", "3, 1"})
    @ResourceLock(THREE_NODES)
    void shouldCopyOnceOverALeafLink(int hubNodes, int edgeNodes) throws Exception {
        int port = LoopbackPorts.free(3);
        String urls = urls(port, Math.max(1, hubNodes));
        copyBothWays(
                start(hubNodes, "hub", index -> hub(port + index)), start(edgeNodes, "edge", index -> spoke(urls)));
    }

    @Test
    @ResourceLock(THREE_NODES)
    void shouldCopyOnceBetweenTwoClusters() throws Exception {
        int port = LoopbackPorts.free(4);
        copyBothWays(
                start(3, "hub", index -> gateway("hub", port + index, "edge", port + 3)),
                start(1, "edge", index -> gateway("edge", port + 3, "hub", port)));
    }

    @Test
    void shouldCopyOnceWithALeafNodeOfAnotherCluster() throws Exception {
        int port = LoopbackPorts.free(3);
        String urls = urls(port + 2, 1);
        closing(ReferenceServer.start(
                ReferenceServer.Version.LATEST,
                "far",
                "max_payload: 4MB\naccounts { SYS {} }\nsystem_account: SYS\n" + gateway("far", port + 1, "hub", port)
                        + hub(port + 2)));
        copyBothWays(
                start(1, "hub", index -> gateway("hub", port, "far", port + 1)),
                start(NATS_SERVER, "edge", index -> spoke(urls)));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldCopyOnceWithAClusterOfNatsServers(boolean isLeaf) throws Exception {
        int port = LoopbackPorts.free(7);
        String urls = urls(port + 6, 1);
        String accounts =
                "no_auth_user: app\nsystem_account: SYS\naccounts { SYS { %s }, APP { jetstream: enabled, users: [{ user: app, password: pw }], %s } }\n";
        // Over a gateway, a nats-server takes requests only in its system account.
        String importing = accounts.formatted(
                "exports: [{ service: '$JS.API.>' }]",
                "imports: [{ service: { account: SYS, subject: '$JS.API.>' }, to: '$JS.edge.API.>' }]");
        JetStreamServer hub = start(
                1, "hub", index -> isLeaf ? hub(port + 6) : importing + gateway("hub", port + 6, "edge", port + 3));
        List<JetStreamServer> edge = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String links =
                    "server_name: edge%d\ncluster { name: edge, listen: '127.0.0.1:%d', routes: ['nats://127.0.0.1:%d', 'nats://127.0.0.1:%d'] }\n"
                                    .formatted(i, port + i, port + (i + 1) % 3, port + (i + 2) % 3)
                            + (isLeaf
                                    ? spoke(urls)
                                    : accounts.formatted("", "") + gateway("edge", port + 3 + i, "hub", port + 6));
            edge.add(start(NATS_SERVER, "edge", index -> links));
        }
        Connection probe = closing(new JetStreamClient(edge.get(0))).library();
        eventually(() -> assertThat(probe.request(
                        "$JS.API.STREAM.CREATE.R",
                        JsonReply.quoted("{'name':'R','num_replicas':3}").getBytes(UTF_8),
                        Duration.ofSeconds(1)))
                .isNotNull()
                .matches(response -> !new String(response.getData(), UTF_8).contains("error")));
        namesConsumers = isLeaf;
        copyBothWays(hub, edge.get(0));
    }

    private void copyBothWays(JetStreamServer hub, JetStreamServer edge) throws Exception {
        createOrigins(hub, "hub");
        createOrigins(edge, "edge");
        createCopies(hub, "edge");
        createCopies(edge, "hub");
        publish(hub, edge);
        awaitCopies(hub, edge);

        proxies.forEach(TcpProxy::stall);
        publish(hub, edge);
        proxies.forEach(TcpProxy::cut);
        proxies.forEach(TcpProxy::heal);
        awaitCopies(hub, edge);

        publish(hub, edge);
        for (JetStreamServer side : List.of(hub, edge)) {
            if (side instanceof JetStreamServer.Nodes ours
                    && ours.cluster().nodes().size() > 1) {
                TestNode stopped = ours.cluster().stopLeader();
                ours.cluster().awaitLeader();
                ours.cluster().restart(stopped);
            }
        }
        publish(hub, edge);
        awaitCopies(hub, edge);
        try (JetStreamClient atHub = new JetStreamClient(hub);
                JetStreamClient atEdge = new JetStreamClient(edge)) {
            assertMirroredAndCleanedUp(atHub, atEdge);
            assertMirroredAndCleanedUp(atEdge, atHub);
        }
    }

    private static void assertMirroredAndCleanedUp(JetStreamClient origin, JetStreamClient copy) throws IOException {
        assertThat(Instant.parse(copy.api("STREAM.MSG.GET.M", "'seq':2000").text("/message/time")))
                .isEqualTo(Instant.parse(origin.getMessage(2000).text("/message/time")));
        origin.api("CONSUMER.NAMES.S").has("'total':0");
        origin.api("CONSUMER.NAMES.Q").has("'total':1");
        copy.api("STREAM.DELETE.T").succeeds();
        eventually(() -> origin.api("CONSUMER.NAMES.Q").has("'total':0"));
    }

    private void createOrigins(JetStreamServer server, String domain) throws IOException {
        try (JetStreamClient js = new JetStreamClient(server)) {
            js.createNamed("S", "'subjects':['" + domain + ".s']").succeeds();
            js.createNamed("Q", "'subjects':['" + domain + ".q'],'retention':'workqueue'")
                    .succeeds();
            if (!namesConsumers) {
                js.createNamed("I", "'subjects':['" + domain + ".i'],'retention':'workqueue'")
                        .succeeds();
                return;
            }
            js.createNamed("I", "'subjects':['" + domain + ".i'],'retention':'interest'")
                    .succeeds();
            js.api(
                            "CONSUMER.CREATE.I.C",
                            "'stream_name':'I','config':{'durable_name':'C','ack_policy':'flow_control','deliver_subject':'from."
                                    + domain + "'}")
                    .succeeds();
        }
    }

    /** Each direction of a gateway has its own connection. While only one is open, a request arrives and its reply is dropped. */
    private static void awaitDomain(JetStreamClient js, String domain) throws IOException, InterruptedException {
        Connection probe = js.library();
        eventually(() -> {
            Message reply = probe.request("$JS." + domain + ".API.INFO", null, Duration.ofSeconds(2));
            assertThat(reply).isNotNull();
            JsonReply.parse(new String(reply.getData(), UTF_8)).succeeds();
        });
    }

    private void createCopies(JetStreamServer server, String other) throws IOException, InterruptedException {
        String consumer = namesConsumers ? ",'consumer':{'name':'C','deliver_subject':'from." + other + "'}" : "";
        String external = "'external':{'api':'$JS." + other + ".API'}";
        try (JetStreamClient js = new JetStreamClient(server)) {
            awaitDomain(js, other);
            js.createNamed("M", "'mirror':{'name':'S'," + external + "}").succeeds();
            js.createNamed(
                            "T",
                            "'sources':[{'name':'S',%1$s},{'name':'Q','filter_subject':'*.q',%1$s},{'name':'I',%1$s%2$s}]"
                                    .formatted(external, consumer))
                    .succeeds();
        }
    }

    private void publish(JetStreamServer hub, JetStreamServer edge) throws IOException {
        published += ROUND;
        publish(hub, "hub");
        publish(edge, "edge");
    }

    private void publish(JetStreamServer server, String domain) throws IOException {
        try (JetStreamClient js = new JetStreamClient(server)) {
            for (String stream : List.of(".s", ".q", ".i")) {
                for (int i = 1; i < ROUND; i++) {
                    boolean isLarge = published == ROUND && i == 10 && stream.equals(".s");
                    js.send(domain + stream, null, "x".repeat(isLarge ? 2 << 20 : 800));
                }
                js.publish(domain + stream, "last").has("'seq':" + published);
            }
        }
    }

    private void awaitCopies(JetStreamServer... sides) throws IOException {
        for (JetStreamServer side : sides) {
            try (JetStreamClient js = new JetStreamClient(side)) {
                eventually(() -> js.api("STREAM.INFO.M").has("'state':{'messages':" + published + "}"));
                eventually(() -> js.api("STREAM.INFO.T").has("'state':{'messages':" + 3 * published + "}"));
                eventually(() -> js.api("STREAM.INFO.Q").has("'state':{'messages':0}"));
                eventually(() -> js.api("STREAM.INFO.I").has("'state':{'messages':0}"));
            }
        }
    }

    @Test
    void shouldSumTheCountersOfBothServersAlike() throws Exception {
        int port = LoopbackPorts.free(1);
        String urls = urls(port, 1);
        JetStreamClient hub = closing(new JetStreamClient(start(1, "hub", index -> hub(port))));
        JetStreamClient edge = closing(new JetStreamClient(start(NATS_SERVER, "edge", index -> spoke(urls))));
        eventually(() -> edge.request("$JS.hub.API.INFO", "").json().succeeds());
        hub.createNamed("S", "'subjects':['n.hub'],'allow_msg_counter':true").succeeds();
        edge.createNamed("S", "'subjects':['n.edge'],'allow_msg_counter':true").succeeds();
        String sources = "'sources':[{'name':'S',%1$s},{'name':'S','external':{'api':'%2$s'},%1$s}]";
        String transform = "'subject_transforms':[{'src':'n.*','dest':'sum'}]";
        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < 300; i++) { // more than one step
                hub.send("n.hub", null, "", "Nats-Incr: 3");
                edge.send("n.edge", null, "", "Nats-Incr: -1");
            }
            String state = "'state':{'messages':" + 600 * round + "}";
            for (JetStreamClient js : List.of(hub, edge)) {
                String api = js.equals(hub) ? "$JS.edge.API" : "$JS.hub.API";
                js.createNamed("T", "'allow_msg_counter':true,'allow_direct':true," + sources.formatted(transform, api))
                        .succeeds();
                eventually(() -> js.api("STREAM.INFO.T").has(state));
                JetStreamFrame sum = js.request("$JS.API.DIRECT.GET.T.sum", "");
                assertThat(sum.header("Nats-Counter-Sources"))
                        .contains(
                                JsonReply.quoted("'S':{'n."),
                                JsonReply.quoted("'S:" + SourceNames.hash(api) + "':{'n."));
                sum.json().has("'val':'" + 600 * round + "'");
            }
            proxies.forEach(TcpProxy::cut);
            proxies.forEach(TcpProxy::heal);
        }
    }

    @Test
    void shouldFollowAnOriginThatIsCreatedAgain() throws Exception {
        int port = LoopbackPorts.free(1);
        String urls = urls(port, 1);
        JetStreamClient hub = closing(new JetStreamClient(start(1, "hub", index -> hub(port))));
        JetStreamClient edge = closing(new JetStreamClient(start(NATS_SERVER, "edge", index -> spoke(urls))));
        eventually(() -> edge.request("$JS.hub.API.INFO", "").json().succeeds());
        hub.createNamed("T", "'sources':[{'name':'S','external':{'api':'$JS.edge.API'}}]")
                .succeeds();
        eventually(() -> assertThat(hub.api("STREAM.INFO.T").json().toString()).contains("10059"));
        edge.createNamed("T", "'sources':[{'name':'S','external':{'api':'$JS.hub.API'}}]")
                .succeeds();
        for (String state : List.of("'state':{'messages':2}", "'state':{'messages':4}")) {
            hub.createNamed("S", "'subjects':['h']").succeeds();
            edge.createNamed("S", "'subjects':['e']").succeeds();
            hub.store("h", "h");
            edge.store("e", "e");
            eventually(() -> hub.api("STREAM.INFO.T").has(state));
            eventually(() -> edge.api("STREAM.INFO.T").has(state));
            hub.api("STREAM.DELETE.S").succeeds();
            edge.api("STREAM.DELETE.S").succeeds();
        }
    }

    @ParameterizedTest
    @CsvSource({"0", "1"})
    void shouldCopyFromAnotherAccountThroughImports(int nodes) throws Exception {
        JetStreamServer server = start(nodes, "hub", index -> """
                no_auth_user: shop
                accounts {
                  SHOP {
                    jetstream: enabled, users: [{ user: shop, password: pw }]
                    exports: [{ service: "$JS.API.CONSUMER.>" }, { service: "$JS.FC.>" }, { stream: "to.lab.>" }]
                  }
                  LAB {
                    jetstream: enabled, users: [{ user: lab, password: pw }]
                    imports: [
                      { service: { account: SHOP, subject: "$JS.API.CONSUMER.>" }, to: "shop.CONSUMER.>" }
                      { service: { account: SHOP, subject: "$JS.FC.>" } }
                      { stream: { account: SHOP, subject: "to.lab.>" } }
                    ]
                  }
                }
                """);
        JetStreamClient shop = closing(new JetStreamClient(server));
        Connection lab = closing(Nats.connect(Options.builder()
                .server("nats://lab:pw@127.0.0.1:" + server.port())
                .connectionTimeout(Timeouts.TIMEOUT)
                .build()));
        shop.createStreamOfFive("'retention':'workqueue'");
        request(
                        lab,
                        "STREAM.CREATE.S",
                        "{'name':'S','mirror':{'name':'S','filter_subject':'s.a','opt_start_seq':2,'external':{'api':'shop','deliver':'to.lab'}}}")
                .succeeds();

        eventually(() -> request(lab, "STREAM.INFO.S", "")
                .has("'state':{'messages':2,'last_seq':5},'mirror':{'lag':0,'external':{'api':'shop'}}"));
        eventually(() -> shop.assertState("'messages':3,'first_seq':1"));
        shop.api("CONSUMER.INFO.S.JS_MIRROR_" + SourceNames.hash("S LAB hub"))
                .has("'config':{'ack_policy':'flow_control','sourcing':true}");

        request(lab, "STREAM.UPDATE.S", "{'name':'S','subjects':['s.>']}")
                .succeeds()
                .lacks("/mirror");
        assertThat(lab.jetStream().publish("s.a", new byte[1]).getSeqno()).isEqualTo(6);
        eventually(() -> shop.assertState("'consumer_count':0"));
    }

    private static JsonReply request(Connection client, String subject, String body) throws InterruptedException {
        return JsonReply.parse(new String(
                client.request(
                                JetStreamClient.API + subject,
                                JsonReply.quoted(body).getBytes(UTF_8),
                                Timeouts.TIMEOUT)
                        .getData(),
                UTF_8));
    }
}
