package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/**
 * JetStream's protocol on a plain socket. Most methods are about the stream {@code S} on {@code s.>} and its consumer {@code C}. JSON is written
 * with single quotes, and "fields" are the inside of an object. Used by one test thread.
 */
final class JetStreamClient implements AutoCloseable {
    static final String API = "$JS.API.";
    static final String NEXT = API + "CONSUMER.MSG.NEXT.S.C";
    static final String ZERO_TIME = "0001-01-01T00:00:00Z";

    /** A short wait saves time while many checks fail. */
    static final Duration WAIT = Duration.ofSeconds(Long.getLong("jetstream.wait.seconds", TIMEOUT.toSeconds()));

    private final JetStreamServer server;
    private final List<Connection> libraries = new ArrayList<>();
    private RawNatsClient nats;
    private int lastInbox;

    JetStreamClient(JetStreamServer server) throws IOException {
        this(server, server.port());
    }

    /** Connects to one particular node of the server. */
    JetStreamClient(JetStreamServer server, int port) throws IOException {
        this.server = server;
        nats = RawNatsClient.connect(port);
    }

    static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /**
     * The least real time that a timer of the server takes. The log's clock runs up to a tenth faster while it catches up with the clocks of
     * the other nodes. That happens also on one machine, because the first reports of those clocks arrive late.
     */
    static long earliestNanos(long millis) {
        return nanos(millis) * 10 / 11;
    }

    /** For what the protocol lets the server do in the background. */
    static void eventually(ThrowingRunnable assertion) {
        await().atMost(WAIT).pollInSameThread().pollDelay(Duration.ZERO).untilAsserted(assertion);
    }

    int port() {
        return server.port();
    }

    /** A further connection, of jnats. It is closed with this client. */
    Connection library() throws IOException, InterruptedException {
        Connection connection = NatsConnections.open("nats://127.0.0.1:" + port());
        libraries.add(connection);
        return connection;
    }

    void restartServer() throws IOException, InterruptedException {
        nats.close();
        server.restart();
        nats = RawNatsClient.connect(server.port());
    }

    JetStreamInbox subscribe(String subject) throws IOException {
        return new JetStreamInbox(nats, subject, nats.subscribe(subject));
    }

    JetStreamInbox subscribe(String subject, String queueGroup) throws IOException {
        return new JetStreamInbox(nats, subject, nats.subscribe(subject + " " + queueGroup));
    }

    /** Differs from the inboxes of other clients, whose answers may still be on their way. */
    JetStreamInbox newInbox() throws IOException {
        return subscribe("_INBOX." + System.identityHashCode(this) + "." + ++lastInbox);
    }

    /** Each header is a line such as {@code Nats-Msg-Id: 1}. */
    void send(String subject, @Nullable String reply, String body, String... headers) throws IOException {
        if (headers.length == 0) {
            nats.publish(subject, reply, body.getBytes(UTF_8));
        } else {
            String block = "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            String address = reply == null ? subject : subject + " " + reply;
            nats.send("HPUB " + address + " " + block.length() + " " + (block.length() + body.length()) + "\r\n" + block
                    + body);
        }
    }

    /** Returns the inbox for the answers. */
    JetStreamInbox ask(String subject, String body, String... headers) throws IOException {
        JetStreamInbox inbox = newInbox();
        send(subject, inbox.subject(), JsonReply.quoted(body), headers);
        return inbox;
    }

    JetStreamFrame request(String subject, String body, String... headers) throws IOException {
        JetStreamInbox inbox = ask(subject, body, headers);
        JetStreamFrame answer = inbox.next();
        nats.unsubscribe(inbox.queue());
        return answer;
    }

    JsonReply api(String subject) throws IOException {
        return request(API + subject, "").json();
    }

    JsonReply api(String subject, String fields) throws IOException {
        return request(API + subject, "{" + fields + "}").json();
    }

