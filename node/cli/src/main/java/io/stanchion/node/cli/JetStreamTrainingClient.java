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
 * A JetStream client that creates a stream, publishes to it, and reads it with a consumer and with direct gets. It sends the requests itself: the
 * JetStream classes of the client library would only enlarge the startup cache. Used by one thread.
 */
final class JetStreamTrainingClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] PAYLOAD = new byte[128];
    private static final int BATCH = 50;

    private final Connection nats;
    private final String stream;

    /** @param stream the name of a stream that does not exist */
    JetStreamTrainingClient(Connection nats, String stream) {
        this.nats = nats;
        this.stream = stream;
    }

    /** Publishes and receives at least this many messages. */
    void work(int messages) throws IOException, InterruptedException, TimeoutException {
        call("STREAM.CREATE." + stream, """
                {"name": "%1$s", "subjects": ["%1$s.*"], "allow_direct": true}""".formatted(stream));
        call("CONSUMER.DURABLE.CREATE." + stream + ".worker", """
                {"stream_name": "%s", "config": {"durable_name": "worker", "ack_policy": "explicit"}}""".formatted(stream));
        Subscription inbox = nats.subscribe(nats.createInbox());
        for (int sent = 0; sent < messages; sent += BATCH) {
            publishBatch(sent, inbox);
            pullBatch(inbox);
            call("DIRECT.GET." + stream + "." + stream + ".0", "");
        }
        call("CONSUMER.INFO." + stream + ".worker", "");
        call("STREAM.INFO." + stream, "");
    }

    private void publishBatch(int first, Subscription inbox)
            throws IOException, InterruptedException, TimeoutException {
        for (int i = 0; i < BATCH; i++) {
            Headers headers = i % 2 == 0 ? null : new Headers().put("Nats-Msg-Id", Integer.toString(first + i));
            nats.publish(stream + "." + i, inbox.getSubject(), headers, PAYLOAD);
        }
        for (int i = 0; i < BATCH; i++) {
            check(inbox.nextMessage(TIMEOUT), "a publish");
        }
    }

    private void pullBatch(Subscription inbox) throws IOException, InterruptedException, TimeoutException {
        nats.publish(
                "$JS.API.CONSUMER.MSG.NEXT." + stream + ".worker",
                inbox.getSubject(),
                Integer.toString(BATCH).getBytes(UTF_8));
        for (int i = 0; i < BATCH; i++) {
            nats.publish(check(inbox.nextMessage(TIMEOUT), "a pull").getReplyTo(), null);
        }
    }

    private void call(String subject, String request) throws IOException, InterruptedException, TimeoutException {
        check(nats.request("$JS.API." + subject, request.getBytes(UTF_8), TIMEOUT), subject);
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
