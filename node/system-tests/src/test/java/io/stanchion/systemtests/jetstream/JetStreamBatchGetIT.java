package io.stanchion.systemtests.jetstream;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.StringJoiner;
import java.util.stream.LongStream;

/** Direct gets of several messages. */
@InSuite(Suite.JETSTREAM)
class JetStreamBatchGetIT {
    private static final String DIRECT = "'allow_direct':true";

    private static JetStreamInbox get(JetStreamClient js, String fields) throws IOException {
        return js.ask(JetStreamClient.API + "DIRECT.GET.S", "{" + fields + "}");
    }

    /** Returns the end of the batch. */
    private static JetStreamFrame assertBatch(JetStreamInbox inbox, long left, long... sequences) {
        long pending = left + sequences.length;
        long last = 0;
        for (long sequence : sequences) {
            inbox.next()
                    .hasHeader("Nats-Sequence", sequence)
                    .hasHeader("Nats-Num-Pending", --pending)
                    .hasHeader("Nats-Last-Sequence", last);
            last = sequence;
        }
        return inbox.next()
                .hasStatus("204 EOB")
                .hasHeader("Nats-Num-Pending", left)
                .hasHeader("Nats-Last-Sequence", last);
    }

    @JetStreamCheck
    void shouldGetABatch(JetStreamClient js) throws IOException {
        js.createStreamOfFive(DIRECT);
        js.deleteMessage(2).succeeds();
        assertBatch(get(js, "'seq':1,'batch':3"), 1, 1, 3, 4);
        assertBatch(get(js, "'seq':2,'batch':9,'next_by_subj':'s.a'"), 0, 3, 5);
        assertBatch(get(js, "'start_time':'2000-01-01T00:00:00Z','batch':9,'max_bytes':5"), 2, 1, 3);
        get(js, "'seq':6,'batch':3").next().hasStatus("404 Message Not Found");
        get(js, "'batch':3").next().hasStatus("408 Empty Request");
        get(js, "'last_by_subj':'s.a','batch':3").next().hasStatus("408 Bad Request");
    }

    @JetStreamCheck
    void shouldGetTheLastMessageOfEachSubject(JetStreamClient js) throws IOException {
        js.createStreamOfFive(DIRECT);
        String all = "'multi_last':['s.*','s.a']";
        assertBatch(get(js, all), 0, 4, 5).hasHeader("Nats-UpTo-Sequence", 5);
        assertBatch(get(js, all + ",'up_to_seq':4"), 0, 3, 4).hasHeader("Nats-UpTo-Sequence", 4);
        assertBatch(get(js, all + ",'up_to_seq':1"), 0, 1);
        assertBatch(get(js, all + ",'up_to_time':'2100-01-01T00:00:00Z','batch':1"), 1, 4);
        assertBatch(get(js, all + ",'seq':5"), 0, 5);
        assertBatch(get(js, all + ",'seq':6"), 0);
        get(js, all + ",'up_to_time':'2000-01-01T00:00:00Z'").next().hasStatus("404 No Results");
        get(js, "'multi_last':['s.c']").next().hasStatus("404 No Results");
    }

    @JetStreamCheck
    void shouldGetMoreThanOnePage(JetStreamClient js) throws IOException {
        js.createStream(DIRECT);
        long[] sequences = LongStream.rangeClosed(1, 1_024).toArray();
        StringJoiner subjects = new StringJoiner("','", "'multi_last':['", "']");
        for (long sequence : sequences) {
            js.send("s.key." + sequence, null, "x".repeat(1_500));
            subjects.add("s.key." + sequence);
        }
        js.store("s.last");
        assertBatch(get(js, "'seq':1,'batch':1024"), 1, sequences);
        assertBatch(get(js, subjects.toString()), 0, sequences);
        get(js, "'multi_last':['s.>']").next().hasStatus("413 Too Many Results");
    }
}
