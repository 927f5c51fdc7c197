package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.jetstream.JetStreamMessageTimersIT.AT_ONCE;
import static io.stanchion.systemtests.jetstream.JetStreamMessageTimersIT.SCHEDULES;
import static io.stanchion.systemtests.jetstream.JetStreamMessageTimersIT.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.jetstream.archive.ArchiveWriter;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.StreamArchive;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;

/** Restores of timers, counters and paused consumers, and of archives that no server would write. */
@InSuite(Suite.JETSTREAM)
class JetStreamRestoreIT {
    private static final long YEAR_2020_NANOS = 1_577_836_800_000_000_000L;
    private static final long HUGE = 1L << 62;

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static ArchiveWriter newArchive(long last, int consumers) {
        return new ArchiveWriter(
                object().put("first_seq", 1).put("last_seq", last).put("consumer_count", consumers), List.of(), 1);
    }

    private static void write(ArchiveWriter archive, long sequence, long timeNanos, String subject, String... headers) {
        archive.writeMessage(
                StoredMessage.newBuilder()
                        .setSequence(sequence)
                        .setTimeNanos(timeNanos)
                        .setSubject(ByteString.copyFromUtf8(subject))
                        .setHeaders(ByteString.copyFromUtf8("NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n"))
                        .build(),
                0);
    }

    private static void restore(JetStreamClient js, ArchiveWriter archive, String fields) throws IOException {
        archive.writeEnd();
        String description = "'config':{'name':'S','subjects':['s.>'],'storage':'file'," + fields + "},'state':{}";
        new StreamArchive("S", description, ByteString.copyFrom(archive.take(Integer.MAX_VALUE)))
                .restore(js)
                .succeeds();
    }

    private static void backUpAndRestore(JetStreamClient js) throws IOException {
        StreamArchive archive = StreamArchive.of(js, "S");
        js.deleteStreams();
        archive.restore(js).succeeds();
    }

    @JetStreamCheck
    void shouldCountATtlFromTheTimeOfItsMessage(JetStreamClient js) throws IOException {
        ArchiveWriter archive = newArchive(3, 0);
        write(archive, 1, YEAR_2020_NANOS, "s.a", "Nats-TTL: never");
        write(archive, 2, YEAR_2020_NANOS, "s.b", "Nats-TTL: 1h");
        write(archive, 3, YEAR_2020_NANOS, "s.c", "Nats-TTL: 1000000h");

        restore(js, archive, "'allow_msg_ttl':true");

        eventually(() -> js.assertState("'messages':2,'first_seq':1,'last_seq':3"));
        js.getMessage(2).fails(404, 10037);
    }

    @JetStreamCheck
    void shouldContinueSchedulesWithoutRepeatingPastTimes(JetStreamClient js) throws IOException {
        ArchiveWriter archive = newArchive(3, 0);
        write(archive, 1, YEAR_2020_NANOS, "s.rare", "Nats-Schedule: @every 24h", "Nats-Schedule-Target: s.never");
        write(archive, 2, YEAR_2020_NANOS, "s.once", AT_ONCE, TARGET);
        write(archive, 3, YEAR_2020_NANOS, "s.often", "Nats-Schedule: @every 1s", TARGET);

        restore(js, archive, SCHEDULES);

        js.createConsumer("'filter_subject':'s.out'");
        js.pull(1).next().hasHeader("Nats-Scheduler", "s.once");
        js.pull(1).next().hasHeader("Nats-Scheduler", "s.often");
        js.api("STREAM.MSG.GET.S", "'last_by_subj':'s.never'").fails(404, 10037);
    }

    @JetStreamCheck
    void shouldContinueACounterWhoseLastMessageIsDeleted(JetStreamClient js) throws IOException {
        js.createStream("'allow_msg_counter':true");
        js.publish("s.a", "", "Nats-Incr: +5").succeeds();
        js.publish("s.a", "", "Nats-Incr: +2").succeeds();
        js.publish("s.a", "", "Nats-Incr: +100").succeeds();
        js.deleteMessage(3).succeeds();

        backUpAndRestore(js);

        js.publish("s.a", "", "Nats-Incr: +1").has("'seq':4,'val':'8'");
    }

