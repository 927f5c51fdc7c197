package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;

/** Per-message TTLs, subject delete markers and message schedules. */
@InSuite(Suite.JETSTREAM)
class JetStreamMessageTimersIT {
    static final String SCHEDULES = "'allow_msg_schedules':true";
    static final String TARGET = "Nats-Schedule-Target: s.out";
    static final String AT_ONCE = "Nats-Schedule: @at 2020-01-01T00:00:00Z";
    private static final String LATER = "Nats-Schedule: @at 2200-01-01T00:00:00Z";
    private static final String PURGE = "Nats-Schedule-Next: purge";

    @JetStreamCheck
    void shouldCheckAndCompleteTheConfiguration(JetStreamClient js) throws IOException {
        js.tryCreateStream("'subject_delete_marker_ttl':1")
                .fails(500, 10052, "subject delete marker TTL must be at least 1 second");
        js.tryCreateStream(SCHEDULES, "'discard':'new'").fails(500, 10052, "message scheduling cannot use discard new");
        js.tryCreateStream(SCHEDULES, "'sources':[{'name':'O'}]").fails(400, 10187);
        js.api("STREAM.CREATE.M", "'name':'M','mirror':{'name':'O'}," + SCHEDULES)
                .fails(400, 10186);
        js.createStream(SCHEDULES, "'deny_purge':true,'subject_delete_marker_ttl':" + nanos(1000))
                .has("'config':{'allow_msg_ttl':true,'allow_rollup_hdrs':true,'deny_purge':false}");
        js.updateStream(SCHEDULES).fails(500, 10052, "message TTL status can not be disabled");
        js.updateStream("'allow_msg_ttl':true").fails(500, 10052, "message schedules can not be disabled");
    }

    @JetStreamCheck
    void shouldRefuseInvalidHeaders(JetStreamClient js) throws IOException {
        js.createStream(SCHEDULES);
        js.publish("s.a", "", "Nats-TTL: 5s").fails(400, 10166);
        js.publish("s.a", "", LATER, TARGET, "Nats-Schedule-TTL: 5s").fails(400, 10166);
        js.updateStream(SCHEDULES, "'allow_msg_ttl':true").succeeds();
        for (String ttl : List.of("0", "-1", "500ms", "soon")) {
            js.publish("s.a", "", "Nats-TTL: " + ttl).fails(400, 10165);
        }
        js.publish("s.a", "", "Nats-Schedule: 0 0 0 30 2 *", TARGET).fails(400, 10189);
        js.publish("s.a", "", LATER, TARGET, "Nats-Schedule-Time-Zone: UTC").fails(400, 10189);
        js.publish("s.a", "", "Nats-Schedule: @daily", TARGET, "Nats-Schedule-Time-Zone: +02:00")
                .fails(400, 10223);
        for (String target : List.of("", "s.a", "s.*", "other")) {
            js.publish("s.a", "", LATER, "Nats-Schedule-Target: " + target).fails(400, 10190);
        }
        js.publish("s.a", "", LATER, TARGET, "Nats-Schedule-TTL: soon").fails(400, 10191);
        js.publish("s.a", "", LATER, TARGET, "Nats-Rollup: all").fails(400, 10192);
        js.publish("s.a", "", LATER, TARGET, "Nats-Schedule-Source: other").fails(400, 10203);
        js.publish("s.a", "", "Nats-Scheduler: s.b").fails(400, 10212);
        js.assertState("'last_seq':0");
    }

    @JetStreamCheck
    void shouldLetOnlyNeverOutliveMaxAge(JetStreamClient js) throws IOException {
        js.createStream("'allow_msg_ttl':true,'max_age':" + nanos(300));
        js.publish("s.a", "", "Nats-TTL: never").succeeds();
        js.publish("s.a", "", "Nats-TTL: 1h").succeeds();
        eventually(() -> js.assertState("'messages':1,'first_seq':1"));
    }

    @JetStreamCheck
    void shouldExpireAMessageInAMirrorToo(JetStreamClient js) throws IOException {
        js.createStream("'allow_msg_ttl':true");
        js.api("STREAM.CREATE.M", "'name':'M','mirror':{'name':'S'},'allow_msg_ttl':true")
                .succeeds();
        js.publish("s.a", "", "Nats-TTL: 1").succeeds();
        js.store("s.a");
        eventually(() -> js.api("STREAM.INFO.M").has("'state':{'messages':1,'last_seq':2}"));
    }

