package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.SourceNames;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;

/** Subject transforms, republish, mirrors and sources. {@code S} is the origin. */
@InSuite(Suite.JETSTREAM)
class JetStreamCopiesIT {
    private static JsonReply updateNamed(JetStreamClient js, String name, String fields) throws IOException {
        return js.api("STREAM.UPDATE." + name, "'name':'" + name + "'," + fields);
    }

    private static void awaitState(JetStreamClient js, String name, String fields) {
        eventually(() -> js.api("STREAM.INFO." + name).has("'state':{" + fields + "}"));
    }

    private static JsonReply get(JetStreamClient js, String name, long sequence) throws IOException {
        return js.api("STREAM.MSG.GET." + name, "'seq':" + sequence);
    }

    private static String headers(JetStreamClient js, String name, long sequence) throws IOException {
        return new String(Base64.getDecoder().decode(get(js, name, sequence).text("/message/hdrs")), UTF_8);
    }

    @JetStreamCheck
    void shouldRepublishWithTheStoredHeadersAndThePreviousSequenceOfTheSubject(JetStreamClient js) throws IOException {
        js.tryCreateStream("'republish':{'src':'s.>','dest':'s.again.>'}")
                .fails(500, 10052, "stream configuration for republish destination forms a cycle");
        js.createStream("'republish':{'src':'s.*','dest':'rep.{{wildcard(1)}}'}");
        JetStreamInbox republished = js.subscribe("rep.>");
        js.publish("s.a", "one", "Color: red").succeeds();
        js.store("s.not.matched", "s.a");

        JetStreamFrame first =
                republished.next().hasHeader("Nats-Subject", "s.a").hasHeader("Nats-Last-Sequence", 0);
        assertThat(first.subject()).isEqualTo("rep.a");
        assertThat(first.body()).isEqualTo("one");
        assertThat(first.headerBlock()).startsWith("NATS/1.0\r\nColor: red\r\nNats-Stream: S\r\n");
        republished.next().hasHeader("Nats-Sequence", 3).hasHeader("Nats-Last-Sequence", 1);

        js.updateStream("'republish':{'src':'>','dest':'rep.>','headers_only':true}")
                .succeeds();
        js.publish("s.b", "four").succeeds();
        assertThat(republished.next().hasHeader("Nats-Msg-Size", 4).body()).isEmpty();
    }

    @JetStreamCheck(differs = Difference.REPUBLISH_CHAIN)
    void shouldStoreARepublishedMessageInAnotherStreamButEndALoop(JetStreamClient js) throws IOException {
        js.createStream("'republish':{'src':'s.>','dest':'t.>'}");
        js.createNamed("T", "'subjects':['t.>'],'republish':{'src':'t.>','dest':'s.>'}")
                .succeeds();
        JetStreamInbox returned = js.subscribe("s.a");
        JetStreamInbox forwarded = js.subscribe("t.a");
        js.store("s.a");
        returned.next().hasHeader("Nats-Stream", "");
        for (int round = 1; round <= 4; round++) {
            assertThat(returned.next().headerBlock()).contains("Nats-Stream: T");
        }
        for (int round = 1; round <= 5; round++) {
            forwarded.next();
        }
        js.store("t.marker");
        get(js, "T", 5).has("'message':{'subject':'t.marker'}");
        get(js, "T", 1).has("'message':{'subject':'t.a'}");
    }

    @JetStreamCheck(differs = Difference.REPUBLISH_CHAIN)
    void shouldEndALoopOfPushConsumers(JetStreamClient js) throws IOException {
        js.createNamed("S", "'subjects':['s'],'max_msgs':100").succeeds();
        js.createNamed("T", "'subjects':['t'],'max_msgs':100").succeeds();
        String consumer = "'stream_name':'%s','config':{'durable_name':'C','ack_policy':'none','deliver_subject':'%s'}";
        js.api("CONSUMER.CREATE.S.C", consumer.formatted("S", "t")).succeeds();
        js.store("s");
        eventually(() -> get(js, "T", 1).succeeds());
        assertThat(headers(js, "T", 1)).contains("Nats-Delivered-To: T");

        js.api("CONSUMER.CREATE.T.C", consumer.formatted("T", "s")).succeeds();
        awaitState(js, "S", "'last_seq':5");
        js.store("s");
        awaitState(js, "S", "'last_seq':10");
        awaitState(js, "T", "'last_seq':8");
    }

    @JetStreamCheck
    void shouldRepublishAlongALongChain(JetStreamClient js) throws IOException {
        for (int i = 0; i < 10; i++) {
            js.createNamed("S" + i, "'republish':{'src':'S" + i + "','dest':'S" + (i + 1) + "'}")
                    .succeeds();
        }
        js.store("S0");
        awaitState(js, "S9", "'messages':1");
    }

