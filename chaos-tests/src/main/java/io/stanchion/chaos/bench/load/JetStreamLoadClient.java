package io.stanchion.chaos.bench.load;

import com.google.protobuf.ByteString;
import java.io.IOException;

/** The JetStream requests of a {@link LoadClient}, with a window of unanswered ones. Owned by the thread of the client's task. */
public final class JetStreamLoadClient {
    private static final long PULL_EXPIRES_NANOS = 5_000_000_000L;

    private final LoadInbox responses;
    private final LoadInbox deliveries;
    private final int window;
    private int unanswered;

    /** The messages that open pulls have asked for, and that {@link #fetch} has not returned yet. */
    private int requested;

    /** @param window with 1, each request waits for its own response */
    public JetStreamLoadClient(LoadClient client, int window) throws IOException {
        this.responses = client.openInbox();
        this.deliveries = client.openInbox();
        this.window = window;
    }

    /** @param config further JSON fields, each after a comma */
    public void createStream(String name, String subjects, String config) throws IOException, InterruptedException {
        String json = "{\"name\":\"%s\",\"subjects\":[\"%s\"]%s}".formatted(name, subjects, config);
        publish("$JS.API.STREAM.CREATE." + name, "", ByteString.copyFromUtf8(json));
    }

    public void createPullConsumer(String stream, String name, String filter, int ackPendingMax)
            throws IOException, InterruptedException {
        String config = "\"durable_name\":\"%s\",\"filter_subject\":\"%s\"".formatted(name, filter);
        createConsumer("$JS.API.CONSUMER.DURABLE.CREATE." + stream + "." + name, stream, config, ackPendingMax);
    }

    /** Creates a pull consumer that keeps the order of each subject. */
    public void createKeyedConsumer(String stream, String name, int ackPendingMax)
            throws IOException, InterruptedException {
        String config = "\"durable_name\":\"%s\",\"metadata\":{\"stanchion.order_key\":\"subject\"}".formatted(name);
        createConsumer("$JS.API.CONSUMER.DURABLE.CREATE." + stream + "." + name, stream, config, ackPendingMax);
    }

    /** Creates an ephemeral consumer, whose messages {@link #receive} returns. */
    public void createPushConsumer(String stream, int ackPendingMax) throws IOException, InterruptedException {
        String config = "\"deliver_subject\":\"" + deliveries.subject() + "\"";
        createConsumer("$JS.API.CONSUMER.CREATE." + stream, stream, config, ackPendingMax);
    }

    private void createConsumer(String subject, String stream, String config, int ackPendingMax)
            throws IOException, InterruptedException {
        String json = "{\"stream_name\":\"%s\",\"config\":{\"ack_policy\":\"explicit\",\"max_ack_pending\":%s,%s}}"
                .formatted(stream, ackPendingMax, config);
        publish(subject, "", ByteString.copyFromUtf8(json));
    }

    /**
     * Returns true if the window was full, and so an earlier request or this one has been answered.
     *
     * @param header one line; empty for none
     */
    public boolean publish(String subject, String header, ByteString payload) throws IOException, InterruptedException {
        responses.send(subject, header, payload);
        boolean isFull = ++unanswered == window;
        if (isFull) {
            takeResponse();
        }
        return isFull;
    }

    public void flush() throws IOException {
        responses.flush();
    }

    public void awaitResponses() throws IOException, InterruptedException {
        while (unanswered > 0) {
            takeResponse();
        }
    }

    private void takeResponse() throws IOException, InterruptedException {
        String json = responses.take().payload().toStringUtf8();
        unanswered--;
        if (json.isEmpty() || json.contains("\"error\":")) {
            throw new IOException("JetStream refused a request: " + json);
        }
    }

    /** A direct get, as for a key. Needs a window of 1. */
    public void getLast(String stream, String subject) throws IOException, InterruptedException {
        LoadInbox.Item found = responses.request("$JS.API.DIRECT.GET." + stream + "." + subject, ByteString.EMPTY);
        if (found.payload().isEmpty()) {
            throw new IOException("a direct get found no message");
        }
    }

    /** The next message of a pull consumer. Like the client libraries, it pulls again when half of the batch is used, or a pull has ended. */
    public LoadInbox.Item fetch(String stream, String consumer, int batch) throws IOException, InterruptedException {
        while (true) {
            if (requested <= batch / 2) {
                String pull = "{\"batch\":" + (batch - requested) + ",\"expires\":" + PULL_EXPIRES_NANOS + "}";
                deliveries.send("$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer, ByteString.copyFromUtf8(pull));
                deliveries.flush();
                requested = batch;
            }
            LoadInbox.Item next = receive();
            if (!next.reply().isEmpty()) {
                requested--;
                return next;
            }
            requested = 0;
        }
    }

    public LoadInbox.Item receive() throws IOException, InterruptedException {
        return deliveries.take();
    }

    public void ack(LoadInbox.Item message) throws IOException {
        responses.publish(message.reply(), ByteString.EMPTY);
    }

    /** Waits for the confirmation. Needs a window of 1. */
    public void ackSync(LoadInbox.Item message) throws IOException, InterruptedException {
        responses.request(message.reply(), ByteString.EMPTY);
    }
}
