package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;

/** Unusual configurations, and those that a tool reads back and sends again. */
@InSuite(Suite.JETSTREAM)
class JetStreamConfigsIT {
    private static final String IMPLICIT_REPUBLISH =
            "'subject_transform':{'src':'s.>','dest':'t.>'},'republish':{'src':'>','dest':'>'}";

    private static final List<String> STREAMS = List.of(
            "'placement':{}",
            "'republish':{'dest':'r.>'}",
            "'subjects':['s.>']," + IMPLICIT_REPUBLISH,
            "'subjects':['s.*'],'republish':{'src':'s.*','dest':'{{wildcard(1)}}.out'}",
            "'subjects':['s'],'subject_transform':{'src':'s','dest':'s.{{partition(3)}}'}",
            "'subject_transform':{}",
            "'max_age':1000000000,'max_msgs':-5",
            "'subject_delete_marker_ttl':1000000000",
            "'allow_msg_schedules':true",
            "'metadata':{'a':null},'consumer_limits':{},'persist_mode':'default'",
            "'mirror':{'name':'O'}",
            "'mirror':{'name':'O','external':{'api':'$JS.API.other'}}",
            "'sources':[{'name':'O','opt_start_time':'2020-01-01T00:00:00Z'}],'max_age':1000000000");

    private static final List<String> CONSUMERS = List.of(
            "'ack_policy':'none'",
            "'ack_policy':'explicit','max_ack_pending':-1",
            "'ack_policy':'explicit','backoff':[1000000000,2000000000],'max_deliver':2",
            "'ack_policy':'all','deliver_policy':'undefined','max_waiting':-1",
            "'ack_policy':'flow_control','deliver_subject':'d'",
            "'ack_policy':'explicit','priority_groups':['g'],'priority_policy':'pinned_client'");

    private static String configOf(JsonReply reply) {
        String object = reply.succeeds().json().get("config").toString();
        return object.substring(1, object.length() - 1);
    }

    @JetStreamCheck
    void shouldAcceptTheConfigurationThatAStreamReports(JetStreamClient js) throws IOException {
        js.createNamed("O", "'allow_direct':true").succeeds();
        for (String fields : STREAMS) {
            String reported = configOf(js.createNamed("S", fields));
            js.createNamed("S", fields).succeeds();
            for (String request : List.of("STREAM.CREATE.S", "STREAM.UPDATE.S")) {
                assertThat(configOf(js.api(request, reported + ",'pedantic':true")))
                        .isEqualTo(reported);
            }
            js.api("STREAM.DELETE.S").succeeds();
        }
    }

    @JetStreamCheck
    void shouldAcceptTheConfigurationThatAConsumerReports(JetStreamClient js) throws IOException {
        js.createStream("'consumer_limits':{'max_ack_pending':5,'inactive_threshold':600000000000}");
        for (String fields : CONSUMERS) {
            String reported = configOf(js.putConsumer("C", fields));
            for (String action : List.of("create", "update")) {
                String request =
                        "'stream_name':'S','pedantic':true,'action':'" + action + "','config':{" + reported + "}";
                assertThat(configOf(js.api("CONSUMER.CREATE.S.C", request))).isEqualTo(reported);
            }
            js.api("CONSUMER.DELETE.S.C").succeeds();
        }
    }

    @JetStreamCheck
    void shouldTakeAnEmptyPlacementForNone(JetStreamClient js) throws IOException {
        js.createStream();
        js.createStream("'placement':{}").lacks("/config/placement");
    }

    @JetStreamCheck
    void shouldAcceptAnEmptyRepublish(JetStreamClient js) throws IOException {
        js.createStream("'republish':{}").has("'config':{'republish':{'src':'>','dest':''}}");
    }

    @JetStreamCheck
    void shouldRepublishUnderTheTransformedSubject(JetStreamClient js) throws IOException {
        js.tryCreateStream(IMPLICIT_REPUBLISH, "'pedantic':true").fails(400, 10157);
        js.createStream(IMPLICIT_REPUBLISH).has("'config':{'republish':{'src':'t.>','dest':'t.>'}}");
        JetStreamInbox republished = js.subscribe("t.a");
        js.store("s.a");
        republished.next().hasHeader("Nats-Sequence", 1);
    }

    @JetStreamCheck
    void shouldCopyFromTheStartSequenceIfThereIsAlsoAStartTime(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        String origin = "{'name':'S','opt_start_seq':2,'opt_start_time':'2200-01-01T00:00:00Z'}";
        js.createNamed("M", "'mirror':" + origin).succeeds();
        js.createNamed("T", "'sources':[" + origin + "]").succeeds();
        eventually(() -> js.api("STREAM.INFO.M").has("'state':{'messages':4}"));
        eventually(() -> js.api("STREAM.INFO.T").has("'state':{'messages':4}"));
    }

    @JetStreamCheck
    void shouldKeepAnUnlimitedWindowUnderALimit(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'consumer_limits':{'max_ack_pending':2}");
        js.createConsumer("'max_ack_pending':-1");
        js.updateStream("'consumer_limits':{'max_ack_pending':1}").succeeds();
        js.pull(5).receives(1, 2, 3, 4, 5);
    }

    @JetStreamCheck
    void shouldCreateAConsumerWithoutAConfigurationOrWithTwoNames(JetStreamClient js) throws IOException {
        js.createStream();
        js.api("CONSUMER.CREATE.S", "'stream_name':'S'").succeeds();
        js.api("CONSUMER.DURABLE.CREATE.S.D", "'stream_name':'S','config':{'durable_name':'D','name':'N'}")
                .has("'config':{'name':'D'}");
    }

    @JetStreamCheck
    void shouldReadFieldNamesInAnyCaseAndPurgeNothingForAnUnknownOne(JetStreamClient js) throws IOException {
        js.api("STREAM.CREATE.S", "'Name':'S','Subjects':['s.>'],'METADATA':{'Key':'v'}")
                .has("'config':{'metadata':{'Key':'v'}}");
        js.store("s.a", "s.b");
        js.api("STREAM.PURGE.S", "'subject':'s.a'").fails(400, 10025);
        js.api("STREAM.PURGE.S", "'Filter':'s.a'").has("'purged':1");
    }
}