    @JetStreamCheck
    void shouldNotAcknowledgeADeliveryThatAStreamStores(JetStreamClient js) throws IOException {
        js.createStream();
        js.createNamed("T", "'subjects':['t']").succeeds();
        js.createConsumer("'deliver_subject':'t','max_deliver':3,'ack_wait':" + JetStreamClient.nanos(100));
        js.store("s.a");
        awaitState(js, "T", "'messages':3");
    }

    @JetStreamCheck
    void shouldStoreTheRepliesOfClientsAndOfJetStream(JetStreamClient js) throws IOException {
        js.createStream();
        js.createNamed("T", "'subjects':['_INBOX.kept.>']").succeeds();
        js.store("_INBOX.kept.1");
        js.send("s.a", "_INBOX.kept.2", "");
        eventually(() -> get(js, "T", 2).has("'message':{'subject':'_INBOX.kept.2'}"));
    }

    @JetStreamCheck
    void shouldStoreTheTransformedSubject(JetStreamClient js) throws IOException {
        js.tryCreateStream("'subject_transform':{'src':'s..a','dest':'y'}").fails(400, 10155);
        js.tryCreateStream("'subject_transform':{'src':'s.*','dest':'y.{{wildcard(2)}}'}")
                .fails(400, 10156);
        js.createStream("'subject_transform':{'src':'s.*.*','dest':'y.{{wildcard(2)}}'}");
        js.store("s.a.b", "s.c");
        js.getMessage(1).has("'message':{'subject':'y.b'}");
        js.getMessage(2).has("'message':{'subject':'s.c'}");
    }

    @JetStreamCheck
    void shouldUseFunctionsInAllTransforms(JetStreamClient js) throws IOException {
        js.tryCreateStream("'subject_transform':{'src':'s.*','dest':'{{other(1)}}'}")
                .fails(400, 10156);
        js.createStream(
                "'subject_transform':{'src':'s.*.*','dest':'y.{{partition(1000,1)}}.$2'}",
                "'republish':{'src':'y.*.*','dest':'out.{{split(2,-)}}'}");
        JetStreamInbox republished = js.subscribe("out.>");
        js.api(
                        "STREAM.CREATE.T",
                        "'name':'T','sources':[{'name':'S','subject_transforms':[{'src':'y.*.*','dest':'{{sliceFromRight(1,2)}}'}]}]")
                .succeeds();
        js.store("s.a.b-c");
        js.getMessage(1).has("'message':{'subject':'y.220.b-c'}");
        assertThat(republished.next().subject()).isEqualTo("out.b.c");
        JetStreamClient.eventually(() -> js.api("STREAM.MSG.GET.T", "'seq':1").has("'message':{'subject':'2.20'}"));
    }

    @JetStreamCheck
    void shouldGiveConsumersTheLimitsOfTheirStream(JetStreamClient js) throws IOException {
        js.createStream("'consumer_limits':{'max_ack_pending':10,'inactive_threshold':600000000000}");
        js.createConsumer().has("'config':{'max_ack_pending':10,'inactive_threshold':600000000000}");
        js.putConsumer("D", "'ack_policy':'explicit','max_ack_pending':11").fails(400, 10121);
        js.putConsumer("D", "'ack_policy':'explicit','inactive_threshold':600000000001")
                .fails(400, 10153);
        js.updateStream("'consumer_limits':{'max_ack_pending':9}").fails(500, 10069);
    }

    @JetStreamCheck
    void shouldMirrorWithTheSameSequencesAndTimes(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.deleteMessage(1).succeeds();
        js.createNamed("M", "'mirror':{'name':'S','filter_subject':'s.a'}").has("'mirror':{'name':'S'}");
        awaitState(js, "M", "'messages':2,'first_seq':3,'last_seq':5");
        assertThat(get(js, "M", 5).json().get("message"))
                .isEqualTo(js.getMessage(5).json().get("message"));
        get(js, "M", 4).fails(404, 10037);

        js.api("CONSUMER.CREATE.M.C", "'stream_name':'M','config':{'durable_name':'C','ack_policy':'explicit'}")
                .has("'num_pending':2");
        JetStreamInbox pulled = js.ask("$JS.API.CONSUMER.MSG.NEXT.M.C", "{'batch':3}");
        pulled.receives(3, 5);
        js.store("s.b", "s.b", "s.a");
        pulled.receives(8);
        js.api("STREAM.INFO.M").has("'mirror':{'lag':0}");
        js.request("M", "x").hasStatus("503");
        updateNamed(js, "M", "'mirror':{'name':'S'}").fails(400, 10055);
        js.createNamed("N", "'mirror':{'name':'S'},'subjects':['n']").fails(400, 10034);
    }

