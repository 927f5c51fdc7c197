package io.stanchion.node.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stanchion.node.it.RawNatsClient.RawMessage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A subscription of a {@link JetStreamClient}. Used by one test thread. */
record JetStreamInbox(RawNatsClient nats, String subject, BlockingQueue<RawMessage> queue) {

    JetStreamFrame next() {
        return JetStreamFrame.of(RawNatsClient.take(queue, "a message on " + subject, JetStreamClient.WAIT));
    }

    List<JetStreamFrame> next(int count) {
        return Stream.generate(this::next).limit(count).toList();
    }

    /** Asserts that first deliveries of these sequences come next, and returns them. */
    List<JetStreamFrame> receives(long... sequences) {
        return LongStream.of(sequences)
                .mapToObj(sequence -> next().isDelivery(sequence, 1))
                .toList();
    }

    /** Returns all that has arrived before a marker, which this method publishes. */
    List<JetStreamFrame> drain() throws IOException {
        String marker = "marker";
        nats.publish(subject.replace(">", marker), null, marker.getBytes(UTF_8));
        return Stream.generate(this::next)
                .takeWhile(frame -> !frame.body().equals(marker))
                .toList();
    }

    void unsubscribe() throws IOException {
        nats.unsubscribe(queue);
        nats.roundTrip();
    }
}
