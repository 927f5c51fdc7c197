package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Pull requests and their statuses. */
class JetStreamPullIT {
    private static final String PENDING_MESSAGES = "Nats-Pending-Messages";
    private static final String PENDING_BYTES = "Nats-Pending-Bytes";
    private static final String NO_WAIT = "'no_wait':true";
    private static final String IN_AN_HOUR = "'expires':" + nanos(3_600_000);

    private static void awaitWaiting(JetStreamClient js, int requests) {
        eventually(() -> js.consumerInfo().has("'num_waiting':" + requests));
    }

    @JetStreamCheck
    void shouldDeliverUnderTheStoredSubjectWithAnAckSubject(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        long stored = Duration.between(
                        Instant.EPOCH, Instant.parse(js.getMessage(1).text("/message/time")))
                .toNanos();
        JetStreamInbox inbox = js.ask(JetStreamClient.NEXT, "");
        assertThat(inbox.next()).isEqualTo(new JetStreamFrame("s.a", "$JS.ACK.S.C.1.1.1." + stored + ".4", "", "0"));
        List<JetStreamFrame> two = js.ask(JetStreamClient.NEXT, "2").receives(2, 3);
        assertThat(two.get(0).reply()).startsWith("$JS.ACK.S.C.1.2.2.").endsWith(".3");
        assertThat(two.get(1).reply()).startsWith("$JS.ACK.S.C.1.3.3.").endsWith(".2");
        js.consumerInfo().has("'num_pending':2,'num_waiting':0");
    }

    /** On a busy machine a request can expire before it has all five messages, so the test asks again. */
    @JetStreamCheck
    void shouldTellWhatAnExpiredRequestHasNotUsed(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer("'ack_wait':" + nanos(3_600_000));
        List<Long> sequences = new ArrayList<>();
        eventually(() -> {
            int before = sequences.size();
            JetStreamInbox inbox = js.pull(10, "'expires':" + nanos(300));
            JetStreamFrame frame = inbox.next();
            for (; frame.status().isEmpty(); frame = inbox.next()) {
                sequences.add(frame.sequence());
            }
            frame.hasStatus("408 Request Timeout")
                    .hasHeader(PENDING_MESSAGES, 10 - (sequences.size() - before))
                    .hasHeader(PENDING_BYTES, 0);
            assertThat(sequences).containsExactly(1L, 2L, 3L, 4L, 5L);
        });
    }

    @JetStreamCheck
    void shouldEndAFulfilledRequestWithoutAStatus(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        JetStreamInbox inbox = js.pull(5, IN_AN_HOUR);
        inbox.receives(1, 2, 3, 4, 5);
        js.assertNothingToPull(inbox);
    }

    @JetStreamCheck
    void shouldEndANoWaitRequestWhenNothingIsLeft(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        JetStreamInbox inbox = js.pull(10, NO_WAIT);
        inbox.receives(1, 2, 3, 4, 5);
        inbox.next().hasStatus("404 No Messages");
        js.pull(10, NO_WAIT).next().hasStatus("404 No Messages");

        JetStreamInbox waiting = js.pull(10, NO_WAIT, IN_AN_HOUR);
        awaitWaiting(js, 1);
        js.store("s.a");
        waiting.receives(6);
    }

    @JetStreamCheck
    void shouldSendHeartbeatsOnlyToARequestThatExpires(JetStreamClient js) throws IOException {
        js.createStream();
        js.createConsumer();
        String heartbeat = "'idle_heartbeat':" + nanos(100);
        js.pull(1, heartbeat).next().hasStatus("400 Bad Request - heartbeat value too large");
        js.pull(1, heartbeat, IN_AN_HOUR).next().hasStatus("100 Idle Heartbeat");
    }

