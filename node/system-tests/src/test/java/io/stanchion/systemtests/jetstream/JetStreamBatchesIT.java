package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Atomic batches, fast batches, counters and the persist mode. */
@InSuite(Suite.JETSTREAM)
class JetStreamBatchesIT {
    private static final String ATOMIC = "'allow_atomic':true";
    private static final String FAST = "'allow_batched':true";
    private static final String COUNTER = "'allow_msg_counter':true";
    private static final String ASYNC = "'persist_mode':'async'";
    private static final String DIRECT = "'allow_direct':true";
    private static final String COMMIT = "Nats-Batch-Commit: 1";
    private static final String PLAIN = "Color: red";
    private static final String WRONG = "Nats-Expected-Last-Sequence: 99";

    private static String at(int sequence) {
        return "Nats-Batch-Id: b\r\nNats-Batch-Sequence: " + sequence;
    }

    /** Commits a batch with an empty message for each header. */
    private static JsonReply atomic(JetStreamClient js, String... headers) throws IOException {
        for (int i = 1; i < headers.length; i++) {
            js.send("s.a", null, "", at(i), headers[i - 1]);
        }
        return js.publish("s.a", "", at(headers.length), headers[headers.length - 1], COMMIT);
    }

    private static JetStreamInbox fastInbox(JetStreamClient js) throws IOException {
        return js.subscribe(js.newInbox().subject() + ".>");
    }

    private static JetStreamInbox fast(JetStreamClient js, JetStreamInbox inbox, String control, String... headers)
            throws IOException {
        js.send("s.a", inbox.subject().replace(">", "b." + control + ".$FI"), "x", headers);
        return inbox;
    }

    private static JetStreamFrame last(JetStreamClient js, String stream, String subject) throws IOException {
        return js.request(JetStreamClient.API + "DIRECT.GET." + stream + "." + subject, "");
    }

    private static JsonReply add(JetStreamClient js, String subject, String increment) throws IOException {
        return js.publish(subject, "", "Nats-Incr: " + increment);
    }

    @JetStreamCheck
    void shouldValidateTheModesOfAStream(JetStreamClient js) throws IOException {
        js.tryCreateStream(COUNTER, "'discard':'new'").fails(500, 10052, "counter stream cannot use discard new");
        js.tryCreateStream(COUNTER, "'retention':'interest'").fails(500, 10052);
        js.tryCreateStream(COUNTER, "'allow_msg_ttl':true").fails(500, 10052, "counter stream cannot use message TTLs");
        js.tryCreateStream(ASYNC, ATOMIC).fails(500, 10052);
        js.tryCreateStream(ASYNC, "'storage':'memory'").fails(500, 10052);
        js.createStream(ASYNC).has("'config':{" + ASYNC + "}");
        js.updateStream().fails(500, 10052, "stream configuration update can not change persist mode");
        js.updateStream(ASYNC, COUNTER).fails(500, 10052);
        js.createNamed("M", "'mirror':{'name':'S'}," + COUNTER).fails(400, 10173);
        js.createNamed("M", "'mirror':{'name':'S'}," + ATOMIC).fails(400, 10198);
        js.createNamed("M", "'mirror':{'name':'S'}," + FAST).fails(400, 10209);
        fast(js, fastInbox(js), "2.ok.1.0").next().json().fails(400, 10205);
    }

    @JetStreamCheck
    void shouldStoreAnAtomicBatchAtItsCommit(JetStreamClient js) throws IOException {
        js.createStream(ATOMIC, DIRECT);
        js.request("s.a", "1", at(1)).hasStatus("");
        js.publish("s.other", "x").has("'seq':1");
        js.publish("s.b", "2", at(2), COMMIT).has("'seq':3,'batch':'b','count':2");

        js.request("s.a", "last", at(1)).hasStatus("");
        js.publish("s.a", "", at(2), "Nats-Batch-Commit: eob").has("'seq':4,'count':1");
        assertThat(last(js, "S", "s.a").hasHeader("Nats-Batch-Commit", 1).body())
                .isEqualTo("last");
    }

