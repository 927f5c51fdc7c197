package io.stanchion.chaos.workload.jetstream;

import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.MessageStamp;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One writer of a stream. A message with an ID is sent again if its outcome is unknown, and some are sent again much later. A message without an
 * ID is sent once, so that deduplication cannot hide a repetition inside the cluster. Thread-safe; each call blocks for one request.
 */
final class StreamPublisher {
    /** One in this many messages is large enough for a blob file of the database. */
    private static final int LARGE_EVERY = 8;

    private static final int TRACED_EVERY = 16;
    private static final int LARGE_BYTES = 1500;
    private static final int SMALL_BYTES = 100;

    private final JetStream jetStream;
    private final String channel;
    private final int writer;
    private final Recorder recorder;
    private final AtomicLong counter = new AtomicLong();
    private final Queue<Long> unconfirmed = new ConcurrentLinkedQueue<>();
    private final List<Long> confirmed = new CopyOnWriteArrayList<>();

    /** @param channel see {@link Streams#channelOf} */
    StreamPublisher(JetStream jetStream, String channel, int writer, Recorder recorder) {
        this.jetStream = jetStream;
        this.channel = channel;
        this.writer = writer;
        this.recorder = recorder;
    }

    /** Returns the sequence of the new message, or 0 without a PubAck. */
    long publishWithoutId() {
        return publish(counter.incrementAndGet(), new Headers());
    }

    /** For one of the {@link TimedStreams}. */
    void publishWithTimer() {
        long number = counter.incrementAndGet();
        publish(Streams.subjectOf(channel, writer) + "." + number, number, TimedStreams.headersOf(channel));
    }

    void publishWithId() {
        publishWithId(counter.incrementAndGet());
    }

    /** Sends a message with an ID again: one without a PubAck if there is one, and otherwise any. */
    void repeat(Random random) {
        Long number = unconfirmed.poll();
        if (number != null) {
            publishWithId(number);
        } else {
            repeatConfirmed(random);
        }
    }

    /** Sends a message again that has got a PubAck. Returns whether it has got another one. */
    boolean repeatConfirmed(Random random) {
        if (confirmed.isEmpty()) {
            return false;
        }
        long number = confirmed.get(random.nextInt(confirmed.size()));
        return publish(number, idOf(number)) > 0;
    }

    private void publishWithId(long number) {
        (publish(number, idOf(number)) > 0 ? confirmed : unconfirmed).add(number);
    }

    private Headers idOf(long number) {
        return new Headers().put("Nats-Msg-Id", writer + "/" + number);
    }

    private long publish(long number, Headers headers) {
        return publish(Streams.subjectOf(channel, writer), number, headers);
    }

    private long publish(String subject, long number, Headers headers) {
        byte[] payload = new MessageStamp(writer, number, channel)
                .toPayload(number % LARGE_EVERY == 0 ? LARGE_BYTES : SMALL_BYTES);
        Recorder.Request request = recorder.invoke(
                Action.STREAM_PUBLISH,
                event -> event.on(channel, "writer-" + writer).message(writer, number));
        try {
            if (number % TRACED_EVERY == 0) {
                trace(headers);
            }
            PublishAck ack = jetStream.publish(subject, headers, payload);
            request.append(
                    Phase.OK,
                    event -> event.atSequence(ack.getSeqno()).withNote(ack.isDuplicate() ? Event.DUPLICATE : ""));
            return ack.getSeqno();
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            request.fail(e);
            return 0;
        }
    }

    /** Also sends a message that is only traced. It has no stamp, so the checkers report it if a stream stores it. */
    private void trace(Headers headers) {
        headers.put("Nats-Trace-Dest", "traces");
        Headers only = new Headers(headers).put("Nats-Trace-Only", "true");
        var unused = jetStream.publishAsync(Streams.subjectOf(channel, writer), only, new byte[0]);
    }
}
