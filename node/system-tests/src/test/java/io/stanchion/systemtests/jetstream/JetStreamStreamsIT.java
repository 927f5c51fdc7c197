package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.RawNatsClient;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;

/** JetStream's API in general, the management of streams, and reading single messages. */
class JetStreamStreamsIT {
    private static final String TYPE = "io.nats.jetstream.api.v1.";

    @JetStreamCheck
    void shouldAnnounceJetStreamAndHeaders(JetStreamClient js) throws IOException {
        try (RawNatsClient client = RawNatsClient.silent(js.port())) {
            JsonReply.parse(client.nextLine().substring("INFO ".length())).has("'jetstream':true,'headers':true");
        }
    }

    @JetStreamCheck
    void shouldCountStreamsConsumersAndStorageOfTheAccount(JetStreamClient js) throws IOException {
        js.api("INFO")
                .has("'type':'" + TYPE
                        + "account_info_response','streams':0,'consumers':0,'storage':0,'limits':{'max_streams':-1}");
        js.createStreamOfFive();
        js.createConsumer();
        js.api("INFO").has("'streams':1,'consumers':1,'storage':" + 5 * (30 + 3 + 1));
    }

    @JetStreamCheck
    void shouldReportNoRespondersForASubjectWithoutStream(JetStreamClient js) throws IOException {
        js.createStream();
        js.request("elsewhere", "x").hasStatus("503");
        js.api("STREAM.DELETE.S").succeeds();
        js.request("s.a", "x").hasStatus("503");
    }

    @JetStreamCheck
    void shouldReportNoRespondersForAMissingConsumerAndWithoutDirectGet(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.pull(1).next().hasStatus("503");
        js.request("$JS.API.DIRECT.GET.S", "{'seq':1}").hasStatus("503");
        js.request("$JS.API.DIRECT.GET.MISSING", "{'seq':1}").hasStatus("503");
    }

    @JetStreamCheck
    void shouldListNoNamesWithoutStreams(JetStreamClient js) throws IOException {
        JsonReply names = js.api("STREAM.NAMES").has("'type':'" + TYPE + "stream_names_response','total':0");
        assertThat(names.texts("/streams", "")).isEmpty();
    }

    @JetStreamCheck
    void shouldRefuseTruncatedJson(JetStreamClient js) throws IOException {
        JsonReply reply =
                js.request("$JS.API.STREAM.CREATE.S", "{'name':'S'").json().fails(400, 10025);
        assertThat(reply.text("/type")).isEqualTo(TYPE + "stream_create_response");
    }

    @JetStreamCheck
    void shouldCarryOutARequestWithoutReplySubjectSilently(JetStreamClient js) throws IOException {
        JetStreamInbox everything = js.subscribe(">");
        js.send("$JS.API.STREAM.CREATE.S", null, JsonReply.quoted("{'name':'S'}"));
        eventually(() -> js.streamInfo().succeeds());
        assertThat(everything.drain())
                .filteredOn(frame -> !frame.subject().startsWith("$JS."))
                .noneMatch(frame -> frame.body().contains("stream_create_response"));
    }

    @JetStreamCheck
    void shouldFillInTheDefaultsOfAStream(JetStreamClient js) throws IOException {
        js.createStream()
                .has("'type':'" + TYPE + "stream_create_response','did_create':true")
                .has("""
                        'config':{'name':'S','subjects':['s.>'],'max_consumers':-1,'max_msgs':-1,'max_bytes':-1,'max_age':0,
                          'max_msgs_per_subject':-1,'max_msg_size':-1,'retention':'limits','discard':'old','storage':'file',
                          'num_replicas':1,'duplicate_window':120000000000},
                        'state':{'messages':0,'bytes':0,'first_seq':0,'last_seq':0,'consumer_count':0}""")
                .has("'state':{'first_ts':'" + JetStreamClient.ZERO_TIME + "'}");
    }

    @JetStreamCheck
    void shouldCreateAStreamAgainOnlyWithTheSameConfiguration(JetStreamClient js) throws IOException {
        js.createStream();
        js.tryCreateStream().succeeds();
        js.tryCreateStream("'max_msgs':5").fails(400, 10058);
        js.api("STREAM.CREATE.S", "'name':'B'").fails(400, 10056);
    }