    /** Returns the PubAck. */
    JsonReply publish(String subject, String body, String... headers) throws IOException {
        return request(subject, body, headers).json();
    }

    /** Stores a message on each of these subjects. */
    void store(String... subjects) throws IOException {
        for (String subject : subjects) {
            publish(subject, "x").succeeds();
        }
    }

    void deleteStreams() throws IOException {
        List<JetStreamInbox> answers = new ArrayList<>();
        for (String stream : api("STREAM.NAMES").texts("/streams", "")) {
            answers.add(ask(API + "STREAM.DELETE." + stream, ""));
        }
        answers.forEach(answer -> answer.next().json().succeeds());
    }

    JsonReply tryCreateStream(String... fields) throws IOException {
        return api("STREAM.CREATE.S", with("'name':'S','subjects':['s.>']", fields));
    }

    JsonReply createStream(String... fields) throws IOException {
        return tryCreateStream(fields).succeeds();
    }

    JsonReply updateStream(String... fields) throws IOException {
        return api("STREAM.UPDATE.S", with("'name':'S','subjects':['s.>']", fields));
    }

    /** Creates the stream with five messages: 1, 3 and 5 on {@code s.a}, 2 and 4 on {@code s.b}. Their bodies are 0 to 4. */
    void createStreamOfFive(String... fields) throws IOException {
        createStream(fields);
        for (int i = 0; i < 5; i++) {
            publish(i % 2 == 0 ? "s.a" : "s.b", Integer.toString(i)).has("'seq':" + (i + 1));
        }
    }

    JsonReply streamInfo() throws IOException {
        return api("STREAM.INFO.S");
    }

    void assertState(String fields) throws IOException {
        streamInfo().has("'state':{" + fields + "}");
    }

    JsonReply getMessage(long sequence) throws IOException {
        return api("STREAM.MSG.GET.S", "'seq':" + sequence);
    }

    JsonReply deleteMessage(long sequence) throws IOException {
        return api("STREAM.MSG.DELETE.S", "'seq':" + sequence);
    }

    /** Creates or updates a durable consumer that has no other settings than these. */
    JsonReply putConsumer(String name, String... fields) throws IOException {
        return api(
                "CONSUMER.CREATE.S." + name,
                "'stream_name':'S','config':{" + with("'durable_name':'" + name + "'", fields) + "}");
    }

    /** Creates {@code C} with explicit acks. */
    JsonReply createConsumer(String... fields) throws IOException {
        return putConsumer("C", with("'ack_policy':'explicit'", fields)).succeeds();
    }

    JsonReply consumerInfo() throws IOException {
        return api("CONSUMER.INFO.S.C");
    }

    void assertAckFloor(long consumerSequence, long streamSequence) throws IOException {
        consumerInfo().has("'ack_floor':{'consumer_seq':" + consumerSequence + ",'stream_seq':" + streamSequence + "}");
    }

    /** The request does not expire. */
    JetStreamInbox pull(int batch, String... fields) throws IOException {
        return ask(NEXT, "{" + with("'batch':" + batch, fields) + "}");
    }

    /** Proves that the consumer has nothing to deliver, and that it has sent nothing more to this inbox. */
    void assertNothingToPull(JetStreamInbox inbox) throws IOException {
        send(NEXT, inbox.subject(), JsonReply.quoted("{'batch':1,'no_wait':true}"));
        inbox.next().hasStatus("404 No Messages");
    }

    /** Sends an acknowledgement of any kind as a request, and asserts the empty answer. */
    void ack(JetStreamFrame delivery, String body) throws IOException {
        request(delivery.reply(), body).hasStatus("");
    }

    private static String with(String first, String... more) {
        return more.length == 0 ? first : first + "," + String.join(",", more);
    }

    @Override
    public void close() throws IOException {
        try {
            for (Connection connection : libraries) {
                connection.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        nats.close();
    }
}