    @JetStreamCheck
    void shouldStoreNothingOfARefusedBatch(JetStreamClient js) throws IOException {
        js.createStream(ATOMIC, "'max_msgs':3,'discard':'new','allow_rollup_hdrs':true");
        js.publish("s.b", "x", "Nats-Msg-Id: old").succeeds();
        js.request("s.a", "", at(1)).hasStatus("");
        js.publish("s.a", "", at(3), COMMIT).fails(400, 10176);
        js.publish("s.a", "", "Nats-Batch-Id: b").fails(400, 10175);
        js.publish("s.a", "", at(1), "Nats-Batch-Commit: 2").fails(400, 10200);
        js.publish("s.a", "", at(1001)).fails(400, 10199, "atomic publish batch is too large: 1000");
        atomic(js, "Nats-Expected-Last-Msg-Id: old", PLAIN).fails(400, 10177);
        atomic(js, "Nats-Msg-Id: new", "Nats-Msg-Id: old").fails(400, 10201);
        atomic(js, "Nats-Msg-Id: new", "Nats-Msg-Id: new").fails(400, 10201);
        atomic(js, WRONG, PLAIN).fails(400, 10071, "wrong last sequence: 1");
        atomic(js, PLAIN, "Nats-Expected-Last-Subject-Sequence: 0").fails(400, 10164);
        atomic(js, PLAIN, "Nats-Rollup: sub").fails(500, 10111, "batch rollup sub invalid");
        atomic(js, PLAIN, PLAIN, PLAIN).fails(503, 10077, "maximum messages exceeded");
        js.assertState("'messages':1,'last_seq':1");
        atomic(js, "Nats-Expected-Last-Sequence: 1", "Nats-Msg-Id: new").has("'seq':3,'count':2");
    }