    @JetStreamCheck
    void shouldRefuseOverlappingSubjectsAndBadNames(JetStreamClient js) throws IOException {
        js.createStream();
        js.api("STREAM.CREATE.B", "'name':'B','subjects':['s.x']").fails(400, 10065);
        js.api("STREAM.CREATE.B", "'name':'B','subjects':['a','a']")
                .fails(500, 10052, "subject \"a\" overlaps with \"a\"");
        js.api("STREAM.CREATE.a*", "'name':'a*'").fails(500, 10052);
        js.api("STREAM.CREATE.a/b", "'name':'a/b'").fails(400, 10128);
    }

    @JetStreamCheck
    void shouldUseTheNameAsSubjectIfThereIsNone(JetStreamClient js) throws IOException {
        js.api("STREAM.CREATE.A", "'name':'A'").has("'config':{'subjects':['A']}");
        js.createStream();
        js.api("STREAM.UPDATE.S", "'name':'S'").has("'config':{'subjects':['S']}");
        js.publish("S", "x").has("'stream':'S'");
        js.request("s.a", "x").hasStatus("503");
    }

    @JetStreamCheck
    void shouldKeepTheDuplicateWindowWithinMaxAge(JetStreamClient js) throws IOException {
        js.tryCreateStream("'max_age':5").fails(500, 10052, "max age needs to be >= 100ms");
        js.tryCreateStream("'max_age':" + nanos(1000), "'duplicate_window':" + nanos(2000))
                .fails(500, 10052);
        js.createStream("'max_age':" + nanos(1000)).has("'config':{'duplicate_window':" + nanos(1000) + "}");
    }

    @JetStreamCheck
    void shouldUpdateOnlyWhatMayChange(JetStreamClient js) throws IOException {
        js.updateStream().fails(404, 10059, "stream not found");
        js.createStream();
        js.updateStream("'storage':'memory'").fails(500, 10052);
        js.updateStream("'retention':'workqueue'").fails(500, 10052);
        js.updateStream("'mirror_direct':true").succeeds(); // refused only at creation
        js.updateStream("'description':'new'")
                .has("'type':'" + TYPE + "stream_update_response','config':{'description':'new'}");
    }

    @JetStreamCheck
    void shouldReportSubjectsAndDeletedSequences(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.api("STREAM.INFO.S", "'subjects_filter':'>'")
                .has("'total':2,'state':{'num_subjects':2,'subjects':{'s.a':3,'s.b':2}}");
        js.deleteMessage(2).succeeds();
        js.api("STREAM.INFO.S", "'deleted_details':true").has("'state':{'deleted':[2],'num_deleted':1}");
    }

    @JetStreamCheck
    void shouldFindStreamsBySubject(JetStreamClient js) throws IOException {
        js.createStream();
        js.api("STREAM.NAMES", "'subject':'s.a'").has("'streams':['S']");
        js.api("STREAM.NAMES", "'subject':'s.*'").has("'streams':['S']");
        js.api("STREAM.NAMES", "'subject':'x'").has("'total':0");
    }

    @JetStreamCheck
    void shouldDeleteAMessageOnce(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.deleteMessage(2).has("'success':true");
        js.deleteMessage(2).fails(400, 10043, "sequence 2 not found");
        js.deleteMessage(99).fails(500, 10057);
        js.deleteMessage(0).fails(500, 10057);
    }

    @JetStreamCheck
    void shouldMoveTheFirstSequenceAndNeverReuseOne(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.deleteMessage(1).succeeds();
        js.assertState("'first_seq':2");
        js.deleteMessage(3).succeeds();
        js.deleteMessage(2).succeeds();
        js.assertState("'first_seq':4,'messages':2");
        js.api("STREAM.PURGE.S").has("'success':true,'purged':2");
        js.assertState(
                "'messages':0,'bytes':0,'first_seq':6,'last_seq':5,'first_ts':'" + JetStreamClient.ZERO_TIME + "'");
        js.publish("s.a", "x").has("'seq':6");
    }

    @JetStreamCheck
    void shouldPurgeByFilterSequenceAndCount(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.store("s.b", "s.a", "s.b", "s.a", "s.b");
        js.api("STREAM.PURGE.S", "'filter':'s.a','keep':2").has("'purged':3");
        js.api("STREAM.INFO.S", "'deleted_details':true").has("'state':{'messages':7,'first_seq':2,'deleted':[3,5]}");
        js.api("STREAM.PURGE.S", "'seq':1").has("'purged':0");
        js.api("STREAM.PURGE.S", "'seq':1,'keep':1").fails(400, 10003);
    }

