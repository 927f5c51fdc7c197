package io.stanchion.systemtests.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.systemtests.fixture.Topology;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** For tests that speak the protocol message by message, on every {@link Topology}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(SharedEnvironments.class)
abstract class ConformanceTestBase {
    /** Lets {@link #millis} give ack waits in milliseconds. */
    static final String ACK_WAIT_MILLIS = "ack_wait_millis: true";

    private final List<String> settings;
    private final List<RawStanClient> clients = new ArrayList<>();
    private @Nullable ConformanceEnvironment world;
    private int lastName;

    ConformanceTestBase(String... streamingSettings) {
        settings = List.of(streamingSettings);
    }

    /** Nodes that other tests may have used: with as many channels as it takes, and ack waits below a second. */
    ConformanceTestBase() {
        this("store_limits { max_channels: 0 }", ACK_WAIT_MILLIS);
    }

    List<String> settings() {
        return settings;
    }

    void use(ConformanceEnvironment shared) {
        world = shared;
    }

    @AfterEach
    void closeClients() throws IOException {
        for (RawStanClient client : clients) {
            client.close();
        }
        clients.clear();
        world().mend();
    }

    ConformanceEnvironment world() {
        return Objects.requireNonNull(world);
    }

    /** A TCP connection on which the streaming protocol is spoken. */
    RawStanClient connection(Topology topology) throws IOException {
        RawStanClient client = new RawStanClient(
                world().gateway(topology).clientPort(), world().nodes(topology).clusterId());
        clients.add(client);
        return client;
    }

    /** A name that no other test uses: for client IDs and channels. */
    String unused() {
        return getClass().getSimpleName() + "-" + ++lastName;
    }

    /** A connection with a session that answers its heartbeats. */
    RawSession session(Topology topology) throws IOException {
        return session(connection(topology), unused());
    }

    static RawSession session(RawStanClient stan, String clientId) throws IOException {
        String heartbeats = stan.newInbox();
        stan.nats().answer(heartbeats);
        assertThat(stan.connect(RawStanClient.connectRequest(clientId, heartbeats)
                                .build())
                        .getError())
                .isEmpty();
        return new RawSession(stan, clientId);
    }

    /** Waits until the log has the acks of the only consumer of a channel. No redelivery of those messages begins afterwards. */
    void awaitRecorded(Topology topology, String channel, long lastSent, int pending) throws IOException {
        TestNode node = world().gateway(topology);
        await().untilAsserted(() -> {
            JsonNode page = node.page("/streaming/channelsz?subs=1&channel=" + channel);
            assertThat(page.findValues("last_sent").stream()
                            .mapToLong(JsonNode::asLong)
                            .max())
                    .hasValue(lastSent);
            assertThat(page.findValues("pending_count").stream()
                            .mapToInt(JsonNode::asInt)
                            .sum())
                    .isEqualTo(pending);
        });
    }

    /** An ack wait that is shorter than the protocol allows, for servers that were told to take it. */
    static int millis(int wait) {
        return -wait;
    }

    static PubMsg.Builder message(String channel, String text) {
        return PubMsg.newBuilder().setGuid("guid-" + text).setSubject(channel).setData(ByteString.copyFromUtf8(text));
    }
}
