package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Creating, updating, listing and deleting consumers, and what they mean for the retention of a stream. */
@InSuite(Suite.JETSTREAM)
class JetStreamConsumersIT {
    private static final String EXPLICIT = "'ack_policy':'explicit'";
    private static final String PUSH = "'deliver_subject':'d.1'";

    private static JsonReply create(JetStreamClient js, String subject, String action, String config)
            throws IOException {
        return js.api("CONSUMER." + subject, "'stream_name':'S','action':'" + action + "','config':{" + config + "}");
    }

    @JetStreamCheck
    void shouldNameAnEphemeralAndGiveItDefaults(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JsonReply created = create(js, "CREATE.S", "", "")
                .has("'config':{'ack_policy':'none','inactive_threshold':" + nanos(5000) + "}")
                .lacks("/config/name")
                .lacks("/config/ack_wait");
        assertThat(created.text("/name")).hasSize(8);
    }

    @JetStreamCheck
    void shouldGiveADurableDefaults(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        create(js, "DURABLE.CREATE.S.D", "", "'durable_name':'D'," + EXPLICIT).has("""
                'stream_name':'S','name':'D','num_pending':5,
                'config':{'name':'D','durable_name':'D','ack_wait':30000000000,'max_deliver':-1,'max_waiting':512,
                  'max_ack_pending':1000,'num_replicas':0}""");
        create(js, "DURABLE.CREATE.S.E", "", "'durable_name':'D'").fails(400, 10017);
        create(js, "DURABLE.CREATE.S.E", "", EXPLICIT).fails(400, 10018);
    }

    @JetStreamCheck
    void shouldTakeNameAndFilterFromTheSubject(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        create(js, "CREATE.S.E", "", "")
                .has("'name':'E','config':{'name':'E','inactive_threshold':" + nanos(5000) + "}")
                .lacks("/config/durable_name");
        create(js, "CREATE.S.F.s.a", "", "'filter_subject':'s.a'").has("'num_pending':3");
        create(js, "CREATE.S.G.s.a", "", "'filter_subject':'s.b'").fails(400, 10131);
    }

    @JetStreamCheck
    void shouldCreateOrUpdateAsTheActionSays(JetStreamClient js) throws IOException {
        js.createStream();
        String same = "'durable_name':'C'," + EXPLICIT;
        create(js, "CREATE.S.C", "update", same).fails(400, 10149);
        create(js, "CREATE.S.C", "", same).succeeds();
        create(js, "CREATE.S.C", "", same).succeeds();
        create(js, "CREATE.S.C", "create", same).succeeds();
        create(js, "CREATE.S.C", "create", same + ",'description':'other'").fails(400, 10148);
        create(js, "CREATE.S.C", "", "'durable_name':'C','ack_policy':'all'")
                .fails(500, 10012, "ack policy can not be updated");
    }

    @JetStreamCheck
    void shouldCreateAnEphemeralWithTheDefaultThresholdTwiceOnlyInACluster(JetStreamClient js) throws IOException {
        boolean isCluster = js.createStream().json().has("cluster");
        js.subscribe("d.1"); // keeps the ephemeral alive
        create(js, "CREATE.S.E", "create", PUSH).succeeds();
        JsonReply again = create(js, "CREATE.S.E", "create", PUSH);
        if (isCluster) {
            again.succeeds();
        } else {
            again.fails(400, 10148);
        }
        create(js, "CREATE.S.E", "create", PUSH + ",'description':'other'").fails(400, 10148);
    }

    @JetStreamCheck
    void shouldUpdateAnEphemeralAndMakeItDurable(JetStreamClient js) throws IOException {
        js.createStream();
        js.subscribe("d.1");
        create(js, "CREATE.S.E", "", PUSH).succeeds();
        create(js, "CREATE.S", "update", PUSH + ",'name':'E','description':'d'").succeeds();
        js.putConsumer("E", PUSH).has("'config':{'durable_name':'E'}");
    }

    @JetStreamCheck(differs = Difference.DURABLE_STAYS_DURABLE)
    void shouldUpdateADurableOnlyIfTheSubjectNamesIt(JetStreamClient js) throws IOException {
        js.createStream();
        create(js, "CREATE.S.C", "", EXPLICIT).succeeds();
        js.createConsumer().lacks("/config/inactive_threshold");
        String changed = EXPLICIT + ",'name':'C','max_deliver':2";
        create(js, "CREATE.S", "", changed).fails(500, 10012);
        create(js, "CREATE.S", "update", changed).fails(500, 10012);
        create(js, "CREATE.S.C", "", changed).has("'config':{'durable_name':'C','max_deliver':2}");
    }

