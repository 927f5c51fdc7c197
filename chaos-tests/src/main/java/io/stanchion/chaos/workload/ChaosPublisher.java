package io.stanchion.chaos.workload;

import io.nats.streaming.StreamingConnection;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.HistoryWriter;
import io.stanchion.chaos.history.Phase;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One writer: numbers its messages, never publishes one twice, and records each outcome. Publishes on one thread. */
final class ChaosPublisher {
    private static final int BYTES_MAX = 512;

    /** One in this many messages is large enough for a blob file of the database. */
    private static final int LARGE_EVERY = 16;

    private static final int LARGE_BYTES_MIN = 1024;

    private final int writer;
    private final String channel;
    private final HistoryWriter history;
    private final Random random;
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicLong lastAcknowledged = new AtomicLong();
    private final AtomicLong counter = new AtomicLong();

    ChaosPublisher(int writer, String channel, HistoryWriter history, long seed) {
        this.writer = writer;
        this.channel = channel;
        this.history = history;
        this.random = new Random(seed);
    }

    /** Publishes the next message, without waiting for its acknowledgement. */
    void publish(StreamingConnection connection) throws InterruptedException {
        long number = counter.incrementAndGet();
        long operation = history.nextOperation();
        unanswered.incrementAndGet();
        history.append(event(Phase.INVOKE, operation, number));
        int bytes = random.nextInt(BYTES_MAX) + (number % LARGE_EVERY == 0 ? LARGE_BYTES_MIN : 0);
        byte[] payload = new MessageStamp(writer, number, channel).toPayload(bytes);
        try {
            connection.publish(channel, payload, (guid, problem) -> settle(operation, number, problem));
        } catch (InterruptedException e) {
            history.append(event(Phase.INFO, operation, number).withNote("interrupted"));
            unanswered.decrementAndGet();
            throw e;
        } catch (IOException | TimeoutException | RuntimeException e) {
            history.append(event(Phase.INFO, operation, number).withNote(String.valueOf(e.getMessage())));
            unanswered.decrementAndGet();
        }
    }

    private void settle(long operation, long number, @Nullable Exception problem) {
        if (problem == null) {
            history.append(event(Phase.OK, operation, number));
            lastAcknowledged.accumulateAndGet(number, Math::max);
        } else {
            String said = String.valueOf(problem.getMessage());
            history.append(event(isRefusal(problem, said) ? Phase.FAIL : Phase.INFO, operation, number)
                    .withNote(said));
        }
        unanswered.decrementAndGet();
    }

    /**
     * An error from the server is a definite failure. An error from the library only means that it has stopped waiting.
     */
    private static boolean isRefusal(Exception problem, String said) {
        return problem instanceof IOException && !said.contains("timeout") && !said.contains("connection");
    }

    /** Earlier publishes may be lost, but none is still on its way, because they keep their order. */
    boolean isLastAnswered() {
        return isSettled() || lastAcknowledged.get() == counter.get();
    }

    /** Returns a condition that holds once a publish from now on was acknowledged. */
    BooleanSupplier nextAcknowledgement() {
        long last = counter.get();
        return () -> lastAcknowledged.get() > last;
    }

    boolean isSettled() {
        return unanswered.get() == 0;
    }

    private Event event(Phase phase, long operation, long number) {
        return history.event(phase, Action.PUBLISH, operation)
                .on(channel, "writer-" + writer)
                .message(writer, number);
    }
}
