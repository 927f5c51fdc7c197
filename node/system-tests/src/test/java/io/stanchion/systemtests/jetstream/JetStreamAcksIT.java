package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.earliestNanos;
import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import java.io.IOException;
import java.util.List;

/** The kinds of acknowledgements, ack policies, and redelivery. */
class JetStreamAcksIT {
    private static final String ADVISORY = "$JS.EVENT.ADVISORY.CONSUMER.";

    /** Returns the five deliveries of a new consumer, none of them acknowledged. */
    static List<JetStreamFrame> deliverFive(JetStreamClient js, String... fields) throws IOException {
        js.createStreamOfFive();
        js.createConsumer(fields);
        return js.pull(5).receives(1, 2, 3, 4, 5);
    }

    static void storeOne(JetStreamClient js, String... consumerFields) throws IOException {
        js.createStream();
        js.store("s.a");
        js.createConsumer(consumerFields);
    }

    @JetStreamCheck
    void shouldRaiseTheAckFloorWhenTheLowestMessageIsAcknowledged(JetStreamClient js) throws IOException {
        List<JetStreamFrame> deliveries = deliverFive(js);
        js.ack(deliveries.get(1), "+ACK");
        js.assertAckFloor(0, 0);
        js.ack(deliveries.get(0), "");
        js.assertAckFloor(2, 2);
    }

    @JetStreamCheck
    void shouldIgnoreRepeatedUnknownAndEarlyAcks(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        List<JetStreamFrame> deliveries = js.pull(2).receives(1, 2);
        JetStreamInbox early = js.ask(deliveries.get(0).reply().replace(".C.1.1.1.", ".C.1.4.4."), "+ACK");
        js.ack(deliveries.get(0), "+ACK");
        js.ack(deliveries.get(0), "+ACK");
        js.ack(deliveries.get(1), "zz");
        js.consumerInfo().has("'num_ack_pending':1,'num_pending':3");
        js.assertAckFloor(1, 1);
        assertThat(early.drain()).isEmpty();
        js.pull(3).receives(3, 4, 5);
    }

    @JetStreamCheck
    void shouldRedeliverAfterANakAndItsDelay(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer("'ack_wait':" + nanos(3_600_000));
        js.ack(js.pull(1).next(), "-NAK");
        JetStreamFrame again = js.pull(1).next().isDelivery(1, 2);
        assertThat(again.reply()).startsWith("$JS.ACK.S.C.2.1.2.");
        js.consumerInfo().has("'num_redelivered':1");
        js.pull(4).receives(2, 3, 4, 5);

        long start = System.nanoTime();
        js.ack(again, "-NAK {'delay':" + nanos(300) + "}");
        js.pull(1).next().isDelivery(1, 3);
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(earliestNanos(300));
    }

    @JetStreamCheck
    void shouldRedeliverAfterTheAckWait(JetStreamClient js) throws IOException {
        storeOne(js, "'ack_wait':" + nanos(300));
        long start = System.nanoTime();
        JetStreamInbox inbox = js.pull(2);
        inbox.receives(1);
        inbox.next().isDelivery(1, 2);
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(earliestNanos(300));
    }

    @JetStreamCheck
    void shouldFinishATerminatedMessageWithAnAdvisory(JetStreamClient js) throws IOException {
        JetStreamInbox advisories = js.subscribe(ADVISORY + "MSG_TERMINATED.S.C");
        JetStreamFrame first = deliverFive(js).get(0);
        js.ack(first, "+TERM unreadable");
        advisories.next().json().has("""
                'type':'io.nats.jetstream.advisory.v1.terminated','stream':'S','consumer':'C',
                'stream_seq':1,'consumer_seq':1,'deliveries':1,'reason':'unreadable'""");
        js.assertAckFloor(1, 1);
        js.ack(first, "-NAK");
        js.assertNothingToPull(js.newInbox());
    }

    @JetStreamCheck
    void shouldAcknowledgeAndPullInOneRequest(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        js.ask(js.pull(1).next().reply(), "+NXT 2").receives(2, 3);
        eventually(() -> js.assertAckFloor(1, 1));
        js.consumerInfo().has("'num_pending':2");
    }

    @JetStreamCheck
    void shouldWaitForEachBackoffValueInTurn(JetStreamClient js) throws IOException {
        storeOne(js, "'backoff':[" + nanos(200) + "," + nanos(600) + "]");
        long start = System.nanoTime();
        JetStreamInbox inbox = js.pull(3);
        inbox.receives(1);
        inbox.next().isDelivery(1, 2);
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(earliestNanos(200));
        inbox.next().isDelivery(1, 3);
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(earliestNanos(800));
    }

    @JetStreamCheck
    void shouldGiveUpAfterMaxDeliverWithAnAdvisory(JetStreamClient js) throws IOException {
        storeOne(js, "'max_deliver':2,'ack_wait':" + nanos(100));
        JetStreamInbox advisories = js.subscribe(ADVISORY + "MAX_DELIVERIES.S.C");
        JetStreamInbox inbox = js.pull(3);
        inbox.receives(1);
        inbox.next().isDelivery(1, 2);
        advisories
                .next()
                .json()
                .has(
                        "'type':'io.nats.jetstream.advisory.v1.max_deliver','stream':'S','consumer':'C','stream_seq':1,'deliveries':2");
        eventually(() -> js.consumerInfo().has("'num_ack_pending':0"));
        js.getMessage(1).succeeds();
        js.store("s.a");
        inbox.receives(2);
    }

    @JetStreamCheck
    void shouldFinishAllEarlierMessagesWithAckAll(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.putConsumer("C", "'ack_policy':'all'").succeeds();
        js.ack(js.pull(5).receives(1, 2, 3, 4, 5).get(2), "+ACK");
        js.assertAckFloor(3, 3);
        js.consumerInfo().has("'num_ack_pending':2");
    }

    @JetStreamCheck
    void shouldFinishMessagesOnDeliveryWithAckNone(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.putConsumer("C", "'ack_policy':'none'").succeeds();
        JetStreamFrame first = js.pull(2).receives(1, 2).get(0);
        js.assertAckFloor(2, 2);
        js.consumerInfo().has("'num_ack_pending':0");
        js.request(first.reply(), "+ACK").hasStatus("503");
    }

    @JetStreamCheck
    void shouldForgetDeletedAndPurgedMessages(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        js.pull(2).receives(1, 2);
        js.deleteMessage(2).succeeds();
        eventually(() -> js.consumerInfo().has("'num_ack_pending':1,'num_pending':3"));
        js.deleteMessage(4).succeeds();
        eventually(() -> js.consumerInfo().has("'num_ack_pending':1,'num_pending':2"));
        js.api("STREAM.PURGE.S").succeeds();
        eventually(() -> js.consumerInfo().has("'num_ack_pending':0,'num_pending':0"));
        js.assertAckFloor(2, 5);
        js.store("s.a");
        js.pull(1).receives(6);
    }
}