    @JetStreamCheck
    void shouldUpdateADurableWhoseDurableNameIsLeftOut(JetStreamClient js) throws IOException {
        js.createStream();
        js.createConsumer();
        create(js, "CREATE.S.C", "update", EXPLICIT + ",'max_deliver':2").has("'config':{'max_deliver':2}");
    }

    @JetStreamCheck
    void shouldRefuseAConsumerOfAnotherOrAMissingStream(JetStreamClient js) throws IOException {
        js.putConsumer("C").fails(404, 10059);
        js.createStream();
        js.api("CONSUMER.CREATE.S.C", "'stream_name':'X','config':{}").fails(400, 10056);
    }

    @JetStreamCheck
    void shouldStartWhereTheDeliverPolicySays(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        assertStart(js, "'all'", 0, 1, 2, 3, 4, 5);
        assertStart(js, "'last'", 4, 5);
        assertStart(js, "'last','filter_subject':'s.b'", 3, 4);
        assertStart(js, "'new'", 5);
        assertStart(js, "'by_start_sequence','opt_start_seq':3", 2, 3, 4, 5);
        assertStart(js, "'by_start_sequence','opt_start_seq':100", 99);
        assertStart(js, "'by_start_time','opt_start_time':'2001-01-01T00:00:00+02:00'", 0, 1, 2, 3, 4, 5);
        assertStart(js, "'by_start_time','opt_start_time':'2201-01-01T00:00:00Z'", 5);
        assertStart(js, "'last_per_subject','filter_subject':'s.>'", 3, 4, 5);
    }

    @JetStreamCheck
    void shouldStartAtTheTimeOfAMessage(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        Instant fifth = Instant.parse(js.getMessage(5).text("/message/time"));
        await().until(() -> Instant.now().isAfter(fifth.plusMillis(2))); // the server's clock may be coarser
        js.store("s.a", "s.b");
        assertStart(js, "'by_start_time','opt_start_time':'" + js.getMessage(6).text("/message/time") + "'", 5, 6, 7);
    }

    private static void assertStart(JetStreamClient js, String policy, long before, long... sequences)
            throws IOException {
        js.createConsumer("'deliver_policy':" + policy)
                .has("'num_pending':" + sequences.length + ",'delivered':{'consumer_seq':0,'stream_seq':" + before
                        + "}");
        JetStreamInbox inbox = js.pull(10, "'no_wait':true");
        inbox.receives(sequences);
        inbox.next().hasStatus("404 No Messages");
        js.api("CONSUMER.DELETE.S.C").succeeds();
    }

    @JetStreamCheck
    void shouldRefuseBadFilters(JetStreamClient js) throws IOException {
        js.createStream();
        js.putConsumer("C", "'filter_subjects':['s.a','s.*']").fails(400, 10138);
        js.putConsumer("C", "'filter_subjects':['s.a'],'filter_subject':'s.b'").fails(400, 10136);
        js.putConsumer("C", "'filter_subjects':['']").fails(400, 10139);
        js.putConsumer("C", "'deliver_policy':'last_per_subject'").fails(400, 10094);
    }

    @JetStreamCheck
    void shouldRefuseSettingsThatDoNotFitPushOrPull(JetStreamClient js) throws IOException {
        js.createStream();
        js.putConsumer("C", "'deliver_subject':'d.*'").fails(400, 10079);
        js.putConsumer("C", "'deliver_subject':'s.d'").fails(400, 10081);
        js.putConsumer("C", PUSH, "'max_waiting':1").fails(400, 10080);
        js.putConsumer("C", PUSH, "'max_ack_pending':1").fails(400, 10082);
        js.putConsumer("C", PUSH, "'idle_heartbeat':" + nanos(1)).fails(400, 10083);
        js.putConsumer("C", PUSH, "'flow_control':true").fails(400, 10108);
        js.putConsumer("C", "'idle_heartbeat':" + nanos(1000)).fails(400, 10088);
        js.putConsumer("C", "'flow_control':true").fails(400, 10089);
        js.putConsumer("C", "'rate_limit_bps':1000").fails(400, 10086);
    }

    @JetStreamCheck
    void shouldAcceptNoMoreBackoffValuesThanDeliveries(JetStreamClient js) throws IOException {
        js.createStream();
        String backoff = "'backoff':[" + nanos(1000) + "," + nanos(2000) + "]";
        js.putConsumer("C", EXPLICIT, backoff, "'max_deliver':1").fails(400, 10116);
        js.putConsumer("C", EXPLICIT, backoff, "'max_deliver':2").has("'config':{'ack_wait':" + nanos(1000) + "}");
    }