    @JetStreamCheck
    void shouldContinueAtTheSequenceOfAPurgeBeyondTheEnd(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer("'ack_policy':'all'");
        js.createNamed("T", "'sources':[{'name':'S'}]");
        awaitCopies(js, 5);
        JetStreamInbox inbox = js.pull(6);
        inbox.receives(1, 2, 3, 4, 5);
        js.api("STREAM.PURGE.S", "'seq':10000000000").has("'purged':5");
        js.store("s.a");
        js.ack(inbox.receives(10_000_000_000L).get(0), "+ACK");
        js.assertAckFloor(6, 10_000_000_000L);
        awaitCopies(js, 6);
    }

    private static void awaitCopies(JetStreamClient js, int count) {
        JetStreamClient.eventually(() -> js.api("STREAM.INFO.T").has("'state':{'messages':" + count + "}"));
    }

    @JetStreamCheck
    void shouldKeepMessagesForAConsumerThatIsCreatedAfterAnUpdateToInterest(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.putConsumer("OTHER", "'ack_policy':'explicit'", "'filter_subject':'s.a'");
        js.updateStream("'retention':'interest'").has("'config':{'retention':'interest'}");
        js.createConsumer("'filter_subject':'s.b'");
        js.pull(2).receives(2, 4);
    }

    @JetStreamCheck
    void shouldDeleteAStreamOnce(JetStreamClient js) throws IOException {
        js.createStream();
        js.api("STREAM.DELETE.S", "'a':1").fails(400, 10038);
        js.api("STREAM.DELETE.S").has("'success':true");
        js.api("STREAM.DELETE.S").fails(404, 10059);
    }

    @JetStreamCheck
    void shouldRefuseAllChangesOfASealedStream(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.updateStream("'sealed':true")
                .has("'config':{'sealed':true,'discard':'new','deny_delete':true,'deny_purge':true}");
        js.publish("s.a", "x").fails(400, 10109);
        js.api("STREAM.PURGE.S").fails(400, 10109);
        js.deleteMessage(1).fails(400, 10109);
        js.updateStream().fails(500, 10052);
        js.assertState("'messages':5");
    }

    @JetStreamCheck
    void shouldListStreamsInSortedPages(JetStreamClient js) throws IOException {
        List<String> names = IntStream.range(0, 300).mapToObj(i -> "N" + i).toList();
        List<JetStreamInbox> answers = new ArrayList<>();
        for (String name : names) {
            answers.add(js.ask("$JS.API.STREAM.CREATE." + name, "{'name':'" + name + "','storage':'memory'}"));
        }
        answers.forEach(answer -> answer.next().json().succeeds());

        List<String> sorted = names.stream().sorted().toList();
        JsonReply first = js.api("STREAM.LIST").has("'total':300,'offset':0,'limit':256");
        assertThat(first.texts("/streams", "/config/name")).isEqualTo(sorted.subList(0, 256));
        JsonReply second = js.api("STREAM.LIST", "'offset':256").has("'total':300,'offset':256");
        assertThat(second.texts("/streams", "/config/name")).isEqualTo(sorted.subList(256, 300));
    }

    @JetStreamCheck
    void shouldGetAMessageBySequence(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.publish("s.c", "x", "Key: value").succeeds();
        JsonReply plain = js.getMessage(1)
                .has("'message':{'subject':'s.a','seq':1,'data':'MA=='}")
                .lacks("/message/hdrs");
        assertThat(Instant.parse(plain.text("/message/time")))
                .isEqualTo(Instant.parse(js.streamInfo().text("/state/first_ts")));
        assertThat(Base64.getDecoder().decode(js.getMessage(6).text("/message/hdrs")))
                .asString(UTF_8)
                .isEqualTo("NATS/1.0\r\nKey: value\r\n\r\n");
        js.getMessage(99).fails(404, 10037, "no message found");
        js.api("STREAM.MSG.GET.S", "").fails(400, 10003);
        js.api("STREAM.MSG.GET.S", "'seq':1,'last_by_subj':'s.a'").fails(400, 10003);
    }

