package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.streaming.RedeliveryConformanceIT.WAIT_MILLIS;
import static io.stanchion.systemtests.streaming.RedeliveryConformanceIT.subscribe;
import static io.stanchion.systemtests.streaming.SessionConformanceIT.DUPLICATE;
import static io.stanchion.systemtests.streaming.SessionConformanceIT.connect;
import static io.stanchion.systemtests.streaming.SessionConformanceIT.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.nats.client.Connection;
import io.stanchion.proto.stan.ConnectResponse;
import io.stanchion.systemtests.fixture.CoreNatsServer;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.Topology;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What NATS Streaming must do soon, and not only eventually. */
@InSuite(Suite.RESOURCES)
class PromptAnswersIT extends ConformanceTestBase {
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEADER_LOST")
    void shouldRedeliverSoonAfterTheAckWait(Topology topology) throws Exception {
        String channel = unused();
        RawSession session = session(topology);
        session.publish(channel, "1");
        RawSubscription subscription = subscribe(session, channel, 1024);
        subscription.awaitNew("1");

        assertTimeout(Duration.ofMillis(3L * 4 * WAIT_MILLIS), () -> subscription.awaitRedelivered("1", "1", "1", "1"));
    }

    /** The losers must not have to wait for the verdict on the winner, which takes half a second. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEADER_LOST")
    @DisplayName("row 3: the others fail fast")
    void shouldRefuseASecondConnectAtOnceWhileTheFirstIsBeingChecked(Topology topology) throws Exception {
        RawStanClient stan = connection(topology);
        String name = unused();
        String heartbeats = stan.newInbox();
        BlockingQueue<RawMessage> asked = stan.nats().subscribe(heartbeats);
        stan.connect(RawStanClient.connectRequest(name, heartbeats).build());

        BlockingQueue<RawMessage> first = send(stan, name, "first");
        RawNatsClient.take(asked, "the duplicate check");
        assertThat(connect(stan, name, "second").getError()).isEqualTo(DUPLICATE);
        session(connection(topology), unused()); // another ID does not wait either
        assertThat(first).as("the first is still waiting").isEmpty();
        assertThat(ConnectResponse.parseFrom(
                                RawNatsClient.take(first, "a verdict").payload())
                        .getError())
                .isEmpty();
    }

    @Test
    void shouldReplaceADeadSessionAtAnExternalNatsServerWithinSeconds() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer();
                TestCluster single = TestCluster.start(1, List.of(nats.setting()))) {
            Connection through = nats.connect();
            nats.open(single.clusterId(), "mine", through);
            through.close();

            assertTimeout(Duration.ofSeconds(5), () -> nats.open(single.clusterId(), "mine"));
        }
    }
}