    @JetStreamCheck
    void shouldLimitListAndDeleteConsumers(JetStreamClient js) throws IOException {
        js.createStream("'max_consumers':2");
        js.putConsumer("B").succeeds();
        js.putConsumer("A").succeeds();
        js.putConsumer("C").fails(400, 10026);
        js.api("CONSUMER.NAMES.S").has("'total':2,'consumers':['A','B']");
        assertThat(js.api("CONSUMER.LIST.S").texts("/consumers", "/name")).containsExactly("A", "B");
        js.api("CONSUMER.DELETE.S.A").has("'success':true");
        js.api("CONSUMER.DELETE.S.A").fails(404, 10014, "consumer not found");
        js.putConsumer("C").succeeds();
    }

    @JetStreamCheck
    void shouldRecountPendingMessagesWhenTheFilterChanges(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer().has("'num_pending':5");
        js.createConsumer("'filter_subject':'s.b'").has("'num_pending':2");
        js.pull(2).receives(2, 4);
    }

    @JetStreamCheck
    void shouldRemoveFinishedMessagesFromAWorkQueue(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'retention':'workqueue'");
        js.createConsumer();
        List<JetStreamFrame> deliveries = js.pull(5).receives(1, 2, 3, 4, 5);
        js.ack(deliveries.get(2), "+ACK");
        js.ack(deliveries.get(3), "+TERM");
        eventually(
                () -> js.api("STREAM.INFO.S", "'deleted_details':true").has("'state':{'messages':3,'deleted':[3,4]}"));
        js.getMessage(3).fails(404, 10037);
    }

    @JetStreamCheck
    void shouldGiveEachMessageOfAWorkQueueToOneConsumer(JetStreamClient js) throws IOException {
        js.createStream("'retention':'workqueue'");
        js.createConsumer("'filter_subject':'s.a'");
        js.putConsumer("D", EXPLICIT).fails(400, 10099);
        js.putConsumer("D", EXPLICIT, "'filter_subject':'s.*'").fails(400, 10100);
        js.putConsumer("D", "'ack_policy':'all','filter_subject':'s.b'").fails(400, 10098);
        js.putConsumer("D", EXPLICIT, "'deliver_policy':'new','filter_subject':'s.b'")
                .fails(400, 10101);
        js.putConsumer("D", EXPLICIT, "'filter_subject':'s.b'").succeeds();
    }

    @JetStreamCheck
    void shouldKeepAMessageInAWorkQueueAfterItsLastDelivery(JetStreamClient js) throws IOException {
        js.createStream("'retention':'workqueue'");
        js.store("s.a");
        js.createConsumer("'max_deliver':1,'ack_wait':" + nanos(100));
        JetStreamInbox advisories = js.subscribe("$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.S.C");
        js.pull(2).receives(1);
        advisories.next().json().has("'stream_seq':1");
        eventually(() -> js.consumerInfo().has("'num_ack_pending':0"));
        js.getMessage(1).succeeds();
    }

    @JetStreamCheck
    void shouldStoreNothingWithoutInterest(JetStreamClient js) throws IOException {
        js.createStream("'retention':'interest'");
        js.publish("s.a", "x").has("'seq':1");
        js.assertState("'messages':0,'last_seq':1");
    }

    @JetStreamCheck
    void shouldRemoveAMessageWhenNoConsumerIsInterestedAnyMore(JetStreamClient js) throws IOException {
        js.createStream("'retention':'interest'");
        js.createConsumer();
        js.putConsumer("D", EXPLICIT).succeeds();
        js.store("s.a", "s.a", "s.a");
        for (JetStreamFrame delivery : js.pull(2).receives(1, 2)) {
            js.ack(delivery, "+ACK");
        }
        js.assertState("'messages':3");
        js.ack(js.request("$JS.API.CONSUMER.MSG.NEXT.S.D", "").isDelivery(1, 1), "+ACK");
        eventually(() -> js.assertState("'messages':2,'first_seq':2"));
        js.api("CONSUMER.DELETE.S.D").succeeds();
        eventually(() -> js.assertState("'messages':1,'first_seq':3"));
    }

    /** nats-server has no such limit. */
    @JetStreamCheck(differs = Difference.BUILT_IN_LIMITS)
    void shouldRefuseAHugeDeliverGroup(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        String push = "'deliver_subject':'d','deliver_group':'" + "g".repeat(4_096);

        js.api("CONSUMER.CREATE.S.C", "'stream_name':'S','config':{" + push + "g'}")
                .fails(400, 10003);
        js.createConsumer(push + "'");
    }
}