    @JetStreamCheck
    void shouldDeliverNoMoreThanMaxBytes(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        int size = js.pull(1).next().size();

        JetStreamInbox exact = js.pull(10, "'max_bytes':" + size);
        exact.receives(2);
        JetStreamInbox two = js.pull(10, "'max_bytes':" + (2 * size + 1));
        two.receives(3, 4);
        two.next()
                .hasStatus("409 Message Size Exceeds MaxBytes")
                .hasHeader(PENDING_MESSAGES, 8)
                .hasHeader(PENDING_BYTES, 1);
        JetStreamInbox one = js.pull(1, "'max_bytes':1000");
        one.receives(5);
        one.next()
                .hasStatus("409 Batch Completed")
                .hasHeader(PENDING_MESSAGES, 0)
                .hasHeader(PENDING_BYTES, 1000 - size);
        js.assertNothingToPull(exact);
    }

    @JetStreamCheck
    void shouldRefuseARequestAboveTheLimitsOfTheConsumer(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer("'max_batch':2,'max_expires':" + nanos(1000));
        js.pull(3).next().hasStatus("409 Exceeded MaxRequestBatch of 2");
        js.pull(1, "'expires':" + nanos(2000)).next().hasStatus("409 Exceeded MaxRequestExpires of 1s");
    }

    @JetStreamCheck
    void shouldRefuseMoreThanMaxWaitingRequests(JetStreamClient js) throws IOException {
        js.createStream();
        js.createConsumer("'max_waiting':1");
        JetStreamInbox first = js.pull(1);
        JetStreamInbox withHeartbeat = js.pull(1, IN_AN_HOUR, "'idle_heartbeat':" + nanos(100));
        js.pull(1).next().hasStatus("409 Exceeded MaxWaiting");
        js.store("s.a");
        first.receives(1);
        js.assertNothingToPull(withHeartbeat);
    }

    @JetStreamCheck
    void shouldServeWaitingRequestsInTurn(JetStreamClient js) throws IOException {
        js.createStream();
        js.createConsumer();
        JetStreamInbox first = js.pull(2);
        JetStreamInbox second = js.pull(2);
        awaitWaiting(js, 2);
        js.store("s.a", "s.a", "s.a", "s.a");
        first.receives(1, 3);
        second.receives(2, 4);
    }

    @JetStreamCheck
    void shouldDropARequestWhoseInboxIsGone(JetStreamClient js) throws IOException {
        js.createStream();
        js.createConsumer();
        JetStreamInbox gone = js.pull(1);
        awaitWaiting(js, 1);
        gone.unsubscribe();
        js.consumerInfo().succeeds(); // follows the UNSUB to the leader
        js.store("s.a");
        awaitWaiting(js, 0);
        js.consumerInfo().has("'num_ack_pending':0,'num_pending':1,'delivered':{'consumer_seq':0}");
        js.pull(1).receives(1);
    }

    @JetStreamCheck
    void shouldEndRequestsToDeletedAndPushConsumers(JetStreamClient js) throws IOException {
        js.createStream();
        js.createConsumer();
        JetStreamInbox inbox = js.pull(1);
        awaitWaiting(js, 1);
        js.api("CONSUMER.DELETE.S.C").succeeds();
        inbox.next().hasStatus("409 Consumer Deleted");
        js.createConsumer("'deliver_subject':'d.1'");
        js.pull(1).next().hasStatus("409 Consumer is push based");
    }

    @JetStreamCheck
    void shouldContinueARequestWhenAnAckMakesRoom(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer("'max_ack_pending':2");
        JetStreamInbox inbox = js.pull(4);
        JetStreamFrame first = inbox.receives(1, 2).get(0);
        js.consumerInfo().has("'num_ack_pending':2,'num_pending':3,'num_waiting':1");
        js.send(first.reply(), null, "");
        inbox.receives(3);
        js.consumerInfo().has("'num_ack_pending':2,'num_pending':2,'num_waiting':1");
    }

    @JetStreamCheck
    void shouldReportWhatHasBeenDelivered(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        js.pull(2).receives(1, 2);
        js.consumerInfo().has("'delivered':{'consumer_seq':2,'stream_seq':2},'num_ack_pending':2,'num_pending':3");
        js.assertAckFloor(0, 0);
    }
}