    @JetStreamCheck
    void shouldMirrorABatchWithoutItsHeaders(JetStreamClient js) throws IOException {
        js.createStream(ATOMIC);
        js.publish("s.a", "", at(1), COMMIT, "Nats-Required-Api-Level: 2", "Nats-Expected-Stream: S", PLAIN)
                .succeeds();
        js.createNamed("M", "'mirror':{'name':'S'}").succeeds();
        String kept = Base64.getEncoder()
                .encodeToString(("NATS/1.0\r\n" + PLAIN + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
        eventually(() -> js.request(JetStreamClient.API + "STREAM.MSG.GET.M", "{\"seq\":1}")
                .json()
                .has("'message':{'hdrs':'" + kept + "'}"));
    }

    @JetStreamCheck
    void shouldExpireTheMessagesOfBatchesByTheirTtls(JetStreamClient js) throws IOException {
        js.createStream(ATOMIC, FAST);
        atomic(js, "Nats-TTL: 1", PLAIN).fails(400, 10166);
        js.updateStream(ATOMIC, FAST, "'allow_msg_ttl':true").succeeds();
        atomic(js, PLAIN, "Nats-TTL: soon").fails(400, 10165);

        atomic(js, "Nats-TTL: 1", "Nats-TTL: never").has("'seq':2");
        js.send("s.a", null, "", at(1), "Nats-TTL: 1");
        js.publish("s.a", "", at(2), "Nats-Batch-Commit: eob").has("'seq':3");
        fast(js, fastInbox(js), "9.fail.1.2", "Nats-TTL: 1").next().json().has("'seq':4");
        eventually(() -> js.assertState("'messages':1,'first_seq':2,'last_seq':4"));
    }

    @JetStreamCheck
    void shouldStoreAndRepublishAnAtomicBatchThatIsLargerThanALogEntry(JetStreamClient js) throws IOException {
        js.createStream(ATOMIC, DIRECT, "'republish':{'src':'s.>','dest':'copy.>','headers_only':true}");
        JetStreamInbox copies = js.subscribe("copy.>");
        String body = "x".repeat(10_240);
        for (int i = 1; i < 1000; i++) {
            js.send("s.a", null, body + i, at(i));
        }
        js.publish("s.b", body, at(1000), COMMIT).has("'seq':1000,'count':1000");

        assertThat(last(js, "S", "s.a").body()).isEqualTo(body + 999);
        for (int i = 1; i <= 1000; i++) {
            copies.next().hasHeader("Nats-Batch-Sequence", i);
        }
    }

    @JetStreamCheck
    void shouldRepublishTheMessagesThatALargeAtomicBatchDisplacesItself(JetStreamClient js) throws IOException {
        js.createStream(ATOMIC, "'max_msgs':1", "'republish':{'src':'s.>','dest':'copy.>'}");
        JetStreamInbox copies = js.subscribe("copy.>");
        String body = "x".repeat(100_000);
        for (int i = 1; i < 100; i++) {
            js.send("s.a", null, body + i, at(i));
        }
        js.publish("s.a", body + 100, at(100), COMMIT).has("'seq':100");

        for (int i = 1; i <= 100; i++) {
            assertThat(copies.next().body().substring(body.length())).isEqualTo("" + i);
        }
    }

    @JetStreamCheck(differs = Difference.BATCH_SIZE)
    void shouldRefuseAnAtomicBatchBeyondTheMemoryOfItsUser(JetStreamClient js) throws IOException {
        js.createStream(ATOMIC);
        String body = "x".repeat(1_000_000);
        for (int i = 1; i < 20; i++) {
            js.send("s.a", null, body, at(i));
        }
        js.publish("s.a", body, at(20), COMMIT).fails(503, 10023);
        atomic(js, PLAIN).has("'seq':1");
    }

    @JetStreamCheck
    void shouldContinueAFastBatchThatAllowsGaps(JetStreamClient js) throws IOException {
        js.createStream(FAST);
        JetStreamInbox inbox = fastInbox(js);
        fast(js, inbox, "3.ok.2.1").next().json().fails(400, 10208);
        fast(js, inbox, "3.no.1.0").next().json().fails(400, 10206);
        fast(js, inbox, "3.ok.1.0").next().json().has("'type':'ack','seq':0,'msgs':3");
        fast(js, inbox, "3.ok.3.1").next().json().has("'type':'gap','last_seq':2,'seq':3");
        inbox.next().json().has("'type':'ack','seq':3,'msgs':3");
        assertThat(fast(js, inbox, "3.ok.4.1", WRONG).next().body()).contains("\"type\":\"err\",\"seq\":4", "10071");
        fast(js, inbox, "3.ok.4.4").next().json().has("'type':'ack','seq':3");
        fast(js, inbox, "3.ok.5.1");
        fast(js, inbox, "3.ok.6.3").next().json().has("'seq':3,'batch':'b','count':5");
    }

    @JetStreamCheck
    void shouldEndAFastBatchAtItsFirstGapOrError(JetStreamClient js) throws IOException {
        js.createStream(FAST);
        JetStreamInbox inbox = fastInbox(js);
        fast(js, inbox, "9.fail.1.2").next().json().has("'seq':1,'count':1");
        fast(js, inbox, "9.fail.1.0").next().json().has("'type':'ack'");
        fast(js, inbox, "9.fail.3.1").next().json().has("'type':'gap'");
        inbox.next().json().has("'seq':2,'count':1");

        fast(js, inbox, "9.fail.1.0").next().json().has("'type':'ack'");
        fast(js, inbox, "9.fail.2.1", WRONG);
        fast(js, inbox, "9.fail.3.1");
        js.publish("s.marker", "x").has("'seq':4");
    }

    @JetStreamCheck
    void shouldCountFromTheLastStoredValue(JetStreamClient js) throws IOException {
        js.createStream(COUNTER, ATOMIC, DIRECT);
        add(js, "s.a", "+5").has("'seq':1,'val':'5'");
        add(js, "s.a", "-100000000000000000000").has("'val':'-99999999999999999995'");
        js.deleteMessage(2).succeeds();
        atomic(js, "Nats-Incr: 1", "Nats-Incr: 2").has("'seq':4,'count':2");
        last(js, "S", "s.a").hasHeader("Nats-Incr", 2).json().has("'val':'8'");

        js.publish("s.a", "").fails(400, 10169);
        js.publish("s.a", "x", "Nats-Incr: 1").fails(400, 10170);
        add(js, "s.a", "1.5").fails(400, 10171);
        js.publish("s.a", "", "Nats-Incr: 1", "Nats-Expected-Stream: S").fails(400, 10171);
        js.api("STREAM.PURGE.S").succeeds();
        add(js, "s.a", "1").has("'val':'1'");
    }

    @JetStreamCheck
    void shouldAddUpTheCountersOfSources(JetStreamClient js) throws IOException {
        js.createStream(COUNTER, "'max_msgs_per_subject':1");
        js.createNamed("T", "'subjects':['t']," + COUNTER).succeeds();
        add(js, "s.a", "2").succeeds();
        add(js, "s.a", "3").succeeds();
        add(js, "s.b&c", "10").succeeds();
        add(js, "t", "100").succeeds();
        String sources =
                "'sources':[{'name':'T','subject_transforms':[{'src':'t','dest':'sum'}]},{'name':'S','subject_transforms':[{'src':'s.*','dest':'sum'}]}]";
        js.createNamed("SUM", String.join(",", "'subjects':['sum']", sources, COUNTER, DIRECT))
                .succeeds();
        eventually(() -> last(js, "SUM", "sum").json().has("'val':'115'"));

        add(js, "sum", "1000").has("'val':'1115'");
        add(js, "s.b&c", "-4").succeeds();
        eventually(() -> last(js, "SUM", "sum").json().has("'val':'1111'"));
        last(js, "SUM", "sum")
                .hasHeader("Nats-Incr", -4)
                .hasHeader(
                        "Nats-Counter-Sources",
                        JsonReply.quoted("{'S':{'s.a':'5','s.b\\u0026c':'6'},'T':{'t':'100'}}"));
    }
}
