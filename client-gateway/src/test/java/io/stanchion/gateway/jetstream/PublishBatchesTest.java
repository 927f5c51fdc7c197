package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.JetStreamFixture.INBOX;
import static io.stanchion.gateway.jetstream.JetStreamFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.Limit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.StreamConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limits of batches, and the outcomes that a real log rarely has. */
class PublishBatchesTest {
    private static final PublishingClient ANN = JetStreamFixture.user("ann", ">", ">");
    private static final String COMMIT = "\r\nNats-Batch-Commit: 1";

    private final JetStreamFixture js = new JetStreamFixture();

    @BeforeEach
    void createStream() {
        js.service.onStream(StreamConfig.newBuilder()
                .setName("S")
                .addSubjects("s")
                .setAllowAtomic(true)
                .setAllowBatched(true)
                .build());
        for (String subject : List.of(INBOX + ".>", "_R_.x", "$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED.S")) {
            js.router.subscribe(
                    Subject.of(subject),
                    null,
                    SubscriptionScope.CLUSTER,
                    message -> js.answers.add(
                            message.content().toString(StandardCharsets.UTF_8).replace('"', '\'')));
        }
    }

    private void atomic(PublishingClient user, String id, int sequence, String moreHeaders, int bytes) {
        js.send(
                user,
                "s",
                INBOX,
                "Nats-Batch-Id: " + id + "\r\nNats-Batch-Sequence: " + sequence + moreHeaders,
                "x".repeat(bytes));
    }

    private void fast(String control) {
        js.send(ROOT, "s", INBOX + ".b." + control + ".$FI", "", "x");
    }

    private void passTimeout() {
        for (int i = 0; i < 30 && !js.timers.isEmpty(); i++) {
            js.timers.remove().run();
        }
    }

    @Test
    void shouldAbandonAnIdleBatchAndReturnItsMemory() {
        atomic(ROOT, "b", 1, "", 1_000);
        passTimeout();

        assertThat(js.answer()).contains("stream_batch_abandoned", "'batch':'b','reason':'timeout'");
        assertThat(js.resources.takenBytes()).isZero();
        assertThat(js.timers).isEmpty();
    }

    @Test
    void shouldCheckTheRequiredApiLevelAndNotStoreIt() {
        atomic(ROOT, "b", 1, "\r\nNats-Required-Api-Level: 99", 1);
        assertThat(js.answer()).contains("10185");
        js.send(ROOT, "s", INBOX + ".b.1.ok.1.2.$FI", "Nats-Required-Api-Level: x", "x");
        assertThat(js.log.streamPublications).isEmpty();

        atomic(ROOT, "b", 1, "\r\nNats-Required-Api-Level: 2" + COMMIT, 1);
        assertThat(js.log.streamPublications.get(0).atomicBatch().getRecords().toStringUtf8())
                .endsWith("Nats-Batch-Sequence: 1" + COMMIT + "\r\n\r\n");
        js.send(ROOT, "s", INBOX + ".b.1.ok.1.2.$FI", "Nats-Required-Api-Level: 4", "x");
        assertThat(js.log.streamPublications.get(1).recordBytes()).isEqualTo(StreamRecordCursor.length(1, 0, 1));
    }

