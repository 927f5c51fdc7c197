package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Push consumers: binding, heartbeats, queue groups and flow control. */
class JetStreamPushIT {
    private static final String PUSH = "'deliver_subject':'d.1'";
    private static final String HEARTBEAT = "100 Idle Heartbeat";
    private static final String FLOW_REQUEST = "100 FlowControl Request";
    private static final String NO_REDELIVERY = "'ack_wait':" + nanos(3_600_000);

    @JetStreamCheck
    void shouldDeliverOnlyWhileSomebodyListens(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer(PUSH);
        js.consumerInfo().has("'delivered':{'consumer_seq':0},'num_pending':5").lacks("/push_bound");
        assertThat(js.subscribe("d.1").receives(1, 2, 3, 4, 5))
                .extracting(JetStreamFrame::subject)
                .containsExactly("s.a", "s.b", "s.a", "s.b", "s.a");
        js.consumerInfo().has("'push_bound':true");
    }

    @JetStreamCheck
    void shouldNotBeBoundByAWildcardOrAnotherQueueGroup(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox monitor = js.subscribe("d.>");
        js.subscribe("d.1", "others");
        js.createConsumer(PUSH, NO_REDELIVERY);
        js.consumerInfo().has("'delivered':{'consumer_seq':0},'num_pending':5").lacks("/push_bound");

        js.subscribe("d.1").receives(1, 2, 3, 4, 5);
        monitor.receives(1, 2, 3, 4, 5);
    }

    @JetStreamCheck
    void shouldKeepOrderAndCountersOfAFastSubscriberWithOnePendingMessage(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.store(Stream.generate(() -> "s.a").limit(115).toArray(String[]::new));
        js.createConsumer(PUSH, NO_REDELIVERY, "'max_ack_pending':1");
        JetStreamInbox inbox = js.subscribe("d.1");
        for (int sequence = 1; sequence < 120; sequence++) {
            JetStreamFrame delivery = inbox.next().isDelivery(sequence, 1);
            if (sequence == 60) {
                js.send(delivery.reply(), null, "-NAK");
                delivery = inbox.next().isDelivery(sequence, 2);
            } else if (sequence == 100) {
                js.consumerInfo().has("'delivered':{'consumer_seq':101,'stream_seq':100},'num_ack_pending':1");
            }
            js.send(delivery.reply(), null, "+ACK");
        }
        js.ack(inbox.next().isDelivery(120, 1), "+ACK"); // nats-server answers a query ahead of earlier acks
        js.assertAckFloor(121, 120);
    }

    @JetStreamCheck
    void shouldNotSendAFastSubscriberAMessageThatWasDeletedBeforeItsAck(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.store(Stream.generate(() -> "s.a").limit(45).toArray(String[]::new));
        js.createConsumer(PUSH, NO_REDELIVERY, "'max_ack_pending':1");
        JetStreamInbox inbox = js.subscribe("d.1");
        for (int sequence = 1; sequence < 40; sequence++) {
            js.send(inbox.next().reply(), null, "+ACK");
        }
        JetStreamFrame last = inbox.next().isDelivery(40, 1);
        js.deleteMessage(41).succeeds();
        js.send(last.reply(), null, "+ACK");
        inbox.receives(42);
    }

    @JetStreamCheck
    void shouldSendHeartbeatsWhileIdle(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox inbox = js.subscribe("d.1");
        js.createConsumer(PUSH, NO_REDELIVERY, "'idle_heartbeat':" + nanos(200));
        for (int sequence = 1; sequence <= 5; sequence++) {
            nextExceptHeartbeats(inbox).isDelivery(sequence, 1);
        }
        JetStreamFrame heartbeat = inbox.next()
                .hasStatus(HEARTBEAT)
                .hasHeader("Nats-Last-Consumer", 5)
                .hasHeader("Nats-Last-Stream", 5);
        assertThat(heartbeat.subject()).isEqualTo("d.1");
        assertThat(heartbeat.reply()).isEmpty();
    }

