package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.StreamArchive;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;

/** The backup and the restore of a stream at one server. {@code JetStreamTransferIT} moves streams between servers. */
@InSuite(Suite.JETSTREAM)
class JetStreamBackupIT {
    private static StreamArchive takeAway(JetStreamClient js, String name) throws IOException {
        StreamArchive archive = StreamArchive.of(js, name);
        js.api("STREAM.DELETE." + name).succeeds();
        return archive;
    }

    private static void awaitLast(JetStreamClient js, String name, long last) {
        eventually(() -> js.api("STREAM.INFO." + name).has("'state':{'last_seq':" + last + "}"));
    }

    @JetStreamCheck
    void shouldKeepSequencesTimestampsGapsIdsAndPendingMessages(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.publish("s.a", "six", "Nats-Msg-Id: 6").succeeds();
        js.store("s.b");
        js.createConsumer();
        js.ack(js.pull(3).receives(1, 2, 3).get(1), "+ACK");
        js.deleteMessage(4).succeeds();
        js.deleteMessage(7).succeeds();
        JsonReply sixth = js.getMessage(6);
        StreamArchive archive = takeAway(js, "S");

        archive.restore(js).has("'state':{'messages':5,'first_seq':1,'last_seq':7,'consumer_count':1}");

        assertThat(js.getMessage(6)).isEqualTo(sixth);
        js.consumerInfo().has("'delivered':{'stream_seq':3},'num_ack_pending':2,'num_pending':2");
        js.publish("s.a", "six", "Nats-Msg-Id: 6").has("'seq':6,'duplicate':true");
        js.publish("s.a", "eight").has("'seq':8");
        archive.begin(js).fails(400, 10130);
        js.api("STREAM.SNAPSHOT.S", "'deliver_subject':'a.*'").fails(400, 10015);
        js.api("STREAM.SNAPSHOT.X", "'deliver_subject':'a'").fails(404, 10059);
    }

    @JetStreamCheck
    void shouldPublishAdvisoriesOfABackupAndARestore(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox saving = js.subscribe("$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_CREATE.S");
        JetStreamInbox saved = js.subscribe("$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_COMPLETE.S");
        JetStreamInbox restoring = js.subscribe("$JS.EVENT.ADVISORY.STREAM.RESTORE_CREATE.S");
        JetStreamInbox restored = js.subscribe("$JS.EVENT.ADVISORY.STREAM.RESTORE_COMPLETE.S");

        StreamArchive archive = takeAway(js, "S");
        archive.restore(js).succeeds();

        String common = "'stream':'S','type':'io.nats.jetstream.advisory.v1.";
        saving.next().json().has(common + "snapshot_create','state':{'messages':5}");
        saved.next().json().has(common + "snapshot_complete'").succeeds();
        restoring.next().json().has(common + "restore_create'");
        restored.next()
                .json()
                .has(common + "restore_complete','bytes':" + archive.data().size());
    }

    @JetStreamCheck
    void shouldKeepTheNextSequenceOfAnEmptyStream(JetStreamClient js) throws IOException {
        js.createStream();
        takeAway(js, "S").restore(js).has("'state':{'messages':0,'last_seq':0}");
        js.store("s.a", "s.a");
        js.api("STREAM.PURGE.S").succeeds();

        takeAway(js, "S").restore(js).has("'state':{'messages':0,'first_seq':3,'last_seq':2}");

        js.publish("s.a", "three").has("'seq':3");
    }

    /** nats-server keeps the part that it has read. */
    @JetStreamCheck(differs = Difference.FAILED_RESTORE)
    void shouldChangeNothingUntilAnArchiveIsComplete(JetStreamClient js) throws IOException {
        js.createStream();
        js.publish("s.a", "x".repeat(300_000)).succeeds();
        js.publish("s.a", "y".repeat(300_000)).succeeds();
        StreamArchive archive = takeAway(js, "S");

        archive.with(archive.data().substring(0, archive.data().size() - 1))
                .restore(js)
                .fails(500, 10062);
        js.api("INFO").has("'streams':0,'storage':0");

        String subject = archive.begin(js).text("/deliver_subject");
        js.streamInfo().fails(404, 10059);
        js.tryCreateStream().fails(400, 10058);
        js.createNamed("RIVAL", "'subjects':['s.a']").succeeds();
        archive.send(js, subject).fails(400, 10065);
        js.api("INFO").has("'streams':1,'storage':0");
    }

    /** nats-server copies a restored origin again. */
    @JetStreamCheck(differs = Difference.COPY_WITHOUT_CONSUMER)
    void shouldContinueCopiesWhoseOriginIsRestoredLater(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createNamed("M", "'mirror':{'name':'S'}").succeeds();
        js.createNamed("A", "'sources':[{'name':'S'}]").succeeds();
        awaitLast(js, "M", 5);
        awaitLast(js, "A", 5);
        js.api("STREAM.PURGE.A").succeeds();

        for (StreamArchive archive : List.of(takeAway(js, "A"), takeAway(js, "M"), takeAway(js, "S"))) {
            archive.restore(js).succeeds();
        }
        js.store("s.new");

        eventually(() -> js.api("STREAM.MSG.GET.A", "'seq':6").has("'message':{'subject':'s.new'}"));
        awaitLast(js, "M", 6);
    }

    @JetStreamCheck(differs = Difference.COPY_WITHOUT_CONSUMER)
    void shouldCopyTheSequencesThatAnOlderBackupOfTheOriginUsesAgain(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createNamed("A", "'sources':[{'name':'S'}]").succeeds();
        StreamArchive origin = StreamArchive.of(js, "S");
        js.store("s.lost");
        awaitLast(js, "A", 6);
        StreamArchive copy = takeAway(js, "A");
        js.deleteStreams();

        origin.restore(js).succeeds();
        js.publish("s.new", "").has("'seq':6");
        copy.restore(js).succeeds();

        eventually(() -> js.api("STREAM.MSG.GET.A", "'seq':7").has("'message':{'subject':'s.new'}"));
    }
}
