package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;

/** Pauses, priority groups, order per key, resets, pedantic requests and overlapping filters. */
@InSuite(Suite.JETSTREAM)
class JetStreamControlIT {
    private static final String GROUP = "'group':'g'";

    private static String policy(String name) {
        return "'priority_groups':['g'],'priority_policy':'" + name + "'";
    }

    @JetStreamCheck
    void shouldPauseAndResume(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        JetStreamInbox events = js.subscribe("$JS.EVENT.ADVISORY.CONSUMER.PAUSE.S.C");
        String until = "'pause_until':'2100-01-01T00:00:00Z'";
        assertThat(js.api("CONSUMER.PAUSE.S.C", until)
                        .has("'paused':true," + until)
                        .number("/pause_remaining"))
                .isPositive();
        events.next().json().has("'paused':true," + until);
        js.createConsumer("'description':'x'").has("'paused':true,'config':{" + until + "}");
        js.assertNothingToPull(js.newInbox());
        JetStreamInbox waiting = js.pull(1);
        js.api("CONSUMER.PAUSE.S.C").has("'paused':false,'pause_until':'" + JetStreamClient.ZERO_TIME + "'");
        waiting.receives(1);
        JetStreamClient.eventually(() -> events.next().json().has("'paused':false"));
        js.consumerInfo().lacks("/paused").lacks("/config/pause_until");
        js.api("CONSUMER.PAUSE.S.D").fails(404, 10014);
    }

    private static String orderKey(String value) {
        return "'metadata':{'stanchion.order_key':'" + value + "'}";
    }

    @JetStreamCheck(differs = Difference.CONSUMER_EXTENSIONS)
    void shouldPullOneMessageOfEachKey(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.putConsumer("C", "'ack_policy':'all'", orderKey("2")).fails(500, 10012);
        js.putConsumer("C", "'ack_policy':'explicit'", orderKey("0")).fails(500, 10012);
        js.createConsumer(orderKey("2"));
        JetStreamFrame second = js.pull(2).receives(1, 2).get(1);
        js.assertNothingToPull(js.newInbox());
        js.consumerInfo().has("'num_pending':3,'num_ack_pending':2");
        js.ack(second, "+ACK");
        js.pull(1).next().isDelivery(4, 1);
    }

    @JetStreamCheck(differs = Difference.CONSUMER_EXTENSIONS)
    void shouldPushOneMessageOfEachKeyToAGroup(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox worker = js.subscribe("work", "g");
        js.createConsumer("'deliver_subject':'work','deliver_group':'g'", orderKey("subject"));
        js.ack(worker.receives(1, 2).get(1), "-NAK");
        js.ack(worker.next().isDelivery(2, 2), "+ACK");
        worker.next().isDelivery(4, 1);
    }

    @JetStreamCheck
    void shouldPinAndUnpin(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox events = js.subscribe("$JS.EVENT.ADVISORY.CONSUMER.UNPINNED.S.C");
        js.createConsumer(policy("pinned_client")).has("'config':{'priority_timeout':120000000000}");
        String pin = js.pull(1, GROUP).next().header("Nats-Pin-Id");
        assertThat(js.consumerInfo().text("/priority_groups/0/pinned_client_id"))
                .isEqualTo(pin)
                .hasSize(22);
        JetStreamInbox standby = js.pull(1, GROUP);
        js.pull(1, GROUP, "'id':'other'").next().hasStatus("423 Nats-Pin-Id mismatch");
        js.pull(1, GROUP, "'id':'" + pin + "'").next().isDelivery(2, 1).hasHeader("Nats-Pin-Id", pin);
        js.api("CONSUMER.UNPIN.S.C", "'group':'h'").fails(400, 10160);
        js.api("CONSUMER.UNPIN.S.C", GROUP).succeeds();
        assertThat(standby.next().isDelivery(3, 1).header("Nats-Pin-Id"))
                .isNotEmpty()
                .isNotEqualTo(pin);
        events.next().json().has("'account':'$G','reason':'admin'," + GROUP);
    }