    /** On a busy machine a heartbeat can come before any message. */
    private static JetStreamFrame nextExceptHeartbeats(JetStreamInbox inbox) {
        return await().atMost(JetStreamClient.WAIT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(inbox::next, frame -> !frame.status().equals(HEARTBEAT));
    }

    @JetStreamCheck
    void shouldRedeliverToANewDeliverSubjectIfTheOldOneIsUnbound(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer(PUSH, NO_REDELIVERY);
        JetStreamInbox old = js.subscribe("d.1");
        js.ack(old.receives(1, 2, 3, 4, 5).get(1), "+ACK");
        js.putConsumer("C", "'ack_policy':'explicit','deliver_subject':'d.2'", NO_REDELIVERY)
                .fails(400, 10013);

        old.unsubscribe();
        eventually(() -> js.consumerInfo().succeeds().lacks("/push_bound"));
        JetStreamInbox moved = js.subscribe("d.2");
        js.createConsumer("'deliver_subject':'d.2'", NO_REDELIVERY);
        assertThat(moved.next(4)).extracting(JetStreamFrame::sequence).containsExactly(1L, 3L, 4L, 5L);
    }

    @JetStreamCheck
    void shouldGiveEachMessageToOneMemberOfTheDeliverGroup(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox plain = js.subscribe("d.1");
        js.createConsumer(PUSH, NO_REDELIVERY, "'deliver_group':'g'");
        js.consumerInfo().has("'delivered':{'consumer_seq':0}").lacks("/push_bound");
        assertThat(plain.drain()).isEmpty();
        plain.unsubscribe();

        JetStreamInbox first = js.subscribe("d.1", "g");
        JetStreamInbox second = js.subscribe("d.1", "g");
        int count = 40;
        for (int i = 5; i < count; i++) {
            js.send("s.a", null, "x");
        }
        await().atMost(JetStreamClient.WAIT)
                .until(() -> first.queue().size() + second.queue().size() >= count);
        assertThat(Stream.concat(first.queue().stream(), second.queue().stream())
                        .map(raw -> JetStreamFrame.of(raw).sequence()))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, count).boxed().toList());
    }

    @JetStreamCheck
    void shouldStopUntilAFlowControlRequestIsAnswered(JetStreamClient js) throws IOException {
        js.createStream();
        int count = 100;
        JetStreamInbox pubAcks = js.newInbox();
        for (int i = 0; i < count; i++) {
            js.send("s.a", pubAcks.subject(), "x".repeat(100_000));
        }
        pubAcks.next(count).forEach(pubAck -> pubAck.json().succeeds());
        JetStreamInbox inbox = js.subscribe("d.1");
        js.putConsumer("C", PUSH, "'flow_control':true,'idle_heartbeat':" + nanos(100))
                .succeeds();

        List<JetStreamFrame> unanswered = new ArrayList<>();
        await().atMost(JetStreamClient.WAIT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    unanswered.add(inbox.next());
                    return !unanswered
                            .get(unanswered.size() - 1)
                            .header("Nats-Consumer-Stalled")
                            .isEmpty();
                });
        String flowSubject =
                unanswered.get(unanswered.size() - 1).hasStatus(HEARTBEAT).header("Nats-Consumer-Stalled");
        assertThat(flowSubject).startsWith("$JS.FC.S.C.");
        assertThat(unanswered)
                .filteredOn(frame -> frame.status().equals(FLOW_REQUEST))
                .last()
                .extracting(JetStreamFrame::reply)
                .isEqualTo(flowSubject);
        assertThat(js.consumerInfo().number("/num_pending")).isPositive();

        js.send(flowSubject, null, "");
        long received =
                unanswered.stream().filter(frame -> frame.status().isEmpty()).count();
        while (received < count) {
            JetStreamFrame frame = nextExceptHeartbeats(inbox);
            if (frame.status().equals(FLOW_REQUEST)) {
                js.send(frame.reply(), null, "");
            } else {
                frame.isDelivery(++received, 1);
            }
        }
    }

    @JetStreamCheck
    void shouldReplaceThePayloadWithItsSizeForHeadersOnly(JetStreamClient js) throws IOException {
        js.createStream();
        js.publish("s.a", "four").succeeds();
        js.publish("s.a", "seven..", "Key: value").succeeds();
        js.createConsumer(PUSH, "'headers_only':true");
        JetStreamInbox inbox = js.subscribe("d.1");
        inbox.next().hasStatus("").hasHeader("Nats-Msg-Size", 4);
        inbox.next().hasStatus("").hasHeader("Nats-Msg-Size", 7).hasHeader("Key", "value");
    }
}