    @JetStreamCheck
    void shouldGetTheLastAndTheNextMessageOfASubject(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.api("STREAM.MSG.GET.S", "'last_by_subj':'s.*'").has("'message':{'seq':5}");
        js.api("STREAM.MSG.GET.S", "'last_by_subj':'s.b'").has("'message':{'seq':4}");
        js.api("STREAM.MSG.GET.S", "'last_by_subj':'s.'").fails(404, 10037);
        js.api("STREAM.MSG.GET.S", "'next_by_subj':'s.b','seq':3").has("'message':{'seq':4}");
    }

    @JetStreamCheck
    void shouldAnswerADirectGetWithTheMessageOrAStatus(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'allow_direct':true");
        String get = "$JS.API.DIRECT.GET.S";
        JetStreamInbox inbox = js.ask(get + ".s.a", "");
        JetStreamFrame last = inbox.next()
                .hasHeader("Nats-Stream", "S")
                .hasHeader("Nats-Subject", "s.a")
                .hasHeader("Nats-Sequence", 5);
        assertThat(last.subject()).isEqualTo(inbox.subject());
        assertThat(last.body()).isEqualTo("4");
        assertThat(Instant.parse(last.header("Nats-Time-Stamp")))
                .isEqualTo(Instant.parse(js.streamInfo().text("/state/last_ts")));

        js.request(get + ".s.missing", "").hasStatus("404 Message Not Found");
        js.request(get, "").hasStatus("408 Empty Request");
        js.request(get, "x").hasStatus("408 Malformed Request");
        JetStreamFrame bare = js.request(get, "{'seq':2,'no_hdr':true}");
        assertThat(bare.headerBlock()).isEmpty();
        assertThat(bare.body()).isEqualTo("1");
    }

    @JetStreamCheck
    void shouldAnnounceItsApiLevel(JetStreamClient js) throws IOException, InterruptedException {
        String version = js.library().getServerInfo().getVersion();
        assertThat(version).startsWith("2.15.");
        js.request("$JS.API.INFO", "", "Nats-Required-Api-Level: 5").json().has("'api':{'level':5}");
        js.request("$JS.API.INFO", "", "Nats-Required-Api-Level: 6").json().fails(412, 10185);
        String metadata = "'config':{'metadata':{'_nats.ver':'" + version + "','_nats.level':'5','_nats.req.level':";
        js.createStream("'allow_msg_ttl':true").has(metadata + "'1'}}");
        js.updateStream("'allow_msg_ttl':true,'allow_msg_schedules':true").has(metadata + "'2'}}");
        js.createConsumer().has(metadata + "'0'}}");
    }

    @JetStreamCheck
    void shouldAuditEachRequestExceptASuccessfulGet(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createNamed("AUDIT", "'subjects':['$JS.EVENT.ADVISORY.API']").succeeds();
        JetStreamInbox audits = js.newInbox();
        js.api(
                        "CONSUMER.CREATE.AUDIT.C",
                        "'stream_name':'AUDIT','config':{'deliver_subject':'" + audits.subject() + "'}")
                .succeeds();
        audits.next().json().has("'subject':'$JS.API.STREAM.CREATE.AUDIT'");
        audits.next().json().has("'subject':'$JS.API.CONSUMER.CREATE.AUDIT.C'");

        js.getMessage(1).succeeds();
        js.getMessage(9).fails(404, 10037);

        JsonReply audit = audits.next().json().has("""
                'type':'io.nats.jetstream.advisory.v1.api_audit','subject':'$JS.API.STREAM.MSG.GET.S',
                'client':{'acc':'$G','name':'raw','host':'127.0.0.1','kind':'Client'}""");
        assertThat(audit.text("/server")).isNotEmpty();
        JsonReply.parse(audit.text("/request")).has("'seq':9");
        JsonReply.parse(audit.text("/response")).fails(404, 10037);
    }

    @JetStreamCheck
    void shouldAnnounceTheDeletionOfAStreamAndOfItsConsumers(JetStreamClient js) throws IOException {
        js.createStream();
        js.putConsumer("first").succeeds();
        js.putConsumer("second").succeeds();
        List<JetStreamInbox> advisories = new ArrayList<>();
        for (String event : List.of("STREAM.DELETED.S", "CONSUMER.DELETED.S.first", "CONSUMER.DELETED.S.second")) {
            advisories.add(js.subscribe("$JS.EVENT.ADVISORY." + event));
        }
        js.streamInfo(); // the leader learns of the subscriptions
        js.api("STREAM.DELETE.S").succeeds();

        advisories.forEach(inbox -> inbox.next().json().has("'stream':'S','action':'delete'"));
    }
}
