package io.stanchion.chaos.workload.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.stanchion.chaos.history.Action;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Receives the messages of an ordered consumer, on a thread of the library. */
final class OrderedReader {
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);

    private final OrderedPlan plan;
    private final Recorder recorder;
    private volatile long lastSequence;

    OrderedReader(OrderedPlan plan, Recorder recorder) {
        this.plan = plan;
        this.recorder = recorder;
    }

    Subscription subscribe(Connection connection, JetStreamOptions options) throws IOException, JetStreamApiException {
        return connection
                .jetStream(options)
                .subscribe(
                        null,
                        connection.createDispatcher(),
                        this::onMessage,
                        false,
                        PushSubscribeOptions.builder().stream(plan.stream())
                                .ordered(true)
                                .configuration(ConsumerConfiguration.builder()
                                        .flowControl(HEARTBEAT)
                                        .build())
                                .build());
    }

    String channel() {
        return plan.channel();
    }

    long lastSequence() {
        return lastSequence;
    }

    private void onMessage(Message message) {
        long sequence = message.metaData().streamSequence();
        long timestamp = ChronoUnit.NANOS.between(
                Instant.EPOCH, message.metaData().timestamp().toInstant());
        recorder.note(
                Action.STREAM_DELIVER,
                event -> Recorder.withStampOf(message.getData(), event)
                        .on(Streams.channelOf(plan.stream(), message.getSubject()), plan.name())
                        .stored(sequence, timestamp, false));
        lastSequence = sequence;
    }
}
