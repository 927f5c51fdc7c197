package io.stanchion.systemtests.matrix;

import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/** A NATS connection that makes requests. JSON is written with single quotes. Used by one thread at a time. */
record Client(RawNatsClient nats) implements AutoCloseable {
    static final String API = "$JS.API";

    /** On a busy machine, a server may answer that it is temporarily unavailable. A missing answer is never retried. */
    static final int ATTEMPTS = 4;

    private static final int UNAVAILABLE = 10008;
    private static final AtomicLong INBOXES = new AtomicLong();

    static String newInbox() {
        return "_INBOX." + INBOXES.incrementAndGet();
    }

    /** Each header is a line such as {@code Nats-Msg-Id: 1}. The reply subject may be empty. */
    void send(String subject, String reply, String body, String... headers) throws IOException {
        String address = (subject + " " + reply).strip();
        String block = headers.length == 0 ? "" : "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        String line = block.isEmpty() ? "PUB " + address : "HPUB " + address + " " + block.length();
        nats.send(line + " " + (block.length() + body.length()) + "\r\n" + block + JsonReply.quoted(body));
    }

    JsonReply request(String subject, String body, String... headers) throws IOException {
        JsonReply reply = request(JetStreamClient.WAIT, subject, body, headers);
        for (int attempt = 1;
                attempt < ATTEMPTS && reply.json().at("/error/err_code").asInt() == UNAVAILABLE;
                attempt++) {
            reply = request(JetStreamClient.WAIT, subject, body, headers);
        }
        return reply;
    }

    private JsonReply request(Duration limit, String subject, String body, String... headers) throws IOException {
        String inbox = newInbox();
        BlockingQueue<RawMessage> answers = nats.subscribe(inbox);
        try {
            send(subject, inbox, body, headers);
            return JetStreamFrame.of(RawNatsClient.take(answers, "the answer to " + subject, limit))
                    .json();
        } finally {
            nats.unsubscribe(answers);
        }
    }

    /** Repeats a request until it succeeds. */
    void awaitSuccess(String subject, String body) {
        await().dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(
                        () -> request(Duration.ofSeconds(2), subject, body).succeeds());
    }

    /** The action is {@code CREATE} or {@code UPDATE}. */
    void putStream(String action, String name, String fields) throws IOException {
        request(API + ".STREAM." + action + "." + name, "{'name':'" + name + "'," + fields + "}")
                .succeeds();
    }

    void createConsumer(String api, String stream, String name, String fields) throws IOException {
        request(
                        api + ".CONSUMER.CREATE." + stream + "." + name,
                        "{'stream_name':'%s','config':{'name':'%s',%s}}".formatted(stream, name, fields))
                .succeeds();
    }

    @Override
    public void close() throws IOException {
        nats.close();
    }
}
