package io.stanchion.systemtests.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.AuditLines;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.List;
import org.junit.jupiter.api.Test;

@InSuite(Suite.OPERATIONS)
class NodeRequestsIT {

    private static String ask(Connection nats, TestCluster cluster, String what, String nodeId)
            throws InterruptedException {
        Message answer =
                nats.request("_STAN.raft." + cluster.clusterId() + ".node." + what, nodeId.getBytes(UTF_8), TIMEOUT);
        return answer == null ? "nothing" : new String(answer.getData(), UTF_8);
    }

    @Test
    void shouldTakeANodeOutOfTheGroup() throws Exception {
        try (TestCluster cluster = TestCluster.start(3, List.of(), List.of("allow_add_remove_node: true"));
                StanClients clients = new StanClients(cluster)) {
            TestNode leader = cluster.awaitLeader();
            TestNode follower = cluster.awaitFollower();
            Connection nats = clients.nats("operator", leader);

            assertThat(ask(nats, cluster, "remove", "")).isEqualTo("-ERR removing node \"\": invalid node ID");
            assertThat(ask(nats, cluster, "add", "")).isEqualTo("-ERR adding node \"\": invalid node ID");
            assertThat(ask(nats, cluster, "add", "x"))
                    .isEqualTo("-ERR adding node \"x\": node x is not among the peers");
            assertThat(ask(nats, cluster, "remove", "x"))
                    .startsWith("-ERR removing node \"x\": node x is not a member; the members are ");
            try (AuditLines audit = new AuditLines()) {
                for (String forged : List.of("x\" is done", "x".repeat(256))) {
                    assertThat(ask(nats, cluster, "remove", forged))
                            .isEqualTo("-ERR removing node \"\": invalid node ID");
                }
                assertThat(audit.lines())
                        .contains("AUDIT: a client over NATS: removing node \"\" was refused: invalid node ID")
                        .noneMatch(line -> line.contains("node \"x"));
            }
            assertThat(ask(nats, cluster, "add", follower.id())).isEqualTo("+OK");
            try (AuditLines audit = new AuditLines()) {
                assertThat(ask(nats, cluster, "remove", follower.id())).isEqualTo("+OK");
                assertThat(audit.lines())
                        .contains("AUDIT: a client over NATS (127.0.0.1): asked to remove node " + follower.id()
                                + ": node " + follower.id() + " is no member any more");
            }
            await().until(follower::isRemoved);
        }
    }

    @Test
    void shouldTakeTheLeaderOutOfTheGroupOnlyForAUserWithAnExplicitPermission() throws Exception {
        String users = """
                authorization {
                  timeout: %d
                  users: [
                    { user: alice, password: pw, permissions { publish: [">", "_STAN.raft.>"] } }
                    { user: bob, password: pw }
                    { user: carol, password: pw, permissions { publish: "_STAN.>" } }
                  ]
                }
                """.formatted(TIMEOUT.toSeconds());
        try (AuditLines audit = new AuditLines();
                TestCluster cluster = TestCluster.start(3, users, List.of(), List.of("allow_add_remove_node: true"));
                StanClients clients = new StanClients(cluster, "alice")) {
            TestNode leader = cluster.awaitLeader();
            TestNode follower = cluster.awaitFollower();
            await().untilAsserted(() -> assertThat(audit.lines())
                    .anyMatch(
                            line -> line.startsWith("AUDIT: node " + leader.id() + ": was elected leader for term ")));
            for (String user : List.of("bob", "carol")) {
                try (StanClients ordinary = new StanClients(cluster, user)) {
                    assertThat(ask(ordinary.nats(user, leader), cluster, "remove", follower.id()))
                            .contains("-ERR", "must name _STAN.raft.>");
                }
            }
            Connection nats = clients.nats("operator", follower);

            String inbox = "_STAN.raft." + cluster.clusterId() + ".node.remove";
            nats.publish("_STAN.close." + cluster.clusterId(), inbox, "malformed".getBytes(UTF_8));
            assertThat(ask(nats, cluster, "add", "x")).startsWith("-ERR");
            assertThat(audit.lines())
                    .as("a response of the streaming service is no request")
                    .noneMatch(line -> line.contains("removing"));
            assertThat(audit.lines()).anyMatch(line -> line.startsWith("AUDIT: alice over NATS: adding node"));

            assertThat(ask(nats, cluster, "remove", leader.id())).isEqualTo("+OK");

            assertThat(audit.lines())
                    .anyMatch(line -> line.startsWith("AUDIT: alice over NATS (127.0.0.1): asked to remove node"));
            await().until(leader::isRemoved);
            assertThat(leader.isLeader()).isFalse();
            assertThat(follower.isRemoved()).isFalse();
        }
    }
}