    @JetStreamCheck
    void shouldKeepAConsumerPaused(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer();
        js.ack(js.pull(1).next(), "+ACK");
        js.api("CONSUMER.PAUSE.S.C", "'pause_until':'2100-01-01T00:00:00Z'").succeeds();

        backUpAndRestore(js);

        JetStreamInbox waiting = js.pull(1);
        eventually(() -> js.consumerInfo().has("'paused':true,'num_waiting':1,'delivered':{'stream_seq':1}"));
        js.api("CONSUMER.PAUSE.S.C").succeeds();
        waiting.receives(2);
    }

    /** nats-server accepts any timestamp. */
    @JetStreamCheck(differs = Difference.FAILED_RESTORE)
    void shouldRefuseTheFirstTimestampThatIsTooLarge(JetStreamClient js) throws IOException {
        ArchiveWriter archive = newArchive(1, 0);
        write(archive, 1, (1L << 62) + (1L << 60) + 1, "s.a", "K: v");
        archive.writeEnd();

        new StreamArchive(
                        "S",
                        "'config':{'name':'S','storage':'file'},'state':{}",
                        ByteString.copyFrom(archive.take(Integer.MAX_VALUE)))
                .restore(js)
                .fails(500, 10062);
        js.createStreamOfFive();
    }

    /** nats-server would fill the gaps. */
    @JetStreamCheck(differs = Difference.FAILED_RESTORE)
    void shouldServeAStreamWithHugeGapsAndImpossiblePositions(JetStreamClient js) throws IOException {
        for (String retention : List.of("limits", "interest", "workqueue")) {
            ArchiveWriter archive = newArchive(HUGE + 5, 1);
            ExportedConsumer.Builder consumer = ExportedConsumer.newBuilder()
                    .setName("C")
                    .setDelivered(HUGE / 4)
                    .setConsumerSeq(HUGE)
                    .setMaybeDelivered(HUGE);
            consumer.addPendingBuilder().setFirst(1).setLast(9);
            consumer.addPendingBuilder().setFirst(HUGE / 4).setLast(HUGE / 4).setRedeliveries(Integer.MAX_VALUE);
            archive.writeConsumer(
                    consumer.build(),
                    object().put("durable_name", "C")
                            .put("ack_policy", "explicit")
                            .put("filter_subject", "s.a"));
            write(archive, 1, HUGE, "s.a", "K: v");
            write(archive, 20, 1, ">", "K: v");
            write(archive, HUGE / 2, 1, "s.a", "K: v");
            write(archive, HUGE, YEAR_2020_NANOS, "s.a", "K: v");
            restore(js, archive, "'retention':'" + retention + "'");
            js.api("STREAM.INFO.S", "'deleted_details':true,'subjects_filter':'>'");
            if (retention.equals("limits")) {
                assertReadable(js);
            }
            js.publish("s.a", "").has("'seq':" + (HUGE + 6));

            for (long sequence : new long[] {1, HUGE / 2, HUGE, HUGE + 6}) {
                JetStreamFrame delivery = js.pull(1).next();
                assertThat(delivery.sequence()).isEqualTo(sequence);
                js.ack(delivery, "+ACK");
            }

            eventually(() -> js.consumerInfo().has("'num_ack_pending':0,'num_pending':0"));
            backUpAndRestore(js);
            js.api("STREAM.PURGE.S", "'keep':1").succeeds();
            js.deleteStreams();
        }
    }

    private static void assertReadable(JetStreamClient js) throws IOException {
        js.createNamed("M", "'mirror':{'name':'S'}").succeeds();
        js.createNamed("A", "'sources':[{'name':'S'}]").succeeds();
        eventually(() -> js.api("STREAM.INFO.M").has("'state':{'messages':4}"));
        eventually(() -> js.api("STREAM.INFO.A").has("'state':{'messages':4}"));
        js.putConsumer("T", "'deliver_policy':'by_start_time','opt_start_time':'2019-01-01T00:00:00Z'")
                .succeeds();
        js.putConsumer("L", "'deliver_policy':'last_per_subject','filter_subject':'s.>'")
                .succeeds();
        JetStreamInbox pushed = js.newInbox();
        js.putConsumer("P", "'ack_policy':'all','deliver_subject':'" + pushed.subject() + "'")
                .succeeds();
        js.ack(pushed.receives(1, 20, HUGE / 2, HUGE).get(2), "+ACK");
    }
}
