package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** JetStream through any node of a cluster, and through its links. */
@InSuite(Suite.JETSTREAM)
@Execution(CONCURRENT)
class JetStreamClusterIT {
    private final List<AutoCloseable> resources = new ArrayList<>();

    private <T extends AutoCloseable> T closing(T resource) {
        resources.add(0, resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private JetStreamClient connect(TestCluster cluster, int port) throws IOException {
        return closing(new JetStreamClient(new JetStreamServer.Nodes(cluster), port));
    }

    @Test
    void shouldServeWithAnyMajorityAndNeverBeStaleThroughAnyNode() throws Exception {
        TestCluster cluster = closing(TestCluster.unstarted(
                index -> "jetstream { allow_step_down: true }\n", 3, List.of("bootstrap_without: [c]")));
        List<TestNode> nodes = cluster.nodes();
        cluster.startTogether(nodes.subList(0, 2));
        cluster.awaitReady();
        connect(cluster, nodes.get(0).clientPort()).createStream();
        cluster.restart(nodes.get(2));
        List<JetStreamClient> clients = new ArrayList<>();
        for (TestNode node : nodes) {
            clients.add(connect(cluster, node.clientPort()));
        }

        for (int i = 1; i <= 9; i++) {
            JetStreamClient creator = clients.get(i % 3);
            JetStreamClient other = clients.get(i / 3 % 3);
            creator.api("STREAM.CREATE.T" + i, "'name':'T" + i + "'").succeeds();
            other.store("T" + i, "s.a");
            creator.assertState("'last_seq':" + i);
        }

        String leader = clients.get(0).streamInfo().text("/cluster/leader");
        assertThat(clients.get(0).streamInfo().texts("/cluster/replicas", "/name"))
                .hasSize(2)
                .doesNotContain(leader);
        JetStreamClient.eventually(
                () -> clients.get(0).api("STREAM.LEADER.STEPDOWN.S").has("'success':true"));
        JetStreamClient.eventually(() ->
                assertThat(clients.get(0).streamInfo().text("/cluster/leader")).isNotEqualTo(leader));
    }

    @Test
    void shouldStepDownRepeatedlyUntilAnotherAccountHasAStream() throws Exception {
        TestCluster cluster = closing(TestCluster.startWith(TestCluster.LONG_LOGIN_TIMEOUT + """
                jetstream {}
                no_auth_user: a
                accounts {
                  A { jetstream: enabled, users: [{user: a, password: p}], imports: [{service: {account: B, subject: "$JS.API.>"}, to: "b.>"}] }
                  B { jetstream: enabled, exports: [{service: "$JS.API.>"}] }
                }
                """, 3));
        JetStreamClient js = connect(cluster, cluster.awaitFollower().clientPort());
        js.createStream();
        js.createConsumer();
        for (String request : List.of("STREAM.LEADER.STEPDOWN.S", "CONSUMER.LEADER.STEPDOWN.S.C")) {
            String leader = js.streamInfo().text("/cluster/leader");
            js.api(request).has("'success':true");
            JetStreamClient.eventually(
                    () -> assertThat(js.streamInfo().text("/cluster/leader")).isNotIn(leader, ""));
            js.store("s.a");
        }

        js.publish("b.STREAM.CREATE.T", JsonReply.quoted("{'name':'T'}")).succeeds();
        js.api("STREAM.LEADER.STEPDOWN.S").fails(400, 10003);
    }

    @Test
    void shouldKeepStreamsWhileJetStreamIsOff() throws Exception {
        TestCluster cluster = closing(TestCluster.startWith(JetStreamServer.ENABLED, 1));
        TestNode node = cluster.nodes().get(0);
        JetStreamClient before = connect(cluster, node.clientPort());
        before.createStreamOfFive("'max_age':" + JetStreamClient.nanos(3_600_000));
        before.createConsumer();
        before.ack(before.pull(1).next(), "+ACK");

        node.stop();
        node.start(); // without the settings of the cluster
        node.awaitReady();
        connect(cluster, node.clientPort()).request("s.a", "").hasStatus("503");

        node.stop();
        cluster.restart(node);
        JetStreamClient after = connect(cluster, node.clientPort());
        after.publish("s.a", "x").has("'seq':6");
        assertThat(after.pull(1).next().sequence()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(
            value = LinkKind.class,
            names = {"HUB", "SPOKE"})
    void shouldReachTheJetStreamOnEitherSideOfALeafLinkByItsDomain(LinkKind kind, @TempDir Path store)
            throws Exception {
        int serverPort = LoopbackPorts.free(1);
        List<Integer> ports = LinkedCluster.freePorts(3);
        LinkedCluster linked = closing(LinkedCluster.start(
                kind,
                ReferenceServer.Version.LATEST,
                kind.ofServer(serverPort, ports) + "jetstream { domain: far, store_dir: '" + store + "' }",
                index -> kind.ofNode(ports.get(index), serverPort) + "jetstream { domain: near }\n",
                3,
                List.of()));
        JetStreamClient near =
                connect(linked.cluster(), linked.cluster().awaitFollower().clientPort());
        JetStreamClient far = connect(linked.cluster(), linked.reference().port());

        useThroughLink(far, "near", "N");
        useThroughLink(near, "far", "F");

        assertThat(near.api("STREAM.NAMES").texts("/streams", "")).containsExactly("N");
        assertThat(far.api("STREAM.NAMES").texts("/streams", "")).containsExactly("F");
    }

    @Test
    void shouldServeAnotherClusterOnlyByTheDomain() throws Exception {
        LinkKind kind = LinkKind.SUPER_CLUSTER;
        int serverPort = LoopbackPorts.free(1);
        List<Integer> ports = LinkedCluster.freePorts(1);
        LinkedCluster linked = closing(LinkedCluster.start(
                kind,
                ReferenceServer.Version.LATEST,
                kind.ofServer(serverPort, ports),
                index -> kind.ofNode(ports.get(index), serverPort) + "jetstream { domain: near }\n",
                1,
                List.of()));
        JetStreamClient far = connect(linked.cluster(), linked.reference().port());

        useThroughLink(far, "near", "N");

        far.request(JetStreamClient.API + "STREAM.NAMES", "").hasStatus("503");
    }

    /** Each request is repeated while it has no responders, because interest takes a moment to cross the link. */
    private static void useThroughLink(JetStreamClient client, String domain, String name) throws IOException {
        String api = "$JS." + domain + ".API.";
        String consumer = "{'stream_name':'" + name + "','config':{'durable_name':'C','ack_policy':'explicit'}}";
        JetStreamClient.eventually(() -> client.request(api + "STREAM.CREATE." + name, "{'name':'" + name + "'}")
                .json()
                .succeeds());
        client.request(api + "CONSUMER.CREATE." + name + ".C", consumer).json().succeeds();
        JetStreamClient.eventually(() -> client.publish(name, "first").has("'seq':1,'domain':'" + domain + "'"));
        client.publish(name, "second").has("'seq':2");

        JetStreamFrame delivery = client.request(api + "CONSUMER.MSG.NEXT." + name + ".C", "1");
        assertThat(delivery.subject()).isEqualTo(name);
        client.ack(delivery, "+ACK");

        client.request(api + "CONSUMER.INFO." + name + ".C", "")
                .json()
                .has("'ack_floor':{'stream_seq':1},'num_pending':1");
    }
}
