package io.stanchion.chaos.workload.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.stanchion.proto.DeadLetterSubject;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** A work queue whose clients terminate, reject or ignore every message, so that each one must become a dead letter. */
public final class FailingQueue {
    public static final String QUEUE = "FAILING";
    public static final String LETTERS = "LETTERS";

    private static final String CONSUMER = "failing";
    private static final String DELIVER_SUBJECT = "deliver." + CONSUMER;

    private FailingQueue() {}

    static void start(Connection connection, JetStreamOptions options) throws IOException, JetStreamApiException {
        JetStreamManagement management = connection.jetStreamManagement(options);
        management.addStream(Streams.stream(LETTERS).build());
        management.addStream(
                Streams.stream(QUEUE).retentionPolicy(RetentionPolicy.WorkQueue).build());
        management.addOrUpdateConsumer(
                QUEUE,
                ConsumerConfiguration.builder()
                        .durable(CONSUMER)
                        .deliverSubject(DELIVER_SUBJECT)
                        .deliverGroup(CONSUMER)
                        .ackPolicy(AckPolicy.Explicit)
                        .ackWait(Duration.ofSeconds(1))
                        .maxDeliver(2)
                        .metadata(Map.of(DeadLetterSubject.METADATA_KEY, LETTERS + "." + CONSUMER))
                        .build());
        connection.createDispatcher(FailingQueue::fail).subscribe(DELIVER_SUBJECT, CONSUMER);
    }

    private static void fail(Message message) {
        switch (message.isJetStream() ? (int) (message.metaData().streamSequence() % 3) : -1) {
            case 0 -> message.term();
            case 1 -> message.nak();
            default -> {}
        }
    }

    static boolean isEmpty(JetStreamManagement management) throws IOException, JetStreamApiException {
        return management.getStreamInfo(QUEUE).getStreamState().getMsgCount() == 0;
    }
}
