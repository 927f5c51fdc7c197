package io.stanchion.systemtests.operations;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Three nodes, and an operator who asks all of them through one. */
@InSuite(Suite.OPERATIONS)
class SystemAccountIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OPERATOR = """
            accounts { $SYS { users: [{ user: admin, password: pw }] } }
            """;

    private static Options.Builder to(TestNode node) {
        return new Options.Builder()
                .server("nats://127.0.0.1:" + node.clientPort())
                .connectionTimeout(TIMEOUT)
                .noReconnect();
    }

    private static JsonNode read(Message answer) throws IOException {
        return JSON.readTree(Objects.requireNonNull(answer, "no answer in time").getData());
    }

    @Test
    void shouldReachEachNodeThroughAnyOther() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(OPERATOR, 3);
                Connection operator = Nats.connect(
                        to(cluster.nodes().get(0)).userInfo("admin", "pw").build());
                Connection client = Nats.connect(to(cluster.nodes().get(1)).build())) {
            Subscription inbox = operator.subscribe(operator.createInbox());
            operator.publish("$SYS.REQ.SERVER.PING.VARZ", inbox.getSubject(), new byte[0]);
            Map<String, String> ids = new TreeMap<>();
            for (int i = 0; i < 3; i++) {
                JsonNode answer = read(inbox.nextMessage(TIMEOUT));
                ids.put(
                        answer.at("/server/name").asText(),
                        answer.at("/data/server_id").asText());
            }
            assertThat(ids).containsOnlyKeys("a", "b", "c");
            assertThat(ids).containsEntry("b", client.getServerInfo().getServerId());

            String kick = "{\"cid\": " + client.getServerInfo().getClientId() + "}";
            Message done = operator.request(
                    "$SYS.REQ.SERVER." + ids.get("b") + ".KICK", kick.getBytes(StandardCharsets.UTF_8), TIMEOUT);
            assertThat(read(done).has("error")).isFalse();
            await().until(() -> client.getStatus() == Connection.Status.CLOSED);
        }
    }
}
