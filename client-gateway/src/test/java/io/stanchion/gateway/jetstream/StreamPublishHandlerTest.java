package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.JetStreamFixture.INBOX;
import static io.stanchion.gateway.jetstream.JetStreamFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.FixedStreamingGuard;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.Limit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.Login;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamPublishHandlerTest {
    private final JetStreamFixture js = new JetStreamFixture();

    @BeforeEach
    void createStream() {
        js.onStream("S", "s.*");
    }

    private StreamRecordCursor.Fields recordOf(StreamPublication publication) {
        byte[] record = new byte[publication.recordBytes()];
        publication.writeRecord(record, 0);
        return StreamRecordCursor.parse(ByteString.copyFrom(record));
    }

    @Test
    void shouldStoreSubjectHeadersAndDataAndAnswerWithTheSequence() {
        js.send(ROOT, "s.a", INBOX, "Nats-Msg-Id:q\r\nNats-Expected-Last-Subject-Sequence: 0", "hello");
        StreamPublication publication = js.log.streamPublications.get(0);

        StreamRecordCursor.Fields record = recordOf(publication);
        publication.onStored(1090);

        assertThat(Stream.of(record.subject(), record.headers(), record.data()).map(ByteString::toStringUtf8))
                .containsExactly(
                        "s.a", "NATS/1.0\r\nNats-Msg-Id:q\r\nNats-Expected-Last-Subject-Sequence: 0\r\n\r\n", "hello");
        assertThat(publication.conditions().build())
                .isEqualTo(PublishConditions.newBuilder()
                        .setMessageId(ByteString.copyFromUtf8("q"))
                        .setExpectedLastSubjectSequence(0)
                        .build());
        assertThat(js.answers).containsExactly("{'stream':'S','seq':1090,'domain':'hub'}");
    }

    @ParameterizedTest
    @CsvSource({
        "Nats-TTL: 1s, 10166",
        "Nats-Batch-Id: b, 10174",
        "Nats-Incr: +1, 10168",
        "Nats-Schedule: @hourly, 10188",
        "Nats-Rollup: zz, 10111"
    })
    void shouldRefuseAHeaderThatNoStreamAllows(String header, int code) {
        js.send(ROOT, "s.a", INBOX, header, "");

        assertThat(js.log.streamPublications).isEmpty();
        assertThat(js.answer()).contains("'err_code':" + code).endsWith("'stream':'S','seq':0}");
    }

    @ParameterizedTest
    @CsvSource({"true, t.out, t.in, 1", "true, t.x, t.in, 0", "true, t.out, t.y, 0", "false, t.x, t.y, 1"})
    void shouldApplyStrictPermissionsToASchedule(boolean isStrict, String target, String source, int stored) {
        js.hasStrictPermissions = isStrict;
        js.service.onStream(StreamConfig.newBuilder()
                .setName("T")
                .addSubjects("t.*")
                .setAllowMsgSchedules(true)
                .build());
        String headers =
                "Nats-Schedule: @hourly\r\nNats-Schedule-Target: " + target + "\r\nNats-Schedule-Source: " + source;

        js.send(JetStreamFixture.user("user", "t.plan t.out", "_INBOX.> t.in"), "t.plan", INBOX, headers, "");

        assertThat(js.log.streamPublications).hasSize(stored);
    }

    @Test
    void shouldAnswerNoRespondersIfTheStreamWasDeletedMeanwhile() {
        js.ask("s.a", "");

        js.log.streamPublications.get(0).onError(JetStreamError.STREAM_NOT_FOUND.toProto());

        assertThat(js.answer()).startsWith("NATS/1.0 503\r\n");
    }

    @Test
    void shouldHoldALargeMessageUntilTheLogRefusesIt() {
        ByteBuf content = Unpooled.wrappedBuffer(new byte[LargeMessageReference.INLINE_BYTES_MAX + 1]);
        js.router.publish(new Message(Subject.of("s.a"), Subject.of(INBOX), 0, content, null, ROOT));
        assertThat(content.release()).isFalse();

        js.log.streamPublications.get(0).onRefused(Refusals.of(Refusal.Code.DISK_FULL));

        assertThat(content.refCnt()).isZero();
        assertThat(js.answer()).contains("'code':503", "the disk is nearly full");
    }

    @Test
    void shouldStoreNeitherInternalTrafficNorWhatAServiceSends() {
        js.router.guardWith(new FixedStreamingGuard(List.of(Subject.of("custom.discover"))));
        js.onStream("S", ">");

        Stream.of("_STAN.pub.c.secret", "_INBOX.other.1", "custom.discover", "_R_.x", "$SYS._INBOX.x", "plain")
                .forEach(subject -> js.send(ROOT, subject, null, "", ""));
        js.send(ROOT, "$JS.API.STREAM.CREATE.T", "forged", "", "garbage");

        assertThat(js.log.streamPublications)
                .extracting(publication -> recordOf(publication).subject().toStringUtf8())
                .containsExactly("_INBOX.other.1", "plain", "$JS.API.STREAM.CREATE.T");
    }

    @ParameterizedTest
    @CsvSource({"_INBOX.ann.>, true", "*.orders, true", "_INBOX.>, false", ">, false", "*.*.*, false"})
    void shouldLetAUserCaptureOnlyItsOwnInboxesEvenWithoutStrictPermissions(String subject, boolean isAccepted) {
        js.hasStrictPermissions = false;
        js.send(
                JetStreamFixture.user("ann", ">", "_INBOX.ann.>"),
                "$JS.API.STREAM.CREATE.T",
                INBOX,
                "",
                "{'name':'T','no_ack':true,'subjects':['" + subject + "']}");

        assertThat(js.answers).hasSize(isAccepted ? 0 : 1).allMatch(answer -> answer.contains("it includes inboxes"));
    }

    @Test
    void shouldStoreAMessageOnceWhileAnOldAndANewSubjectMatchIt() {
        js.onStream("S", "s.*", "s.>");
        js.ask("s.a", "");
        js.ask("s.a", "");

        assertThat(js.log.streamPublications).hasSize(2);
    }

    @Test
    void shouldStoreAKeyThatIsPutThroughTheDomain() {
        js.onStream("KV_b", "$KV.b.>");

        assertThat(js.ask("$JS.hub.API.$KV.b.k", "v")).isTrue();
        assertThat(js.ask("$JS.hub.API.$KV.other.k", "v")).isFalse();

        assertThat(recordOf(js.log.streamPublications.get(0)).subject().toStringUtf8())
                .isEqualTo("$KV.b.k");
    }

    @Test
    void shouldNotStoreTheRequestInfoThatAnotherServerHasAdded() {
        js.send(ROOT, "s.a", INBOX, "Color: red\r\nNats-Request-Info: {\"acc\":\"B\"}", "");

        assertThat(recordOf(js.log.streamPublications.get(0)).headers().toStringUtf8())
                .isEqualTo("NATS/1.0\r\nColor: red\r\n\r\n");
    }

    @Test
    void shouldStoreAdvisories() {
        js.onStream("DEAD", "$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.>");

        js.service.publish(Advisory.newBuilder()
                .setKind(Advisory.Kind.MAX_DELIVERIES)
                .setStream("S")
                .setConsumer("C")
                .setStreamSeq(4)
                .setDeliveries(2)
                .build());

        StreamRecordCursor.Fields record = recordOf(js.log.streamPublications.get(0));
        assertThat(record.subject().toStringUtf8()).endsWith("MAX_DELIVERIES.S.C");
        assertThat(record.data().toStringUtf8().replace('"', '\''))
                .startsWith("{'type':'io.nats.jetstream.advisory.v1.max_deliver','id':")
                .endsWith("'stream':'S','consumer':'C','stream_seq':4,'deliveries':2,'domain':'hub'}");
    }

    @Test
    void shouldCountARequestThatOvertakesAPublishBecauseTooManyWait() {
        js.send(ROOT, "s.a", null, "", "before");
        for (int i = 0; i <= 1024; i++) {
            js.ask("$JS.API.STREAM.INFO.S", "");
        }

        assertThat(js.calls).hasSize(1);
        assertThat(js.router.limitCounters().count(Limit.REQUEST_ORDER)).isOne();
    }

    @Test
    void shouldLetARequestSeeTheMessagesThatItsClientHasPublishedWithoutAPubAck() {
        js.send(ROOT, "s.a", null, "", "before");
        js.ask("$JS.API.STREAM.INFO.S", "");
        js.send(ROOT, "s.a", null, "", "after");
        assertThat(js.calls).isEmpty();

        js.log.streamPublications.get(0).onStored(1);

        assertThat(js.calls).hasSize(1);
    }

    @Test
    void shouldStoreNoInboxThroughASubjectThatNeedsNoPermissionForInboxes() {
        js.onStream("S", "*.bob.*", "_INBOX.ann.>");
        js.send(ROOT, "_INBOX.bob.1", null, "", "");

        assertThat(js.log.streamPublications).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"32, 1", "33, 0"})
    void shouldEndAVeryLongChainOfStreams(int hops, int stored) {
        List<String> headers =
                IntStream.range(0, hops).mapToObj(i -> "Nats-Stream: S" + i).toList();
        js.send(
                new ServerSender(ServerSender.Kind.REPUBLISH, Login.ANONYMOUS),
                "s.a",
                null,
                String.join("\r\n", headers),
                "x");

        assertThat(js.log.streamPublications).hasSize(stored);
    }
}