    @Test
    void shouldEndAFastBatchThatRequiresALaterApiLevel() {
        fast("9.ok.1.0");
        js.send(ROOT, "s", INBOX + ".b.9.ok.2.1.$FI", "Nats-Required-Api-Level: 99", "x");
        fast("9.ok.3.1");
        js.log.streamPublications.get(0).onStored(1);
        assertThat(js.answer()).contains("10185", "'stream':'S'").doesNotContain("'type'");

        fast("9.ok.4.1");
        assertThat(js.answer()).contains("10208");
        assertThat(js.log.streamPublications).hasSize(1);
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldMakeNoHeaderOfTheRestOfARemovedLine() {
        ByteString forged = ByteString.copyFromUtf8("NATS/1.0\r\nA: b\r\r\nNats-Batch-X: " + "\n".repeat(60_000)
                + "\r\nC: d\r\r\nNats-Batch-Y: 1\nNats-Stream-Source: X 9\r\n\r\n");
        assertThat(StoredHeaders.ofMirror(forged).toStringUtf8()).isEqualTo("NATS/1.0\r\nA: b\r\r\nC: d\r\r\n\r\n");
        assertThat(StoredHeaders.withSource(forged, "S 1", ByteString.EMPTY, "").toStringUtf8())
                .doesNotContain("X 9");
    }

    @Test
    void shouldKeepTheBatchesOfUsersApart() {
        IntStream.rangeClosed(0, 50).forEach(i -> atomic(ANN, "b" + i, 1, "", 1));
        assertThat(js.answer()).contains("10210");
        atomic(ROOT, "b0", 2, COMMIT, 1);
        assertThat(js.answer()).contains("10176");

        atomic(ROOT, "b0", 1, COMMIT, 1);
        atomic(ANN, "b0", 2, COMMIT, 1);
        assertThat(js.log.streamPublications)
                .extracting(
                        commit -> StreamRecordCursor.count(commit.atomicBatch().getRecords()))
                .containsExactly(1, 2);
        assertThat(js.router.limitCounters().count(Limit.OPEN_BATCHES)).isPositive();
    }

    @Test
    void shouldUploadABatchWithALargeMessageAndChargeItsUser() {
        atomic(ANN, "b", 1, "", 2_000_000);
        atomic(ANN, "b", 2, COMMIT, 1);

        StreamPublication commit = js.log.streamPublications.get(0);
        assertThat(commit.atomicBatch().getRecords()).isEmpty();
        assertThat(StreamRecordCursor.count(ByteString.copyFrom(ByteBufUtil.getBytes(commit.largeData()))))
                .isEqualTo(2);
        assertThat(commit.command().getUser()).isEqualTo("ann");
        commit.onStored(1);
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldChargeAUserUntilTheLogHasAnswered() {
        IntStream.range(0, 10).forEach(i -> atomic(ANN, "b" + i, 1, COMMIT, 1_000_000));
        assertThat(js.answer()).contains("no memory for this atomic batch");
        atomic(ROOT, "b", 1, COMMIT, 100_000);
        assertThat(js.log.streamPublications).hasSize(5);

        js.log.streamPublications.forEach(commit -> commit.onRefused(Refusals.of(Refusal.Code.NO_LEADER)));
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldCountOnlyTheMessagesBeforeARefusalThatOvertakesThem() {
        List.of("2.fail.1.0", "2.fail.2.1", "2.fail.3.1").forEach(this::fast);
        js.log.streamPublications.get(1).onRefused(Refusals.of(Refusal.Code.OVERLOADED));
        fast("2.fail.4.1");
        passTimeout();
        js.log.streamPublications.get(0).onStored(7);
        js.log.streamPublications.get(2).onError(JetStreamError.FAST_BATCH_INTERRUPTED.toProto());

        assertThat(js.log.streamPublications)
                .extracting(part -> part.conditions().getBatchPosition().getFollowsUnanswered())
                .containsExactly(false, true, true);
        assertThat(js.answers)
                .containsExactly(
                        "{'type':'ack','seq':0,'msgs':2}",
                        "{'type':'err','seq':2,'error':{'code':429,'err_code':10167,'description':'too many requests'}}",
                        "{'stream':'S','seq':7,'domain':'hub','batch':'b','count':1}");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldAcknowledgeNothingThatStillWaitsForTheLog() {
        List.of("1.ok.1.0", "1.ok.2.1").forEach(this::fast);
        js.log.streamPublications.get(1).onRefused(Refusals.of(Refusal.Code.OVERLOADED));
        fast("1.ok.5.4");
        assertThat(js.answer()).isEqualTo("{'type':'ack','seq':0,'msgs':1}");

        js.log.streamPublications.get(0).onStored(1);
        assertThat(js.answer()).isEqualTo("{'type':'ack','seq':5,'msgs':1}");
    }

    @Test
    void shouldFindTheControlSubjectBehindAnImport() {
        js.send(ROOT, "s", "_R_.x", "Nats-Request-Info: {\"acc\":\"B\",\"reply\":\"inbox.b.7.ok.1.0.$FI\"}", "x");

        assertThat(js.answers).containsExactly("{'type':'ack','seq':0,'msgs':7}");
    }
}
