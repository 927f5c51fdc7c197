package io.stanchion.chaos.workload.jetstream;

import io.nats.client.JetStreamApiException;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.HistoryWriter;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Writes the requests and deliveries of the JetStream workload into the history of its process. Thread-safe. */
final class Recorder {
    static final String UNKNOWN_OUTCOME = "temporarily unavailable";

    private final HistoryWriter history;
    private final AtomicBoolean stopped;

    Recorder(HistoryWriter history, AtomicBoolean stopped) {
        this.history = history;
        this.stopped = stopped;
    }

    /** Records a request before it is sent. All events of the request get the same details. */
    Request invoke(Action action, UnaryOperator<Event> details) {
        Request request = new Request(action, details);
        request.append(Phase.INVOKE, UnaryOperator.identity());
        return request;
    }

    /** Records an event that belongs to no request. */
    void note(Action action, UnaryOperator<Event> details) {
        history.append(details.apply(history.event(Phase.INFO, action, 0)));
    }

    /** Adds the writer and the number of a received message to an event. */
    static Event withStampOf(byte @Nullable [] payload, Event event) {
        return Optional.ofNullable(payload)
                .flatMap(MessageStamp::tryRead)
                .map(stamp -> event.message(stamp.writer(), stamp.counter()))
                .orElse(event.withNote("an unknown payload"));
    }

    /** A request that waits for its outcome. */
    final class Request {
        private final long operation = history.nextOperation();
        private final Action action;
        private final UnaryOperator<Event> details;

        private Request(Action action, UnaryOperator<Event> details) {
            this.action = action;
            this.details = details;
        }

        void append(Phase phase, UnaryOperator<Event> result) {
            history.append(result.apply(details.apply(history.event(phase, action, operation))));
        }

        /**
         * An error of the API is definite, except for "temporarily unavailable". A request without an end also has an unknown outcome. So
         * timeouts after the end of the load are left out, and the round need not wait for them.
         */
        void fail(Exception problem) {
            boolean isRefused = problem instanceof JetStreamApiException refusal
                    && !refusal.getErrorDescription().contains(UNKNOWN_OUTCOME);
            if (isRefused || !stopped.get()) {
                append(isRefused ? Phase.FAIL : Phase.INFO, event -> event.withNote(problem.toString()));
            }
        }
    }
}