    @JetStreamCheck
    void shouldOverflowAndRefuseWrongPriorityFields(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.putConsumer("C", "'priority_policy':'overflow'").fails(400, 10159);
        js.putConsumer("C", "'priority_timeout':1").fails(400, 10197);
        js.putConsumer("C", policy("overflow"), "'deliver_subject':'d'").fails(400, 10178);
        js.putConsumer("C", "'priority_policy':'overflow','priority_groups':['a b']")
                .fails(400, 10162);
        js.createConsumer(policy("overflow")).has("'config':{" + policy("overflow") + "}");
        js.pull(1).next().hasStatus("400 Bad Request - Priority Group missing");
        js.pull(1, "'group':'h'").next().hasStatus("400 Bad Request - Invalid Priority Group");
        js.pull(1, GROUP, "'id':'x'").next().hasStatus("400 Bad Request - Not a Pinned Client Priority consumer");
        js.pull(1, GROUP, "'priority':10").next().hasStatus("400 Bad Request - Priority must be between 0 and 9");
        js.pull(5, GROUP, "'min_pending':4").receives(1, 2);
        js.ask(JetStreamClient.NEXT, "1").receives(3);
    }

    @JetStreamCheck
    void shouldResetToTheAckFloorOrASequence(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        js.ack(js.pull(3).next(3).get(0), "+ACK");
        js.api("CONSUMER.RESET.S.C")
                .has("'reset_seq':2,'num_pending':4,'num_ack_pending':0,'delivered':{'consumer_seq':0,'stream_seq':1}");
        JetStreamInbox inbox = js.pull(5);
        assertThat(inbox.receives(2, 3, 4, 5).get(0).reply()).startsWith("$JS.ACK.S.C.1.2.1.");
        js.api("CONSUMER.RESET.S.C", "'seq':1").has("'reset_seq':1");
        inbox.receives(1);
        js.api("CONSUMER.RESET.S.C", "'seq':100").has("'reset_seq':100,'num_pending':0");
        js.putConsumer("N", "'deliver_policy':'new'").succeeds();
        js.api("CONSUMER.RESET.S.N", "'seq':1").fails(400, 10204, "invalid reset: not allowed");
        js.putConsumer("Q", "'deliver_policy':'by_start_sequence','opt_start_seq':3")
                .succeeds();
        js.api("CONSUMER.RESET.S.Q", "'seq':2").fails(400, 10204, "invalid reset: below start seq");
    }

    @JetStreamCheck
    void shouldAdjustNothingForAPedanticRequest(JetStreamClient js) throws IOException {
        js.tryCreateStream("'pedantic':true,'max_msgs':-2")
                .fails(400, 10157, "pedantic mode: max_msgs must be set to -1");
        js.tryCreateStream("'pedantic':true,'max_age':1000000000").fails(400, 10157);
        js.createStream("'pedantic':true,'consumer_limits':{'max_ack_pending':5}");
        String request = "'stream_name':'S','pedantic':true,'config':{'ack_policy':'explicit'";
        js.api("CONSUMER.CREATE.S.C", request + "}").fails(400, 10157);
        js.api("CONSUMER.CREATE.S.C", request + ",'max_ack_pending':5,'backoff':[1000]}")
                .fails(400, 10157);
        js.api("CONSUMER.CREATE.S.C", request + ",'max_ack_pending':5,'max_waiting':-1}")
                .fails(400, 10157);
        js.api("CONSUMER.CREATE.S.C", request + ",'max_ack_pending':5}").succeeds();
        js.putConsumer("D", "'max_waiting':-1,'max_batch':-1").has("'config':{'max_waiting':512}");
    }

    @JetStreamCheck
    void shouldDeliverOnceWhatTwoFiltersMatch(JetStreamClient js) throws IOException {
        js.createStream();
        js.store("s.a.x", "s.a.y", "s.b.y", "s.b.x");
        js.putConsumer("C", "'filter_subjects':['s.a.x','s.a.x']").fails(400, 10138);
        js.createConsumer("'filter_subjects':['s.a.*','s.*.x']").has("'num_pending':3");
        js.store("s.a.x");
        JetStreamInbox inbox = js.pull(4);
        inbox.receives(1, 2, 4, 5);
        js.consumerInfo().has("'num_pending':0");
    }

    @JetStreamCheck
    void shouldCountMessagesBeyondMaxDeliverAsRedelivered(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'retention':'workqueue'");
        js.createConsumer("'max_deliver':5");
        js.ack(js.pull(1).next(), "-NAK");
        js.ack(js.pull(1).next().isDelivery(1, 2), "-NAK");
        js.createConsumer("'max_deliver':2");
        js.pull(1).receives(2);
        js.consumerInfo().has("'num_redelivered':1,'num_ack_pending':1");
    }
}
