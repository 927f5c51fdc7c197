package io.stanchion.systemtests.streaming;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nats.streaming.StreamingConnection;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.Received;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SessionIT extends ClusterTestBase {
    /** The old connection stands for a node that reads or submits its last publishes late. */
    @ParameterizedTest
    @EnumSource
    void shouldRefuseAPublishFromTheOldConnectionOnceTheNewOneHasPublished(ConnectedTo connectedTo) throws Exception {
        String name = "moved-" + connectedTo;
        PubMsg message = PubMsg.newBuilder()
                .setClientId(name)
                .setConnId(ByteString.copyFromUtf8("conn-" + name))
                .setGuid("guid")
                .setSubject(name)
                .build();
        try (RawStanClient old = newRawClient(connectedTo)) {
            assertThat(old.connect(name).getError()).isEmpty();
            assertThat(old.publish(name, message).getError()).isEmpty();

            // The nodes' views of the group's clock differ a little, so the new connection must be that much younger.
            await().untilAsserted(() -> {
                try (RawStanClient young = newRawClient(ConnectedTo.FOLLOWER)) {
                    assertThat(young.publish(name, message).getError()).isEmpty();
                }
                assertThat(old.publish(name, message).getError()).isEqualTo(StanErrors.OVERTAKEN);
            });
        }
    }

    private RawStanClient newRawClient(ConnectedTo connectedTo) throws IOException {
        return new RawStanClient(
                connectedTo.of(cluster()).clientPort(), cluster().clusterId());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseAClientIdThatIsInUse(ConnectedTo connectedTo) throws Exception {
        StreamingConnection session = open("mine-" + connectedTo, connectedTo);

        assertThatThrownBy(() -> open("mine-" + connectedTo, ConnectedTo.FOLLOWER))
                .isInstanceOf(IOException.class)
                .hasMessage("stan: clientID already registered");
        publish(session, "mine-" + connectedTo, "still works");
    }

    @ParameterizedTest
    @EnumSource
    void shouldReplaceASessionAtOnceWhenItsConnectionIsGone(ConnectedTo connectedTo) throws Exception {
        String name = "crashed-" + connectedTo;
        StreamingConnection crashed = open(name, connectedTo);
        Received before = subscribe(
                crashed, name, options().durableName("d").deliverAllAvailable().manualAcks());
        publish(crashed, name, "1");
        before.awaitTexts("1");
        before.all().get(0).ack();
        crashed.getNatsConnection().flush(TIMEOUT); // otherwise the ack may be lost with the connection
        crashed.getNatsConnection().close(); // no CloseRequest: the server learns of it from the socket

        StreamingConnection again = open(name, connectedTo);
        Received after = subscribe(again, name, options().durableName("d"));
        publish(again, name, "2");
        after.awaitTexts("2");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptTheClientIdAgainAfterAClose(ConnectedTo connectedTo) throws Exception {
        for (int i = 0; i < 5; i++) {
            open("again-" + connectedTo, connectedTo).close();
        }
    }

    @Test
    void shouldGetNoAnswerWhenTheClusterIdIsForeign() throws Exception {
        io.nats.streaming.Options options = new io.nats.streaming.Options.Builder()
                .natsConn(clients().nats("foreign", cluster().awaitLeader()))
                .connectWait(Duration.ofMillis(500))
                .build();
        assertThatThrownBy(() -> io.nats.streaming.NatsStreaming.connect("another-cluster", "foreign", options))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("connect request timeout");
    }

    @Test
    void shouldCarryCoreRequestsBetweenNodes() throws Exception {
        io.nats.client.Connection service =
                clients().nats("service", cluster().nodes().get(0));
        service.createDispatcher(request -> service.publish(request.getReplyTo(), request.getData()))
                .subscribe("echo");
        service.flush(TIMEOUT);
        io.nats.client.Connection asker =
                clients().nats("asker", cluster().nodes().get(1));

        await().untilAsserted(() -> assertThat(asker.request("echo", "hello".getBytes(UTF_8), Duration.ofSeconds(1)))
                .isNotNull()
                .satisfies(answer -> assertThat(answer.getData()).isEqualTo("hello".getBytes(UTF_8))));
    }
}
