package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.earliestNanos;
import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static io.stanchion.systemtests.jetstream.JetStreamAcksIT.deliverFive;
import static io.stanchion.systemtests.jetstream.JetStreamAcksIT.storeOne;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;

/** The checks of JetStream that hold only if the server's timers are on time. */
@InSuite(Suite.JETSTREAM)
class JetStreamTimersIT {
    @JetStreamCheck
    void shouldNotRedeliverWhileWorkIsInProgress(JetStreamClient js) throws IOException {
        storeOne(js, "'ack_wait':" + nanos(1500));
        JetStreamFrame delivery = js.pull(1).next();
        for (int i = 0; i < 12; i++) {
            js.pull(1, "'expires':" + nanos(200)).next().hasStatus("408 Request Timeout");
            js.ack(delivery, "+WPI");
        }
        js.pull(1).next().isDelivery(1, 2);
    }

    @JetStreamCheck
    void shouldRedeliverInOrderAlthoughMaxAckPendingIsReached(JetStreamClient js) throws IOException {
        deliverFive(js, "'max_ack_pending':5,'ack_wait':" + nanos(1000));
        js.store("s.a", "s.b");
        JetStreamInbox inbox = js.pull(5);
        for (int sequence = 1; sequence <= 5; sequence++) {
            inbox.next().isDelivery(sequence, 2);
        }
        js.consumerInfo().has("'num_redelivered':5,'num_pending':2");
    }

    @JetStreamCheck
    void shouldRemoveAMessageSoonAfterMaxAge(JetStreamClient js) throws IOException {
        js.createStream("'max_age':" + nanos(1000));
        long start = System.nanoTime();
        js.store("s.a");
        eventually(() -> js.assertState("'messages':0,'first_seq':2"));
        assertThat(System.nanoTime() - start).isBetween(earliestNanos(1000), nanos(3000));
    }

    @JetStreamCheck
    void shouldSendHeartbeatsUntilARequestExpires(JetStreamClient js) throws IOException {
        js.createStream();
        js.createConsumer();
        long start = System.nanoTime();
        JetStreamInbox inbox = js.pull(1, "'idle_heartbeat':" + nanos(600), "'expires':" + nanos(2100));
        for (int i = 1; i <= 3; i++) {
            inbox.next()
                    .hasStatus("100 Idle Heartbeat")
                    .hasHeader("Nats-Last-Consumer", 0)
                    .hasHeader("Nats-Last-Stream", 0);
            assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(earliestNanos(600L * i));
        }
        inbox.next().hasStatus("408 Request Timeout");
        assertThat(System.nanoTime() - start).isBetween(earliestNanos(2100), nanos(3100));
    }

    @JetStreamCheck
    void shouldDeleteAnEphemeralSoonAfterItsListenerHasLeft(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox inbox = js.subscribe("d.1");
        js.api("CONSUMER.CREATE.S.C", "'stream_name':'S','config':{'deliver_subject':'d.1'}")
                .succeeds();
        inbox.receives(1, 2, 3, 4, 5);
        long start = System.nanoTime();
        inbox.unsubscribe();
        await().atMost(JetStreamClient.WAIT)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> js.consumerInfo().fails(404, 10014));
        assertThat(System.nanoTime() - start).isBetween(earliestNanos(5000), nanos(8000));
    }
}
