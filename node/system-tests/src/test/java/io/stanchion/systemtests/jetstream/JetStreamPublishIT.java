package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import java.io.IOException;

/** Publishing to a stream: PubAcks, duplicates, expectations, limits and roll-ups. */
class JetStreamPublishIT {
    private static final String ID = "Nats-Msg-Id: q";
    private static final String LAST_OF_SUBJECT = "Nats-Expected-Last-Subject-Sequence: ";

    @JetStreamCheck
    void shouldAcknowledgeAPublishAndAlsoDeliverItToCoreSubscribers(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JetStreamInbox core = js.subscribe("s.a");
        assertThat(js.request("s.a", "both").body()).isEqualTo(JsonReply.quoted("{'stream':'S','seq':6}"));
        assertThat(core.next().body()).isEqualTo("both");
    }

    @JetStreamCheck
    void shouldStoreAMessageIdOnce(JetStreamClient js) throws IOException {
        js.createStream();
        js.publish("s.a", "x", ID).has("'seq':1").lacks("/duplicate");
        js.publish("s.b", "y", ID).has("'seq':1,'duplicate':true");
        js.assertState("'messages':1,'last_seq':1");
    }

    @JetStreamCheck
    void shouldStoreAMessageIdAgainAfterTheWindow(JetStreamClient js) throws IOException {
        js.createStream("'duplicate_window':" + nanos(100));
        js.publish("s.a", "x", ID).has("'seq':1");
        eventually(() -> js.publish("s.a", "x", ID).has("'seq':2"));
    }

    @JetStreamCheck
    void shouldRememberAMessageIdAcrossARestart(JetStreamClient js) throws Exception {
        js.createStream("'duplicate_window':" + nanos(3_600_000));
        js.publish("s.a", "x", ID).has("'seq':1");
        js.restartServer();
        js.publish("s.a", "x", ID).has("'seq':1,'duplicate':true");
    }

    @JetStreamCheck
    void shouldCheckTheExpectedStreamAndLastSequence(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        JsonReply refused = js.publish("s.a", "x", "Nats-Expected-Stream: X").fails(400, 10060);
        assertThat(refused.text("/stream")).isEqualTo("S");
        js.publish("s.a", "x", "Nats-Expected-Last-Sequence: 9").fails(400, 10071, "wrong last sequence: 5");
        js.publish("s.a", "x", "Nats-Expected-Stream: S", "Nats-Expected-Last-Sequence: 5")
                .has("'seq':6");
    }

    @JetStreamCheck
    void shouldCheckTheExpectedLastSequenceOfASubject(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.publish("s.c", "x", LAST_OF_SUBJECT + 0).has("'seq':6");
        js.publish("s.b", "x", LAST_OF_SUBJECT + 0).fails(400, 10071, "wrong last sequence: 4");
        js.publish("s.d", "x", LAST_OF_SUBJECT + 5).fails(400, 10071, "wrong last sequence: 0");
        String anySubject = "Nats-Expected-Last-Subject-Sequence-Subject: s.*";
        js.publish("s.b", "x", LAST_OF_SUBJECT + 4, anySubject).fails(400, 10071, "wrong last sequence: 6");
        js.publish("s.b", "x", LAST_OF_SUBJECT + 6, anySubject).has("'seq':7");
    }

    @JetStreamCheck
    void shouldCheckTheExpectedLastMessageId(JetStreamClient js) throws IOException {
        js.createStream();
        js.publish("s.a", "x", ID).succeeds();
        js.publish("s.a", "x", "Nats-Expected-Last-Msg-Id: z").fails(400, 10070, "wrong last msg ID: q");
        js.publish("s.a", "x", "Nats-Expected-Last-Msg-Id: q").has("'seq':2");
    }

    @JetStreamCheck
    void shouldRefuseNewMessagesAtTheLimits(JetStreamClient js) throws IOException {
        js.createStream("'discard':'new','max_msgs':2");
        js.store("s.a", "s.a");
        js.publish("s.a", "x").fails(503, 10077, "maximum messages exceeded");
        js.updateStream("'discard':'new','max_bytes':100").succeeds();
        js.publish("s.a", "x".repeat(50)).fails(503, 10077, "maximum bytes exceeded");
        js.assertState("'messages':2,'last_seq':2");
    }

    @JetStreamCheck
    void shouldReplaceAMessageOfASubjectInAFullStream(JetStreamClient js) throws IOException {
        js.createStream("'discard':'new','max_msgs':2,'max_msgs_per_subject':1");
        js.store("s.a", "s.b", "s.a");
        js.publish("s.c", "x").fails(503, 10077);
        js.publish("s.b", "x").has("'seq':4");
        js.assertState("'messages':2,'first_seq':3");
    }

    @JetStreamCheck
    void shouldRefuseNewMessagesOfAFullSubjectExceptRollups(JetStreamClient js) throws IOException {
        js.createStream(
                "'discard':'new','discard_new_per_subject':true,'max_msgs_per_subject':1,'allow_rollup_hdrs':true");
        js.store("s.a");
        js.publish("s.a", "x").fails(503, 10077, "maximum messages per subject exceeded");
        js.publish("s.a", "x", "Nats-Rollup: sub").has("'seq':2");
    }

    @JetStreamCheck
    void shouldDiscardTheOldestMessages(JetStreamClient js) throws IOException {
        js.createStreamOfFive("'max_msgs':3");
        js.assertState("'messages':3,'first_seq':3,'last_seq':5");
        js.getMessage(2).fails(404, 10037);
    }

    @JetStreamCheck
    void shouldCountHeadersTowardsTheMessageSize(JetStreamClient js) throws IOException {
        js.createStream("'max_msg_size':10");
        js.publish("s.a", "x".repeat(10)).has("'seq':1");
        js.publish("s.a", "x".repeat(11)).fails(400, 10054);
        js.publish("s.a", "x".repeat(8), "K: v").fails(400, 10054);
    }

    @JetStreamCheck
    void shouldRollUpASubjectOrTheStreamIfAllowed(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.publish("s.a", "x", "Nats-Rollup: sub").fails(500, 10111, "rollup not permitted");
        js.updateStream("'allow_rollup_hdrs':true").succeeds();
        js.publish("s.a", "x", "Nats-Rollup: sub").has("'seq':6");
        js.api("STREAM.INFO.S", "'subjects_filter':'>'").has("'state':{'first_seq':2,'subjects':{'s.a':1,'s.b':2}}");
        js.publish("s.a", "x", "Nats-Rollup: all").has("'seq':7");
        js.assertState("'messages':1,'first_seq':7");
    }

    @JetStreamCheck
    void shouldStoreWithoutAPubAckIfTheStreamSaysSo(JetStreamClient js) throws IOException {
        js.createStream("'no_ack':true");
        JetStreamInbox answers = js.ask("s.a", "x");
        eventually(() -> js.assertState("'messages':1"));
        assertThat(answers.drain()).isEmpty();
    }

    @JetStreamCheck
    void shouldCountBytesAsNatsServerDoes(JetStreamClient js) throws IOException {
        js.api("STREAM.CREATE.S", "'name':'S','subjects':['a']").succeeds();
        js.publish("a", "x".repeat(10)).succeeds();
        js.assertState("'bytes':41");
    }
}
