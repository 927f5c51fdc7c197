package io.stanchion.systemtests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an operator can do over HTTP at a cluster with real clients, whichever node is asked. */
@InSuite(Suite.OPERATIONS)
class HttpApiIT extends ClusterTestBase {

    /** A durable with a window of two that acknowledges nothing, and four messages for it. */
    private void stall(String channel, ConnectedTo connectedTo) throws Exception {
        StreamingConnection session = open(channel + "-worker", connectedTo);
        Received received = subscribe(
                session,
                channel,
                options().durableName("archive").manualAcks().maxInFlight(2).deliverAllAvailable());
        publish(session, channel, "1", "2", "3", "4");
        received.awaitCount(2);
    }

    private static String done(HttpResponse<String> answer) throws IOException {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body()).at("/paragraphs/0").asText();
    }

    private static String refusal(HttpResponse<String> answer, int status) throws IOException {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        return new ObjectMapper().readTree(answer.body()).path("error").asText();
    }

    @ParameterizedTest
    @EnumSource
    void shouldShowAndExplainAStuckConsumer(ConnectedTo connectedTo) throws Exception {
        String channel = "seen-" + connectedTo;
        stall(channel, connectedTo);
        TestNode asked = connectedTo.of(cluster());
        await().untilAsserted(() -> {
            JsonNode consumer = asked.page("/api/durables?explained=true&channel=" + channel)
                    .at("/consumers/0");
            assertThat(consumer.path("lag").asInt()).isEqualTo(4);
            assertThat(consumer.path("progress").asText()).isEqualTo("behind");
            assertThat(consumer.path("explanation").asText()).contains("holds 2 of 2 messages");
            assertThat(asked.page("/api/explain?channel=" + channel)
                            .at("/paragraphs/0")
                            .asText())
                    .contains("holds 2 of 2 messages");
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldPublishLookAndPurge(ConnectedTo connectedTo) throws Exception {
        String channel = "purged-" + connectedTo;
        TestNode asked = connectedTo.of(cluster());
        String texts = "{\"channel\": \"" + channel + "\", \"texts\": [\"1\", \"2\", \"3\"]}";
        assertThat(done(asked.post("/api/publish", texts))).isEqualTo("published 3 messages to channel " + channel);

        JsonNode last = asked.page("/api/peek?count=1&channel=" + channel).at("/messages/0");
        assertThat(last.path("sequence").asInt()).isEqualTo(3);
        assertThat(last.path("data").binaryValue()).asString().isEqualTo("3");
        assertThat(asked.page("/api/peek?channel=" + channel).path("messages")).hasSize(3);

        String all = "{\"channel\": \"" + channel + "\"}";
        assertThat(refusal(asked.post("/api/purge", all), 400)).startsWith("specify which messages to delete");
        assertThat(done(asked.post("/api/purge", "{\"all\": true, \"channel\": \"" + channel + "\"}")))
                .startsWith("deleted 3 messages");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeleteWhatIsInUseOnlyByForce(ConnectedTo connectedTo) throws Exception {
        String channel = "deleted-" + connectedTo;
        stall(channel, connectedTo);
        TestNode asked = connectedTo.of(cluster());
        String named = "\"channel\": \"" + channel + "\"";
        assertThat(refusal(asked.post("/api/delete-channel", "{" + named + "}"), 409))
                .startsWith(channel + "-worker uses channel " + channel);
        assertThat(refusal(asked.post("/api/delete-durable", "{" + named + ", \"name\": \"archiv\"}"), 404))
                .contains("did you mean \"archive\"?");
        assertThat(done(asked.post("/api/disconnect", "{\"client_id\": \"" + channel + "-worker\"}")))
                .startsWith("disconnected client");
        assertThat(done(asked.post("/api/delete-durable", "{" + named + ", \"name\": \"archive\"}")))
                .startsWith("deleted durable archive");
        assertThat(done(asked.post("/api/delete-channel", "{" + named + ", \"force\": true}")))
                .startsWith("deleted channel " + channel + " with 4 messages");
        assertThat(refusal(asked.post("/api/delete-channel", "{" + named + "}"), 404))
                .startsWith("there is no channel");
    }

    /** A follower applies entries some milliseconds after the leader, so several attempts meet that gap. */
    @Test
    void shouldSeeItsOwnChangesAtAFollower() throws Exception {
        TestNode leader = cluster().awaitLeader();
        TestNode follower = cluster().awaitFollower();
        for (int i = 0; i < 10; i++) {
            String channel = "{\"channel\": \"recent-" + i + "\"}";
            done(leader.post("/api/create-channel", channel));
            done(follower.post("/api/delete-channel", channel));
            assertThat(refusal(follower.post("/api/delete-channel", channel), 404))
                    .startsWith("there is no channel");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldMoveADurable(ConnectedTo connectedTo) throws Exception {
        String channel = "moved-" + connectedTo;
        stall(channel, connectedTo);
        TestNode asked = connectedTo.of(cluster());
        String named = "\"channel\": \"" + channel + "\", \"name\": \"archive\"";
        assertThat(refusal(asked.post("/api/move-durable", "{" + named + "}"), 400))
                .startsWith("specify one position for the durable");
        assertThat(done(asked.post("/api/move-durable", "{" + named + ", \"to_sequence\": 4}")))
                .endsWith("to message 4; it gets 1 stored message from there on");
        await().untilAsserted(() -> assertThat(asked.page("/api/durables?channel=" + channel)
                        .at("/consumers/0/lag")
                        .asInt())
                .isEqualTo(1));
    }

    @ParameterizedTest
    @EnumSource
    void shouldLimitAChannel(ConnectedTo connectedTo) throws Exception {
        String channel = "limited-" + connectedTo;
        stall(channel, connectedTo);
        TestNode asked = connectedTo.of(cluster());
        String named = "\"channel\": \"" + channel + "\"";
        assertThat(refusal(asked.post("/api/limit-channel", "{" + named + "}"), 400))
                .startsWith("specify the limits to set");
        assertThat(done(asked.post("/api/limit-channel", "{" + named + ", \"max_msgs\": 3}")))
                .endsWith("; deleted 1 message beyond the limits");
        JsonNode limits = asked.page("/api/channels?channel=" + channel).at("/channels/0/limits");
        assertThat(limits.path("max_msgs").asInt()).isEqualTo(3);
        assertThat(limits.at("/set_by_operator/0").asText()).isEqualTo("max_msgs");
        assertThat(asked.page("/api/channels").at("/channels/0").has("limits")).isFalse();
    }

    @Test
    void shouldTellHowEachNodeIsAndWhichCannotBeReached() {
        TestNode leader = cluster().awaitLeader();
        TestNode follower = cluster().awaitFollower();
        await().untilAsserted(() -> {
            JsonNode seen = follower.page("/api/cluster");
            assertThat(seen.path("leader").asText()).isEqualTo(leader.id());
            assertThat(seen.path("nodes")).hasSize(3).allSatisfy(node -> {
                assertThat(node.path("ready").asBoolean()).isTrue();
                assertThat(node.path("role").asText())
                        .isEqualTo(node.path("node_id").asText().equals(leader.id()) ? "Leader" : "Follower");
            });
        });
        follower.stopAbruptly();
        try {
            await().untilAsserted(() -> assertThat(leader.page("/api/cluster").path("nodes"))
                    .anySatisfy(node -> {
                        assertThat(node.path("node_id").asText()).isEqualTo(follower.id());
                        assertThat(node.path("reached").asBoolean()).isFalse();
                        assertThat(node.path("state").asText()).startsWith("cannot be reached");
                    }));
        } finally {
            follower.start();
        }
    }
}