    @JetStreamCheck(differs = Difference.COPY_WITHOUT_CONSUMER)
    void shouldSourceWithNewSequencesAndSayWhereFrom(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        String source = "{'name':'S','opt_start_seq':2,'subject_transforms':[{'src':'s.a','dest':'t.a'}]}";
        js.createNamed("T", "'sources':[" + source + "]").succeeds();
        awaitState(js, "T", "'messages':2,'last_seq':2");
        get(js, "T", 1).has("'message':{'subject':'t.a'}");
        assertThat(headers(js, "T", 1)).contains("Nats-Stream-Source: S 3 s.a t.a s.a");
        js.assertState("'consumer_count':0");

        String fourth = js.getMessage(4).text("/message/time");
        updateNamed(
                        js,
                        "T",
                        "'sources':[{'name':'S','filter_subject':'s.b','opt_start_time':'" + fourth + "'}," + source
                                + "]")
                .succeeds();
        awaitState(js, "T", "'messages':3");
        js.store("s.a");
        awaitState(js, "T", "'messages':4");
        assertThat(headers(js, "T", 3)).contains("Nats-Stream-Source: S 4 s.b > s.b");
        assertThat(headers(js, "T", 4)).contains("Nats-Stream-Source: S 6 ");
        js.updateStream("'sources':[{'name':'T'}]").fails(500, 10052, "detected cycle");
    }

    @JetStreamCheck
    void shouldWaitForAnOriginAndFollowOneThatIsCreatedAgain(JetStreamClient js) throws IOException {
        js.createNamed("T", "'sources':[{'name':'S'}]").succeeds();
        js.createNamed("M", "'mirror':{'name':'S'},'mirror_direct':true,'allow_direct':true")
                .succeeds();
        js.api("STREAM.INFO.M").has("'mirror':{'active':-1}");
        js.createStream();
        js.store("s.a", "s.a");
        awaitState(js, "T", "'messages':2");
        awaitState(js, "M", "'messages':2");

        js.api("STREAM.DELETE.S").succeeds();
        js.request("$JS.API.DIRECT.GET.S", "{'seq':2}").hasHeader("Nats-Sequence", 2);
        js.createStream();
        js.store("s.b", "s.b", "s.b");
        awaitState(js, "T", "'messages':5");
        awaitState(js, "M", "'messages':3,'last_seq':3");
    }

    @JetStreamCheck
    void shouldKeepTheMessagesOfAWorkQueueUntilTheCopyHasRoomForThem(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'retention':'workqueue'");
        js.createNamed("T", "'sources':[{'name':'S'}],'max_msgs':2,'discard':'new'")
                .succeeds();
        awaitState(js, "S", "'messages':3,'first_seq':3");
        awaitState(js, "T", "'messages':2");

        updateNamed(js, "T", "'sources':[{'name':'S'}]").succeeds();
        awaitState(js, "S", "'messages':0");
        awaitState(js, "T", "'messages':5");
    }

    @JetStreamCheck(differs = Difference.COPY_WITHOUT_CONSUMER)
    void shouldCountACopyAsInterestUntilItIsDeleted(JetStreamClient js) throws IOException {
        js.createStream("'retention':'interest'");
        js.createNamed("M", "'mirror':{'name':'S'},'max_msgs':1,'discard':'new'")
                .succeeds();
        js.store("s.a", "s.a");
        awaitState(js, "M", "'messages':1");
        awaitState(js, "S", "'messages':1,'first_seq':2");

        js.api("STREAM.DELETE.M").succeeds();
        awaitState(js, "S", "'messages':0");
    }

    @JetStreamCheck
    void shouldCopyRollUpsAndDropDuplicatesOfSeveralSources(JetStreamClient js) throws IOException {
        js.createStream("'allow_rollup_hdrs':true");
        js.createNamed("O", "'subjects':['o']").succeeds();
        js.createNamed("M", "'mirror':{'name':'S'},'allow_rollup_hdrs':true").succeeds();
        js.createNamed("T", "'sources':[{'name':'S'},{'name':'O'}],'duplicate_window':120000000000")
                .succeeds();
        js.publish("s.a", "x", "Nats-Msg-Id: 1", "Nats-Expected-Stream: S").succeeds();
        awaitState(js, "M", "'messages':1");
        awaitState(js, "T", "'messages':1");
        assertThat(headers(js, "T", 1)).contains("Nats-Msg-Id: 1").doesNotContain("Nats-Expected");

        js.publish("o", "x", "Nats-Msg-Id: 1").succeeds();
        js.store("o");
        eventually(() -> assertThat(headers(js, "T", 2)).contains("Nats-Stream-Source: O 2 "));
        js.publish("s.a", "x", "Nats-Rollup: sub").succeeds();
        awaitState(js, "M", "'messages':1,'first_seq':2");
    }

