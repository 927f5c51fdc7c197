package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The advisories that involve several nodes or accounts. */
@InSuite(Suite.JETSTREAM)
class ClusterAdvisoriesIT {
    private static final String ADVISORY = "$JS.EVENT.ADVISORY.";
    private static final String CONFIG = """
            jetstream: enabled
            no_auth_user: app
            system_account: SYS
            accounts {
              SYS { users: [{user: sys, password: p}] }
              APP { jetstream: enabled, users: [{user: app, password: p}], exports: [{service: "$JS.API.>"}] }
              GUEST { users: [{user: guest, password: p}], imports: [{service: {account: APP, subject: "$JS.API.>"}, to: "app.>"}] }
            }
            """;

    private static RawNatsClient login(TestNode node, String user) throws IOException {
        RawNatsClient client = RawNatsClient.silent(node.clientPort());
        client.send(JsonReply.quoted("CONNECT {'verbose':false,'user':'" + user + "','pass':'p'}"));
        return client;
    }

    private static JetStreamInbox listen(RawNatsClient client, String event) throws IOException {
        JetStreamInbox inbox = new JetStreamInbox(client, ADVISORY + event, client.subscribe(ADVISORY + event));
        client.roundTrip();
        return inbox;
    }

    @Test
    void shouldReportImportedRequestsElectionsAFullDiskARemovalAndALostQuorum() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(CONFIG, 3)) {
            TestNode node = cluster.awaitFollower();
            List<TestNode> others = cluster.nodes().stream()
                    .filter(other -> !other.equals(node))
                    .toList();
            try (JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster), node.clientPort());
                    RawNatsClient system = login(node, "sys");
                    RawNatsClient guest = login(node, "guest")) {
                JetStreamInbox audits = js.subscribe(ADVISORY + "API");
                audits.drain();
                guest.publish("app.INFO", null, new byte[0]);
                audits.next()
                        .json()
                        .has("'subject':'$JS.API.INFO','client':{'acc':'GUEST'}")
                        .lacks("/client/user");

                JetStreamInbox elected = js.subscribe(ADVISORY + "CONSUMER.LEADER_ELECTED.S.C");
                js.createStream("'num_replicas':3");
                js.createConsumer();
                elected.next();
                JetStreamInbox ofDomain = listen(system, "DOMAIN.LEADER_ELECTED");
                JetStreamInbox ofStream = listen(system, "STREAM.LEADER_ELECTED.S");
                cluster.transfer(node);
                assertThat(ofDomain.next().json().texts("/replicas", "/name")).hasSize(2);
                ofStream.next().json().has("'account':'APP','stream':'S'");
                assertThat(elected.next().json().lacks("/account").text("/leader"))
                        .isNotEmpty();

                JetStreamInbox ofServers = listen(system, "SERVER.*");
                String removed = others.get(0).id();
                assertThat(CommandTree.create()
                                .execute(
                                        "cluster",
                                        "--peer",
                                        "127.0.0.1:" + node.peerPort(),
                                        "-c",
                                        node.file().toString(),
                                        "remove",
                                        removed,
                                        "--yes"))
                        .isZero();
                ofServers.next().json().has("'server_id':'" + removed + "'");

                JetStreamInbox lost = js.subscribe(ADVISORY + "*.QUORUM_LOST.>");
                others.get(1).stopAbruptly();
                node.setDiskFreeMin(1L << 60);
                assertThat(ofServers.next().subject()).endsWith("OUT_OF_STORAGE");
                lost.next().json().has("'stream':'S'").lacks("/consumer");
                lost.next().json().has("'stream':'S','consumer':'C'");
            }
        }
    }
}
