package io.stanchion.chaos.workload.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Phase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/** Publishes atomic batches, fast batches and increments, each only once. Thread-safe; each call blocks for one request. */
final class BatchPublisher {

    private final Connection connection;
    private final JetStreamOptions options;
    private final int writer;
    private final Recorder recorder;
    private final AtomicLong counter = new AtomicLong();

    private interface Request {
        PublishAck send(long number) throws IOException, JetStreamApiException, InterruptedException;
    }

    BatchPublisher(Connection connection, JetStreamOptions options, int writer, Recorder recorder) {
        this.connection = connection;
        this.options = options;
        this.writer = writer;
        this.recorder = recorder;
    }

    void publishNext() {
        long number = counter.incrementAndGet();
        switch ((int) (number % 3)) {
            case 0 -> record(Action.ATOMIC_BATCH, Streams.BATCHES, number, this::publishAtomic);
            case 1 -> record(Action.FAST_BATCH, Streams.BATCHES, number, this::publishFast);
            default -> record(Action.INCREMENT, Streams.COUNTER, number, unused -> increment());
        }
    }

    private void record(Action action, String stream, long number, Request request) {
        Recorder.Request recorded = recorder.invoke(
                action, event -> event.on(stream, "writer-" + writer).message(writer, number));
        try {
            PublishAck ack = request.send(number);
            String note = action == Action.INCREMENT ? String.valueOf(ack.getVal()) : Long.toString(ack.getBatchSize());
            recorded.append(Phase.OK, event -> event.atSequence(ack.getSeqno()).withNote(note));
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            recorded.fail(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private PublishAck publishAtomic(long number) throws IOException, JetStreamApiException {
        for (int sequence = 1; ; sequence++) {
            Headers headers = new Headers()
                    .put("Nats-Batch-Id", writer + "-" + number)
                    .put("Nats-Batch-Sequence", Integer.toString(sequence));
            if (sequence == Streams.BATCH_MESSAGES) {
                return connection
                        .jetStream(options)
                        .publish(subject(), headers.put("Nats-Batch-Commit", "1"), payload(number, sequence));
            }
            connection.publish(subject(), headers, payload(number, sequence));
        }
    }

    private PublishAck publishFast(long number) throws IOException, JetStreamApiException, InterruptedException {
        String inbox = connection.createInbox();
        Subscription responses = connection.subscribe(inbox + ".>");
        try {
            for (int sequence = 1; sequence <= Streams.BATCH_MESSAGES; sequence++) {
                int operation = sequence == 1 ? 0 : sequence < Streams.BATCH_MESSAGES ? 1 : 2;
                String reply = inbox + "." + writer + "-" + number + ".2.fail." + sequence + "." + operation + ".$FI";
                connection.publish(subject(), reply, payload(number, sequence));
            }
            while (true) {
                Message response = responses.nextMessage(options.getRequestTimeout());
                if (response == null || response.isStatusMessage()) {
                    throw new IOException("no PubAck for a fast batch");
                }
                String json = new String(response.getData(), StandardCharsets.UTF_8);
                if (json.contains(Recorder.UNKNOWN_OUTCOME)) {
                    throw new IOException(json); // more may be stored than the PubAck will count
                } else if (!json.startsWith("{\"type\"")) {
                    return new PublishAck(response);
                }
            }
        } finally {
            responses.unsubscribe();
        }
    }

    private PublishAck increment() throws IOException, JetStreamApiException {
        return connection
                .jetStream(options)
                .publish(Streams.COUNTER + ".all", new Headers().put("Nats-Incr", "+1"), new byte[0]);
    }

    private String subject() {
        return Streams.subjectOf(Streams.BATCHES, writer);
    }

    private byte[] payload(long number, int sequence) {
        return Streams.stampInBatch(writer, number, sequence).toPayload(0);
    }
}