    @JetStreamCheck
    void shouldLetTwoStreamsSourceEachOtherWithDisjointFilters(JetStreamClient js) throws IOException {
        js.createStream("'sources':[{'name':'T','filter_subject':'t.>'}]");
        js.createNamed("T", "'subjects':['t.>'],'sources':[{'name':'S','filter_subject':'s.>'}]")
                .succeeds();
        js.store("s.a", "t.a");
        awaitState(js, "S", "'messages':2");
        awaitState(js, "T", "'messages':2");
    }

    @JetStreamCheck
    void shouldRepeatNothingOfASourceThatIsAddedAgain(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createNamed("T", "'sources':[{'name':'S'}]").succeeds();
        awaitState(js, "T", "'messages':5");
        updateNamed(js, "T", "'subjects':['t']").succeeds();
        js.publish("t", "x", "Nats-Stream-Source: S 9 > > s.a").fails(400, 10227);
        js.store("s.later");
        updateNamed(js, "T", "'sources':[{'name':'S'}]").succeeds();
        eventually(() -> get(js, "T", 6).has("'message':{'subject':'s.later'}"));
    }

    @JetStreamCheck
    void shouldInheritMirrorDirectAndPromoteAMirror(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'allow_direct':true");
        js.createNamed("M", "'mirror':{'name':'S'},'pedantic':true").fails(400, 10157);
        js.createNamed("M", "'mirror':{'name':'S'}").has("'config':{'mirror_direct':true}");
        js.createNamed("M", "'mirror':{'name':'S'}").succeeds();
        awaitState(js, "M", "'messages':5");
        js.api("STREAM.DELETE.S").succeeds();
        updateNamed(js, "M", "'subjects':['s.>']").succeeds();
        js.publish("s.a", "x").has("'stream':'M','seq':6");
    }

    @JetStreamCheck
    void shouldAcknowledgeByFlowControl(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'retention':'workqueue'");
        String policy = "'ack_policy':'flow_control','deliver_subject':'pushed'";
        js.putConsumer("C", "'ack_policy':'flow_control'").fails(400, 10218);
        js.putConsumer("C", policy, "'max_ack_pending':-1").fails(400, 10220);
        js.putConsumer("C", policy, "'ack_wait':1").fails(400, 10221);
        js.putConsumer("C", policy, "'max_deliver':1").fails(400, 10222);
        JetStreamInbox pushed = js.subscribe("pushed");
        js.putConsumer("C", policy, "'max_ack_pending':2,'filter_subject':'s.a'")
                .has("'config':{'flow_control':true,'idle_heartbeat':1000000000}");
        pushed.receives(1, 3);
        js.send(pushed.next().reply(), null, "", "Nats-Last-Consumer: 2", "Nats-Last-Stream: 3");
        awaitState(js, "S", "'messages':3,'first_seq':2");
    }

    @JetStreamCheck
    void shouldGiveASourceAnUnlistedConsumerAndTheIdentityOfTheStream(JetStreamClient js) throws IOException {
        Instant created = Instant.parse(js.createStream("'max_consumers':1").text("/created"));
        String subject = "$JS.API.CONSUMER.CREATE.S";
        String body =
                "{'stream_name':'S','config':{'name':'N','direct':true,'sourcing':true,'ack_policy':'none','deliver_subject':'$JS.S.x'}}";
        js.request(subject, body, "Nats-Stream-Identity: other").json().fails(400, 10225);
        JetStreamFrame response = js.request(subject, body)
                .hasHeader(
                        "Nats-Stream-Identity",
                        SourceNames.streamIdentity(ChronoUnit.NANOS.between(Instant.EPOCH, created)));
        assertThat(response.json().text("/name")).startsWith("N-");
        js.createConsumer();
        js.api("CONSUMER.NAMES.S").has("'total':1");
        js.assertState("'consumer_count':1");
    }

    @JetStreamCheck
    void shouldRefuseInvalidRemoteOrigins(JetStreamClient js) throws IOException {
        js.createNamed("M", "'mirror':{'name':'S','external':{'api':'$JS.API'}}")
                .fails(400, 10021);
        js.createNamed("M", "'mirror':{'name':'S','external':{'api':'a.*'}}").fails(500, 10052);
        js.createNamed("M", "'mirror':{'name':'S','external':{'api':'a','deliver':'d.>'}}")
                .fails(400, 10024);
        js.createNamed("M", "'mirror':{'name':'S','consumer':{'name':'C'}}").fails(400, 10213);
        js.createNamed("T", "'sources':[{'name':'S','opt_start_seq':2,'consumer':{'name':'C','deliver_subject':'d'}}]")
                .fails(400, 10215);
    }
}