    @JetStreamCheck
    void shouldDeliverAMarkerThatLeavesNoMarker(JetStreamClient js) throws IOException {
        js.createStream("'subject_delete_marker_ttl':" + nanos(2000));
        js.createConsumer();
        JetStreamInbox inbox = js.pull(2);
        js.publish("s.a", "x", "Nats-TTL: 1s").succeeds();
        inbox.next().hasHeader("Nats-TTL", 2);
        assertThat(inbox.next().headerBlock())
                .isEqualTo("NATS/1.0\r\nNats-Marker-Reason: MaxAge\r\nNats-TTL: 2s\r\nNats-Rollup: sub\r\n\r\n");
        eventually(() -> js.assertState("'messages':0,'last_seq':2"));
    }

    @JetStreamCheck
    void shouldReplaceAScheduleByItsMessage(JetStreamClient js) throws IOException {
        js.createStream(SCHEDULES, "'allow_msg_ttl':true");
        js.createConsumer();
        js.publish("s.a", "old", LATER, TARGET).succeeds();
        js.pull(1).next().hasHeader("Nats-Rollup", "sub");
        js.publish("s.a", "new", AT_ONCE, TARGET, "Nats-Msg-Id: 1", "K: v", "Nats-Schedule-TTL: 1h")
                .succeeds();
        eventually(() -> js.assertState("'messages':1,'last_seq':3"));
        JetStreamFrame fired = js.pull(1).next();
        assertThat(fired.subject() + " " + fired.headerBlock() + fired.body())
                .isEqualTo("s.out NATS/1.0\r\nK: v\r\nNats-Scheduler: s.a\r\n" + PURGE + "\r\nNats-TTL: 1h\r\n\r\nnew");
    }

    @JetStreamCheck
    void shouldDeleteAScheduleOnlyFromCopiesThatAllowRollups(JetStreamClient js) throws IOException {
        js.createStream(SCHEDULES);
        js.publish("s.a", "", LATER, TARGET).succeeds();
        js.api("STREAM.CREATE.K", "'name':'K','mirror':{'name':'S'}").succeeds();
        js.api("STREAM.CREATE.M", "'name':'M','mirror':{'name':'S'},'allow_rollup_hdrs':true")
                .succeeds();
        js.api("STREAM.CREATE.T", "'name':'T','sources':[{'name':'S'}],'allow_rollup_hdrs':true")
                .succeeds();
        for (String copy : List.of("K", "M", "T")) {
            eventually(() -> js.api("STREAM.INFO." + copy).has("'state':{'messages':1}"));
        }
        js.publish("s.stop", "", PURGE, "Nats-Scheduler: s.a").succeeds();
        eventually(() -> js.api("STREAM.INFO.K").has("'state':{'messages':2}"));
        for (String copy : List.of("M", "T")) {
            eventually(() -> js.api("STREAM.INFO." + copy).has("'state':{'messages':1,'first_seq':2}"));
        }
    }

    @JetStreamCheck
    void shouldSampleASubjectUntilTheScheduleIsCancelled(JetStreamClient js) throws IOException {
        js.createStream(SCHEDULES);
        js.createConsumer("'filter_subject':'s.out'");
        JetStreamInbox inbox = js.pull(100);
        js.publish(
                        "s.a",
                        "fallback",
                        "Nats-Schedule: * * * * * *",
                        TARGET,
                        "Nats-Schedule-Source: s.in",
                        "Nats-Schedule-Rollup: sub")
                .succeeds();
        assertThat(inbox.next().body()).isEqualTo("fallback");
        js.publish("s.in", "sample").succeeds();
        eventually(() -> assertThat(inbox.next().body()).isEqualTo("sample"));
        js.publish("s.stop", "", PURGE, "Nats-Scheduler: s.in").fails(400, 10212);
        js.publish("s.stop", "", PURGE, "Nats-Scheduler: s.a").succeeds();
        eventually(() -> js.assertState("'messages':3"));
        js.getMessage(1).fails(404, 10037);
    }
}
