package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.JetStreamFixture.INBOX;
import static io.stanchion.gateway.jetstream.JetStreamFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.limit.Limit;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ConsumerCommandReply;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.ReplicaInfo;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.stream.PurgeProgress;
import io.stanchion.proto.stream.StreamReply;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiRequestsTest {
    private final JetStreamFixture js = new JetStreamFixture();

    @Test
    void shouldAnswerACreateOnlyWhenTheNodesListenOnTheSubjects() {
        js.ask("$JS.API.STREAM.CREATE.S", "{'name':'S','subjects':null,'metadata':{'b':'','a':'1','_nats.ver':'2'}}");
        js.applied(StreamReply.newBuilder().setCreatedNanos(1_500_000_000));
        assertThat(js.answers).isEmpty();

        js.replied(LeaderReply.newBuilder());

        assertThat(js.answer().replaceFirst("'ts':'[^']*'", "'ts':''"))
                .isEqualTo(
                        "{'type':'io.nats.jetstream.api.v1.stream_create_response','config':{'name':'S','subjects':['S'],"
                                + "'retention':'limits','max_consumers':-1,'max_msgs':-1,'max_bytes':-1,'max_age':0,'max_msgs_per_subject':-1,"
                                + "'max_msg_size':-1,'discard':'old','storage':'file','num_replicas':1,'duplicate_window':120000000000,"
                                + "'compression':'none','allow_direct':false,'mirror_direct':false,'sealed':false,'deny_delete':false,"
                                + "'deny_purge':false,'allow_rollup_hdrs':false,'allow_msg_ttl':false,'consumer_limits':{},'metadata':{'a':'1','b':'',"
                                + "'_nats.level':'5','_nats.req.level':'0','_nats.ver':'2.15.3'}},"
                                + "'created':'1970-01-01T00:00:01.500Z','state':{'messages':0,'bytes':0,'first_seq':0,"
                                + "'first_ts':'0001-01-01T00:00:00Z','last_seq':0,'last_ts':'0001-01-01T00:00:00Z','consumer_count':0},"
                                + "'domain':'hub','ts':'','did_create':true}");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldRefuseInTheSystemAccountOnlyWhatNobodyServes() {
        js.service.close();
        JetStreamService.refuseUnserved(js.router);
        js.router.subscribe(Subject.of("$JS.API.SERVER.REMOVE"), null, SubscriptionScope.CLUSTER, request -> true);

        assertThat(js.ask("other", "")).isFalse();
        js.ask("$JS.API.SERVER.REMOVE", "");
        assertThat(js.answers).isEmpty();
        js.ask("$JS.API.ACCOUNT.PURGE.A", "");
        assertThat(js.answer()).contains("account_purge_response", "stanchion delete-stream");
        js.ask("$JS.API.STREAM.NAMES", "");
        assertThat(js.answer()).contains("10039");
    }

    @Test
    void shouldKeepAnOverlongCopyWithinTheTargetOfItsTransform() {
        Subject copied = StreamSubjectTransform.of("a.*", "b.$1.$1").applyToCopy(Subject.of("a." + "x".repeat(9_000)));

        assertThat(copied.toString()).matches("b(\\.\\w{8}){2}");
    }

    @Test
    void shouldGiveAStreamWithSourcesNoDefaultDuplicateWindow() {
        js.ask("$JS.API.STREAM.CREATE.T", "{'name':'T','sources':[{'name':'S'}]}");

        assertThat(js.log.commands.get(0).getStream().getCreate().getDuplicateWindowNanos())
                .isZero();
        assertThat(js.log.commands.get(0).getStream().hasUnauthorizedOrigins()).isTrue();
    }

    @Test
    void shouldNotAuthorizeTheOriginsOfAStreamThatAnOperatorEdits() {
        js.service
                .newAdminClient()
                .request("STREAM.UPDATE.T", "{'name':'T','sources':[{'name':'S'}]}".replace('\'', '"'))
                .cancel(false);

        assertThat(js.log.commands.get(0).getStream().hasUnauthorizedOrigins()).isFalse();
    }

    @Test
    void shouldAcceptTheZeroValuesOfLaterVersions() {
        js.ask(
                "$JS.API.STREAM.CREATE.S",
                "{'name':'S','pedantic':false,'allow_msg_ttl':true,'allow_atomic':false,'persist_mode':'default','new':[1]}");
        js.ask(
                "$JS.API.CONSUMER.CREATE.S",
                "{'stream_name':'S','config':{'pause_until':'0001-01-01T00:00:00Z','priority_policy':'none'}}");

        assertThat(js.answers).isEmpty();
        assertThat(js.log.commands).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            STREAM.CREATE.S     | {'name':'S','persist_mode':'never'}                               | unknown persist_mode
            STREAM.UPDATE.S     | {'name':'S','subject_delete_marker_ttl':1}                        | marker TTL must be at least 1 second
            STREAM.CREATE.S     | {'name':'S','subjects':['a',null]}                                | invalid JSON: wrong value of field subjects
            STREAM.CREATE.S     | {'name':'S','storage':'unrecognized'}                             | invalid JSON: unknown storage
            STREAM.CREATE.S     | {'name':'S','subjects':['a\\r\\nb']}                              | invalid subject
            STREAM.CREATE.S     | {'name':'S','subjects':['_STAN.pub.>']}                           | is reserved
            STREAM.CREATE.S     | {'name':'S','num_replicas':3}                                     | 10074
            ACCOUNT.PURGE.A     | {}                                                                | stanchion delete-stream
            ACCOUNT.STREAM.MOVE.A.S | {}                                                            | streams do not move
            ACCOUNT.STREAM.CANCEL_MOVE.A.S | {}                                                     | streams do not move
            META.RESCUE         | {}                                                                | stanchion restore
            CONSUMER.PEER.EVACUATE.S.C | {}                                                         | stanchion cluster remove
            STREAM.CREATE.S     | null                                                              | invalid JSON
            STREAM.CREATE.S     | {'name':'S','metadata':{'':'\\ud800'}}                            | not valid Unicode
            STREAM.PURGE.S      | {'filter':'\\ud800'}                                              | not valid Unicode
            STREAM.MSG.GET.S    | {'seq':1,'batch':2}                                               | bad request
            STREAM.PURGE.S      | {'keep':-1}                                                       | invalid JSON
            STREAM.LEADER.STEPDOWN.S | {'placement':{'tags':['a']}}                                 | a cluster or a tag is not supported
            CONSUMER.PAUSE.S.C  | {'pause_until':'soon'}                                            | RFC 3339
            CONSUMER.CREATE.S   | {'stream_name':'S','config':{'priority_groups':['a']}}            | 10196
            CONSUMER.CREATE.S   | {'stream_name':'S','config':{'name':'a b'}}                       | consumer name can not contain
            CONSUMER.CREATE.S   | {'stream_name':'S','config':{'deliver_subject':'a 1\\r\\nMSG'}}   | 10112
            CONSUMER.CREATE.S   | {'stream_name':'S','config':{'deliver_subject':'_STAN.pub.c.x'}}  | 10112
            """)
    void shouldRefuseWithoutTheLog(String subject, String body, String error) {
        js.ask("$JS.API." + subject, body);

        assertThat(js.answer()).contains("'error'", error);
        assertThat(js.log.commands).isEmpty();
        assertThat(js.calls).isEmpty();
        assertThat(js.service.errors()).isOne();
        assertThat(js.resources.takenBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            3 | {}                              |
            3 | {'cluster':'east','tags':[]}    |
            3 | {'cluster':'west'}              | the name of this cluster is
            3 | {'cluster':'east','tags':['a']} |
            1 | {'cluster':'west','tags':['a']} |
            """)
    void shouldRefuseAPlacementThatTheClusterDoesNotSatisfy(int nodes, String placement, String reason) {
        js.cluster = ClusterInfo.newBuilder()
                .setName("east")
                .addAllReplicas(Collections.nCopies(nodes - 1, ReplicaInfo.getDefaultInstance()))
                .build();

        js.ask("$JS.API.STREAM.CREATE.S", "{'name':'S','placement':" + placement + "}");

        assertThat(js.log.commands).hasSize(reason == null ? 1 : 0);
        if (reason != null) {
            assertThat(js.answer()).contains("'err_code':10005", "no suitable peers for placement, " + reason);
        }
    }

    @Test
    void shouldLetAStreamKeepTheNameOfItsFormerCluster() {
        js.cluster = ClusterInfo.newBuilder()
                .setName("east")
                .addReplicas(ReplicaInfo.getDefaultInstance())
                .build();
        String config = "{'name':'S','placement':{'cluster':'old','tags':['ssd']}}";
        js.ask("$JS.API.STREAM.RESTORE.S", "{'config':" + config + ",'state':{}}");
        js.service.onStream(
                js.log.commands.get(0).getStream().getLoad().getBegin().getConfig());

        js.ask("$JS.API.STREAM.CREATE.S", config);
        js.ask("$JS.API.STREAM.UPDATE.S", config);
        assertThat(js.answers).isEmpty();

        js.ask("$JS.API.STREAM.UPDATE.S", config.replace("old", "west"));
        assertThat(js.answer()).contains("'err_code':10005");
    }

    @Test
    void shouldRefuseARequestForALaterApiLevel() {
        js.send(ROOT, "$JS.API.INFO", INBOX, "Nats-Required-Api-Level: 6", "");

        assertThat(js.answer()).contains("'code':412,'err_code':10185");
    }

    @ParameterizedTest
    @CsvSource({"own.>, true", "$KV.b.>, true", "$KV.other.>, false", "orders.>, false", "*.x, false"})
    void shouldLetAUserStoreOnlyWhatItMayRead(String subject, boolean isAllowed) {
        PublishingClient ann = JetStreamFixture.user("ann", "$JS.API.> orders.> $KV.b.>", "_INBOX.> own.>");

        js.send(ann, "$JS.API.STREAM.CREATE.S", INBOX, "", "{'name':'S','no_ack':true,'subjects':['" + subject + "']}");

        assertThat(js.log.commands).hasSize(isAllowed ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"orders.x, false", "invoices.x, true"})
    void shouldKeepDeliveriesWithTheirUserUnlessItMayPublishThere(String subject, boolean isExclusive) {
        PublishingClient ann = JetStreamFixture.user("ann", "$JS.API.> orders.>", ">");

        js.send(
                ann,
                "$JS.API.CONSUMER.CREATE.S",
                INBOX,
                "",
                "{'stream_name':'S','config':{'deliver_subject':'" + subject + "'}}");

        assertThat(AuthorizedRecipient.ofJetStream(
                        js.log.commands.get(0).getPutConsumer().getRequester()))
                .isEqualTo(AuthorizedRecipient.ofJetStream(ann.login(), isExclusive));
    }

    @Test
    void shouldProposeAConsumerAgainIfItNeedsAFullOverlapCheck() {
        js.ask("$JS.API.CONSUMER.CREATE.S", "{'stream_name':'S','config':{'filter_subject':'s.a'}}");

        js.applied(ReplyProto.newBuilder()
                .setConsumer(ConsumerCommandReply.newBuilder()
                        .setError(JetStreamError.CONSUMER_CREATE_FAILED.with("undecided"))
                        .setNeedsFullOverlapCheck(true)));

        assertThat(js.log.commands)
                .extracting(command -> command.getPutConsumer().getFullOverlapCheck())
                .containsExactly(false, true);
        assertThat(js.answers).isEmpty();
    }

    @Test
    void shouldApplyTheDenialsOfASubjectToItsAliasInTheDomain() {
        SubjectRules publish = new SubjectRules(null, List.of(SubjectRules.Entry.parse("$JS.API.STREAM.DELETE.S")));
        PublishingClient ann = new StubSender("ann", new Permissions(publish, SubjectRules.ALL, 0, 0), 2);

        js.send(ann, "$JS.hub.API.STREAM.DELETE.S", INBOX, "", "");
        js.send(ann, "$JS.hub.API.STREAM.DELETE.T", INBOX, "", "");

        assertThat(js.log.commands)
                .extracting(command -> command.getStream().getName())
                .containsExactly("T");
    }

    @Test
    void shouldRepeatAnUnfinishedPurgeAndAddUpItsSteps() {
        PurgeProgress progress = PurgeProgress.newBuilder().setFirst(8).build();
        js.ask("$JS.API.STREAM.PURGE.S", "{'filter':'a.*'}");

        js.applied(StreamReply.newBuilder().setPurged(7).setResume(progress));
        js.applied(StreamReply.newBuilder().setPurged(2));
        js.replied(LeaderReply.newBuilder());

        assertThat(js.log.commands.get(1).getStream().getPurge().getResume()).isEqualTo(progress);
        assertThat(js.answer()).endsWith("'success':true,'purged':9}");
    }

    @Test
    void shouldLowerTheLimitOfAPageThatEndsEarly() {
        js.ask("$JS.API.STREAM.NAMES", "{'offset':3}");

        js.replied(QueryReply.newBuilder().setTotal(9).addNames("d").addNames("e"));

        assertThat(js.answer()).endsWith("'total':9,'offset':3,'limit':2,'streams':['d','e']}");
    }

    @Test
    void shouldRefuseTheRequestsOfAUserWithTooManyOpenOnesAndServeOthers() {
        while (js.answers.isEmpty() && js.calls.size() < JetStreamFixture.MEMORY_BYTES / 1024) {
            js.ask("$JS.API.INFO", "");
        }
        int open = js.calls.size();

        js.send(JetStreamFixture.user("ann", ">", ">"), "$JS.API.INFO", INBOX, "", "");

        assertThat(js.answers).singleElement().asString().contains("10008");
        assertThat(js.calls).hasSize(open + 1);
    }

    @Test
    void shouldRefuseAResponseThatExceedsTheShareOfItsUser() {
        js.ask("$JS.API.STREAM.MSG.GET.S", "{'seq':1}");

        js.replied(QueryReply.newBuilder()
                .setMessage(StoredMessage.newBuilder()
                        .setData(ByteString.copyFrom(new byte[JetStreamFixture.MEMORY_BYTES]))));

        assertThat(js.answer()).contains("10023", "STANCHION_HEAP");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldReleaseTheMemoryOfALargeDirectGetWhenItIsRead() {
        js.ask("$JS.API.DIRECT.GET.S.a", "");

        js.replied(QueryReply.newBuilder()
                .setMessage(StoredMessage.newBuilder()
                        .setSubject(ByteString.copyFromUtf8("a"))
                        .setHeaders(ByteString.copyFromUtf8("NATS/1.0\r\nK: v\r\n\r\n"))
                        .setData(ByteString.copyFromUtf8("x".repeat(2 << 20)))));

        assertThat(js.answer())
                .startsWith("NATS/1.0\r\nK: v\r\nNats-Stream: S\r\nNats-Subject: a\r\n")
                .endsWith("Z\r\n\r\n" + "x".repeat(2 << 20));
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldTellAnAccountWithoutJetStreamSo() {
        js.service.close();

        try (SubscriptionHandle unused = JetStreamService.refuse(js.router)) {
            js.ask("$JS.API.INFO", "");
        }

        assertThat(js.answer()).contains("account_info_response", "10039");
    }

    @ParameterizedTest
    @CsvSource({"'', '', false", "g, g, false", "g, '', true", "g, other, true"})
    void shouldChangeADeliverSubjectOnlyWithoutAListenerInItsGroup(String group, String listener, boolean isChanged) {
        js.router.subscribe(
                Subject.of("old"),
                listener.isEmpty() ? null : Subject.of(listener),
                SubscriptionScope.CLUSTER,
                message -> true);
        js.ask("$JS.API.CONSUMER.CREATE.S.C", "{'stream_name':'S','config':{'deliver_subject':'new'}}");

        js.applied(ReplyProto.newBuilder()
                .setConsumer(ConsumerCommandReply.newBuilder()
                        .setError(JetStreamError.CONSUMER_NAME_IN_USE.toProto())
                        .setDeliverSubject("old")
                        .setDeliverGroup(group)));

        assertThat(js.log.commands).hasSize(isChanged ? 2 : 1);
        assertThat(js.answers).hasSize(isChanged ? 0 : 1);
    }

    @Test
    void shouldHoldBackTheFurtherCommandsOfOneUserOnly() {
        for (int i = 0; i < ApiCommandLimiter.PER_USER_MAX + 2; i++) {
            js.ask("$JS.API.STREAM.PURGE.S" + i, "");
        }
        js.send(JetStreamFixture.user("ann", ">", ">"), "$JS.API.STREAM.PURGE.T", INBOX, "", "");
        js.applied(StreamReply.newBuilder());

        assertThat(js.log.commands.subList(ApiCommandLimiter.PER_USER_MAX, js.log.commands.size()))
                .extracting(command -> command.getStream().getName())
                .containsExactly("T", "S" + ApiCommandLimiter.PER_USER_MAX);
    }

    @Test
    void shouldNotLetAChainOfCopiesLengthenASubjectWithoutEnd() {
        StreamSubjectTransform transform = StreamSubjectTransform.of(">", "x".repeat(3_999) + ".>");
        Subject subject = Subject.of("a");
        for (int i = 0; i < 10; i++) {
            subject = transform.applyToCopy(subject);

            assertThat(subject.length()).isLessThanOrEqualTo(16 << 10);
        }
    }

    @Test
    void shouldConfirmADeletionAtTheRecallTimeoutIfTheBarrierIsRefusedOrLate() {
        for (int i = 0; i < 2; i++) {
            js.ask("$JS.API.STREAM.PURGE.U", "");
            js.applied(StreamReply.newBuilder());
        }
        js.replied(LeaderReply.newBuilder().setFailure(LeaderReply.Failure.OVERLOADED));
        assertThat(js.answers).isEmpty();

        List.copyOf(js.timers).forEach(Runnable::run);
        assertThat(js.answers).hasSize(2);
        js.replied(LeaderReply.newBuilder());
        assertThat(js.answers).hasSize(2).allMatch(answer -> answer.contains("'success':true"));
    }

    @Test
    void shouldConfirmADeletionOnlyAfterTheRecallOfPrefetchedMessages() {
        js.ask("$JS.API.STREAM.DELETE.S", "");
        js.applied(StreamReply.newBuilder());
        js.replied(LeaderReply.newBuilder());
        js.ask("$JS.API.STREAM.MSG.DELETE.T", "{'seq':1}");
        js.applied(StreamReply.newBuilder());
        js.ask("$JS.API.STREAM.PURGE.U", "");
        js.applied(StreamReply.newBuilder());
        js.ask("$JS.API.CONSUMER.DELETE.V.C", "");
        js.applied(ReplyProto.newBuilder());
        assertThat(js.answers).isEmpty();
        assertThat(js.calls).extracting(call -> call.getRecalls().getStream()).endsWith("S", "T", "U", "V");

        for (int i = 0; i < 4; i++) {
            js.replied(LeaderReply.newBuilder());
        }

        assertThat(js.answers).hasSize(4).allMatch(answer -> answer.contains("'success':true"));
    }

    @Test
    void shouldFailAMultiLastGetThatLosesAMessageBetweenItsPages() {
        js.ask("$JS.API.DIRECT.GET.S", "{'multi_last':['>']}");
        MessageBatch.Builder page = MessageBatch.newBuilder()
                .setStreamId(7)
                .setUpToSeq(9)
                .addMessages(StoredMessage.newBuilder().setSequence(4));
        js.replied(QueryReply.newBuilder().setBatch(page.setSelected(3)));
        assertThat(js.calls.get(1).getRead().getMessage().getSeq()).isEqualTo(5);
        assertThat(js.calls.get(1).getRead().getMessage().getBatch().getUpToSeq())
                .isEqualTo(9);

        js.replied(QueryReply.newBuilder().setBatch(page.setSelected(1)));

        assertThat(js.answer()).contains("404 Message Not Found");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1"})
    void shouldCountAListOfDeletedSequencesThatIsCutOff(int deleted, int counted) {
        js.ask("$JS.API.STREAM.INFO.S", "{'deleted_details':true}");
        QueryReply.Builder reply = QueryReply.newBuilder();
        reply.addStreamsBuilder().getStateBuilder().setNumDeleted(deleted).addDeleted(7);
        js.replied(reply);

        assertThat(js.answer()).contains("'deleted':[7]");
        assertThat(js.router.limitCounters().count(Limit.DELETED_DETAILS)).isEqualTo(counted);
    }
}
