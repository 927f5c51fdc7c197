package io.stanchion.systemtests.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.Received;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RedeliveryIT extends ClusterTestBase {
    @ParameterizedTest
    @EnumSource
    void shouldRedeliverOnlyWhatIsNotAcknowledgedWhenTheAckWaitExpires(ConnectedTo connectedTo) throws Exception {
        String channel = "expire-" + connectedTo;
        StreamingConnection session = open("expire-" + connectedTo, connectedTo);
        publish(session, channel, "1", "2", "3");
        long before = System.nanoTime();
        Received received = subscribe(
                session,
                channel,
                options().manualAcks().ackWait(Duration.ofSeconds(1)).deliverAllAvailable());
        received.awaitCount(3);
        received.all().get(0).ack();
        received.all().get(2).ack();

        received.awaitCount(4);
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofMillis(900));
        // A message that comes twice in a row is the only one that is pending.
        await().untilAsserted(() ->
                assertThat(received.texts()).startsWith("1", "2", "3").endsWith("2", "2"));
        assertThat(received.all().stream().skip(3)).allMatch(Message::isRedelivered);

        received.all().get(1).ack();
        publish(session, channel, "4");
        await().untilAsserted(() -> assertThat(received.texts()).endsWith("4", "4"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldStopAtMaxInFlightUntilSomethingIsAcknowledged(ConnectedTo connectedTo) throws Exception {
        String channel = "window-" + connectedTo;
        StreamingConnection session = open("window-" + connectedTo, connectedTo);
        Received received = subscribe(
                session, channel, options().manualAcks().maxInFlight(3).deliverAllAvailable());
        Received witness = subscribe(session, channel, options().deliverAllAvailable());
        publish(session, channel, "1", "2", "3", "4", "5");

        // The witness has seen all five on the same connection, so the other would have seen a fourth by now.
        witness.awaitTexts("1", "2", "3", "4", "5");
        received.awaitCount(3);
        assertThat(received.texts()).containsExactly("1", "2", "3");
        received.all().get(0).ack();
        received.awaitTexts("1", "2", "3", "4");
        List<Message> seen = received.all();
        seen.get(1).ack();
        received.awaitTexts("1", "2", "3", "4", "5");
        assertThat(received.all()).noneMatch(Message::isRedelivered);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRedeliverToAnotherMemberWhenOneDoesNotAcknowledge(ConnectedTo connectedTo) throws Exception {
        String channel = "other-" + connectedTo;
        StreamingConnection session = open("other-" + connectedTo, connectedTo);
        Received silent = new Received();
        session.subscribe(
                channel,
                "g",
                silent,
                options()
                        .manualAcks()
                        .maxInFlight(1)
                        .ackWait(Duration.ofSeconds(1))
                        .deliverAllAvailable()
                        .build());
        publish(session, channel, "1");
        silent.awaitCount(1);
        Received eager = new Received();
        session.subscribe(channel, "g", eager, options().build());

        await().until(() -> eager.texts().contains("1"));
        assertThat(eager.all()).allMatch(Message::isRedelivered);
    }
}
