package io.stanchion.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A JetStream client that does what most applications do, in bulk and in small requests. It sends the requests itself: the JetStream classes of the
 * client library would only enlarge the startup cache. Used by one thread.
 */
final class JetStreamTrainingClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] PAYLOAD = new byte[128];
    private static final int BATCH = 50;
    private static final int KEYS = 100;

    private final Connection nats;
    private final String events;
    private final String jobs;
    private final String bucket;

    /** Receives PubAcks and pulled messages. */
    private final Subscription inbox;

    /** @param name a suffix for the names of the streams, which must not exist */
    JetStreamTrainingClient(Connection nats, String name) {
        this.nats = nats;
        this.events = "events" + name;
        this.jobs = "jobs" + name;
        this.bucket = "KV_" + name;
        this.inbox = nats.subscribe(nats.createInbox());
    }

    /** Repeats each kind of work at least this many times. */
    void work(int messages) throws IOException, InterruptedException, TimeoutException {
        createStream(events, "\"retention\": \"limits\"");
        createStream(jobs, "\"retention\": \"workqueue\"");
        createStream(bucket, "\"allow_direct\": true, \"max_msgs_per_subject\": 1, \"discard\": \"new\"");
        createConsumer(events, "worker", "\"deliver_policy\": \"all\"");
        createConsumer(jobs, "worker", "\"deliver_policy\": \"all\"");
        for (int sent = 0; sent < messages; sent += BATCH) {
            publishBatch(sent);
            pull(events, BATCH);
            for (int i = 0; i < BATCH; i++) {
                nats.publish(next(inbox).getReplyTo(), null);
            }
        }
        Subscription pushed = nats.subscribe(nats.createInbox());
        createConsumer(
                events,
                "listener",
                "\"deliver_policy\": \"new\", \"deliver_subject\": \"" + pushed.getSubject() + "\"");
        for (int i = 0; i < messages; i++) {
            request(events + ".created", PAYLOAD);
            nats.publish(next(pushed).getReplyTo(), null);
            runJob();
            putAndGet(bucket + "." + i % KEYS);
        }
        call("CONSUMER.INFO." + events + ".worker", "");
        call("STREAM.INFO." + events, "");
    }

    private void createStream(String name, String settings) throws IOException, InterruptedException, TimeoutException {
        call("STREAM.CREATE." + name, """
                {"name": "%1$s", "subjects": ["%1$s.*"], %2$s}""".formatted(name, settings));
    }

    private void createConsumer(String stream, String name, String settings)
            throws IOException, InterruptedException, TimeoutException {
        call("CONSUMER.CREATE." + stream + "." + name, """
                {"stream_name": "%s", "config": {"durable_name": "%s", "ack_policy": "explicit", %s}}""".formatted(stream, name, settings));
    }

    private void publishBatch(int first) throws IOException, InterruptedException, TimeoutException {
        for (int i = 0; i < BATCH; i++) {
            Headers headers = i % 2 == 0 ? null : new Headers().put("Nats-Msg-Id", Integer.toString(first + i));
            nats.publish(events + "." + i, inbox.getSubject(), headers, PAYLOAD);
        }
        for (int i = 0; i < BATCH; i++) {
            var unused = next(inbox);
        }
    }

    /** The worker waits until its ack is confirmed. */
    private void runJob() throws IOException, InterruptedException, TimeoutException {
        request(jobs + ".new", PAYLOAD);
        pull(jobs, 1);
        request(next(inbox).getReplyTo(), "+ACK".getBytes(UTF_8));
    }

    private void putAndGet(String key) throws IOException, InterruptedException, TimeoutException {
        request(key, PAYLOAD);
        call("DIRECT.GET." + bucket + "." + key, "");
    }

    private void pull(String stream, int messages) {
        String request = """
                {"batch": %d, "expires": %d}""".formatted(messages, TIMEOUT.toNanos());
        nats.publish("$JS.API.CONSUMER.MSG.NEXT." + stream + ".worker", inbox.getSubject(), request.getBytes(UTF_8));
    }

    private void call(String subject, String request) throws IOException, InterruptedException, TimeoutException {
        request("$JS.API." + subject, request.getBytes(UTF_8));
    }

    private void request(String subject, byte[] payload) throws IOException, InterruptedException, TimeoutException {
        check(nats.request(subject, payload, TIMEOUT), subject);
    }

    private static Message next(Subscription subscription) throws IOException, InterruptedException, TimeoutException {
        return check(subscription.nextMessage(TIMEOUT), "a publish or a pull");
    }

    private static Message check(@Nullable Message answer, String request) throws IOException, TimeoutException {
        if (answer == null) {
            throw new TimeoutException("no answer to " + request);
        }
        String text = answer.isStatusMessage() ? answer.getStatus().toString() : new String(answer.getData(), UTF_8);
        if (answer.isStatusMessage() || text.contains("\"error\"")) {
            throw new IOException(request + " has failed: " + text);
        }
        return answer;
    }
}
